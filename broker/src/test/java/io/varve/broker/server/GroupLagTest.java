// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.varve.broker.feature.lag.LagRoutes;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The lag that a running broker measures, by its routes and metrics.
final class GroupLagTest {
    private static final long MINUTE_MS = 60_000;
    private static final long HOUR_MS = 60 * MINUTE_MS;

    @TempDir static Path directory;
    private static RunningBroker running;
    private static Admin admin;
    private static HttpClient http;

    @BeforeAll
    static void start() throws Exception {
        running =
                RunningBroker.start(
                        directory,
                        Map.of(
                                "archive.interval.ms",
                                "100",
                                "archive.segment.age.ms",
                                "1000",
                                "log.retention.check.interval.ms",
                                "500",
                                "offsets.topic.num.partitions",
                                "3",
                                "transaction.state.log.num.partitions",
                                "1"));
        admin = Admin.create(running.client());
        http = HttpClient.newHttpClient();
    }

    @AfterAll
    static void stop() {
        http.close();
        admin.close();
        running.close();
    }

    @Test
    void theOldestUnreadRecordGivesTheTimeAlsoInsideABatch() throws Exception {
        running.createTopic("hours", Map.of("retention.ms", String.valueOf(24 * HOUR_MS)));
        long nowMs = produceHourly("hours");
        commit("slow", "hours", 4);
        commit("done", "hours", 10);

        JsonNode lag = lag("slow");
        long passedMs = System.currentTimeMillis() - nowMs;
        assertThat(lag.path("records").asLong()).isEqualTo(6);
        assertThat(lag.path("timeMs").asLong()).isBetween(6 * HOUR_MS, 6 * HOUR_MS + passedMs);
        assertThat(lag.path("retentionLeftMs").asLong())
                .isBetween(18 * HOUR_MS - passedMs, 18 * HOUR_MS);
        assertThat(json("?topic=hours&sort=records").path("groups").findValuesAsText("group"))
                .containsExactly("slow", "done");
        assertThat(json("/topics?topics=hours").path("topics").get(0).path("records").asLong())
                .isEqualTo(6);
        assertThat(get("/metrics"))
                .contains(
                        "varve_group_lag_records{group=\"slow\"} 6.0",
                        "varve_group_lag_seconds{group=\"done\"} 0.0",
                        "varve_group_retention_left_seconds{group=\"done\"} +Inf");

        admin.deleteConsumerGroups(List.of("slow")).all().get();
        commit("done", "hours", 9);

        assertThat(json("?topic=hours").path("groups").findValuesAsText("records"))
                .containsExactly("1");
        assertThat(get("/metrics")).doesNotContain("group=\"slow\"");
    }

    @Test
    void recordsDeletedBeforeTheyWereReadAreMissed() throws Exception {
        running.createTopic("trimmed", Map.of());
        produceHourly("trimmed");
        commit("late", "trimmed", 2);
        admin.deleteRecords(
                        Map.of(new TopicPartition("trimmed", 0), RecordsToDelete.beforeOffset(5)))
                .all()
                .get();

        JsonNode lag = lag("late");

        assertThat(lag.path("missedRecords").asLong()).isEqualTo(3);
        assertThat(lag.path("retentionLeftMs").asText()).isEqualTo("0");
    }

    @Test
    void aMarkerAtTheEndIsNoUnreadRecord() throws Exception {
        running.createTopic("marked", Map.of());
        try (var producer = producer(Map.of("transactional.id", "t"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("marked", "v")).get();
            producer.commitTransaction();
        }
        commit("careful", "marked", 1);

        await().until(() -> lag("careful").path("records").asLong() == 1);
        assertThat(lag("careful").path("timeMs").asText()).isEqualTo("0");
        assertThat(lag("careful").path("retentionLeftMs").isNull()).isTrue();
    }

    @Test
    void anOldTransactionIsUnreadUntilItIsAborted() throws Exception {
        running.createTopic("aborted", Map.of());
        try (var producer = producer(Map.of("transactional.id", "a"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(
                            new ProducerRecord<>(
                                    "aborted",
                                    0,
                                    System.currentTimeMillis() - 3 * HOUR_MS,
                                    "k",
                                    "v"))
                    .get();
            commit("waiting", "aborted", 0);
            assertThat(lag("waiting").path("timeMs").asLong()).isGreaterThanOrEqualTo(3 * HOUR_MS);

            producer.abortTransaction();
        }

        await().untilAsserted(
                        () -> assertThat(lag("waiting").path("timeMs").asText()).isEqualTo("0"));
    }

    @Test
    @Tag("long")
    @Tag("every-run")
    void aRecordInTheBucketIsReadOnce() throws Exception {
        running.createTopic("cold", Map.of("local.retention.ms", "1"));
        long nowMs = produceHourly("cold");
        TopicPartition partition = new TopicPartition("cold", 0);
        await().until(() ->
                admin.listOffsets(Map.of(partition, OffsetSpec.earliestLocal()))
                                .partitionResult(partition)
                                .get()
                                .offset()
                        == 10);
        commit("far", "cold", 7);

        await().untilAsserted(() ->
                assertThat(lag("far").path("timeMs").asLong())
                        .isBetween(3 * HOUR_MS, 3 * HOUR_MS + System.currentTimeMillis() - nowMs));
        List<String> before = cacheCounts();
        assertThat(lag("far").path("timeMs").asLong()).isGreaterThanOrEqualTo(3 * HOUR_MS);

        assertThat(cacheCounts()).hasSize(2).isEqualTo(before);
    }

    private static List<String> cacheCounts() throws Exception {
        return get("/metrics")
                .lines()
                .filter(line -> line.matches("varve_cache_(hits|misses)_total .*"))
                .toList();
    }

    /// Ten records, of ten hours to one hour before the time that is returned.
    private static long produceHourly(String topic) throws Exception {
        long nowMs = System.currentTimeMillis();
        try (var producer = producer(Map.of("linger.ms", "10000"))) {
            for (int i = 0; i < 10; i++) {
                var _ =
                        producer.send(
                                new ProducerRecord<>(
                                        topic, 0, nowMs - (10 - i) * HOUR_MS, null, "v"));
            }
        }
        return nowMs;
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> more) {
        Map<String, Object> client = new HashMap<>(running.client());
        client.putAll(more);
        return new KafkaProducer<>(client, new StringSerializer(), new StringSerializer());
    }

    private static void commit(String group, String topic, long offset) throws Exception {
        admin.alterConsumerGroupOffsets(
                        group, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset)))
                .all()
                .get();
        await().until(() -> json("").path("coverage").path("partitions").size() == 3);
    }

    private static JsonNode lag(String group) throws Exception {
        return json("/detail?fresh=true&group=" + group).path("group").path("lag");
    }

    private static JsonNode json(String path) throws Exception {
        return new ObjectMapper().readTree(get(LagRoutes.GROUPS + path));
    }

    private static String get(String path) throws Exception {
        return http.send(
                        HttpRequest.newBuilder(URI.create("http://" + running.broker.http() + path))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
