// SPDX-License-Identifier: Apache-2.0
package io.varve.cli;

import static io.varve.cli.shell.JsonShape.assertJsonShape;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.varve.broker.feature.status.RetentionRoutes;
import io.varve.cli.server.LoadedConfig;
import io.varve.cli.shell.BrokerHttp;
import io.varve.cli.shell.FreePorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a restore makes of the brokers' settings, with real brokers and the commands.
class RestoredSettingsTest {
    private static final int RECORDS = 5;
    private static final Duration MONTH = Duration.ofDays(30);
    private static final Map<String, String> FOR_EVER = Map.of("log.retention.hours", "-1");

    @TempDir Path folder;

    private int canaries;

    @Test
    @Tag("long")
    @Tag("every-run")
    void aRestoredClusterKeepsItsRetentionAndAStricterFileDeletesNothingUnasked() throws Exception {
        try (OneBroker lost = start("lost", FOR_EVER)) {
            fill(lost, "orders", Map.of(), MONTH);
        }

        assertThat(restore().out()).contains("retention would delete nothing");
        try (OneBroker restored = start("second", Map.of())) {
            awaitRetention(restored);
            assertThat(logStart(restored, "orders")).isZero();
            assertThat(config(restored, "orders", "retention.ms")).isEqualTo("-1");
            ok(restored, "cluster health");
            ok(restored, "recover verify --bucket " + bucket());
        }

        Map<String, String> day = Map.of("log.retention.hours", "24");
        Path file =
                Files.writeString(
                        folder.resolve("day.properties"),
                        "node.id=1\nlog.dirs=/none\nlog.retention.hours=24\narchive.bucket="
                                + bucket());
        Run plan = run("recover plan --cluster -o json --bucket " + bucket() + " --config " + file);
        assertJsonShape("recover-plan", plan.out());
        JsonNode forecast = new ObjectMapper().readTree(plan.out()).at("/retention/topics/0");
        assertThat(forecast.path("offsets").asLong()).isEqualTo(RECORDS);
        assertThat(forecast.path("held").asBoolean()).isTrue();
        restore();
        try (OneBroker stricter = start("third", day)) {
            assertHeld(stricter, "orders");
            assertThat(run(stricter, "recover verify --bucket " + bucket()).out())
                    .contains("name=retention.ms, value=86400000, expected=-1");
        }
        try (OneBroker restarted = start("third", day)) {
            assertHeld(restarted, "orders");
            assertThat(run(restarted, "recover resume-retention").err())
                    .contains("not confirmed", "orders");
            assertThat(run(restarted, "recover resume-retention other --yes").exitCode())
                    .isEqualTo(2);

            assertJsonShape(
                    "recover-resume-retention",
                    ok(restarted, "recover resume-retention --yes -o json").out());

            await().until(() -> logStart(restarted, "orders") == RECORDS);
            ok(restarted, "cluster health");
        }
    }

    @Test
    @Tag("long")
    @Tag("every-run")
    void aBrokerThatJoinsLaterWithAnotherCleanupPolicyHoldsTheTopic() throws Exception {
        try (OneBroker lost = start("lost", Map.of())) {
            fill(lost, "orders", Map.of(), Duration.ZERO);
        }
        restore();
        String raft = "127.0.0.1:" + FreePorts.find(1).getFirst();

        try (OneBroker first =
                start("first", Map.of("raft.listener", raft, "cluster.seeds", "1@" + raft))) {
            ok(first, "cluster health");
            try (OneBroker late =
                    start(
                            "late",
                            Map.of(
                                    "node.id",
                                    "2",
                                    "cluster.seeds",
                                    "1@" + raft,
                                    "log.cleanup.policy",
                                    "compact"))) {
                assertThat(run(first, "cluster health").out())
                        .contains("topic=orders, cleanup.policy now compacts the topic");
                ok(first, "topic alter orders --config cleanup.policy=delete");
                assertThat(run(first, "cluster health").out()).doesNotContain("on hold");
                ok(first, "topic alter orders --config cleanup.policy=compact");

                var _ = new BrokerHttp(late.http()).post("/api/v1/topics/orders/retention/resume");

                assertThat(run(first, "cluster health").out()).doesNotContain("on hold");
                ok(first, "archive flush");
                assertThat(run("recover config --node-id 2 --bucket " + bucket()).out())
                        .contains("log.cleanup.policy=compact");
            }
        }
    }

