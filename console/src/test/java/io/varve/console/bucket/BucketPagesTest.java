// SPDX-License-Identifier: Apache-2.0
package io.varve.console.bucket;

import static io.varve.console.bucket.Buckets.done;
import static io.varve.console.bucket.Buckets.fill;
import static io.varve.console.bucket.Buckets.segment;
import static io.varve.console.bucket.Buckets.usage;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.varve.broker.feature.archive.ArchiveRoutes;
import io.varve.console.site.Show;
import io.varve.console.testing.Caller;
import io.varve.console.testing.ConsoleBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The bucket's routes on one broker with users. Each test has topics of its own, and leaves the
/// bucket whole.
class BucketPagesTest {
    private static final String API = "/api/v1/bucket";

    @TempDir static Path folder;
    @AutoClose private static ConsoleBroker broker;
    private static Caller admin;
    private static Caller watcher;
    private static Path bucket;

    @BeforeAll
    static void start() throws Exception {
        broker = ConsoleBroker.secured(folder, Map.of("object-store.price.gb-month", "1000"));
        bucket = folder.resolve("bucket");
        admin = broker.as(ConsoleBroker.ADMIN);
        broker.addUser("watcher");
        broker.allow("watcher", AclOperation.DESCRIBE, ResourceType.CLUSTER, "kafka-cluster");
        broker.allow("watcher", AclOperation.DESCRIBE, ResourceType.TOPIC, "orders");
        watcher = broker.as("watcher");
        fill(broker, admin, "orders", 100);
        fill(broker, admin, "salaries", 10);
    }

    @Test
    void topicsHaveTheBytesOfTheirObjectsAndTheirPrice() throws Exception {
        JsonNode largest = usage(admin).at("/cost/topics/0");

        assertThat(largest.get("topic").asText()).isEqualTo("orders");
        assertThat(largest.get("bytes").asLong())
                .isGreaterThan(Files.size(segment(bucket, "orders")));
        assertThat(largest.get("monthlyUsd").asDouble())
                .isCloseTo(largest.get("bytes").asLong() * 1000.0 / (1 << 30), within(0.0001));
        assertThat(
                        admin.json(API + "/usage?search=SALA")
                                .at("/cost/topics")
                                .findValuesAsText("topic"))
                .containsExactly("salaries");
    }

    @Test
    @Tag("long")
    @Tag("every-run")
    void allPagesGiveTheSameFiguresForATopicThatOnlyJournalsHave() throws Exception {
        broker.createTopic("young", 1);
        broker.produce(List.of(new ProducerRecord<>("young", "x".repeat(300_000))));
        broker.admin().listConsumerGroupOffsets("makes-an-internal-topic").all().get();
        admin.post("/api/v1/archive/flush?segments=false", "");
        admin.post(API + "/usage", "");

        await().untilAsserted(() -> {
            long bytes =
                    admin.json("/api/v1/topics?search=young")
                            .at("/topics/0/figures/bucketBytes")
                            .asLong();
            assertThat(bytes).isGreaterThan(300_000);
            assertThat(admin.get("/bucket?search=young").body()).contains(Show.bytes(bytes));
        });
        assertThat(admin.get("/").body())
                .containsPattern(
                        "Topics</dt>\\s*<dd>\\s*"
                                + admin.json("/api/v1/topics").get("total")
                                + "\\s*<");
    }

    @Test
    void aFieldThatTakesATimeSaysThatItIsUtc() throws Exception {

        assertThat(admin.get("/topics/orders/trim").body()).contains("14:02 (UTC)");
    }

    @Test
    void aLostSegmentIsFoundPreviewedAndRepaired() throws Exception {
        fill(broker, admin, "lost", 5);
        Path segment = segment(bucket, "lost");
        Files.delete(segment);

        done(admin, API + "/audit?level=names");

        JsonNode finding = admin.json(API + "/audit").at("/audit/findings/0");
        assertThat(finding.get("key").asText()).isEqualTo(bucket.relativize(segment).toString());
        assertThat(finding.get("remedy").asText()).contains("repair");
        assertThat(admin.get("/metrics").body())
                .contains("varve_audit_findings{severity=\"lost\"} 1.0");
        assertThat(watcher.json(API + "/audit").at("/audit/hidden").asInt()).isEqualTo(1);
        assertThat(watcher.get("/bucket/audit").body())
                .contains("Not shown: 1 finding")
                .doesNotContain("topics/lost");

        assertThat(admin.post(API + "/repair", "").statusCode())
                .as("without a preview")
                .isEqualTo(409);
        JsonNode preview = done(admin, API + "/repair/preview?level=names&acceptLoss=true");
        assertThat(preview.at("/result/possible").asInt()).isEqualTo(1);
        String repair = API + "/repair?preview=" + preview.get("id").asText();
        assertThat(admin.post(repair, "").body()).contains("confirm=bucket");
        assertThat(segment.getParent().toFile().list()).isNullOrEmpty();

        assertThat(done(admin, repair + "&confirm=bucket").at("/result/done").asInt()).isEqualTo(1);

        assertThat(segment(bucket, "lost")).isNotEmptyFile();
        assertThat(admin.get("/metrics").body())
                .contains("varve_audit_findings{severity=\"lost\"} 0.0");
    }

