// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.point;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.checkpoint.CheckpointStore;
import io.varve.manifest.history.JournalCursor;
import io.varve.manifest.hold.NamedManifest;
import io.varve.manifest.hold.RestorePoint;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.metadata.MetadataRecords;
import io.varve.manifest.metadata.RestoredRow;
import io.varve.manifest.metadata.Tick;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackReader;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.state.PartitionLedger;
import io.varve.manifest.state.PartitionState.ManifestRef;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.image.MetadataImage;

/// Finds the objects that a restore to the newest tick of a running cluster reads. Owner: the
/// caller's thread.
final class TickObjects {
    private final ObjectStore store;
    private final ShardId metadataShard;

    TickObjects(ObjectStore store, ShardId metadataShard) {
        this.store = store;
        this.metadataShard = metadataShard;
    }

    /// @param deletedTopics those that the metadata has forgotten and a shard has not closed yet
    record Found(
            Tick tick,
            List<RestorePoint.ShardPoint> shards,
            List<NamedManifest> partitions,
            Set<Uuid> deletedTopics) {}

    /// How far a partition goes at the tick.
    ///
    /// @param known the newest manifest version that its shard's checkpoint and journals tell of
    private record Reach(
            String topicName, PartitionId id, ManifestRef known, long logStart, long stableEnd) {
        static Reach of(PartitionLedger ledger) {
            return new Reach(
                    ledger.topicName(),
                    ledger.id(),
                    ledger.manifest(),
                    ledger.logStart(),
                    ledger.lastStableOffset());
        }

        boolean allows(PartitionManifest manifest) {
            return manifest.logStart() <= logStart
                    && manifest.archivedEnd() <= Math.max(stableEnd, logStart);
        }
    }

    /// The manifest version that a point keeps of a partition.
    ///
    /// @param manifest empty when journals hold all of the partition
    /// @param archivedEnd a restore takes the records from here on by the journals
    private record Kept(PartitionId id, Optional<NamedManifest> manifest, long archivedEnd) {}

    /// @throws CorruptObjectException the bucket does not hold that tick, or not any more
    Found find() throws ObjectStoreException {
        ShardAtTick metadata = ShardAtTick.read(store, metadataShard, endOfNewestTick());
        MetadataImage image = metadata.metadata();
        Tick tick = Tick.of(image.configs()).orElseThrow();
        List<ShardAtTick> shards = new ArrayList<>(List.of(metadata));
        Map<PartitionId, PartitionLedger> open = new TreeMap<>();
        metadata.partitions().forEach(ledger -> open.put(ledger.id(), ledger));
        for (Map.Entry<ShardId, Long> end : tick.ends().entrySet()) {
            ShardAtTick shard = ShardAtTick.read(store, end.getKey(), end.getValue());
            shards.add(shard);
            shard.partitions()
                    .forEach(ledger -> open.merge(ledger.id(), ledger, TickObjects::later));
        }
        shards.addAll(arrivals(image, tick, open));
        List<Reach> reaches = new ArrayList<>(open.values().stream().map(Reach::of).toList());
        reaches.addAll(imports(image, open.keySet()));
        List<Kept> kept = ParallelReads.map(reaches, this::manifest);
        Map<PartitionId, Long> archivedEnds =
                kept.stream().collect(Collectors.toMap(Kept::id, Kept::archivedEnd));
        return new Found(
                tick,
                shards.stream().map(shard -> shard.rowWithDirect(archivedEnds)).toList(),
                kept.stream().flatMap(partition -> partition.manifest().stream()).toList(),
                open.keySet().stream()
                        .map(PartitionId::topicId)
                        .filter(id ->
                                image.topics().getTopic(id) == null
                                        && !id.equals(Uuid.METADATA_TOPIC_ID))
                        .collect(Collectors.toSet()));
    }

    /// Of a partition that two shards know, because it is moving.
    private static PartitionLedger later(PartitionLedger one, PartitionLedger other) {
        return Comparator.comparingLong(PartitionLedger::highWatermark)
                                .thenComparingInt(PartitionLedger::baseEpoch)
                                .compare(one, other)
                        < 0
                ? other
                : one;
    }

    /// Where the journal ends that holds the newest tick's record. That tick was taken a moment
    /// ago.
    private long endOfNewestTick() throws ObjectStoreException {
        List<Long> checkpoints = CheckpointStore.indexes(store, metadataShard);
        long from = checkpoints.size() < 2 ? 0 : checkpoints.get(checkpoints.size() - 2);
        for (String key :
                JournalCursor.list(store, metadataShard, from, Long.MAX_VALUE).reversed().stream()
                        .map(ObjectInfo::key)
                        .toList()) {
            PackIndex index = PackReader.open(store, key);
            for (PackSection section : index.sections()) {
                if (section.hasRecords() && hasTick(PackReader.readSection(store, key, section))) {
                    return index.facts().endIndex();
                }
            }
        }
        throw new CorruptObjectException(
                "the bucket has no new cut; a cluster takes none while a broker of a version without cuts runs");
    }

