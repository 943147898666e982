// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.shard;

import io.varve.broker.log.ShardCommand;
import io.varve.broker.state.PartitionView;
import io.varve.broker.write.AppendOutcome;
import io.varve.broker.write.AppendRequest;
import io.varve.broker.write.AppendRules;
import io.varve.broker.write.AppendTicket;
import io.varve.manifest.PartitionId;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.batch.CorruptBatchException;
import io.varve.manifest.state.PartitionState;
import io.varve.manifest.state.SourceEpochs;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Appends what a link fetches to one partition, at the same offsets (decision 0069). Knows where
/// the partition will end when all that it sent is applied, so several fetches may be in flight.
///
/// Make one for each leadership, and a new one after a refusal: it begins at what is applied. An
/// append that is not at the partition's end is refused, so nothing is doubled or skipped.
///
/// Owner: one thread at a time. Nothing blocks.
public final class LinkedLog {
    /// Takes 8 MB of batches without records.
    private static final long GAP_OFFSETS_MAX = 1L << 48;

    private final Shard shard;
    private final PartitionId id;
    private final AppendRules rules;
    private final InstantSource clock;
    private final int baseEpoch;
    private final SourceTransactions transactions;
    private long endOffset;
    private int lastEpoch; // -1 before the first batch
    private boolean acceptsLostMarkers;
    private Step.@Nullable Stopped stopped;

    /// What the source said of the partition in the answer to a fetch.
    ///
    /// @param logStart, lastStable negative when it did not say
    /// @param markersKeptMs the topic's `delete.retention.ms` there
    public record Source(long logStart, long lastStable, long highWatermark, long markersKeptMs) {}

    /// Why a partition cannot follow its source.
    public enum Reason {
        /// The source no longer has the marker of a transaction that is open here, or may not.
        MARKER_LOST,
        /// The source's batches do not fit those that are here.
        DIVERGED,
        /// The source's leader epoch came too near to those of this cluster.
        EPOCH_TOO_HIGH,
        /// The bytes are no batches. Another fetch may bring good ones.
        CORRUPT
    }

    /// What became of one answer of the source.
    public sealed interface Step {
        /// The batches are on their way; there may be none.
        ///
        /// @param lastTimestampMs of the last batch; negative if it has none
        /// @param done completes when all is applied, or with the first refusal. MESSAGE_TOO_LARGE
        ///   (above `message.max.bytes.limit`) and POLICY_VIOLATION (the link has ended) will not
        ///   go away
        record Sent(
                int bytes,
                long records,
                long lastTimestampMs,
                CompletableFuture<Optional<AppendOutcome.Refused>> done)
                implements Step {}

        /// Nothing of the answer was appended, and this object gives the same from now on.
        record Stopped(Reason reason, String message) implements Step {}
    }

    /// Ends the work on one answer.
    static final class Stop extends Exception {
        private static final long serialVersionUID = 1;

        private final Reason reason;

        Stop(Reason reason, String message) {
            super(message, null, false, false);
            this.reason = reason;
        }
    }

    /// @param rules only `minInsyncReplicas` applies
    public LinkedLog(Shard shard, PartitionView partition, AppendRules rules, InstantSource clock) {
        PartitionState state = partition.state();
        this.shard = shard;
        this.id = partition.id();
        this.rules = rules;
        this.clock = clock;
        this.baseEpoch = state.baseEpoch();
        this.endOffset = state.highWatermark();
        this.lastEpoch = state.epochs().isEmpty() ? -1 : state.epochs().getLast().epoch();
        this.transactions = new SourceTransactions(state.producers(), partition.gapsEnd());
    }

    /// Where the partition ends when all that was sent is applied.
    public long endOffset() {
        return endOffset;
    }

    /// Until the next batch is sent, a transaction whose marker is lost is aborted instead of
    /// stopping the link. The marker takes an offset that the source no longer has.
    public void acceptLostMarkers() {
        acceptsLostMarkers = true;
    }

    /// Takes the answer to a fetch at [#endOffset], or at the source's log start if that is higher.
    /// Offsets that it passes over become a gap. An empty partition begins where the source does.
    ///
    /// @param fetched may be empty, and may end within a batch. Kept until `done`; leader epochs
    ///   that are missing or go back are overwritten in it
    public Step append(ByteBuffer fetched, Source source) {
        Step.Stopped known = stopped;
        if (known != null) {
            return known;
        }
        try {
            return send(FetchedBatches.of(fetched), source);
        } catch (Stop stop) {
            known = new Step.Stopped(stop.reason, String.valueOf(stop.getMessage()));
        } catch (CorruptBatchException e) {
            known = new Step.Stopped(Reason.CORRUPT, String.valueOf(e.getMessage()));
        }
        stopped = known;
        return known;
    }

