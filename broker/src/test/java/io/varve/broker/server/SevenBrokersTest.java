// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// More brokers than vote on the metadata: all of them lead partitions, and the others go on when
/// one that only observes stops.
@Tag("long")
class SevenBrokersTest {
    private static final int BROKERS = 7;
    private static final int PARTITIONS = 2 * BROKERS;

    @TempDir private Path folder = Path.of("");

    @Test
    void allServeAndAnObserverMayStop() throws Exception {
        List<RunningBroker> more = new ArrayList<>();
        try (ThreeRunningBrokers three = ThreeRunningBrokers.start(folder, Map.of());
                Admin admin = Admin.create(Map.of("bootstrap.servers", three.bootstrap()))) {
            for (int id = 4; id <= BROKERS; id++) {
                more.add(join(three.broker(1).seeds, id));
            }
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> {
                        QuorumInfo quorum = admin.describeMetadataQuorum().quorumInfo().get();
                        assertThat(quorum.voters()).hasSize(5);
                        assertThat(quorum.observers()).hasSize(2);
                    });
            QuorumInfo quorum = admin.describeMetadataQuorum().quorumInfo().get();
            admin.createTopics(List.of(new NewTopic("t", PARTITIONS, (short) 3))).all().get();
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> leaders(admin).size() == BROKERS);

            write(three.bootstrap(), "a");
            int observer = quorum.observers().getFirst().replicaId();
            (observer <= 3 ? three.broker(observer) : more.get(observer - 4)).close();
            write(three.bootstrap(), "b");

            assertThat(read(three.bootstrap())).hasSize(2 * PARTITIONS);
        } finally {
            more.forEach(RunningBroker::close);
        }
    }

    private RunningBroker join(String seeds, int id) throws Exception {
        return RunningBroker.start(
                folder,
                Map.of(
                        "node.id",
                        String.valueOf(id),
                        "cluster.seeds",
                        seeds,
                        "log.dirs",
                        folder.resolve("data-" + id).toString(),
                        "default.replication.factor",
                        "3",
                        "shards.per.broker",
                        "1"));
    }

    private static Set<Integer> leaders(Admin admin) throws Exception {
        return admin
                .describeTopics(List.of("t"))
                .allTopicNames()
                .get()
                .get("t")
                .partitions()
                .stream()
                .filter(partition -> partition.leader() != null)
                .map(partition -> partition.leader().id())
                .collect(Collectors.toSet());
    }

    /// One record to each partition.
    private static void write(String bootstrap, String value) throws Exception {
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(
                        Map.of("bootstrap.servers", bootstrap),
                        new StringSerializer(),
                        new StringSerializer())) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                producer.send(new ProducerRecord<>("t", partition, null, value + partition)).get();
            }
        }
    }

    private static Set<String> read(String bootstrap) {
        Set<String> values = new HashSet<>();
        List<TopicPartition> partitions =
                IntStream.range(0, PARTITIONS)
                        .mapToObj(partition -> new TopicPartition("t", partition))
                        .toList();
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(
                        Map.of("bootstrap.servers", bootstrap),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(200))
                                .forEach(record -> values.add(record.value()));
                        return values.size() >= 2 * PARTITIONS;
                    });
        }
        return values;
    }
}
