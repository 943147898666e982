// SPDX-License-Identifier: Apache-2.0
package io.varve.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.varve.cli.shell.BucketAccess;
import io.varve.cli.shell.JsonShape;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// Commands and Kafka's clients at a broker in this process, for tests of restored topics.
///
/// @param bucket the broker's
record TopicClients(OneBroker broker, Path bucket) {

    Run run(String command) {
        String where =
                command.matches("(recover|audit|bucket) .*") ? " --bucket " + bucket.toUri() : "";
        String who =
                command.matches("(recover plan|recover list|recover rehearse|audit|bucket) .*")
                        ? ""
                        : " --bootstrap " + broker.kafka();
        return Run.of((command + where + who).split(" ", -1));
    }

    Run done(String command) {
        Run run = run(command);
        assertThat(run.exitCode()).as("%s: %s%s", command, run.err(), run.out()).isZero();
        return run;
    }

    /// @return what it said
    String refused(String command) {
        Run run = run(command);
        assertThat(run.exitCode()).as("%s: %s", command, run.err()).isEqualTo(2);
        return run.err();
    }

    JsonNode json(String schema, String command) throws IOException {
        String out = done(command + " -o json").out();
        JsonShape.assertJsonShape(schema, out);
        return new ObjectMapper().readTree(out);
    }

    /// A time whose cut has all that was acknowledged before, and nothing that is sent afterwards.
    long cut() {
        done("archive flush");
        long timeMs = System.currentTimeMillis() + 1;
        await().pollInterval(Duration.ofMillis(2)).until(() -> System.currentTimeMillis() > timeMs);
        return timeMs;
    }

    KafkaProducer<String, String> producer(Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("bootstrap.servers", broker.kafka());
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    /// Each value is its own key.
    static void send(KafkaProducer<String, String> producer, String topic, String... values) {
        for (String value : values) {
            var _ = producer.send(new ProducerRecord<>(topic, 0, value, value));
        }
        producer.flush();
    }

    void write(String topic, String... values) {
        try (KafkaProducer<String, String> producer = producer(Map.of())) {
            send(producer, topic, values);
        }
    }

    /// Each is `key=value`, or a key alone for a tombstone.
    void put(String topic, String... entries) {
        try (KafkaProducer<String, String> producer = producer(Map.of())) {
            for (String entry : entries) {
                String[] parts = entry.split("=", 2);
                var _ =
                        producer.send(
                                new ProducerRecord<>(
                                        topic, 0, parts[0], parts.length == 1 ? null : parts[1]));
            }
        }
    }

    /// The newest value of each key of partition 0.
    Map<String, String> table(String topic, String isolation) {
        TopicPartition partition = new TopicPartition(topic, 0);
        Map<String, String> table = new HashMap<>();
        try (KafkaConsumer<String, String> consumer =
                consumer(Map.of("isolation.level", isolation))) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
            await().pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(20))
                                .forEach(record ->
                                        table.compute(record.key(), (_, _) -> record.value()));
                        return consumer.position(partition) >= end;
                    });
        }
        return table;
    }

    /// The id of a topic's newest event of one kind.
    String event(String topic, String kind) throws IOException {
        return json("recover-list", "recover list --topic " + topic)
                .get("events")
                .valueStream()
                .filter(event -> event.get("kind").asText().equals(kind))
                .toList()
                .getLast()
                .get("id")
                .asText();
    }

    KafkaConsumer<String, String> consumer(Map<String, Object> more) {
        Map<String, Object> settings =
                new HashMap<>(
                        Map.of(
                                "bootstrap.servers",
                                broker.kafka(),
                                "isolation.level",
                                "read_committed",
                                "fetch.max.wait.ms",
                                "20",
                                "enable.auto.commit",
                                "false"));
        settings.putAll(more);
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    /// The committed records of partition 0, as `value@offset`.
    List<String> read(String topic) {
        List<TopicPartition> partition = List.of(new TopicPartition(topic, 0));
        try (KafkaConsumer<String, String> consumer = consumer(Map.of())) {
            consumer.assign(partition);
            consumer.seekToBeginning(partition);
            return readToEnd(consumer, partition.getFirst());
        }
    }

    static List<String> readToEnd(
            KafkaConsumer<String, String> consumer, TopicPartition partition) {
        long end = consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
        List<String> records = new ArrayList<>();
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .until(() -> {
                    consumer.poll(Duration.ofMillis(20))
                            .forEach(record -> records.add(record.value() + "@" + record.offset()));
                    return consumer.position(partition) >= end;
                });
        return records;
    }

    private Admin admin() {
        return Admin.create(Map.of("bootstrap.servers", broker.kafka()));
    }

    void commit(String group, String topic, long offset) throws Exception {
        try (Admin admin = admin()) {
            admin.alterConsumerGroupOffsets(
                            group,
                            Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset)))
                    .all()
                    .get();
        }
    }

    /// By topic, of partition 0.
    Map<String, Long> offsets(String group) throws Exception {
        try (Admin admin = admin()) {
            return admin
                    .listConsumerGroupOffsets(group)
                    .partitionsToOffsetAndMetadata()
                    .get()
                    .entrySet()
                    .stream()
                    .collect(
                            Collectors.toMap(
                                    offset -> offset.getKey().topic(),
                                    offset -> offset.getValue().offset()));
        }
    }

    void deleteRecords(String topic, long before) throws Exception {
        try (Admin admin = admin()) {
            admin.deleteRecords(
                            Map.of(
                                    new TopicPartition(topic, 0),
                                    RecordsToDelete.beforeOffset(before)))
                    .all()
                    .get();
        }
    }

    List<String> keys(String prefix) throws Exception {
        try (ObjectStore store = new BucketAccess().open("--bucket", bucket.toUri().toString())) {
            return WholeObjects.list(store, prefix).stream().map(ObjectInfo::key).toList();
        }
    }
}