    private Step send(FetchedBatches fetched, Source source) throws Stop {
        boolean isFirst = endOffset == 0;
        long nowMs = clock.millis();
        LinkRequests requests = new LinkRequests(id, rules);
        List<BatchHeader> batches = fetched.batches();
        transactions.beginAnswer();
        for (int i = 0; i < batches.size(); i++) {
            BatchHeader batch = batches.get(i);
            if (batch.endOffset() <= endOffset || isEmptyAcrossEnd(batch)) {
                continue;
            }
            int epoch = epochOf(batch);
            if (batch.baseOffset() > endOffset) {
                skipTo(
                        batch.baseOffset(),
                        lastEpoch < 0 ? epoch : lastEpoch,
                        batches.subList(i, batches.size()),
                        source,
                        requests);
            }
            if (epoch != batch.partitionLeaderEpoch()) {
                batch.setPartitionLeaderEpoch(epoch);
            }
            add(
                    acceptsLostMarkers && transactions.endsWithEmptyMarker(batch)
                            ? abortMarker(batch.producerId(), epoch)
                            : batch,
                    nowMs,
                    requests);
        }
        if (source.logStart() > endOffset && source.logStart() == source.highWatermark()) {
            skipTo(source.logStart(), Math.max(0, lastEpoch), List.of(), source, requests);
        } else if (!batches.isEmpty() && batches.getLast().endOffset() > endOffset) {
            skipTo(
                    batches.getLast().endOffset(),
                    Math.max(0, lastEpoch),
                    List.of(),
                    source,
                    requests);
        }
        transactions.checkAtEnd(endOffset, source);
        return submit(requests, isFirst ? Math.min(source.logStart(), endOffset) : 0);
    }

    /// Compaction may have joined offsets on both sides of the end into one empty batch.
    private boolean isEmptyAcrossEnd(BatchHeader batch) {
        return batch.baseOffset() < endOffset && batch.recordCount() == 0;
    }

    private int epochOf(BatchHeader batch) throws Stop {
        int epoch = Math.max(0, batch.partitionLeaderEpoch());
        if (batch.baseOffset() < endOffset) {
            throw new Stop(
                    Reason.DIVERGED,
                    "a batch of the source begins before the end of the copy: baseOffset="
                            + batch.baseOffset()
                            + ", endOffset="
                            + batch.endOffset()
                            + ", copyEnd="
                            + endOffset);
        } else if (SourceEpochs.isOfSource(epoch, lastEpoch)) {
            throw new Stop(
                    Reason.DIVERGED,
                    "the copy ends with records that are not from the source, as after a promotion: copyEnd="
                            + endOffset
                            + ", epoch="
                            + lastEpoch
                            + ", sourceEpoch="
                            + epoch);
        } else if (!SourceEpochs.isOfSource(epoch, baseEpoch)) {
            throw new Stop(
                    Reason.EPOCH_TOO_HIGH,
                    "the source's leader epoch is too near to those of this cluster; delete the topic here and link it again: offset="
                            + batch.baseOffset()
                            + ", sourceEpoch="
                            + epoch
                            + ", baseEpoch="
                            + baseEpoch);
        }
        return Math.max(epoch, lastEpoch);
    }

    /// @param following the batches of the answer after the gap
    private void skipTo(
            long offset,
            int epoch,
            List<BatchHeader> following,
            Source source,
            LinkRequests requests)
            throws Stop {
        if (offset - endOffset > GAP_OFFSETS_MAX) {
            throw new Stop(
                    Reason.DIVERGED,
                    "the source leaves out more than 2^48 offsets: copyEnd="
                            + endOffset
                            + ", next="
                            + offset);
        }
        long nowMs = clock.millis();
        for (long producerId :
                transactions.lostInGap(endOffset, following, source, nowMs, acceptsLostMarkers)) {
            if (!acceptsLostMarkers || endOffset == offset) {
                throw transactions.lost(producerId, offset);
            }
            add(abortMarker(producerId, epoch), nowMs, requests);
        }
        while (endOffset < offset) {
            long end = Math.min(offset, endOffset + Batches.OFFSETS_MAX);
            add(BatchHeader.at(Batches.gap(endOffset, end, epoch), 0), nowMs, requests);
        }
    }

    private BatchHeader abortMarker(long producerId, int epoch) {
        BatchHeader marker =
                BatchHeader.at(
                        LinkEnd.abortMarker(
                                producerId, transactions.producerEpoch(producerId), clock.millis()),
                        0);
        marker.setBaseOffset(endOffset);
        marker.setPartitionLeaderEpoch(epoch);
        return marker;
    }

    private void add(BatchHeader batch, long nowMs, LinkRequests requests) throws Stop {
        transactions.take(batch, nowMs);
        requests.add(batch);
        endOffset = batch.endOffset();
        lastEpoch = batch.partitionLeaderEpoch();
    }

    /// @param logStart where the partition begins once these are applied; 0 to leave it
    private Step submit(LinkRequests batches, long logStart) {
        List<AppendRequest> requests = batches.finish();
        List<AppendTicket> tickets = requests.isEmpty() ? List.of() : shard.append(requests);
        acceptsLostMarkers &= tickets.isEmpty();
        CompletableFuture<Optional<AppendOutcome.Refused>> done =
                CompletableFuture.completedFuture(Optional.empty());
        for (AppendTicket ticket : tickets) {
            done =
                    done.thenCombine(
                            ticket.done(),
                            (first, outcome) ->
                                    first.isEmpty()
                                                    && outcome
                                                            instanceof AppendOutcome.Refused refused
                                            ? Optional.of(refused)
                                            : first);
        }
        if (logStart > 0) {
            // Not sooner: a refusal may mean that the partition has older records.
            done =
                    done.thenCompose(refused ->
                            refused.isPresent()
                                    ? CompletableFuture.completedFuture(refused)
                                    : shard.submit(new ShardCommand.MoveLogStart(id, logStart))
                                            .thenApply(_ -> refused));
        }
        return new Step.Sent(
                requests.stream().mapToInt(AppendRequest::sizeInBytes).sum(),
                batches.records(),
                batches.lastTimestampMs(),
                done);
    }
}