    @Test
    void anImportedTopicKeepsItsDefaultsAndAnOverdueOneIsHeld() throws Exception {
        try (OneBroker source =
                start(
                        "source",
                        Map.of(
                                "log.retention.hours",
                                "-1",
                                "compression.type",
                                "lz4",
                                "log.retention.check.interval.ms",
                                "86400000"))) {
            fill(source, "orders", Map.of(), MONTH);
            fill(source, "overdue", Map.of("retention.ms", "86400000"), MONTH);
        }
        String other = folder.resolve("other").toUri().toString();

        try (OneBroker target = start("target", Map.of("archive.bucket", other))) {
            Run plan = run("recover plan --topic orders overdue -o json --bucket " + bucket());
            Run imported =
                    ok(target, "recover run --topic orders overdue --yes --bucket " + bucket());

            assertJsonShape("recover-plan-topic", plan.out());
            assertThat(plan.out()).containsOnlyOnce("h past retention.ms=86400000");
            assertThat(imported.err()).contains("overdue", "resume-retention");
            assertHeld(target, "overdue");
            assertThat(logStart(target, "orders")).isZero();
            assertThat(config(target, "orders", "retention.ms")).isEqualTo("-1");
            assertThat(config(target, "orders", "compression.type")).isEqualTo("lz4");

            ok(target, "topic delete overdue --yes");
            ok(target, "cluster health");
            ok(target, "topic undelete overdue");
            assertHeld(target, "overdue");
        }
    }

    @Test
    void theFileComesBackWithoutItsSecretsAndTheClusterNotWithoutItsAuthorizer() throws Exception {
        String jaas = "listener.name.sasl_plaintext.plain.sasl.jaas.config";
        String login =
                "org.apache.kafka.common.security.plain.PlainLoginModule required user_a=\"hush-1\";";
        String users = "User:ANONYMOUS;User:CN=J\u00fcrgen\\, #1;\nUser:007";
        try (OneBroker lost =
                start(
                        "lost",
                        Map.of(
                                "authorizer.class.name",
                                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                                "super.users",
                                users,
                                "listeners",
                                "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0",
                                "sasl.enabled.mechanisms",
                                "PLAIN",
                                jaas,
                                login,
                                "delegation.token.secret.key",
                                "hush-2"))) {
            ok(lost, "archive flush");
        }
        restore();

        assertThatThrownBy(() -> start("open", Map.of()).close())
                .hasMessageContainingAll(
                        "had an authorizer",
                        "varve recover config",
                        "recover.without.authorizer=true");
        assertJsonShape("recover-config", run("recover config -o json --bucket " + bucket()).out());
        String printed = run("recover config --bucket " + bucket()).out();
        assertThat(printed).contains("\n#" + jaas + "=\n", "\n#delegation.token.secret.key=\n");
        Path file =
                Files.writeString(
                        folder.resolve("broker.properties"),
                        printed.replace("#" + jaas + "=", jaas + "=" + login));
        assertThat(run("server check-config --config " + file).exitCode()).isZero();
        assertThat(LoadedConfig.ofFile(file).values().get("super.users").value()).isEqualTo(users);
        try (Stream<Path> objects = Files.walk(folder.resolve("bucket"))) {
            assertThat(objects.filter(Files::isRegularFile))
                    .allSatisfy(object ->
                            assertThat(Files.readString(object, StandardCharsets.ISO_8859_1))
                                    .doesNotContain("hush-"));
        }
        try (OneBroker open = start("allowed", Map.of("recover.without.authorizer", "true"))) {
            ok(open, "cluster health");
        }
    }

