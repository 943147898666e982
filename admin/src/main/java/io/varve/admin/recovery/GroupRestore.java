// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.recovery;

import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.admin.groups.GroupSeeks;
import io.varve.admin.groups.SeekPlan;
import io.varve.admin.groups.SeekTarget;
import io.varve.recovery.Failure;
import io.varve.recovery.history.PastOffsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;

/// Takes several groups back to the offsets that they had at one time. Owner: one thread.
public final class GroupRestore {
    /// Each is one reading of the bucket.
    public static final int GROUPS_MAX = 20;

    private final Cluster cluster;

    /// @param groups those that can be set
    /// @param leftOut the others
    public record Plan(List<Planned> groups, List<Unchanged> leftOut) {}

    /// @param asOf ISO 8601: the time that was asked for, or the tick before it when the bucket
    ///   does not tell what came next
    public record Planned(String asOf, SeekPlan seek) {}

    /// A group whose offsets are not set, or not known to be.
    public record Unchanged(String group, String why) {}

    /// @param set the groups that have the planned offsets now
    public record Restored(List<String> set, List<Unchanged> unchanged) {}

    public GroupRestore(Cluster cluster) {
        this.cluster = cluster;
    }

    /// Changes nothing.
    ///
    /// @param recreated whether a topic with another id counts as the same
    /// @param visible the topics that the plan may name
    public Plan plan(
            List<String> groups, Instant time, boolean recreated, Predicate<String> visible)
            throws CommandFailure {
        if (groups.isEmpty() || groups.size() > GROUPS_MAX) {
            throw new CommandFailure(
                    new Failure(
                            "cannot plan for " + groups.size() + " groups",
                            "choose 1 to " + GROUPS_MAX + " at a time"));
        }
        List<Planned> planned = new ArrayList<>();
        List<Unchanged> leftOut = new ArrayList<>();
        try (Admin admin = cluster.admin()) {
            GroupSeeks seeks = new GroupSeeks(cluster, admin);
            for (String group : groups) {
                PastOffsets past = seeks.past(group, time);
                var seen =
                        new PastOffsets(
                                group,
                                past.knownAt(),
                                past.offsets().stream()
                                        .filter(each -> visible.test(each.topic()))
                                        .toList());
                List<String> notes = new ArrayList<>();
                if (seen.offsets().size() < past.offsets().size()) {
                    notes.add("offsets in topics that you may not describe stay as they are");
                }
                try {
                    SeekPlan seek =
                            seeks.plan(
                                    group,
                                    List.of(),
                                    new SeekTarget.AsOf(seen, recreated, ZoneOffset.UTC),
                                    notes::add);
                    if (seek.active()) {
                        notes.add("its members join again, and go on at these offsets");
                    }
                    planned.add(
                            new Planned(
                                    past.knownAt(),
                                    new SeekPlan(group, seek.partitions(), seek.active(), notes)));
                } catch (CommandFailure e) {
                    notes.addFirst(String.valueOf(e.getMessage()));
                    leftOut.add(new Unchanged(group, String.join("; ", notes)));
                }
            }
        }
        return new Plan(planned, leftOut);
    }

    /// Each group gets exactly its planned offsets, or is named with the reason.
    ///
    /// @param progress told how many groups are done
    public Restored run(Plan plan, IntConsumer progress) throws CommandFailure {
        List<String> set = new ArrayList<>();
        List<Unchanged> unchanged = new ArrayList<>(plan.leftOut());
        try (Admin admin = cluster.admin()) {
            for (int done = 0; done < plan.groups().size(); done++) {
                progress.accept(done);
                SeekPlan seek = plan.groups().get(done).seek();
                try {
                    new GroupSeeks(cluster, admin).apply(seek);
                    set.add(seek.group());
                } catch (CommandFailure e) {
                    unchanged.add(new Unchanged(seek.group(), String.valueOf(e.getMessage())));
                }
            }
        }
        return new Restored(set, unchanged);
    }
}
