// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.doctor;

import io.varve.admin.BrokerApi;
import io.varve.admin.CommandFailure;
import io.varve.admin.bucket.LastAudits;
import io.varve.admin.cluster.Attempt;
import io.varve.admin.cluster.Overview;
import io.varve.admin.cluster.Survey;
import io.varve.admin.doctor.BucketChecks;
import io.varve.admin.doctor.Check;
import io.varve.admin.doctor.Check.Area;
import io.varve.admin.doctor.ClusterChecks;
import io.varve.broker.config.HostPort;
import io.varve.broker.config.Secrets;
import io.varve.broker.feature.archive.ArchiveRoutes.LastAudit;
import io.varve.broker.http.AdminView.ClusterInfo;
import io.varve.cli.shell.BucketAccess;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.Output;
import io.varve.cli.shell.ProgressLine;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.audit.AuditSummary;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.Node;

/// One run of all checks, from this machine outwards. A failure skips only the checks that depend
/// on it. Owner: one command.
final class Examination {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(5);
    private static final Duration BUCKET_LIMIT = Duration.ofSeconds(30);

    private final ClusterAccess cluster;
    private final BucketAccess bucket;
    private final String version;
    private final InstantSource clock = InstantSource.system();
    private final List<Check> checks = new ArrayList<>();
    private final AtomicReference<String> step = new AtomicReference<>("");
    private List<BrokerApi> brokers = List.of();
    private Optional<Survey> survey = Optional.empty();
    private boolean reached;

    /// What is printed.
    ///
    /// @param passed no check has failed
    record Diagnosis(boolean passed, List<Check> checks) {}

    private Examination(ClusterAccess cluster, BucketAccess bucket, String version) {
        this.cluster = cluster;
        this.bucket = bucket;
        this.version = version;
    }

    static Examination run(
            Output output, ClusterAccess cluster, BucketAccess bucket, String version) {
        Examination examination = new Examination(cluster, bucket, version);
        // Before the progress line: this may ask for a password.
        boolean usable = examination.settings();
        try (ProgressLine _ =
                ProgressLine.onTerminal(output, () -> "checking the " + examination.step.get())) {
            examination.step.set("connection");
            boolean connected = usable && examination.connection();
            examination.step.set("cluster");
            examination.cluster(connected);
            examination.step.set("bucket");
            examination.bucket();
        }
        return examination;
    }

    Diagnosis diagnosis() {
        return new Diagnosis(
                checks.stream().noneMatch(check -> check.result() == Check.Result.failed), checks);
    }

    /// Whether a broker or the bucket answered at all.
    boolean reached() {
        return reached;
    }

    /// Those that are reached from this machine.
    List<BrokerApi> brokers() {
        return brokers;
    }

    Optional<Survey> survey() {
        return survey;
    }

    private boolean settings() {
        checks.add(
                Area.client.ok(
                        "program",
                        "varve "
                                + version
                                + ", Java "
                                + Runtime.version()
                                + ", "
                                + System.getProperty("os.name")
                                + " "
                                + System.getProperty("os.arch")));
        try {
            checks.add(
                    Area.client.ok(
                            "settings",
                            "security.protocol="
                                    + cluster.clientProperties(cluster.bootstrap())
                                            .getProperty("security.protocol", "PLAINTEXT")));
            return true;
        } catch (CommandFailure e) {
            checks.add(
                    Area.client.failed(
                            "settings",
                            message(e),
                            "correct the login options, the file of --command-config or the profile"));
            return false;
        }
    }

    private boolean connection() {
        List<Node> nodes;
        try {
            cluster.requireBroker();
        } catch (CommandFailure e) {
            checks.add(
                    Area.client.failed(
                            "connection",
                            message(e),
                            "start a broker, or give its Kafka address with --bootstrap; a broker that is not ready answers at --http"));
            return false;
        }
        checks.add(Area.client.ok("connection", cluster.bootstrap() + " answers"));
        reached = true;
        try {
            nodes = cluster.nodes();
        } catch (CommandFailure e) {
            checks.add(
                    Area.client.failed(
                            "login",
                            message(e),
                            e.kind() == CommandFailure.Kind.DENIED
                                    ? "check --user, its password, --mechanism and --ca-file"
                                    : "check --tls and --user, and that this machine reaches the brokers' advertised.listeners"));
            return false;
        }
        checks.add(Area.client.ok("login", "the cluster accepts this client"));
        checks.add(addresses(nodes));
        return true;
    }

