// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.read;

import io.varve.broker.cold.ColdReader;
import io.varve.broker.cold.RecordsByTime;
import io.varve.broker.cold.TimedOffset;
import io.varve.broker.log.HotLease;
import io.varve.broker.log.HotRange;
import io.varve.broker.state.PartitionView;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.state.EpochStart;
import io.varve.objectstore.Causes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/// ListOffsets as Kafka answers it, over both tiers: borders from applied state, times from the
/// indexes of segments and journals, then from the rows on local disk. Thread-safe.
public final class OffsetLookup {
    /// How much of a log is looked through at a time where its rows have no order (times): rows,
    /// not their bytes, are in memory then.
    private static final long WALK_BYTES = 64L << 20;

    private static final long NO_TIMESTAMP = -1;
    private static final int NO_EPOCH = -1;

    private final ColdReader cold;
    private final TierChoice tiers;

    OffsetLookup(ColdReader cold, TierChoice tiers) {
        this.cold = cold;
        this.tiers = tiers;
    }

    /// By time (>= 0), or one of Kafka's special timestamps -1 to -6. May read the local disk on
    /// the caller's thread. The future does not fail; it may complete on threads that must not be
    /// blocked.
    public CompletableFuture<OffsetAnswer> lookUp(
            PartitionView partition, long timestamp, boolean committedOnly) {
        long visibleEnd = PartitionReader.visibleEnd(partition, committedOnly);
        long logStart = partition.logStart();
        if (timestamp == ListOffsetsRequest.LATEST_TIMESTAMP) {
            return border(visibleEnd, partition.endEpoch());
        } else if (timestamp == ListOffsetsRequest.EARLIEST_TIMESTAMP) {
            return border(logStart, epochAt(partition, logStart));
        } else if (timestamp == ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP) {
            long localStart = Math.max(partition.localStart(), logStart);
            return border(localStart, epochAt(partition, localStart));
        } else if (timestamp == ListOffsetsRequest.LATEST_TIERED_TIMESTAMP) {
            return visibleBorder(partition, lastTiered(partition), visibleEnd);
        } else if (timestamp == ListOffsetsRequest.EARLIEST_PENDING_UPLOAD_TIMESTAMP) {
            return visibleBorder(
                    partition, Math.max(lastTiered(partition) + 1, logStart), visibleEnd);
        } else if (timestamp == ListOffsetsRequest.MAX_TIMESTAMP) {
            return timed(
                    border(partition).thenCompose(border -> maxTime(partition, border)),
                    visibleEnd);
        }
        return timed(
                border(partition).thenCompose(border -> firstAtTime(partition, border, timestamp)),
                visibleEnd);
    }

    private static CompletableFuture<OffsetAnswer> border(long offset, int epoch) {
        return CompletableFuture.completedFuture(
                new OffsetAnswer.Found(NO_TIMESTAMP, offset, epoch));
    }

    /// As in Kafka, the border of an upload is told only where a reader may see a record.
    private static CompletableFuture<OffsetAnswer> visibleBorder(
            PartitionView partition, long offset, long visibleEnd) {
        return offset < visibleEnd
                ? border(offset, epochAt(partition, offset))
                : CompletableFuture.completedFuture(new OffsetAnswer.None());
    }

    /// Kafka looks first and compares with what the reader may see then: a record behind that is as
    /// good as none.
    private static CompletableFuture<OffsetAnswer> timed(
            CompletableFuture<Optional<TimedOffset>> look, long visibleEnd) {
        return look.handle((found, failure) -> {
            if (failure != null) {
                ReadOutcome.Failed failed = ReadOutcome.Failed.of(Causes.unwrapped(failure));
                return new OffsetAnswer.Failed(failed.error(), failed.message());
            }
            return found.filter(at -> at.offset() < visibleEnd)
                    .<OffsetAnswer>map(at ->
                            new OffsetAnswer.Found(at.timestampMs(), at.offset(), at.leaderEpoch()))
                    .orElseGet(OffsetAnswer.None::new);
        });
    }

    /// The last offset that segment objects hold; -1 when there was none ever.
    private static long lastTiered(PartitionView partition) {
        return partition.manifest().exists() ? partition.archivedEnd() - 1 : -1;
    }

    /// The next record gets the leader's epoch.
    static int epochAt(PartitionView partition, long offset) {
        if (offset >= partition.highWatermark()) {
            return partition.endEpoch();
        }
        int epoch = NO_EPOCH;
        for (EpochStart start : partition.epochs()) {
            if (start.startOffset() > offset) {
                break;
            }
            epoch = start.epoch();
        }
        return epoch;
    }

    private CompletableFuture<Optional<TimedOffset>> firstAtTime(
            PartitionView partition, long border, long timestampMs) {
        long from = partition.logStart();
        CompletableFuture<Optional<TimedOffset>> below =
                from < border
                        ? cold.firstAtTime(partition, from, border, timestampMs)
                        : CompletableFuture.completedFuture(Optional.empty());
        return below.thenCompose(found ->
                found.isPresent()
                        ? CompletableFuture.completedFuture(found)
                        : hotFirstAtTime(partition, border, timestampMs));
    }

