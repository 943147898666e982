// SPDX-License-Identifier: Apache-2.0
package io.varve.console.home;

import io.varve.admin.CommandFailure;
import io.varve.admin.bucket.LastAudits;
import io.varve.admin.cluster.Attempt;
import io.varve.admin.cluster.BrokerRow;
import io.varve.admin.cluster.Concern;
import io.varve.admin.cluster.GroupsAtRisk;
import io.varve.admin.cluster.Overview;
import io.varve.admin.cluster.Survey;
import io.varve.admin.inside.InnerCluster;
import io.varve.admin.topics.TopicFigures;
import io.varve.broker.http.AdminView.ClusterInfo;
import io.varve.broker.http.Route;
import io.varve.console.site.Site;
import io.varve.console.site.Visit;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;

/// The home page and its JSON. Each part is asked for by itself, so that the page works while the
/// cluster does not. Thread-safe.
public final class Home {
    private final Site site;

    private Home(Site site) {
        this.site = site;
    }

    public static List<Route> routes(Site site) {
        Home home = new Home(site);
        return List.of(
                site.page("/", visit -> visit.render("home/home", home.page(visit))),
                site.get("/api/v1/overview", visit -> overview(visit))
                        .describe(
                                "Whether everything is safe, up to when, and what needs attention",
                                Overview.class));
    }

    private HomePage page(Visit visit) throws CommandFailure, InterruptedException {
        InnerCluster cluster = visit.cluster();
        Attempt<TopicFigures> figures =
                Attempt.begin(Survey.PAGE_LIMIT, () -> TopicFigures.totals(cluster));
        Attempt<List<Concern>> groups = groups(cluster);
        ClusterInfo info = site.broker().orElseThrow().info();
        if (!visit.user().mayOnCluster(AclOperation.DESCRIBE)) {
            return new HomePage(
                    null,
                    groups.find().orElse(List.of()),
                    List.of(),
                    figures.find().orElse(null),
                    null,
                    info.kafka());
        }
        Survey survey = survey(visit);
        Overview overview = overview(visit, survey, groups);
        return new HomePage(
                overview,
                overview.concerns(),
                BrokerRow.of(survey),
                figures.find().orElse(null),
                info.bucket(),
                info.kafka());
    }

    private static Survey survey(Visit visit) throws CommandFailure, InterruptedException {
        visit.user().requireOnCluster(AclOperation.DESCRIBE);
        return Survey.of(visit.cluster().brokers(), Survey.PAGE_LIMIT);
    }

    private static Attempt<List<Concern>> groups(InnerCluster cluster) {
        return Attempt.begin(Survey.PAGE_LIMIT, () -> GroupsAtRisk.of(cluster));
    }

    private static Overview overview(Visit visit) throws CommandFailure, InterruptedException {
        Attempt<List<Concern>> groups = groups(visit.cluster());
        return overview(visit, survey(visit), groups);
    }

    private static Overview overview(Visit visit, Survey survey, Attempt<List<Concern>> groups)
            throws CommandFailure, InterruptedException {
        return Overview.of(survey)
                .seenBy(visit.user())
                .withAudit(LastAudits.of(visit.cluster()).audit())
                .with(groups.find().orElse(List.of()));
    }
}
