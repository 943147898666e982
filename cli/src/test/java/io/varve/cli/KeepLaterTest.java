// SPDX-License-Identifier: Apache-2.0
package io.varve.cli;

import static io.varve.cli.TopicClients.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Deleted records come back in front of the later ones, and deleted keys get their values again.
/// Each test has a topic of its own.
@Tag("long")
class KeepLaterTest {
    @TempDir static Path folder;

    @SuppressWarnings("NullAway.Init")
    private static LosableBroker cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster =
                new LosableBroker(
                        folder,
                        Map.of(
                                "log.retention.check.interval.ms",
                                "200",
                                "archive.delete.grace.ms",
                                "500",
                                "restore.window.ms",
                                "3600000",
                                "log.cleaner.backoff.ms",
                                "200"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static TopicClients at() {
        return cluster.at();
    }

    private static Run keepLater(String topic, long cut) {
        return at().done(
                        "recover run --yes --in-place --keep-later --topic "
                                + topic
                                + " --at "
                                + cut);
    }

    @Test
    void aTrimIsUndoneUnderRunningClientsAndOutlivesTheCluster() throws Exception {
        at().done("topic create trimmed --partitions 1");
        at().write("trimmed", "a", "b");
        at().done("archive flush --segments");
        at().write("trimmed", "c");
        long cut = at().cut();
        TopicPartition partition = new TopicPartition("trimmed", 0);
        String id = at().json("topic-describe", "topic describe trimmed").get("topicId").asText();
        List<String> all = List.of("a@0", "b@1", "c@2", "d@3", "e@4", "f@5");
        long trimmed;
        try (var producer = at().producer(Map.of());
                var consumer = at().consumer(Map.of())) {
            // No tick has this record, and no segment ever will.
            send(producer, "trimmed", "d");
            at().deleteRecords("trimmed", 4);
            send(producer, "trimmed", "e");
            at().commit("trimmed", "trimmed", 5);
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            assertThat(TopicClients.readToEnd(consumer, partition)).containsExactly("e@4");
            trimmed = at().cut();

            assertThat(
                            at().done(
                                            "recover run --dry-run --in-place --keep-later --topic trimmed --at "
                                                    + cut)
                                    .err())
                    .contains("would: trimmed: 4 offsets in 1 partitions come back");
            assertThat(at().read("trimmed")).containsExactly("e@4");
            assertThat(keepLater("trimmed", cut).out()).contains("4 offsets");

            send(producer, "trimmed", "f");
            assertThat(TopicClients.readToEnd(consumer, partition)).containsExactly("f@5");
        }
        assertThat(at().read("trimmed")).isEqualTo(all);
        assertThat(at().offsets("trimmed")).isEqualTo(Map.of("trimmed", 5L));
        assertThat(at().json("topic-describe", "topic describe trimmed").get("topicId").asText())
                .isEqualTo(id);
        assertThat(keepLater("trimmed", cut).out()).contains("0 offsets");
        at().done("archive flush --segments");
        at().done("audit --level bytes");

        at().done("recover run --yes --topic trimmed --as between --at " + trimmed);
        assertThat(at().read("between")).containsExactly("e@4");
        at().done("recover run --yes --topic trimmed --as earlier --at " + cut);
        assertThat(at().read("earlier")).isEqualTo(all.subList(0, 3));

        cluster.close();
        cluster.restore("");
        cluster.start();
        assertThat(at().read("trimmed")).isEqualTo(all);
        at().done("topic delete trimmed --yes");
        at().done("topic undelete trimmed");
        assertThat(at().read("trimmed")).isEqualTo(all);
    }

    @Test
    void aTrimInsideABatchAndATransactionIsUndoneByItsEvent() throws Exception {
        at().done("topic create inside --partitions 1");
        try (var producer =
                at().producer(Map.of("transactional.id", "inside", "linger.ms", "60000"))) {
            producer.initTransactions();
            producer.beginTransaction();
            send(producer, "inside", "aborted");
            producer.abortTransaction();
            producer.beginTransaction();
            send(producer, "inside", "a", "b", "c");
            producer.commitTransaction();
        }
        await().untilAsserted(() -> assertThat(at().read("inside")).hasSize(3));
        var _ = at().cut();
        at().deleteRecords("inside", 4);
        var _ = at().cut();

        at().done("recover undo --yes " + at().event("inside", "records-deleted"));

        at().write("inside", "d");
        at().done("archive flush --segments");
        assertThat(at().read("inside")).containsExactly("a@2", "b@3", "c@4", "d@6");
        at().done("audit --level bytes");
    }

    @Test
    void recordsOfAnOpenTransactionAreNotPutBack() throws Exception {
        at().done("topic create open --partitions 1");
        long cut = at().cut();
        try (var producer = at().producer(Map.of("transactional.id", "open"))) {
            producer.initTransactions();
            producer.beginTransaction();
            send(producer, "open", "undecided");
            at().deleteRecords("open", 1);

            assertThat(
                            at().refused(
                                            "recover run --yes --in-place --keep-later --topic open --at "
                                                    + cut))
                    .contains("a transaction is open");

            producer.abortTransaction();
        }
        at().write("open", "later");
        await().untilAsserted(() -> assertThat(at().read("open")).hasSize(1));
        assertThat(keepLater("open", cut).out()).contains("1 offsets");
        assertThat(at().read("open")).singleElement().asString().startsWith("later@");
    }

    @Test
    void retentionThatWouldDeleteTheRecordsAgainIsOnHoldUntilItKeepsThem() throws Exception {
        at().done("topic create expired --partitions 1");
        at().write("expired", "a", "b");
        long cut = at().cut();
        at().done("topic alter expired --config retention.ms=1");
        at().write("expired", "c");
        await().until(() -> at().read("expired").isEmpty());

        assertThat(keepLater("expired", cut).err())
                .contains(
                        "retention would delete these records again, so the undo puts it on hold");

        // Once this topic is empty, retention has had its turn.
        at().done("topic create witness --partitions 1 --config retention.ms=1");
        at().write("witness", "x");
        await().until(() -> at().read("witness").isEmpty());
        assertThat(at().read("expired")).containsExactly("a@0", "b@1", "c@2");
        assertThat(at().run("cluster health").out()).contains("expired");
        at().done("topic alter expired --config retention.ms=604800000");
        assertThat(at().run("cluster health").out()).doesNotContain("expired");
    }

    @Test
    void whatWasDeletedBeforeARestoreOfTheClusterComesBackAfterIt() throws Exception {
        at().done("topic create older --partitions 1");
        at().write("older", "a", "b");
        long cut = at().cut();
        at().write("older", "c");
        at().deleteRecords("older", 3);
        var _ = at().cut();
        cluster.close();
        cluster.restore("");
        cluster.start();
        var _ = at().cut();
        at().write("older", "d", "e");
        at().deleteRecords("older", 4);

        keepLater("older", cut);

        assertThat(at().read("older")).containsExactly("a@0", "b@1", "c@2", "d@3", "e@4");
        at().done("audit --level bytes");
    }

    @Test
    void keysThatWereDeletedInAStretchAndNotWrittenSinceGetTheirLastValue() throws Exception {
        at().done(
                        "topic create table --partitions 1 --config cleanup.policy=compact --config min.cleanable.dirty.ratio=0.01");
        at().put(
                        "table",
                        "kept=1",
                        "lost=1",
                        "changed=1",
                        "again=1",
                        "earlier=1",
                        "later=1",
                        "earlier");
        long from = at().cut();
        at().put("table", "changed=2", "new=1", "lost", "changed", "again", "new");
        long until = at().cut();
        at().put("table", "again=2", "later");
        at().done("archive flush --segments");
        await().untilAsserted(() -> assertThat(at().read("table")).hasSize(7));
        String command =
                "recover run --in-place --keep-later --topic table --at "
                        + from
                        + " --until "
                        + until;

        assertThat(at().done(command + " --dry-run").err()).contains("3 keys are written again");
        assertThat(at().done(command + " --yes").out()).contains("3 keys were written again");

        Map<String, String> table =
                Map.of("kept", "1", "lost", "1", "changed", "2", "again", "2", "new", "1");
        await().untilAsserted(
                        () -> assertThat(at().table("table", "read_committed")).isEqualTo(table));
        assertThat(at().done(command + " --yes").out()).contains("0 keys");
    }

    @Test
    void aKeyThatAClientWritesMeanwhileKeepsThatValue() throws Exception {
        int keys = 3_000;
        at().done("topic create raced --partitions 1 --config cleanup.policy=compact");
        at().put(
                        "raced",
                        IntStream.range(0, keys)
                                .mapToObj(key -> key + "=old")
                                .toArray(String[]::new));
        long cut = at().cut();
        at().put(
                        "raced",
                        IntStream.range(0, keys).mapToObj(String::valueOf).toArray(String[]::new));
        Map<String, String> expected = new HashMap<>();
        IntStream.range(0, keys).forEach(key -> expected.put(String.valueOf(key), "old"));

        CompletableFuture<Run> undo =
                CompletableFuture.supplyAsync(
                        () -> keepLater("raced", cut), Thread.ofPlatform()::start);
        try (var producer = at().producer(Map.of("linger.ms", "0"))) {
            for (int key = 0; !undo.isDone() && key < keys; key++) {
                producer.send(new ProducerRecord<>("raced", String.valueOf(key), "new")).get();
                expected.put(String.valueOf(key), "new");
            }
        }
        undo.get();

        await().untilAsserted(() ->
                assertThat(at().table("raced", "read_committed")).isEqualTo(expected));
        assertThat(at().table("raced", "read_uncommitted")).isEqualTo(expected);
    }

    @Test
    void optionsThatWouldChangeMoreAreRefused() {
        assertThat(at().refused("recover run --yes --keep-later --topic t --at now"))
                .contains("needs --in-place");
        assertThat(
                        at().refused(
                                        "recover run --yes --keep-later --in-place --with-groups --topic t --at now"))
                .contains("takes no --with-groups");
        assertThat(at().refused("recover run --yes --keep-later --cluster"))
                .contains("goes with --topic only");
        assertThat(
                        at().refused(
                                        "recover run --yes --keep-later --in-place --topic missing --at now"))
                .contains("no such topic: missing");
    }
}
