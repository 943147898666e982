// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.repair;

import io.varve.manifest.PartitionId;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.pack.PackFacts;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.BodyBlocks;
import io.varve.objectstore.ByteRange;
import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.objectstore.PutMode;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.content.PartitionPlan;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Journals and segments under names that are not theirs, because somebody renamed, copied or moved
/// them: their indexes say what they are. Looked for once, by a listing of the whole bucket. Owner:
/// the caller's thread.
final class Misplaced {
    /// So many objects with strange names are opened.
    private static final int OPENED_MAX = 10_000;

    private static final int READ_BYTES = 4 << 20;

    private final Remains remains;
    private final Collection<String> suspects;
    private @Nullable Map<String, Found> byOwnKey;

    private record Found(ObjectInfo object, int indexCrc) {}

    /// @param suspects keys whose objects are others than they say
    Misplaced(Remains remains, Collection<String> suspects) {
        this.remains = remains;
        this.suspects = suspects;
    }

    /// How an object can come back from another name; empty when it is under none.
    Optional<Way> find(String key) throws ObjectStoreException, RecoveryException {
        ObjectName name = BucketKeys.parse(key);
        Found pack = byOwnKey().get(ownKey(name));
        if (pack == null
                || (name instanceof ObjectName.Segment segment && !isNamed(segment, pack))) {
            return Optional.empty();
        }
        ObjectInfo found = pack.object();
        return found.key().equals(key)
                ? Optional.empty()
                : Optional.of(
                        new Way.Possible(
                                "the same object under another name: " + found.key(),
                                () -> {
                                    setAside(key);
                                    remains.clear(key);
                                    copy(found, key);
                                }));
    }

    /// The object under this key may be the only copy of another one, as when two were exchanged.
    private void setAside(String key) throws IOException {
        for (Map.Entry<String, Found> each : byOwnKey().entrySet()) {
            ObjectInfo object = each.getValue().object();
            if (object.key().equals(key)) {
                String aside =
                        key + ".misplaced-" + Integer.toHexString(each.getValue().indexCrc());
                if (remains.store.head(aside).isEmpty()) {
                    copy(object, aside);
                }
                each.setValue(
                        new Found(
                                remains.store.head(aside).orElseThrow(),
                                each.getValue().indexCrc()));
            }
        }
    }

    /// There may be several segments of the same offsets.
    private boolean isNamed(ObjectName.Segment name, Found pack)
            throws ObjectStoreException, RecoveryException {
        PartitionManifest manifest = remains.manifest(name.partition()).orElse(null);
        Optional<SegmentEntry> row =
                manifest == null
                        ? Optional.empty()
                        : ManifestStore.entry(remains.store, manifest, name);
        return (row.isPresent() ? row : remains.namedByJournal(name))
                .filter(entry ->
                        entry.bytes() == pack.object().bytes()
                                && entry.indexCrc() == pack.indexCrc())
                .isPresent();
    }

    /// What is under a name that is not its own: if its own has it too, this one only confuses.
    Optional<Way> surplus(String key) throws ObjectStoreException {
        Optional<String> own = open(key).flatMap(Misplaced::ownKey);
        return own.isPresent()
                        && !own.get().equals(key)
                        && BucketKeys.parse(own.get()) instanceof ObjectName.Journal
                        && remains.open(own.get()).isPresent()
                ? Optional.of(
                        new Way.Possible(
                                "nothing: it is a copy of " + own.get() + ", and is deleted",
                                () -> remains.clear(key)))
                : Optional.empty();
    }

    /// Everything of a topic, when its folder has another name than the topic: moved back.
    Optional<Way> folder(String key) throws ObjectStoreException, RecoveryException {
        Uuid topic;
        String name;
        switch (BucketKeys.parse(key)) {
            case ObjectName.Manifest manifest -> {
                topic = manifest.partition().topicId();
                name = manifest.topicName();
            }
            case ObjectName.TopicJson copy -> {
                topic = copy.topicId();
                name = copy.topicName();
            }
            default -> {
                return Optional.empty();
            }
        }
        String own =
                remains.partition(new PartitionId(topic, 0))
                        .map(PartitionPlan::topicName)
                        .orElse(name);
        if (own.equals(name)) {
            return Optional.empty();
        }
        String from = BucketKeys.topicPrefix(name, topic);
        String to = BucketKeys.topicPrefix(own, topic);
        return Optional.of(
                new Way.Possible(
                        "the topic's folder, which was renamed: " + from, () -> move(from, to)));
    }

