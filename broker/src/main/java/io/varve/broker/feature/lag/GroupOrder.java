// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.lag;

import java.util.Arrays;
import java.util.Comparator;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Orders of groups. In each, the group that needs attention most comes first, and a value that is
/// not known comes last.
public enum GroupOrder {
    NAME,
    MEMBERS,
    RECORDS,
    TIME,
    RETENTION;

    /// @throws IllegalArgumentException there is no such order
    public static GroupOrder parse(String text) {
        return Arrays.stream(values())
                .filter(order -> order.label().equals(text))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "no such order: sort="
                                        + text
                                        + "; give name, members, records, time or retention"));
    }

    /// As a parameter names it.
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    public Comparator<GroupRow> comparator(boolean reversed) {
        Comparator<GroupRow> byName = Comparator.comparing(GroupRow::group);
        return switch (this) {
            case NAME -> reversed ? byName.reversed() : byName;
            case MEMBERS ->
                    GroupOrder.<GroupRow>by(
                                    row -> row.members() == null ? null : (long) row.members(),
                                    reversed)
                            .thenComparing(byName);
            case RECORDS, TIME, RETENTION ->
                    Comparator.comparing(GroupRow::lag, ofLags(reversed)).thenComparing(byName);
        };
    }

    Comparator<Lag> ofLags(boolean reversed) {
        return switch (this) {
            case NAME, MEMBERS -> (_, _) -> 0;
            case RECORDS -> by(Lag::records, reversed);
            case TIME -> by(Lag::timeMs, reversed);
            case RETENTION ->
                    by(
                            lag ->
                                    lag.missedRecords() > 0
                                            ? Long.valueOf(-lag.missedRecords())
                                            : lag.retentionLeftMs(),
                            !reversed);
        };
    }

    private static <T> Comparator<T> by(Function<T, @Nullable Long> value, boolean smallestFirst) {
        return (one, other) -> {
            Long first = value.apply(one);
            Long second = value.apply(other);
            if (first == null || second == null) {
                return Boolean.compare(first == null, second == null);
            }
            return smallestFirst ? first.compareTo(second) : second.compareTo(first);
        };
    }
}
