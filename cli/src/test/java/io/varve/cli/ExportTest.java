// SPDX-License-Identifier: Apache-2.0
package io.varve.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.cli.durability.Sql;
import io.varve.cli.export.TopicReading;
import io.varve.cli.shell.JsonShape;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `varve export` from the bucket of one broker into another broker, which asks for TLS and a
/// login, and into Parquet files.
class ExportTest {
    @TempDir static Path folder;

    @SuppressWarnings("NullAway.Init")
    private static TopicClients source;

    @SuppressWarnings("NullAway.Init")
    private static OneBroker target;

    @SuppressWarnings("NullAway.Init")
    private static Admin admin;

    private static final Map<String, Object> CLIENT = new HashMap<>();

    @BeforeAll
    static void start() throws Exception {
        source =
                new TopicClients(
                        new OneBroker(
                                folder,
                                Map.of(
                                        "archive.interval.ms",
                                        "100",
                                        "transaction.state.log.num.partitions",
                                        "1")),
                        folder.resolve("bucket"));
        Path password = Files.writeString(folder.resolve("password"), "secret one\n");
        assertThat(
                        Run.of(
                                        "cert",
                                        "broker",
                                        "b",
                                        "--host",
                                        "127.0.0.1",
                                        "--folder",
                                        folder.resolve("certs").toString())
                                .exitCode())
                .isZero();
        assertThat(
                        Run.of(
                                        "user",
                                        "create",
                                        "admin",
                                        "--password-file",
                                        password.toString(),
                                        "--to-file",
                                        folder.resolve("users").toString())
                                .exitCode())
                .isZero();
        target =
                new OneBroker(
                        folder.resolve("target"),
                        Map.of(
                                "listeners",
                                "SASL_SSL://127.0.0.1:0",
                                "sasl.enabled.mechanisms",
                                "SCRAM-SHA-512",
                                "ssl.keystore.type",
                                "PEM",
                                "ssl.keystore.location",
                                folder.resolve("certs/b/keystore.pem").toString(),
                                "first.users.file",
                                folder.resolve("users").toString(),
                                "group.initial.rebalance.delay.ms",
                                "0"));
        CLIENT.putAll(
                Map.of(
                        "bootstrap.servers",
                        target.kafka(),
                        "security.protocol",
                        "SASL_SSL",
                        "sasl.mechanism",
                        "SCRAM-SHA-512",
                        "sasl.jaas.config",
                        "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"admin\" password=\"secret one\";",
                        "ssl.truststore.type",
                        "PEM",
                        "ssl.truststore.location",
                        folder.resolve("certs/b/ca.crt").toString()));
        // An application's file, as Windows saves it.
        Files.writeString(
                folder.resolve("to.properties"),
                CLIENT.entrySet().stream()
                        .map(each -> each.getKey() + " = " + each.getValue() + " \r\n")
                        .collect(
                                Collectors.joining(
                                        "",
                                        "\uFEFFgroup.id=app\r\ntransactional.id=app\r\nacks=0\r\n",
                                        "")));
        await().until(() ->
                Run.of(
                                        "user",
                                        "list",
                                        "--bootstrap",
                                        target.kafka(),
                                        "--command-config",
                                        folder.resolve("to.properties").toString())
                                .exitCode()
                        == 0);
        admin = Admin.create(CLIENT);
    }

    @AfterAll
    static void stop() {
        admin.close();
        target.close();
        source.broker().close();
    }

    private static Run export(int exitCode, String options) {
        String to =
                options.contains("--parquet")
                        ? ""
                        : " --to "
                                + target.kafka()
                                + " --to-config "
                                + folder.resolve("to.properties");
        Run run =
                Run.of(
                        ("export --bucket " + source.bucket().toUri() + to + " " + options)
                                .split(" ", -1));
        assertThat(run.exitCode()).as("%s%s", run.err(), run.out()).isEqualTo(exitCode);
        return run;
    }

