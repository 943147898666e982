// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.cluster;

import io.varve.admin.BrokerApi;
import io.varve.admin.CommandFailure;
import io.varve.broker.feature.status.BrokerReport;
import io.varve.broker.feature.status.RetentionRoutes;
import io.varve.broker.http.AdminView.ArchiveStatus;
import io.varve.broker.http.AdminView.ClusterInfo;
import io.varve.broker.http.AdminView.ClusterState;
import io.varve.broker.http.AdminView.DiskState;
import io.varve.broker.http.AdminView.Jobs;
import io.varve.broker.http.AdminView.ShardStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The reports of all brokers, asked for side by side, so that one that hangs delays no other.
///
/// @param reports by node id; never empty
/// @param state as the first broker that answered has it
public record Survey(ClusterState state, SortedMap<Integer, BrokerReport> reports) {
    /// For commands. A broker answers from memory, so this is ample.
    public static final Duration COMMAND_LIMIT = Duration.ofSeconds(15);

    /// For pages: a broker that takes longer is shown as silent.
    public static final Duration PAGE_LIMIT = Duration.ofSeconds(2);

    /// @param limit for each but the first, which is the console's own broker and gets
    ///   [#COMMAND_LIMIT]
    /// @throws CommandFailure no broker gave a report: why the first one did not
    public static Survey of(List<BrokerApi> brokers, Duration limit) throws CommandFailure {
        List<Attempt<BrokerReport>> attempts =
                new ArrayList<>(
                        Attempt.each(brokers.subList(1, brokers.size()), limit, Survey::report));
        attempts.addFirst(Attempt.begin(COMMAND_LIMIT, () -> report(brokers.getFirst())));
        List<BrokerReport> answers = Attempt.values(attempts);
        ClusterState state =
                (answers.isEmpty() ? attempts.getFirst().get() : answers.getFirst()).state();
        return new Survey(state, new TreeMap<>()).with(answers);
    }

    /// Also asks, by way of `relay`, the brokers whose HTTP listener is not reached from here.
    public Survey completedBy(BrokerApi relay, Duration limit) {
        return with(
                Attempt.values(
                        Attempt.each(
                                silent(),
                                limit,
                                broker ->
                                        relay.get(
                                                "/api/v1/brokers/" + broker + "/report",
                                                BrokerReport.class))));
    }

    private Survey with(List<BrokerReport> more) {
        SortedMap<Integer, BrokerReport> all = new TreeMap<>(reports);
        more.forEach(report -> all.put(report.info().nodeId(), report));
        return new Survey(state, all);
    }

    private static BrokerReport report(BrokerApi broker) throws CommandFailure {
        Optional<BrokerReport> report = broker.find(BrokerReport.PATH, BrokerReport.class);
        return report.isPresent() ? report.get() : ofOlderVersion(broker);
    }

    private static BrokerReport ofOlderVersion(BrokerApi broker) throws CommandFailure {
        return new BrokerReport(
                broker.get("/api/v1/cluster", ClusterInfo.class),
                Shards.state(broker),
                broker.find("/api/v1/disk", DiskState.class).orElse(null),
                broker.get("/api/v1/archive/status", ArchiveStatus.class).shards(),
                broker.find("/api/v1/jobs", Jobs.class).map(Jobs::failing).orElse(List.of()),
                broker.find(RetentionRoutes.PATH, RetentionRoutes.RetentionState.class)
                        .map(RetentionRoutes.RetentionState::held)
                        .orElse(Map.of()),
                null);
    }

    /// Brokers that count as alive and gave no report.
    public List<Integer> silent() {
        return Majorities.alive(state).stream()
                .filter(broker -> !reports.containsKey(broker))
                .toList();
    }

    /// By node id; without brokers of older versions.
    public SortedMap<Integer, BrokerReport.Details> details() {
        SortedMap<Integer, BrokerReport.Details> details = new TreeMap<>();
        reports.forEach((broker, report) -> {
            if (report.details() != null) {
                details.put(broker, report.details());
            }
        });
        return details;
    }

    /// One line for each link and kind of problem.
    public List<String> linkProblems() {
        return details().values().stream()
                .flatMap(each -> Stream.ofNullable(each.linkProblems()))
                .flatMap(List::stream)
                .distinct()
                .toList();
    }

    /// One line for each mounted topic that does not follow its writer.
    public List<String> mountProblems() {
        return details().values().stream()
                .map(BrokerReport.Details::mountProblems)
                .filter(Objects::nonNull)
                .flatMap(List::stream)
                .distinct()
                .toList();
    }

    /// One line for each replica whose committed log differs from its leader's, or did lately.
    public List<String> divergedReplicas() {
        return details().entrySet().stream()
                .flatMap(broker ->
                        Objects.requireNonNullElse(
                                        broker.getValue().divergedReplicas(), List.<String>of())
                                .stream()
                                .map(line -> "broker=" + broker.getKey() + ", " + line))
                .toList();
    }

    /// One line for each broker whose machine's clock has jumped lately.
    public List<String> clockJumps() {
        return details().entrySet().stream()
                .filter(broker -> broker.getValue().clockJump() != null)
                .map(broker -> "broker=" + broker.getKey() + ", " + broker.getValue().clockJump())
                .toList();
    }

    /// Each shard as its leader has it.
    public List<ShardStatus> archives() {
        return reports.values().stream()
                .flatMap(report -> report.shards().stream())
                .filter(ShardStatus::leader)
                .toList();
    }

    /// @param silent the brokers that could not be asked, with the reason
    public Health health(List<String> silent) {
        SortedMap<Integer, DiskState> disks = new TreeMap<>();
        SortedMap<String, List<String>> held = new TreeMap<>();
        reports.forEach((broker, report) -> {
            if (report.disk() != null) {
                disks.put(broker, report.disk());
            }
            held.putAll(report.retentionHeld());
        });
        return Health.of(
                        state,
                        silent,
                        disks,
                        archives(),
                        reports.values().stream()
                                .flatMap(report -> report.failingJobs().stream())
                                .toList(),
                        held)
                .with(
                        divergedReplicas().stream()
                                .map(line ->
                                        Health.DIVERGED
                                                + ": "
                                                + line
                                                + "; "
                                                + Health.DIVERGED_REMEDY)
                                .toList())
                .with(
                        clockJumps().stream()
                                .map(line ->
                                        Health.CLOCK_JUMPED
                                                + ": "
                                                + line
                                                + "; "
                                                + Health.CLOCK_REMEDY)
                                .toList())
                .with(
                        mountProblems().stream()
                                .map(line -> "mount does not follow its writer: " + line)
                                .toList())
                .with(
                        linkProblems().stream()
                                .map(line ->
                                        "link does not follow everything: "
                                                + line
                                                + "; see `varve link status`")
                                .toList());
    }

    /// With the brokers of [#silent] as problems.
    public Health health() {
        return health(silent().stream().map(broker -> "broker=" + broker).toList());
    }
}
