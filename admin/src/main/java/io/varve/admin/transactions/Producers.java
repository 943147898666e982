// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.transactions;

import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.recovery.Failure;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeProducersResult;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Producers as the leaders of partitions know them. Owner: one command or one request.
public record Producers(Cluster cluster, Admin admin) {
    static final Comparator<TopicPartition> ORDER =
            Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

    /// An idempotent or transactional producer in one partition.
    ///
    /// @param lastSequence null, as the others, where there is none
    /// @param startOffset of its open transaction
    public record Producer(
            String topic,
            int partition,
            long producerId,
            int producerEpoch,
            @Nullable Integer lastSequence,
            @Nullable String lastWrittenAt,
            @Nullable Integer coordinatorEpoch,
            @Nullable Long startOffset) {
        TopicPartition place() {
            return new TopicPartition(topic, partition);
        }

        boolean hasSameTransactionAs(Producer other) {
            return place().equals(other.place())
                    && producerId == other.producerId
                    && Objects.equals(startOffset, other.startOffset);
        }
    }

    /// @param topics empty for all, the cluster's own too
    /// @param partition null for all
    public List<Producer> of(List<String> topics, @Nullable Integer partition)
            throws CommandFailure {
        Collection<String> names =
                topics.isEmpty()
                        ? cluster.ask(
                                "cannot list topics",
                                admin.listTopics(new ListTopicsOptions().listInternal(true))
                                        .names())
                        : Set.copyOf(topics);
        var described = admin.describeTopics(names).topicNameValues();
        List<TopicPartition> partitions = new ArrayList<>();
        for (String topic : names) {
            int count =
                    cluster.ask("cannot describe topic " + topic, topic, described.get(topic))
                            .partitions()
                            .size();
            if (partition != null && (partition < 0 || partition >= count)) {
                throw new CommandFailure(
                        CommandFailure.Kind.NOT_FOUND,
                        new Failure(
                                "topic " + topic + " has no partition " + partition,
                                "give one from 0 to " + (count - 1)));
            }
            IntStream.range(0, count)
                    .filter(each -> partition == null || each == partition)
                    .forEach(each -> partitions.add(new TopicPartition(topic, each)));
        }
        return in(partitions);
    }

    List<Producer> in(Collection<TopicPartition> partitions) throws CommandFailure {
        DescribeProducersResult asked = admin.describeProducers(partitions);
        List<Producer> found = new ArrayList<>();
        for (TopicPartition partition : partitions.stream().sorted(ORDER).toList()) {
            cluster
                    .ask(
                            "cannot read the producers of " + partition,
                            asked.partitionResult(partition))
                    .activeProducers()
                    .stream()
                    .sorted(Comparator.comparingLong(ProducerState::producerId))
                    .forEach(each ->
                            found.add(
                                    new Producer(
                                            partition.topic(),
                                            partition.partition(),
                                            each.producerId(),
                                            each.producerEpoch(),
                                            each.lastSequence() < 0 ? null : each.lastSequence(),
                                            each.lastTimestamp() < 0
                                                    ? null
                                                    : Instant.ofEpochMilli(each.lastTimestamp())
                                                            .toString(),
                                            each.coordinatorEpoch().isPresent()
                                                    ? each.coordinatorEpoch().getAsInt()
                                                    : null,
                                            each.currentTransactionStartOffset().isPresent()
                                                    ? each.currentTransactionStartOffset()
                                                            .getAsLong()
                                                    : null)));
        }
        return found;
    }
}