    private static Map<Integer, List<String>> committed(String topic) {
        return TopicReading.contents(
                TopicReading.of(
                        Map.of("bootstrap.servers", source.broker().kafka()),
                        topic,
                        "read_committed"));
    }

    private static Map<Integer, List<String>> exported(String topic) {
        return TopicReading.contents(TopicReading.of(CLIENT, topic, "read_uncommitted"));
    }

    private static List<String> values(String topic) {
        return exported(topic).getOrDefault(0, List.of()).stream()
                .map(content -> content.split("'", -1)[1])
                .toList();
    }

    private static Map<String, String> settings(String topic) throws Exception {
        return admin
                .describeConfigs(List.of(new ConfigResource(ConfigResource.Type.TOPIC, topic)))
                .all()
                .get()
                .values()
                .stream()
                .flatMap(config -> config.entries().stream())
                .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
    }

    private static List<Long> offsets(String group) throws Exception {
        return admin
                .listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get()
                .values()
                .stream()
                .map(OffsetAndMetadata::offset)
                .toList();
    }

    @Test
    void recordsAndSettingsArriveAsTheyWere() throws Exception {
        source.done(
                "topic create odd --partitions 3 --config retention.ms=-1 --config max.message.bytes=50000 --config restore.window.ms=7200000 --config message.timestamp.after.max.ms="
                        + Long.MAX_VALUE);
        source.done(
                "topic create odd-stamped --partitions 1 --config message.timestamp.type=LogAppendTime --config cleanup.policy=compact");
        source.done("topic create odd-empty --partitions 2");
        List<Header> headers =
                List.of(
                        new RecordHeader("h", null),
                        new RecordHeader("h", new byte[0]),
                        new RecordHeader("", "x".getBytes(UTF_8)));
        try (var producer =
                source.producer(
                        Map.of("compression.type", "zstd", "max.request.size", 4_000_000))) {
            producer.send(new ProducerRecord<>("odd", 0, 1L, "k", null, headers)).get();
            producer.send(new ProducerRecord<>("odd", 0, Long.MAX_VALUE - 1, null, "")).get();
            producer.send(new ProducerRecord<>("odd", 2, 1_000L, "", "v".repeat(2_000_000))).get();
        }
        source.write("odd-stamped", "a", "b");
        source.done(
                "topic alter odd --config max.message.bytes=100 --config message.timestamp.after.max.ms=1000");
        source.cut();

        String out = export(0, "--topic odd* -o json").out();

        JsonShape.assertJsonShape("export", out);
        assertThat(out).contains("setting is left out: topic=odd, restore.window.ms=7200000");
        for (String topic : List.of("odd", "odd-stamped", "odd-empty")) {
            assertThat(exported(topic)).isEqualTo(committed(topic));
        }
        assertThat(settings("odd"))
                .isEqualTo(
                        Map.of(
                                "retention.ms",
                                "-1",
                                "max.message.bytes",
                                "100",
                                "message.timestamp.after.max.ms",
                                "1000"));
        assertThat(settings("odd-stamped"))
                .isEqualTo(
                        Map.of(
                                "message.timestamp.type",
                                "LogAppendTime",
                                "cleanup.policy",
                                "compact"));
        assertThat(settings("odd-empty")).isEmpty();

        export(0, "--topic odd odd-empty --parquet " + folder.resolve("out"));
        try (Sql sql = new Sql(folder)) {
            assertThat(
                            sql.rows(
                                    """
                                    SELECT concat_ws('|', topic, partition, "offset", coalesce(epoch_ms(timestamp), -1), timestamp_ms, coalesce(decode(key), 'null'),
                                        coalesce(octet_length(value), -1), list_transform(headers, h -> h.key || '=' || coalesce(decode(h.value), 'null'))::TEXT) AS row
                                    FROM 'out/*.parquet' ORDER BY 1\
                                    """))
                    .extracting(row -> row.get("row"))
                    .containsExactly(
                            "odd|0|0|1|1|k|-1|['h=null', 'h=', '=x']",
                            "odd|0|1|-1|9223372036854775806|null|0|[]",
                            "odd|2|0|1000|1000||2000000|[]");
            assertThat(sql.example(Path.of("../docs/export.md"), "newest value")).hasSize(1);
        }
    }

