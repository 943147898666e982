// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

/// Failures of a job that belong together. Immutable.
///
/// @param gapMs between the last two
/// @param error what the last one said
record FailureStreak(long firstMs, long lastMs, long gapMs, int count, String error) {
    /// A store's own troubles are shorter.
    private static final long ALARM_MS = 60_000;

    private static final int ALARM_COUNT = 3;

    static FailureStreak first(long nowMs, String error) {
        return new FailureStreak(nowMs, nowMs, 0, 1, error);
    }

    FailureStreak and(FailureStreak next) {
        return new FailureStreak(firstMs, next.lastMs, next.lastMs - lastMs, count + 1, next.error);
    }

    /// Whether it is too long for a passing trouble.
    boolean isAlarming() {
        return count >= ALARM_COUNT && lastMs - firstMs >= ALARM_MS;
    }
}
