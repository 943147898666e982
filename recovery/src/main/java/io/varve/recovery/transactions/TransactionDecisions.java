// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.transactions;

import io.varve.manifest.PartitionId;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.state.ProducerState;
import io.varve.recovery.content.PartitionContent;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.transactions.CoordinatorEntry.Producer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.coordinator.transaction.TransactionState;

/// Decides which of the transactions that are open in restored partitions are committed, from the
/// records of `__transaction_state` in the bucket. No time is looked at.
///
/// If a partition and its coordinator end at the same instant (at a cut, or in one shard), the open
/// transaction is the coordinator's newest one. Otherwise either may be ahead of the other by any
/// number of transactions, and only an epoch that had a single transaction (KIP-890) identifies it.
/// Everything else is aborted.
///
/// Partitions of the topic may be taken in by several threads, each by one at a time.
public final class TransactionDecisions {
    /// Kafka's name of the topic.
    public static final String TOPIC = "__transaction_state";

    /// For a restore that does not look: whatever is open is aborted.
    static final TransactionDecisions NONE = new TransactionDecisions(Set.of(), false);

    private final Set<Long> wanted;
    private final boolean atCut;
    private final Map<Long, Newest> newest = new ConcurrentHashMap<>();

    /// Epochs that a commit has ended.
    private final Map<Producer, Set<TopicPartition>> committed = new ConcurrentHashMap<>();

    /// Epochs in which a transaction ended and the producer went on.
    private final Set<Producer> shared = ConcurrentHashMap.newKeySet();

    private record Newest(CoordinatorEntry entry, Coordinator coordinator) {}

    private TransactionDecisions(Set<Long> wanted, boolean atCut) {
        this.wanted = wanted;
        this.atCut = atCut;
    }

    /// Knows nothing yet.
    ///
    /// @param partitions in which transactions may be open
    /// @param atCut whether they and `__transaction_state` are of one instant
    public static TransactionDecisions about(List<PartitionPlan> partitions, boolean atCut) {
        return new TransactionDecisions(
                partitions.stream()
                        .flatMap(partition -> partition.state().producers().stream())
                        .filter(producer ->
                                producer.openTxnFirstOffset().isPresent() && !producer.isOfSource())
                        .map(ProducerState::producerId)
                        .collect(Collectors.toSet()),
                atCut);
    }

    boolean isAtCut() {
        return atCut;
    }

    /// Whether nothing is open.
    public boolean isEmpty() {
        return wanted.isEmpty();
    }

    /// Takes the batches of one partition of the topic, in order. All transactions of a producer
    /// are in one of them.
    ///
    /// @param shards tell which partitions end together with this one; not used at a cut
    public PartitionContent.BatchSink sink(PartitionPlan partition, List<ShardEnd> shards) {
        return new Coordinator(partition, shards);
    }

    /// Whether two partitions are restored to the end of the same shard's journals.
    static boolean endTogether(List<ShardEnd> shards, PartitionPlan one, PartitionPlan other) {
        return shards.stream().anyMatch(shard -> shard.ends(one) && shard.ends(other));
    }

    /// One partition of the topic.
    private final class Coordinator implements PartitionContent.BatchSink {
        private final PartitionPlan plan;
        private final List<ShardEnd> shards;
        private long readEnd;

        Coordinator(PartitionPlan plan, List<ShardEnd> shards) {
            this.plan = plan;
            this.shards = shards;
        }

        @Override
        public boolean take(BatchHeader batch) {
            for (CoordinatorEntry entry : CoordinatorEntry.in(batch)) {
                if (wanted.contains(entry.writer().id())) {
                    newest.put(entry.writer().id(), new Newest(entry, this));
                    note(entry);
                }
            }
            readEnd = batch.endOffset();
            return true;
        }

        /// Whether damage may hide a record that is newer than this one.
        boolean mayHaveMoreThan(CoordinatorEntry entry) {
            return readEnd < plan.endOffset()
                    || plan.lost().stream().anyMatch(lost -> lost.endOffset() > entry.offset());
        }
    }

    private void note(CoordinatorEntry entry) {
        if (entry.endsEpoch() && entry.commits()) {
            committed.putIfAbsent(entry.writer(), entry.partitions());
        } else if (!entry.endsEpoch() && (entry.commits() || entry.aborts())) {
            shared.add(entry.writer());
        }
    }

    /// The partition of the topic that knows a producer with an open transaction.
    public Optional<PartitionId> coordinatorOf(long producerId) {
        return Optional.ofNullable(newest.get(producerId))
                .map(last -> last.coordinator().plan.id());
    }

    /// Whether the transaction that a producer has open in a partition was to be committed.
    public boolean isCommitted(PartitionPlan plan, ProducerState open) {
        TopicPartition partition = new TopicPartition(plan.topicName(), plan.id().partition());
        Producer writer = new Producer(open.producerId(), open.producerEpoch());
        Newest last = newest.get(writer.id());
        if (last == null || open.isOfSource()) {
            return false;
        }
        Coordinator coordinator = last.coordinator();
        if (atCut || endTogether(coordinator.shards, coordinator.plan, plan)) {
            CoordinatorEntry entry = last.entry();
            return entry.state() == TransactionState.PREPARE_COMMIT
                    && entry.writer().equals(writer)
                    && entry.partitions().contains(partition)
                    && (entry.endsEpoch() || !coordinator.mayHaveMoreThan(entry));
        }
        // Compaction may have left only the last record of a transaction, which names no partition.
        Set<TopicPartition> named = committed.get(writer);
        return named != null
                && (named.isEmpty() || named.contains(partition))
                && !shared.contains(writer);
    }
}
