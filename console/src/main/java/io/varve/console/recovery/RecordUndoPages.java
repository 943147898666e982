// SPDX-License-Identifier: Apache-2.0
package io.varve.console.recovery;

import io.varve.admin.CommandFailure;
import io.varve.admin.recovery.RecordUndo;
import io.varve.admin.recovery.TimelineView;
import io.varve.broker.feature.undo.UndoReport;
import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.Route;
import io.varve.console.site.Show;
import io.varve.console.site.Site;
import io.varve.console.site.Visit;
import io.varve.recovery.Failure;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/// Undoes a deletion of records, or takes back a stretch that was left out. Thread-safe.
public final class RecordUndoPages {
    static final String PATH = "/recovery/records";
    private static final String TITLE = "Bring records back";

    private final Site site;
    private final BucketReads reads;

    /// @param goBack the page that takes everything back to before the event; null when that time
    ///   is outside the window
    public record Page(
            String title, String event, RecordUndo.Result plan, @Nullable String goBack) {
        /// Keys are written by a client, which the console has not.
        public boolean takesCommand() {
            return plan.report().topics().stream().anyMatch(UndoReport.Topic::compacted);
        }
    }

    RecordUndoPages(Site site, BucketReads reads) {
        this.site = site;
        this.reads = reads;
    }

    List<Route> routes() {
        return List.of(site.page(PATH, this::page), site.form(PATH + "/run", this::run));
    }

    private HttpAnswer page(Visit visit) throws CommandFailure, InterruptedException {
        visit.user().requireOnCluster(AclOperation.ALTER);
        if (!Loading.waits(visit)) {
            return new Loading(TITLE, null, "Reading the bucket. Nothing is changed").render(visit);
        }
        TimelineView.Row event = event(visit);
        RecordUndo.Result plan =
                new RecordUndo(visit.cluster(), RecordUndo.requestFor(event)).plan();
        return visit.render(
                "recovery/records", new Page(TITLE, event.id(), plan, Entry.goBack(event, true)));
    }

    private HttpAnswer run(Visit visit) throws CommandFailure, InterruptedException {
        visit.user().requireOnCluster(AclOperation.ALTER);
        UndoReport done =
                new RecordUndo(visit.cluster(), RecordUndo.requestFor(event(visit)))
                        .runWithoutKeys()
                        .report();
        if (!done.problems().isEmpty()) {
            throw new CommandFailure(
                    CommandFailure.Kind.CONFLICT,
                    Failure.received(String.join(". ", done.problems())));
        }
        return visit.done(
                Tab.TIMELINE.path(), "Back again: " + Show.count(done.offsets(), "offset") + ".");
    }

    private TimelineView.Row event(Visit visit) throws CommandFailure, InterruptedException {
        return EventOfVisit.find(
                site,
                reads,
                visit,
                "event about records",
                event -> event.kind().startsWith("records-"));
    }
}
