// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.PartitionId;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.state.ProducerState;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Finding;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.content.TopicPlan;
import io.varve.recovery.transactions.ShardEnd;
import io.varve.recovery.transactions.TornTransactions;
import io.varve.recovery.transactions.TransactionDecisions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// How the transactions end that are open in a topic which comes back by itself: as their
/// coordinators decided, so that each is whole within the topic. Immutable.
///
/// @param committed by partition: producers whose open transactions are committed
/// @param findings transactions that may be torn all the same
public record TopicTransactions(Map<PartitionId, Set<Long>> committed, List<Finding> findings) {
    /// @param alive all topics of the cluster, the coordinators' among them
    static TopicTransactions of(
            ObjectStore store, ClusterHistory history, List<TopicPlan> alive, TopicPlan topic)
            throws ObjectStoreException {
        // A closed partition ends where it was closed, not at the tick.
        Set<PartitionId> carried = history.carriers().keySet();
        boolean closed =
                !alive.contains(topic)
                        && topic.partitions().stream()
                                .anyMatch(plan -> !carried.contains(plan.id()));
        TransactionDecisions decisions =
                TransactionDecisions.about(topic.partitions(), history.tick() != null && !closed);
        List<Finding> findings = new ArrayList<>();
        List<ShardEnd> ends = history.ends();
        if (!decisions.isEmpty()) {
            history.readTopic(
                            store,
                            alive,
                            TransactionDecisions.TOPIC,
                            plan -> decisions.sink(plan, ends))
                    .forEach((_, failure) ->
                            findings.add(
                                    mayBeTorn(
                                            topic,
                                            "its decision cannot be read: "
                                                    + failure.getMessage())));
        }
        Map<PartitionId, Set<Long>> committed = new HashMap<>();
        for (PartitionPlan plan : topic.partitions()) {
            for (ProducerState producer : plan.state().producers()) {
                if (producer.openTxnFirstOffset().isEmpty()) {
                    continue;
                }
                if (decisions.isCommitted(plan, producer)) {
                    committed
                            .computeIfAbsent(plan.id(), _ -> new HashSet<>())
                            .add(producer.producerId());
                } else if (closed && topic.partitions().size() > 1) {
                    findings.add(
                            mayBeTorn(
                                    topic,
                                    "it was open at the deletion and is aborted, but other partitions may have its commit: partition="
                                            + plan.id().partition()
                                            + ", producerId="
                                            + producer.producerId()));
                }
            }
        }
        if (!closed) {
            List<TopicPlan> withCoordinators =
                    Stream.concat(
                                    Stream.of(topic),
                                    alive.stream()
                                            .filter(each ->
                                                    each.name().equals(TransactionDecisions.TOPIC)))
                            .distinct()
                            .toList();
            findings.addAll(
                    TornTransactions.find(
                            store,
                            history.survey().lineage().source(),
                            ends,
                            withCoordinators,
                            decisions));
        } else if (isCutShort(history, topic)) {
            findings.add(
                    mayBeTorn(
                            topic,
                            "some partitions end at the deletion, others at the cut before it"));
        }
        return new TopicTransactions(committed, findings);
    }

    private static boolean isCutShort(ClusterHistory history, TopicPlan topic) {
        return history.shards().stream()
                .flatMap(shard -> shard.stopped().keySet().stream())
                .anyMatch(id -> id.topicId().equals(topic.id()));
    }

    private static Finding mayBeTorn(TopicPlan topic, String why) {
        return Finding.of(
                Finding.Kind.TORN_TRANSACTION,
                Finding.Severity.WARNING,
                BucketKeys.topicPrefix(topic.name(), topic.id()),
                "transaction may be torn: topic=" + topic.name() + ", " + why);
    }
}
