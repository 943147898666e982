// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.broker.feature.lag.LagRoutes;
import io.varve.broker.metadata.LinkChanges;
import io.varve.broker.security.CertificateAuthority.Issued;
import io.varve.broker.security.TestCertificates;
import io.varve.manifest.metadata.LinkRow;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a running broker shows of itself, and the page that explains it.
final class MetricsPageTest {
    private static final Path PAGE = Path.of("..", "docs", "metrics.md");
    private static final Pattern NAME_ON_PAGE = Pattern.compile("`(varve_[a-z_]+)`");
    private static final Pattern FAMILY =
            Pattern.compile("(?m)^# TYPE (varve_[a-z_]+) (?:gauge|counter|histogram|summary)$");

    @TempDir Path directory;

    @Test
    void everyMetricIsOnThePageAndTheOtherWayRoundAndTheyMove() throws Exception {
        TestCertificates certificates = new TestCertificates(directory.resolve("tls"));
        Issued own = certificates.broker();
        try (RunningBroker running =
                RunningBroker.start(
                        directory,
                        Map.of(
                                "archive.interval.ms",
                                "100",
                                "ssl.keystore.type",
                                "PEM",
                                "ssl.keystore.location",
                                certificates.pem("http.pem", own).toString(),
                                "object-store.price.gb-month",
                                "1000"))) {
            running.createTopic("t", Map.of());
            try (Admin admin = Admin.create(running.client())) {
                assertThatThrownBy(() -> admin.deleteTopics(List.of("a", "b")).all().get())
                        .hasCauseInstanceOf(UnknownTopicOrPartitionException.class);
            }
            subscribeToClients(running);
            use(running);
            commitAnOffset(running);
            addPausedLink(running);

            String metrics = scrape(running);
            assertThat(families(metrics)).isEqualTo(namesOnPage());
            assertThat(
                            value(
                                    metrics,
                                    "varve_certificate_expiry_timestamp_seconds{kind=\"own\",listener=\"HTTP\"}"))
                    .isEqualTo(
                            (double) own.certificate().getNotAfter().toInstant().getEpochSecond());
            assertThat(value(metrics, "varve_ready")).isEqualTo(1);
            assertThat(
                            value(
                                    metrics,
                                    "varve_request_errors_total{api=\"DeleteTopics\",code=\"UNKNOWN_TOPIC_OR_PARTITION\"}"))
                    .isEqualTo(2);
            assertThat(value(metrics, "varve_shard_leader{shard=\"1\"}")).isEqualTo(1);
            assertThat(value(metrics, "varve_shard_commit_seconds_count{shard=\"1\"}"))
                    .isPositive();
            assertThat(value(metrics, "varve_request_seconds_count{api=\"Produce\"}"))
                    .isEqualTo(10);
            assertThat(metrics)
                    .contains("varve_request_seconds_bucket{api=\"Fetch\",le=\"0.005\"}");
            assertThat(value(metrics, "varve_tier_read_bytes_total{tier=\"local\"}"))
                    .isGreaterThan(10_000);
            assertThat(value(metrics, "varve_hot_disk_bytes{shard=\"1\"}"))
                    .as("a file of the log")
                    .isGreaterThanOrEqualTo(1 << 20);
            assertThat(value(metrics, "varve_connections_accepted_total")).isPositive();
            assertThat(value(metrics, "varve_disk_usable_bytes")).isPositive();
            assertThat(value(metrics, "varve_bucket_requests_total{code=\"200\",op=\"put\"}"))
                    .isPositive();
            assertThat(value(metrics, "varve_bucket_request_seconds_count{op=\"put\"}"))
                    .isPositive();
            assertThat(value(metrics, "varve_bucket_request_rate_limit")).isEqualTo(1_000_000);
            assertThat(value(metrics, "varve_bucket_calls_waiting{priority=\"journal\"}")).isZero();
            Awaitility.await()
                    .untilAsserted(() -> {
                        String later = scrape(running);
                        assertThat(value(later, "varve_archive_lag_seconds{shard=\"1\"}")).isZero();
                        assertThat(value(later, "varve_bucket_sent_bytes_total"))
                                .as("the records are in a journal")
                                .isGreaterThan(10_000);
                        assertThat(value(later, "varve_bucket_stored_bytes")).isGreaterThan(10_000);
                        assertThat(value(later, "varve_bucket_cost_estimate_usd"))
                                .as("gb-month is 1000 dollars")
                                .isBetween(0.01, 1.0);
                        for (String job :
                                List.of("journaler", "checkpointer", "segmenter", "topics")) {
                            assertThat(lastSuccess(later, job, "1")).as(job).isPositive();
                        }
                        for (String job :
                                List.of("disk-pressure", "hot-retention-1", "generation-guard")) {
                            assertThat(lastSuccess(later, job, "")).as(job).isPositive();
                        }
                    });
        }
    }

