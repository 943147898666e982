// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.broker.audit.AuditLog;
import io.varve.broker.config.BrokerConfig;
import io.varve.broker.config.ConfigSources;
import io.varve.broker.feature.status.AdminRoutes;
import io.varve.broker.network.RefusalLog;
import io.varve.broker.security.ListenerSecurity;
import io.varve.broker.security.TestCertificates;
import io.varve.broker.security.Users;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.apache.kafka.image.ScramImage;
import org.apache.kafka.metadata.ScramCredentialData;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Authorizer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Requests from this machine (127.0.0.1) and from another, which 127.0.0.2 stands for.
class HttpGateTest {
    private static final String HERE = "127.0.0.1";
    private static final String ELSEWHERE = "127.0.0.2";
    private static final String METRICS =
            """
            varve_ready 1.0
            varve_topic_size_bytes{tier="local",topic="named-1"} 1.0
            varve_group_lag_records{group="named-2"} 1.0
            org_apache_kafka_consumer_x{client_id="consumer-named-3-1"} 1.0
            """;
    private static final List<Route> ROUTES =
            List.of(
                    Route.get("/health/live", query -> HttpAnswer.json(200, Map.of())),
                    Route.get(
                            "/metrics",
                            query ->
                                    HttpAnswer.text(
                                            200,
                                            "text/plain",
                                            AdminRoutes.readable(METRICS, query.user()))),
                    Route.get("/api/v1/cluster", query -> HttpAnswer.json(200, Map.of())),
                    Route.post("/api/v1/archive/flush", query -> HttpAnswer.json(200, Map.of())));

    @TempDir Path directory;
    private final List<AdminHttp> open = new ArrayList<>();
    private final Users users = new Users();
    private TestCertificates certificates;
    private String lastBody = "";

    @BeforeEach
    void makeUsers() throws Exception {
        certificates = new TestCertificates(directory);
        certificates.pem("client.pem", certificates.client("prometheus"));
        Map<String, ScramCredentialData> all = new HashMap<>();
        for (String name : List.of("reader", "admin", "nobody")) {
            var credential =
                    new ScramFormatter(
                                    org.apache.kafka.common.security.scram.internals.ScramMechanism
                                            .SCRAM_SHA_512)
                            .generateCredential(name + "-secret", 4096);
            all.put(
                    name,
                    new ScramCredentialData(
                            credential.salt(),
                            credential.storedKey(),
                            credential.serverKey(),
                            4096));
        }
        users.become(new ScramImage(Map.of(ScramMechanism.SCRAM_SHA_512, all)));
    }

    @AfterEach
    void close() {
        open.forEach(AdminHttp::close);
    }

    private static Authorizer authorizer() {
        StandardAuthorizer authorizer = new StandardAuthorizer();
        authorizer.configure(Map.of("super.users", "User:admin"));
        authorizer.withPluginMetrics(new PluginMetricsImpl(new Metrics(), Map.of()));
        for (String reader : List.of("User:reader", "User:CN=prometheus")) {
            authorizer.addAcl(
                    org.apache.kafka.common.Uuid.randomUuid(),
                    StandardAcl.fromAclBinding(
                            new AclBinding(
                                    new ResourcePattern(
                                            ResourceType.CLUSTER,
                                            Resource.CLUSTER_NAME,
                                            PatternType.LITERAL),
                                    new AccessControlEntry(
                                            reader,
                                            "*",
                                            AclOperation.DESCRIBE,
                                            AclPermissionType.ALLOW))));
        }
        authorizer.completeInitialLoad();
        return authorizer;
    }

    private Optional<ListenerSecurity> tls() throws Exception {
        Map<String, String> settings = new HashMap<>();
        settings.put("node.id", "1");
        settings.put("log.dirs", "/d");
        settings.put("archive.bucket", "mem:");
        settings.put("listener.name.http.ssl.keystore.type", "PEM");
        settings.put(
                "listener.name.http.ssl.keystore.location",
                certificates
                        .pem(
                                "broker.pem",
                                certificates.authority.broker(
                                        "http",
                                        List.of(ELSEWHERE),
                                        TestCertificates.around(java.time.Duration.ofHours(1))))
                        .toString());
        settings.put("listener.name.http.ssl.truststore.type", "PEM");
        settings.put(
                "listener.name.http.ssl.truststore.location",
                certificates.file("ca.pem").toString());
        settings.put("listener.name.http.ssl.client.auth", "requested");
        return ListenerSecurity.ofHttp(
                BrokerConfig.load(
                        new ConfigSources("test", settings, null, Map.of(), List.of(), 2)));
    }

    private int listen(String host, Optional<ListenerSecurity> tls, Set<String> anonymous)
            throws Exception {
        AdminHttp http =
                AdminHttp.start(
                        new InetSocketAddress(host, 0),
                        new RouteTable(ROUTES, AuditLog.none()),
                        new HttpGate(
                                logins(),
                                tls,
                                new HttpRights(Optional.of(authorizer()), AuditLog.none()),
                                address -> address.getHostAddress().equals(HERE),
                                anonymous));
        open.add(http);
        return http.address().getPort();
    }

