// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Share consumers on three brokers, of which one leaves.
@Tag("long")
@Order(1)
final class ShareGroupFailoverTest {
    private static final int RECORDS = 3_000;

    private static final long LIMIT_NS = TimeUnit.MINUTES.toNanos(2);

    private final Set<String> seen = ConcurrentHashMap.newKeySet();
    private final Set<String> done = ConcurrentHashMap.newKeySet();
    private final Queue<String> twice = new ConcurrentLinkedQueue<>();
    private ThreeRunningBrokers cluster;

    /// Accepts records until all have come. An answer may be lost with its broker, so not all are
    /// known to be done.
    private void consume() {
        long endNs = System.nanoTime() + LIMIT_NS;
        try (var consumer =
                new KafkaShareConsumer<>(
                        Map.of(
                                "bootstrap.servers", cluster.bootstrap(),
                                "group.id", "g",
                                "max.poll.records", "20",
                                "share.acknowledgement.mode", "explicit"),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            consumer.subscribe(List.of("t"));
            while (seen.size() < RECORDS && System.nanoTime() < endNs) {
                List<ConsumerRecord<String, String>> records = new ArrayList<>();
                consumer.poll(Duration.ofMillis(200)).forEach(records::add);
                for (ConsumerRecord<String, String> record : records) {
                    if (done.contains(record.value())) {
                        twice.add(record.value() + " x" + record.deliveryCount());
                    }
                    seen.add(record.value());
                    consumer.acknowledge(record);
                }
                Map<TopicIdPartition, Optional<KafkaException>> stored = consumer.commitSync();
                for (ConsumerRecord<String, String> record : records) {
                    stored.forEach((partition, refusal) -> {
                        if (partition.partition() == record.partition() && refusal.isEmpty()) {
                            done.add(record.value());
                        }
                    });
                }
            }
        }
    }

    @Test
    void whatIsAcknowledgedStaysSoWhenABrokerLeaves(@TempDir Path directory) throws Exception {
        cluster =
                ThreeRunningBrokers.start(
                        directory,
                        Map.of(
                                "group.share.min.record.lock.duration.ms", "1000",
                                "share.coordinator.state.topic.num.partitions", "3",
                                "share.coordinator.state.topic.replication.factor", "3"));
        Map<String, Object> client = Map.of("bootstrap.servers", cluster.bootstrap());
        try (Admin admin = Admin.create(client);
                KafkaProducer<String, String> producer =
                        new KafkaProducer<>(
                                client, new StringSerializer(), new StringSerializer());
                ExecutorService consumers = Executors.newCachedThreadPool()) {
            admin.createTopics(List.of(new NewTopic("t", 6, (short) 3))).all().get();
            admin.incrementalAlterConfigs(
                            Map.of(
                                    new ConfigResource(ConfigResource.Type.GROUP, "g"),
                                    List.of(
                                            set("share.auto.offset.reset", "earliest"),
                                            set("share.record.lock.duration.ms", "2000"))))
                    .all()
                    .get();
            List<Future<?>> consuming =
                    List.of(consumers.submit(this::consume), consumers.submit(this::consume));
            for (int i = 0; i < RECORDS; i++) {
                var _ = producer.send(new ProducerRecord<>("t", "v" + i));
                if (i == RECORDS / 2) {
                    producer.flush();
                    Awaitility.await()
                            .atMost(2, TimeUnit.MINUTES)
                            .until(() -> done.size() > RECORDS / 10);
                    cluster.broker(3).close();
                }
            }
            producer.flush();
            for (Future<?> each : consuming) {
                each.get(3, TimeUnit.MINUTES);
            }
        } finally {
            cluster.close();
        }
        assertThat(seen).hasSize(RECORDS);
        assertThat(twice).as("acknowledged and delivered again").isEmpty();
    }

    private static AlterConfigOp set(String key, String value) {
        return new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
    }
}
