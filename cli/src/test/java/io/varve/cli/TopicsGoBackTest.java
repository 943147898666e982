// SPDX-License-Identifier: Apache-2.0
package io.varve.cli;

import static io.varve.cli.TopicClients.readToEnd;
import static io.varve.cli.TopicClients.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Mistakes in topics of a running cluster, undone by commands: one broker for all tests, each with
/// topics of its own.
class TopicsGoBackTest {
    @TempDir static Path folder;

    @SuppressWarnings("NullAway.Init")
    private static TopicClients at;

    @BeforeAll
    static void start() throws Exception {
        at =
                new TopicClients(
                        new OneBroker(
                                folder,
                                Map.of(
                                        "transaction.state.log.num.partitions",
                                        "1",
                                        "group.initial.rebalance.delay.ms",
                                        "0")),
                        folder.resolve("bucket"));
    }

    @AfterAll
    static void stop() {
        at.broker().close();
    }

    private static void create(String... topics) {
        Stream.of(topics).forEach(topic -> at.done("topic create " + topic + " --partitions 2"));
    }

    @Test
    void topicsGoBackInPlaceToOneCutWithTheirTransactionsAndGroups() throws Exception {
        create("shop-a", "shop-b");
        long cut;
        try (KafkaProducer<String, String> producer =
                at.producer(Map.of("transactional.id", "shop"))) {
            producer.initTransactions();
            for (String value : List.of("one", "aborted", "two")) {
                producer.beginTransaction();
                send(producer, "shop-a", value);
                send(producer, "shop-b", value);
                if (value.equals("aborted")) {
                    producer.abortTransaction();
                    at.done("archive flush --segments shop-a");
                } else {
                    producer.commitTransaction();
                }
            }
            producer.beginTransaction();
            send(producer, "shop-a", "open");
            at.commit("billing", "shop-a", 2);
            cut = at.cut();
            send(producer, "shop-b", "open");
            producer.commitTransaction();
        }
        at.write("shop-a", "garbage");
        at.deleteRecords("shop-b", 5);
        at.done("group delete billing --yes");
        at.done("topic alter shop-a --config retention.ms=77777777");
        at.done("archive flush");
        String back = " --topic shop-* --at " + cut + " --in-place --with-groups";

        JsonNode plan = at.json("recover-plan-topic", "recover plan" + back);
        assertThat(at.refused("recover run" + back))
                .contains("not confirmed", "DELETE the present shop-a.");
        JsonNode run = at.json("recover-run-topic", "recover run --yes" + back);

        assertThat(plan.at("/recommendedOffsetGap").asLong()).isEqualTo(1_000);
        assertThat(plan.at("/groups/0/offset").asLong()).isEqualTo(2);
        assertThat(run.at("/copied").asBoolean()).isFalse();
        assertThat(run.at("/cut/time")).isEqualTo(plan.at("/cut/time"));
        assertThat(at.read("shop-a"))
                .containsExactly("one@0", "two@4")
                .isEqualTo(at.read("shop-b"));
        assertThat(at.offsets("billing")).isEqualTo(Map.of("shop-a", 2L));
        assertThat(at.done("topic describe shop-a").out()).doesNotContain("77777777");
        at.done(
                "topic undelete shop-a."
                        + run.at("/topics/0/replacedTopicId").asText()
                        + " --as replaced");
        assertThat(at.read("replaced")).hasSize(4).last().asString().startsWith("garbage");
        at.done("audit --level bytes");
    }