    private CompletableFuture<Optional<TimedOffset>> maxTime(PartitionView partition, long border) {
        long from = partition.logStart();
        CompletableFuture<Optional<TimedOffset>> below =
                from < border
                        ? cold.maxTime(partition, from, border)
                        : CompletableFuture.completedFuture(Optional.empty());
        return below.thenCompose(found ->
                hotMaxTime(partition, border)
                        .thenApply(local ->
                                local.filter(at ->
                                                found.isEmpty()
                                                        || at.timestampMs()
                                                                > found.get().timestampMs())
                                        .or(() -> found)));
    }

    /// Between what is looked for in the bucket and on local disk.
    private CompletableFuture<Long> border(PartitionView partition) {
        return tiers.hotStart(partition, partition.hotStart())
                .thenApply(start ->
                        Math.clamp(start, partition.logStart(), partition.highWatermark()));
    }

    /// Something on local disk, that may be freed while one looks.
    @FunctionalInterface
    private interface Look {
        Optional<TimedOffset> run() throws IOException;
    }

    private static CompletableFuture<Optional<TimedOffset>> look(Look look) {
        try {
            return CompletableFuture.completedFuture(look.run());
        } catch (IOException | CorruptObjectException | KafkaException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static CompletableFuture<Optional<TimedOffset>> hotFirstAtTime(
            PartitionView partition, long from, long timestampMs) {
        long to = partition.highWatermark();
        return look(() -> {
            long at = from;
            while (at < to) {
                Optional<HotRange> row = rowAtTime(partition, at, timestampMs);
                if (row.isEmpty() || row.get().baseOffset() >= to) {
                    break;
                }
                long base = Math.max(row.get().baseOffset(), at);
                Found found = inRow(partition, base, to, timestampMs);
                if (found.record().isPresent()) {
                    return found.record();
                }
                at = found.rowEnd();
            }
            return Optional.empty();
        });
    }

    private static CompletableFuture<Optional<TimedOffset>> hotMaxTime(
            PartitionView partition, long from) {
        long to = partition.highWatermark();
        return look(() -> {
            Optional<TimedOffset> best = Optional.empty();
            long at = from;
            while (at < to) {
                Optional<HotRange> row = latestRow(partition, at);
                if (row.isEmpty() || row.get().baseOffset() >= to) {
                    break;
                }
                long base = Math.max(row.get().baseOffset(), at);
                Found found = inRow(partition, base, to, row.get().maxTimestampMs());
                if (found.record().isPresent()) {
                    return later(best, found.record());
                }
                // Only a part of this row counts, and its latest record is not in it.
                best = later(best, latestOf(partition, base, to));
                at = found.rowEnd();
            }
            return best;
        });
    }

    private static Optional<TimedOffset> later(
            Optional<TimedOffset> one, Optional<TimedOffset> other) {
        if (one.isEmpty() || other.isEmpty()) {
            return one.or(() -> other);
        }
        return other.get().timestampMs() > one.get().timestampMs() ? other : one;
    }

    private static Optional<TimedOffset> latestOf(PartitionView partition, long base, long to)
            throws IOException {
        Optional<TimedOffset> best = Optional.empty();
        long above = Long.MIN_VALUE;
        while (true) {
            Optional<TimedOffset> next = inRow(partition, base, to, above).record();
            if (next.isEmpty()) {
                return best;
            }
            best = next;
            above = next.get().timestampMs() + 1;
        }
    }

    private record Found(Optional<TimedOffset> record, long rowEnd) {}

    private static Found inRow(PartitionView partition, long base, long to, long timestampMs)
            throws IOException {
        List<HotRange> rows = partition.rows(base, 0);
        Optional<HotLease> lease =
                rows.isEmpty() ? Optional.empty() : partition.lease(rows.getFirst());
        if (lease.isEmpty()) {
            throw new IOException(
                    "log file was deleted during a lookup: partition="
                            + partition.id()
                            + ", offset="
                            + base);
        }
        try (HotLease row = lease.get()) {
            return new Found(
                    RecordsByTime.first(row.bytes(), base, to, timestampMs),
                    row.range().endOffset());
        }
    }

    /// The first row that ends behind `fromOffset` and has a record at or after a time.
    private static Optional<HotRange> rowAtTime(
            PartitionView partition, long fromOffset, long timestampMs) {
        Optional<HotRange> first = partition.rowAtTime(timestampMs);
        if (first.isEmpty() || first.get().endOffset() > fromOffset) {
            return first;
        }
        long at = fromOffset;
        while (true) {
            List<HotRange> rows = partition.rows(at, WALK_BYTES);
            for (HotRange row : rows) {
                if (row.maxTimestampMs() >= timestampMs) {
                    return Optional.of(row);
                }
            }
            if (rows.isEmpty()) {
                return Optional.empty();
            }
            at = rows.getLast().endOffset();
        }
    }

    /// The first row that ends behind `fromOffset` with the largest timestamp of those.
    private static Optional<HotRange> latestRow(PartitionView partition, long fromOffset) {
        HotRange latest = null;
        long at = fromOffset;
        while (true) {
            List<HotRange> rows = partition.rows(at, WALK_BYTES);
            for (HotRange row : rows) {
                if (latest == null || row.maxTimestampMs() > latest.maxTimestampMs()) {
                    latest = row;
                }
            }
            if (rows.isEmpty()) {
                return Optional.ofNullable(latest);
            }
            at = rows.getLast().endOffset();
        }
    }
}
