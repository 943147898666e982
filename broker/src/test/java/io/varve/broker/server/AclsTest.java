// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStores;
import io.varve.recovery.restore.RecoveryOptions;
import io.varve.recovery.restore.RecoveryRun;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// ACLs as users and operators meet them, on whole brokers with logins. Which request needs which
/// right: [RightsMatrixTest].
class AclsTest {
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "listeners",
                    "SASL_PLAINTEXT://127.0.0.1:0",
                    "sasl.enabled.mechanisms",
                    "PLAIN",
                    "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                    "org.apache.kafka.common.security.plain.PlainLoginModule required user_admin=\"a\" user_alice=\"a\";",
                    "authorizer.class.name",
                    StandardAuthorizer.class.getName(),
                    "super.users",
                    "User:root;User:admin",
                    "archive.interval.ms",
                    "50");

    @TempDir private Path directory;

    private static Map<String, Object> client(String user, String bootstrap) {
        Map<String, Object> client = new HashMap<>();
        client.put("bootstrap.servers", bootstrap);
        client.put("security.protocol", "SASL_PLAINTEXT");
        client.put("sasl.mechanism", "PLAIN");
        client.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=\""
                        + user
                        + "\" password=\"a\";");
        return client;
    }

    private static AclBinding alice(
            ResourceType type, PatternType pattern, String name, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(type, name, pattern),
                new AccessControlEntry("User:alice", "*", operation, AclPermissionType.ALLOW));
    }

    @Test
    void aChangeIsInForceOnEveryBrokerWhenItIsAnswered() throws Exception {
        AclBinding acl =
                alice(
                        ResourceType.CLUSTER,
                        PatternType.LITERAL,
                        Resource.CLUSTER_NAME,
                        AclOperation.DESCRIBE);
        try (ThreeRunningBrokers brokers = ThreeRunningBrokers.start(directory, SETTINGS);
                Admin admin = Admin.create(client("admin", brokers.bootstrap()));
                Admin alice = Admin.create(client("alice", brokers.bootstrap()))) {
            for (int round = 0; round < 2; round++) {
                for (int broker = 1; broker <= 3; broker++) {
                    var answer = alice.describeLogDirs(List.of(broker)).descriptions().get(broker);
                    assertThatThrownBy(answer::get)
                            .as("broker %s", broker)
                            .hasCauseInstanceOf(ClusterAuthorizationException.class);
                }

                admin.createAcls(List.of(acl, acl)).all().get();

                assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get())
                        .containsExactly(acl);
                assertThat(alice.describeLogDirs(List.of(1, 2, 3)).allDescriptions().get())
                        .hasSize(3);
                assertThat(admin.deleteAcls(List.of(AclBindingFilter.ANY)).all().get())
                        .containsExactly(acl);
            }
        }
    }

    @Test
    void aRestoredClusterKeepsToItsAclsFromTheFirstClientOn() throws Exception {
        try (RunningBroker running = start("first");
                Admin admin = Admin.create(client("admin", running.broker.kafka()))) {
            admin.createTopics(
                            List.of(
                                    new NewTopic("open-1", 1, (short) 1),
                                    new NewTopic("secret", 1, (short) 1)))
                    .all()
                    .get();
            admin.createAcls(
                            List.of(
                                    alice(
                                            ResourceType.TOPIC,
                                            PatternType.PREFIXED,
                                            "open-",
                                            AclOperation.WRITE)))
                    .all()
                    .get();
        }
        try (ObjectStore bucket =
                ObjectStores.openExisting(directory.resolve("bucket").toUri().toString())) {
            new RecoveryRun(
                            bucket,
                            RecoveryOptions.careful("test").withForce(),
                            InstantSource.system(),
                            step -> {})
                    .run();
        }

        try (RunningBroker restored = RunningBroker.begin(directory, settings("second"));
                KafkaProducer<String, String> alice =
                        new KafkaProducer<>(
                                client("alice", restored.broker.kafka()),
                                new StringSerializer(),
                                new StringSerializer())) {
            assertThatThrownBy(() -> alice.send(new ProducerRecord<>("secret", "v")).get())
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
            assertThat(alice.send(new ProducerRecord<>("open-1", "v")).get().offset()).isZero();
        }
    }

    private Map<String, String> settings(String data) {
        Map<String, String> all = new HashMap<>(SETTINGS);
        all.put("log.dirs", directory.resolve(data).toString());
        return all;
    }

    private RunningBroker start(String data) throws Exception {
        return RunningBroker.start(directory, settings(data));
    }
}