    @Test
    void everyLegalNameGivesFilesThatReadersTake() throws Exception {
        List<String> topics = List.of("_private", ".dot", "n".repeat(249));
        for (String topic : topics) {
            source.done("topic create " + topic + " --partitions 1");
            try (var producer = source.producer(Map.of("compression.type", "zstd"))) {
                TopicClients.send(producer, topic, "a", "b");
            }
        }
        source.done("archive flush");
        String options =
                "--topic " + String.join(" ", topics) + " --parquet " + folder.resolve("names");

        export(0, options);
        export(0, options);

        try (Sql sql = new Sql(folder)) {
            assertThat(sql.rows("SELECT topic FROM 'names/[!_.]*.parquet' WHERE \"offset\" = 1"))
                    .extracting(row -> row.get("topic"))
                    .containsExactlyInAnyOrderElementsOf(topics);
        }
    }

    @Test
    void onlyCommittedRecordsArriveAndGroupsGoOnWhereTheyWere() throws Exception {
        source.done("topic create paid --partitions 1");
        source.write("paid", "gone", "a");
        try (var producer = source.producer(Map.of("transactional.id", "paid"))) {
            producer.initTransactions();
            producer.beginTransaction();
            TopicClients.send(producer, "paid", "aborted", "aborted");
            source.done("archive flush --segments");
            producer.abortTransaction();
            producer.beginTransaction();
            TopicClients.send(producer, "paid", "b");
            producer.commitTransaction();
            producer.beginTransaction();
            TopicClients.send(producer, "paid", "open");
            source.done("archive flush --segments");
            source.write("paid", "c");
            for (int offset = 0; offset <= 9; offset++) {
                source.commit("paid-" + offset, "paid", offset);
            }
            source.deleteRecords("paid", 1);
            source.cut();

            assertThat(export(0, "--topic paid").out())
                    .contains("open transactions are left out: topic=paid, transactions=1");
            producer.commitTransaction();
        }

        assertThat(values("paid")).containsExactly("a", "b", "c");
        List<Long> translated = new ArrayList<>();
        for (int offset = 0; offset <= 9; offset++) {
            translated.addAll(offsets("paid-" + offset));
        }
        assertThat(translated).containsExactly(0L, 0L, 1L, 1L, 1L, 1L, 2L, 2L, 2L, 3L);
    }

    /// Damage in the second segment stops the first run in the middle.
    @Test
    @Tag("long")
    @Tag("every-run")
    void aRepeatFinishesTheFirstCutAlthoughTheBucketHasGoneOn() throws Exception {
        source.done("topic create half --partitions 1 --config max.message.bytes=100");
        for (String value : List.of("a", "b", "c")) {
            source.write("half", value);
        }
        source.done("archive flush --segments");
        source.write("half", "damaged");
        source.done("archive flush --segments");
        source.commit("half", "half", 2);
        source.cut();
        Path segment =
                source.bucket()
                        .resolve(
                                source.keys("topics/half/").stream()
                                        .filter(key -> key.contains("/segments/"))
                                        .toList()
                                        .getLast());
        byte[] whole = Files.readAllBytes(segment);
        Files.write(
                segment,
                new String(whole, StandardCharsets.ISO_8859_1)
                        .replace("damaged", "DAMAGED")
                        .getBytes(StandardCharsets.ISO_8859_1));
        String parquet = "--topic half --parquet " + folder.resolve("half");

        assertThat(export(2, "--topic half").err())
                .contains("records cannot be read", "--accept-loss");
        export(2, parquet);
        assertThat(values("half")).containsExactly("a", "b");
        for (int run = 0; run < 2; run++) {
            assertThat(export(1, parquet + "-rest --accept-loss").out())
                    .contains("lost: offsets [3, 4)", "NOT complete");
        }
        Files.write(segment, whole);
        source.write("half", "later");
        source.commit("half", "half", 5);
        source.deleteRecords("half", 4);
        long laterMs = source.cut();

        assertThat(export(2, "--topic half --at " + laterMs).err()).contains("another moment");
        assertThat(export(0, "--topic half").out()).contains("the bucket has gone on");
        export(0, "--topic half");
        export(0, parquet);
        export(0, parquet);

        assertThat(values("half")).containsExactly("a", "b", "c", "damaged");
        assertThat(offsets("half")).containsExactly(2L);
        try (Sql sql = new Sql(folder)) {
            assertThat(sql.rows("SELECT decode(value) v FROM 'half/*.parquet' ORDER BY \"offset\""))
                    .extracting(row -> row.get("v"))
                    .containsExactly("a", "b", "c", "damaged");
        }
    }

