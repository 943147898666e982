// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.cli.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Goal: the commands in the opening table of docs/recovery.md mend what they stand beside. Method:
/// a broker with default settings, Kafka's clients make each mistake, and the commands are taken
/// from the page. An emptied bucket needs a store with versions, and has a test of its own.
class MistakesIT {
    private static final Pattern COMMAND = Pattern.compile("`varve ([^`]+)`");
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicPartition TABLE = new TopicPartition("orders-table", 0);
    private static final String GROUP = "billing";
    private static final int RECORDS = 1_500;

    @TempDir Path folder;
    private BrokerNode broker;
    private Admin admin;
    private Instant before;
    private List<String> orders;
    private List<String> table;

    private interface Mistake {
        void make() throws Exception;
    }

    @BeforeEach
    void twoTopicsAndAGroup() throws Exception {
        broker =
                BrokerNode.in(folder)
                        .with("log.retention.check.interval.ms", "500")
                        .with("offsets.topic.num.partitions", "2")
                        .start();
        admin = Cluster.admin(broker.kafka());
        Cluster.createTopic(broker.kafka(), ORDERS.topic(), 1);
        Cluster.createTopic(
                broker.kafka(),
                TABLE.topic(),
                1,
                Map.of("cleanup.policy", "compact", "min.cleanable.dirty.ratio", "0.01"));
        write(ORDERS, "order");
        write(TABLE, "row");
        commit(700);
        orders = read(ORDERS);
        table = read(TABLE);
        assertThat(orders).hasSize(RECORDS);
    }

    @AfterEach
    void stop() {
        admin.close(Duration.ZERO);
        broker.close();
    }

