// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cold;

import io.varve.broker.memory.MemoryBudget;
import io.varve.broker.memory.MemoryBudget.Part;
import io.varve.manifest.ShardId;
import io.varve.objectstore.CountingObjectStore;
import io.varve.objectstore.ObjectStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/// The cold tier of one broker: its reader, its caches, its counters, and where shards tell which
/// journals there are. Thread-safe.
public final class ColdTier {
    private final ColdCounters counters;
    private final DiskBlocks disk;
    private final ChunkMemory memory;
    private final PackIndexCache packs;
    private final ManifestCache manifests;
    private final JournalIndexes journals;
    private final ColdReader reader;

    /// @param cacheDirectory made when absent; what an earlier process left in it is deleted. Not
    ///   used when the bucket is a directory on the same file system
    /// @param cacheBytesMax `cache.bytes`
    /// @param threads a thread per task, which may block: virtual threads
    /// @throws IOException the directory cannot be used
    public ColdTier(
            ObjectStore store,
            Path cacheDirectory,
            long cacheBytesMax,
            Executor threads,
            MemoryBudget budget)
            throws IOException {
        this(store, cacheDirectory, cacheBytesMax, threads, ColdSizes.of(budget), System::nanoTime);
        budget.watch(Part.CHUNKS, memory::bytes);
        budget.watch(Part.READ_AHEAD, memory::aheadBytes);
        budget.watch(Part.INDEXES, () -> packs.bytes() + manifests.bytes());
    }

    /// For a tier that has this process to itself.
    public ColdTier(ObjectStore store, Path cacheDirectory, long cacheBytesMax, Executor threads)
            throws IOException {
        this(
                store,
                cacheDirectory,
                cacheBytesMax,
                threads,
                MemoryBudget.ofThisProcess(OptionalLong.empty()));
    }

    ColdTier(
            ObjectStore store,
            Path cacheDirectory,
            long cacheBytesMax,
            Executor threads,
            ColdSizes sizes,
            LongSupplier nanos)
            throws IOException {
        CountingObjectStore counting = new CountingObjectStore(store);
        this.counters = new ColdCounters(counting);
        this.memory =
                new ChunkMemory(sizes.memoryBytesMax(), sizes.aheadBytesMax(), counters, nanos);
        BlockFiles.empty(cacheDirectory);
        this.disk =
                isOnFileSystemOf(cacheDirectory, store)
                        ? new DiskBlocks.None()
                        : new BlockFiles(
                                cacheDirectory,
                                cacheBytesMax,
                                sizes.writeBytesMax(),
                                threads,
                                counters);
        ChunkFetches fetches = new ChunkFetches(counting, threads, memory, disk, nanos);
        ChunkCache chunks = new ChunkCache(memory, disk, fetches, counters);
        this.packs = new PackIndexCache(counting, chunks, sizes.indexBytesMax());
        this.manifests = new ManifestCache(counting, sizes.manifestBytesMax());
        this.journals = new JournalIndexes(packs, threads);
        ColdSource cached = new ColdSource.Cached(manifests, journals, packs, chunks);
        ColdSource loading = new ColdSource.Loading(manifests, journals, packs, chunks);
        Paces paces =
                new Paces(
                        new ReadAhead(cached, loading, chunks, threads, counters),
                        memory,
                        fetches::latencyNs,
                        nanos);
        this.reader = new ColdReader(cached, loading, manifests, paces, threads, counters);
    }

    private static boolean isOnFileSystemOf(Path directory, ObjectStore store) throws IOException {
        Optional<Path> bucket = store.directory();
        return bucket.isPresent()
                && Files.getFileStore(bucket.get()).equals(Files.getFileStore(directory));
    }

    public ColdReader reader() {
        return reader;
    }

    /// Where a shard tells which journals there are; made when first asked for.
    public JournalIndex journals(ShardId shard) {
        return journals.of(shard);
    }

    /// Makes a shard of another cluster's bucket readable.
    public ForeignShard foreign(ObjectStore store, ShardId shard) {
        return journals.foreign(store, shard);
    }

    /// A shard left this broker.
    public void forget(ShardId shard) {
        journals.forget(shard);
    }

    /// Gives back the memory of readers that have stopped. To be called every few seconds.
    ///
    /// @return true: go on
    public boolean dropIdle() {
        memory.dropIdle();
        return true;
    }

    public ColdCounters.Snapshot counters() {
        return counters.snapshot();
    }

    /// Bytes that the disk cache holds now.
    public long cacheBytes() {
        return disk.bytes();
    }
}
