// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.doctor;

import io.varve.admin.cluster.Concern;
import io.varve.admin.cluster.Health;
import io.varve.admin.cluster.Names;
import io.varve.admin.cluster.Overview;
import io.varve.admin.cluster.Safety;
import io.varve.admin.cluster.Survey;
import io.varve.admin.doctor.Check.Area;
import io.varve.broker.http.AdminView.ShardState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Judges a cluster by its brokers' reports. Stateless.
public final class ClusterChecks {
    /// Retention pauses at five minutes between a broker and the store; logs are hard to compare
    /// long before.
    private static final Duration SKEW_MAX = Duration.ofSeconds(30);

    private ClusterChecks() {}

    /// @param version of the program that asks
    /// @param began, ended of the survey, by this machine's clock
    public static List<Check> of(
            Survey survey, Overview overview, String version, Instant began, Instant ended) {
        List<Check> checks = new ArrayList<>();
        checks.add(safety(overview.safety()));
        List<Concern> concerns = overview.concerns();
        if (concerns.isEmpty()) {
            checks.add(
                    Area.cluster.ok(
                            "health",
                            "brokers, shards, disks, jobs and certificates need no attention"));
        }
        for (Concern concern : concerns) {
            checks.add(
                    new Check(
                            Area.cluster,
                            "health",
                            concern.severity() == Concern.Severity.critical
                                    ? Check.Result.failed
                                    : Check.Result.warning,
                            Stream.concat(Stream.of(concern.problem()), concern.details().stream())
                                    .collect(Collectors.joining("; ")),
                            concern.nextStep()));
        }
        checks.add(replication(survey));
        checks.add(versions(survey, version));
        checks.add(clocks(survey, began, ended));
        return checks;
    }

    private static Check safety(Safety safety) {
        String finding =
                Character.toLowerCase(safety.sentence().charAt(0)) + safety.sentence().substring(1);
        String remedy =
                "mend what the health checks name; `varve recover plan --cluster` shows what a restore would give";
        return switch (safety.state()) {
            case safe -> Area.cluster.ok("safety", finding);
            case unknown -> Area.cluster.warning("safety", finding, remedy);
            case unsafe -> Area.cluster.failed("safety", finding, remedy);
        };
    }

    private static Check replication(Survey survey) {
        if (survey.state().brokers().size() < 3) {
            return Area.cluster.ok(
                    "replication", "fewer than three brokers: the failure of one can stop writes");
        }
        Set<Integer> used =
                survey.details().values().stream()
                        .flatMap(details -> details.protection().usedShards().stream())
                        .collect(Collectors.toSet());
        List<Integer> few =
                survey.state().shards().stream()
                        .filter(shard ->
                                used.contains(shard.shard()) && shard.replicas().size() < 3)
                        .map(ShardState::shard)
                        .toList();
        return few.isEmpty()
                ? Area.cluster.ok(
                        "replication",
                        "no shard with partitions is known to have fewer than three replicas")
                : Area.cluster.warning(
                        "replication",
                        Names.of("shard", few, "has", "have")
                                + " fewer than three replicas: the failure of one broker can stop writes",
                        "find the topics with `varve topic list`, and run `varve cluster reassign TOPIC --replication 3`");
    }

    private static Check versions(Survey survey, String own) {
        List<String> others =
                survey.reports().values().stream()
                        .map(report -> report.info().version())
                        .filter(version -> !version.equals(own))
                        .distinct()
                        .toList();
        return others.isEmpty()
                ? Area.cluster.ok("versions", "the brokers run " + own + ", as this program does")
                : Area.cluster.warning(
                        "versions",
                        "this program is "
                                + own
                                + ", and brokers run "
                                + String.join(" and ", others),
                        "use the brokers' version for restores and repairs");
    }

    private static Check clocks(Survey survey, Instant began, Instant ended) {
        List<Integer> off =
                survey.details().entrySet().stream()
                        .filter(each -> {
                            Instant theirs = Instant.parse(each.getValue().now());
                            return theirs.isBefore(began.minus(SKEW_MAX))
                                    || theirs.isAfter(ended.plus(SKEW_MAX));
                        })
                        .map(Map.Entry::getKey)
                        .toList();
        if (survey.details().isEmpty()) {
            return Area.cluster.skipped(
                    "clocks", "brokers of this version do not tell their time", "upgrade them");
        }
        if (!survey.clockJumps().isEmpty()) {
            return Area.cluster.warning(
                    "clocks",
                    Health.CLOCK_JUMPED + ": " + String.join("; ", survey.clockJumps()),
                    Health.CLOCK_REMEDY);
        }
        return off.isEmpty()
                ? Area.cluster.ok(
                        "clocks", "within " + SKEW_MAX.toSeconds() + " s of this machine's")
                : Area.cluster.warning(
                        "clocks",
                        Names.of("broker", off, "is", "are")
                                + " more than "
                                + SKEW_MAX.toSeconds()
                                + " s ahead of this machine or behind it",
                        "run NTP everywhere: restores to a moment go by the controller's clock");
    }
}
