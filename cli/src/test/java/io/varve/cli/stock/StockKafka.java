// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.stock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.cli.durability.Folders;
import io.varve.cli.durability.Program;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/// A cluster of stock Kafka as processes on free loopback ports. Brokers have the ids 1 to `count`,
/// and each is also a controller. All are killed when it is closed. A test that uses it is `long`.
/// Owner: one thread.
public final class StockKafka implements AutoCloseable {
    private static final Duration READY_LIMIT =
            Duration.ofSeconds(90L * Integer.getInteger("faults.patience", 1));
    private static final String PLAIN_LOGIN =
            "org.apache.kafka.common.security.plain.PlainLoginModule required";

    private record Ports(int clients, int logins, int controller) {}

    private final Path folder;
    private final KafkaRelease release;
    private final String classPath;
    private final Map<Integer, Ports> ports = new TreeMap<>();
    private final Map<Integer, Process> brokers = new TreeMap<>();
    private final Map<String, String> settings = new TreeMap<>();
    private final int zooKeeperPort = Program.freePort();
    private String clusterId = Uuid.randomUuid().toString();
    private boolean hasLogins;
    private @Nullable Process zooKeeper;

    private StockKafka(Path folder, KafkaRelease release, int count)
            throws IOException, InterruptedException {
        this.folder = folder;
        this.release = release;
        this.classPath = release.classPath();
        for (int id = 1; id <= count; id++) {
            ports.put(id, new Ports(Program.freePort(), Program.freePort(), Program.freePort()));
        }
    }

    /// Not started. Internal topics are small, the cleaner and retention look twice a second, and a
    /// dead broker is noticed after 4 s.
    public static StockKafka in(Path folder, KafkaRelease release, int count)
            throws IOException, InterruptedException {
        String replicas = String.valueOf(Math.min(3, count));
        String inSync = count >= 3 ? "2" : "1";
        return new StockKafka(folder, release, count)
                .with("default.replication.factor", replicas)
                .with("min.insync.replicas", inSync)
                .with("offsets.topic.replication.factor", replicas)
                .with("offsets.topic.num.partitions", "3")
                .with("transaction.state.log.replication.factor", replicas)
                .with("transaction.state.log.min.isr", inSync)
                .with("transaction.state.log.num.partitions", "3")
                .with("share.coordinator.state.topic.replication.factor", replicas)
                .with("share.coordinator.state.topic.min.isr", inSync)
                .with("group.initial.rebalance.delay.ms", "0")
                .with("log.cleaner.dedupe.buffer.size", "4194304")
                .with("log.cleaner.backoff.ms", "500")
                .with("log.initial.task.delay.ms", "500")
                .with("log.retention.check.interval.ms", "500")
                .with("broker.heartbeat.interval.ms", "500")
                .with("broker.session.timeout.ms", "4000")
                .with("zookeeper.session.timeout.ms", "4000")
                .with("zookeeper.connection.timeout.ms", "60000");
    }

    /// A setting of all brokers from their next start on.
    public StockKafka with(String key, String value) {
        settings.put(key, value);
        return this;
    }

