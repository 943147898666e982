// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.mount;

import io.varve.manifest.ShardId;
import io.varve.manifest.checkpoint.JournalRef;
import io.varve.manifest.checkpoint.ShardCheckpoint;
import io.varve.manifest.generation.Cut;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.metadata.MetadataFold;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.snapshot.Lineage;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Follows the metadata of a writer through its generations. Owner: one thread.
final class WriterMetadata implements ShardFollower.Listener {
    private static final Duration GENERATIONS = Duration.ofSeconds(5);

    private final ObjectStore store;
    private final String clusterId;
    private List<String> documents = List.of();
    private long listedNs;
    private int generation;
    private Optional<Cut> cut = Optional.empty();
    private @Nullable ShardFollower follower;
    private MetadataFold fold = MetadataFold.empty();
    private Optional<Instant> seenAt = Optional.empty();

    WriterMetadata(ObjectStore store, String clusterId) {
        this.store = store;
        this.clusterId = clusterId;
    }

    /// The writer as its bucket has it now.
    WriterState poll(long nowNs) throws ObjectStoreException, RecoveryException {
        if (follower == null || nowNs - listedNs >= GENERATIONS.toNanos()) {
            findGeneration();
            listedNs = nowNs;
        }
        Objects.requireNonNull(follower).poll(nowNs);
        if (fold.image().features().metadataVersion().isEmpty()) {
            throw new RecoveryException(
                    "the bucket has no metadata of its cluster: generation=" + generation);
        }
        return new WriterState(generation, cut, fold.image());
    }

    /// The last sign of life of its brokers, by the store's clock.
    Optional<Instant> seenAt() {
        return seenAt;
    }

    private void findGeneration() throws ObjectStoreException, RecoveryException {
        List<ObjectInfo> listed = WholeObjects.list(store, BucketKeys.CLAIMS_PREFIX);
        Predicate<ObjectInfo> isSign =
                object -> BucketKeys.parse(object.key()) instanceof ObjectName.Alive;
        seenAt =
                listed.stream()
                        .filter(isSign)
                        .map(ObjectInfo::lastModified)
                        .max(Comparator.naturalOrder());
        List<String> keys = listed.stream().filter(isSign.negate()).map(ObjectInfo::key).toList();
        if (follower != null && keys.equals(documents)) {
            return;
        }
        Lineage lineage = Lineage.read(store);
        documents = keys;
        if (lineage.source() != generation) {
            generation = lineage.source();
            cut = lineage.sourceCut();
            fold = MetadataFold.empty();
            follower =
                    new ShardFollower(
                            store,
                            clusterId,
                            new WriterState(generation, cut, fold.image())
                                    .firstLife(ShardId.METADATA_SHARD),
                            this);
        }
    }

    @Override
    public void checkpoint(ShardCheckpoint checkpoint, boolean isStart) {
        if (isStart) {
            fold = MetadataFold.from(checkpoint.metadata());
        }
    }

    @Override
    public void journal(JournalRef journal, PackIndex index, List<ByteBuffer> metadata) {
        metadata.forEach(fold::replay);
    }
}
