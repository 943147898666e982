// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.memory;

import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.LongSupplier;

/// The memory of one broker, divided into parts. It follows from the heap, which `bin/varve` sizes
/// from the container's limit. Each part has a fixed share, so that no part waits for memory that
/// another part holds: decision 0040.
///
/// The owner of a part enforces its limit, and reports its use with [#watch]. Thread-safe.
public final class MemoryBudget {
    private static final long MIB = 1 << 20;

    /// A use of memory, with its share of the heap. What the shares leave is for metadata, groups,
    /// connections and the garbage collector.
    ///
    /// @param label as metrics name it
    public record Part(String label, int percent, long bytesMin, long bytesMax) {
        /// Requests that are being received or answered. They are outside the heap.
        public static final Part REQUESTS = new Part("requests", 12, 16 * MIB, Long.MAX_VALUE);

        /// Records from the bucket on their way to clients, and all records that clients leave
        /// untaken.
        public static final Part ANSWERS = new Part("answers", 13, 8 * MIB, 1024 * MIB);

        /// Records from local disk that are too scattered to be sent from their files.
        public static final Part LOCAL_ANSWERS = new Part("local_answers", 4, 4 * MIB, 1024 * MIB);

        /// Records that were read for members of share groups.
        public static final Part SHARE_ANSWERS = new Part("share_answers", 2, 2 * MIB, 256 * MIB);

        /// Bytes from the bucket, including those on their way and those of [#READ_AHEAD].
        public static final Part CHUNKS = new Part("chunks", 24, 24 * MIB, 1024 * MIB);

        /// Of the chunks, those that no reader has passed yet.
        public static final Part READ_AHEAD = new Part("read_ahead", 17, 12 * MIB, 768 * MIB);

        /// Indexes of segments and journals, and manifests.
        public static final Part INDEXES = new Part("indexes", 5, 6 * MIB, 512 * MIB);

        /// The newest frames of all shards.
        public static final Part FRAMES = new Part("frames", 4, 4 * MIB, 1024 * MIB);

        /// Frames that came from leaders and wait for their entries of Raft.
        public static final Part RAFT = new Part("raft", 5, 8 * MIB, 256 * MIB);

        /// Records in journals that are being collected or put.
        public static final Part JOURNALS = new Part("journals", 5, 4 * MIB, 1024 * MIB);

        /// What the archiver's jobs are reading from the bucket.
        public static final Part ARCHIVER = new Part("archiver", 4, 4 * MIB, 256 * MIB);

        /// Tables of keys of partitions that are being compacted.
        public static final Part COMPACTION = new Part("compaction", 5, 4 * MIB, 256 * MIB);

        private static final List<Part> OF_THE_CORE =
                List.of(
                        REQUESTS,
                        ANSWERS,
                        LOCAL_ANSWERS,
                        SHARE_ANSWERS,
                        CHUNKS,
                        READ_AHEAD,
                        INDEXES,
                        FRAMES,
                        RAFT,
                        JOURNALS,
                        ARCHIVER,
                        COMPACTION);
    }

    private final long heapBytes;
    private final OptionalLong requestBytes;
    private final Set<Part> parts = new CopyOnWriteArraySet<>(Part.OF_THE_CORE);
    private final Map<Part, LongSupplier> uses = new ConcurrentHashMap<>();

    /// @param requestBytes `queued.max.request.bytes`, if it is set
    public MemoryBudget(long heapBytes, OptionalLong requestBytes) {
        this.heapBytes = heapBytes;
        this.requestBytes = requestBytes;
    }

    /// The budget for the heap of this JVM.
    public static MemoryBudget ofThisProcess(OptionalLong requestBytes) {
        return new MemoryBudget(Runtime.getRuntime().maxMemory(), requestBytes);
    }

    public long limit(Part part) {
        long share = Math.clamp(heapBytes / 100 * part.percent(), part.bytesMin(), part.bytesMax());
        return part.equals(Part.REQUESTS) ? requestBytes.orElse(share) : share;
    }

    /// The parts of the core, and those that features have named to [#watch].
    public List<Part> parts() {
        return List.copyOf(parts);
    }

    /// Names the source of a part's current use, in bytes. A feature does so with a part of its own
    /// when its service is made.
    public void watch(Part part, LongSupplier usedBytes) {
        parts.add(part);
        uses.put(part, usedBytes);
    }

    public long used(Part part) {
        return uses.getOrDefault(part, () -> 0).getAsLong();
    }
}
