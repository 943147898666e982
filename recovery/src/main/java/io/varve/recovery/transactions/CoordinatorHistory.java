// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.transactions;

import io.varve.manifest.batch.BatchHeader;
import io.varve.recovery.content.PartitionContent;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.transactions.CoordinatorEntry.Producer;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.coordinator.transaction.TransactionState;

/// The transactions that one partition of `__transaction_state` knows of, as far as compaction has
/// left them. Takes the partition's batches in order. Owner: one thread at a time.
public final class CoordinatorHistory implements PartitionContent.BatchSink {
    /// Decisions that are kept, the newest ones. Shards end seconds apart, so older ones are whole.
    static final int DECISIONS_MAX = 10_000;

    private final PartitionPlan plan;
    private final Map<Long, CoordinatorEntry> newest = new TreeMap<>();
    private final Map<Producer, Epoch> epochs = new HashMap<>();
    private final Deque<Decision> decisions = new ArrayDeque<>();
    private long readEnd;
    private long lastGapEnd;

    /// A decided transaction.
    ///
    /// @param entry PREPARE_COMMIT or PREPARE_ABORT
    /// @param commits for each of its partitions, the commits of the epoch up to this decision
    public record Decision(
            CoordinatorEntry entry, Epoch epoch, Map<TopicPartition, Integer> commits) {}

    /// From a decision to the record that all its markers are written, by the coordinator's clock.
    record Ending(long startMs, long endMs) {}

    /// The transactions of a producer in one epoch.
    public final class Epoch {
        private final Map<TopicPartition, Integer> commits = new HashMap<>();
        private final Map<TopicPartition, Ending> lastEndings = new HashMap<>();
        private long firstOffset = Long.MIN_VALUE;
        private boolean over;
        private boolean wholeWhenOver;
        private boolean endedByCommit;
        private boolean shared;
        private boolean cutShort;

        /// Whether every record of the epoch was read, so that [#commits] is exact.
        public boolean isWhole() {
            return over ? wholeWhenOver : firstOffset >= lastGapEnd;
        }

        public int commits(TopicPartition partition) {
            return commits.getOrDefault(partition, 0);
        }

        /// Whether a commit was its only transaction (KIP-890).
        public boolean isOneCommit() {
            return endedByCommit && !shared;
        }

        /// Whether it had decisions before those that are kept.
        boolean isCutShort() {
            return cutShort;
        }

        /// For each partition, that of the last transaction that named it.
        Map<TopicPartition, Ending> lastEndings() {
            return lastEndings;
        }
    }

    public CoordinatorHistory(PartitionPlan plan) {
        this.plan = plan;
    }

    @Override
    public boolean take(BatchHeader batch) {
        if (batch.recordCount() <= batch.lastOffsetDelta()) {
            lastGapEnd = batch.endOffset();
        } else if (batch.baseOffset() != readEnd) {
            lastGapEnd = batch.baseOffset();
        }
        readEnd = batch.endOffset();
        CoordinatorEntry.in(batch).forEach(this::take);
        return true;
    }

    private void take(CoordinatorEntry entry) {
        CoordinatorEntry before = newest.get(entry.writer().id());
        if (entry.state() == TransactionState.PREPARE_COMMIT
                || entry.state() == TransactionState.PREPARE_ABORT) {
            decide(entry);
        } else if (entry.commits() || entry.aborts()) {
            Epoch epoch = epochs.computeIfAbsent(entry.writer(), _ -> new Epoch());
            epoch.endedByCommit |= entry.commits() && entry.endsEpoch();
            if (before != null && before.writer().equals(entry.writer())) {
                Ending ending = new Ending(before.updatedMs(), entry.updatedMs());
                before.partitions().forEach(partition -> epoch.lastEndings.put(partition, ending));
            }
        }
        if (before == null || !before.producer().equals(entry.producer())) {
            Epoch left = before == null ? null : epochs.get(before.producer());
            if (left != null) {
                left.wholeWhenOver = left.isWhole();
                left.over = true;
            }
            Epoch begun = epochs.computeIfAbsent(entry.producer(), _ -> new Epoch());
            if (entry.endsEpoch() || entry.state() == TransactionState.EMPTY) {
                begun.firstOffset = entry.offset();
            }
        }
        newest.put(entry.producer().id(), entry);
        if (entry.previousProducerId() >= 0) {
            newest.put(entry.previousProducerId(), entry);
        }
    }

    private void decide(CoordinatorEntry entry) {
        Epoch epoch = epochs.computeIfAbsent(entry.writer(), _ -> new Epoch());
        epoch.shared |= !entry.endsEpoch();
        epoch.endedByCommit |= entry.commits() && entry.endsEpoch();
        Map<TopicPartition, Integer> commits = new HashMap<>();
        for (TopicPartition partition : entry.partitions()) {
            commits.put(
                    partition,
                    epoch.commits.merge(partition, entry.commits() ? 1 : 0, Integer::sum));
        }
        decisions.add(new Decision(entry, epoch, Map.copyOf(commits)));
        if (decisions.size() > DECISIONS_MAX) {
            Decision dropped = decisions.removeFirst();
            dropped.epoch().cutShort = true;
            if (dropped.entry().endsEpoch()) {
                epochs.remove(dropped.entry().writer());
            }
        }
    }

    PartitionPlan plan() {
        return plan;
    }

    /// The newest decisions, oldest first.
    public Collection<Decision> decisions() {
        return decisions;
    }

    /// The newest entry of the transactional id that has or had this producer id.
    public Optional<CoordinatorEntry> newest(long producerId) {
        return Optional.ofNullable(newest.get(producerId));
    }

    public Optional<Epoch> epoch(Producer writer) {
        return Optional.ofNullable(epochs.get(writer));
    }

    /// The first epoch of a producer id that may have had transactions after the newest entry.
    public static int firstUnfinishedEpoch(long producerId, CoordinatorEntry newest) {
        return newest.producer().id() == producerId ? newest.producer().epoch() : Integer.MAX_VALUE;
    }
}
