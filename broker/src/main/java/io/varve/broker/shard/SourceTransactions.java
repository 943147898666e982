// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.shard;

import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.state.BatchFacts;
import io.varve.manifest.state.ProducerState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// The transactions that are open in the copy of a partition, to notice when the source has lost
/// the marker of one. Its records would stay undecided for ever, or the producer's next marker
/// would decide them.
///
/// A marker can only be lost in a gap, or be emptied in its place. Compaction removes it
/// `delete.retention.ms` after the last record of its transaction, so a gap that comes sooner after
/// such a record was fetched cannot hold it. Owner: that of the [LinkedLog].
final class SourceTransactions {
    /// With a shorter `delete.retention.ms`, any change of leaders would look like a loss.
    private static final long MARKERS_KEPT_MS_MIN = 30_000;

    /// @param fetchedMs when its last batch came
    /// @param answer which answer of the source had that batch
    private record Open(
            long firstOffset, long lastOffset, short producerEpoch, long fetchedMs, long answer) {}

    private final Map<Long, Open> open = new HashMap<>();
    private long gapsEnd;
    private long answer;
    private long checkedAnswer;
    private long stableBefore;

    /// @param gapsEnd no gap ends above it
    SourceTransactions(List<ProducerState> producers, long gapsEnd) {
        this.gapsEnd = gapsEnd;
        for (ProducerState producer : producers) {
            producer.openTxnFirstOffset()
                    .ifPresent(first ->
                            open.put(
                                    producer.producerId(),
                                    new Open(
                                            first,
                                            producer.batches().isEmpty()
                                                    ? first
                                                    : producer.batches().getLast().lastOffset(),
                                            producer.producerEpoch(),
                                            producer.lastTimestampMs(),
                                            0)));
        }
    }

    void beginAnswer() {
        answer++;
    }

    /// Of a producer with an open transaction.
    short producerEpoch(long producerId) {
        return Objects.requireNonNull(open.get(producerId)).producerEpoch();
    }

    /// Producers whose marker may have been in a gap. One answer is one state of the source, so
    /// only its first gap is looked at, and only for transactions of earlier answers.
    ///
    /// @param isAccepted an operator has accepted a loss: a transaction that is only old goes on if
    ///   the answer has a batch that fits it
    List<Long> lostInGap(
            long baseOffset,
            List<BatchHeader> following,
            LinkedLog.Source source,
            long nowMs,
            boolean isAccepted) {
        if (checkedAnswer == answer) {
            return List.of();
        }
        checkedAnswer = answer;
        long keptMs = Math.max(MARKERS_KEPT_MS_MIN, source.markersKeptMs());
        List<Long> lost = new ArrayList<>();
        open.forEach((producerId, txn) -> {
            if (txn.answer() == answer) {
                return;
            }
            Optional<BatchHeader> next =
                    following.stream()
                            .filter(batch -> batch.producerId() == producerId)
                            .findFirst();
            boolean isOld = nowMs - txn.fetchedMs() >= keptMs && !(isAccepted && next.isPresent());
            boolean isOver =
                    next.isPresent()
                            ? isOfLaterTransaction(txn, next.get())
                            : !following.isEmpty()
                                    && following.getLast().endOffset() >= source.highWatermark()
                                    && txn.firstOffset() < stableEnd(source);
            if (baseOffset < source.logStart() || isOld || isOver) {
                lost.add(producerId);
            }
        });
        return lost;
    }

    /// The source has ended every transaction that begins below. Its last stable offset does not
    /// stay below its log start, also when an open transaction does.
    private static long stableEnd(LinkedLog.Source source) {
        return source.lastStable() > source.logStart() ? source.lastStable() : 0;
    }

    /// A producer's epoch grows only with a marker, and a commit adds one at most.
    private static boolean isOfLaterTransaction(Open txn, BatchHeader batch) {
        return batch.isControl()
                ? batch.producerEpoch() > txn.producerEpoch() + 1
                        && batch.facts().kind() == BatchFacts.Kind.COMMIT_MARKER
                : batch.producerEpoch() > txn.producerEpoch() || !batch.isTransactional();
    }

    /// Whether this is what compaction left of the marker of an open transaction.
    boolean endsWithEmptyMarker(BatchHeader batch) {
        return batch.isControl()
                && batch.recordCount() == 0
                && open.containsKey(batch.producerId());
    }

    /// The next batch of the copy.
    void take(BatchHeader batch, long nowMs) throws LinkedLog.Stop {
        if (batch.isGap()) {
            gapsEnd = batch.endOffset();
        }
        if (batch.producerId() < 0 || (open.isEmpty() && !batch.isTransactional())) {
            return;
        }
        Open txn = open.get(batch.producerId());
        if (endsWithEmptyMarker(batch)
                || (txn != null
                        && gapsEnd > txn.lastOffset()
                        && isOfLaterTransaction(txn, batch))) {
            throw lost(batch.producerId(), batch.endOffset());
        } else if (batch.isMarker()) {
            open.remove(batch.producerId());
        } else if (batch.isTransactional() && !batch.isControl()) {
            open.put(
                    batch.producerId(),
                    new Open(
                            txn == null ? batch.baseOffset() : txn.firstOffset(),
                            batch.lastOffset(),
                            batch.producerEpoch(),
                            nowMs,
                            answer));
        }
    }

    /// A copy that has all that the source has must not be less stable than the source.
    void checkAtEnd(long endOffset, LinkedLog.Source source) throws LinkedLog.Stop {
        // Of the answer before: Kafka may read the high watermark first, and a marker may come
        // between.
        long stable = stableBefore;
        stableBefore = stableEnd(source);
        if (endOffset < source.highWatermark()) {
            return;
        }

        for (Map.Entry<Long, Open> entry : open.entrySet()) {
            Open txn = entry.getValue();
            if (txn.firstOffset() < stable && gapsEnd > txn.lastOffset()) {
                throw lost(entry.getKey(), endOffset);
            }
        }
    }

    /// @param beforeOffset the marker was below it
    LinkedLog.Stop lost(long producerId, long beforeOffset) {
        Open txn = Objects.requireNonNull(open.get(producerId));
        return new LinkedLog.Stop(
                LinkedLog.Reason.MARKER_LOST,
                "a transaction is open in the copy, and retention or compaction may have removed its marker at the source: producerId="
                        + producerId
                        + ", firstOffset="
                        + txn.firstOffset()
                        + ", lastOffset="
                        + txn.lastOffset()
                        + ", markerBefore="
                        + beforeOffset);
    }
}
