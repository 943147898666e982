// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.replica.RackAwareReplicaSelector;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Consumers and replicas in racks (KIP-392).
final class NearReplicasTest {
    private static final int RECORDS = 100;
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);

    /// What the consumer's metric says when it reads from the leader.
    private static final int LEADER = -1;

    @TempDir private Path directory;

    @Test
    @Tag("long")
    @Tag("every-run")
    void aConsumerReadsFromTheReplicaInItsRack() throws Exception {
        try (ThreeRunningBrokers cluster =
                        ThreeRunningBrokers.start(
                                directory,
                                Map.of(
                                        "replica.selector.class",
                                        RackAwareReplicaSelector.class.getName()));
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            admin.createTopics(List.of(new NewTopic("t", Optional.of(1), Optional.of((short) 3))))
                    .all()
                    .get();
            await().until(() -> partition(admin).isr().size() == 3);
            produce(cluster.bootstrap());

            // A new shard's leader may change, and not all brokers hear of the ISR at once.
            for (int id : List.of(1, 2, 3)) {
                await().untilAsserted(() ->
                        assertThat(readFrom(cluster.bootstrap(), "rack-" + id))
                                .isEqualTo(id == partition(admin).leader().id() ? LEADER : id));
            }
            assertThat(readFrom(cluster.bootstrap(), "another")).isEqualTo(LEADER);

            admin.deleteRecords(Map.of(PARTITION, RecordsToDelete.beforeOffset(10))).all().get();
            String follower = "rack-" + (partition(admin).leader().id() % 3 + 1);
            assertOutOfRange(cluster.bootstrap(), follower, 0);
            assertOutOfRange(cluster.bootstrap(), follower, 2 * RECORDS);
        }
    }

    private static void assertOutOfRange(String bootstrap, String rack, long offset) {
        Map<String, Object> settings =
                Map.of(
                        "bootstrap.servers",
                        bootstrap,
                        "client.rack",
                        rack,
                        "auto.offset.reset",
                        "none");
        try (var consumer =
                new KafkaConsumer<>(
                        settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(PARTITION));
            consumer.seek(PARTITION, offset);
            assertThatThrownBy(() -> consumer.poll(Duration.ofMinutes(1)))
                    .isInstanceOf(OffsetOutOfRangeException.class);
        }
    }

    private static org.apache.kafka.common.TopicPartitionInfo partition(Admin admin)
            throws Exception {
        return admin.describeTopics(List.of("t"))
                .allTopicNames()
                .get()
                .get("t")
                .partitions()
                .getFirst();
    }

    private static void produce(String bootstrap) {
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(
                        Map.of("bootstrap.servers", bootstrap),
                        new ByteArraySerializer(),
                        new ByteArraySerializer())) {
            for (int i = 0; i < RECORDS; i++) {
                var _ = producer.send(new ProducerRecord<>("t", new byte[10]));
            }
        }
    }

    /// Reads everything, and tells from which broker: its id, or that of nobody for the leader.
    private static int readFrom(String bootstrap, String rack) {
        Map<String, Object> settings = new HashMap<>();
        settings.put("bootstrap.servers", bootstrap);
        settings.put("client.rack", rack);
        settings.put("max.poll.records", 10);
        settings.put("max.partition.fetch.bytes", 500);
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(
                        settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(PARTITION));
            consumer.seekToBeginning(List.of(PARTITION));
            int[] read = {0};
            await().until(() -> {
                read[0] += consumer.poll(Duration.ofMillis(100)).count();
                return read[0] == RECORDS;
            });
            return consumer.metrics().values().stream()
                    .filter(metric -> metric.metricName().name().equals("preferred-read-replica"))
                    .mapToInt(metric -> ((Number) metric.metricValue()).intValue())
                    .findFirst()
                    .orElseThrow();
        }
    }
}