    @Test
    void clientsThatWereAheadNoticeAndGroupsKeepTheirOffsetsUpToTheNewEnd() throws Exception {
        create("ahead");
        TopicPartition partition = new TopicPartition("ahead", 0);
        try (KafkaProducer<String, String> producer = at.producer(Map.of());
                KafkaConsumer<String, String> consumer =
                        at.consumer(Map.of("auto.offset.reset", "latest"))) {
            send(producer, "ahead", "a", "b");
            long cut = at.cut();
            send(producer, "ahead", "x", "y", "z");
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            assertThat(readToEnd(consumer, partition)).hasSize(5);
            at.commit("slow", "ahead", 1);
            at.commit("fast", "ahead", 5);

            at.done("recover run --yes --topic ahead --in-place --offset-gap 1000 --at " + cut);
            send(producer, "ahead", "c");

            assertThat(readToEnd(consumer, partition)).containsExactly("c@1002");
        }
        assertThat(at.read("ahead")).containsExactly("a@0", "b@1", "c@1002");
        assertThat(at.offsets("slow")).isEqualTo(Map.of("ahead", 1L));
        assertThat(at.offsets("fast")).isEqualTo(Map.of("ahead", 2L));
    }

    @Test
    void groupsGetTheirOffsetsWhetherTheyHaveMembersOrNot() throws Exception {
        create("gone-1", "gone-2", "other");
        at.write("gone-1", "a", "b");
        at.commit("idle", "gone-1", 1);
        at.commit("busy", "gone-1", 2);
        String undelete = "topic undelete gone-? --as {topic}-back --with-groups";
        try (KafkaConsumer<String, String> member = at.consumer(Map.of("group.id", "busy"))) {
            member.subscribe(List.of("other"));
            await().pollInSameThread()
                    .until(() ->
                            member.poll(Duration.ofMillis(20)).isEmpty()
                                    && !member.assignment().isEmpty());
            at.done("topic delete gone-1 --yes");
            at.done("topic delete gone-2 --yes");
            await().until(() -> at.offsets("busy").isEmpty());

            assertThat(at.json("topic-undelete", undelete).at("/topics")).hasSize(2);
        }

        assertThat(at.read("gone-1-back")).containsExactly("a@0", "b@1");
        assertThat(at.offsets("idle")).isEqualTo(Map.of("gone-1-back", 1L));
        assertThat(at.offsets("busy")).isEqualTo(Map.of("gone-1-back", 2L));
        assertThat(at.refused(undelete)).contains("already exists");
    }

    @Test
    void aSeekForwardIsAnEventAlsoInAGroupWithoutMembers() throws Exception {
        create("sought");
        at.write("sought", "a", "b", "c");
        at.done("consume sought -g reader --from earliest -n 1");
        at.commit("manual", "sought", 1);

        at.done("group seek reader --to latest --yes");
        at.done("group seek manual --to latest --yes");
        at.done("archive flush");

        Run list =
                Run.of(
                        "recover",
                        "list",
                        "--topic",
                        "sought",
                        "--bucket",
                        at.bucket().toUri().toString());
        assertThat(list.out())
                .containsPattern("group-reset .*reader.*1 -> 3")
                .containsPattern("group-reset .*manual.*1 -> 3");
    }

    @Test
    void refusalsSayWhatCanBeHadAndWriteNothing() throws Exception {
        create("keep-1", "keep-2");
        at.write("keep-1", "a");
        long cut = at.cut();
        List<String> holds = at.keys("holds/");
        Map<String, String> refusals =
                Map.of(
                        "--topic keep-1 --at " + cut,
                        "--as NEW",
                        "--topic keep-1 --in-place",
                        "would replace itself",
                        "--topic kept-* --as {topic}2",
                        "keep-1, keep-2",
                        "--topic keep-* --as new",
                        "{topic}",
                        "--topic keep-1 --as new/1",
                        "new/1",
                        "--topic keep-1 --as new --at 2020-01-01T00:00:00Z",
                        "can be restored",
                        "--topic keep-1 --as new --point nowhere",
                        "nowhere",
                        "--topic keep-1 --as __consumer_offsets --in-place",
                        "internal",
                        "--cluster --in-place",
                        "--topic only");

        refusals.forEach((options, remedy) ->
                assertThat(at.refused("recover run --yes " + options)).contains(remedy));

        assertThat(at.refused("topic undelete keep-1 --at " + cut)).contains("not deleted");
        assertThat(at.refused("topic undelete keep-*")).contains("no deleted topic matches");
        assertThat(at.keys("holds/")).isEqualTo(holds);
        assertThat(at.keys("topics/new/")).isEmpty();
    }
}
