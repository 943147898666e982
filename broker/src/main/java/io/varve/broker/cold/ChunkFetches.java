// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cold;

import io.varve.broker.cold.ChunkMemory.Room;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.pack.PackReader;
import io.varve.manifest.pack.PackSection;
import io.varve.objectstore.ByteRange;
import io.varve.objectstore.ObjectSlice;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// What is on its way from the bucket: each block once, neighbours by one request, several requests
/// at a time. Chunks are checked when they arrive, then kept in memory and, behind the reader's
/// back, on disk. A fetch ends also when nobody waits any more. Failures are not kept.
///
/// Thread-safe.
final class ChunkFetches {
    private final ObjectStore store;
    private final Executor threads;
    private final ChunkMemory memory;
    private final DiskBlocks disk;
    private final LongSupplier nanos;
    private final ConcurrentHashMap<BlockKey, CompletableFuture<ByteBuffer>> underWay =
            new ConcurrentHashMap<>();
    private final Semaphore requests = new Semaphore(ColdLimits.LOADS_MAX, true);
    private final Semaphore aheadRequests = new Semaphore(ColdLimits.LOADS_MAX, true);
    private final AtomicLong latencyNs = new AtomicLong();

    /// @param threads one thread per task, which may block: virtual threads
    ChunkFetches(
            ObjectStore store,
            Executor threads,
            ChunkMemory memory,
            DiskBlocks disk,
            LongSupplier nanos) {
        this.store = store;
        this.threads = threads;
        this.memory = memory;
        this.disk = disk;
        this.nanos = nanos;
    }

    /// The whole of a small object, unchecked.
    CompletableFuture<ByteBuffer> whole(PackRef pack) {
        return one(
                BlockKey.whole(pack),
                block -> fetchWhole(pack, block, memory.reserve(block.length())));
    }

    /// A chunk of a large object, checked.
    CompletableFuture<ByteBuffer> chunk(PackRef pack, PackSection section, int chunk) {
        return one(
                BlockKey.chunk(pack, section, chunk),
                block ->
                        fetchRun(
                                new Run(pack, section, chunk, List.of(block)),
                                memory.reserve(block.length())));
    }

    @FunctionalInterface
    private interface Fetch {
        void run(BlockKey block);
    }

    private CompletableFuture<ByteBuffer> one(BlockKey block, Fetch fetch) {
        CompletableFuture<ByteBuffer> mine = new CompletableFuture<>();
        CompletableFuture<ByteBuffer> other = underWay.putIfAbsent(block, mine);
        if (other != null) {
            return other;
        }
        if (!arrivedJustNow(block)) {
            threads.execute(() -> fetch.run(block));
        }
        return mine;
    }

    /// How long a request to the bucket takes: an average of the last ten or so.
    long latencyNs() {
        return latencyNs.get();
    }

    Presence presence(BlockKey block) {
        // In the order in which a block moves, so that it is not missed.
        if (underWay.containsKey(block)) {
            return Presence.UNDER_WAY;
        } else if (memory.peek(block) != null) {
            return Presence.IN_MEMORY;
        }
        return disk.contains(block) ? Presence.ON_DISK : Presence.IN_BUCKET;
    }

    /// Whether a section of an internal topic is here, with or without the rest of its object.
    boolean isOffered(PackRef pack, PackSection section) {
        return PackSection.isInternal(section.topicName())
                && section.chunkCount() == 1
                && memory.peek(BlockKey.chunk(pack, section, 0)) != null;
    }

    /// Starts fetching what is not here of chunks that a read will ask for.
    ///
    /// @param end exclusive
    void expect(PackRef pack, PackSection section, int first, int end) {
        if (underWay.size() >= ColdLimits.CHUNKS_WAITING_MAX) {
            return;
        }
        for (Run run : missing(pack, section, first, end)) {
            Run mine = claim(run);
            if (!mine.blocks().isEmpty()) {
                threads.execute(() -> fetch(mine, memory.reserve(mine.length())));
            }
        }
    }