    private Logins logins() {
        return new Logins(users, true, new RefusalLog(System::nanoTime), InstantSource.system());
    }

    private static String login(String user, String password) {
        return "Authorization: Basic "
                + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8))
                + "\r\n";
    }

    /// @return the status
    private int plain(String host, int port, String request, String headers) throws Exception {
        try (Socket socket = new Socket(InetAddress.getByName(host), port)) {
            return ask(socket, host + ":" + port, request, headers);
        }
    }

    /// A plain request whose `Host` and `Origin` are `name`, as a page of that site sends it.
    private int named(String address, int port, String name, String request) throws Exception {
        try (Socket socket = new Socket(InetAddress.getByName(address), port)) {
            return ask(socket, name, request, "Origin: http://" + name + "\r\n");
        }
    }

    private int encrypted(int port, String request, String headers, @Nullable String keys)
            throws Exception {
        return encrypted(ELSEWHERE, port, request, headers, keys);
    }

    private int encrypted(
            String name, int port, String request, String headers, @Nullable String keys)
            throws Exception {
        Map<String, Object> settings = new HashMap<>();
        settings.put("ssl.truststore.type", "PEM");
        settings.put("ssl.truststore.location", certificates.file("ca.pem").toString());
        if (keys != null) {
            settings.put("ssl.keystore.type", "PEM");
            settings.put("ssl.keystore.location", certificates.file(keys).toString());
        }
        ConfigDef definition = new ConfigDef();
        SslConfigs.addClientSslSupport(definition);
        try (DefaultSslEngineFactory factory = new DefaultSslEngineFactory()) {
            factory.configure(new HashMap<>(definition.parse(settings)));
            try (Socket socket =
                    factory.sslContext().getSocketFactory().createSocket(ELSEWHERE, port)) {
                return ask(socket, name + ":" + port, request, headers);
            }
        }
    }

    private int ask(Socket socket, String host, String request, String headers) throws Exception {
        socket.setSoTimeout(20_000);
        socket.getOutputStream()
                .write(
                        (request
                                        + " HTTP/1.1\r\nHost: "
                                        + host
                                        + "\r\nConnection: close\r\nContent-Length: 0\r\n"
                                        + headers
                                        + "\r\n")
                                .getBytes(UTF_8));
        var answer = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
        String status = answer.readLine();
        if (request.equals("GET /metrics")) {
            lastBody = answer.lines().collect(Collectors.joining("\n"));
        }
        return Integer.parseInt(String.valueOf(status).split(" ", 3)[1]);
    }

    @Test
    void onThisMachineNobodyIsAskedForALogin() throws Exception {
        int port = listen(HERE, tls(), Set.of("health"));

        assertThat(plain(HERE, port, "GET /api/v1/cluster", "")).isEqualTo(200);
        assertThat(plain(HERE, port, "POST /api/v1/archive/flush", "")).isEqualTo(200);
    }

    @Test
    void everyAddressOfTheLoopbackIsThisMachine() throws Exception {
        AdminHttp http =
                AdminHttp.start(
                        new InetSocketAddress(ELSEWHERE, 0),
                        new RouteTable(ROUTES, AuditLog.none()),
                        new HttpGate(
                                logins(),
                                Optional.empty(),
                                new HttpRights(Optional.of(authorizer()), AuditLog.none()),
                                InetAddress::isLoopbackAddress,
                                Set.of()));
        open.add(http);

        assertThat(plain(ELSEWHERE, http.address().getPort(), "GET /api/v1/cluster", ""))
                .isEqualTo(200);
    }

    @Test
    void aPageOfAnotherSiteChangesNothing() throws Exception {
        int port = listen(HERE, Optional.empty(), Set.of("health"));
        String flush = "POST /api/v1/archive/flush";

        for (String header :
                List.of(
                        "Origin: https://evil.example\r\n",
                        "Origin: null\r\n",
                        "Sec-Fetch-Site: cross-site\r\n",
                        "Sec-Fetch-Site: same-site\r\n")) {
            assertThat(plain(HERE, port, flush, header)).as(header).isEqualTo(403);
        }
        assertThat(
                        plain(
                                HERE,
                                port,
                                flush,
                                "Origin: http://"
                                        + HERE
                                        + ":"
                                        + port
                                        + "\r\nSec-Fetch-Site: same-origin\r\n"))
                .isEqualTo(200);
    }

    @Test
    void withoutALoginOnlyAddressesAndLocalhostNameTheListener() throws Exception {
        int local = listen(HERE, Optional.empty(), Set.of("health"));
        int remote = listen(ELSEWHERE, Optional.empty(), Set.of("health"));
        String flush = "POST /api/v1/archive/flush";

        for (String name :
                List.of(
                        "127.other.example:9644",
                        "127.0.0.1.other.example",
                        "localhost.other.example:9644",
                        "other.localhost",
                        "broker-1:9644")) {
            assertThat(named(HERE, local, name, flush)).as(name).isEqualTo(421);
            assertThat(named(HERE, local, name, "GET /api/v1/cluster")).as(name).isEqualTo(421);
            assertThat(named(ELSEWHERE, remote, name, "GET /health/live")).as(name).isEqualTo(421);
        }
        for (String name :
                List.of(
                        "localhost",
                        "LocalHost:9644",
                        "127.0.0.1:9644",
                        "0.0.0.0:9644",
                        "[::1]:9644",
                        "[0:0:0:0:0:0:0:0]:9644")) {
            assertThat(named(HERE, local, name, flush)).as(name).isEqualTo(200);
            assertThat(named(ELSEWHERE, remote, name, "GET /health/live")).as(name).isEqualTo(200);
        }
    }

    @Test
    void withALoginAnyNameWillDo() throws Exception {
        int port = listen(ELSEWHERE, tls(), Set.of("health"));
        String name = "broker-1.example";
        String live = "GET /health/live";
        String nobody = login("nobody", "nobody-secret");

        assertThat(encrypted(name, port, live, "", null)).isEqualTo(421);
        assertThat(encrypted(name, port, live, login("nobody", "wrong"), null)).isEqualTo(401);
        assertThat(encrypted(name, port, live, nobody, null)).isEqualTo(200);
        assertThat(encrypted(name, port, "GET /metrics", nobody, null)).isEqualTo(403);
        assertThat(encrypted(name, port, "GET /metrics", "", "client.pem")).isEqualTo(200);
    }

    @Test
    void withoutACertificateOtherMachinesReadWhatIsOpenAndNothingElse() throws Exception {
        int port = listen(ELSEWHERE, Optional.empty(), Set.of("health"));
        int more = listen(ELSEWHERE, Optional.empty(), Set.of("health", "metrics"));

        assertThat(plain(ELSEWHERE, port, "GET /health/live", "")).isEqualTo(200);
        assertThat(plain(ELSEWHERE, port, "GET /metrics", "")).isEqualTo(403);
        assertThat(plain(ELSEWHERE, more, "GET /metrics", "")).isEqualTo(200);
        String admin = login("admin", "admin-secret");
        assertThat(plain(ELSEWHERE, more, "GET /api/v1/cluster", admin)).isEqualTo(403);
        assertThat(plain(ELSEWHERE, more, "POST /api/v1/archive/flush", admin)).isEqualTo(403);
    }

    @Test
    void overTlsAUserReadsOrChangesAsItsRightsAllow() throws Exception {
        int port = listen(ELSEWHERE, tls(), Set.of("health"));
        String read = "GET /api/v1/cluster";
        String change = "POST /api/v1/archive/flush";

        assertThat(encrypted(port, "GET /health/live", "", null)).isEqualTo(200);
        assertThat(encrypted(port, read, "", null)).isEqualTo(401);
        assertThat(encrypted(port, read, login("reader", "wrong"), null)).isEqualTo(401);
        assertThat(encrypted(port, read, login("stranger", "x"), null)).isEqualTo(401);
        assertThat(encrypted(port, read, "Authorization: Basic !\r\n", null)).isEqualTo(401);
        assertThat(encrypted(port, read, login("nobody", "nobody-secret"), null)).isEqualTo(403);
        assertThat(encrypted(port, read, login("reader", "reader-secret"), null)).isEqualTo(200);
        assertThat(encrypted(port, change, login("reader", "reader-secret"), null)).isEqualTo(403);
        assertThat(encrypted(port, change, login("admin", "admin-secret"), null)).isEqualTo(200);
    }

    @Test
    void openMetricsNameTopicsAndGroupsOnlyToWhoMayDescribeTheCluster() throws Exception {
        int port = listen(ELSEWHERE, tls(), Set.of("metrics"));

        for (String weak :
                List.of("", login("nobody", "nobody-secret"), login("reader", "wrong"))) {
            assertThat(encrypted(port, "GET /metrics", weak, null)).isEqualTo(200);
            assertThat(lastBody)
                    .contains("varve_ready", "named-3")
                    .doesNotContain("named-1", "named-2");
        }
        encrypted(port, "GET /metrics", login("reader", "reader-secret"), null);
        assertThat(lastBody).contains("named-1", "named-2", "named-3");
        plain(HERE, listen(HERE, tls(), Set.of("metrics")), "GET /metrics", "");
        assertThat(lastBody).contains("named-1", "named-2", "named-3");
    }

    @Test
    void aCertificateIsALoginToo() throws Exception {
        int port = listen(ELSEWHERE, tls(), Set.of("health"));

        assertThat(encrypted(port, "GET /metrics", "", "client.pem")).isEqualTo(200);
        assertThat(encrypted(port, "POST /api/v1/archive/flush", "", "client.pem")).isEqualTo(403);
    }
}