    private void move(String from, String to) throws IOException {
        List<ObjectInfo> objects = WholeObjects.list(remains.store, from);
        for (ObjectInfo object : objects) {
            String key = to + object.key().substring(from.length());
            if (remains.store.head(key).isEmpty()) {
                copy(object, key);
            }
        }
        for (ObjectInfo object : objects) {
            remains.clear(object.key());
        }
    }

    private Map<String, Found> byOwnKey() throws ObjectStoreException {
        Map<String, Found> known = byOwnKey;
        if (known != null) {
            return known;
        }
        List<ObjectInfo> strange = new ArrayList<>();
        WholeObjects.walk(
                remains.store,
                "",
                "",
                object -> {
                    if (suspects.contains(object.key()) || isStrange(object.key())) {
                        strange.add(object);
                    }
                    return strange.size() < OPENED_MAX;
                });
        Map<String, Found> found = new HashMap<>();
        List<Optional<PackIndex>> indexes =
                ParallelReads.map(strange, object -> open(object.key()));
        for (int i = 0; i < strange.size(); i++) {
            Optional<PackIndex> index = indexes.get(i);
            Optional<String> own = index.flatMap(Misplaced::ownKey);
            if (index.isPresent() && own.isPresent()) {
                found.putIfAbsent(own.get(), new Found(strange.get(i), index.get().indexCrc()));
            }
        }
        byOwnKey = found;
        return found;
    }

    /// Another cluster's are left where they are.
    private Optional<PackIndex> open(String key) throws ObjectStoreException {
        String clusterId = remains.clusterId();
        return remains.open(key).filter(index -> index.facts().clusterId().equals(clusterId));
    }

    /// Segments in the folder of a topic that has another name are strange too.
    private boolean isStrange(String key) {
        return switch (BucketKeys.parse(key)) {
            case ObjectName.Unknown _ -> !key.endsWith("/");
            case ObjectName.Segment name -> !name.topicName().equals(topicName(name.partition()));
            default -> false;
        };
    }

    private String topicName(PartitionId id) {
        try {
            return remains.partition(id).map(PartitionPlan::topicName).orElse("");
        } catch (RecoveryException | ObjectStoreException e) {
            return "";
        }
    }

    /// Its key; of a segment only as far as its index tells it.
    private static Optional<String> ownKey(PackIndex index) {
        PackFacts facts = index.facts();
        return switch (facts.kind()) {
            case JOURNAL, END -> Optional.of(BucketKeys.journal(facts.shard(), facts.firstIndex()));
            case ROLL_UP ->
                    Optional.of(
                            BucketKeys.rollUp(facts.shard(), facts.firstIndex(), facts.endIndex()));
            case SEGMENT -> {
                PackSection section = index.sections().getFirst();
                yield Optional.of(
                        segment(
                                section.topicName(),
                                section.partition(),
                                section.baseOffset(),
                                section.endOffset()));
            }
        };
    }

    private static String ownKey(ObjectName name) {
        return name instanceof ObjectName.Segment segment
                ? segment(
                        segment.topicName(),
                        segment.partition(),
                        segment.baseOffset(),
                        segment.endOffset())
                : name.key();
    }

    private static String segment(String topic, PartitionId id, long baseOffset, long endOffset) {
        return BucketKeys.segmentPrefix(topic, id) + baseOffset + "-" + endOffset;
    }

    private void copy(ObjectInfo from, String to) throws IOException {
        CRC32C crc = new CRC32C();
        BodyBlocks blocks = blocks(from);
        for (ByteBuffer block = blocks.next(); block.hasRemaining(); block = blocks.next()) {
            crc.update(block);
        }
        remains.store.put(
                to,
                ObjectBody.ofBlocks(from.bytes(), (int) crc.getValue(), () -> blocks(from)),
                PutMode.IF_ABSENT);
    }

    private BodyBlocks blocks(ObjectInfo object) {
        long[] position = {0};
        return () -> {
            int length = (int) Math.min(READ_BYTES, object.bytes() - position[0]);
            ByteBuffer block =
                    length == 0
                            ? ByteBuffer.allocate(0)
                            : remains.store
                                    .get(object.key(), ByteRange.span(position[0], length))
                                    .bytes();
            position[0] += length;
            return block;
        };
    }
}