    /// Starts fetching what is not here of chunks that nobody has asked for, as far as there is
    /// room for such bytes.
    ///
    /// @param end exclusive
    /// @return chunks, or small objects, that were started
    int ahead(PackRef pack, PackSection section, int first, int end) {
        List<Run> runs = missing(pack, section, first, end);
        if (!runs.isEmpty() && !pack.isSmall()) {
            memory.keepAhead(
                    BlockKey.chunk(pack, section, first)); // or these runs might push it out
        }
        return ahead(runs);
    }

    /// The same for a small object, whose index nobody needs to know.
    int ahead(PackRef pack) {
        return ahead(missingWhole(pack));
    }

    private int ahead(List<Run> runs) {
        int started = 0;
        for (Run run : runs) {
            Optional<Room> room =
                    underWay.size() < ColdLimits.CHUNKS_WAITING_MAX / 2
                            ? memory.reserveAhead(run.length())
                            : Optional.empty();
            if (room.isEmpty()) {
                break;
            }
            Run mine = claim(run);
            if (mine.blocks().isEmpty()) {
                memory.release(room.get());
            } else {
                threads.execute(() -> fetch(mine, room.get()));
            }
            started += mine.blocks().size();
        }
        return started;
    }

    /// Neighbours that are fetched by one request.
    ///
    /// @param section null for the whole of a small object
    private record Run(
            PackRef pack, @Nullable PackSection section, int firstChunk, List<BlockKey> blocks) {
        int length() {
            return Math.toIntExact(blocks.getLast().end() - blocks.getFirst().position());
        }
    }

    /// Chunks that are neither here nor under way. A run ends at a multiple of
    /// [ColdLimits#RUN_BYTES] in its section, if it has that size by then.
    private List<Run> missing(PackRef pack, PackSection section, int first, int end) {
        if (pack.isSmall()) {
            return isOffered(pack, section) ? List.of() : missingWhole(pack);
        }
        int perRun = chunksPerRun(section);
        List<Run> runs = new ArrayList<>();
        List<BlockKey> blocks = new ArrayList<>();
        for (int chunk = first; chunk <= end; chunk++) {
            BlockKey block = chunk < end ? BlockKey.chunk(pack, section, chunk) : null;
            boolean isMissing = block != null && presence(block) == Presence.IN_BUCKET;
            boolean isFull = chunk % perRun == 0 && blocks.size() >= perRun;
            if (!blocks.isEmpty() && (isFull || !isMissing)) {
                runs.add(new Run(pack, section, chunk - blocks.size(), List.copyOf(blocks)));
                blocks.clear();
            }
            if (block != null && isMissing) {
                blocks.add(block);
            }
        }
        return runs;
    }

    static int chunksPerRun(PackSection section) {
        return Math.max(1, ColdLimits.RUN_BYTES / section.chunkBytes());
    }

    private List<Run> missingWhole(PackRef pack) {
        BlockKey whole = BlockKey.whole(pack);
        return presence(whole) == Presence.IN_BUCKET
                ? List.of(new Run(pack, null, 0, List.of(whole)))
                : List.of();
    }

    /// The beginning of a run that the caller has to fetch: up to the first block that another
    /// thread took meanwhile.
    private Run claim(Run run) {
        List<BlockKey> mine = new ArrayList<>();
        for (BlockKey block : run.blocks()) {
            if (underWay.putIfAbsent(block, new CompletableFuture<>()) != null
                    || arrivedJustNow(block)) {
                break;
            }
            mine.add(block);
        }
        return new Run(run.pack(), run.section(), run.firstChunk(), mine);
    }

    private void fetch(Run run, Room room) {
        if (run.pack().isSmall()) {
            fetchWhole(run.pack(), run.blocks().getFirst(), room);
        } else {
            fetchRun(run, room);
        }
    }

