// SPDX-License-Identifier: Apache-2.0
package io.varve.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.varve.cli.shell.JsonShape;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `acl`, `quota`, `config`, `token` and `user password` against a broker with logins and ACLs.
@Tag("long")
@Tag("every-run")
class AccessCommandsTest {
    @TempDir static Path folder;

    @SuppressWarnings("NullAway.Init")
    private static OneBroker broker;

    @BeforeAll
    static void start() throws Exception {
        Path first = folder.resolve("first-users");
        assertThat(
                        Run.of(
                                        "user",
                                        "create",
                                        "admin",
                                        "--password-file",
                                        password("admin"),
                                        "--to-file",
                                        first.toString())
                                .exitCode())
                .isZero();
        broker =
                new OneBroker(
                        folder.resolve("broker"),
                        Map.of(
                                "listeners",
                                "SASL_PLAINTEXT://127.0.0.1:0",
                                "sasl.enabled.mechanisms",
                                "SCRAM-SHA-512",
                                "first.users.file",
                                first.toString(),
                                "authorizer.class.name",
                                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                                "super.users",
                                "User:admin",
                                "delegation.token.secret.key",
                                "of the test"));
        await().until(() -> run("admin", "user list").exitCode() == 0);
        done("topic create orders-eu --partitions 1");
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static String password(String user) throws IOException {
        return Files.writeString(folder.resolve("password-" + user), user + "-secret\n").toString();
    }

    private static Run run(String user, String command) {
        return Run.in(
                Map.of(
                        "VARVE_BOOTSTRAP",
                        broker.kafka(),
                        "VARVE_USER",
                        user,
                        "VARVE_PASSWORD",
                        user + "-secret"),
                command.split(" ", -1));
    }

    private static String done(String command) {
        Run run = run("admin", command);
        assertThat(run.exitCode()).as("%s: %s", command, run.err()).isZero();
        return run.out();
    }

    /// Also holds the answer against its schema.
    private static JsonNode json(String command) throws IOException {
        String out = done(command + " -o json");
        String[] words = command.split(" ", -1);
        JsonShape.assertJsonShape(words[0] + "-" + words[1], out);
        return new ObjectMapper().readTree(out);
    }

    @Test
    void aPresetLetsAProducerWriteUntilItIsDenied() throws IOException {
        done("user create alice --password-file " + password("old"));
        json("user password alice --password-file " + password("alice"));
        String produce =
                "produce orders-eu --input "
                        + Files.writeString(folder.resolve("records"), "one\n");
        String preset = " --allow alice --producer --topic-prefix orders-";

        assertThat(json("acl add --dry-run" + preset).findValuesAsText("operation"))
                .containsExactly("create", "describe", "write");
        assertThat(run("alice", produce).exitCode()).isEqualTo(2);
        done("acl add" + preset);
        assertThat(run("alice", produce).exitCode()).isZero();
        done("acl add --deny * --host 127.0.0.1 --producer --topic orders-eu");
        assertThat(run("alice", produce).exitCode()).isEqualTo(2);

        assertThat(json("acl list --principal alice --topic orders-eu").path("acls")).hasSize(4);
        assertThat(run("alice", "acl list").err()).contains("it takes Describe on the cluster");
        assertThat(run("admin", "acl remove" + preset).err()).contains("give --yes");
        assertThat(json("acl remove --topic orders-eu --yes").findValuesAsText("permission"))
                .containsExactly("deny");
        assertThat(json("acl remove --yes" + preset).path("acls")).hasSize(3);
        assertThat(json("acl list --principal alice").path("acls")).isEmpty();
    }

    @Test
    void anAclAgainstOneselfIsAskedAbout() throws IOException {
        done("user create ops --password-file " + password("ops"));
        done("acl add --allow-principal User:ops --operation Alter --cluster");

        assertThat(run("ops", "acl add --deny ops --operation all --cluster").err())
                .contains("which is you", "not confirmed");
        assertThat(run("ops", "acl add --allow ops --operation read --group g").exitCode())
                .isZero();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    acl add --user alice --producer --topic t | give --allow NAME
                    acl add --allow a --consumer --topic t | needs a group
                    acl add --allow a --operation write --group g | write is no operation on a group
                    acl add --allow a --operation read --topic orders-* | as a prefix
                    acl add --allow a --operation read --topic t --host 10.0.0.0/8 | not an IP address
                    acl remove --yes | nothing says which
                    quota set --user alice producer_byte_rate=1 | give --for-user NAME
                    quota set --for-user a producer_bytes_rate=1 | did you mean producer_byte_rate
                    quota set --for-user a producer_byte_rate=1,5MB | not an amount
                    quota set --for-ip 10.0.0.1 producer_byte_rate=1 | addresses have connection_creation_rate
                    config set retention.ms=1 | give --topic, or use log.retention.ms
                    config set log.retention.ms=1 | give --yes
                    config set listener.name.x.ssl.key.password=s --broker 1 | give --from-file
                    config unset retension.ms --topic orders-eu | did you mean retention.ms
                    config get log.dirs --broker 7 | no such running broker
                    config get retention.ms --topic none | no such topic
                    config explain retension.ms | did you mean retention.ms
                    """)
    void aMistakeIsNamed(String command, String hint) {
        Run run = run("admin", command);

        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err()).contains(hint);
    }

    @Test
    void quotasOfUsersAndAddressesAreSetAndRemoved() throws IOException {
        json(
                "quota set --for-user bob --default-client producer_byte_rate=10MiB consumer-byte-rate=1.5MB");
        json("quota set --for-ip 10.0.0.7 connection_creation_rate=20");
        json("quota set --default-user request_percentage=50 --dry-run");

        assertThat(json("quota list").findValuesAsText("value"))
                .containsExactly("20", "10485760", "1500000");
        json("quota remove --for-user bob --default-client producer_byte_rate --yes");
        json("quota remove --for-ip 10.0.0.7 --yes");
        assertThat(done("quota list"))
                .contains("user bob with each client id", "consumer_byte_rate")
                .hasLineCount(2);
    }

    @Test
    void aSettingShowsWhereItComesFrom() throws IOException {
        String get = "config get retention.local.target.ms --topic orders-eu";
        json("config set log.local.retention.ms=3600000");
        assertThat(json(get).findValuesAsText("source")).containsExactly("cluster");
        done("config set log.local.retention.ms=7200000 --broker 1");
        assertThat(done("config get log.local.retention.ms")).isEqualTo("3600000\n");
        assertThat(json("config list").findValuesAsText("key"))
                .containsExactly("log.local.retention.ms");
        done("config set local.retention.ms=5 --topic orders-eu --dry-run");
        assertThat(done(get)).isEqualTo("7200000\n");
        json("config unset log.local.retention.ms --broker 1");
        assertThat(done(get)).isEqualTo("3600000\n");

        done("config set share.auto.offset.reset=earliest --group g");
        assertThat(done("config list --group g")).contains("earliest");
        done("config set metrics=org.apache.kafka. interval.ms=30000 --client-metrics all");
        assertThat(done("config list --client-metrics all")).contains("30000");
        assertThat(done("config list --broker 1"))
                .contains("(secret)")
                .doesNotContain("of the test");
        for (String key :
                List.of(
                        "retention.ms",
                        "share.auto.offset.reset",
                        "object-store.proxy",
                        "super.users")) {
            Run explained = Run.of("config", "explain", key, "-o", "json");
            JsonShape.assertJsonShape("config-explain", explained.out());
            assertThat(explained.out()).contains(key);
        }
    }

    @Test
    void aTokenLogsInUntilItIsEnded() throws IOException {
        JsonNode made = json("token create --lifetime 2d");
        String id = made.path("token").path("id").asText();
        Path client =
                Files.writeString(
                        folder.resolve("token.properties"),
                        "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512\nsasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required tokenauth=true username=\""
                                + id
                                + "\" password=\""
                                + made.path("hmac").asText()
                                + "\";\n");

        assertThat(done("topic list --command-config " + client)).contains("orders-eu");
        assertThat(json("token list").toString())
                .contains(id)
                .doesNotContain(made.path("hmac").asText());
        json("token renew " + id);
        json("token expire --yes " + id);

        assertThat(run("admin", "topic list --command-config " + client).err())
                .contains("Authentication failed");
    }
}
