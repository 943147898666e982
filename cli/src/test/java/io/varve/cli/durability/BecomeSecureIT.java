// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.durability;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.cli.Run;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Goal: the steps of docs/secure-running-cluster.md make a running plain cluster a safe one, and
/// no client sees an error that it does not retry. Method: three brokers as processes and Kafka's
/// clients; at the end all brokers are killed under load, and restored with the key.
@Tag("long")
class BecomeSecureIT {
    private static final List<Integer> BROKERS = List.of(1, 2, 3);
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String OLD = "old";
    private static final String MOVED = "app-moved";
    private static final String LAST = "app-last";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private BrokerNodes cluster;
    private String plainAddresses;
    private final List<String> secureAddresses = new ArrayList<>();
    private final List<PatientClients> clients = new ArrayList<>();
    private final long beganNs = System.nanoTime();

    /// The options with which commands reach the cluster.
    private List<String> operator;

    @AfterEach
    void stop() {
        clients.forEach(PatientClients::close);
        cluster.close();
    }

    @Test
    void aPlainClusterBecomesSecureUnderLoad() throws Exception {
        startPlain();
        PatientClients old = load(OLD, Map.of("bootstrap.servers", plainAddresses));
        prepare();

        roll("step 1", this::offerSecurity, old);
        for (int id : BROKERS) {
            assertThat(cluster.node(id).log())
                    .contains("still accepts plaintext", "not encrypted yet");
        }
        assertThat(metric("varve_peer_plaintext_connections")).isPositive();
        assertThat(filesWithRecords()).isNotEmpty();
        grantRights();
        PatientClients moved = load(MOVED, login("app"));
        say(bucket("bucket", "encrypt", "--yes").out().strip());
        assertThat(metric("varve_bucket_encryption_stage")).isEqualTo(3 * BROKERS.size());

        roll("step 2", id -> cluster.node(id).with("raft.tls.mode", "prefer"), old, moved);
        assertThat(metric("varve_peer_plaintext_connections")).isZero();
        old.finish();
        operator = List.of("--bootstrap", secure(), "--command-config", adminFile().toString());

        roll("step 3", this::requireSecurity, moved);
        assertThat(metric("varve_peer_plaintext_allowed")).isZero();
        moved.finish();
        say(old + "; " + moved);

        PatientClients last = killUnderLoad();
        assertThat(filesWithRecords()).isEmpty();
        restore();
        checkRestored(old, moved, last);
    }

    private void startPlain() throws Exception {
        cluster = BrokerNodes.in(folder, BROKERS.size());
        for (int id : BROKERS) {
            secureAddresses.add("127.0.0.1:" + Program.freePort());
            cluster.node(id)
                    .with("min.insync.replicas", "2")
                    .with("transaction.state.log.num.partitions", "3")
                    .with("group.initial.rebalance.delay.ms", "0")
                    .with("archive.segment.age.ms", "10000")
                    .with("archive.delete.grace.ms", "2000");
        }
        plainAddresses = cluster.start().kafka();
        operator = List.of("--bootstrap", plainAddresses);
        for (String name : List.of(OLD, MOVED, LAST)) {
            for (String topic : PatientClients.topics(name)) {
                Cluster.createTopic(plainAddresses, topic, PatientClients.PARTITIONS);
            }
        }
    }

    private PatientClients load(String name, Map<String, Object> access) {
        clients.add(new PatientClients(name, access));
        clients.getLast().awaitProgress();
        return clients.getLast();
    }

    /// Certificates, users and the bucket's key.
    private void prepare() throws IOException {
        String authority = folder.resolve("certs").toString();
        for (int id : BROKERS) {
            succeed(
                    List.of(
                            "cert",
                            "broker",
                            "broker-" + id,
                            "--host",
                            "127.0.0.1",
                            "--folder",
                            authority),
                    List.of());
        }
        for (String user : List.of("admin", "app")) {
            Path password = Files.writeString(folder.resolve(user + ".password"), password(user));
            succeed(
                    List.of("user", "create", user, "--password-file", password.toString()),
                    operator);
        }
        Properties admin = new Properties();
        admin.putAll(login("admin"));
        try (Writer file = Files.newBufferedWriter(adminFile())) {
            admin.store(file, null);
        }
        bucket("bucket", "encrypt", "--prepare", "--yes");
    }

    private void offerSecurity(int id) {
        BrokerNode node = cluster.node(id);
        node.with("raft.tls.dir", certificates(id).toString())
                .with("raft.tls.mode", "allow")
                .with("listeners", "PLAINTEXT://" + node.kafka() + "," + secureListener(id))
                .with("sasl.enabled.mechanisms", "SCRAM-SHA-512")
                .with("ssl.keystore.type", "PEM")
                .with("ssl.keystore.location", certificates(id).resolve("keystore.pem").toString())
                .with(
                        "authorizer.class.name",
                        "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
                .with("super.users", "User:admin;User:ANONYMOUS")
                .with("object-store.encryption-key-file", keyFile().toString());
    }

    private void requireSecurity(int id) {
        cluster.node(id)
                .with("raft.tls.mode", "require")
                .with("listeners", secureListener(id))
                .with("super.users", "User:admin");
    }

    private void grantRights() throws Exception {
        AccessControlEntry all =
                new AccessControlEntry("User:app", "*", AclOperation.ALL, AclPermissionType.ALLOW);
        try (Admin admin = Admin.create(login("admin"))) {
            admin.createAcls(
                            Stream.of(
                                            ResourceType.TOPIC,
                                            ResourceType.GROUP,
                                            ResourceType.TRANSACTIONAL_ID)
                                    .map(type ->
                                            new ResourcePattern(type, "app-", PatternType.PREFIXED))
                                    .map(pattern -> new AclBinding(pattern, all))
                                    .toList())
                    .all()
                    .get();
        }
    }

    /// Restarts each broker with a change, and waits for the cluster's health before the next.
    private void roll(String step, IntConsumer change, PatientClients... running) throws Exception {
        for (int id : BROKERS) {
            assertThat(cluster.node(id).stop()).isZero();
            change.accept(id);
            cluster.node(id).start();
            Awaitility.await()
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(500))
                    .atMost(LIMIT)
                    .untilAsserted(() -> succeed(List.of("cluster", "health"), operator));
            Stream.of(running).forEach(PatientClients::awaitProgress);
        }
        say(step + " is done");
    }

