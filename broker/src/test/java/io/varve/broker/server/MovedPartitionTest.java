// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStores;
import io.varve.recovery.restore.RecoveryPlanner;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Partitions move between brokers while an idempotent producer writes to them: each record is
/// there once, in order, also after all brokers started anew, and the others stay where they are.
@Order(1)
@Tag("long")
@Tag("every-run")
class MovedPartitionTest {
    private static final int PARTITIONS = 4;

    @TempDir private Path folder = Path.of("");

    private final AtomicBoolean running = new AtomicBoolean(true);
    private final ConcurrentLinkedQueue<Exception> failures = new ConcurrentLinkedQueue<>();
    private final int[] sent = new int[PARTITIONS];

    @Test
    void partitionsMoveWhileAProducerWrites() throws Exception {
        try (ThreeRunningBrokers three =
                        ThreeRunningBrokers.start(folder, Map.of("archive.interval.ms", "500"));
                Admin admin = Admin.create(Map.of("bootstrap.servers", three.bootstrap()))) {
            admin.createTopics(
                            List.of(
                                    new NewTopic(
                                            "t", Map.of(0, at(1), 1, at(1), 2, at(1), 3, at(1)))))
                    .all()
                    .get();
            Thread writer = Thread.startVirtualThread(() -> write(three.bootstrap()));
            awaitSent(100);

            move(admin, 0, List.of(3, 2));
            move(admin, 1, List.of(3, 2));
            awaitMoved(admin, Map.of(0, List.of(3, 2), 1, List.of(3, 2), 2, at(1), 3, at(1)));
            awaitSent(sent[0] + 100);

            move(admin, 0, List.of(1));
            awaitMoved(admin, Map.of(0, at(1), 1, List.of(3, 2), 2, at(1), 3, at(1)));
            awaitSent(sent[0] + 100);
            running.set(false);
            writer.join();

            assertThat(failures).isEmpty();
            assertAllThereOnce(three.bootstrap());
            try (ThreeRunningBrokers again =
                            three.again(
                                    Map.of(
                                            "cluster.balance.interval.ms", "500",
                                            "archive.interval.ms", "3600000"));
                    Admin later = Admin.create(Map.of("bootstrap.servers", again.bootstrap()))) {
                Awaitility.await()
                        .alias("the broker that leads nothing gets a part")
                        .atMost(Duration.ofMinutes(2))
                        .until(() -> replicas(later).containsValue(List.of(2)));
                assertAllThereOnce(again.bootstrap());
                aReplicaAloneSavesWhatItHas(again);
            }
        }
    }

    /// Partition 1 is on brokers 3 and 2, and its shard needs both for a leader.
    private void aReplicaAloneSavesWhatItHas(ThreeRunningBrokers three) throws Exception {
        long end;
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(
                        Map.of("bootstrap.servers", three.bootstrap()),
                        new StringSerializer(),
                        new StringSerializer())) {
            end = producer.send(new ProducerRecord<>("t", 1, null, "last")).get().offset() + 1;
            // With it the other replica hears that the last one is committed.
            var _ = producer.send(new ProducerRecord<>("t", 1, null, "one more")).get();
        }
        assertThat(endInBucket(1)).as("journals are an hour apart").isLessThan(end);

        three.broker(3).close();

        Awaitility.await()
                .ignoreExceptions() // a bucket that changes while it is read
                .atMost(Duration.ofMinutes(3))
                .untilAsserted(() -> assertThat(endInBucket(1)).isGreaterThanOrEqualTo(end));
    }

    private long endInBucket(int partition) throws Exception {
        try (ObjectStore bucket = ObjectStores.open(folder.resolve("bucket").toUri().toString())) {
            return RecoveryPlanner.plan(bucket).partition("t", partition).orElseThrow().endOffset();
        }
    }

    private void assertAllThereOnce(String bootstrap) {
        Map<Integer, List<String>> read = read(bootstrap);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            assertThat(read.get(partition))
                    .as("partition " + partition)
                    .isEqualTo(
                            IntStream.range(0, sent[partition]).mapToObj(String::valueOf).toList());
        }
    }

    private static List<Integer> at(int... brokers) {
        return IntStream.of(brokers).boxed().toList();
    }

    private static void move(Admin admin, int partition, List<Integer> replicas) throws Exception {
        admin.alterPartitionReassignments(
                        Map.of(
                                new TopicPartition("t", partition),
                                Optional.of(new NewPartitionReassignment(replicas))))
                .all()
                .get();
    }

    /// Any broker may answer, and some hear of it later.
    private static void awaitMoved(Admin admin, Map<Integer, List<Integer>> replicas) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .until(() -> admin.listPartitionReassignments().reassignments().get().isEmpty());
        Awaitility.await().untilAsserted(() -> assertThat(replicas(admin)).isEqualTo(replicas));
    }

    private static Map<Integer, List<Integer>> replicas(Admin admin) throws Exception {
        Map<Integer, List<Integer>> replicas = new HashMap<>();
        admin.describeTopics(List.of("t"))
                .allTopicNames()
                .get()
                .get("t")
                .partitions()
                .forEach(partition ->
                        replicas.put(
                                partition.partition(),
                                partition.replicas().stream().map(node -> node.id()).toList()));
        return replicas;
    }

    private void awaitSent(int count) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .until(() -> sent[0] >= count || !failures.isEmpty());
    }

    private void write(String bootstrap) {
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(
                        Map.of("bootstrap.servers", bootstrap, "linger.ms", "2"),
                        new StringSerializer(),
                        new StringSerializer())) {
            while (running.get()) {
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    var _ =
                            producer.send(
                                    new ProducerRecord<>(
                                            "t",
                                            partition,
                                            null,
                                            String.valueOf(sent[partition]++)),
                                    (_, error) -> {
                                        if (error != null) {
                                            failures.add(error);
                                        }
                                    });
                }
                if (sent[0] % 10 == 0) {
                    producer.flush();
                }
            }
        } catch (RuntimeException e) {
            failures.add(e);
        }
    }

    private static Map<Integer, List<String>> read(String bootstrap) {
        List<TopicPartition> partitions =
                IntStream.range(0, PARTITIONS)
                        .mapToObj(partition -> new TopicPartition("t", partition))
                        .toList();
        Map<Integer, List<String>> values = new HashMap<>();
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(
                        Map.of("bootstrap.servers", bootstrap),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            long records =
                    consumer.endOffsets(partitions).values().stream().mapToLong(end -> end).sum();
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(200))
                                .forEach(record ->
                                        values.computeIfAbsent(
                                                        record.partition(), _ -> new ArrayList<>())
                                                .add(record.value()));
                        return values.values().stream().mapToInt(List::size).sum() >= records;
                    });
        }
        return values;
    }
}
