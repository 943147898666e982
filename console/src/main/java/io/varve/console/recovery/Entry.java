// SPDX-License-Identifier: Apache-2.0
package io.varve.console.recovery;

import io.varve.admin.recovery.TimelineView;
import io.varve.console.site.Show;
import io.varve.recovery.history.Event;
import io.varve.recovery.history.Part;
import io.varve.recovery.point.PointSummary;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An event or a restore point as the time line shows it. Immutable.
///
/// @param tone `bad` for what takes something away, `warn`, or empty
/// @param link the page that goes back to it; null when that cannot be done
/// @param action the words of the link, or why there is none
public record Entry(
        Instant time,
        Lane lane,
        String tone,
        String title,
        @Nullable String topic,
        @Nullable String group,
        String detail,
        @Nullable String link,
        String action) {
    private static final String GO_BACK = "Go back to just before this";

    /// A row of the drawing.
    public enum Lane {
        POINTS("Restore points"),
        RECORDS("Records"),
        TOPICS("Topics"),
        SETTINGS("Settings"),
        GROUPS("Groups");

        private final String title;

        Lane(String title) {
            this.title = title;
        }

        public String title() {
            return title;
        }
    }

    private record Look(Lane lane, String tone, String title) {}

    /// Oldest first.
    static List<Entry> all(TimelineView view, boolean hasBroker) {
        Map<String, String> deleted = new HashMap<>();
        view.deletedTopics().forEach(topic -> deleted.put(topic.topicId(), topic.fullName()));
        List<Entry> all = new ArrayList<>();
        Set<List<?>> replaced = placesOf(view, Event.Kind.TOPIC_DELETED);
        replaced.retainAll(placesOf(view, Event.Kind.TOPIC_CREATED));
        for (TimelineView.Row event : view.events()) {
            Entry entry = of(event, deleted, hasBroker);
            if (entry.lane() != Lane.TOPICS || !replaced.contains(placeOf(event))) {
                all.add(entry);
            } else if (event.kind().equals(Event.Kind.TOPIC_DELETED.label())) {
                all.add(
                        new Entry(
                                entry.time(),
                                Lane.TOPICS,
                                "warn",
                                "Topic restored",
                                entry.topic(),
                                null,
                                "in place of the topic that had its name",
                                entry.link(),
                                entry.action()));
            }
        }
        for (PointSummary point : view.points()) {
            if (point.time() != null) {
                all.add(
                        new Entry(
                                Instant.parse(point.time()),
                                Lane.POINTS,
                                "",
                                "Restore point",
                                null,
                                null,
                                point.name(),
                                new When(null, point.name()).link(choice(hasBroker)),
                                "Go back to this point"));
            }
        }
        all.sort(Comparator.comparing(Entry::time));
        return all;
    }

    /// Only a restore in place deletes and creates a name in one step.
    private static Set<List<?>> placesOf(TimelineView view, Event.Kind kind) {
        return view.events().stream()
                .filter(event -> event.kind().equals(kind.label()) && event.count() == 1)
                .map(Entry::placeOf)
                .collect(Collectors.toCollection(HashSet::new));
    }

    private static List<?> placeOf(TimelineView.Row event) {
        return Arrays.asList(event.time(), event.topic());
    }

    /// The page on which a moment is taken further.
    public static String choice(boolean hasBroker) {
        return hasBroker ? "/recovery/moment" : "/recovery/cluster";
    }

    /// @param deleted `NAME.ID` by topic id
    private static Entry of(
            TimelineView.Row event, Map<String, String> deleted, boolean hasBroker) {
        Event.Kind kind = Event.Kind.of(event.kind());
        Look look = look(kind);
        String life =
                hasBroker && kind == Event.Kind.TOPIC_DELETED
                        ? event.topicId().map(deleted::get).orElse(null)
                        : null;
        Event.Setting setting = event.setting();
        boolean ofRecords =
                look.lane() == Lane.RECORDS
                        && event.topic() != null
                        && (event.at() != null || event.stretch() != null);
        boolean undoes = hasBroker && (ofRecords || (setting != null && !setting.hidesValues()));
        // An undelete has the last records too, which the tick before the deletion may lack.
        String link =
                life != null
                        ? DeletedPages.undelete(life)
                        : undoes
                                ? Show.link(
                                        ofRecords ? RecordUndoPages.PATH : SettingUndoPages.PATH,
                                        "event",
                                        event.id())
                                : goBack(event, hasBroker);
        return new Entry(
                Instant.parse(event.time()),
                look.lane(),
                look.tone(),
                look.title(),
                event.topic(),
                event.group(),
                detail(event),
                link,
                link == null ? "Outside the window" : undoes ? "Undo this" : GO_BACK);
    }

    /// The page that goes back to just before an event; null when that is outside the window.
    static @Nullable String goBack(TimelineView.Row event, boolean hasBroker) {
        return event.at() == null
                ? null
                : Show.link(
                        subject(event, Event.Kind.of(event.kind()), hasBroker),
                        "at",
                        event.wayBack());
    }

    private static String subject(TimelineView.Row event, Event.Kind kind, boolean hasBroker) {
        if (hasBroker && event.group() != null && kind != Event.Kind.SETTING_CHANGED) {
            return Show.link("/recovery/groups", "group", event.group());
        }
        return hasBroker && event.topic() != null && kind != Event.Kind.TOPIC_CREATED
                ? Show.link("/recovery/topics", "topic", event.topic())
                : choice(hasBroker);
    }

    private static Look look(Event.Kind kind) {
        return switch (kind) {
            case TOPIC_CREATED -> new Look(Lane.TOPICS, "", "Topic created");
            case TOPIC_GROWN -> new Look(Lane.TOPICS, "", "Partitions added");
            case TOPIC_DELETED -> new Look(Lane.TOPICS, "bad", "Topic deleted");
            case SETTING_CHANGED -> new Look(Lane.SETTINGS, "warn", "Setting changed");
            case RECORDS_DELETED -> new Look(Lane.RECORDS, "bad", "Records deleted");
            case RECORDS_EXPIRED -> new Look(Lane.RECORDS, "", "Records expired");
            case RECORDS_CUT -> new Look(Lane.RECORDS, "warn", "Records removed");
            case RECORDS_LEFT_OUT -> new Look(Lane.RECORDS, "warn", "Records left out");
            case GROUP_RESET -> new Look(Lane.GROUPS, "warn", "Group reset");
            case GROUP_DELETED -> new Look(Lane.GROUPS, "bad", "Group deleted");
            case OFFSETS_DELETED -> new Look(Lane.GROUPS, "warn", "Offsets deleted");
            case CLUSTER_RESTORED -> new Look(Lane.POINTS, "warn", "Cluster restored");
        };
    }

    private static String detail(TimelineView.Row event) {
        String what =
                event.parts().stream()
                        .flatMap(part ->
                                switch (part) {
                                    case Part.TopicId _ -> Stream.<String>empty();
                                    case Part.Count(long count, String unit) ->
                                            Stream.of(Show.count(count, unit));
                                    case Part.Change(String of, String from, String to) ->
                                            Stream.of(of + ": " + from + " → " + to);
                                    case Part.Words(String text) -> Stream.of(text);
                                })
                        .collect(Collectors.joining(", "));
        Instant last = Instant.parse(event.lastTime());
        boolean lasted =
                event.count() > 1
                        || Duration.between(Instant.parse(event.time()), last).toMinutes() > 0;
        return what
                + (lasted
                        ? (what.isEmpty() ? "" : "; ")
                                + (event.count() > 1
                                        ? "and " + Show.count(event.count() - 1) + " more "
                                        : "")
                                + "until "
                                + Show.time(last)
                        : "");
    }

    /// In one line, for the drawing.
    String summary() {
        return Stream.of(Show.time(time), title, group, topic, detail)
                .filter(part -> part != null && !part.isEmpty())
                .collect(Collectors.joining(" · "));
    }
}