    @Test
    @Tag("long")
    @Tag("every-run")
    void aBadReleaseADeletedGroupAndADeletedTopicAreUndoneWhileTheClusterRuns() throws Exception {
        mend("a bad release", this::writeGarbage);
        mend(
                "garbage was written",
                () -> {
                    write(ORDERS, "garbage");
                    Cluster.flush(broker);
                });
        mend("a group was reset", () -> commit(0));
        mend("a group was reset", () -> admin.deleteConsumerGroups(List.of(GROUP)).all().get());
        mend("a topic was deleted", () -> admin.deleteTopics(List.of(ORDERS.topic())).all().get());
        mend(
                "records were deleted",
                () ->
                        admin.deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(-1)))
                                .all()
                                .get());
    }

    @Test
    @Tag("long")
    void retentionAndTombstonesAreUndoneAndTheWholeClusterGoesBackAndForth() throws Exception {
        mend(
                "records were deleted",
                () -> {
                    AlterConfigOp shortest =
                            new AlterConfigOp(
                                    new ConfigEntry("retention.ms", "1"), AlterConfigOp.OpType.SET);
                    admin.incrementalAlterConfigs(
                                    Map.of(
                                            new ConfigResource(
                                                    ConfigResource.Type.TOPIC, ORDERS.topic()),
                                            List.of(shortest)))
                            .all()
                            .get();
                    awaitArchived("retention has taken everything", () -> read(ORDERS).isEmpty());
                });
        var _ = run("topic alter orders --config retention.ms=604800000");
        mend(
                "a bad release",
                () -> {
                    write(TABLE, null);
                    awaitArchived(
                            "compaction has taken all values",
                            () -> Collections.disjoint(read(TABLE), table));
                });
        assertThat(run(command("nobody knows when", 0))).contains("retention.ms", "--at");
        var _ = run(command("an upgrade", 0));
        var _ = run(command("somebody asks whether", 0));

        markTime();
        writeGarbage();
        List<String> garbage = read(ORDERS);
        Instant afterGarbage = restoreCluster("data-1");
        isAsBefore();

        before = afterGarbage;
        var _ = restoreCluster("data-2");
        assertThat(read(ORDERS)).isEqualTo(garbage);
        var _ = run("audit --level bytes --bucket URL");
    }

    /// @return the time at which the cluster was stopped
    private Instant restoreCluster(String oldData) throws Exception {
        var _ = run(command("the whole cluster", 0));
        Instant stopped = Instant.now();
        broker.stop();
        Files.move(broker.data(), folder.resolve(oldData));
        // Without --force it would wait until the broker counts as dead.
        assertThat(run(command("the whole cluster", 1) + " --force"))
                .contains("back to the cut of");
        broker.start();
        var _ = run("recover verify --bucket URL");
        return stopped;
    }

    private void mend(String row, Mistake mistake) throws Exception {
        markTime();
        mistake.make();
        var _ = run(command(row, 0));
        isAsBefore();
    }

    private void markTime() throws Exception {
        Cluster.flush(broker);
        before = Instant.now();
        // Times have whole milliseconds.
        Awaitility.await()
                .pollDelay(Duration.ZERO)
                .until(() -> System.currentTimeMillis() > before.toEpochMilli());
    }

    private void isAsBefore() throws Exception {
        assertThat(read(ORDERS)).isEqualTo(orders);
        assertThat(read(TABLE)).isEqualTo(table);
        assertThat(
                        admin.listConsumerGroupOffsets(GROUP)
                                .partitionsToOffsetAndMetadata()
                                .get()
                                .get(ORDERS)
                                .offset())
                .isEqualTo(700);
    }

    private void awaitArchived(String what, Callable<Boolean> done) {
        Awaitility.await(what)
                .atMost(LIMIT)
                .until(() -> {
                    var _ = run("archive flush --segments");
                    return done.call();
                });
    }

    /// @param number of the command in its row
    private static String command(String row, int number) throws IOException {
        String line =
                Files.readAllLines(Path.of("..", "docs", "recovery.md")).stream()
                        .filter(each -> each.startsWith("| " + row))
                        .findFirst()
                        .orElseThrow();
        return COMMAND.matcher(line).results().map(found -> found.group(1)).toList().get(number);
    }

    /// Fills in what the page leaves open, and answers the question if there is one.
    private String run(String command) {
        List<String> words = new ArrayList<>();
        for (String word : command.replace("'", "").split(" ", -1)) {
            words.add(
                    switch (word) {
                        case "URL" -> broker.bucketUrl();
                        case "TIME" ->
                                words.getLast().equals("--until") ? "now" : before.toString();
                        default -> word;
                    });
        }
        String help =
                Run.of(
                                words.getFirst(),
                                words.get(1).startsWith("-") ? "--help" : words.get(1),
                                "--help")
                        .out();
        if (help.contains("--bootstrap") && !words.contains("--cluster")) {
            words.addAll(List.of("--bootstrap", broker.kafka()));
        }
        if (help.contains("--yes")) {
            words.add("--yes");
        }
        Run run = Run.of(words.toArray(String[]::new));
        assertThat(run.exitCode()).as("%s: %s%s", words, run.out(), run.err()).isZero();
        return run.out();
    }

    private void writeGarbage() throws Exception {
        write(ORDERS, "garbage");
        write(TABLE, "garbage");
        commit(2 * RECORDS);
    }

    private void commit(long offset) throws Exception {
        admin.alterConsumerGroupOffsets(GROUP, Map.of(ORDERS, new OffsetAndMetadata(offset)))
                .all()
                .get();
    }

    /// @param value null for tombstones
    private void write(TopicPartition partition, @Nullable String value) throws Exception {
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(
                        Map.of("bootstrap.servers", broker.kafka()),
                        new StringSerializer(),
                        new StringSerializer())) {
            List<Future<RecordMetadata>> sent =
                    IntStream.range(0, RECORDS)
                            .mapToObj(i ->
                                    producer.send(
                                            new ProducerRecord<>(
                                                    partition.topic(), "key-" + i, value)))
                            .toList();
            for (Future<RecordMetadata> each : sent) {
                each.get();
            }
        }
    }

    private List<String> read(TopicPartition partition) {
        List<String> records = new ArrayList<>();
        try (KafkaConsumer<byte[], byte[]> consumer =
                ReadBack.consumer(broker.kafka(), Map.of("auto.offset.reset", "earliest"))) {
            consumer.assign(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            Awaitility.await("the end of " + partition)
                    .pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .atMost(LIMIT)
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(200))
                                .forEach(record ->
                                        records.add(
                                                record.offset()
                                                        + " "
                                                        + record.timestamp()
                                                        + " "
                                                        + Arrays.toString(record.key())
                                                        + Arrays.toString(record.value())));
                        return consumer.position(partition) >= end;
                    });
        }
        return records;
    }
}
