// SPDX-License-Identifier: Apache-2.0
package io.varve.cli;

import static io.varve.cli.TopicClients.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A stretch of time is left out of topics for every kind of reader, and comes back by an undo.
@Tag("long")
class LeaveOutTest {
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

    private static Run leaveOut(String topics, long from, long until) {
        return at().done(
                        "recover leave-out --yes --topic "
                                + topics
                                + " --from "
                                + from
                                + " --until "
                                + until);
    }

    private static List<String> values(String topic) {
        return at().read(topic).stream()
                .map(record -> record.substring(0, record.indexOf('@')))
                .toList();
    }

    @Test
    void theOthersKeepTheirOffsetsInCopiesExportsAndRestores() throws Exception {
        at().done("topic create plain --partitions 1");
        at().write("plain", "a");
        long from = at().cut();
        at().write("plain", "bad", "worse");
        long until = at().cut();
        at().write("plain", "b");
        long before = at().cut();
        List<String> good = List.of("a@0", "b@3");
        List<String> all = List.of("a@0", "bad@1", "worse@2", "b@3");

        assertThat(
                        at().done(
                                        "recover leave-out --dry-run --topic plain --from "
                                                + from
                                                + " --until "
                                                + until)
                                .err())
                .contains("would: plain: 2 offsets");
        assertThat(at().read("plain")).isEqualTo(all);
        assertThat(leaveOut("plain", from, until).err()).contains("stay in the bucket");

        assertThat(at().read("plain")).isEqualTo(good);
        at().done("recover rehearse --level bytes");
        at().done("recover run --yes --topic plain --as borrowed");
        at().done("recover run --yes --topic plain --as copied --copy");
        at().done("recover run --yes --topic plain --as earlier --at " + before);
        assertThat(List.of(at().read("borrowed"), at().read("copied"), at().read("earlier")))
                .containsExactly(good, good, all);
        try (OneBroker other = new OneBroker(folder.resolve("other"), Map.of())) {
            TopicClients there = new TopicClients(other, cluster.bucket());
            Run export =
                    Run.of(
                            "export",
                            "--topic",
                            "plain",
                            "--bucket",
                            cluster.bucket().toUri().toString(),
                            "--to",
                            other.kafka());
            assertThat(export.exitCode()).as(export.err()).isZero();
            assertThat(there.read("plain")).containsExactly("a@0", "b@1");
            there.done("mount plain --as mounted --bucket " + cluster.bucket().toUri());
            assertThat(there.read("mounted")).isEqualTo(good);
        }

        String event = at().event("plain", "records-left-out");
        at().done("topic delete borrowed --yes");
        cluster.close();
        cluster.restore("");
        cluster.start();
        at().done("topic undelete borrowed");
        assertThat(List.of(at().read("plain"), at().read("borrowed"))).containsOnly(good);

        at().done("recover undo --yes " + event);
        assertThat(at().read("plain")).isEqualTo(all);
        assertThat(at().refused("recover undo --yes " + event)).contains("not left out any more");
    }

