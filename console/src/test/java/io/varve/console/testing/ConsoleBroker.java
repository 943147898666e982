// SPDX-License-Identifier: Apache-2.0
package io.varve.console.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.broker.api.Loggers;
import io.varve.broker.cluster.BrokerExit;
import io.varve.broker.config.BrokerConfig;
import io.varve.broker.config.ConfigSources;
import io.varve.broker.server.Broker;
import io.varve.broker.service.BrokerContext;
import io.varve.console.Console;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.awaitility.Awaitility;

/// A broker with its console in this process, on free ports of the loopback, with its bucket in a
/// folder.
public final class ConsoleBroker implements AutoCloseable {
    static {
        // Ten seconds are too few beside other brokers on a small machine.
        Awaitility.setDefaultTimeout(Duration.ofMinutes(1));
    }

    /// A super user of [#secured].
    public static final String ADMIN = "admin";

    private static final BrokerExit FAILS =
            new BrokerExit() {
                @Override
                public void halt(String fact, Throwable cause) {
                    throw new AssertionError(fact, cause);
                }

                @Override
                public void stop(String reason) {
                    throw new AssertionError(reason);
                }
            };

    private final Broker broker;
    private final BrokerContext access;
    private final Admin admin;

    private record Begun(Broker broker, BrokerContext access) {}

    private ConsoleBroker(Begun begun) throws InterruptedException {
        broker = begun.broker();
        access = begun.access();
        assertThat(broker.awaitReady(Duration.ofMinutes(3))).isTrue();
        admin = Admin.create(client());
    }

    /// Without users.
    public static ConsoleBroker start(Path folder, Map<String, String> more) throws Exception {
        return new ConsoleBroker(begin(folder, more));
    }

    /// With ACLs, and the user [#ADMIN]. The test's Kafka clients have no login and are super
    /// users.
    public static ConsoleBroker secured(Path folder, Map<String, String> more) throws Exception {
        ConsoleBroker broker = start(folder, withAcls(more));
        broker.addUser(ADMIN);
        return broker;
    }

    /// Settings for [#three] as [#secured] has them.
    public static Map<String, String> withAcls(Map<String, String> more) {
        Map<String, String> settings = new HashMap<>(more);
        settings.put("authorizer.class.name", StandardAuthorizer.class.getName());
        settings.put("super.users", "User:ANONYMOUS;User:" + ADMIN);
        return settings;
    }

    /// A cluster. The caller closes each broker.
    public static List<ConsoleBroker> three(Path folder, Map<String, String> more)
            throws Exception {

        List<String> addresses = new ArrayList<>();
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (var one = new ServerSocket(0, 1, loopback);
                var two = new ServerSocket(0, 1, loopback);
                var three = new ServerSocket(0, 1, loopback)) {
            List.of(one, two, three)
                    .forEach(socket -> addresses.add("127.0.0.1:" + socket.getLocalPort()));
        }
        String seeds =
                IntStream.range(0, 3)
                        .mapToObj(i -> (i + 1) + "@" + addresses.get(i))
                        .collect(Collectors.joining(","));
        List<Begun> begun = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            Map<String, String> settings =
                    new HashMap<>(
                            Map.of(
                                    "node.id",
                                    Integer.toString(id),
                                    "log.dirs",
                                    folder.resolve("data-" + id).toString(),
                                    "raft.listener",
                                    addresses.get(id - 1),
                                    "cluster.seeds",
                                    seeds));
            settings.putAll(more);
            begun.add(begin(folder, settings));
        }
        List<ConsoleBroker> brokers = new ArrayList<>();
        for (Begun each : begun) {
            brokers.add(new ConsoleBroker(each));
        }
        return brokers;
    }

    private static Begun begin(Path folder, Map<String, String> more) throws Exception {
        Map<String, String> settings =
                new HashMap<>(
                        Map.of(
                                "node.id",
                                "1",
                                "log.dirs",
                                folder.resolve("data").toString(),
                                "archive.bucket",
                                folder.resolve("bucket").toUri().toString(),
                                "listeners",
                                "PLAINTEXT://127.0.0.1:0",
                                "raft.listener",
                                "127.0.0.1:0",
                                "http.listener",
                                "127.0.0.1:0",
                                "offsets.topic.num.partitions",
                                "1",
                                "auto.create.topics.enable",
                                "false",
                                "log.file.bytes",
                                "4194304"));
        settings.putAll(more);
        CompletableFuture<BrokerContext> access = new CompletableFuture<>();
        Broker broker =
                Broker.start(
                        BrokerConfig.load(
                                new ConfigSources("test", settings, null, Map.of(), List.of(), 2)),
                        "test",
                        FAILS,
                        Loggers.none(),
                        Optional.empty(),
                        List.of(given -> {
                            access.complete(given);
                            return Console.of(given);
                        }));
        return new Begun(broker, access.get());
    }

    public static String passwordOf(String user) {
        return user + "-secret";
    }

    public void addUser(String name) throws Exception {
        admin.alterUserScramCredentials(
                        List.of(
                                new UserScramCredentialUpsertion(
                                        name,
                                        new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096),
                                        passwordOf(name))))
                .all()
                .get();
    }

    public void allow(String user, AclOperation operation, ResourceType type, String name)
            throws Exception {
        admin.createAcls(
                        List.of(
                                new AclBinding(
                                        new ResourcePattern(type, name, PatternType.LITERAL),
                                        new AccessControlEntry(
                                                "User:" + user,
                                                "*",
                                                operation,
                                                AclPermissionType.ALLOW))))
                .all()
                .get();
    }

    public void createTopic(String name, int partitions) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, Optional.of(partitions), Optional.empty())))
                .all()
                .get();
    }

    /// Returns when all are acknowledged.
    public void produce(List<ProducerRecord<String, String>> records) throws Exception {
        try (var producer =
                new KafkaProducer<>(client(), new StringSerializer(), new StringSerializer())) {
            for (var sent : records.stream().map(producer::send).toList()) {
                sent.get();
            }
        }
    }

    /// Closed with the broker.
    public Admin admin() {
        return admin;
    }

    /// Properties of a Kafka client.
    public Properties client() {
        Properties properties = new Properties();
        properties.put("bootstrap.servers", broker.kafka());
        return properties;
    }

    public Broker broker() {
        return broker;
    }

    /// What the broker gives its console.
    public BrokerContext access() {
        return access;
    }

    public String url() {
        return "http://" + broker.http();
    }

    /// A program without a login.
    public Caller anonymous() {
        return new Caller(url(), Map.of());
    }

    /// A browser that has logged in. It costs less than a password in each request.
    public Caller session(String user) throws Exception {
        var answer =
                anonymous().formWithoutToken("/login", "user", user, "password", passwordOf(user));
        String cookie = answer.headers().firstValue("Set-Cookie").orElseThrow();
        assertThat(cookie).contains("HttpOnly", "SameSite=Strict");
        return anonymous().with("Cookie", cookie.split(";", 2)[0]);
    }

    /// A program that sends this user's password.
    public Caller as(String user) {
        return new Caller(
                url(),
                Map.of(
                        "Authorization",
                        "Basic "
                                + Base64.getEncoder()
                                        .encodeToString(
                                                (user + ":" + passwordOf(user)).getBytes(UTF_8))));
    }

    @Override
    public void close() {
        admin.close();
        broker.close();
    }
}
