// SPDX-License-Identifier: Apache-2.0
package io.varve.console.links;

import io.varve.admin.CommandFailure;
import io.varve.admin.links.Links;
import io.varve.broker.feature.link.LinkRoutes;
import io.varve.broker.feature.link.LinkStatus;
import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.Route;
import io.varve.console.site.Paging;
import io.varve.console.site.Site;
import io.varve.console.site.Visit;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;

/// The list of links, the page of one, and its actions. The JSON routes are the broker's.
/// Stateless.
public final class LinkPages {
    private static final String PATH = "/links";

    /// @param topics one page of them, those with a problem first
    public record LinkPage(
            LinkStatus link, List<LinkStatus.Topic> topics, Paging paging, boolean mayAlter) {}

    private LinkPages() {}

    public static List<Route> routes(Site site) {
        String one = PATH + "/{link}";
        return List.of(
                site.page(PATH, visit -> visit.render("links/list", links(visit).list())),
                site.page(one, visit -> visit.render("links/link", page(visit))),
                site.form(
                        one + "/pause",
                        visit ->
                                done(
                                        visit,
                                        links(visit).pause(visit.variable(0)),
                                        "The link is paused.")),
                site.form(
                        one + "/resume",
                        visit ->
                                done(
                                        visit,
                                        links(visit)
                                                .resume(
                                                        visit.variable(0),
                                                        new LinkRoutes.NewSource(null, null, null)),
                                        "The link goes on.")),
                site.form(
                        one + "/promote",
                        visit -> {
                            visit.requireConfirmation(visit.variable(0));
                            return done(
                                    visit,
                                    links(visit)
                                            .promote(visit.variable(0), null, visit.flag("force")),
                                    "The promotion has begun.");
                        }),
                site.form(
                        one + "/delete",
                        visit -> {
                            visit.requireConfirmation(visit.variable(0));
                            var _ = links(visit).delete(visit.variable(0));
                            return visit.done(
                                    PATH,
                                    "The link is deleted. Its topics stay, as ordinary topics.");
                        }));
    }

    private static Links links(Visit visit) throws CommandFailure, InterruptedException {
        visit.user().requireOnCluster(AclOperation.DESCRIBE);
        return new Links(visit.cluster());
    }

    private static HttpAnswer done(Visit visit, LinkStatus link, String notice) {
        return visit.done(PATH + "/" + link.name(), notice);
    }

    private static LinkPage page(Visit visit) throws CommandFailure, InterruptedException {
        LinkStatus link = links(visit).status(visit.variable(0));
        Set<String> troubled =
                link.problems().stream()
                        .flatMap(problem -> Stream.ofNullable(problem.topic()))
                        .collect(Collectors.toSet());
        List<LinkStatus.Topic> topics =
                link.topics().stream()
                        .sorted(Comparator.comparing(topic -> !troubled.contains(topic.topic())))
                        .toList();
        Paging paging = Paging.of(visit, topics.size());
        return new LinkPage(
                link, paging.rowsOf(topics), paging, visit.user().mayOnCluster(AclOperation.ALTER));
    }
}
