// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.durability;

import static io.varve.cli.shell.JsonShape.assertJsonShape;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.BucketSettings;
import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStores;
import io.varve.objectstore.ParallelReads;
import io.varve.objectstore.PutMode;
import io.varve.objectstore.RequestListener;
import io.varve.objectstore.ScriptedServer;
import io.varve.objectstore.StoreAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Goal: a cluster comes back after every object was deleted or overwritten with the brokers'
/// credentials. Method: three brokers under load on a MinIO of the test's own. Its settings, the
/// brokers' policy and the commands are taken from docs/protect-bucket.md. The restore goes back
/// `-Dattack.seconds` (60); `-Dattack.encrypted=true` encrypts the bucket first.
@Tag("long")
class EmptiedBucketIT {
    @RegisterExtension static final ScriptedServer MINIO = new ScriptedServer("minio");

    private static final Duration DISTANCE =
            Duration.ofSeconds(Integer.getInteger("attack.seconds", 60));
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final List<Integer> BROKERS = List.of(1, 2, 3);
    private static final int PARTITIONS = 3;
    private static final String BUCKET = "s3://kafka-archive/prod";
    private static final String FRESH = "s3://kafka-archive-2/prod";
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir Path folder;
    private final Map<String, String> owner = new HashMap<>();
    private final Map<String, String> brokers = new HashMap<>();
    private Instant whole = Instant.MIN;

    @BeforeEach
    void prepareAsDocumented() throws Exception {
        owner.putAll(MINIO.variables());
        owner.putAll(
                Map.of(
                        "AWS_ENDPOINT_URL",
                        MINIO.endpoint().toString(),
                        "AWS_DEFAULT_REGION",
                        "us-east-1",
                        "AWS_EC2_METADATA_DISABLED",
                        "true",
                        "AWS_CONFIG_FILE",
                        "/dev/null",
                        "AWS_SHARED_CREDENTIALS_FILE",
                        "/dev/null"));
        if (shell(owner, "command -v aws").exitCode() != 0) {
            System.out.println("SKIPPED: EmptiedBucketIT: no aws command here: pip install awscli");
            Assumptions.abort("no aws command");
        }
        for (String command : documented("sh", "aws s3api create-bucket").split("\n(?=aws)", -1)) {
            succeed(owner, command);
        }
        succeed(owner, "aws s3api create-bucket --bucket kafka-archive-2");
        JsonNode session =
                JSON.readTree(
                                succeed(
                                        owner,
                                        "aws sts assume-role --role-arn arn:aws:iam::123456789012:role/brokers --role-session-name brokers --policy '"
                                                + JSON.readTree(documented("json", "Statement"))
                                                + "'"))
                        .get("Credentials");
        if (Boolean.getBoolean("attack.encrypted")) {
            String key = folder.resolve("bucket.key").toString();
            succeed(
                    owner,
                    "varve bucket encrypt --yes --key-file '"
                            + key
                            + "' --bucket '"
                            + BUCKET
                            + "'");
            owner.put("VARVE_OBJECT_STORE_ENCRYPTION_KEY_FILE", key);
        }
        brokers.putAll(owner);
        brokers.putAll(
                Map.of(
                        "AWS_ACCESS_KEY_ID",
                        session.get("AccessKeyId").asText(),
                        "AWS_SECRET_ACCESS_KEY",
                        session.get("SecretAccessKey").asText(),
                        "AWS_SESSION_TOKEN",
                        session.get("SessionToken").asText()));
    }

