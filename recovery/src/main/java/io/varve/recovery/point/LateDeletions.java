// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.point;

import io.varve.manifest.PartitionId;
import io.varve.manifest.checkpoint.CheckpointStore;
import io.varve.manifest.checkpoint.DoomedObject;
import io.varve.manifest.hold.NamedManifest;
import io.varve.manifest.hold.RestorePoint;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.state.PartitionState.ManifestRef;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/// Whether a collector that has not seen a new marker may delete what it names.
///
/// A collector finds an object due by the store's clock, then reads the markers, then deletes. So
/// an object is safe if it was not due when the marker was in the bucket. A point names nothing
/// that its own checkpoints and manifest versions doom; only later ones can.
///
/// Owner: the caller's thread.
final class LateDeletions {
    /// A store tells its time in whole seconds.
    private static final long CLOCK_STEP_MS = 1_000;

    private final ObjectStore store;
    private final RestorePoint point;
    private final long dueMs;

    /// @param point its marker is in the bucket
    LateDeletions(ObjectStore store, RestorePoint point) throws ObjectStoreException {
        this.store = store;
        this.point = point;
        this.dueMs = store.serverTime().toEpochMilli() + CLOCK_STEP_MS;
    }

    /// The key of an object that may be deleted in spite of the marker; empty when all are safe.
    ///
    /// @param deleted whether an intent counts: a restore may have revived the topic of an old one
    Optional<String> find(Predicate<ObjectName.Trash> deleted) throws ObjectStoreException {
        Collection<NamedManifest> partitions = partitions();
        List<Optional<String>> found =
                new ArrayList<>(ParallelReads.map(partitions, this::ofPartition));
        for (RestorePoint.ShardPoint shard : point.shards()) {
            found.add(ofShard(shard));
        }
        Set<Uuid> topics =
                partitions.stream().map(named -> named.id().topicId()).collect(Collectors.toSet());
        for (ObjectName.Trash intent : trash(store)) {
            if (topics.contains(intent.topicId()) && deleted.test(intent)) {
                found.add(Optional.of(intent.key()));
            }
        }
        return found.stream().flatMap(Optional::stream).findFirst();
    }

    /// With those of which the point keeps direct segments and no manifest.
    private Collection<NamedManifest> partitions() {
        Map<PartitionId, NamedManifest> all = new LinkedHashMap<>();
        point.partitions().forEach(named -> all.put(named.id(), named));
        for (String key : point.asMarker().keys()) {
            if (BucketKeys.parse(key) instanceof ObjectName.Segment direct) {
                all.putIfAbsent(
                        direct.partition(),
                        new NamedManifest(
                                direct.topicName(), direct.partition(), ManifestRef.NONE));
            }
        }
        return all.values();
    }

    /// The intents to delete topics.
    static Set<ObjectName.Trash> trash(ObjectStore store) throws ObjectStoreException {
        return WholeObjects.list(store, BucketKeys.TRASH_PREFIX).stream()
                .flatMap(object ->
                        BucketKeys.parse(object.key()) instanceof ObjectName.Trash intent
                                ? Stream.of(intent)
                                : Stream.empty())
                .collect(Collectors.toSet());
    }

    /// Reads every later version, because a row leaves the manifest when its object is gone.
    private Optional<String> ofPartition(NamedManifest named) throws ObjectStoreException {
        List<ManifestRef> later = TickObjects.versionsAfter(store, named, point.generation());
        if (later.isEmpty()) {
            return Optional.empty();
        }
        long first =
                named.manifest().generation() == point.generation()
                        ? named.manifest().version() + 1
                        : 1;
        Set<String> before =
                !named.manifest().exists()
                        ? Set.of()
                        : rows(read(named, named.manifest()))
                                .map(DoomedObject::key)
                                .collect(Collectors.toSet());
        for (long version = first; version <= later.getLast().version(); version++) {
            Optional<String> due =
                    rows(read(named, new ManifestRef(point.generation(), version)))
                            .filter(row -> row.deleteAfterMs() <= dueMs)
                            .map(DoomedObject::key)
                            .filter(key ->
                                    !before.contains(key) && !isOlderVersion(key, named.manifest()))
                            .findFirst();
            if (due.isPresent()) {
                return due;
            }
        }
        return Optional.empty();
    }

    private PartitionManifest read(NamedManifest named, ManifestRef ref)
            throws ObjectStoreException {
        return ManifestStore.read(store, named.topicName(), named.id(), ref);
    }

    private static Stream<DoomedObject> rows(PartitionManifest manifest) {
        return Stream.concat(
                manifest.doomed().stream(),
                manifest.doomedPages().stream()
                        .map(page ->
                                new DoomedObject(
                                        page.page().key(manifest.topicName(), manifest.id()),
                                        0,
                                        page.reason(),
                                        page.deleteAfterMs())));
    }

    private static boolean isOlderVersion(String key, ManifestRef named) {
        return BucketKeys.parse(key) instanceof ObjectName.Manifest name
                && name.generation() == named.generation()
                && name.version() < named.version();
    }

    /// While the point's checkpoint is there, so are the later ones.
    private Optional<String> ofShard(RestorePoint.ShardPoint shard) throws ObjectStoreException {
        String checkpoint = BucketKeys.checkpoint(shard.shard(), shard.checkpointIndex());
        Set<String> named = new HashSet<>(shard.journals());
        named.add(checkpoint);
        List<Long> indexes = CheckpointStore.indexes(store, shard.shard());
        if (shard.checkpointIndex() > 0 && !indexes.contains(shard.checkpointIndex())) {
            return Optional.of(checkpoint);
        }
        for (long index : indexes) {
            if (index > shard.checkpointIndex()) {
                Optional<String> due =
                        CheckpointStore.read(store, shard.shard(), index).doomed().stream()
                                .filter(row -> row.deleteAfterMs() <= dueMs)
                                .map(DoomedObject::key)
                                .filter(named::contains)
                                .findFirst();
                if (due.isPresent()) {
                    return due;
                }
            }
        }
        return Optional.empty();
    }
}