    private String bucket() {
        return folder.resolve("bucket").toUri().toString();
    }

    /// Returns when the metadata has the broker's settings and names all leaders.
    private OneBroker start(String name, Map<String, String> more) throws Exception {
        Map<String, String> settings =
                new HashMap<>(
                        Map.of(
                                "archive.bucket",
                                bucket(),
                                "log.retention.check.interval.ms",
                                "100"));
        settings.putAll(more);
        OneBroker broker = new OneBroker(folder.resolve(name), settings);
        await().until(() ->
                new BrokerHttp(broker.http())
                        .get(RetentionRoutes.PATH, RetentionRoutes.RetentionState.class)
                        .olderBrokers()
                        .isEmpty());
        await().until(() -> !run(broker, "cluster health").out().contains("has no leader"));
        return broker;
    }

    private Run restore() {
        Run run = run("recover run --cluster --yes --force --bucket " + bucket());
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run;
    }

    private void assertHeld(OneBroker broker, String topic) throws Exception {
        awaitRetention(broker);
        Run health = run(broker, "cluster health -o json");

        assertThat(logStart(broker, topic)).isZero();
        assertThat(health.exitCode()).isEqualTo(1);
        assertJsonShape("cluster-health", health.out());
        assertThat(health.out())
                .containsOnlyOnce("retention is on hold")
                .contains("resume-retention " + topic);
    }

    /// Returns when a whole round of retention has passed: it has emptied two new topics in turn.
    private void awaitRetention(OneBroker broker) throws Exception {
        for (int i = 0; i < 2; i++) {
            String canary = "canary-" + canaries++;
            fill(broker, canary, Map.of("retention.ms", "86400000"), MONTH);
            await().until(() -> logStart(broker, canary) == RECORDS);
        }
        ok(broker, "archive flush");
    }

    /// A new topic whose records have this age and are in a segment.
    private static void fill(
            OneBroker broker, String topic, Map<String, String> configs, Duration age)
            throws Exception {
        try (Admin admin = admin(broker);
                var producer =
                        new KafkaProducer<>(
                                Map.of("bootstrap.servers", broker.kafka()),
                                new StringSerializer(),
                                new StringSerializer())) {
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(configs)))
                    .all()
                    .get();
            for (int i = 0; i < RECORDS; i++) {
                producer.send(
                                new ProducerRecord<>(
                                        topic,
                                        0,
                                        System.currentTimeMillis() - age.toMillis(),
                                        "key",
                                        "value"))
                        .get();
            }
        }
        var _ =
                new BrokerHttp(broker.http())
                        .post("/api/v1/archive/flush?segments=true&topic=" + topic);
    }

    private static long logStart(OneBroker broker, String topic) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        try (Admin admin = admin(broker)) {
            return admin.listOffsets(Map.of(partition, OffsetSpec.earliest()))
                    .partitionResult(partition)
                    .get()
                    .offset();
        }
    }

    private static String config(OneBroker broker, String topic, String key) throws Exception {
        try (Admin admin = admin(broker)) {
            Map<ConfigResource, Config> configs =
                    admin.describeConfigs(
                                    List.of(new ConfigResource(ConfigResource.Type.TOPIC, topic)))
                            .all()
                            .get();
            return configs.values().iterator().next().get(key).value();
        }
    }

    private static Admin admin(OneBroker broker) {
        return Admin.create(Map.of("bootstrap.servers", broker.kafka()));
    }

    private static Run ok(OneBroker broker, String command) {
        Run run = run(broker, command);
        assertThat(run.exitCode()).as("%s: %s%s", command, run.out(), run.err()).isZero();
        return run;
    }

    private static Run run(OneBroker broker, String command) {
        return run(command + " --bootstrap " + broker.kafka());
    }

    private static Run run(String command) {
        return Run.of(command.split(" ", -1));
    }
}
