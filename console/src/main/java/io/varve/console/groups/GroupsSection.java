// SPDX-License-Identifier: Apache-2.0
package io.varve.console.groups;

import io.varve.admin.CommandFailure;
import io.varve.admin.groups.GroupLags;
import io.varve.admin.groups.GroupReports;
import io.varve.admin.groups.Groups;
import io.varve.admin.groups.SeekPlan;
import io.varve.broker.feature.lag.GroupOrder;
import io.varve.broker.feature.lag.GroupQuery;
import io.varve.broker.http.Route;
import io.varve.console.site.Paging;
import io.varve.console.site.Site;
import io.varve.console.site.Visit;
import io.varve.recovery.Failure;
import java.util.List;

/// The routes of the groups pages. Stateless.
public final class GroupsSection {
    private static final String GROUP = "group: its name";
    private static final String OFFSET = "offset: how many rows to leave out";
    private static final String LIMIT = "limit: how many rows at most";
    private static final String CONFIRM = "confirm: the group's name";

    private GroupsSection() {}

    /// A group that is gone.
    public record DeletedGroup(String group) {}

    public static List<Route> routes(Site site) {
        return List.of(
                site.page("/groups", visit -> visit.render("groups/list", GroupListPage.of(visit))),
                site.page(
                        "/groups/detail",
                        visit -> visit.render("groups/detail", GroupPage.of(visit))),
                site.page(
                        "/groups/seek",
                        visit -> visit.render("groups/seek", SeekPage.blank(visit))),
                site.form("/groups/seek", visit -> SeekPage.preview(visit, site.clock())),
                site.form("/groups/seek/apply", SeekPage::apply),
                site.form(
                        "/groups/delete",
                        visit ->
                                visit.done(
                                        "/groups", "Deleted group " + delete(visit).group() + ".")),
                site.get("/api/v1/groups", visit -> GroupListPage.of(visit).groups())
                        .describe(
                                "The groups, with their lag in the topics that the user may describe",
                                GroupLags.Groups.class,
                                "search: a part of the name",
                                "state: only groups in this state",
                                "topic: only groups with offsets in this topic, and their lag in it",
                                "sort: name, members, records, time or retention",
                                "reverse: true for the opposite order",
                                OFFSET,
                                LIMIT),
                site.get("/api/v1/groups/detail", visit -> GroupPage.of(visit).view())
                        .describe(
                                "A group: members, lag by partition, and its history",
                                GroupReports.View.class,
                                GROUP,
                                "sort: of its partitions: name, records, time or retention",
                                OFFSET,
                                LIMIT),
                site.post(
                                "/api/v1/groups/seek/plan",
                                visit ->
                                        visit.body(SeekWish.class)
                                                .plan(visit.cluster(), site.clock().instant()))
                        .describe(
                                "The offsets that a seek would set; changes nothing",
                                SeekPlan.class)
                        .taking(SeekWish.class),
                site.post(
                                "/api/v1/groups/seek",
                                visit -> SeekPage.apply(visit, visit.body(SeekPlan.class)))
                        .describe(
                                "Set exactly the offsets of a plan; members join again; 409 if anything has changed since",
                                SeekPlan.class,
                                CONFIRM)
                        .taking(SeekPlan.class),
                site.post("/api/v1/groups/delete", GroupsSection::delete)
                        .describe(
                                "Delete a group that has no members, with its offsets",
                                DeletedGroup.class,
                                GROUP,
                                CONFIRM));
    }

    /// Blanks are part of a name.
    static String group(Visit visit) throws CommandFailure {
        return visit.exact("group")
                .orElseThrow(
                        () -> new CommandFailure(new Failure("no value for group", "give one")));
    }

    private static DeletedGroup delete(Visit visit) throws CommandFailure, InterruptedException {
        String group = group(visit);
        visit.requireConfirmation(group);
        new Groups(visit.cluster(), visit.cluster().admin()).delete(List.of(group));
        resample(visit);
        return new DeletedGroup(group);
    }

    /// So that a list of thousands shows a change at once.
    static void resample(Visit visit) throws CommandFailure, InterruptedException {
        var _ = new GroupLags(visit.cluster(), true).list(GroupQuery.first(GroupOrder.NAME, 0));
    }

    /// How many rows must be asked for, to have those of the page.
    static int rowsUpToPage(Visit visit) throws CommandFailure {
        return Paging.of(visit, Integer.MAX_VALUE).end();
    }

    /// The page's part of the rows from the first on.
    static <T> List<T> rowsOf(Paging paging, List<T> first) {
        return first.subList(
                Math.min(paging.offset(), first.size()), Math.min(paging.end(), first.size()));
    }
}
