// SPDX-License-Identifier: Apache-2.0
package io.varve.console.recovery;

import io.varve.admin.CommandFailure;
import io.varve.admin.recovery.Rehearsals;
import io.varve.admin.recovery.ReviewedRestore;
import io.varve.admin.recovery.Sight;
import io.varve.admin.recovery.TimelineView;
import io.varve.broker.feature.rehearsal.RehearsalRoutes;
import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.Route;
import io.varve.console.site.Paging;
import io.varve.console.site.Show;
import io.varve.console.site.Site;
import io.varve.console.site.Visit;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.history.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// The time line: what can be restored, and what happened when. Thread-safe.
public final class TimelinePages {
    private static final int EVENTS = 200;
    private static final List<Duration> ZOOMS =
            List.of(Duration.ofMinutes(15), Duration.ofHours(1), Duration.ofHours(6));

    private final Site site;
    private final BucketReads reads;

    /// @param topic the one that it is limited to; null for all
    /// @param drawing null when the bucket has no tick
    /// @param entries of this page of the table, newest first
    /// @param address of the whole time line, from the same reading
    public record Page(
            TimelineView view,
            @Nullable String topic,
            @Nullable Drawing drawing,
            List<Entry> entries,
            Paging paging,
            String address,
            String target,
            List<Zoom> zooms,
            Present present) {}

    public record Zoom(String title, String link, boolean current) {}

    /// What the broker knows beside the bucket.
    ///
    /// @param running the page of the user's restore that runs; null when none does
    public record Present(
            List<ReviewedRestore.Unfinished> unfinished,
            RehearsalRoutes.@Nullable Past rehearsal,
            @Nullable String running) {}

    TimelinePages(Site site, BucketReads reads) {
        this.site = site;
        this.reads = reads;
    }

    List<Route> routes() {
        return List.of(
                site.page("/recovery", this::page),
                site.get("/api/v1/recovery/timeline", this::json)
                        .describe(
                                "What can be restored, and what happened when. Reads the bucket",
                                TimelineView.class,
                                "topic: only this one, its groups, and what concerns the whole cluster",
                                "since: events from this time on",
                                "until: events up to this time",
                                "limit: how many events, the newest ones; 200 unless given"));
    }

    private TimelineView json(Visit visit) throws CommandFailure, InterruptedException {
        visit.user().requireOnCluster(AclOperation.DESCRIBE);
        int limit = (int) visit.number("limit", 0, Integer.MAX_VALUE, EVENTS);
        var query =
                new Timeline.Query(
                        time(visit, "since").orElse(Instant.EPOCH),
                        time(visit, "until").orElse(Instant.MAX),
                        topics(visit));
        if (query.since().isAfter(query.until())) {
            throw new CommandFailure(new Failure("since is after until", "exchange them"));
        }
        return seen(visit, reads.read(visit, TimelineView.class, query, () -> read(query)))
                .newest(limit);
    }

    private TimelineView read(Timeline.Query query) throws ObjectStoreException, RecoveryException {
        return TimelineView.of(
                site.bucket().url(), Timeline.read(reads.forOutlines(), query), Integer.MAX_VALUE);
    }

    private static TimelineView seen(Visit visit, BucketReads.Reading<TimelineView> reading) {
        TimelineView view = new Sight(visit.user()).of(reading.value());
        return reading.noTick() == null
                ? view
                : view.withNote(
                        "what happened after the newest cut is missing, and cannot be restored yet: "
                                + reading.noTick());
    }

    private Optional<Instant> time(Visit visit, String name) {
        return visit.parameter(name).map(text -> When.time(text, site));
    }

    private static Set<String> topics(Visit visit) {
        Optional<String> topic = visit.parameter("topic");
        topic.ifPresent(
                name -> visit.user().require(AclOperation.DESCRIBE, ResourceType.TOPIC, name));
        return topic.map(Set::of).orElse(Set.of());
    }

    private HttpAnswer page(Visit visit) throws CommandFailure, InterruptedException {
        visit.user().requireOnCluster(AclOperation.DESCRIBE);
        if (visit.parameter("deleted").isPresent()) {
            return HttpAnswer.seeOther(Tab.DELETED.path());
        }
        Instant since = time(visit, "since").orElse(Instant.EPOCH);
        Instant until = time(visit, "until").orElse(Instant.MAX);
        var query = new Timeline.Query(Instant.EPOCH, Instant.MAX, topics(visit));
        var reading =
                reads.forPage(visit, TimelineView.class, query, () -> read(query)).orElse(null);
        if (reading == null) {
            return new Loading("Recovery", Tab.TIMELINE, "Reading the history from the bucket")
                    .render(visit);
        }
        TimelineView view = seen(visit, reading);
        String topic = visit.parameter("topic").orElse(null);
        String address = Show.link("/recovery", "topic", topic, "read", reading.id());
        List<Entry> all = Entry.all(view, site.broker().isPresent());
        List<Entry> entries =
                all.stream()
                        .filter(each -> !each.time().isBefore(since) && !each.time().isAfter(until))
                        .toList();
        Drawing drawing = null;
        List<Zoom> zooms = new ArrayList<>();
        TimelineView.Window window = view.window();
        if (window != null) {
            Instant from =
                    Instant.parse(
                            view.topicWindows().stream()
                                    .filter(own -> own.topic().equals(topic))
                                    .map(TimelineView.TopicWindow::from)
                                    .findFirst()
                                    .orElse(window.from()));
            Instant cut = Instant.parse(window.newestCut());
            Instant end =
                    site.broker().isPresent()
                            ? reading.time()
                            : Collections.max(
                                    List.of(cut, all.isEmpty() ? cut : all.getLast().time()));
            drawing =
                    Drawing.of(clamp(since, from, end), clamp(until, from, end), entries, address);
            zooms = zooms(address, from, end, since, until);
        }
        Paging paging = Paging.of(visit, entries.size());
        return visit.render(
                "recovery/timeline",
                new Page(
                        view,
                        topic,
                        drawing,
                        paging.rowsOf(entries.reversed()),
                        paging,
                        address,
                        Show.changed(visit.query().target(), "read", reading.id()),
                        zooms,
                        present(visit)));
    }

    private static Instant clamp(Instant time, Instant from, Instant until) {
        return Collections.max(List.of(from, Collections.min(List.of(time, until))));
    }

    private static List<Zoom> zooms(
            String address, Instant from, Instant end, Instant since, Instant until) {
        List<Zoom> zooms = new ArrayList<>();
        for (Duration last : ZOOMS) {
            Instant start = end.minus(last).truncatedTo(ChronoUnit.MILLIS);
            if (start.isAfter(from)) {
                zooms.add(
                        new Zoom(
                                "Last " + Show.duration(last.toMillis()),
                                Show.link(address, "since", start),
                                start.equals(since) && until.equals(Instant.MAX)));
            }
        }
        zooms.add(
                new Zoom(
                        "Whole window",
                        address,
                        since.equals(Instant.EPOCH) && until.equals(Instant.MAX)));
        return zooms;
    }

    private Present present(Visit visit) throws CommandFailure, InterruptedException {
        String running =
                site.jobs()
                        .newest(visit.user(), Plans.RESTORE)
                        .filter(job -> job.view().running())
                        .map(job -> RunPages.address(job.id()))
                        .orElse(null);
        return site.broker().isEmpty()
                ? new Present(List.of(), null, running)
                : new Present(
                        site.jobs().running(Plans.RESTORE) > 0
                                ? List.of()
                                : new ReviewedRestore(visit.cluster()).unfinished(),
                        new Rehearsals(visit.cluster()).last().orElse(null),
                        running);
    }
}