    @Test
    void theClusterComesBackAsOfATimeBefore() throws Exception {
        String access = succeed(brokers, documented("sh", "verify-access") + " -o json");
        assertJsonShape("bucket-verify-access", access);
        JsonNode protection = JSON.readTree(access).get("protection");
        assertThat(protection.get("safeForSeconds").asLong())
                .as(access)
                .isEqualTo(Duration.ofDays(7).toSeconds());
        assertThat(protection.at("/credentialsMay/deleteVersions").asText()).isEqualTo("no");

        SeededRecords records = SeededRecords.of(100, 2_000);
        List<TopicPartition> orders =
                IntStream.range(0, PARTITIONS)
                        .mapToObj(partition -> new TopicPartition("orders", partition))
                        .toList();
        try (BrokerNodes cluster = BrokerNodes.in(folder, BROKERS.size())) {
            start(cluster, BUCKET, brokers);
            Cluster.createTopic(cluster.kafka(), "orders", PARTITIONS);
            Cluster.createTopic(cluster.kafka(), "payments", PARTITIONS);
            try (SeededProducer plain = new SeededProducer(cluster.kafka(), 0, records, orders);
                    SteadyTransactions steady =
                            new SteadyTransactions(cluster.kafka(), "payments", PARTITIONS)) {
                plain.start(200);
                Awaitility.await()
                        .atMost(LIMIT)
                        .until(() -> steady.commits() > 5 && plain.acknowledgedCount() > 200);
                Instant flushed = Instant.now();
                long flushedNs = System.nanoTime();
                Cluster.flush(cluster.kafka());
                Instant asOf = Instant.now().plusMillis(1);
                Awaitility.await().atMost(LIMIT).until(() -> Instant.now().isAfter(asOf));
                int commits = steady.commits();
                Awaitility.await()
                        .atMost(LIMIT.plus(DISTANCE))
                        .until(() ->
                                Instant.now().isAfter(asOf.plus(DISTANCE))
                                        && steady.commits() > commits + 5);
                requireProtectionInLogs(cluster);

                emptyTheBucket();
                cluster.kill();
                plain.giveUp();
                emptyTheBucket();
                requireVersionsStay();

                Instant restoredUntil = restore(asOf);
                assertThat(restoredUntil).isBetween(flushed.minusMillis(1), asOf);
                for (int id : BROKERS) {
                    Folders.deleteAll(cluster.node(id).data());
                }
                start(cluster, FRESH, owner);

                long lost =
                        ReadBack.of(cluster.kafka(), records, orders)
                                .requireNoLossBefore(
                                        plain,
                                        flushedNs
                                                + Duration.between(flushed, restoredUntil)
                                                        .toNanos());
                List<List<String>> payments =
                        CommittedHistory.read(cluster.kafka(), "payments", PARTITIONS);
                steady.checkRestored(payments, restoredUntil);
                assertThat(payments.getFirst().size())
                        .as("none from after as-of")
                        .isLessThanOrEqualTo(commits + 1);
                System.out.println(
                        "EmptiedBucketIT: cut "
                                + Duration.between(restoredUntil, asOf).toMillis()
                                + " ms before as-of, records="
                                + (plain.acknowledgedCount() - lost)
                                + ", transactions="
                                + payments.getFirst().size());
            }
            succeed(
                    owner,
                    "varve recover run --topic orders --as imported --yes --bootstrap "
                            + cluster.kafka()
                            + " --bucket '"
                            + BUCKET
                            + "?as-of="
                            + whole
                            + "'");
        }
    }

    private void start(BrokerNodes cluster, String bucket, Map<String, String> environment)
            throws IOException {
        for (int id : BROKERS) {
            BrokerNode node =
                    cluster.node(id)
                            .with("archive.bucket", atMinio(bucket))
                            .with("transaction.state.log.num.partitions", "3")
                            .with("archive.segment.age.ms", "3000")
                            .with("archive.delete.grace.ms", "2000");
            node.withEnvironment("AWS_SESSION_TOKEN", "");
            environment.forEach(node::withEnvironment);
        }
        cluster.start();
    }

    private static void requireProtectionInLogs(BrokerNodes cluster) {
        Awaitility.await()
                .atMost(LIMIT)
                .untilAsserted(() -> {
                    StringBuilder all = new StringBuilder();
                    for (int id : BROKERS) {
                        assertThat(cluster.node(id).log())
                                .contains("safe from these credentials for at least 7 days");
                        all.append(cluster.node(id).log());
                    }
                    assertThat(all)
                            .contains("locks checked")
                            .doesNotContain("locks are not extended");
                });
    }

