// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.broker.shard.LocalShard;
import io.varve.broker.shard.Shard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two of three disks and the bucket are set back to an earlier state, and go on without the third
/// broker. That broker then has committed entries that no leader has, in the metadata and in data.
@Tag("long")
@Tag("every-run")
final class DivergedReplicaTest {
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    private static final List<String> SET_BACK = List.of("data-2", "data-3", "bucket");

    @TempDir Path directory;
    @TempDir Path earlier;

    private final Map<Integer, RunningBroker> running = new TreeMap<>();
    private List<Integer> ports;

    @Test
    void aReplicaThatDiffersFromItsLeaderSaysSoAndIsRebuilt() throws Exception {
        ports = ThreeRunningBrokers.freePorts();
        start(1, 2, 3);
        produce("first");
        awaitEqualReplicas();
        stopAll();
        for (String name : SET_BACK) {
            copy(directory.resolve(name), earlier.resolve(name));
        }
        start(1, 2, 3);
        produce("taken back");
        awaitEqualReplicas();
        stopAll();
        setBack();
        start(2, 3);
        produce("second", "third");

        begin(1);
        await("it ends for its metadata").until(() -> !running.get(1).ends.isEmpty());
        assertThat(running.get(1).ends.peek())
                .contains("differs from its leader's", "start this broker again");
        running.remove(1).close();
        start(1);

        awaitEqualReplicas();
        assertThat(running.get(1).ends).isEmpty();
        assertThat(running.get(1).broker.parts().storage().diverged.problems())
                .hasSizeGreaterThan(1)
                .allSatisfy(line -> assertThat(line).contains("it was rebuilt at"));
        assertThat(running.get(2).broker.parts().storage().diverged.problems()).isEmpty();

        // Only brokers 1 and 2 get the last record, and then only broker 1 can lead.
        running.remove(3).close();
        produce("fourth");
        running.remove(2).close();
        start(3);
        assertThat(consume(4)).containsExactly("first", "second", "third", "fourth");
    }

    private void begin(int id) throws Exception {
        running.put(
                id,
                RunningBroker.begin(
                        directory, ThreeRunningBrokers.settingsOf(id, directory, ports)));
    }

    private void start(int... ids) throws Exception {
        Map<Integer, Future<RunningBroker>> starting = new TreeMap<>();
        try (var threads = Executors.newCachedThreadPool()) {
            for (int id : ids) {
                Map<String, String> settings = ThreeRunningBrokers.settingsOf(id, directory, ports);
                starting.put(id, threads.submit(() -> RunningBroker.start(directory, settings)));
            }
        }
        for (var each : starting.entrySet()) {
            running.put(each.getKey(), each.getValue().get());
        }
    }

    @AfterEach
    void stopAll() {
        try (var threads = Executors.newCachedThreadPool()) {
            running.values().forEach(broker -> threads.execute(broker::close));
        }
        running.clear();
    }

    /// The terms jump, so that no term has two leaders.
    private void setBack() throws IOException {
        for (String name : SET_BACK) {
            Files.move(directory.resolve(name), directory.resolve(name + "-later"));
            copy(earlier.resolve(name), directory.resolve(name));
            try (Stream<Path> files = Files.walk(directory.resolve(name))) {
                for (Path vote : files.filter(file -> file.endsWith("raft-meta")).toList()) {
                    Files.writeString(vote, "term=100\nvotedFor=\n");
                }
            }
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    private Map<String, Object> client() {
        return Map.of(
                "bootstrap.servers",
                running.values().stream()
                        .map(each -> each.broker.kafka())
                        .collect(Collectors.joining(",")));
    }

    private void produce(String... values) throws Exception {
        try (var producer =
                new KafkaProducer<>(client(), new StringSerializer(), new StringSerializer())) {
            for (String value : values) {
                var _ = producer.send(new ProducerRecord<>(PARTITION.topic(), 0, "", value)).get();
            }
        }
    }

    private List<String> consume(int count) {
        List<String> values = new ArrayList<>();
        try (var consumer =
                new KafkaConsumer<>(client(), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(PARTITION));
            consumer.seek(PARTITION, 0);
            await("all records")
                    .pollInSameThread()
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(100))
                                .forEach(record -> values.add(record.value()));
                        return values.size() >= count;
                    });
        }
        return values;
    }

    private void awaitEqualReplicas() {
        await("equal replicas")
                .until(() ->
                        running.values().stream()
                                        .map(DivergedReplicaTest::appliedEnds)
                                        .distinct()
                                        .count()
                                == 1);
    }

    private static Map<?, Long> appliedEnds(RunningBroker broker) {
        return broker.dataShards().stream()
                .collect(
                        Collectors.toMap(
                                Shard::id, shard -> ((LocalShard) shard).appliedEndIndex()));
    }
}
