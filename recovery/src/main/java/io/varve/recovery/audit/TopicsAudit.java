// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.audit;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.metadata.MountRow;
import io.varve.manifest.topic.TopicDocument;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.recovery.Finding.Kind;
import io.varve.recovery.Finding.Severity;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Walks over all topics by one listing and looks at their partitions, several at once. One
/// instance per look. Owner: the audit's thread.
final class TopicsAudit {
    private static final int PARTITIONS_AT_ONCE = 64;

    /// So many objects are listed before what was listed is looked at.
    private static final int OBJECTS_AT_ONCE = 50_000;

    private final AuditPass pass;
    private final Bucket bucket;
    private final List<PartitionListing> waiting = new ArrayList<>();
    private final Set<PartitionId> visited = new HashSet<>();
    private final Set<String> copies = new HashSet<>();
    private final List<ObjectInfo> waitingCopies = new ArrayList<>();
    private final Set<String> names = new HashSet<>();
    private int waitingObjects;
    private @Nullable PartitionListing open;

    TopicsAudit(AuditPass pass, Bucket bucket) {
        this.pass = pass;
        this.bucket = bucket;
    }

    /// Everything that the options cover.
    void look() throws ObjectStoreException {
        List<String> prefixes =
                pass.options().wholeBucket()
                        ? List.of(BucketKeys.TOPICS_PREFIX)
                        : new TreeSet<>(pass.options().topics())
                                .stream()
                                        .map(name -> BucketKeys.TOPICS_PREFIX + name + "/")
                                        .toList();
        for (String prefix : prefixes) {
            pass.options()
                    .tables()
                    .list(
                            pass.store(),
                            prefix,
                            object -> {
                                pass.saw(object);
                                take(object);
                                return true;
                            });
        }
        close();
        lookAtWaiting();
        lookForUnlisted();
        missingCopies();
    }

    /// Topics of which anything is known.
    Set<String> names() {
        return names;
    }

    private void take(ObjectInfo object) throws ObjectStoreException {
        ObjectName name = BucketKeys.parse(object.key());
        if (name instanceof ObjectName.TopicJson topic) {
            names.add(topic.topicName());
            copies.add(object.key());
            waitingCopies.add(object);
            return;
        }
        Optional<PartitionListing> of = PartitionListing.of(name);
        if (of.isEmpty()) {
            pass.foreign(object);
            return;
        }
        PartitionListing current = open;
        if (current == null || !current.isOf(of.get())) {
            close();
            current = of.get();
            open = current;
        }
        current.add(object, name);
        if (name instanceof ObjectName.Segment
                && pass.opensPacks()
                && pass.options().tables().wasRead(object)) {
            current.lastWasRead();
        }
    }

    private void close() throws ObjectStoreException {
        PartitionListing done = open;
        if (done == null) {
            return;
        }
        open = null;
        visited.add(done.id());
        names.add(done.topicName());
        waiting.add(done);
        waitingObjects += done.objects();
        if (waiting.size() >= PARTITIONS_AT_ONCE || waitingObjects >= OBJECTS_AT_ONCE) {
            lookAtWaiting();
        }
    }

    private void lookAtWaiting() throws ObjectStoreException {
        ParallelReads.map(Audit.REQUESTS_AT_ONCE, waitingCopies, this::copy);
        waitingCopies.clear();
        ParallelReads.map(Audit.REQUESTS_AT_ONCE, waiting, this::look);
        waiting.clear();
        waitingObjects = 0;
    }

    /// @return nothing of interest
    private boolean look(PartitionListing listing) throws ObjectStoreException {
        new PartitionAudit(pass, bucket, listing).look();
        return true;
    }

    /// Partitions that a shard knows and of which there is no object at all.
    private void lookForUnlisted() throws ObjectStoreException {
        for (PartitionId id : bucket.shards().open()) {
            ShardState.Known known = bucket.shards().known(id).orElseThrow();
            noteMount(known);
            if (!visited.contains(id) && pass.options().covers(known.topicName())) {
                names.add(known.topicName());
                waiting.add(new PartitionListing(known.topicName(), id));
                if (waiting.size() >= PARTITIONS_AT_ONCE) {
                    lookAtWaiting();
                }
            }
        }
        lookAtWaiting();
    }

