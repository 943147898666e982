// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.varve.cli.shell.Folders;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The services of the compose file, with its commands and variables. Only paths differ from
/// Docker: see [Network].
@Tag("long")
class ComposeIT {
    private static final Map<String, String> GIVEN =
            Map.of("ADMIN_PASSWORD", "it's a \"long\" one", "MINIO_PASSWORD", "varve-test-secret");

    @TempDir Path folder;

    @Test
    void theBrokerArchivesToMinioAndItsConsoleTakesALogin() throws Exception {
        JsonNode services =
                Tools.yaml(Tools.DEPLOY.resolve("compose/compose.yaml")).path("services");
        assertThat(
                        services.findValues("ports").stream()
                                .flatMap(ports -> Tools.texts(ports).stream()))
                .containsExactly("127.0.0.1:9092:9092", "127.0.0.1:9644:9644");
        assertThat(services.at("/setup/volumes")).isEqualTo(services.at("/varve/volumes"));
        try (var network = new Network(folder)) {
            Container minio = network.add("minio");
            minio.start(prepare(minio, services.path("minio")));
            List<String> check = Tools.texts(services.at("/minio/healthcheck/test"));
            minio.eventually(() -> Tools.out(minio.run(check.subList(1, check.size()))));
            // Twice, as by a second "up". The same name gives it the broker's volume.
            try (Container setup = network.add("varve")) {
                setup.useImage();
                List<String> command = prepare(setup, services.path("setup"));
                Tools.out(setup.run(command));
                Tools.out(setup.run(command));
            }
            Container broker = network.add("varve");
            broker.useImage();
            assertThat(prepare(broker, services.path("varve"))).isEmpty();
            broker.start(
                    Stream.concat(Stream.of("varve"), Container.imageCommand().stream()).toList());

            Container host = network.host();
            broker.eventually(
                    () -> assertThat(published(host, broker, "health/ready")).isEqualTo(200));
            broker.eventually(() ->
                    assertThat(
                                    published(
                                            host,
                                            broker,
                                            "api/v1/broker/topics",
                                            "--user",
                                            "admin:" + GIVEN.get("ADMIN_PASSWORD")))
                            .isEqualTo(200));
            assertThat(published(host, broker, "api/v1/broker/topics")).isEqualTo(401);
            assertThat(published(host, broker, "")).as("to the login").isBetween(302, 303);
            minio.shell("seq 100 | varve produce orders --bootstrap varve:29092");
            assertThat(
                            broker.shell(
                                            "varve archive flush >&2; varve consume orders --from earliest --until-end")
                                    .lines())
                    .hasSize(100);
            assertThat(minio.path("/srv/minio/varve/topics/orders")).isDirectory();

            assertThat(broker.stop()).isZero();
            Folders.remove(broker.path("/var/lib/varve"));
            Container fresh = network.add("varve");
            fresh.useImage();
            Tools.out(fresh.run(prepare(fresh, services.path("setup"))));
            assertThat(prepare(fresh, services.path("varve"))).isEmpty();
            // The options spare the wait and the question.
            fresh.shell(
                    "varve recover run --cluster --force --yes --bucket \"$VARVE_ARCHIVE_BUCKET\"");
            fresh.start(
                    Stream.concat(Stream.of("varve"), Container.imageCommand().stream()).toList());
            fresh.eventually(
                    () -> assertThat(published(host, fresh, "health/ready")).isEqualTo(200));
            assertThat(fresh.shell("varve consume orders --from earliest --until-end").lines())
                    .hasSize(100);
        }
    }

    /// Sets the service's variables, and gives its command.
    private static List<String> prepare(Container container, JsonNode service) {
        service.path("environment")
                .forEachEntry((name, value) ->
                        container.set(
                                name,
                                Pattern.compile("\\$\\{(\\w+):\\?[^}]*}")
                                        .matcher(value.asText())
                                        .replaceAll(given ->
                                                Objects.requireNonNull(
                                                        GIVEN.get(given.group(1))))));
        return Stream.of("entrypoint", "command")
                .flatMap(part -> Tools.texts(service.path(part)).stream())
                .toList();
    }

    /// The status at the published port: Docker forwards it from the host's address on the bridge.
    private static int published(Container host, Container broker, String path, String... more)
            throws Exception {
        Stream<String> arguments =
                Stream.of(
                        "--cacert",
                        broker.path("/var/lib/varve/varve-certs/broker/ca.crt").toString(),
                        "--connect-to",
                        "::" + broker.address() + ":",
                        "https://localhost:9644/" + path);
        return host.status(Stream.concat(arguments, Stream.of(more)).toArray(String[]::new));
    }
}
