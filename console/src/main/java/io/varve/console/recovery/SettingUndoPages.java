// SPDX-License-Identifier: Apache-2.0
package io.varve.console.recovery;

import io.varve.admin.CommandFailure;
import io.varve.admin.recovery.SettingUndo;
import io.varve.admin.recovery.TimelineView;
import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.Route;
import io.varve.console.site.Site;
import io.varve.console.site.Visit;
import io.varve.recovery.Failure;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/// Undoes the change of one setting. Thread-safe.
public final class SettingUndoPages {
    static final String PATH = "/recovery/undo";
    private static final String TITLE = "Undo a changed setting";

    private final Site site;
    private final BucketReads reads;

    /// @param goBack the page that takes everything back to before the event; null when that time
    ///   is outside the window
    public record Page(
            String title, String event, SettingUndo.Plan plan, @Nullable String goBack) {}

    SettingUndoPages(Site site, BucketReads reads) {
        this.site = site;
        this.reads = reads;
    }

    List<Route> routes() {
        return List.of(site.page(PATH, this::page), site.form(PATH + "/run", this::run));
    }

    private HttpAnswer page(Visit visit) throws CommandFailure, InterruptedException {
        visit.user().requireOnCluster(AclOperation.DESCRIBE);
        if (!Loading.waits(visit)) {
            return new Loading(TITLE, null, "Reading the event. Nothing is changed").render(visit);
        }
        TimelineView.Row event = event(visit);
        return visit.render(
                "recovery/undo",
                new Page(
                        TITLE,
                        event.id(),
                        undo(visit).plan(Objects.requireNonNull(event.setting())),
                        Entry.goBack(event, true)));
    }

    private HttpAnswer run(Visit visit) throws CommandFailure, InterruptedException {
        visit.user().requireOnCluster(AclOperation.DESCRIBE);
        SettingUndo undo = undo(visit);
        SettingUndo.Plan plan = undo.plan(Objects.requireNonNull(event(visit).setting()));
        if (!visit.required("plan").equals(plan.text().strip())) {
            throw new CommandFailure(
                    CommandFailure.Kind.CONFLICT,
                    new Failure(
                            plan.key() + " has changed since the plan",
                            "nothing was changed, load the page again"));
        }
        undo.apply(plan);
        return visit.done(Tab.TIMELINE.path(), plan.key() + " has its earlier value again.");
    }

    private static SettingUndo undo(Visit visit) throws CommandFailure, InterruptedException {
        return new SettingUndo(visit.cluster(), visit.cluster().admin());
    }

    /// A change of a setting whose values the user may see.
    private TimelineView.Row event(Visit visit) throws CommandFailure, InterruptedException {
        return EventOfVisit.find(
                site, reads, visit, "change of a setting", event -> event.setting() != null);
    }
}
