// SPDX-License-Identifier: Apache-2.0
package io.varve.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A link to a source that asks for TLS and a login.
@Tag("long")
class LinkLoginTest {
    private static final String PASSWORD = "open-sesame";
    private static final String KEY = "delegation.token.secret.key";

    @TempDir Path folder;

    @Test
    void recordsAndAclsFollowAndOnlyAKeptKeyBringsThePasswordThroughARestore() throws Exception {
        try (OneBroker broker = secureBroker()) {
            var source = new TopicClients(broker, folder);
            Path login = login(PASSWORD);
            await().untilAsserted(() ->
                    source.done("topic create orders --partitions 1 --command-config " + login));
            Map<String, Object> client = client(PASSWORD);
            client.put("bootstrap.servers", broker.kafka());
            try (var producer = source.producer(client);
                    Admin admin = Admin.create(client)) {
                TopicClients.send(producer, "orders", "a");
                admin.createAcls(
                                List.of(
                                        new AclBinding(
                                                new ResourcePattern(
                                                        ResourceType.TOPIC,
                                                        "orders",
                                                        PatternType.LITERAL),
                                                new AccessControlEntry(
                                                        "User:alice",
                                                        "*",
                                                        AclOperation.READ,
                                                        AclPermissionType.ALLOW))))
                        .all()
                        .get();

                life(
                        1,
                        Map.of(KEY, "kept"),
                        here -> {
                            String create = "link create orders --acls --from " + broker.kafka();
                            assertThat(here.refused(create)).contains("security.protocol");
                            assertThat(here.refused(create + " --from-config " + login("wrong")))
                                    .contains("refuses the login");
                            here.done(create + " --from-config " + login);
                            new WatchedLink(here, "orders").awaitEnd(1);
                        });
                TopicClients.send(producer, "orders", "b");
                life(2, Map.of(KEY, "kept"), here -> new WatchedLink(here, "orders").awaitEnd(2));
                TopicClients.send(producer, "orders", "c");
                life(
                        3,
                        Map.of(),
                        here -> {
                            var link = new WatchedLink(here, "orders");
                            link.awaitProblem("key-missing", "--from-config");
                            link.done("resume --from-config " + login);
                            link.awaitEnd(3);
                            assertThat(here.read("orders")).containsExactly("a@0", "b@1", "c@2");
                        });
                life(
                        4,
                        Map.of(
                                "authorizer.class.name",
                                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                                "super.users",
                                "User:ANONYMOUS"),
                        here -> assertThat(here.done("acl list").out()).contains("alice"));
            }
        }
        try (Stream<Path> files = Files.walk(folder.resolve("bucket"))) {
            assertThat(files.filter(Files::isRegularFile))
                    .isNotEmpty()
                    .allSatisfy(file ->
                            assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
                                    .doesNotContain(PASSWORD));
        }
    }

    /// A broker on a new disk, which is then lost and restored.
    private void life(int number, Map<String, String> more, ThrowingConsumer<TopicClients> work)
            throws Exception {
        Path bucket = folder.resolve("bucket");
        Map<String, String> settings = new HashMap<>(more);
        settings.put("archive.bucket", bucket.toUri().toString());
        var here =
                new TopicClients(new OneBroker(folder.resolve("life-" + number), settings), bucket);
        try (var _ = here.broker()) {
            work.accept(here);
            here.done("archive flush");
        }
        here.done("recover run --cluster --yes --force");
    }

    private OneBroker secureBroker() throws Exception {
        String password = Files.writeString(folder.resolve("password"), PASSWORD).toString();
        String users = folder.resolve("first-users").toString();
        assertThat(
                        List.of(
                                Run.of(
                                        "cert",
                                        "broker",
                                        "one",
                                        "--host",
                                        "127.0.0.1",
                                        "--folder",
                                        folder.resolve("certs").toString()),
                                Run.of(
                                        "user",
                                        "create",
                                        "admin",
                                        "--password-file",
                                        password,
                                        "--to-file",
                                        users)))
                .allMatch(run -> run.exitCode() == 0);
        return new OneBroker(
                folder.resolve("source"),
                Map.of(
                        "listeners",
                        "SASL_SSL://127.0.0.1:0",
                        "sasl.enabled.mechanisms",
                        "SCRAM-SHA-512",
                        "ssl.keystore.type",
                        "PEM",
                        "ssl.keystore.location",
                        folder.resolve("certs/one/keystore.pem").toString(),
                        "first.users.file",
                        users,
                        "authorizer.class.name",
                        "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "super.users",
                        "User:admin"));
    }

    private Map<String, Object> client(String password) {
        return new HashMap<>(
                Map.of(
                        "security.protocol",
                        "SASL_SSL",
                        "sasl.mechanism",
                        "SCRAM-SHA-512",
                        "sasl.jaas.config",
                        "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"admin\" password=\""
                                + password
                                + "\";",
                        "ssl.truststore.type",
                        "PEM",
                        "ssl.truststore.location",
                        folder.resolve("certs/one/ca.crt").toString()));
    }

    /// As Windows saves it.
    private Path login(String password) throws IOException {
        return Files.writeString(
                folder.resolve(password + ".properties"),
                client(password).entrySet().stream()
                        .map(Object::toString)
                        .collect(Collectors.joining("\r\n", "\uFEFF", "\r\n")));
    }
}