    @Test
    void aTopicWithForeignRecordsIsRefusedBeforeAnythingChanges() throws Exception {
        source.done("topic create taken --partitions 1");
        source.done("topic create free --partitions 1");
        source.cut();
        admin.createTopics(List.of(new NewTopic("taken", 1, (short) 1))).all().get();
        try (var producer =
                new KafkaProducer<>(CLIENT, new StringSerializer(), new StringSerializer())) {
            TopicClients.send(producer, "taken", "foreign");
        }

        assertThat(export(2, "--topic free taken").err())
                .contains("records that no export wrote: topic=taken");

        assertThat(admin.listTopics().names().get()).doesNotContain("free");
        assertThat(settings("taken")).isEmpty();
        assertThat(export(2, "--topic __consumer_offsets,nothing").err()).contains("no such topic");
        Files.writeString(
                Files.createDirectory(folder.resolve("used")).resolve("other.parquet"), "");
        assertThat(export(2, "--topic free --parquet " + folder.resolve("used")).err())
                .contains("not of this export");
    }

    @Test
    void anActiveGroupAndARetentionThatWouldDeleteWaitForTheOperator() throws Exception {
        source.done("topic create old --partitions 1 --config retention.ms=-1");
        try (var producer = source.producer(Map.of())) {
            producer.send(new ProducerRecord<>("old", 0, 1_000L, "a", "a")).get();
        }
        source.commit("busy", "old", 1);
        long beforeMs = source.cut();
        source.write("old", "later");
        source.cut();
        admin.createTopics(
                        List.of(
                                new NewTopic("old", 1, (short) 1)
                                        .configs(Map.of("retention.ms", "60000"))))
                .all()
                .get();
        Map<String, Object> member = new HashMap<>(CLIENT);
        member.putAll(Map.of("group.id", "busy", "enable.auto.commit", "false"));
        String options = "--topic old --at " + beforeMs;
        try (var consumer =
                new KafkaConsumer<>(member, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("old"));
            await().pollInSameThread()
                    .until(() ->
                            consumer.poll(Duration.ofMillis(50)).isEmpty()
                                    && !consumer.assignment().isEmpty());

            assertThat(export(1, options).out())
                    .contains("group=busy", "is active at the target", "retention is off");
        }
        assertThat(offsets("busy")).isEmpty();
        assertThat(settings("old")).containsEntry("retention.ms", "-1");
        assertThat(values("old")).containsExactly("a");

        admin.alterConsumerGroupOffsets(
                        "busy", Map.of(new TopicPartition("old", 0), new OffsetAndMetadata(7)))
                .all()
                .get();
        for (int run = 0; run < 2; run++) {
            assertThat(export(1, options).out()).contains("has higher offsets at the target");
        }
        admin.deleteConsumerGroups(List.of("busy")).all().get();

        export(0, options + " --apply-retention");

        assertThat(offsets("busy")).containsExactly(1L);
        assertThat(settings("old")).containsEntry("retention.ms", "60000");
    }
}
