// SPDX-License-Identifier: Apache-2.0
package io.varve.cli;

import static io.varve.cli.TopicClients.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.StreamSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Clients that keep running through a restore or a seek read again what they must. Each test has a
/// topic and a group of one name, with a backlog of records whose values are their offsets.
@Tag("long")
class RunningClientsTest {
    @TempDir static Path folder;

    @SuppressWarnings("NullAway.Init")
    private static LosableBroker cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = new LosableBroker(folder, Map.of());
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static TopicClients at() {
        return cluster.at();
    }

    private static String fill(String name) {
        at().done("topic create " + name + " --partitions 1");
        write(name, 0, 20);
        return name;
    }

    private static void write(String topic, int from, int to) {
        try (var producer = at().producer(Map.of())) {
            IntStream.range(from, to).forEach(i -> send(producer, topic, String.valueOf(i)));
        }
    }

    private static KafkaConsumer<String, String> member(String name, String protocol) {
        Map<String, Object> settings =
                new HashMap<>(
                        Map.of(
                                "group.id",
                                name,
                                "group.protocol",
                                protocol,
                                "max.poll.records",
                                "1",
                                "auto.offset.reset",
                                "earliest",
                                "max.partition.fetch.bytes",
                                "100"));
        if (protocol.equals("classic")) {
            settings.put("heartbeat.interval.ms", "200");
        }
        KafkaConsumer<String, String> consumer = at().consumer(settings);
        consumer.subscribe(List.of(name));
        return consumer;
    }

    /// Polls until the record at an offset has come.
    private static void readUntil(KafkaConsumer<String, String> consumer, long offset) {
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .until(() ->
                        StreamSupport.stream(
                                        consumer.poll(Duration.ofMillis(50)).spliterator(), false)
                                .anyMatch(record -> record.offset() == offset));
    }

    private static void commitAfter(KafkaConsumer<String, String> consumer, long offset) {
        readUntil(consumer, offset);
        consumer.commitSync();
    }

