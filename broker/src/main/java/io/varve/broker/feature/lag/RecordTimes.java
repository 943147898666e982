// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.lag;

import io.varve.broker.cold.ColdRead;
import io.varve.broker.cold.ColdReader;
import io.varve.broker.cold.RecordsByTime;
import io.varve.broker.log.HotLease;
import io.varve.broker.log.HotRange;
import io.varve.broker.state.PartitionView;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.state.AbortedTxn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The timestamp of the first record at or after an offset. Markers and aborted transactions have
/// no records.
///
/// A record is read once and its time kept while somebody asks for it. Reads are rationed; without
/// one, an index in memory gives the time of a neighbouring record. The bucket is asked only for an
/// offset that stands still, or when no index is in memory. Thread-safe.
final class RecordTimes {
    static final int KEPT_MAX = 50_000;
    static final int BUCKET_READS_MAX = 50;

    private static final Logger LOG = LoggerFactory.getLogger(RecordTimes.class);
    private static final long KEPT_MS = 180_000;

    /// The rations are for this long.
    private static final long PERIOD_MS = 10_000;

    private static final long RETRY_MS = 60_000;
    private static final int BUCKET_READS_AT_ONCE = 2;

    /// Groups at the tail move on at once, so they get a small ration of their own.
    private static final long YOUNG_BYTES = 2 << 20;

    private static final long OLD_BYTES = 16 << 20;
    private static final int READ_BYTES_MIN = 16 << 10;
    private static final int MARKERS_MAX = 16;

    private final ColdReader cold;
    private final Executor threads;
    private final Semaphore atOnce = new Semaphore(BUCKET_READS_AT_ONCE);
    private final Map<Position, Entry> entries = new ConcurrentHashMap<>();
    private final AtomicLong periodEndMs = new AtomicLong();
    private final AtomicLong youngBytes = new AtomicLong();
    private final AtomicLong oldBytes = new AtomicLong();
    private final AtomicLong bucketReads = new AtomicLong();

    /// What is at an offset.
    sealed interface Found {
        record At(long timestampMs) implements Found {}

        /// No record below `nextOffset`.
        record Nothing(long nextOffset) implements Found {}

        record Unknown() implements Found {}
    }

    private static final class Entry {
        volatile Found found = new Found.Unknown();
        volatile CompletableFuture<?> read = CompletableFuture.completedFuture(null);
        volatile long askedMs;

        /// From when the offset counts as standing still.
        volatile long stillMs;

        volatile long retryMs;

        /// While the record may be of an open transaction: the last stable offset when it was read.
        volatile long stableEnd = Long.MAX_VALUE;
    }

    /// @param threads may block
    RecordTimes(ColdReader cold, Executor threads) {
        this.cold = cold;
        this.threads = threads;
    }

    /// May read the local disk.
    ///
    /// @param awaited takes the reads from the bucket that would give a better answer; null when
    ///   the caller will not wait for them
    Found first(
            PartitionView partition,
            long offset,
            long endOffset,
            long nowMs,
            @Nullable List<CompletableFuture<?>> awaited) {
        Found found = new Found.Nothing(offset);
        for (int i = 0; found instanceof Found.Nothing(long next) && next < endOffset; i++) {
            found =
                    i == MARKERS_MAX
                            ? new Found.Unknown()
                            : at(partition, new Position(partition.id(), next), nowMs, awaited);
        }
        return found;
    }

    /// Renews the rations when their period is over, and forgets what nobody asks for.
    void tidy(long nowMs) {
        long endMs = periodEndMs.get();
        if (Math.abs(endMs - nowMs) > PERIOD_MS || nowMs >= endMs) {
            periodEndMs.set(nowMs + PERIOD_MS);
            youngBytes.set(YOUNG_BYTES);
            oldBytes.set(OLD_BYTES);
            bucketReads.set(BUCKET_READS_MAX);
            entries.values().removeIf(entry -> nowMs - entry.askedMs > KEPT_MS);
        }
    }

