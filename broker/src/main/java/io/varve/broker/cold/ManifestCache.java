// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cold;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.varve.broker.state.PartitionView;
import io.varve.manifest.PartitionId;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.PageRef;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentRun;
import io.varve.manifest.state.PartitionState.ManifestRef;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import java.util.Comparator;
import java.util.Optional;

/// The newest manifest of each partition that is read, and the pages of old rows that were looked
/// at, each bounded by estimated bytes. Which version is the newest is told by the shard; a listing
/// is asked only when an object was not there. Thread-safe.
final class ManifestCache {
    private static final int MANIFEST_BYTES = 500;
    private static final int ENTRY_BYTES = 100;
    private static final Comparator<ManifestRef> AGE =
            Comparator.comparingInt(ManifestRef::generation)
                    .thenComparingLong(ManifestRef::version);

    /// A partition as its bucket names it.
    private record Stored(
            ObjectStore store, String cachePrefix, String topicName, PartitionId id) {}

    private record Version(Stored partition, ManifestRef ref) {}

    private final ObjectStore store;
    private final Cache<Stored, PartitionManifest> manifests;
    private final Cache<String, SegmentRun> pages;
    private final Loads<String, SegmentRun> pageLoads = new Loads<>();
    private final Loads<Version, PartitionManifest> loads = new Loads<>();
    private final Loads<Stored, Optional<PartitionManifest>> listings = new Loads<>();

    ManifestCache(ObjectStore store, long bytesMax) {
        this.store = store;
        this.manifests =
                Caffeine.newBuilder()
                        .maximumWeight(bytesMax)
                        .weigher((Stored _, PartitionManifest manifest) -> estimatedBytes(manifest))
                        .executor(Runnable::run)
                        .build();
        this.pages =
                Caffeine.newBuilder()
                        .maximumWeight(bytesMax)
                        .weigher((String _, SegmentRun rows) ->
                                MANIFEST_BYTES + ENTRY_BYTES * rows.rows())
                        .executor(Runnable::run)
                        .build();
    }

    private static int estimatedBytes(PartitionManifest manifest) {
        long parts =
                (long) manifest.entries().size()
                        + manifest.pages().size()
                        + manifest.doomedPages().size()
                        + manifest.gaps().size()
                        + manifest.doomed().size()
                        + manifest.epochStarts().size();
        return (int) Math.min(Integer.MAX_VALUE, MANIFEST_BYTES + ENTRY_BYTES * parts);
    }

    /// Estimated bytes of manifests and pages that are kept.
    long bytes() {
        return weight(manifests) + weight(pages);
    }

    private static long weight(Cache<?, ?> cache) {
        return cache.policy().eviction().orElseThrow().weightedSize().orElseThrow();
    }

    /// The manifest that the shard knows, or a newer one, if it is here.
    Optional<PartitionManifest> cached(PartitionView partition) {
        PartitionManifest here = manifests.getIfPresent(stored(partition));
        return here != null && AGE.compare(here.ref(), partition.manifest()) >= 0
                ? Optional.of(here)
                : Optional.empty();
    }

    /// The same, read when it is not here. Blocks.
    ///
    /// @throws ObjectStoreException.NotFound that version is not there (any more)
    PartitionManifest load(PartitionView partition) throws ObjectStoreException {
        Optional<PartitionManifest> here = cached(partition);
        if (here.isPresent()) {
            return here.get();
        }
        ManifestRef ref = partition.manifest();
        if (!ref.exists()) {
            throw new ObjectStoreException.NotFound(
                    "partition has no manifest: partition="
                            + partition.id()
                            + ", archivedEnd="
                            + partition.archivedEnd(),
                    null);
        }
        return loads.get(new Version(stored(partition), ref), () -> read(partition, ref));
    }

    private PartitionManifest read(PartitionView partition, ManifestRef ref)
            throws ObjectStoreException {
        Optional<PartitionManifest> arrived = cached(partition); // before it was our turn
        if (arrived.isPresent()) {
            return arrived.get();
        }
        Stored stored = stored(partition);
        PartitionManifest manifest =
                ManifestStore.read(stored.store(), stored.topicName(), stored.id(), ref);
        keep(stored, manifest);
        return manifest;
    }

    /// The rows that tell about an offset, if they are here.
    Optional<SegmentRun> cachedRows(
            PartitionView partition, PartitionManifest manifest, long offset) {
        Optional<PageRef> page = manifest.pageAt(offset);
        return page.isEmpty()
                ? Optional.of(manifest.inline())
                : Optional.ofNullable(pages.getIfPresent(key(partition, page.get())));
    }

    private String key(PartitionView partition, PageRef page) {
        Stored stored = stored(partition);
        return stored.cachePrefix() + page.key(stored.topicName(), stored.id());
    }

    private Stored stored(PartitionView partition) {
        return partition instanceof ForeignPartition mounted
                ? new Stored(
                        mounted.objects().store,
                        mounted.objects().cachePrefix,
                        mounted.state().topicName(),
                        mounted.storedId())
                : new Stored(store, "", partition.topicName(), partition.id());
    }

    /// The same, read when they are not here. Blocks.
    ///
    /// @throws ObjectStoreException.NotFound the page is not there (any more)
    SegmentRun loadRows(PartitionView partition, PartitionManifest manifest, long offset)
            throws ObjectStoreException {
        Optional<SegmentRun> here = cachedRows(partition, manifest, offset);
        if (here.isPresent()) {
            return here.get();
        }
        PageRef page = manifest.pageAt(offset).orElseThrow();
        return pageLoads.get(
                key(partition, page),
                () -> {
                    SegmentRun rows =
                            ManifestStore.readPage(
                                            stored(partition).store(),
                                            manifest.topicName(),
                                            manifest.id(),
                                            page)
                                    .rows();
                    pages.put(key(partition, page), rows);
                    return rows;
                });
    }

    /// The newest one in the bucket, by a listing. Blocks.
    Optional<PartitionManifest> newest(PartitionView partition) throws ObjectStoreException {
        Stored stored = stored(partition);
        Optional<PartitionManifest> newest =
                listings.get(
                        stored,
                        () ->
                                ManifestStore.newest(
                                        stored.store(),
                                        stored.topicName(),
                                        stored.id(),
                                        partition.shard().generation()));
        newest.ifPresent(manifest -> keep(stored, manifest));
        return newest;
    }

    private void keep(Stored partition, PartitionManifest manifest) {
        manifests
                .asMap()
                .merge(
                        partition,
                        manifest,
                        (old, read) -> AGE.compare(old.ref(), read.ref()) > 0 ? old : read);
    }
}
