// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import io.varve.broker.api.WriteAdmission;
import io.varve.broker.shard.LinkedLog;
import io.varve.broker.write.AppendOutcome;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchResponse;
import org.jspecify.annotations.Nullable;

/// Copies one partition from one leader of the source, until anything fails. Each request carries
/// that leader's epoch, so an election at the source ends the run. Owner: the link's fetcher.
///
/// ```
/// START --log start--> EPOCH --end of the last epoch--> COMPARE --last batch--> COPY
/// COMPARE, COPY --offset out of range--> RANGE --log start--> (ended)
/// ```
final class FetchRun {
    /// After so many answers without any record, the source has no batch to compare.
    private static final int EMPTY_ANSWERS_MAX = 6;

    /// Kafka's default of `delete.retention.ms`.
    private static final String MARKERS_KEPT_MS = "86400000";

    enum Stage {
        START,
        EPOCH,
        COMPARE,
        COPY,
        RANGE
    }

    final LinkedPartition partition;
    final SourceMetadata.Leader leader;

    private final LinkedLog log;
    private final Continuation copy;
    private final Deque<CompletableFuture<Optional<AppendOutcome.Refused>>> appends =
            new ArrayDeque<>();
    private Stage stage = Stage.START;
    private boolean doubtful;
    private int emptyAnswers;
    private long sourceStart;

    /// A new leader's high watermark can be below what its predecessor had acknowledged.
    private long sourceEndMin;

    private LinkedLog.@Nullable Source source;
    private LinkedLog.Step.@Nullable Stopped stopped;

    /// @param doubtful an earlier run found the source's log too short
    FetchRun(
            LinkedPartition partition,
            SourceMetadata.Leader leader,
            LinkedLog log,
            Continuation copy,
            boolean doubtful) {
        this.partition = partition;
        this.leader = leader;
        this.log = log;
        this.copy = copy;
        this.doubtful = doubtful;
        if (partition.stored().acceptedAt().equals(OptionalLong.of(log.endOffset()))) {
            log.acceptLostMarkers();
        }
    }

    Stage stage() {
        return stage;
    }

    boolean isCurrent() {
        return partition.isCurrent(this);
    }

    int lastEpoch() {
        return copy.lastEpoch();
    }

    /// Whether a fetch session may leave this partition out of its answer.
    boolean knowsSource() {
        return source != null;
    }

    long fetchOffset() {
        return stage == Stage.COMPARE
                ? copy.endOffset() - 1
                : Math.max(log.endOffset(), sourceStart);
    }

    void onLogStart(long offset) {
        if (stage != Stage.RANGE) {
            sourceStart = offset;
            if (copy.lastEpoch() < 0) {
                compareOrCopy();
            } else {
                stage = Stage.EPOCH;
            }
        } else if (offset >= log.endOffset() && offset > sourceStart) {
            partition.endRun();
        } else {
            partition.sourceIsShort();
        }
    }

    void onEpochEnd(int epoch, long endOffset) {
        Continuation.Verdict verdict =
                copy.byEpoch(leader.epoch().orElse(-1), epoch, endOffset, sourceStart);
        if (verdict == Continuation.Verdict.DIFFERS) {
            partition.truncated("the logs differ at offset " + endOffset + " or before");
        } else {
            doubtful |= verdict == Continuation.Verdict.DOUBTFUL;
            sourceEndMin = endOffset;
            compareOrCopy();
        }
    }

    private void compareOrCopy() {
        if (copy.canCompare(sourceStart)) {
            stage = Stage.COMPARE;
        } else {
            judge(Continuation.Verdict.UNKNOWN);
        }
    }

    private void judge(Continuation.Verdict byBatch) {
        long end = copy.endOffset();
        if (byBatch == Continuation.Verdict.DIFFERS) {
            partition.truncated("it has other records at offset " + (end - 1));
        } else if (doubtful && byBatch != Continuation.Verdict.CONTINUES) {
            partition.truncated("its log or its leader epoch has gone back");
        } else {
            stage = Stage.COPY;
            if (sourceStart > end
                    && (end > 0
                            || !partition.topic().trimmed().contains(partition.name.partition()))) {
                partition.missed(end, sourceStart);
                if (partition.topic().isPurgedByStreams()) {
                    log.acceptLostMarkers();
                }
            }
        }
    }

