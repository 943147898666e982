// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.stock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.cli.durability.Cluster;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;

/// Reads the partitions of a cluster with Kafka's clients and plain fetch requests. It shares no
/// code with links, so it can judge them. Thread-safe.
final class Logs implements AutoCloseable {
    /// The last one that names topics, and the newest of Kafka 2.8.
    private static final short FETCH_VERSION = 12;

    private final String bootstrap;
    private final Admin admin;

    /// @param bytes all of them in hex, with offset, leader epoch and checksum
    record Batch(long baseOffset, CompressionType codec, String bytes) {}

    record Entry(
            long offset,
            long timestamp,
            @Nullable String key,
            @Nullable String value,
            List<Header> headers) {
        Entry withoutOffset() {
            return new Entry(0, timestamp, key, value, headers);
        }
    }

    Logs(String bootstrap) {
        this.bootstrap = bootstrap;
        this.admin = Cluster.admin(bootstrap);
    }

    /// A wait that outlasts elections on a busy machine.
    static ConditionFactory until(String what) {
        return await(what)
                .atMost(Duration.ofSeconds(90))
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(300))
                .ignoreExceptionsMatching(error ->
                        error instanceof RetriableException
                                || error.getCause() instanceof RetriableException);
    }

    Admin admin() {
        return admin;
    }

    List<TopicPartitionInfo> replicas(String topic) throws Exception {
        return Objects.requireNonNull(
                        admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic))
                .partitions();
    }

    List<TopicPartition> partitions(Collection<String> topics) throws Exception {
        return admin.describeTopics(topics).allTopicNames().get().values().stream()
                .flatMap(topic ->
                        topic.partitions().stream()
                                .map(each -> new TopicPartition(topic.name(), each.partition())))
                .toList();
    }

    Map<TopicPartition, Long> offsets(Collection<TopicPartition> partitions, OffsetSpec which)
            throws Exception {
        return admin
                .listOffsets(
                        partitions.stream().collect(Collectors.toMap(each -> each, _ -> which)))
                .all()
                .get()
                .entrySet()
                .stream()
                .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().offset()));
    }

    Map<TopicPartition, Long> ends(Collection<String> topics) throws Exception {
        return offsets(partitions(topics), OffsetSpec.latest());
    }

    /// Returns when each of these partitions has got to its offset.
    void awaitEnds(Map<TopicPartition, Long> wanted) {
        until("records arrive")
                .untilAsserted(() ->
                        assertThat(offsets(wanted.keySet(), OffsetSpec.latest()))
                                .allSatisfy((partition, end) ->
                                        assertThat(end)
                                                .as("end of %s", partition)
                                                .isGreaterThanOrEqualTo(wanted.get(partition))));
    }

    /// A producer hears of its commit before the partitions do.
    void awaitMarkers(Collection<String> topics) throws Exception {
        List<TopicPartition> partitions = partitions(topics);
        until("transactions end")
                .until(() ->
                        admin.describeProducers(partitions).all().get().values().stream()
                                .flatMap(state -> state.activeProducers().stream())
                                .allMatch(producer ->
                                        producer.currentTransactionStartOffset().isEmpty()));
    }

    Map<TopicPartition, OffsetAndMetadata> committedBy(String group) throws Exception {
        return admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get();
    }

    /// As the leader sends them, with markers and aborted batches.
    List<Batch> batches(TopicPartition partition, long baseOffset) {
        return until("batches of " + partition)
                .until(() -> fetch(partition, baseOffset), _ -> true);
    }

    private List<Batch> fetch(TopicPartition partition, long baseOffset) throws Exception {
        Node leader = replicas(partition.topic()).get(partition.partition()).leader();
        if (leader == null) {
            throw Errors.LEADER_NOT_AVAILABLE.exception();
        }
        List<Batch> batches = new ArrayList<>();
        long deadlineNs = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        try (Wire wire = new Wire(leader.host(), leader.port())) {
            for (long offset = baseOffset, end = Long.MAX_VALUE; offset < end; ) {
                assertThat(deadlineNs - System.nanoTime())
                        .as("time left at offset %s of %s", offset, partition)
                        .isPositive();
                var wanted =
                        new FetchRequest.PartitionData(
                                Uuid.ZERO_UUID, offset, 0, 1 << 20, Optional.empty());
                var response =
                        (FetchResponse)
                                wire.ask(
                                        FetchRequest.Builder.forConsumer(
                                                        FETCH_VERSION,
                                                        200,
                                                        1,
                                                        Map.of(partition, wanted))
                                                .build(FETCH_VERSION));
                var answer = response.data().responses().getFirst().partitions().getFirst();
                Errors.forCode(answer.errorCode()).maybeThrow();
                end = answer.highWatermark();
                for (MutableRecordBatch batch :
                        ((MemoryRecords) FetchResponse.recordsOrFail(answer)).batches()) {
                    ByteBuffer bytes = ByteBuffer.allocate(batch.sizeInBytes());
                    batch.writeTo(bytes);
                    batches.add(
                            new Batch(
                                    batch.baseOffset(),
                                    batch.compressionType(),
                                    HexFormat.of().formatHex(bytes.array())));
                    offset = batch.nextOffset();
                }
            }
        }
        return batches;
    }

    /// What a consumer gets from the start on, by partition.
    Map<TopicPartition, List<Entry>> records(Collection<String> topics, IsolationLevel isolation)
            throws Exception {
        List<TopicPartition> partitions = partitions(topics);
        Map<TopicPartition, List<Entry>> records = new HashMap<>();
        partitions.forEach(partition -> records.put(partition, new ArrayList<>()));
        try (var consumer =
                new KafkaConsumer<>(
                        Map.of(
                                "bootstrap.servers",
                                bootstrap,
                                "isolation.level",
                                isolation.toString(),
                                "auto.offset.reset",
                                "earliest",
                                "fetch.max.wait.ms",
                                20,
                                "max.poll.records",
                                100_000),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            consumer.assign(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            until("records of " + topics)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        for (var record : consumer.poll(Duration.ofMillis(50))) {
                            Objects.requireNonNull(
                                            records.get(
                                                    new TopicPartition(
                                                            record.topic(), record.partition())))
                                    .add(
                                            new Entry(
                                                    record.offset(),
                                                    record.timestamp(),
                                                    record.key(),
                                                    record.value(),
                                                    List.of(record.headers().toArray())));
                        }
                        return ends.entrySet().stream()
                                .allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
                    });
        }
        return records;
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