    private void noteMount(ShardState.Known known) {
        if (known.id().partition() == 0
                && pass.options().covers(known.topicName())
                && known.topicRecord().contains('"' + MountRow.MARK + '"')) {
            pass.add(
                    AuditFinding.of(
                            Kind.MOUNTED_TOPIC,
                            Severity.INFO,
                            BucketKeys.topicJson(known.topicName(), known.id().topicId()),
                            MountRow.note(
                                    known.topicName(),
                                    TopicDocument.fromLine(known.topicRecord()).configs())));
        }
    }

    /// A second look at one partition.
    void again(String topicName, PartitionId id) throws ObjectStoreException {
        PartitionListing listing = new PartitionListing(topicName, id);
        for (ObjectInfo object :
                WholeObjects.list(pass.store(), BucketKeys.partitionPrefix(topicName, id))) {
            ObjectName name = BucketKeys.parse(object.key());
            if (PartitionListing.of(name).isPresent()) {
                listing.add(object, name);
            }
        }
        look(listing);
    }

    /// @return nothing of interest
    private boolean copy(ObjectInfo object) throws ObjectStoreException {
        ObjectName.TopicJson topic = (ObjectName.TopicJson) BucketKeys.parse(object.key());
        Reading<Optional<TopicDocument>> reading =
                Reading.of(
                        Kind.CRC_MISMATCH,
                        () -> TopicDocument.read(pass.store(), topic.topicName(), topic.topicId()));
        if (reading instanceof Reading.Bad<Optional<TopicDocument>> bad) {
            pass.add(bad.finding(object.key(), false).bytes(object.bytes()));
        } else if (isNobodys(topic.topicId())
                && isOld(object.lastModified().toEpochMilli())
                && !bucket.kept().keeps(object.key())) {
            pass.add(
                    AuditFinding.of(
                                    Kind.ORPHAN,
                                    Severity.WARNING,
                                    object.key(),
                                    "description of a topic that no shard knows")
                            .bytes(object.bytes()));
        }
        return true;
    }

    private boolean isOld(long atMs) {
        return bucket.lives().isBeforeRewind(atMs)
                ? pass.outlivedSearch(atMs, bucket.lives())
                : pass.isOld(atMs);
    }

    private boolean isNobodys(Uuid topicId) {
        return pass.opensPacks()
                && bucket.shards().isComplete()
                && !bucket.trash().containsKey(topicId)
                && !bucket.shards().knowsTopic(topicId);
    }

    /// A leader writes a checkpoint only after the copies of all its topics.
    private void missingCopies() {
        for (PartitionId id : bucket.shards().open()) {
            ShardState.Known known = bucket.shards().known(id).orElseThrow();
            String key = BucketKeys.topicJson(known.topicName(), id.topicId());
            if (id.partition() == 0
                    && known.inCheckpoint()
                    && pass.options().covers(known.topicName())
                    && hasRecord(known)
                    && !copies.contains(key)) {
                pass.add(missingCopy(key));
            }
        }
    }

    private static AuditFinding missingCopy(String key) {
        return AuditFinding.of(
                Kind.MISSING_OBJECT, Severity.WARNING, key, "description of a topic is missing");
    }

    /// The metadata's own topic has none, and no copy.
    private static boolean hasRecord(ShardState.Known known) {
        try {
            return !TopicDocument.fromLine(known.topicRecord()).topicName().isEmpty();
        } catch (CorruptObjectException e) {
            return false;
        }
    }

    /// A second look at a topic's copy.
    void copyAgain(String key) throws ObjectStoreException {
        if (BucketKeys.parse(key) instanceof ObjectName.TopicJson topic) {
            Optional<ObjectInfo> there = pass.store().head(key);
            if (there.isPresent()) {
                var _ = copy(there.get());
            } else if (bucket.shards()
                    .known(new PartitionId(topic.topicId(), 0))
                    .filter(ShardState.Known::inCheckpoint)
                    .isPresent()) {
                pass.add(missingCopy(key));
            }
        }
    }
}
