// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.export;

import io.varve.admin.CommandFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.DefaultHostResolver;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.NetworkClientUtils;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.common.utils.Time;
import org.jspecify.annotations.Nullable;

/// One lane's connections to the leaders of the target. Kafka's producer cannot be used for
/// records, because it chooses its own producer id and sequence numbers. Owner: one thread.
final class TargetLine implements AutoCloseable {
    private final KafkaTarget target;
    private final Metrics metrics = new Metrics();
    private final NetworkClient client;
    private final int timeoutMs;

    /// Leaders that are known to keep the timestamps of a partition.
    private final Map<TopicPartition, Node> leaders = new HashMap<>();

    private @Nullable KafkaConsumer<byte[], byte[]> consumer;

    /// @param baseOffset where the batch is, if there is no error
    record Answer(Errors error, String message, long baseOffset) {}

    TargetLine(KafkaTarget target) {
        this.target = target;
        AdminClientConfig config = new AdminClientConfig(target.settings());
        timeoutMs = config.getInt(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG);
        client =
                ClientUtils.createNetworkClient(
                        config,
                        config.getString(AdminClientConfig.CLIENT_ID_CONFIG),
                        metrics,
                        "export",
                        new LogContext(),
                        new ApiVersions(),
                        Time.SYSTEM,
                        1,
                        timeoutMs,
                        null,
                        new ManualMetadataUpdater(),
                        new DefaultHostResolver(),
                        null,
                        null);
    }

    KafkaConsumer<byte[], byte[]> consumer() {
        if (consumer == null) {
            consumer = target.consumer();
        }
        return consumer;
    }

    /// Sends one batch once, and waits until all in-sync replicas have it.
    Answer append(TopicDescription topic, int number, MemoryRecords batch) throws CommandFailure {
        TopicPartition partition = new TopicPartition(topic.name(), number);
        var topics = new ProduceRequestData.TopicProduceDataCollection();
        topics.add(
                new ProduceRequestData.TopicProduceData()
                        .setName(topic.name())
                        .setTopicId(topic.topicId())
                        .setPartitionData(
                                List.of(
                                        new ProduceRequestData.PartitionProduceData()
                                                .setIndex(number)
                                                .setRecords(batch))));
        try {
            Node leader = leaders.remove(partition);
            if (leader == null) {
                leader = leaderOf(topic, number);
            }
            var response =
                    (ProduceResponse)
                            call(
                                    leader,
                                    ProduceRequest.builder(
                                            new ProduceRequestData()
                                                    .setAcks((short) -1)
                                                    .setTimeoutMs(timeoutMs)
                                                    .setTopicData(topics)));
            var answer =
                    response.data().responses().iterator().next().partitionResponses().getFirst();
            Errors error = Errors.forCode(answer.errorCode());
            if (error == Errors.NONE) {
                leaders.put(partition, leader);
            }
            return new Answer(
                    error,
                    Objects.requireNonNullElse(answer.errorMessage(), error.name()),
                    answer.baseOffset());
        } catch (IOException e) {
            return new Answer(Errors.NETWORK_EXCEPTION, String.valueOf(e.getMessage()), 0);
        }
    }

    /// Settings reach each broker at its own time, so the leader itself is asked for them.
    private Node leaderOf(TopicDescription topic, int number) throws CommandFailure, IOException {
        TopicDescription now = target.describe(topic.name());
        if (!now.topicId().equals(topic.topicId())) {
            throw new CommandFailure(
                    "the topic at the target was deleted during the export: topic=" + topic.name());
        }
        Node leader = now.partitions().get(number).leader();
        if (leader == null || leader.isEmpty()) {
            throw new IOException("the partition has no leader");
        }
        var question =
                new DescribeConfigsRequestData.DescribeConfigsResource()
                        .setResourceType(ConfigResource.Type.TOPIC.id())
                        .setResourceName(topic.name())
                        .setConfigurationKeys(List.of(TargetSettings.TIMESTAMP_TYPE));
        var result =
                ((DescribeConfigsResponse)
                                call(
                                        leader,
                                        new DescribeConfigsRequest.Builder(
                                                new DescribeConfigsRequestData()
                                                        .setResources(List.of(question)))))
                        .data()
                        .results()
                        .getFirst();
        if (result.errorCode() != Errors.NONE.code()
                || result.configs().stream()
                        .anyMatch(config ->
                                config.name().equals(TargetSettings.TIMESTAMP_TYPE)
                                        && !TargetSettings.CREATE_TIME.equals(config.value()))) {
            throw new IOException(
                    "the leader does not have message.timestamp.type=CreateTime for the topic");
        }
        return leader;
    }

    private AbstractResponse call(Node node, AbstractRequest.Builder<?> request)
            throws IOException {
        // A broker that applies a quota asks for a pause, which counts as not ready.
        long waitMs = timeoutMs + client.throttleDelayMs(node, Time.SYSTEM.milliseconds());
        if (!NetworkClientUtils.awaitReady(client, node, Time.SYSTEM, waitMs)) {
            throw new IOException("no connection to " + node.host() + ":" + node.port());
        }
        return NetworkClientUtils.sendAndReceive(
                        client,
                        client.newClientRequest(
                                node.idString(), request, Time.SYSTEM.milliseconds(), true),
                        Time.SYSTEM)
                .responseBody();
    }

    @Override
    public void close() {
        client.close();
        metrics.close();
        if (consumer != null) {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }
}
