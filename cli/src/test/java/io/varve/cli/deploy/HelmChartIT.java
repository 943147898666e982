// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.cli.Run;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Brokers from the rendered chart, with their bucket in MinIO. Only paths differ from Kubernetes:
/// see [Network]. The commands are those of docs/kubernetes.md.
@Tag("long")
class HelmChartIT {
    private static final String BUCKET =
            "s3://varve/prod?endpoint=http://minio:9000&region=us-east-1";
    private static final String PASSWORD = "a long password";
    private static final String SECRET_KEY = "varve-test-secret";

    @TempDir Path folder;

    @Test
    void aSecureClusterStartsServesAndTakesBackAPodAtANewAddress() throws Exception {
        Chart chart = Chart.of("--set", "bucket.url=" + BUCKET, "--set", Chart.SECURE);
        try (var network = new Network(folder)) {
            Pods pods = new Pods(chart, network, startBucket(network));
            makeSecrets(network, pods.secrets());

            List<Container> brokers = List.of(pods.start(0), pods.start(1), pods.start(2));
            for (Container broker : brokers) {
                pods.awaitProbes(broker, "startup", "readiness", "liveness");
                assertThat(pods.scrape(broker)).isEqualTo(200);
            }
            Container first = brokers.getFirst();
            first.set("VARVE_PASSWORD", PASSWORD);
            first.shell("seq 100 | varve produce orders --user admin");
            assertThat(brokers.getLast().stop()).isZero();
            pods.awaitProbes(pods.start(2), "readiness");

            first.eventually(() -> first.shell("varve cluster health --user admin"));
            assertThat(
                            first.shell(
                                            "varve consume orders --from earliest --until-end --user admin")
                                    .lines())
                    .hasSize(100);
            String authority = pods.secrets().resolve("varve-tls/ca.crt").toString();
            String console = "https://localhost:9644/";
            assertThat(first.status("--cacert", authority, console))
                    .as("to the login")
                    .isBetween(302, 303);
            assertThat(
                            first.status(
                                    "--cacert",
                                    authority,
                                    "--location",
                                    "--user",
                                    "admin:" + PASSWORD,
                                    console + "api/v1/broker/topics"))
                    .isEqualTo(200);
        }
    }

    @Test
    void aPlainClusterWaitsForItsMajorityAndTakesAFourthBroker() throws Exception {
        Chart chart =
                Chart.of(
                        "--set",
                        "bucket.url="
                                + BUCKET
                                + ",bucket.credentialsSecret=varve-bucket,monitoring.serviceMonitor=true");
        try (var network = new Network(folder)) {
            Pods pods = new Pods(chart, network, startBucket(network));

            List<Container> brokers =
                    List.of(pods.start(0), pods.start(1), pods.start(2), pods.start(3));
            for (Container broker : brokers) {
                pods.awaitProbes(broker, "startup", "readiness", "liveness");
                assertThat(pods.scrape(broker)).isEqualTo(200);
            }
            Container first = brokers.getFirst();
            first.shell("varve topic create orders --partitions 4");
            Container second = brokers.get(1);
            second.eventually(() ->
                    assertThat(second.shell("varve cluster health"))
                            .contains("4 of 4 brokers alive"));
            assertThat(first.shell("varve cluster drain 3")).contains("broker 3 carries nothing");
            assertThat(first.status("http://localhost:9644/api/v1/broker/topics"))
                    .as("by port-forward")
                    .isEqualTo(200);
            assertThat(
                            network.host()
                                    .status(
                                            "http://"
                                                    + first.address()
                                                    + ":9644/api/v1/broker/topics"))
                    .as("from another pod")
                    .isEqualTo(403);

            for (Container broker : brokers) {
                assertThat(broker.stop()).isZero();
            }
            Container alone = pods.start(0);
            pods.awaitProbes(alone, "startup", "liveness");
            assertThat(pods.probe(alone, "readiness")).isEqualTo(503);
        }
    }

    /// @return the folder of secrets, with the bucket's credentials
    private Path startBucket(Network network) throws Exception {
        Container minio = network.add("minio");
        Map.of(
                        "MINIO_ROOT_USER",
                        "varve",
                        "MINIO_ROOT_PASSWORD",
                        SECRET_KEY,
                        "MINIO_BROWSER",
                        "off",
                        "MINIO_UPDATE",
                        "off")
                .forEach(minio::set);
        Files.createDirectories(minio.path("/srv/minio/varve"));
        minio.start(List.of("minio", "server", "--quiet", "/srv/minio"));
        minio.eventually(() ->
                assertThat(minio.status("http://127.0.0.1:9000/minio/health/cluster"))
                        .isEqualTo(200));
        Path credentials = Files.createDirectories(folder.resolve("secrets/varve-bucket"));
        for (var key :
                Map.of("AWS_ACCESS_KEY_ID", "varve", "AWS_SECRET_ACCESS_KEY", SECRET_KEY)
                        .entrySet()) {
            Files.writeString(credentials.resolve(key.getKey()), key.getValue());
            network.host().set(key.getKey(), key.getValue());
        }
        return credentials.getParent();
    }

    private void makeSecrets(Network network, Path secrets) throws Exception {
        List<String> cert =
                new ArrayList<>(
                        List.of("cert", "broker", "varve-tls", "--folder", secrets.toString()));
        Tools.found(
                        "--host '?([^' \\n]+)",
                        Files.readString(Path.of("..", "docs", "kubernetes.md")))
                .forEach(host -> cert.addAll(List.of("--host", host)));
        Tools.out(Run.of(cert.toArray(String[]::new)));
        Path users = Files.createDirectory(secrets.resolve("varve-users")).resolve("first-users");
        Path password = Files.writeString(folder.resolve("password"), PASSWORD);
        Tools.out(
                Run.of(
                        "user",
                        "create",
                        "admin",
                        "--to-file",
                        users.toString(),
                        "--password-file",
                        password.toString()));
        Path key = Files.createDirectory(secrets.resolve("varve-key")).resolve("bucket.key");
        Tools.out(
                network.host()
                        .run(
                                List.of(
                                        "varve",
                                        "bucket",
                                        "encrypt",
                                        "--yes",
                                        "--key-file",
                                        key.toString(),
                                        "--bucket",
                                        BUCKET)));
    }
}
