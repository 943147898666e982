// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.transactions;

import io.varve.manifest.generation.Cut;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.state.ProducerBatch;
import io.varve.manifest.state.ProducerState;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.content.TopicPlan;
import io.varve.recovery.transactions.CoordinatorEntry.Producer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/// What the partitions of a plan remember of transactional producers, by producer. Immutable.
public final class TransactionalPartitions {
    private final long firstProducerId;
    private final Map<TopicPartition, PartitionPlan> plans = new HashMap<>();
    private final Map<Long, Map<TopicPartition, Trace>> traces = new TreeMap<>();
    private final List<PartitionPlan> coordinators = new ArrayList<>();

    /// A producer's state at the restored end of a partition.
    public record Trace(TopicPartition partition, PartitionPlan plan, ProducerState state) {
        public Producer writer() {
            return new Producer(state.producerId(), state.producerEpoch());
        }

        public boolean isOpen() {
            return state.openTxnFirstOffset().isPresent();
        }

        /// False if the state shows that no marker has ended records of its epoch.
        boolean mayHaveCommits() {
            if (state.batches().isEmpty() || state.coordinatorEpoch() < 0) {
                return false;
            }
            ProducerBatch oldest = state.batches().getFirst();
            boolean isFirstOfEpoch =
                    state.batches().size() < ProducerState.BATCHES_MAX
                            && (oldest.baseSequence() == 0
                                    || PackSection.isInternal(partition.topic()));
            return !isFirstOfEpoch
                    || state.openTxnFirstOffset().orElse(Long.MAX_VALUE) != oldest.baseOffset();
        }
    }

    /// @param generation that is restored; producers of earlier ones are left out
    public TransactionalPartitions(List<TopicPlan> topics, int generation) {
        firstProducerId = generation == 1 ? 0 : Cut.firstProducerIdOf(generation);
        for (TopicPlan topic : topics) {
            if (topic.name().equals(TransactionDecisions.TOPIC)) {
                coordinators.addAll(topic.partitions());
            }
            for (PartitionPlan plan : topic.partitions()) {
                TopicPartition name = new TopicPartition(topic.name(), plan.id().partition());
                plans.put(name, plan);
                plan.state().producers().forEach(state -> add(new Trace(name, plan, state)));
            }
        }
    }

    private void add(Trace trace) {
        long producerId = trace.state().producerId();
        if (isOfThisGeneration(producerId)
                && !trace.state().isOfSource()
                && (trace.isOpen() || trace.state().coordinatorEpoch() >= 0)) {
            traces.computeIfAbsent(producerId, _ -> new LinkedHashMap<>())
                    .put(trace.partition(), trace);
        }
    }

    public boolean isOfThisGeneration(long producerId) {
        return producerId >= firstProducerId;
    }

    /// The partitions of `__transaction_state`.
    public List<PartitionPlan> coordinators() {
        return coordinators;
    }

    Optional<PartitionPlan> plan(TopicPartition name) {
        return Optional.ofNullable(plans.get(name));
    }

    /// Producers that have a marker or an open transaction in some partition, in order.
    Set<Long> producerIds() {
        return traces.keySet();
    }

    Collection<Trace> traces(long producerId) {
        return traces.getOrDefault(producerId, Map.of()).values();
    }

    public Optional<Trace> trace(long producerId, TopicPartition name) {
        return Optional.ofNullable(traces.getOrDefault(producerId, Map.of()).get(name));
    }
}
