// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.recover;

import io.varve.admin.recovery.TimelineView;
import io.varve.cli.point.PointText;
import io.varve.cli.shell.Table;
import io.varve.objectstore.TimeText;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What `varve recover list` prints for people. Immutable.
record TimelineText(TimelineView view) {
    String text(ZoneId zone) {
        List<String> parts = new ArrayList<>(List.of(restorable(zone)));
        if (!view.points().isEmpty()) {
            parts.add("restore points (--point NAME):\n" + PointText.table(view.points()));
        }
        if (!view.deletedTopics().isEmpty()) {
            Table table = new Table("TOPIC", "ID", "DELETED");
            view.deletedTopics()
                    .forEach(topic ->
                            table.row(
                                    topic.topic(),
                                    topic.topicId(),
                                    shown(topic.deletedAt(), zone)));
            parts.add("deleted topics (varve topic undelete NAME):\n" + table);
        }
        parts.add(
                (view.events().isEmpty()
                                ? "no events\n"
                                : "what happened; varve recover undo ID reverses one event, and the value under BEFORE goes back to just before it, as --at or --as-of. So does --at CUT, also when a clock was wrong:\n"
                                        + eventTable(zone))
                        + (view.moreEvents() == 0
                                ? ""
                                : "older events: "
                                        + view.moreEvents()
                                        + "; give --limit, --until or --topic\n")
                        + view.notes().stream()
                                .map(note -> "warning: " + note + "\n")
                                .collect(Collectors.joining()));
        return String.join("\n", parts);
    }

    private String restorable(ZoneId zone) {
        StringBuilder text = new StringBuilder();
        if (view.window() == null) {
            text.append("the bucket has no cut: only its newest state can be restored\n");
        } else {
            text.append("can be restored (--at TIME): ")
                    .append(range(view.window().windowMs(), view.window().from(), zone))
                    .append("\nnewest cut: ")
                    .append(shown(view.window().newestCut(), zone))
                    .append('\n');
        }
        view.topicWindows()
                .forEach(topic ->
                        text.append("topic ")
                                .append(topic.topic())
                                .append(": ")
                                .append(range(topic.windowMs(), topic.from(), zone))
                                .append('\n'));
        view.generations()
                .forEach(life ->
                        text.append("generation ")
                                .append(life.generation())
                                .append(" began ")
                                .append(shown(life.began(), zone))
                                .append(
                                        life.restoredFrom() == null
                                                ? ""
                                                : ", restored from generation "
                                                        + life.restoredFrom())
                                .append('\n'));
        return text.toString();
    }

    private static String range(long windowMs, String from, ZoneId zone) {
        return (windowMs == 0
                        ? "only the newest cut"
                        : "any time from " + shown(from, zone) + " until now")
                + ", restore.window.ms="
                + windowMs;
    }

    private Table eventTable(ZoneId zone) {
        Table table = new Table("TIME", "EVENT", "OF", "ID", "BEFORE", "CUT", "WHAT");
        for (TimelineView.Row event : view.events()) {
            String until =
                    event.lastTime().equals(event.time())
                            ? ""
                            : "; "
                                    + (event.count() == 1
                                            ? ""
                                            : "and " + (event.count() - 1) + " more ")
                                    + "until "
                                    + event.lastTime();
            table.row(
                    shown(event.time(), zone),
                    event.kind(),
                    Objects.requireNonNullElse(
                            event.group(), Objects.requireNonNullElse(event.topic(), "-")),
                    event.id(),
                    Objects.requireNonNullElse(event.at(), "not in the window"),
                    Objects.requireNonNullElse(event.cut(), "-"),
                    event.what() + until);
        }
        return table;
    }

    private static String shown(@Nullable String iso, ZoneId zone) {
        return iso == null ? "at an unknown time" : TimeText.show(Instant.parse(iso), zone);
    }
}