    /// Overwrites every second object and deletes the others, with the brokers' credentials.
    private void emptyTheBucket() throws IOException {
        BucketSettings login =
                BucketSettings.of(
                        Map.of(
                                "s3.access-key", brokers.getOrDefault("AWS_ACCESS_KEY_ID", ""),
                                "s3.secret-key", brokers.getOrDefault("AWS_SECRET_ACCESS_KEY", ""),
                                "s3.session-token", brokers.getOrDefault("AWS_SESSION_TOKEN", "")));
        try (ObjectStore store =
                ObjectStores.openExisting(
                        atMinio(BUCKET), StoreAccess.of(login, RequestListener.NONE))) {
            ParallelReads.map(
                    8,
                    WholeObjects.list(store, ""),
                    object ->
                            object.key().hashCode() % 2 == 0
                                    ? store.put(
                                            object.key(),
                                            ObjectBody.of(new byte[100]),
                                            PutMode.OVERWRITE)
                                    : store.delete(List.of(object.key())));
        }
    }

    private void requireVersionsStay() throws Exception {
        String object =
                " --bucket kafka-archive --key prod/varve.json --version-id "
                        + succeed(
                                        owner,
                                        "aws s3api list-object-versions --bucket kafka-archive --prefix prod/varve.json --query 'Versions[-1].VersionId' --output text")
                                .strip();
        assertThat(shell(brokers, "aws s3api delete-object" + object).err())
                .contains("AccessDenied");
        assertThat(
                        shell(
                                        owner,
                                        "aws s3api delete-object --bypass-governance-retention"
                                                + object)
                                .err())
                .contains("WORM");
        assertThat(
                        shell(
                                        brokers,
                                        "aws s3api put-object-retention --retention Mode=COMPLIANCE,RetainUntilDate="
                                                + Instant.now()
                                                        .plus(Duration.ofDays(100))
                                                        .truncatedTo(ChronoUnit.SECONDS)
                                                + object)
                                .exitCode())
                .as("a lock beyond the policy's limit")
                .isNotZero();
        assertThat(
                        shell(owner, "varve recover plan --cluster --bucket '" + BUCKET + "'")
                                .exitCode())
                .as("the bucket at present")
                .isNotZero();
    }

    /// @return until when the restore is complete
    private Instant restore(Instant asOf) throws Exception {
        whole = asOf;
        String time =
                asOf.atZone(ZoneId.systemDefault()).format(DateTimeFormatter.ISO_OFFSET_DATE_TIME);
        Instant restoredUntil = Instant.MIN;
        for (String command :
                documented("sh", "varve bucket copy").replace("14:02", time).lines().toList()) {
            JsonNode answer =
                    JSON.readTree(succeed(owner, command.replaceAll(" +#.*", "") + " -o json"));
            if (command.contains("bucket copy")) {
                assertJsonShape("bucket-copy", answer.toString());
                assertThat(answer.get("warnings")).isEmpty();
                restoredUntil = Instant.parse(answer.get("restoredUntil").asText());
            }
        }
        return restoredUntil;
    }

    /// The block of the page that has this text.
    private static String documented(String language, String text) throws IOException {
        String page = Files.readString(Path.of("..", "docs", "protect-bucket.md"));
        return Pattern.compile("(?s)```" + language + "\n(.*?)\n```")
                .matcher(page)
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(text))
                .findFirst()
                .orElseThrow();
    }

    /// Adds the test's server to each bucket URL.
    private static String atMinio(String text) {
        return Pattern.compile("(s3://[\\w/-]+)(\\??)")
                .matcher(text)
                .replaceAll(url ->
                        url.group(1)
                                + "?endpoint="
                                + MINIO.endpoint()
                                + "&region=us-east-1"
                                + (url.group(2).isEmpty() ? "" : "&"));
    }

    private String succeed(Map<String, String> environment, String command) throws Exception {
        Ended ended = shell(environment, command);
        assertThat(ended.exitCode()).as(command + ": " + ended.out() + ended.err()).isZero();
        return ended.out();
    }

    private Ended shell(Map<String, String> environment, String command) throws Exception {
        Path out = Files.createTempFile(folder, "out-", ".txt");
        Path err = Files.createTempFile(folder, "err-", ".txt");
        List<String> line =
                new ArrayList<>(
                        List.of(
                                "sh",
                                "-c",
                                atMinio(command).replaceFirst("^varve ", "\"\\$@\" "),
                                "sh"));
        line.addAll(Program.command());
        return Program.awaitEnd(
                Program.start(line, environment, out.toFile(), err.toFile()), LIMIT, out, err);
    }
}
