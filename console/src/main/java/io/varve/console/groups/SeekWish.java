// SPDX-License-Identifier: Apache-2.0
package io.varve.console.groups;

import io.varve.admin.CommandFailure;
import io.varve.admin.groups.GroupSeeks;
import io.varve.admin.groups.SeekPlan;
import io.varve.admin.groups.SeekTarget;
import io.varve.admin.inside.InnerCluster;
import io.varve.objectstore.TimeText;
import io.varve.recovery.Failure;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Where somebody wants a group to go on.
///
/// @param to `earliest`, `latest`, `offset`, `time`, `shift` or `as-of`
/// @param value the offset, time or shift; a time without a zone is UTC
/// @param topics as `orders`, or `orders:0,3` for some partitions; without any, those in which the
///   group has offsets
/// @param recreated with `as-of`: also in topics that were created again since
public record SeekWish(
        String group,
        String to,
        @Nullable String value,
        @Nullable List<String> topics,
        @Nullable Boolean recreated) {
    SeekPlan plan(InnerCluster cluster, Instant now) throws CommandFailure {
        if (group == null
                || to == null
                || (topics != null && topics.stream().anyMatch(Objects::isNull))) {
            throw new CommandFailure(
                    new Failure(
                            "group, to or a topic is missing",
                            "/api/v1/openapi.json describes the body"));
        }
        GroupSeeks seeks = new GroupSeeks(cluster, cluster.admin());
        if (!takesValue(to) && value != null && !value.isBlank()) {
            throw new CommandFailure(
                    new Failure(
                            to + " takes no value: " + value,
                            "remove it, or choose another target"));
        }
        SeekTarget target =
                switch (to) {
                    case "earliest" -> new SeekTarget.Earliest();
                    case "latest" -> new SeekTarget.Latest();
                    case "offset" -> new SeekTarget.At(number("", "an offset, such as 1200"));
                    case "shift" ->
                            new SeekTarget.Shift(
                                    number("[-+]?", "a number of offsets, such as -100"));
                    case "time" -> new SeekTarget.Since(time(now));
                    case "as-of" ->
                            new SeekTarget.AsOf(
                                    seeks.past(group, time(now)),
                                    Boolean.TRUE.equals(recreated),
                                    ZoneOffset.UTC);
                    default ->
                            throw new CommandFailure(
                                    new Failure(
                                            "no such target",
                                            "to=" + to,
                                            "give earliest, latest, offset, time, shift or as-of"));
                };
        return seeks.plan(group, topics == null ? List.of() : topics, target, _ -> {});
    }

    static boolean takesValue(String to) {
        return !to.equals("earliest") && !to.equals("latest");
    }

    /// It may have commas between its thousands, as pages print it.
    private long number(String sign, String wanted) throws CommandFailure {
        String text = Objects.requireNonNullElse(value, "").strip();
        if (!text.matches(sign + "(\\d{1,18}|\\d{1,3}(,\\d{3}){1,5})")) {
            throw new CommandFailure(
                    new Failure(
                            (text.isEmpty() ? "no value" : "not a valid number: " + text),
                            "give " + wanted));
        }
        return Long.parseLong(text.replace(",", ""));
    }

    private Instant time(Instant now) throws CommandFailure {
        if (value == null || value.isBlank()) {
            throw new CommandFailure(
                    new Failure("no value", "give a time, such as 14:02 or 20m ago"));
        }
        try {
            return TimeText.parse(value, now, ZoneOffset.UTC);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(String.valueOf(e.getMessage()), e);
        }
    }
}
