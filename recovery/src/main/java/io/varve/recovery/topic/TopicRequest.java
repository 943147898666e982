// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.topic;

import io.varve.recovery.restore.RecoveryOptions;
import io.varve.recovery.snapshot.Moment;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/// Which topics are to come back, as of when, and how. Plain values, so that a command can send it
/// to a broker. Immutable.
///
/// @param atMs, point at most one of them; without both, the newest state
/// @param withGroups groups get the offsets that they had then
/// @param offsetGap offsets that stay unused after each restored end
public record TopicRequest(
        Choice choice,
        @Nullable Long atMs,
        @Nullable String point,
        Naming naming,
        boolean withGroups,
        long offsetGap) {

    /// @param names each a name, `NAME.ID`, or a pattern with `*` and `?`
    /// @param deletedOnly an undelete: topics that exist are not meant
    public record Choice(List<String> names, boolean deletedOnly) {
        public Choice {
            names = List.copyOf(names);
        }

        public static boolean isPattern(String name) {
            return name.contains("*") || name.contains("?");
        }

        /// Internal topics match no pattern.
        public static boolean matches(String pattern, String topic) {
            String regex =
                    Pattern.quote(pattern.replaceAll("\\*+", "*"))
                            .replace("*", "\\E.*\\Q")
                            .replace("?", "\\E.\\Q");
            return !Topic.isInternal(topic) && topic.matches(regex);
        }
    }

    /// @param as the new name, in which [#TOPIC] stands for the old one
    /// @param inPlace a topic that has the new name is deleted
    public record Naming(String as, boolean inPlace) {
        public static final String TOPIC = "{topic}";

        /// The topic's own name, which must be free.
        public static final Naming OWN = new Naming(TOPIC, false);

        String of(String topic) {
            return as.replace(TOPIC, topic);
        }
    }

    public TopicRequest {
        if (choice == null
                || naming == null
                || choice.names().isEmpty()
                || (atMs != null && point != null)
                || offsetGap < 0
                || offsetGap > RecoveryOptions.OFFSET_GAP_MAX) {
            throw new IllegalArgumentException(
                    "not a request to restore topics: choice="
                            + choice
                            + ", offsetGap="
                            + offsetGap);
        }
    }

    public static TopicRequest of(
            Choice choice, Moment moment, Naming naming, boolean withGroups, long offsetGap) {
        return new TopicRequest(
                choice,
                moment instanceof Moment.At at ? at.time().toEpochMilli() : null,
                Moment.nameOf(moment).orElse(null),
                naming,
                withGroups,
                offsetGap);
    }

    public Moment moment() {
        if (point != null) {
            return Moment.named(point);
        }
        return atMs == null ? Moment.NEWEST_TICK : new Moment.At(Instant.ofEpochMilli(atMs));
    }
}