    @Test
    void membersThatOutliveTheirClusterCommitNoOldPositionAndReadAgain() throws Exception {
        Map<String, KafkaConsumer<String, String>> members = new TreeMap<>();
        try {
            for (String protocol : List.of("classic", "consumer")) {
                members.put("old-" + protocol, member(fill("old-" + protocol), protocol));
                fill("young-" + protocol);
            }
            members.values().forEach(member -> commitAfter(member, 4));
            long cut = at().cut();
            for (String protocol : List.of("classic", "consumer")) {
                members.put("young-" + protocol, member("young-" + protocol, protocol));
            }
            members.values().forEach(member -> commitAfter(member, 14));

            cluster.goBackTo(cut);

            for (var each : members.entrySet()) {
                String name = each.getKey();
                for (int attempt = 0; attempt < 3; attempt++) {
                    assertThatThrownBy(() ->
                                    each.getValue()
                                            .commitSync(
                                                    Map.of(
                                                            new TopicPartition(name, 0),
                                                            new OffsetAndMetadata(15))))
                            .as(name)
                            .isInstanceOfAny(
                                    CommitFailedException.class,
                                    RebalanceInProgressException.class);
                }
                assertThat(at().offsets(name))
                        .isEqualTo(name.startsWith("old") ? Map.of(name, 5L) : Map.of());
                commitAfter(each.getValue(), 5);
                assertThat(at().offsets(name)).isEqualTo(Map.of(name, 6L));
            }
        } finally {
            members.values().forEach(KafkaConsumer::close);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void membersGoBackWithTheirTopicAndThenToWhereASeekSays(String protocol) throws Exception {
        String name = fill("back-" + protocol);
        try (var member = member(name, protocol)) {
            commitAfter(member, 4);
            long cut = at().cut();
            commitAfter(member, 14);

            Run run =
                    at().done(
                                    "recover run --yes --in-place --with-groups --topic "
                                            + name
                                            + " --at "
                                            + cut);

            assertThat(run.err())
                    .contains(
                            "members of these groups join again",
                            name,
                            "assign partitions themselves");
            assertThat(at().offsets(name)).isEqualTo(Map.of(name, 5L));
            commitAfter(member, 5);

            at().done("group seek " + name + " --to 2 --yes");
            commitAfter(member, 2);
            assertThat(at().offsets(name)).isEqualTo(Map.of(name, 3L));
        }
    }

    @Test
    void aMemberThatAsksForItsOffsetsWhileItIsRemovedGetsTheNewOnes() throws Exception {
        String name = fill("asking");
        TopicPartition partition = new TopicPartition(name, 0);
        try (var member = member(name, "consumer")) {
            commitAfter(member, 14);

            CompletableFuture<Run> seek =
                    CompletableFuture.supplyAsync(
                            () -> at().done("group seek " + name + " --to 2 --yes"));
            long offset = 15;
            while (offset == 15 && !seek.isCompletedExceptionally()) {
                offset = member.committed(Set.of(partition)).get(partition).offset();
            }

            seek.get();
            assertThat(offset).isEqualTo(2);
        }
    }

    @Test
    void aGroupThatBeganAfterTheCutBeginsAgain() throws Exception {
        String name = fill("later");
        long cut = at().cut();
        try (var member = member(name, "classic")) {
            commitAfter(member, 14);

            at().done("recover run --yes --in-place --with-groups --topic later --at " + cut);

            assertThat(at().offsets(name)).isEmpty();
            readUntil(member, 0);
        }
    }

    @Test
    void aShareGroupKeepsItsBacklogOrGoesBack() throws Exception {
        at().done("topic create jobs --partitions 1");
        Map<String, Object> settings =
                Map.of(
                        "bootstrap.servers",
                        at().broker().kafka(),
                        "group.id",
                        "jobs",
                        "max.poll.records",
                        "1",
                        "share.acquire.mode",
                        "record_limit");
        try (var worker =
                        new KafkaShareConsumer<>(
                                settings, new StringDeserializer(), new StringDeserializer());
                var producer = at().producer(Map.of())) {
            worker.subscribe(List.of("jobs"));
            Set<Long> read = new HashSet<>();
            LongConsumer readUntil =
                    offset ->
                            await().pollInSameThread()
                                    .pollInterval(Duration.ofMillis(1))
                                    .until(() -> {
                                        worker.poll(Duration.ofMillis(50))
                                                .forEach(record -> read.add(record.offset()));
                                        return read.contains(offset);
                                    });
            // It begins at the end, as share groups do by default.
            await().pollInSameThread()
                    .until(() -> {
                        send(producer, "jobs", "first");
                        worker.poll(Duration.ofMillis(200))
                                .forEach(record -> read.add(record.offset()));
                        return !read.isEmpty();
                    });
            long end = at().read("jobs").size();
            readUntil.accept(end - 1);
            var _ = worker.commitSync();
            // The last acknowledgement may have gone with a fetch, for which nobody waits.
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", at().broker().kafka()))) {
                await().untilAsserted(() ->
                        assertThat(
                                        admin.listShareGroupOffsets(
                                                        Map.of(
                                                                "jobs",
                                                                new ListShareGroupOffsetsSpec()))
                                                .partitionsToOffsetInfo("jobs")
                                                .get()
                                                .values())
                                .filteredOn(Objects::nonNull)
                                .isNotEmpty());
            }
            write("jobs", 0, 20);
            long cut = at().cut();

            assertThat(at().done("recover run --yes --in-place --topic jobs --at " + cut).err())
                    .contains("share groups go on where they were: [jobs]");
            readUntil.accept(end + 19);
            assertThat(read).containsAll(LongStream.range(end, end + 20).boxed().toList());

            var _ = worker.commitSync();
            read.clear();
            at().done("recover run --yes --in-place --with-groups --topic jobs --at " + cut);
            readUntil.accept(end);
        }
    }

    @Test
    void aTransactionThatIsOpenOnAReplacedTopicIsAbortedAsAWhole() throws Exception {
        fill("replaced");
        at().done("topic create beside --partitions 1");
        long cut = at().cut();
        try (var producer = at().producer(Map.of("transactional.id", "open"))) {
            producer.initTransactions();
            producer.beginTransaction();
            send(producer, "replaced", "half");
            send(producer, "beside", "half");

            at().done("recover run --yes --in-place --topic replaced --at " + cut);

            assertThatThrownBy(producer::commitTransaction).isInstanceOf(KafkaException.class);
        }
        try (var producer = at().producer(Map.of("transactional.id", "open"))) {
            producer.initTransactions();
            producer.beginTransaction();
            send(producer, "replaced", "whole");
            send(producer, "beside", "whole");
            producer.commitTransaction();
        }
        await().untilAsserted(() -> assertThat(at().read("beside")).containsExactly("whole@2"));
    }

    @Test
    void librdkafkaReadsAgainWhatItHadFetchedAhead() throws Exception {
        String name = fill("kcat");
        at().commit(name, name, 5);
        long cut = at().cut();
        Path out = folder.resolve("kcat.out");
        Process kcat =
                new ProcessBuilder(
                                "kcat",
                                "-b",
                                at().broker().kafka(),
                                "-u",
                                "-X",
                                "heartbeat.interval.ms=200",
                                "-X",
                                "auto.commit.interval.ms=100",
                                "-G",
                                name,
                                name)
                        .redirectOutput(out.toFile())
                        .redirectError(folder.resolve("kcat.err").toFile())
                        .start();
        try {
            await().until(() -> at().offsets(name).equals(Map.of(name, 20L)));

            at().done("recover run --yes --in-place --with-groups --topic kcat --at " + cut);

            await().untilAsserted(() ->
                    assertThat(Files.readAllLines(out))
                            .isEqualTo(
                                    IntStream.range(0, 30)
                                            .mapToObj(i -> String.valueOf(5 + i % 15))
                                            .toList()));
        } finally {
            kcat.destroyForcibly().waitFor();
        }
    }
}