    /// Clients leave the bootstrap address for the advertised ones.
    private static Check addresses(List<Node> nodes) {
        List<Node> open = Attempt.values(Attempt.each(nodes, CONNECT_LIMIT, Examination::connect));
        List<String> closed =
                nodes.stream()
                        .filter(node -> !open.contains(node))
                        .map(node ->
                                "broker "
                                        + node.id()
                                        + " at "
                                        + new HostPort(node.host(), node.port()))
                        .toList();
        return closed.isEmpty()
                ? Area.client.ok("addresses", "the advertised address of every live broker answers")
                : Area.client.failed(
                        "addresses",
                        "no connection to " + String.join(", ", closed),
                        "set advertised.listeners to addresses that clients reach, and open the firewall for them");
    }

    private static Node connect(Node node) throws CommandFailure {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(node.host(), node.port()));
            return node;
        } catch (IOException e) {
            throw new CommandFailure("no connection: broker=" + node.id(), e);
        }
    }

    private void cluster(boolean connected) {
        try {
            if (!connected && cluster.namedBroker().isEmpty()) {
                checks.add(
                        Area.cluster.skipped(
                                "reports",
                                "no broker was reached",
                                "mend the client's checks, or give --http"));
                return;
            }
            brokers = cluster.brokers();
            Instant began = clock.instant();
            Survey found =
                    Survey.of(brokers, Survey.COMMAND_LIMIT)
                            .completedBy(brokers.getFirst(), Survey.COMMAND_LIMIT);
            survey = Optional.of(found);
            reached = true;
            checks.add(
                    Area.cluster.ok(
                            "reports",
                            found.reports().size()
                                    + " of "
                                    + found.state().brokers().size()
                                    + " brokers answer"));
            Instant ended = clock.instant();
            AuditSummary audit =
                    Attempt.begin(Survey.COMMAND_LIMIT, () -> LastAudits.of(cluster))
                            .find()
                            .map(LastAudit::audit)
                            .orElse(null);
            checks.addAll(
                    ClusterChecks.of(
                            found, Overview.of(found).withAudit(audit), version, began, ended));
        } catch (CommandFailure e) {
            checks.add(
                    e.kind() == CommandFailure.Kind.DENIED
                            ? Area.cluster.skipped(
                                    "reports",
                                    message(e),
                                    "log in as a user with Describe and DescribeConfigs on the cluster, or run this on a broker's machine with --http")
                            : Area.cluster.failed(
                                    "reports",
                                    message(e),
                                    "run this on a broker's machine, or give --http with a listener that has TLS"));
        }
    }

    private void bucket() {
        Optional<ClusterInfo> info =
                survey.map(found -> found.reports().firstEntry().getValue().info());
        boolean named = !bucket.url().isEmpty();
        if (!named && info.isEmpty()) {
            checks.add(
                    Area.bucket.skipped(
                            "access", "no broker said which bucket it uses", "give --bucket URL"));
            return;
        }
        String url = named ? bucket.url() : info.orElseThrow().bucket();
        try {
            checks.addAll(
                    Attempt.begin(
                                    BUCKET_LIMIT,
                                    () -> {
                                        try (ObjectStore store = bucket.openUnwritable(url)) {
                                            return BucketChecks.of(
                                                    store,
                                                    info.map(ClusterInfo::clusterId).orElse(null),
                                                    clock);
                                        } catch (ObjectStoreException e) {
                                            throw new CommandFailure(
                                                    "cannot read " + url + ": " + e.getMessage(),
                                                    e);
                                        }
                                    })
                            .get());
            reached = true;
        } catch (CommandFailure e) {
            // The brokers' bucket need not be open to this machine, until it is to restore.
            checks.add(
                    new Check(
                            Area.bucket,
                            "access",
                            named ? Check.Result.failed : Check.Result.warning,
                            message(e),
                            "to restore from this machine, it needs the bucket's credentials, and --key-file if that is encrypted; see docs/object-stores.md"));
        }
    }

    private static String message(CommandFailure failure) {
        return Secrets.UNKNOWN.hide(String.valueOf(failure.getMessage()));
    }
}
