// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.cluster;

import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.admin.groups.GroupLags;
import io.varve.broker.feature.lag.GroupOrder;
import io.varve.broker.feature.lag.GroupQuery;
import io.varve.broker.feature.lag.GroupRow;
import io.varve.broker.feature.lag.Lag;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Finds the groups that retention has overtaken, or will within an hour, of those that the user
/// may describe. Stateless.
public final class GroupsAtRisk {
    private static final Duration NOTICE = Duration.ofHours(1);
    private static final int ASKED_MAX = 100;
    private static final int NAMED_MAX = 3;

    private GroupsAtRisk() {}

    public static List<Concern> of(Cluster cluster) throws CommandFailure {
        return of(
                new GroupLags(cluster)
                        .list(GroupQuery.first(GroupOrder.RETENTION, ASKED_MAX))
                        .groups());
    }

    /// @param groups the most urgent first
    static List<Concern> of(List<GroupRow> groups) {
        List<String> overtaken = new ArrayList<>();
        List<String> soon = new ArrayList<>();
        for (GroupRow row : groups) {
            Lag lag = row.lag();
            Long leftMs = lag.retentionLeftMs();
            Long behindMs = lag.timeMs();
            if (lag.missedRecords() > 0) {
                overtaken.add(
                        "group " + row.group() + " has missed " + lag.missedRecords() + " offsets");
            } else if (leftMs != null
                    && leftMs < NOTICE.toMillis()
                    && (behindMs == null || behindMs > leftMs)) {
                // With a retention below an hour, only once half of it has passed.
                soon.add(
                        "group "
                                + row.group()
                                + " has "
                                + Duration.ofMillis(Math.max(0, leftMs)).toMinutes()
                                + " min left");
            }
        }
        return Stream.concat(
                        concern(
                                Concern.Severity.warning,
                                "records were deleted before a group read them",
                                overtaken,
                                "restore the topic on the recovery page, or accept the loss with `varve group seek`"),
                        concern(
                                Concern.Severity.critical,
                                "retention is about to overtake a group",
                                soon,
                                "start or add consumers, or gain time with `varve topic alter TOPIC --config retention.ms=MS`"))
                .toList();
    }

    private static Stream<Concern> concern(
            Concern.Severity severity, String problem, List<String> lines, String nextStep) {
        return lines.isEmpty()
                ? Stream.empty()
                : Stream.of(
                        new Concern(
                                severity,
                                Concern.Subject.groups,
                                problem,
                                Stream.concat(
                                                lines.stream().limit(NAMED_MAX),
                                                lines.size() > NAMED_MAX
                                                        ? Stream.of("and other groups")
                                                        : Stream.empty())
                                        .toList(),
                                nextStep));
    }
}
