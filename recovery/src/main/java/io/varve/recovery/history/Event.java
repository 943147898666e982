// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.history;

import io.varve.manifest.metadata.HiddenStretch;
import io.varve.recovery.snapshot.Moment;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/// Something that happened to a cluster, or several things of one kind. Immutable.
///
/// @param time of the first one, by a broker's clock
/// @param topic, group null when it is not about exactly one
/// @param setting null unless one was changed
/// @param stretch null unless one was left out
/// @param parts describe it for people
/// @param count how many it stands for, the last of them at `lastTime`
/// @param offsets how many were cut off
/// @param before a time that restores to the state before it
/// @param cut the tick before it, whatever the clocks say; null when only a time is known
public record Event(
        Instant time,
        Kind kind,
        @Nullable String topic,
        @Nullable String group,
        @Nullable Setting setting,
        HiddenStretch.@Nullable Times stretch,
        List<Part> parts,
        long count,
        Instant lastTime,
        long offsets,
        Instant before,
        Moment.@Nullable Before cut) {
    private static final Pattern ID = Pattern.compile("(?i)([0-9a-z]{1,9})-[0-9a-f]{8}");

    /// What happened.
    public enum Kind {
        TOPIC_CREATED,
        TOPIC_GROWN,
        TOPIC_DELETED,
        SETTING_CHANGED,
        /// By DeleteRecords.
        RECORDS_DELETED,
        /// By retention.
        RECORDS_EXPIRED,
        /// By either: the bucket does not tell.
        RECORDS_CUT,
        /// By `varve recover leave-out`.
        RECORDS_LEFT_OUT,
        GROUP_RESET,
        GROUP_DELETED,
        OFFSETS_DELETED,
        CLUSTER_RESTORED;

        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        public static Kind of(String label) {
            return valueOf(label.toUpperCase(Locale.ROOT).replace('-', '_'));
        }
    }

    /// @param scope `topic`, `group`, `broker`, `cluster` or `client-metrics`
    /// @param of the name of the topic or whatever has the setting; empty for the cluster
    /// @param from, to null when it is not set
    public record Setting(
            String scope, String of, String name, @Nullable String from, @Nullable String to) {
        static final String HIDDEN = "(hidden)";

        /// The time line shows no value of a secret.
        public boolean hidesValues() {
            return HIDDEN.equals(from) || HIDDEN.equals(to);
        }
    }

    /// The same in every listing that has the event. It begins with the time, so that nobody must
    /// read the whole window to find it. A listing may show only some of a group's topics.
    public String id() {
        CRC32 subject = new CRC32();
        subject.update(
                (setting != null
                                ? setting.scope() + " " + setting.of() + " " + setting.name()
                                : kind + " " + (group != null ? group : topic))
                        .getBytes(StandardCharsets.UTF_8));
        return Long.toString(time.toEpochMilli(), 36)
                + "-"
                + HexFormat.of().toHexDigits((int) subject.getValue());
    }

    public String what() {
        return parts.stream().map(Part::text).collect(Collectors.joining(", "));
    }

    /// Empty when the text is no [#id].
    public static Optional<Instant> timeOf(String id) {
        Matcher parts = ID.matcher(id.strip());
        return parts.matches()
                ? Optional.of(Instant.ofEpochMilli(Long.parseLong(parts.group(1), 36)))
                : Optional.empty();
    }

    /// One thing. A tick that is complete a millisecond earlier cannot have it.
    static Event at(
            long timeMs, Kind kind, @Nullable String topic, @Nullable String group, Part... parts) {
        Instant time = Instant.ofEpochMilli(timeMs);
        return new Event(
                time,
                kind,
                topic,
                group,
                null,
                null,
                List.of(parts),
                1,
                time,
                0,
                time.minusMillis(1),
                null);
    }

    Event with(Setting changed) {
        return new Event(
                time, kind, topic, group, changed, stretch, parts, count, lastTime, offsets, before,
                cut);
    }

    Event with(HiddenStretch hidden) {
        return new Event(
                time,
                kind,
                topic,
                group,
                setting,
                hidden.times(),
                parts,
                count,
                lastTime,
                hidden.offsets(),
                before,
                cut);
    }

    Event withBefore(Instant earlier) {
        return new Event(
                time, kind, topic, group, setting, stretch, parts, count, lastTime, offsets,
                earlier, cut);
    }

    Event with(Moment.Before tick) {
        return new Event(
                time, kind, topic, group, setting, stretch, parts, count, lastTime, offsets, before,
                tick);
    }

    /// This one and a later one together.
    Event plus(Event later) {
        return new Event(
                time,
                kind,
                Objects.equals(topic, later.topic) ? topic : null,
                group,
                setting,
                stretch,
                parts,
                count + later.count,
                Collections.max(List.of(lastTime, later.lastTime)),
                offsets + later.offsets,
                Collections.min(List.of(before, later.before)),
                cut == null || later.cut == null
                        ? null
                        : Collections.min(
                                List.of(cut, later.cut),
                                Comparator.comparingInt(Moment.Before::generation)
                                        .thenComparingLong(Moment.Before::metadataOffset)));
    }
}
