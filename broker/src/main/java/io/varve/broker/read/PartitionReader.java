// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.read;

import io.varve.broker.cold.ArchivedAborts;
import io.varve.broker.cold.ColdRead;
import io.varve.broker.cold.ColdReadException;
import io.varve.broker.cold.ColdReader;
import io.varve.broker.cold.ForeignPartition;
import io.varve.broker.cold.Pace;
import io.varve.broker.log.DamagedFrameException;
import io.varve.broker.log.HotLease;
import io.varve.broker.log.HotRange;
import io.varve.broker.network.OutgoingRecords;
import io.varve.broker.network.UnsentMemory;
import io.varve.broker.state.PartitionView;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.metadata.HiddenOffsets;
import io.varve.manifest.state.AbortedTxn;
import io.varve.objectstore.Causes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads partitions over both tiers as one log: from local disk what is there, the rest from the
/// bucket. Never beyond the high watermark, for `read_committed` never beyond the last stable
/// offset. Thread-safe.
public final class PartitionReader {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionReader.class);

    /// One read brings no more into the heap, but for one larger batch.
    public static final int HEAP_BYTES_MAX = 4 << 20;

    private final ColdReader cold;
    private final TierChoice tiers;
    private final Mending mending;
    private final HotCounters hotCounters = new HotCounters();
    private final UnsentMemory unsent;
    private final Function<PartitionId, HiddenOffsets> hidden;

    /// For topics that are not compacted.
    public PartitionReader(ColdReader cold) {
        this(
                cold,
                new TierChoice(cold, _ -> false),
                Mending.NONE,
                new UnsentMemory(Long.MAX_VALUE));
    }

    /// @param unsent for records that clients have not taken
    public PartitionReader(
            ColdReader cold, TierChoice tiers, Mending mending, UnsentMemory unsent) {
        this(cold, tiers, mending, unsent, _ -> HiddenOffsets.NONE);
    }

    /// @param hidden the offsets that are left out of a partition
    public PartitionReader(
            ColdReader cold,
            TierChoice tiers,
            Mending mending,
            UnsentMemory unsent,
            Function<PartitionId, HiddenOffsets> hidden) {
        this.hidden = hidden;
        this.cold = cold;
        this.tiers = tiers;
        this.mending = mending;
        this.unsent = unsent;
    }

    /// What was read from local disk. What was read from the bucket, the cold tier counts.
    public HotCounters hotCounters() {
        return hotCounters;
    }

    /// Reads batches from an offset on, at most `maxBytes` of them. May read the local disk on the
    /// caller's thread; never waits for the bucket.
    ///
    /// @param committedOnly `read_committed`: ends at the last stable offset, tells aborted
    ///   transactions
    /// @param oneBatchAtLeast the first batch is given even when it is larger than `maxBytes`
    /// @return done at once unless the bucket is needed; does not fail. Who no longer wants the
    ///   outcome releases its records when it comes
    public CompletableFuture<ReadOutcome> read(
            PartitionView partition,
            long offset,
            int maxBytes,
            boolean committedOnly,
            boolean oneBatchAtLeast) {
        long end = visibleEnd(partition, committedOnly);
        return read(
                new Request(
                        partition, end, end, Math.max(0, maxBytes), committedOnly, oneBatchAtLeast),
                offset);
    }

    /// The read-ahead of a reader of several partitions.
    ///
    /// @param reader equal for all calls of that reader
    public Pace pace(Object reader) {
        return cold.pace(reader);
    }

    /// Makes a read for a reader that goes through one partition in order: the bucket is read
    /// ahead.
    ///
    /// @param reader equal for all calls of that reader
    public CompletableFuture<ReadOutcome> inOrder(
            Object reader,
            PartitionView partition,
            long offset,
            Supplier<CompletableFuture<ReadOutcome>> read) {
        if (offset >= partition.hotStart()) {
            return read.get();
        }
        Pace pace = cold.pace(List.of(reader, partition.id()));
        Set<PartitionId> _ = pace.plan(List.of(new Pace.Position(partition, offset)));
        return telling(pace, partition.id(), offset, read.get());
    }

    /// Tells a reader's pace what a read gave, before its outcome is known to others.
    public static CompletableFuture<ReadOutcome> telling(
            Pace pace, PartitionId partition, long offset, CompletableFuture<ReadOutcome> read) {
        return read.whenComplete((outcome, _) -> {
            if (outcome instanceof ReadOutcome.Ready ready) {
                pace.served(partition, offset, ready.endOffset(), ready.records().sizeInBytes());
            }
        });
    }

    /// Bytes of records that clients have left untaken.
    public long unsentBytes() {
        return unsent.bytes();
    }

    /// Whether a read from this offset on finds all in memory, as the newest records are: then it
    /// does not touch the disk. What is newer than the first range is there for at least as long.
    public static boolean isInMemory(PartitionView partition, long offset) {
        if (offset < partition.hotStart()) {
            return false;
        }
        List<HotRange> rows = partition.rows(offset, 1);
        if (rows.isEmpty()) {
            return false;
        }
        try (HotLease lease = partition.lease(rows.getFirst()).orElse(null)) {
            return lease != null && lease.isCached();
        } catch (IOException e) {
            return false; // the read tells
        }
    }

    /// Whether a read from this offset on goes to the bucket, or may turn out to.
    public boolean mayReadBucket(PartitionView partition, long offset) {
        return offset < partition.hotStart() || tiers.dependsOnManifest(partition, offset);
    }

    /// Look-ups that choose between the tiers as this reader does.
    public OffsetLookup offsets() {
        return new OffsetLookup(cold, tiers);
    }

    /// Reads all that is committed from local disk if it is there, even what compaction removed.
    CompletableFuture<ReadOutcome> readLocal(PartitionView partition, long offset, int maxBytes) {
        long end = partition.highWatermark();
        return readHot(new Request(partition, end, end, maxBytes, false, true), offset);
    }

    /// End (exclusive) of what a reader may see.
    public static long visibleEnd(PartitionView partition, boolean committedOnly) {
        long highWatermark = partition.highWatermark();
        return committedOnly
                ? Math.min(partition.lastStableOffset(), highWatermark)
                : highWatermark;
    }

    /// @param answerEnd an answer never spans hidden offsets: a client that misses the marker of an
    ///   aborted transaction would drop that producer's later records
    private record Request(
            PartitionView partition,
            long visibleEnd,
            long answerEnd,
            int maxBytes,
            boolean committedOnly,
            boolean oneBatchAtLeast) {
        Request until(long offset) {
            long end = Math.min(visibleEnd, offset);
            return end == answerEnd
                    ? this
                    : new Request(
                            partition, visibleEnd, end, maxBytes, committedOnly, oneBatchAtLeast);
        }
    }

    private CompletableFuture<ReadOutcome> read(Request request, long offset) {
        PartitionView partition = request.partition();
        if (offset < partition.logStart() || offset > partition.appendedEnd()) {
            return done(outOfRange(partition, offset, partition.logStart()));
        } else if (offset >= request.visibleEnd()) {
            return done(new ReadOutcome.AtEnd());
        }
        HiddenOffsets left = hidden.apply(partition.id());
        return left.contains(offset)
                ? readAfterGap(request, offset, Math.min(left.skip(offset), request.visibleEnd()))
                : readTier(request.until(left.nextBase(offset)), offset);
    }

    private CompletableFuture<ReadOutcome> readTier(Request request, long offset) {
        PartitionView partition = request.partition();
        if (offset < partition.hotStart()) {
            return readCold(request, offset);
        } else if (!tiers.isInDoubt(partition, offset)) {
            return readHot(request, offset);
        }
        return tiers.hotStart(partition, offset)
                .thenCompose(start ->
                        offset < start ? readCold(request, offset) : readHot(request, offset))
                .exceptionally(failure -> failure(request, offset, failure));
    }

    private static CompletableFuture<ReadOutcome> done(ReadOutcome outcome) {
        return CompletableFuture.completedFuture(outcome);
    }

    private CompletableFuture<ReadOutcome> readHot(Request request, long offset) {
        try {
            Optional<HotBatches> batches =
                    HotBatches.read(
                            request.partition(),
                            offset,
                            request.answerEnd(),
                            request.maxBytes(),
                            request.oneBatchAtLeast());
            return batches.isEmpty()
                    ? readCold(request, offset) // freed a moment ago
                    : hotOutcome(request, offset, batches.get());
        } catch (IOException | CorruptObjectException e) {
            boolean damaged =
                    e instanceof DamagedFrameException || e instanceof CorruptObjectException;
            if (damaged || offset < request.partition().archivedEnd()) {
                LOG.warn(
                        "local disk is damaged, reading from the bucket: partition={}, offset={}, error={}",
                        request.partition().id(),
                        offset,
                        e.getMessage());
                return readCold(request, offset);
            }
            return done(
                    new ReadOutcome.Failed(
                            Errors.KAFKA_STORAGE_ERROR, String.valueOf(e.getMessage())));
        }
    }

    private CompletableFuture<ReadOutcome> hotOutcome(
            Request request, long offset, HotBatches batches) {
        if (batches.isEmpty()) {
            return batches.gapEnd() > offset
                    ? readAfterGap(request, offset, batches.gapEnd())
                    : done(new ReadOutcome.AtEnd());
        }
        OutgoingRecords records = batches.records(unsent);
        long endOffset = batches.endOffset();
        hotCounters.read(records.sizeInBytes());
        if (!request.committedOnly()) {
            return done(new ReadOutcome.Ready(records, endOffset, List.of()));
        }
        // The first batch may begin below the log start, where nobody knows of transactions any
        // more.
        long from = Math.max(batches.firstOffset(), request.partition().logStart());
        return abortedIn(request.partition(), from, endOffset)
                .thenCompose(aborted -> {
                    if (aborted.complete()) {
                        return done(
                                new ReadOutcome.Ready(records, endOffset, aborted.transactions()));
                    }
                    records.release();
                    return readCold(request, offset); // does not fail
                })
                .exceptionally(failure -> {
                    records.release();
                    return failure(request, batches.firstOffset(), failure);
                });
    }

    /// Applied state knows the aborted transactions of what is on local disk, but for what was
    /// archived before this process started: those are in the indexes of segments only.
    private CompletableFuture<ArchivedAborts> abortedIn(
            PartitionView partition, long from, long to) {
        List<AbortedTxn> applied = partition.abortedIn(from, to);
        if (from >= partition.abortedKnownFrom()) {
            return CompletableFuture.completedFuture(new ArchivedAborts(applied, true));
        }
        return cold.abortedIn(partition, from, to)
                .thenApply(archived -> {
                    Set<AbortedTxn> all = new LinkedHashSet<>(archived.transactions());
                    all.addAll(applied);
                    return new ArchivedAborts(List.copyOf(all), archived.complete());
                });
    }

    private CompletableFuture<ReadOutcome> readCold(Request request, long offset) {
        return cold.read(request.partition(), offset, request.maxBytes())
                .thenCompose(read ->
                        switch (read) {
                            case ColdRead.Found found -> coldOutcome(request, offset, found);
                            case ColdRead.Nothing nothing ->
                                    readBehindHole(request, offset, nothing.nextOffset());
                        })
                .exceptionally(failure -> failure(request, offset, failure));
    }

    /// `[from, to)` is left out, or the source of a link has nothing there. Only where nothing may
    /// be read after that does the reader get an empty batch, so that it gets to the end.
    private CompletableFuture<ReadOutcome> readAfterGap(Request request, long from, long to) {
        if (to < request.visibleEnd()) {
            return read(request, to);
        } else if (!request.oneBatchAtLeast() && request.maxBytes() < BatchHeader.HEADER_BYTES) {
            return done(new ReadOutcome.AtEnd());
        }
        ByteBuffer gap =
                Batches.gap(
                        Math.max(from, to - Batches.OFFSETS_MAX),
                        to,
                        OffsetLookup.epochAt(request.partition(), to - 1));
        OutgoingRecords.Part part =
                new OutgoingRecords.BufferPart(
                        List.of(gap), () -> CompletableFuture.completedFuture(gap.duplicate()));
        return done(
                new ReadOutcome.Ready(
                        new OutgoingRecords(List.of(part), () -> {}, unsent), to, List.of()));
    }

    private CompletableFuture<ReadOutcome> readBehindHole(Request request, long from, long to) {
        if (to > from) {
            return read(request, to);
        }
        PartitionView partition = request.partition();
        return done(
                new ReadOutcome.Failed(
                        Errors.KAFKA_STORAGE_ERROR,
                        "offset is neither on local disk nor in the bucket: partition="
                                + partition.id()
                                + ", offset="
                                + from
                                + ", hotStart="
                                + partition.hotStart()
                                + ", archivedEnd="
                                + partition.archivedEnd()));
    }

    private ReadOutcome failure(Request request, long offset, Throwable failure) {
        Throwable cause = Causes.unwrapped(failure);
        return switch (cause) {
            case ColdReadException.Gone gone ->
                    outOfRange(request.partition(), offset, gone.logStart());
            case ColdReadException.MissingObject _, ColdReadException.CorruptCold _ ->
                    // consumers try the first one again, and throw at the second
                    new ReadOutcome.Failed(
                            mayComeBack(request.partition(), offset, cause)
                                    ? Errors.KAFKA_STORAGE_ERROR
                                    : Errors.CORRUPT_MESSAGE,
                            String.valueOf(cause.getMessage()));
            default -> ReadOutcome.Failed.of(cause);
        };
    }

    private static ReadOutcome outOfRange(PartitionView partition, long offset, long logStart) {
        if (offset < logStart && partition instanceof ForeignPartition mounted) {
            mounted.overtaken(offset, logStart);
        }
        return new ReadOutcome.OutOfRange(logStart, partition.highWatermark());
    }

    /// An object of a mounted topic is also missing while its whole bucket is away.
    private boolean mayComeBack(PartitionView partition, long offset, Throwable cause) {
        if (partition instanceof ForeignPartition mounted) {
            mounted.unreadable(String.valueOf(cause.getMessage()));
            return cause instanceof ColdReadException.MissingObject;
        }
        return mending.mayComeBack(partition, offset);
    }

    private CompletableFuture<ReadOutcome> coldOutcome(
            Request request, long offset, ColdRead.Found found) {
        List<ByteBuffer> parts = found.parts();
        long endOffset = found.endOffset();
        if (endOffset > request.answerEnd() || found.bytes() > request.maxBytes()) {
            Optional<BatchHeader> last = lastThatFits(request, found);
            if (last.isEmpty()) {
                // Compaction may have left nothing in front of the hidden offsets.
                return request.answerEnd() < request.visibleEnd()
                                && BatchHeader.at(Batches.joined(parts), 0).baseOffset()
                                        >= request.answerEnd()
                        ? read(request, request.answerEnd())
                        : done(new ReadOutcome.AtEnd());
            }
            BatchHeader batch = last.get();
            endOffset = batch.endOffset();
            parts = cut(parts, batch.position() + batch.sizeInBytes());
        }
        ColdGaps gaps = ColdGaps.in(parts);
        if (gaps.recordsEnd() < 0) {
            return readAfterGap(request, offset, endOffset);
        }
        long end = gaps.positions().isEmpty() ? endOffset : gaps.recordsEnd();
        List<AbortedTxn> aborted =
                request.committedOnly()
                        ? found.aborted().stream().filter(txn -> txn.firstOffset() < end).toList()
                        : List.of();
        List<OutgoingRecords.BufferPart> buffers = new ArrayList<>();
        // Not `found` itself, which would keep all parts reachable after they were dropped.
        IntFunction<CompletableFuture<ByteBuffer>> again = found.again();
        int position = 0;
        for (int i = 0; i < parts.size(); i++) {
            int part = i;
            int start = position;
            int length = parts.get(i).remaining();
            position += length;
            ByteBuffer kept = gaps.strip(parts.get(i), start, length);
            if (kept.hasRemaining()) {
                buffers.add(
                        new OutgoingRecords.BufferPart(
                                List.of(kept),
                                () ->
                                        again.apply(part)
                                                .thenApply(bytes ->
                                                        gaps.strip(bytes, start, length))));
            }
        }
        return done(
                new ReadOutcome.Ready(OutgoingRecords.fromBucket(buffers, unsent), end, aborted));
    }

    /// What was found reaches beyond what this reader may see, or is one batch larger than it
    /// wants.
    private static Optional<BatchHeader> lastThatFits(Request request, ColdRead.Found found) {
        ByteBuffer all = Batches.joined(found.parts());
        BatchHeader last = null;
        for (BatchHeader batch : Batches.in(all)) {
            boolean first = last == null && request.oneBatchAtLeast();
            boolean fits = batch.position() + batch.sizeInBytes() <= request.maxBytes();
            if (batch.baseOffset() >= request.answerEnd() || (!fits && !first)) {
                break;
            }
            last = batch;
        }
        return Optional.ofNullable(last);
    }

    private static List<ByteBuffer> cut(List<ByteBuffer> parts, int bytes) {
        List<ByteBuffer> kept = new ArrayList<>();
        int left = bytes;
        for (ByteBuffer part : parts) {
            int taken = Math.min(left, part.remaining());
            if (taken == 0) {
                break;
            }
            kept.add(part.slice(part.position(), taken));
            left -= taken;
        }
        return kept;
    }
}