    private Found at(
            PartitionView partition,
            Position position,
            long nowMs,
            @Nullable List<CompletableFuture<?>> awaited) {
        Entry entry = entries.get(position);
        if (entry != null) {
            entry.askedMs = nowMs;
            if (partition.lastStableOffset() > entry.stableEnd) {
                entry.found = new Found.Unknown();
            }
            if (!(entry.found instanceof Found.Unknown)) {
                return entry.found;
            }
        }
        List<HotRange> rows = partition.rows(position.offset(), 0);
        if (!rows.isEmpty()) {
            return onDisk(partition, position, rows.getFirst(), nowMs);
        }
        Optional<Long> near = cold.timeNear(partition, position.offset());
        entry = keep(position, nowMs);
        if (entry != null) {
            boolean wanted = near.isEmpty() || awaited != null || nowMs >= entry.stillMs;
            if (wanted
                    && nowMs >= entry.retryMs
                    && entry.read.isDone()
                    && bucketReads.getAndDecrement() > 0) {
                Entry asked = entry;
                entry.retryMs = nowMs + RETRY_MS;
                entry.read =
                        CompletableFuture.runAsync(
                                () -> asked.found = inBucket(partition, position.offset()),
                                threads);
            }
            if (awaited != null && !entry.read.isDone()) {
                awaited.add(entry.read);
            }
            if (!(entry.found instanceof Found.Unknown)) {
                return entry.found;
            }
        }
        return near.<Found>map(Found.At::new).orElseGet(Found.Unknown::new);
    }

    /// Null when there is no room.
    private @Nullable Entry keep(Position position, long nowMs) {
        return entries.size() >= KEPT_MAX
                ? entries.get(position)
                : entries.computeIfAbsent(
                        position,
                        _ -> {
                            Entry entry = new Entry();
                            entry.askedMs = nowMs;
                            entry.stillMs = nowMs + PERIOD_MS;
                            return entry;
                        });
    }

    private Found onDisk(PartitionView partition, Position position, HotRange row, long nowMs) {
        AtomicLong ration = nowMs - row.maxTimestampMs() < PERIOD_MS ? youngBytes : oldBytes;
        Entry entry =
                ration.getAndAdd(-Math.max(READ_BYTES_MIN, row.length())) > 0
                        ? keep(position, nowMs)
                        : null;
        if (entry != null && nowMs >= entry.retryMs) {
            try {
                Optional<HotLease> lease = partition.lease(row);
                if (lease.isPresent()) {
                    try (HotLease open = lease.get()) {
                        long stableEnd = partition.lastStableOffset();
                        entry.stableEnd = stableEnd < row.endOffset() ? stableEnd : Long.MAX_VALUE;
                        entry.found =
                                in(
                                        open.bytes(),
                                        position.offset(),
                                        row.endOffset(),
                                        partition.abortedIn(position.offset(), row.endOffset()));
                        return entry.found;
                    }
                }
            } catch (IOException | RuntimeException e) {
                entry.retryMs = nowMs + RETRY_MS;
                LOG.debug("no exact lag in time: position={}", position, e);
            }
        }
        return new Found.At(row.maxTimestampMs());
    }

    private Found inBucket(PartitionView partition, long offset) {
        atOnce.acquireUninterruptibly();
        try {
            return switch (cold.peek(partition, offset).join()) {
                case ColdRead.Found read ->
                        in(Batches.joined(read.parts()), offset, read.endOffset(), read.aborted());
                case ColdRead.Nothing(long next) ->
                        next > offset ? new Found.Nothing(next) : new Found.Unknown();
            };
        } catch (RuntimeException e) {
            LOG.debug("no lag in time: partition={}, offset={}", partition.id(), offset, e);
            return new Found.Unknown();
        } finally {
            atOnce.release();
        }
    }

    private static Found in(
            ByteBuffer batches, long offset, long endOffset, List<AbortedTxn> aborted) {
        long from = offset;
        for (BatchHeader batch : Batches.in(batches)) {
            if (batch.endOffset() <= from) {
                continue;
            }
            if (batch.isControl()) {
                from = batch.endOffset();
                continue;
            }
            AbortedTxn txn =
                    aborted.stream()
                            .filter(each ->
                                    batch.isTransactional()
                                            && each.producerId() == batch.producerId()
                                            && each.firstOffset() <= batch.baseOffset()
                                            && batch.baseOffset() < each.markerOffset())
                            .findAny()
                            .orElse(null);
            if (txn == null) {
                break;
            }
            from = batch.endOffset();
        }
        return RecordsByTime.first(batches, from, endOffset, Long.MIN_VALUE)
                .<Found>map(record -> new Found.At(record.timestampMs()))
                .orElseGet(() -> new Found.Nothing(endOffset));
    }
}
