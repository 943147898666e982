// SPDX-License-Identifier: Apache-2.0
package io.varve.console.groups;

import io.varve.broker.feature.lag.GroupOrder;
import io.varve.broker.feature.lag.Lag;
import io.varve.broker.http.Forms;
import io.varve.console.site.Show;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Groups and their lag as pages print them. Stateless.
public final class LagShow {
    private static final String UNKNOWN = "not known";
    private static final long SOON_MS = Duration.ofHours(1).toMillis();

    private LagShow() {}

    /// Also for the empty name, which Kafka allows.
    public static String link(String path, String group) {
        return path + "?group=" + Forms.encode(group);
    }

    public static String name(String group) {
        return group.isBlank() ? "\"" + group + "\"" : group;
    }

    public static String count(@Nullable Number number) {
        return number == null ? Show.NONE : Show.count(number.longValue());
    }

    public static String records(Lag lag) {
        return lag.equals(Lag.NO_OFFSETS)
                ? Show.NONE
                : lag.records() == null ? UNKNOWN : Show.count(lag.records());
    }

    public static String time(Lag lag) {
        return lag.equals(Lag.NO_OFFSETS)
                ? Show.NONE
                : lag.timeMs() == null ? UNKNOWN : Show.duration(lag.timeMs());
    }

    public static String retention(Lag lag) {
        Long leftMs = lag.retentionLeftMs();
        if (lag.missedRecords() > 0) {
            return "overtaken";
        } else if (leftMs == null) {
            return lag.retentionKnown() ? Show.NONE : UNKNOWN;
        }
        return leftMs == 0 ? "due now" : Show.duration(leftMs);
    }

    /// The class for [#retention]; null when all is well. A short retention alone is no alarm: the
    /// group must have used up half of it.
    public static @Nullable String danger(Lag lag) {
        Long leftMs = lag.retentionLeftMs();
        if (leftMs == null) {
            return null;
        }
        long ageMs = Objects.requireNonNullElse(lag.timeMs(), SOON_MS);
        return leftMs == 0 ? "bad" : leftMs < ageMs ? "warn" : null;
    }

    public static String stateClass(String state) {
        return switch (state) {
            case "Stable" -> "badge good";
            case "Empty", "Unknown", "Dead" -> "badge";
            default -> "badge warn";
        };
    }

    /// As `Consumer` or `Classic, connect`.
    public static String type(String type, String protocol) {
        return protocol.isEmpty() || protocol.equals("consumer") || protocol.equalsIgnoreCase(type)
                ? type
                : type + ", " + protocol;
    }

    static String direction(GroupOrder order, boolean reversed) {
        return (order == GroupOrder.NAME || order == GroupOrder.RETENTION) != reversed
                ? "ascending"
                : "descending";
    }
}