    private static boolean hasTick(ByteBuffer batches) {
        for (BatchHeader batch : Batches.in(batches)) {
            if (!batch.isControl()) {
                for (Record record : Batches.checkedRecords(batch)) {
                    if (MetadataRecords.deserialize(record.value()).message()
                                    instanceof ConfigRecord config
                            && Tick.isRecord(config)) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    /// Shards that took no part in the tick and to which a partition was on its way: its old shard
    /// has let it go, and only their first checkpoint has it.
    ///
    /// @param open gets these partitions
    private List<ShardAtTick> arrivals(
            MetadataImage image, Tick tick, Map<PartitionId, PartitionLedger> open)
            throws ObjectStoreException {
        Set<PartitionId> missing = new HashSet<>(partitionsOf(image));
        missing.removeAll(open.keySet());
        List<ShardId> others = new ArrayList<>();
        if (!missing.isEmpty()) {
            WholeObjects.walk(
                    store,
                    BucketKeys.shardsPrefix(metadataShard.generation()),
                    "",
                    object -> {
                        if (BucketKeys.parse(object.key())
                                        instanceof ObjectName.Checkpoint(ShardId shard, long index)
                                && index == 0
                                && !shard.isMetadata()
                                && tick.shardOf(shard.shard()).isEmpty()) {
                            others.add(shard);
                        }
                        return true;
                    });
        }
        List<ShardAtTick> shards = new ArrayList<>();
        for (ShardId other : others) {
            ShardAtTick shard = ShardAtTick.read(store, other, 0);
            List<PartitionLedger> arriving =
                    shard.partitions().stream()
                            .filter(ledger -> missing.contains(ledger.id()))
                            .toList();
            arriving.forEach(ledger -> open.merge(ledger.id(), ledger, TickObjects::later));
            if (!arriving.isEmpty()) {
                shards.add(shard);
            }
        }
        return shards;
    }

    private static List<PartitionId> partitionsOf(MetadataImage image) {
        return image.topics().topicsById().values().stream()
                .flatMap(topic ->
                        topic.partitions().keySet().stream()
                                .map(number -> new PartitionId(topic.id(), number)))
                .toList();
    }

    /// Partitions of a restored topic that no shard had opened yet.
    private static List<Reach> imports(MetadataImage image, Set<PartitionId> open) {
        return partitionsOf(image).stream()
                .filter(id -> !open.contains(id))
                .flatMap(id ->
                        RestoredRow.of(image.configs(), id).stream()
                                .map(row ->
                                        new Reach(
                                                image.topics().getTopic(id.topicId()).name(),
                                                id,
                                                row.manifest(),
                                                row.logStart(),
                                                row.endOffset())))
                .toList();
    }

    /// The newest version that does not reach beyond the tick. The one that the checkpoint names
    /// will not do: an idle shard writes no checkpoints, so merging or compaction may have replaced
    /// it long ago.
    private Kept manifest(Reach reach) throws ObjectStoreException {
        List<ManifestRef> candidates =
                new ArrayList<>(
                        versionsAfter(
                                store,
                                new NamedManifest(reach.topicName(), reach.id(), reach.known()),
                                metadataShard.generation()));
        if (reach.known().exists()) {
            candidates.addFirst(reach.known());
        }
        for (ManifestRef ref : candidates.reversed()) {
            PartitionManifest manifest =
                    ManifestStore.read(store, reach.topicName(), reach.id(), ref);
            if (reach.allows(manifest)) {
                return new Kept(
                        reach.id(),
                        Optional.of(new NamedManifest(reach.topicName(), reach.id(), ref)),
                        Math.max(reach.logStart(), manifest.archivedEnd()));
            }
        }
        if (reach.known().exists()) {
            throw new CorruptObjectException(
                    "every manifest version reaches beyond the cut: topic="
                            + reach.topicName()
                            + ", partition="
                            + reach.id().partition());
        }
        return new Kept(reach.id(), Optional.empty(), reach.logStart());
    }

    /// The later versions that a generation has written, oldest first.
    static List<ManifestRef> versionsAfter(ObjectStore store, NamedManifest named, int generation)
            throws ObjectStoreException {
        List<ManifestRef> versions = new ArrayList<>();
        WholeObjects.walk(
                store,
                BucketKeys.manifestPrefix(named.topicName(), named.id(), generation),
                named.manifest().generation() == generation ? named.key() : "",
                object ->
                        !(BucketKeys.parse(object.key()) instanceof ObjectName.Manifest name)
                                || versions.add(
                                        new ManifestRef(name.generation(), name.version())));
        return versions;
    }
}
