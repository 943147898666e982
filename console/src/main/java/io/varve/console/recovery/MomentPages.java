// SPDX-License-Identifier: Apache-2.0
package io.varve.console.recovery;

import io.varve.admin.CommandFailure;
import io.varve.admin.recovery.PastState;
import io.varve.admin.recovery.Sight;
import io.varve.broker.http.Forms;
import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.Route;
import io.varve.console.site.Paging;
import io.varve.console.site.Show;
import io.varve.console.site.Site;
import io.varve.console.site.Visit;
import io.varve.recovery.Failure;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.acl.AclOperation;

/// The topics and groups of one moment, to choose from. Thread-safe.
public final class MomentPages {
    private final Site site;
    private final BucketReads reads;

    /// @param state with one page of the list that is shown
    /// @param topics, groups how many there were in all
    public record Page(
            When when,
            PastState state,
            int topics,
            int groups,
            boolean showsGroups,
            String filter,
            Paging paging,
            String read,
            String target) {}

    MomentPages(Site site, BucketReads reads) {
        this.site = site;
        this.reads = reads;
    }

    List<Route> routes() {
        return List.of(
                site.page("/recovery/moment", this::page),
                site.get(
                                "/api/v1/recovery/moment",
                                visit -> {
                                    visit.user().requireOnCluster(AclOperation.DESCRIBE);
                                    When when = When.of(visit, site);
                                    return new Sight(visit.user())
                                            .of(
                                                    reads.read(
                                                                    visit,
                                                                    PastState.class,
                                                                    when,
                                                                    () ->
                                                                            PastState.read(
                                                                                    reads
                                                                                            .forOutlines(),
                                                                                    when.moment()))
                                                            .value());
                                })
                        .describe(
                                "The topics and groups that the cluster had at a moment. Reads the bucket",
                                PastState.class,
                                When.AT,
                                When.POINT));
    }

    static boolean matches(String name, String filter) {
        return name.toLowerCase(Locale.ROOT).contains(filter.toLowerCase(Locale.ROOT));
    }

    private HttpAnswer page(Visit visit) throws CommandFailure, InterruptedException {
        visit.user().requireOnCluster(AclOperation.DESCRIBE);
        When when = When.of(visit, site);
        var reading =
                reads.forPage(
                                visit,
                                PastState.class,
                                when,
                                () -> PastState.read(reads.forOutlines(), when.moment()))
                        .orElse(null);
        if (reading == null) {
            return new Loading(
                            "Go back to " + when.text(),
                            null,
                            "Reading that moment from the bucket")
                    .render(visit);
        }
        PastState all = new Sight(visit.user()).of(reading.value());
        String filter = visit.parameter("q").orElse("");
        boolean showsGroups = visit.flag("groups");
        List<PastState.PastTopic> topics =
                all.topics().stream().filter(each -> matches(each.name(), filter)).toList();
        List<String> groups = all.groups().stream().filter(each -> matches(each, filter)).toList();
        Paging paging = Paging.of(visit, showsGroups ? groups.size() : topics.size());
        PastState shown =
                new PastState(
                        all.cut(),
                        showsGroups ? List.of() : paging.rowsOf(topics),
                        showsGroups ? paging.rowsOf(groups) : List.of(),
                        all.problems());
        return visit.render(
                "recovery/moment",
                new Page(
                        when,
                        shown,
                        all.topics().size(),
                        all.groups().size(),
                        showsGroups,
                        filter,
                        paging,
                        reading.id(),
                        Show.link(
                                when.link("/recovery/moment"),
                                "read",
                                reading.id(),
                                "q",
                                filter,
                                "groups",
                                showsGroups,
                                "limit",
                                paging.limit())));
    }

    /// All values of a parameter of the query, as boxes of one name send them.
    static List<String> chosen(Visit visit, String name) throws CommandFailure {
        String[] target = visit.query().target().split("\\?", 2);
        List<String> names =
                Forms.parse(target.length == 1 ? "" : target[1])
                        .getOrDefault(name, List.of())
                        .stream()
                        .distinct()
                        .toList();
        if (names.isEmpty()) {
            throw new CommandFailure(
                    new Failure("no " + name + " is chosen", "go back and select at least one"));
        }
        return names;
    }
}