    private static void subscribeToClients(RunningBroker running) throws Exception {
        try (Admin admin = Admin.create(running.client())) {
            ConfigResource all = new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "all");
            admin.incrementalAlterConfigs(
                            Map.of(
                                    all,
                                    List.of(
                                            set("metrics", "org.apache.kafka.producer."),
                                            set("match", "client_id=measured"),
                                            set("interval.ms", "100"))))
                    .all()
                    .get();
            assertThat(admin.describeConfigs(List.of(all)).all().get().get(all).get("metrics"))
                    .extracting(ConfigEntry::value, ConfigEntry::source)
                    .containsExactly(
                            "org.apache.kafka.producer.",
                            ConfigEntry.ConfigSource.DYNAMIC_CLIENT_METRICS_CONFIG);
        }
    }

    /// A request for the lag takes a sample, which the metrics then show.
    private static void commitAnOffset(RunningBroker running) throws Exception {
        try (Admin admin = Admin.create(running.client())) {
            admin.alterConsumerGroupOffsets(
                            "g", Map.of(new TopicPartition("t", 0), new OffsetAndMetadata(1)))
                    .all()
                    .get();
        }
        Awaitility.await().until(() -> get(running, LagRoutes.GROUPS).contains("\"records\":9"));
    }

    private static void addPausedLink(RunningBroker running) {
        var source =
                new LinkRow.Source(running.broker.kafka(), "other", Map.of(), Optional.empty());
        var options = new LinkRow.Options(List.of(), List.of(), false, false, Map.of());
        assertThat(
                        new LinkChanges(running.controller())
                                .create(new LinkRow("prod", source, options, true, false))
                                .join()
                                .isSuccess())
                .isTrue();
        Awaitility.await()
                .until(() -> scrape(running).contains("varve_link_paused{link=\"prod\"} 1.0"));
    }

    private static AlterConfigOp set(String name, String value) {
        return new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
    }

    private static void use(RunningBroker running) throws Exception {
        Map<String, Object> client = new HashMap<>(running.client());
        client.put("client.id", "measured");
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < 10; i++) {
                var _ = producer.send(new ProducerRecord<>("t", new byte[1_000])).get();
            }
            // One that closes before it was told what to send sends nothing.
            Awaitility.await()
                    .untilAsserted(() ->
                            assertThat(scrape(running))
                                    .as("what the producer sends of its own metrics")
                                    .containsPattern(
                                            "org_apache_kafka_producer_connection_creation_total"
                                                    + "\\{client_id=\"measured\"[^\n]* [1-9]"));
        }
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(
                        client, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(new TopicPartition("t", 0)));
            consumer.seekToBeginning(consumer.assignment());
            Awaitility.await().until(() -> consumer.poll(Duration.ofMillis(100)).count() > 0);
        }
    }

    private static double lastSuccess(String metrics, String job, String shard) {
        return value(
                metrics,
                "varve_job_last_success_timestamp_seconds{job=\""
                        + job
                        + "\",shard=\""
                        + shard
                        + "\"}");
    }

    private static double value(String metrics, String series) {
        return metrics.lines()
                .filter(line -> line.startsWith(series + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length() + 1)))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no such series: " + series));
    }

    /// A time's largest value is a gauge of its own there, and no metric of its own here.
    private static TreeSet<String> families(String metrics) {
        TreeSet<String> families = new TreeSet<>();
        for (Matcher type = FAMILY.matcher(metrics); type.find(); ) {
            families.add(type.group(1));
        }
        families.removeIf(name ->
                name.endsWith("_max") && families.contains(name.substring(0, name.length() - 4)));
        return families;
    }

    private static TreeSet<String> namesOnPage() throws Exception {
        TreeSet<String> names = new TreeSet<>();
        for (Matcher name = NAME_ON_PAGE.matcher(Files.readString(PAGE)); name.find(); ) {
            names.add(name.group(1));
        }
        return names;
    }

    private static String scrape(RunningBroker running) throws Exception {
        return get(running, "/metrics");
    }

    private static String get(RunningBroker running, String path) throws Exception {
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(
                            HttpRequest.newBuilder(
                                            URI.create("http://" + running.broker.http() + path))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }
}