    /// Kills all brokers without a flush, when a restore would have some of the newest records.
    private PatientClients killUnderLoad() throws Exception {
        PatientClients last = load(LAST, login("app"));
        Instant acknowledged = Instant.now();
        Awaitility.await()
                .pollInterval(Duration.ofSeconds(1))
                .atMost(LIMIT)
                .until(() -> restoredUntil().isAfter(acknowledged));
        last.awaitProgress();
        cluster.kill();
        last.close();
        return last;
    }

    private Instant restoredUntil() throws Exception {
        return Instant.parse(
                Cluster.json(
                                "recover",
                                "plan",
                                "--cluster",
                                "-o",
                                "json",
                                "--bucket",
                                cluster.bucketUrl(),
                                "--key-file",
                                keyFile().toString())
                        .path("restoredUntil")
                        .asText());
    }

    private void restore() throws Exception {
        for (int id : BROKERS) {
            Folders.deleteAll(cluster.node(id).data());
        }
        assertThat(Run.of("recover", "plan", "--cluster", "--bucket", cluster.bucketUrl()).err())
                .contains("no key is given");
        bucket("recover", "run", "--cluster", "--yes", "--force");
        bucket("audit");
        cluster.start();
        say("restored");
    }

    private void checkRestored(PatientClients old, PatientClients moved, PatientClients last) {
        Map.of(OLD, old, MOVED, moved)
                .forEach((name, finished) -> {
                    for (String topic : PatientClients.topics(name)) {
                        assertThat(read("admin", topic))
                                .as(topic)
                                .containsOnly(finished.expected(topic));
                    }
                });
        for (String topic : PatientClients.topics(LAST)) {
            List<List<String>> partitions = read("app", topic);
            for (List<String> values : partitions) {
                assertThat(values)
                        .as(topic)
                        .isNotEmpty()
                        .isEqualTo(last.expected(topic).subList(0, values.size()));
            }
            if (topic.endsWith("orders")) {
                assertThat(partitions).as("whole transactions").containsOnly(partitions.getFirst());
            }
        }
    }

    private List<List<String>> read(String user, String topic) {
        return CommittedHistory.read(login(user), topic, PatientClients.PARTITIONS);
    }

    private List<Path> filesWithRecords() throws IOException {
        List<Path> found = new ArrayList<>();
        Files.walkFileTree(
                cluster.node(1).bucket(),
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                            throws IOException {
                        try {
                            if (Files.readString(file, ISO_8859_1).contains(PatientClients.MARK)) {
                                found.add(file);
                            }
                        } catch (NoSuchFileException e) {
                            return visitFileFailed(file, e);
                        }
                        return FileVisitResult.CONTINUE;
                    }

                    // Running brokers delete files.
                    @Override
                    public FileVisitResult visitFileFailed(Path file, IOException error)
                            throws IOException {
                        if (error instanceof NoSuchFileException) {
                            return FileVisitResult.CONTINUE;
                        }
                        throw error;
                    }
                });
        return found;
    }

    private double metric(String name) throws Exception {
        double sum = 0;
        for (int id : BROKERS) {
            sum += cluster.node(id).metric(name);
        }
        return sum;
    }

    private Run bucket(String... command) {
        return succeed(
                List.of(command),
                List.of("--bucket", cluster.bucketUrl(), "--key-file", keyFile().toString()));
    }

    private static Run succeed(List<String> command, List<String> options) {
        Run run = Run.of(Stream.concat(command.stream(), options.stream()).toArray(String[]::new));
        assertThat(run.exitCode()).as(command + ": " + run.out() + run.err()).isZero();
        return run;
    }

    private Map<String, Object> login(String user) {
        return Map.of(
                "bootstrap.servers",
                secure(),
                "security.protocol",
                "SASL_SSL",
                "sasl.mechanism",
                "SCRAM-SHA-512",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
                        .formatted(user, password(user)),
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                certificates(1).resolve("ca.crt").toString());
    }

    private static String password(String user) {
        return "the password of " + user;
    }

    private String secure() {
        return String.join(",", secureAddresses);
    }

    private String secureListener(int id) {
        return "SASL_SSL://" + secureAddresses.get(id - 1);
    }

    private Path certificates(int id) {
        return folder.resolve("certs").resolve("broker-" + id);
    }

    private Path keyFile() {
        return folder.resolve("bucket.key");
    }

    private Path adminFile() {
        return folder.resolve("admin.properties");
    }

    private void say(String what) {
        long seconds = Duration.ofNanos(System.nanoTime() - beganNs).toSeconds();
        System.out.println("BecomeSecureIT: after " + seconds + " s: " + what);
    }
}
