// SPDX-License-Identifier: Apache-2.0
package io.varve.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Records on their way through a link, from one broker in this process to another.
class LinkFollowTest {
    @TempDir static Path folder;

    private static TopicClients source;
    private static TopicClients here;

    @BeforeAll
    static void start() throws Exception {
        source = broker("source", Map.of("transaction.state.log.num.partitions", "1"));
        here = broker("here", Map.of());
    }

    private static TopicClients broker(String name, Map<String, String> settings) throws Exception {
        return new TopicClients(
                new OneBroker(folder.resolve(name), settings),
                folder.resolve(name).resolve("bucket"));
    }

    @AfterAll
    static void stop() {
        here.broker().close();
        source.broker().close();
    }

    private static WatchedLink link(String topic) {
        source.done("topic create " + topic + " --partitions 1");
        return WatchedLink.create(here, topic, source.broker().kafka());
    }

    @Test
    void committedRecordsAndGroupsArriveAndAPromotedTopicGoesOnAtTheNextOffset() throws Exception {
        WatchedLink link = link("orders");
        source.write("orders", "a");
        try (var producer = source.producer(Map.of("transactional.id", "orders"))) {
            producer.initTransactions();
            producer.beginTransaction();
            TopicClients.send(producer, "orders", "aborted");
            producer.abortTransaction();
            producer.beginTransaction();
            TopicClients.send(producer, "orders", "b");
            link.awaitEnd(4);
            assertThat(here.read("orders")).containsExactly("a@0");
            producer.commitTransaction();
        }
        source.commit("billing", "orders", 4);
        await().untilAsserted(() ->
                assertThat(metrics())
                        .contains(
                                "varve_link_lag_records{link=\"orders\"} 0.0",
                                "varve_link_lag_seconds{link=\"orders\"} 0.0"));

        link.done("promote --timeout 120");
        here.write("orders", "c");

        assertThat(here.read("orders")).containsExactly("a@0", "b@3", "c@5");
        assertThat(here.offsets("billing")).containsEntry("orders", 4L);
    }

    private static String metrics() throws Exception {
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(
                            HttpRequest.newBuilder(
                                            URI.create(
                                                    "http://" + here.broker().http() + "/metrics"))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }

    @Test
    void recordsThatExpireDuringAPauseAreNamedAlsoWhenTheCopyWasEmpty() throws Exception {
        WatchedLink link = link("short");
        link.done("pause");
        source.write("short", "lost");
        source.write("short", "kept");
        source.deleteRecords("short", 1);

        link.done("resume");

        link.awaitEnd(2);
        link.awaitProblem("records-expired", "topic=short, partition=0, offsets=0 to 0");
        assertThat(here.read("short")).containsExactly("kept@1");
    }

    @Test
    void recordsThatWereGoneBeforeTheLinkAreNoProblemAndKeepTheirOffsets() throws Exception {
        source.done("topic create old --partitions 1");
        source.write("old", "gone");
        source.deleteRecords("old", 1);

        WatchedLink link = WatchedLink.create(here, "old", source.broker().kafka());

        link.awaitEnd(1);
        assertThat(link.status().findValuesAsText("kind")).doesNotContain("records-expired");

        link.done("delete --yes");
        here.write("old", "own");
        assertThat(here.read("old")).containsExactly("own@1");
    }

    @Test
    void aLostMarkerStopsThePartitionUntilTheLossIsAccepted() throws Exception {
        WatchedLink link = link("torn");
        try (var producer = source.producer(Map.of("transactional.id", "torn"))) {
            loseAMarker(link, producer);
            link.awaitProblem("marker-lost", "--accept-loss");
            link.done("resume --accept-loss");
            link.awaitEnd(3);

            assertThat(link.done("promote --force").out())
                    .contains("open transactions are aborted");
        }
        here.write("torn", "own");
        assertThat(here.read("torn")).containsExactly("own@4");
    }

    @Test
    void aPurgeByStreamsIsANoteAndStopsNothing() throws Exception {
        WatchedLink link = link("app-repartition");
        try (var producer = source.producer(Map.of("transactional.id", "app"))) {
            loseAMarker(link, producer);
            link.awaitEnd(3);
            await().untilAsserted(() ->
                    assertThat(link.done("status").out())
                            .contains("as Kafka Streams does", "offsets=1"));
        }
    }

    /// The marker at offset 1 is deleted before it is copied. A transaction stays open after it.
    private static void loseAMarker(WatchedLink link, KafkaProducer<String, String> producer)
            throws Exception {
        producer.initTransactions();
        producer.beginTransaction();
        TopicClients.send(producer, link.name(), "undecided");
        link.awaitEnd(1);
        link.done("pause");
        producer.commitTransaction();
        producer.beginTransaction();
        TopicClients.send(producer, link.name(), "open");
        source.deleteRecords(link.name(), 2);
        link.done("resume");
    }

    @Test
    @Tag("long")
    void partitionsAndSettingsFollowAndADeletionOnlyIfAsked() throws Exception {
        WatchedLink backup = link("stays");
        source.done("topic create goes --partitions 1");
        WatchedLink mirror =
                WatchedLink.create(here, "goes", source.broker().kafka() + " --follow-deletes");
        source.write("stays", "a");
        source.done("topic add-partitions stays --partitions 3");
        source.done("topic alter stays --config retention.ms=999999999999");
        await().untilAsserted(() -> {
            JsonNode topic = here.json("topic-describe", "topic describe stays");
            assertThat(topic.get("partitions")).hasSize(3);
            assertThat(topic.at("/configs/retention.ms").asText()).isEqualTo("999999999999");
        });
        backup.awaitEnd(1);

        source.done("topic delete stays --yes");
        source.done("topic delete goes --yes");

        await().until(() -> mirror.status().get("topics").isEmpty());
        assertThat(here.done("topic list").out()).doesNotContain("goes");
        backup.awaitProblem("topic-deleted", "its records are still here");
        assertThat(here.read("stays")).containsExactly("a@0");
    }

    @Test
    void aRestoredClusterGoesOnFromItsRestoredEnd() throws Exception {
        source.done("topic create kept --partitions 1");
        source.write("kept", "archived");
        TopicClients lost = broker("lost", Map.of("archive.interval.ms", "60000"));
        try (var _ = lost.broker()) {
            WatchedLink link = WatchedLink.create(lost, "kept", source.broker().kafka());
            link.awaitEnd(1);
            lost.done("archive flush");
            source.write("kept", "unflushed");
            link.awaitEnd(2);
        }
        source.write("kept", "later");
        lost.done("recover run --cluster --yes --force");

        TopicClients next =
                broker("next", Map.of("archive.bucket", lost.bucket().toUri().toString()));
        try (var _ = next.broker()) {
            new WatchedLink(next, "kept").awaitEnd(3);
            assertThat(next.read("kept")).containsExactly("archived@0", "unflushed@1", "later@2");
        }
    }
}
