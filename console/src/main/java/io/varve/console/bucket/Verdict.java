// SPDX-License-Identifier: Apache-2.0
package io.varve.console.bucket;

import io.varve.admin.archive.ArchiveLag;
import io.varve.console.site.Show;
import io.varve.recovery.audit.AuditSummary;
import java.util.Comparator;
import java.util.List;

/// What the bucket's pages say first.
///
/// @param state `good`, `warn` or `bad`, as the style sheet has them; empty for none
public record Verdict(String state, String text) {
    private static final List<String> BY_WEIGHT = List.of("warn", "bad");

    /// @param normalLagMs up to which lag all is well
    static Verdict of(ArchiveLag lag, long normalLagMs) {
        long damaged =
                lag.shards().stream().mapToLong(shard -> shard.damagedSegments().size()).sum();
        String behind =
                lag.longestMs() == 0
                        ? "The bucket has every acknowledged record"
                        : "The bucket is " + Show.duration(lag.longestMs()) + " behind the cluster";
        var paused = lag.paused();
        int pausedTopics = paused == null ? 0 : paused.topics().size() + paused.hidden();
        if (damaged > 0) {
            return new Verdict(
                    "bad",
                    "Brokers found " + Show.count(damaged, "missing or damaged segment") + ".");
        } else if (lag.longestMs() > normalLagMs) {
            return new Verdict("bad", behind + ".");
        } else if (lag.unknownShards() > 0) {
            return new Verdict(
                    "warn",
                    "The archive lag of "
                            + Show.count(lag.unknownShards(), "shard")
                            + " is not known.");
        } else if (!lag.failingJobs().isEmpty()) {
            return new Verdict(
                    "warn",
                    Show.count(lag.failingJobs().size(), "background job")
                            + " failed. "
                            + behind
                            + ".");
        } else if (pausedTopics > 0) {
            return new Verdict(
                    "warn",
                    behind
                            + ", but segments are paused for "
                            + Show.count(pausedTopics, "topic")
                            + ".");
        }
        return new Verdict("good", behind + ".");
    }

    public static Verdict of(AuditSummary audit) {
        if (audit.damage() > 0) {
            return new Verdict(
                    "bad",
                    "The last audit found "
                            + (audit.lost() > 0
                                    ? "that records or state are missing."
                                    : "damaged objects."));
        }
        return audit.warning() > 0
                ? new Verdict(
                        "warn",
                        "The last audit found no loss, and "
                                + Show.count(audit.warning(), "warning")
                                + ".")
                : new Verdict("good", "The last audit found nothing wrong.");
    }

    /// Of two of equal weight, the earlier one stays first.
    static List<Verdict> worstFirst(List<Verdict> all) {
        return all.stream()
                .sorted(Comparator.comparingInt(verdict -> -BY_WEIGHT.indexOf(verdict.state())))
                .toList();
    }

    /// The state for a finding's severity.
    public static String stateOf(String severity) {
        return switch (severity) {
            case "lost", "corrupt" -> "bad";
            case "warning" -> "warn";
            default -> "";
        };
    }
}