    /// A fetch that ended between the look and the claim: the claim ends with its bytes.
    private boolean arrivedJustNow(BlockKey block) {
        ByteBuffer arrived = memory.peek(block);
        if (arrived != null) {
            end(block, arrived);
        }
        return arrived != null;
    }

    private void fetchRun(Run run, Room room) {
        PackSection section = Objects.requireNonNull(run.section());
        List<BlockKey> blocks = run.blocks();
        long from = blocks.getFirst().position();
        ByteBuffer bytes;
        try {
            bytes = get(run.pack(), from, run.length(), room).bytes();
        } catch (ObjectStoreException | RuntimeException | Error failure) {
            memory.release(room);
            blocks.forEach(block -> fail(block, failure));
            return;
        }
        Arrived all = new Arrived(from, bytes, blocks);
        List<BlockKey> whole = new ArrayList<>(blocks.size());
        for (int i = 0; i < blocks.size(); i++) {
            BlockKey block = blocks.get(i);
            try {
                PackReader.checkChunk(
                        run.pack().key(), section, run.firstChunk() + i, all.block(block));
                whole.add(block);
            } catch (RuntimeException | Error failure) {
                fail(block, failure);
            }
        }
        arrived(new Arrived(from, bytes, whole), room);
    }

    private void fetchWhole(PackRef pack, BlockKey block, Room room) {
        try {
            Optional<ByteBuffer> onDisk = disk.read(block, 0, block.length());
            if (onDisk.isPresent()) {
                memory.keep(Arrived.of(block, onDisk.get()), room);
                end(block, onDisk.get());
                return;
            }
            ObjectSlice slice = get(pack, 0, block.length(), room);
            if (slice.objectBytes() != pack.bytes()) {
                throw new CorruptObjectException(
                        "object size does not match the manifest: object="
                                + pack.key()
                                + ", bytes="
                                + slice.objectBytes()
                                + ", expected="
                                + pack.bytes());
            }
            arrived(Arrived.of(block, slice.bytes()), room);
        } catch (ObjectStoreException | RuntimeException | Error failure) {
            memory.release(room);
            fail(block, failure);
        }
    }

    private void arrived(Arrived arrived, Room room) {
        try {
            memory.keep(arrived, room);
            disk.keep(arrived);
        } finally {
            arrived.blocks().forEach(block -> end(block, arrived.block(block)));
        }
    }

    private ObjectSlice get(PackRef pack, long position, int length, Room room)
            throws ObjectStoreException {
        ForeignShard foreign = pack.foreign();
        Semaphore slots = room.isAhead() ? aheadRequests : requests;
        if (foreign != null) {
            slots = room.isAhead() ? foreign.aheadRequests : foreign.requests;
        }
        slots.acquireUninterruptibly();
        try {
            long sentNs = nanos.getAsLong();
            ObjectSlice slice =
                    (foreign == null ? store : foreign.store)
                            .get(pack.key(), ByteRange.span(position, length));
            latencyNs.accumulateAndGet(
                    nanos.getAsLong() - sentNs,
                    (average, took) -> average == 0 ? took : average + (took - average) / 8);
            if (slice.position() != position || slice.bytes().remaining() != length) {
                throw new CorruptObjectException(
                        "object is shorter than the manifest says: object="
                                + pack.key()
                                + ", position="
                                + position
                                + ", bytes="
                                + slice.bytes().remaining()
                                + ", expected="
                                + length);
            }
            return slice;
        } finally {
            slots.release();
        }
    }

    private void end(BlockKey block, ByteBuffer bytes) {
        CompletableFuture<ByteBuffer> fetch = underWay.remove(block);
        if (fetch != null) {
            fetch.complete(bytes);
        }
    }

    /// Out of the way first: nobody who comes later shares a failure.
    private void fail(BlockKey block, Throwable failure) {
        CompletableFuture<ByteBuffer> fetch = underWay.remove(block);
        if (fetch != null) {
            fetch.completeExceptionally(failure);
        }
    }
}
