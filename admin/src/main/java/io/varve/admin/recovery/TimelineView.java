// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.recovery;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.varve.manifest.metadata.HiddenStretch;
import io.varve.recovery.history.Event;
import io.varve.recovery.history.Part;
import io.varve.recovery.history.Timeline;
import io.varve.recovery.point.PointSummary;
import io.varve.recovery.snapshot.Moment;
import io.varve.recovery.snapshot.RestorableTimes;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What can be restored, and what happened when. Times are ISO 8601 in UTC.
///
/// @param window null when the bucket has no tick
/// @param topicWindows topics whose window is not the cluster's
/// @param moreEvents older ones that are not listed
public record TimelineView(
        String bucket,
        @Nullable Window window,
        List<TopicWindow> topicWindows,
        List<Generation> generations,
        List<PointSummary> points,
        List<DeletedTopic> deletedTopics,
        List<Row> events,
        long moreEvents,
        List<String> notes) {
    /// @param from the oldest time for topics that set no window
    /// @param newestCut every later time gives this one
    public record Window(long windowMs, String from, String newestCut) {}

    public record TopicWindow(String topic, long windowMs, String from) {}

    /// @param restoredFrom null for the first
    public record Generation(
            int generation, @Nullable String began, @Nullable Integer restoredFrom) {}

    public record DeletedTopic(String topic, String topicId, @Nullable String deletedAt) {
        public static DeletedTopic of(Timeline.DeletedTopic topic) {
            return new DeletedTopic(topic.name(), topic.id().toString(), iso(topic.deletedAt()));
        }

        /// `NAME.ID`, which means exactly this one.
        public String fullName() {
            return topic + "." + topicId;
        }
    }

    /// @param id for `varve recover undo`
    /// @param at for `--at` and `--as-of`: just before the event; null when that is outside of the
    ///   window
    /// @param cut for `--at`: the same without any clock; null for groups, which go back to a time
    public record Row(
            String id,
            String time,
            String kind,
            @Nullable String topic,
            @Nullable String group,
            Event.@Nullable Setting setting,
            HiddenStretch.@Nullable Times stretch,
            String what,
            long count,
            String lastTime,
            long offsets,
            @Nullable String at,
            @Nullable String cut,
            @JsonIgnore List<Part> parts) {
        /// The id of the topic that was created or deleted.
        public Optional<String> topicId() {
            return parts.stream()
                    .flatMap(part ->
                            part instanceof Part.TopicId named
                                    ? Stream.of(named.id().toString())
                                    : Stream.empty())
                    .findFirst();
        }

        /// The best value for `--at`; null when the way back is outside of the window.
        public @Nullable String wayBack() {
            return cut != null ? cut : at;
        }
    }

    /// @param limit of events; the newest are listed
    public static TimelineView of(String bucket, Timeline timeline, int limit) {
        RestorableTimes times = timeline.times().orElse(null);
        long nowMs = times == null ? 0 : times.ranUntil().toEpochMilli();
        int more = Math.max(0, timeline.events().size() - limit);
        return new TimelineView(
                bucket,
                times == null
                        ? null
                        : new Window(
                                times.windows().clusterMs(nowMs),
                                times.fromForCluster().toString(),
                                times.newestTick().toString()),
                times == null
                        ? List.of()
                        : timeline.ownWindows().stream()
                                .map(topic ->
                                        new TopicWindow(
                                                topic.name(),
                                                times.windows().topicMs(topic.id(), nowMs),
                                                times.fromFor(topic.id()).toString()))
                                .toList(),
                timeline.generations().stream()
                        .map(life ->
                                new Generation(
                                        life.number(),
                                        iso(life.began()),
                                        life.from() == 0 ? null : life.from()))
                        .toList(),
                timeline.points(),
                timeline.deleted().stream().map(DeletedTopic::of).toList(),
                times == null
                        ? List.of()
                        : timeline.events().stream()
                                .skip(more)
                                .map(event -> row(event, oldestFor(event, timeline, times)))
                                .toList(),
                more + timeline.eventsLeftOut(),
                timeline.notes());
    }

    public Optional<Row> event(String id) {
        return events.stream().filter(event -> event.id().equalsIgnoreCase(id.strip())).findFirst();
    }

    /// The topic that an event has deleted, while it can be undeleted.
    public Optional<DeletedTopic> deletedBy(Row event) {
        return deletedTopics.stream()
                .filter(topic -> event.topicId().equals(Optional.of(topic.topicId())))
                .findFirst();
    }

    /// With at most so many events.
    public TimelineView newest(int limit) {
        int more = Math.max(0, events.size() - limit);
        return new TimelineView(
                bucket,
                window,
                topicWindows,
                generations,
                points,
                deletedTopics,
                events.subList(more, events.size()),
                moreEvents + more,
                notes);
    }

    public TimelineView withNote(String note) {
        return new TimelineView(
                bucket,
                window,
                topicWindows,
                generations,
                points,
                deletedTopics,
                events,
                moreEvents,
                Stream.concat(Stream.of(note), notes.stream()).toList());
    }

    private static Instant oldestFor(Event event, Timeline timeline, RestorableTimes times) {
        if (event.group() != null) {
            return times.from(); // offsets stay for the longest window
        }
        return timeline.ownWindows().stream()
                .filter(topic -> topic.name().equals(event.topic()))
                .map(topic -> times.fromFor(topic.id()))
                .findFirst()
                .orElse(times.fromForCluster());
    }

    private static Row row(Event event, Instant oldest) {
        boolean gone = event.before().isBefore(oldest);
        Moment.Before cut = event.cut();
        return new Row(
                event.id(),
                event.time().toString(),
                event.kind().label(),
                event.topic(),
                event.group(),
                event.setting(),
                event.stretch(),
                event.what(),
                event.count(),
                event.lastTime().toString(),
                event.offsets(),
                gone ? null : event.before().toString(),
                gone || cut == null ? null : cut.name(),
                event.parts());
    }

    private static @Nullable String iso(@Nullable Instant time) {
        return time == null ? null : time.toString();
    }
}
