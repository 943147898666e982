// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.share;

import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.metadata.PartitionPlacement;
import io.varve.broker.peers.Brokers;
import io.varve.broker.shard.Shard;
import io.varve.broker.state.PartitionView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.server.util.PartitionMetadataClient;

/// Where partitions end, asked of their leaders: the group coordinator says how far behind a share
/// group is. Thread-safe; nothing blocks.
final class PartitionEnds implements PartitionMetadataClient {
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(10);

    private final ClusterMetadata metadata;
    private final Map<Integer, Shard> shards;
    private final Brokers brokers;

    /// @param shards the data shards of this process, by number; a live view
    PartitionEnds(ClusterMetadata metadata, Map<Integer, Shard> shards, Brokers brokers) {
        this.metadata = metadata;
        this.shards = shards;
        this.brokers = brokers;
    }

    @Override
    public Map<TopicPartition, CompletableFuture<OffsetResponse>> listLatestOffsets(
            Set<TopicPartition> partitions) {
        Map<TopicPartition, CompletableFuture<OffsetResponse>> ends = new HashMap<>();
        Map<Integer, List<TopicPartition>> byLeader = new HashMap<>();
        for (TopicPartition partition : partitions) {
            ends.put(partition, new CompletableFuture<>());
            switch (brokers.leaderOf(partition)) {
                case Brokers.Leader.Node(int node) ->
                        byLeader.computeIfAbsent(node, _ -> new ArrayList<>()).add(partition);
                case Brokers.Leader.Unknown _ ->
                        ends.get(partition)
                                .complete(new OffsetResponse(-1, Errors.LEADER_NOT_AVAILABLE));
                case Brokers.Leader.NoPartition _ ->
                        ends.get(partition)
                                .complete(
                                        new OffsetResponse(-1, Errors.UNKNOWN_TOPIC_OR_PARTITION));
            }
        }
        byLeader.forEach((node, led) -> {
            CompletableFuture<?> _ =
                    brokers.ask(node, request(led), ANSWER_LIMIT)
                            .handle((answer, failure) -> {
                                take(led, answer, failure, ends);
                                return answer;
                            });
        });
        return ends;
    }

    private static ListOffsetsRequest request(List<TopicPartition> partitions) {
        Map<String, ListOffsetsTopic> topics = new HashMap<>();
        for (TopicPartition partition : partitions) {
            topics.computeIfAbsent(partition.topic(), name -> new ListOffsetsTopic().setName(name))
                    .partitions()
                    .add(
                            new ListOffsetsPartition()
                                    .setPartitionIndex(partition.partition())
                                    .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP));
        }
        return ListOffsetsRequest.Builder.forConsumer(false, IsolationLevel.READ_UNCOMMITTED)
                .setTargetTimes(List.copyOf(topics.values()))
                .build();
    }

    private static void take(
            List<TopicPartition> asked,
            AbstractResponse answer,
            Throwable failure,
            Map<TopicPartition, CompletableFuture<OffsetResponse>> ends) {
        Map<TopicPartition, OffsetResponse> told = new HashMap<>();
        if (failure == null && answer instanceof ListOffsetsResponse found) {
            for (ListOffsetsTopicResponse topic : found.topics()) {
                for (ListOffsetsPartitionResponse each : topic.partitions()) {
                    told.put(
                            new TopicPartition(topic.name(), each.partitionIndex()),
                            new OffsetResponse(each.offset(), Errors.forCode(each.errorCode())));
                }
            }
        }
        OffsetResponse nothing = new OffsetResponse(-1, Errors.REQUEST_TIMED_OUT);
        ends.forEach((partition, end) -> {
            if (asked.contains(partition)) {
                end.complete(told.getOrDefault(partition, nothing));
            }
        });
    }

    /// Answers such a request for the partitions that this broker leads.
    ListOffsetsResponse answer(ListOffsetsRequest request) {
        List<ListOffsetsTopicResponse> topics = new ArrayList<>();
        for (ListOffsetsTopic topic : request.topics()) {
            topics.add(
                    new ListOffsetsTopicResponse()
                            .setName(topic.name())
                            .setPartitions(
                                    topic.partitions().stream()
                                            .map(each -> end(topic.name(), each.partitionIndex()))
                                            .toList()));
        }
        return new ListOffsetsResponse(new ListOffsetsResponseData().setTopics(topics));
    }

    private ListOffsetsPartitionResponse end(String topic, int partition) {
        Optional<PartitionPlacement> placement = metadata.placement(topic, partition);
        Shard shard = placement.isEmpty() ? null : shards.get(placement.get().shard());
        Optional<PartitionView> view =
                shard == null || !shard.leadsForSure()
                        ? Optional.empty()
                        : shard.partition(placement.get().id()).flatMap(metadata.mounted()::served);
        ListOffsetsPartitionResponse answer =
                new ListOffsetsPartitionResponse().setPartitionIndex(partition);
        return view.isEmpty()
                ? answer.setErrorCode(Errors.NOT_LEADER_OR_FOLLOWER.code()).setOffset(-1)
                : answer.setOffset(view.get().highWatermark());
    }

    @Override
    public void close() {}
}
