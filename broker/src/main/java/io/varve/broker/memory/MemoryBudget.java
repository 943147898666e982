// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.memory;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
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
    public enum Part {
        /// Requests that are being received or answered. They are outside the heap.
        REQUESTS(12, 16 * MIB, Long.MAX_VALUE),
        /// Records from the bucket on their way to clients, and all records that clients leave
        /// untaken.
        ANSWERS(13, 8 * MIB, 1024 * MIB),
        /// Records from local disk that are too scattered to be sent from their files.
        LOCAL_ANSWERS(4, 4 * MIB, 1024 * MIB),
        /// Records that were read for members of share groups.
        SHARE_ANSWERS(2, 2 * MIB, 256 * MIB),
        /// Bytes from the bucket, including those on their way and those of [#READ_AHEAD].
        CHUNKS(24, 24 * MIB, 1024 * MIB),
        /// Of the chunks, those that no reader has passed yet.
        READ_AHEAD(17, 12 * MIB, 768 * MIB),
        /// Indexes of segments and journals, and manifests.
        INDEXES(5, 6 * MIB, 512 * MIB),
        /// The newest frames of all shards.
        FRAMES(4, 4 * MIB, 1024 * MIB),
        /// Frames that came from leaders and wait for their entries of Raft.
        RAFT(5, 8 * MIB, 256 * MIB),
        /// Records in journals that are being collected or put.
        JOURNALS(5, 4 * MIB, 1024 * MIB),
        /// What the archiver's jobs are reading from the bucket.
        ARCHIVER(4, 4 * MIB, 256 * MIB),
        /// Answers from the sources of links that are not applied yet. Less than a shard's queue.
        LINKS(2, 2 * MIB, 48 * MIB),
        /// Tables of keys of partitions that are being compacted.
        COMPACTION(5, 4 * MIB, 256 * MIB);

        private final int percent;
        private final long bytesMin;
        private final long bytesMax;

        Part(int percent, long bytesMin, long bytesMax) {
            this.percent = percent;
            this.bytesMin = bytesMin;
            this.bytesMax = bytesMax;
        }

        /// As metrics name it.
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final Map<Part, Long> limits = new EnumMap<>(Part.class);
    private final Map<Part, LongSupplier> uses = new ConcurrentHashMap<>();

    /// @param requestBytes `queued.max.request.bytes`, if it is set
    public MemoryBudget(long heapBytes, OptionalLong requestBytes) {
        for (Part part : Part.values()) {
            limits.put(
                    part, Math.clamp(heapBytes / 100 * part.percent, part.bytesMin, part.bytesMax));
        }
        requestBytes.ifPresent(bytes -> limits.put(Part.REQUESTS, bytes));
    }

    /// The budget for the heap of this JVM.
    public static MemoryBudget ofThisProcess(OptionalLong requestBytes) {
        return new MemoryBudget(Runtime.getRuntime().maxMemory(), requestBytes);
    }

    public long limit(Part part) {
        return Objects.requireNonNull(limits.get(part));
    }

    /// Names the source of a part's current use, in bytes.
    public void watch(Part part, LongSupplier usedBytes) {
        uses.put(part, usedBytes);
    }

    public long used(Part part) {
        return uses.getOrDefault(part, () -> 0).getAsLong();
    }
}