    @Test
    void aTransactionAtAnEdgeGoesOrStaysAsAWhole() throws Exception {
        List<String> topics = List.of("tx-a", "tx-b");
        topics.forEach(topic -> at().done("topic create " + topic + " --partitions 1"));
        long from;
        long until;
        try (var early = at().producer(Map.of("transactional.id", "early"));
                var aborting = at().producer(Map.of("transactional.id", "aborting"));
                var late = at().producer(Map.of("transactional.id", "late"))) {
            List.of(early, aborting, late)
                    .forEach(producer -> {
                        producer.initTransactions();
                        producer.beginTransaction();
                    });
            send(early, "tx-a", "early");
            send(aborting, "tx-a", "aborted");
            at().write("tx-a", "before");
            from = at().cut();
            send(early, "tx-b", "early");
            early.commitTransaction();
            aborting.abortTransaction();
            send(late, "tx-a", "late");
            at().write("tx-a", "bad");
            until = at().cut();
            send(late, "tx-b", "late");
            late.commitTransaction();
            aborting.beginTransaction();
            send(aborting, "tx-a", "after");
            aborting.commitTransaction();
        }
        await().untilAsserted(() ->
                assertThat(values("tx-a"))
                        .containsExactly("early", "before", "late", "bad", "after"));

        leaveOut("tx-*", from, until);

        assertThat(values("tx-a")).containsExactly("before", "late", "after");
        assertThat(values("tx-b")).containsExactly("late");
        // A restored broker has them in the bucket only.
        cluster.close();
        cluster.restore("");
        cluster.start();
        assertThat(values("tx-a")).containsExactly("before", "late", "after");
        at().done("recover verify");
        at().done("recover undo --yes " + at().event("tx-b", "records-left-out"));
        assertThat(values("tx-a")).containsExactly("early", "before", "late", "bad", "after");
    }

    @Test
    void aConsumerInsideAStretchAtTheEndGetsToTheEndAndGoesOn() {
        at().done("topic create tail --partitions 1");
        long from = at().cut();
        at().write("tail", "bad", "worse");
        leaveOut("tail", from, at().cut());
        TopicPartition partition = new TopicPartition("tail", 0);

        try (var consumer = at().consumer(Map.of())) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 1);
            assertThat(TopicClients.readToEnd(consumer, partition)).isEmpty();
            at().write("tail", "good");
            assertThat(TopicClients.readToEnd(consumer, partition)).containsExactly("good@2");
        }
    }

    @Test
    void keysGetTheValuesThatCompactionHasRemovedAndLoseThemByTheUndo() throws Exception {
        at().done(
                        "topic create table --partitions 1 --config cleanup.policy=compact --config min.cleanable.dirty.ratio=0.01");
        at().put("table", "spoiled=1", "deleted=1", "mended=1", "kept=1");
        long from = at().cut();
        at().put("table", "spoiled=bad", "deleted", "mended=bad", "made=bad");
        long until = at().cut();
        at().put("table", "mended=2");
        at().done("archive flush --segments");
        await().untilAsserted(() -> assertThat(at().read("table")).hasSize(5));
        Map<String, String> spoiled = at().table("table", "read_committed");

        assertThat(leaveOut("table", from, until).out()).contains("3 keys were written again");

        await().untilAsserted(() ->
                assertThat(at().table("table", "read_committed"))
                        .isEqualTo(
                                Map.of(
                                        "spoiled", "1", "deleted", "1", "mended", "2", "kept",
                                        "1")));
        at().done("recover undo --yes " + at().event("table", "records-left-out"));
        await().untilAsserted(
                        () -> assertThat(at().table("table", "read_committed")).isEqualTo(spoiled));
    }

    @Test
    void laterCompactionLetsNoLeftOutRecordReplaceAnOlderOne() {
        at().done("topic create becomes --partitions 1 --config min.cleanable.dirty.ratio=0.01");
        at().put("becomes", "key=good", "other=1", "other=2");
        long from = at().cut();
        at().put("becomes", "key=bad");
        leaveOut("becomes", from, at().cut());

        at().done("topic alter becomes --config cleanup.policy=compact");
        at().done("archive flush --segments");

        await().untilAsserted(
                        () -> assertThat(at().read("becomes")).containsExactly("good@0", "2@2"));
    }

    @Test
    void timesWithoutACutBetweenThemAreRefused() {
        at().done("topic create quiet --partitions 1");
        long cut = at().cut();

        assertThat(
                        at().refused(
                                        "recover leave-out --yes --topic quiet --from "
                                                + cut
                                                + " --until "
                                                + cut))
                .contains("no cut lies between");
        assertThat(at().refused("recover leave-out --yes --topic quiet --from " + cut))
                .contains("give --until TIME");
    }
}