    /// Adds a listener with SASL/PLAIN at [#loginBootstrap], whose users may do only what ACLs
    /// allow. Clients of [#bootstrap] stay super users.
    public StockKafka withLogins(Map<String, String> passwordsByUser) {
        hasLogins = true;
        String users =
                passwordsByUser.entrySet().stream()
                        .map(user -> " user_" + user.getKey() + "=\"" + user.getValue() + "\"")
                        .collect(Collectors.joining());
        return with("listener.name.sasl_plaintext.sasl.enabled.mechanisms", "PLAIN")
                .with(
                        "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                        PLAIN_LOGIN + users + ";")
                .with(
                        "authorizer.class.name",
                        "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
                .with("super.users", "User:ANONYMOUS");
    }

    /// The content of a `client.properties` for a user of [#withLogins].
    public static String loginProperties(String user, String password) {
        return "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=%s username=\"%s\" password=\"%s\";\n"
                .formatted(PLAIN_LOGIN, user, password);
    }

    /// Where clients connect without a login.
    public String bootstrap() {
        return addresses(Ports::clients);
    }

    public String loginBootstrap() {
        return addresses(Ports::logins);
    }

    private String addresses(ToIntFunction<Ports> port) {
        return ports.values().stream()
                .map(each -> "127.0.0.1:" + port.applyAsInt(each))
                .collect(Collectors.joining(","));
    }

    /// A super user's client, which the caller closes.
    public Admin admin() {
        return Admin.create(Map.of("bootstrap.servers", bootstrap()));
    }

    /// Starts the brokers that do not run; returns when each names all.
    public StockKafka start() throws Exception {
        return start(ports.keySet());
    }

    /// Starts these brokers, unless they run; returns when each names all that run.
    public StockKafka start(Collection<Integer> ids) throws Exception {
        spawn(ids);
        awaitReady();
        return this;
    }

    /// Starts the brokers that do not run, without waiting for them.
    public void spawn() throws Exception {
        spawn(ports.keySet());
    }

    private void spawn(Collection<Integer> ids) throws Exception {
        List<Integer> dead = ids.stream().filter(id -> !brokers.containsKey(id)).toList();
        Map<Integer, Process> formatting = new TreeMap<>();
        for (int id : dead) {
            Files.createDirectories(home(id));
            try (Writer file = Files.newBufferedWriter(Path.of(configFile(id)))) {
                properties(id).store(file, null);
            }
            if (!release.needsZooKeeper() && !Files.exists(data(id))) {
                formatting.put(
                        id,
                        java(
                                home(id),
                                "kafka.tools.StorageTool",
                                "format",
                                "--cluster-id=" + clusterId,
                                "-c",
                                configFile(id)));
            }
        }
        for (Map.Entry<Integer, Process> format : formatting.entrySet()) {
            assertThat(format.getValue().waitFor())
                    .as("formatted: %s", log(format.getKey()))
                    .isZero();
        }
        if (release.needsZooKeeper() && zooKeeper == null) {
            Path home = Files.createDirectories(folder.resolve("zookeeper"));
            Path config =
                    Files.writeString(
                            home.resolve("zoo.cfg"),
                            "dataDir=%s\nclientPort=%s\nclientPortAddress=127.0.0.1\ntickTime=1000\nadmin.enableServer=false\n"
                                    .formatted(home, zooKeeperPort));
            zooKeeper =
                    java(
                            home,
                            "org.apache.zookeeper.server.ZooKeeperServerMain",
                            config.toString());
        }
        for (int id : dead) {
            brokers.put(id, java(home(id), "kafka.Kafka", configFile(id)));
        }
    }

    private Process java(Path home, String... arguments) throws IOException {
        return Program.start(
                Jars.java(classPath, arguments),
                home.resolve("out.log").toFile(),
                home.resolve("err.log").toFile());
    }

    private Properties properties(int id) {
        Ports own = Objects.requireNonNull(ports.get(id));
        String listeners =
                "PLAINTEXT://127.0.0.1:"
                        + own.clients()
                        + (hasLogins ? ",SASL_PLAINTEXT://127.0.0.1:" + own.logins() : "");
        Properties all = new Properties();
        all.setProperty("log.dirs", data(id).toString());
        all.setProperty("advertised.listeners", listeners);
        if (release.needsZooKeeper()) {
            all.setProperty("broker.id", String.valueOf(id));
            all.setProperty("listeners", listeners);
            all.setProperty("zookeeper.connect", "127.0.0.1:" + zooKeeperPort);
        } else {
            all.setProperty("node.id", String.valueOf(id));
            all.setProperty("process.roles", "broker,controller");
            all.setProperty("listeners", listeners + ",CONTROLLER://127.0.0.1:" + own.controller());
            all.setProperty("controller.listener.names", "CONTROLLER");
            all.setProperty(
                    "listener.security.protocol.map",
                    "PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT");
            all.setProperty(
                    "controller.quorum.voters",
                    ports.entrySet().stream()
                            .map(voter ->
                                    voter.getKey() + "@127.0.0.1:" + voter.getValue().controller())
                            .collect(Collectors.joining(",")));
        }
        settings.forEach(all::setProperty);
        return all;
    }

    /// Returns when each running broker names all that run.
    public void awaitReady() throws IOException {
        for (Map.Entry<Integer, Process> broker : brokers.entrySet()) {
            int id = broker.getKey();
            Process process = broker.getValue();
            try {
                await().atMost(READY_LIMIT)
                        .ignoreExceptionsInstanceOf(IOException.class)
                        .until(() ->
                                !process.isAlive() || namedBy(id).containsAll(brokers.keySet()));
            } catch (ConditionTimeoutException e) {
                throw new AssertionError("Kafka's broker " + id + " is not ready: " + log(id), e);
            }
            assertThat(process.isAlive()).as("Kafka's broker %s runs: %s", id, log(id)).isTrue();
        }
    }

    private List<Integer> namedBy(int id) throws IOException {
        try (Wire wire = new Wire("127.0.0.1", Objects.requireNonNull(ports.get(id)).clients())) {
            MetadataResponse answer =
                    (MetadataResponse)
                            wire.ask(
                                    new MetadataRequest.Builder(List.of(), false).build((short) 9));
            return answer.brokers().stream().map(Node::id).toList();
        }
    }

    /// SIGKILL; returns when the process is gone.
    public void kill(int id) {
        Process process = brokers.remove(id);
        if (process != null) {
            Program.kill(process);
        }
    }

    /// Kills all and deletes their disks. The next start is a new cluster at the same addresses.
    public void destroy() throws IOException {
        close();
        Folders.deleteAll(folder);
        clusterId = Uuid.randomUuid().toString();
    }

    /// A broker's `log.dirs`.
    public Path data(int id) {
        return home(id).resolve("data");
    }

    /// The end of what a broker has logged.
    public String log(int id) throws IOException {
        String text =
                Files.readString(home(id).resolve("out.log"))
                        + Files.readString(home(id).resolve("err.log"));
        return text.substring(Math.max(0, text.length() - 3_000));
    }

    private Path home(int id) {
        return folder.resolve("kafka-" + id);
    }

    private String configFile(int id) {
        return home(id).resolve("server.properties").toString();
    }

    @Override
    public void close() {
        ports.keySet().forEach(this::kill);
        if (zooKeeper != null) {
            Program.kill(zooKeeper);
            zooKeeper = null;
        }
    }
}
