// SPDX-License-Identifier: Apache-2.0
package io.varve.console.recovery;

import io.varve.admin.CommandFailure;
import io.varve.admin.inside.InnerCluster;
import io.varve.admin.recovery.GroupRestore;
import io.varve.admin.recovery.RestorePoints;
import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.HttpUser;
import io.varve.broker.http.Route;
import io.varve.console.site.Job;
import io.varve.console.site.Show;
import io.varve.console.site.Site;
import io.varve.console.site.Visit;
import io.varve.recovery.Failure;
import io.varve.recovery.snapshot.Moment;
import io.varve.recovery.snapshot.TickFinder;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// Plans to take groups back to their earlier offsets, and offers to run that. Thread-safe.
public final class GroupRestorePages {
    private final Site site;
    private final BucketReads reads;
    private final Plans plans;

    /// @param at, point one of them
    /// @param recreated also in topics that were created again since, as by a restore
    public record Wish(
            List<String> groups,
            @Nullable String at,
            @Nullable String point,
            @Nullable Boolean recreated) {}

    /// @param offer null when no group can be set
    public record Planned(GroupRestore.Plan plan, Plans.@Nullable Offer offer) {}

    public record Page(
            String title, When when, List<String> groups, boolean recreated, Planned planned) {}

    GroupRestorePages(Site site, BucketReads reads, Plans plans) {
        this.site = site;
        this.reads = reads;
        this.plans = plans;
    }

    List<Route> routes() {
        return List.of(
                site.page("/recovery/groups", this::page),
                site.post("/api/v1/recovery/groups/plan", this::json)
                        .describe(
                                "Plans to take groups back to their earlier offsets; changes nothing",
                                Planned.class)
                        .taking(Wish.class));
    }

    private Planned json(Visit visit) throws CommandFailure, InterruptedException {
        visit.user().requireOnCluster(AclOperation.ALTER);
        Wish wish = visit.body(Wish.class);
        if (wish.groups() == null || wish.groups().stream().anyMatch(Objects::isNull)) {
            throw new CommandFailure(
                    new Failure("no groups are named", "give groups, as a list of names"));
        }
        return plan(
                visit,
                wish.groups().stream().distinct().toList(),
                When.of(wish.at(), wish.point(), site),
                Objects.requireNonNullElse(wish.recreated(), false),
                "/recovery");
    }

    private HttpAnswer page(Visit visit) throws CommandFailure, InterruptedException {
        visit.user().requireOnCluster(AclOperation.ALTER);
        List<String> groups = MomentPages.chosen(visit, "group");
        When when = When.of(visit, site);
        boolean recreated = visit.flag("recreated");
        return Loading.waits(visit)
                ? visit.render(
                        "recovery/groups",
                        new Page(
                                title(groups),
                                when,
                                groups,
                                recreated,
                                plan(visit, groups, when, recreated, visit.query().target())))
                : new Loading(
                                title(groups),
                                null,
                                "Reading the earlier offsets. Nothing is changed")
                        .render(visit);
    }

    private static String title(List<String> groups) {
        return "Restore the offsets of " + named(groups);
    }

    private static String named(List<String> groups) {
        return groups.size() == 1 && !groups.getFirst().isBlank()
                ? groups.getFirst()
                : Show.count(groups.size(), "group");
    }

    private Planned plan(
            Visit visit, List<String> groups, When when, boolean recreated, String page)
            throws CommandFailure, InterruptedException {
        HttpUser user = visit.user();
        groups.forEach(group -> user.require(AclOperation.READ, ResourceType.GROUP, group));
        Instant time = timeOf(when, visit);
        GroupRestore.Plan plan =
                reads.alone(() ->
                        new GroupRestore(visit.cluster())
                                .plan(
                                        groups,
                                        time,
                                        recreated,
                                        topic ->
                                                user.may(
                                                        AclOperation.DESCRIBE,
                                                        ResourceType.TOPIC,
                                                        topic)));
        List<String> set = plan.groups().stream().map(each -> each.seek().group()).toList();
        return new Planned(
                plan,
                set.isEmpty()
                        ? null
                        : plans.offer(
                                user,
                                named(set),
                                List.of(),
                                new Plans.Order(
                                        title(groups),
                                        page,
                                        (owner, job) -> {
                                            try (InnerCluster cluster = site.open(owner)) {
                                                return new GroupRestore(cluster)
                                                        .run(
                                                                plan,
                                                                done ->
                                                                        job.report(
                                                                                new Job.Step(
                                                                                        "Setting offsets",
                                                                                        done,
                                                                                        set
                                                                                                .size())));
                                            }
                                        })));
    }

    private Instant timeOf(When when, Visit visit) throws CommandFailure, InterruptedException {
        if (when.moment() instanceof Moment.Before cut) {
            return reads.alone(() -> {
                TickFinder finder = new TickFinder(reads.forOutlines());
                return Instant.ofEpochMilli(finder.timeMsOf(finder.find(cut)));
            });
        }
        if (when.point() == null) {
            return Optional.ofNullable(when.at())
                    .orElseThrow(() ->
                            new CommandFailure(
                                    new Failure("no moment is named", "give at or point")));
        }
        return new RestorePoints(visit.cluster())
                .list().points().stream()
                        .filter(point -> point.name().equals(when.point()))
                        .flatMap(point -> Stream.ofNullable(point.time()))
                        .map(Instant::parse)
                        .findFirst()
                        .orElseThrow(() ->
                                new CommandFailure(
                                        CommandFailure.Kind.NOT_FOUND,
                                        new Failure(
                                                "no such restore point: " + when.point(),
                                                "choose one from the list")));
    }
}
