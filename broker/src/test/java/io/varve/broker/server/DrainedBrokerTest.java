// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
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

/// The founder of a cluster is emptied while producers write, and leaves for good; a new broker has
/// taken its place. Nothing is lost, and nothing stays behind.
class DrainedBrokerTest {
    private static final int PARTITIONS = 6;

    @TempDir private Path folder = Path.of("");

    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    @Tag("long")
    @Tag("every-run")
    void aBrokerLeavesForGoodWhileProducersWrite() throws Exception {
        try (ThreeRunningBrokers three =
                ThreeRunningBrokers.start(
                        folder, Map.of("archive.interval.ms", "500", "num.partitions", "3"))) {
            String seeds = three.broker(1).seeds;
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", three.bootstrap()))) {
                admin.createTopics(List.of(new NewTopic("t", PARTITIONS, (short) 3))).all().get();
                assertThat(ask(three.broker(2), "POST", 1, "drain"))
                        .as("two brokers cannot carry three replicas")
                        .contains("addabrokerfirst");
                try (RunningBroker four =
                        RunningBroker.start(
                                folder,
                                Map.of(
                                        "node.id", "4",
                                        "cluster.seeds", seeds,
                                        "log.dirs", folder.resolve("data-4").toString(),
                                        "default.replication.factor", "3",
                                        "shards.per.broker", "1"))) {
                    leave(three, four, admin);
                }
            }
        }
    }

    private void leave(ThreeRunningBrokers three, RunningBroker four, Admin admin)
            throws Exception {
        AtomicBoolean running = new AtomicBoolean(true);
        AtomicInteger sent = new AtomicInteger();
        List<Exception> failures = new ArrayList<>();
        Thread writer =
                Thread.startVirtualThread(() -> write(three.bootstrap(), running, sent, failures));

        assertThat(ask(three.broker(2), "POST", 1, "drain")).contains("\"drained\":true");
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .until(() -> ask(three.broker(2), "GET", 1, "shards").contains("\"canStop\":true"));
        Awaitility.await()
                .alias("only the metadata is left")
                .until(() -> shardFolders(1).size() == 1);
        Awaitility.await()
                .alias("any broker may answer, and some hear of it later")
                .untilAsserted(() -> assertReplicas(admin, 2, 3, 4));
        QuorumInfo drained = admin.describeMetadataQuorum().quorumInfo().get();
        assertThat(drained.voters()).extracting(voter -> voter.replicaId()).containsOnly(2, 3, 4);
        assertThat(drained.observers()).extracting(each -> each.replicaId()).containsOnly(1);
        three.broker(1).close();
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> isShownAsFenced(admin, 1));
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> unregistered(admin, 1));

        int before = sent.get();
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> sent.get() > before + 100 || !failures.isEmpty());
        running.set(false);
        writer.join();
        assertThat(failures).isEmpty();
        assertThat(read(four.broker.kafka())).hasSize(sent.get());
        QuorumInfo quorum = admin.describeMetadataQuorum().quorumInfo().get();
        assertThat(quorum.voters()).extracting(voter -> voter.replicaId()).containsOnly(2, 3, 4);
        assertThat(three.broker(1).ends).isEmpty();
    }

    private static void assertReplicas(Admin admin, Integer... nodes) throws Exception {
        assertThat(admin.describeTopics(List.of("t")).allTopicNames().get().get("t").partitions())
                .allSatisfy(partition ->
                        assertThat(partition.replicas())
                                .extracting(node -> node.id())
                                .containsExactlyInAnyOrder(nodes));
    }

    private static boolean isShownAsFenced(Admin admin, int broker) throws Exception {
        return admin
                .describeCluster(new DescribeClusterOptions().includeFencedBrokers(true))
                .nodes()
                .get()
                .stream()
                .anyMatch(node -> node.id() == broker && node.isFenced());
    }

    private static boolean unregistered(Admin admin, int broker) {
        try {
            admin.unregisterBroker(broker).all().get(10, TimeUnit.SECONDS);
            return true;
        } catch (Exception e) {
            return false;
        }
    }

    private static void write(
            String bootstrap, AtomicBoolean running, AtomicInteger sent, List<Exception> failures) {
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(
                        Map.of("bootstrap.servers", bootstrap, "linger.ms", "5"),
                        new StringSerializer(),
                        new StringSerializer())) {
            while (running.get()) {
                for (int i = 0; i < 20; i++) {
                    int number = sent.getAndIncrement();
                    var _ =
                            producer.send(
                                    new ProducerRecord<>(
                                            "t", number % PARTITIONS, null, "r" + number),
                                    (_, error) -> {
                                        if (error != null) {
                                            failures.add(error);
                                        }
                                    });
                }
                producer.flush();
            }
        } catch (RuntimeException e) {
            failures.add(e);
        }
    }

    private static Set<String> read(String bootstrap) {
        List<TopicPartition> partitions =
                IntStream.range(0, PARTITIONS)
                        .mapToObj(partition -> new TopicPartition("t", partition))
                        .toList();
        Set<String> values = new HashSet<>();
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(
                        Map.of("bootstrap.servers", bootstrap, "auto.offset.reset", "earliest"),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            long records = ends.values().stream().mapToLong(end -> end).sum();
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(200))
                                .forEach(record ->
                                        assertThat(values.add(record.value()))
                                                .as("twice: " + record.value())
                                                .isTrue());
                        return values.size() == records;
                    });
        }
        return values;
    }

    private List<String> shardFolders(int broker) throws IOException {
        try (Stream<Path> folders = Files.list(folder.resolve("data-" + broker + "/shards"))) {
            return folders.map(each -> each.getFileName().toString()).toList();
        }
    }

    private String ask(RunningBroker asked, String method, int broker, String what)
            throws Exception {
        URI uri =
                URI.create(
                        "http://" + asked.broker.http() + "/api/v1/brokers/" + broker + "/" + what);
        return http.send(
                        HttpRequest.newBuilder(uri)
                                .method(method, HttpRequest.BodyPublishers.noBody())
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body()
                .replace(" ", "");
    }
}
