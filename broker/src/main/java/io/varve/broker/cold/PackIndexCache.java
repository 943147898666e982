// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cold;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackReader;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.pack.PackTails;
import io.varve.manifest.pack.SlimSections;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/// Indexes of packs, in memory, bounded by their estimated bytes. Small objects come by way of the
/// chunk cache, because they are fetched whole.
///
/// The least recently used goes first. Readers of many partitions pass through the same journals; a
/// policy that prefers what was asked for often would keep those behind them, and each reader would
/// decode each new index for itself. Thread-safe.
final class PackIndexCache {
    private static final int INDEX_BYTES = 300;
    private static final int SECTION_BYTES = 400;
    private static final int POINT_BYTES = 40;
    private static final int CRC_BYTES = 20;
    private static final int ABORTED_BYTES = 48;

    private final ObjectStore store;
    private final ChunkCache chunks;
    private final long bytesMax;
    private final Loads<String, PackIndex> loads = new Loads<>();
    private final PackTails journals;
    private final ReentrantLock lock = new ReentrantLock();
    private final LinkedHashMap<String, PackIndex> byUse =
            new LinkedHashMap<>(16, 0.75f, true); // guarded by lock
    private long bytes; // guarded by lock

    PackIndexCache(ObjectStore store, ChunkCache chunks, long bytesMax) {
        this.store = store;
        this.chunks = chunks;
        this.journals = new PackTails(store);
        this.bytesMax = bytesMax;
    }

    static int estimatedBytes(PackIndex index) {
        long bytes = INDEX_BYTES;
        for (PackSection section : index.sections()) {
            bytes +=
                    SECTION_BYTES
                            + (long) POINT_BYTES * section.sparseIndex().size()
                            + (long) CRC_BYTES * section.chunkCount()
                            + (long) ABORTED_BYTES * section.aborted().size();
        }
        return (int) Math.min(Integer.MAX_VALUE, bytes);
    }

    Optional<PackIndex> cached(PackRef pack) {
        if (pack.known() != null) {
            return Optional.of(pack.known());
        }
        lock.lock();
        try {
            return Optional.ofNullable(byUse.get(pack.cacheKey()));
        } finally {
            lock.unlock();
        }
    }

    /// Estimated bytes of the indexes that are kept.
    long bytes() {
        lock.lock();
        try {
            return bytes;
        } finally {
            lock.unlock();
        }
    }

    /// The newest stays, whatever its size.
    private void keep(String key, PackIndex index) {
        lock.lock();
        try {
            if (byUse.putIfAbsent(key, index) == null) {
                bytes += estimatedBytes(index);
            }
            while (bytes > bytesMax && byUse.size() > 1) {
                bytes -= estimatedBytes(byUse.pollFirstEntry().getValue());
            }
        } finally {
            lock.unlock();
        }
    }

    /// Blocks.
    ///
    /// @throws CorruptObjectException the object is damaged, or another one than was named
    PackIndex load(PackRef pack) throws ObjectStoreException {
        return load(pack, true);
    }

    /// As the other one.
    ///
    /// @param withRecords false when the records of a journal are not wanted, or only those of
    ///   internal topics, which lie next to the index: then its tail is enough
    PackIndex load(PackRef pack, boolean withRecords) throws ObjectStoreException {
        Optional<PackIndex> here = cached(pack);
        return here.isPresent()
                ? here.get()
                : loads.get(pack.cacheKey(), () -> read(pack, withRecords));
    }

    private PackIndex read(PackRef pack, boolean withRecords) throws ObjectStoreException {
        Optional<PackIndex> arrived = cached(pack); // before it was our turn
        if (arrived.isPresent()) {
            return arrived.get();
        }
        boolean whole =
                withRecords ? pack.isSmall() : pack.bytes() <= ColdLimits.TAIL_ONLY_BYTES_MIN;
        PackIndex index = whole ? readSmall(pack) : readTail(pack);
        boolean otherCrc = pack.indexCrc() != null && pack.indexCrc() != index.indexCrc();
        if (otherCrc || index.objectBytes() != pack.bytes()) {
            throw new CorruptObjectException(
                    "object holds a different pack than the manifest names: object="
                            + pack.key()
                            + ", bytes="
                            + index.objectBytes()
                            + ", expectedBytes="
                            + pack.bytes()
                            + ", indexCrc="
                            + Integer.toHexString(index.indexCrc()));
        }
        keep(pack.cacheKey(), index);
        return index;
    }

    private PackIndex readTail(PackRef pack) throws ObjectStoreException {
        ForeignShard foreign = pack.foreign();
        if (pack.indexCrc() != null) {
            return new SlimSections()
                    .of(
                            PackReader.openSegment(
                                    foreign == null ? store : foreign.store,
                                    pack.key(),
                                    pack.bytes()));
        }
        PackTails.Tail tail =
                (foreign == null ? journals : foreign.tails).open(pack.key(), new SlimSections());
        if (tail.index().objectBytes() == pack.bytes()) {
            tail.internal()
                    .forEach((partition, bytes) ->
                            chunks.offer(
                                    pack, tail.index().sectionIn(pack.key(), partition), bytes));
        }
        return tail.index();
    }

    private PackIndex readSmall(PackRef pack) throws ObjectStoreException {
        try {
            return PackReader.parse(chunks.loadWhole(pack), pack.key(), new SlimSections());
        } catch (CorruptObjectException e) {
            chunks.dropWhole(pack); // perhaps only the cached file is damaged
        }
        try {
            return PackReader.parse(chunks.loadWhole(pack), pack.key(), new SlimSections());
        } catch (CorruptObjectException e) {
            chunks.dropWhole(pack);
            throw e;
        }
    }
}
