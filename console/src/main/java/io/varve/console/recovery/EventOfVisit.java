// SPDX-License-Identifier: Apache-2.0
package io.varve.console.recovery;

import io.varve.admin.CommandFailure;
import io.varve.admin.recovery.Sight;
import io.varve.admin.recovery.TimelineView;
import io.varve.console.site.Site;
import io.varve.console.site.Visit;
import io.varve.recovery.Failure;
import io.varve.recovery.history.Event;
import io.varve.recovery.history.Timeline;
import java.time.Instant;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Finds the event that a page's parameter `event` names, as its user may see it. Stateless.
final class EventOfVisit {
    private EventOfVisit() {}

    /// @param what the events that the page takes, for the message
    static TimelineView.Row find(
            Site site,
            BucketReads reads,
            Visit visit,
            String what,
            Predicate<TimelineView.Row> takes)
            throws CommandFailure, InterruptedException {
        String id = visit.required("event");
        Supplier<CommandFailure> none =
                () ->
                        new CommandFailure(
                                CommandFailure.Kind.NOT_FOUND,
                                new Failure(
                                        "no such " + what + " in the restore window: " + id,
                                        "choose one on the time line"));
        Instant time = Event.timeOf(id).orElseThrow(none);
        Timeline timeline =
                reads.alone(() ->
                        Timeline.read(
                                reads.forOutlines(), new Timeline.Query(time, time, Set.of())));
        return new Sight(visit.user())
                .of(TimelineView.of(site.bucket().url(), timeline, Integer.MAX_VALUE))
                .event(id)
                .filter(takes)
                .orElseThrow(none);
    }
}
