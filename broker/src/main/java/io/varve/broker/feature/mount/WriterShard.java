// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.mount;

import io.varve.broker.cold.ColdTier;
import io.varve.broker.cold.ForeignShard;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.checkpoint.JournalRef;
import io.varve.manifest.checkpoint.ShardCheckpoint;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.state.PartitionLedger;
import io.varve.manifest.state.PartitionState;
import io.varve.manifest.state.PartitionState.ManifestRef;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// A data shard of a writer, as far as its bucket has it, ready for cold reads. Owner: one thread
/// at a time.
final class WriterShard implements ShardFollower.Listener {
    private static final Duration MANIFEST_AGE = Duration.ofSeconds(10);
    private static final int MANIFESTS_PER_POLL_MAX = 2;

    private final ObjectStore store;
    private final ShardId id;
    private final ForeignShard objects;
    private final ShardFollower follower;

    /// When the manifest of each compacted partition was looked for, the longest ago first.
    private final LinkedHashMap<PartitionId, Long> lookedNs = new LinkedHashMap<>();

    WriterShard(ObjectStore store, String clusterId, ShardId id, ColdTier cold) {
        this.store = store;
        this.id = id;
        this.objects = cold.foreign(store, id);
        this.follower = new ShardFollower(store, clusterId, id, this);
    }

    ForeignShard objects() {
        return objects;
    }

    Optional<PartitionState> state(PartitionId partition) {
        return follower.partition(partition).map(PartitionLedger::snapshot);
    }

    /// A checkpoint names new manifests only after minutes. That is soon enough for new and merged
    /// segments, which have the same records, but not for compaction.
    ///
    /// @param compacted the partitions whose manifests are looked for in turn
    void poll(long nowNs, Set<PartitionId> compacted) throws ObjectStoreException {
        follower.poll(nowNs);
        lookedNs.keySet().retainAll(compacted);
        for (PartitionId partition : compacted) {
            if (!lookedNs.containsKey(partition)) {
                lookedNs.putFirst(partition, nowNs - MANIFEST_AGE.toNanos());
            }
        }
        List<PartitionId> due =
                lookedNs.entrySet().stream()
                        .limit(MANIFESTS_PER_POLL_MAX)
                        .filter(looked -> nowNs - looked.getValue() >= MANIFEST_AGE.toNanos())
                        .map(Map.Entry::getKey)
                        .toList();
        for (PartitionId partition : due) {
            lookedNs.putLast(partition, nowNs);
            PartitionLedger ledger = follower.partition(partition).orElse(null);
            if (ledger != null) {
                findManifest(ledger);
            }
        }
    }

    private void findManifest(PartitionLedger ledger) throws ObjectStoreException {
        String topic = ledger.topicName();
        ManifestRef known = ledger.manifest();
        List<ManifestRef> newer = new ArrayList<>();
        WholeObjects.walk(
                store,
                BucketKeys.manifestPrefix(topic, ledger.id(), id.generation()),
                known.generation() == id.generation()
                        ? BucketKeys.manifest(
                                topic, ledger.id(), known.generation(), known.version())
                        : "",
                object ->
                        !(BucketKeys.parse(object.key()) instanceof ObjectName.Manifest name)
                                || newer.add(new ManifestRef(name.generation(), name.version())));
        if (!newer.isEmpty()) {
            PartitionManifest manifest =
                    ManifestStore.read(store, topic, ledger.id(), newer.getLast());
            ledger.archived(
                    Math.min(manifest.archivedEnd(), ledger.highWatermark()), manifest.ref());
        }
    }

    @Override
    public void checkpoint(ShardCheckpoint checkpoint, boolean isStart) {
        objects.journals().checkpointed(checkpoint);
    }

    @Override
    public void journal(JournalRef journal, PackIndex index, List<ByteBuffer> metadata) {
        objects.journals().followed(journal, index);
    }
}