    /// @param answer null if the fetch session says that nothing has changed
    /// @param othersHadRecords they may have left no room for this partition
    void onFetched(
            FetchResponseData.@Nullable PartitionData answer,
            long askedNs,
            boolean othersHadRecords) {
        ByteBuffer records = ByteBuffer.allocate(0);
        if (answer != null) {
            Errors error = Errors.forCode(answer.errorCode());
            if (error == Errors.OFFSET_OUT_OF_RANGE
                    || (error == Errors.NONE && answer.logStartOffset() > fetchOffset())) {
                stage = Stage.RANGE;
                return;
            } else if (error != Errors.NONE) {
                partition.refused(error);
                return;
            }
            records = ((MemoryRecords) FetchResponse.recordsOrFail(answer)).buffer();
            source =
                    new LinkedLog.Source(
                            answer.logStartOffset(),
                            answer.lastStableOffset(),
                            answer.highWatermark(),
                            Long.parseLong(
                                    partition
                                            .topic()
                                            .settings()
                                            .getOrDefault("delete.retention.ms", MARKERS_KEPT_MS)
                                            .strip()));
        }
        LinkedLog.Source seen = source;
        if (seen == null || seen.highWatermark() < 0) {
            return;
        }
        if (stage == Stage.COMPARE
                && (records.hasRemaining()
                        || (!othersHadRecords
                                && seen.highWatermark() >= copy.endOffset()
                                && ++emptyAnswers > EMPTY_ANSWERS_MAX))) {
            judge(copy.byBatch(Continuation.LastBatch.firstIn(records)));
        }
        if (stage == Stage.COPY) {
            long end = partition.led.view().highWatermark();
            partition.lag.saw(
                    askedNs,
                    seen.highWatermark(),
                    end,
                    seen.highWatermark() >= Math.max(sourceEndMin, end));
            if (seen.highWatermark() == end) {
                partition.well();
            }
            if (!records.hasRemaining() || isAdmitted(records.remaining())) {
                append(records, seen);
            }
        }
    }

    private boolean isAdmitted(int bytes) {
        switch (partition.parts.logs().admission().of(partition.led.shard().id(), bytes)) {
            case WriteAdmission.Verdict.Admitted _ -> {}
            case WriteAdmission.Verdict.Slowed slowed -> partition.pause(slowed.pause().toNanos());
            case WriteAdmission.Verdict.Refused refused ->
                    partition.fail(cannotWrite(refused.message()), true);
        }
        return isCurrent();
    }

    private void append(ByteBuffer records, LinkedLog.Source seen) {
        switch (log.append(records, seen)) {
            case LinkedLog.Step.Stopped stop -> stopped = stop;
            case LinkedLog.Step.Sent sent -> {
                if (sent.bytes() > 0) {
                    appends.add(
                            sent.done()
                                    .thenApply(refusal -> {
                                        if (refusal.isEmpty()) {
                                            partition
                                                    .parts
                                                    .logs()
                                                    .traffic()
                                                    .written(
                                                            partition.led.view().id().topicId(),
                                                            sent.records(),
                                                            sent.bytes());
                                            partition.lag.copied(sent.lastTimestampMs());
                                        }
                                        return refusal;
                                    }));
                }
            }
        }
    }

    /// Completes when all batches so far are applied or refused.
    CompletableFuture<Void> appended() {
        return CompletableFuture.allOf(appends.toArray(CompletableFuture<?>[]::new));
    }

    /// Looks at the outcome of appends, and at the source's newest metadata.
    void settle(SourceMetadata metadata) {
        while (!appends.isEmpty() && appends.getFirst().isDone()) {
            Optional<AppendOutcome.Refused> refusal = appends.removeFirst().join();
            if (refusal.isPresent()) {
                refusedHere(refusal.get());
                return;
            }
            partition.well();
        }
        if (stopped != null && appends.isEmpty()) {
            stop(stopped);
        } else if (metadata.leader(partition.name).filter(this::replacesLeader).isPresent()) {
            partition.refused(Errors.NOT_LEADER_OR_FOLLOWER);
        }
    }

    private boolean replacesLeader(SourceMetadata.Leader other) {
        return other.epoch().orElse(-1) > leader.epoch().orElse(-1)
                || !other.topicId().equals(leader.topicId());
    }

    private void refusedHere(AppendOutcome.Refused refused) {
        switch (refused.error()) {
            case CORRUPT_MESSAGE -> partition.fail(partition.corrupt(refused.message()), true);
            case MESSAGE_TOO_LARGE ->
                    partition.fail(
                            new Accident(
                                    Accident.Kind.BATCH_TOO_LARGE,
                                    "a batch of the source does not fit here: "
                                            + partition.where()
                                            + ", "
                                            + refused.message()
                                            + "; raise message.max.bytes.limit on all brokers here"),
                            true);
            default -> partition.fail(cannotWrite(refused.message()), false);
        }
    }

    private Accident cannotWrite(String error) {
        return new Accident(
                Accident.Kind.CANNOT_WRITE,
                "this cluster does not take the link's records: "
                        + partition.where()
                        + ", error="
                        + error
                        + "; see `varve cluster health`");
    }

    private void stop(LinkedLog.Step.Stopped stop) {
        String fact = stop.message() + ", " + partition.where();
        switch (stop.reason()) {
            case CORRUPT -> partition.fail(partition.corrupt(stop.message()), true);
            case DIVERGED -> partition.truncated(stop.message());
            case EPOCH_TOO_HIGH -> partition.stop(Accident.Kind.EPOCH_TOO_HIGH, fact);
            case MARKER_LOST ->
                    partition.stop(
                            Accident.Kind.MARKER_LOST,
                            fact
                                    + "; `varve link resume "
                                    + partition.topic().link()
                                    + " --accept-loss` aborts it here, although the source may have committed it");
        }
    }
}