    @Test
    void aPauseSaysWhatItCostsAndNamesNoHiddenTopic() throws Exception {
        assertThat(admin.post(API + "/pause?topics=orders,salaries", "").body())
                .contains("can cost data");
        await().until(() -> admin.json(API + "/archive").at("/paused/topics").size() == 2);
        usage(admin);

        assertThat(watcher.json(API + "/archive").get("paused").toString())
                .isEqualTo("{\"topics\":[\"orders\"],\"hidden\":1}");
        for (String path : List.of("/bucket", API + "/usage")) {
            assertThat(watcher.get(path).body()).contains("orders").doesNotContain("salaries");
        }
        assertThat(watcher.post(API + "/resume?topics=orders", "").statusCode()).isEqualTo(403);

        assertThat(admin.post(API + "/resume?all=true", "").statusCode()).isEqualTo(200);
        await().until(() -> admin.json(API + "/archive").at("/paused/topics").isEmpty());
    }

    @Test
    void wrongInputChangesNothing() throws Exception {
        assertThat(admin.post(API + "/pause", "").statusCode()).isEqualTo(400);
        assertThat(admin.post(API + "/pause?all=true&topics=orders", "").statusCode())
                .isEqualTo(400);
        assertThat(admin.post(API + "/pause?topics=orders,nowhere", "").statusCode())
                .isEqualTo(404);
        assertThat(admin.post(API + "/flush?topic=ordres", "").body())
                .contains("no such topic")
                .contains("orders");
        assertThat(admin.post(API + "/audit?level=all", "").body())
                .contains("names, indexes or bytes");

        assertThat(admin.json(API + "/archive").at("/paused/topics")).isEmpty();
    }

    @Test
    void lookingTakesDescribeAndWorkTakesAlterOnTheCluster() throws Exception {
        broker.addUser("reader");
        for (String path :
                List.of(
                        "/bucket",
                        "/bucket/audit",
                        "/bucket/repair",
                        API + "/archive",
                        API + "/usage",
                        API + "/audit",
                        ArchiveRoutes.AUDIT,
                        ArchiveRoutes.PAUSED)) {
            assertThat(broker.as("reader").get(path).body())
                    .as(path)
                    .contains("Describe on the cluster");
            assertThat(watcher.get(path).statusCode()).as(path).isEqualTo(200);
        }
        for (String action : List.of("/audit", "/repair/preview", "/repair", "/flush", "/usage")) {
            assertThat(watcher.post(API + action, "").body())
                    .as(action)
                    .contains("Alter on the cluster");
        }
    }

    @Test
    @Tag("long")
    void allBrokersShowAnAuditAlsoAfterARestart(@TempDir Path other) throws Exception {
        List<ConsoleBroker> three = ConsoleBroker.three(other.resolve("three"), Map.of());
        try {
            Caller first = three.getFirst().anonymous();
            fill(three.getFirst(), first, "orders", 10);
            String time =
                    done(first, API + "/audit?level=bytes")
                            .at("/result/summary/finishedAt")
                            .asText();
            for (ConsoleBroker each : three) {
                Caller caller = each.anonymous();
                assertThat(caller.json(API + "/audit").at("/audit/summary/finishedAt").asText())
                        .isEqualTo(time);
                await().until(() ->
                        caller.json(ArchiveRoutes.AUDIT)
                                .at("/audit/finishedAt")
                                .asText()
                                .equals(time));
                await().until(() ->
                        caller.json(API + "/archive")
                                .get("shards")
                                .valueStream()
                                .allMatch(shard -> shard.hasNonNull("lagMs")));
            }

            three.getLast().close();
            assertThat(first.get("/bucket").statusCode()).isEqualTo(200);
        } finally {
            three.forEach(ConsoleBroker::close);
        }
        try (ConsoleBroker alone = ConsoleBroker.start(other, Map.of())) {
            done(alone.anonymous(), API + "/audit");
        }
        try (ConsoleBroker again = ConsoleBroker.start(other, Map.of())) {
            await().until(() ->
                    again.anonymous()
                            .get("/metrics")
                            .body()
                            .contains("varve_audit_findings{severity=\"lost\"} 0.0"));
        }
    }
}
