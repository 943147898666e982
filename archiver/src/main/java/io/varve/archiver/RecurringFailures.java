// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.objectstore.ObjectStoreException;
import java.util.LinkedHashMap;
import java.util.Optional;

/// Failures of a job that come back although it has successes in between, as when one partition
/// fails in every round. Thread-safe: the threads of one job share it.
final class RecurringFailures {
    /// Three rounds of the jobs that look every five minutes.
    private static final long GAP_MAX_MS = 15 * 60_000;

    private static final int STREAKS_MAX = 100;

    /// By what failed, which names the partition. The one that failed last is last.
    private final LinkedHashMap<String, FailureStreak> streaks = new LinkedHashMap<>();

    /// Takes the first failure after a success. Leaves out what a healthy cluster meets now and
    /// then: a busy store, an object that retention has just deleted, a change of leader.
    synchronized void add(StepResult.Failed failed, FailureStreak failure) {
        if (failed.error() instanceof ObjectStoreException.Transient
                || failed.error() instanceof ObjectStoreException.NotFound
                || failed.error() instanceof ShardSource.CommandFailedException) {
            return;
        }
        FailureStreak known = streaks.remove(failed.what());
        streaks.put(
                failed.what(),
                known == null || failure.lastMs() - known.lastMs() > GAP_MAX_MS
                        ? failure
                        : known.and(failure));
        if (streaks.size() > STREAKS_MAX) {
            streaks.pollFirstEntry();
        }
    }

    /// A failure is past when it has not come back for three times its last gap.
    synchronized Optional<FailureStreak> alarming(long nowMs) {
        return streaks.values().stream()
                .filter(streak ->
                        streak.isAlarming() && nowMs - streak.lastMs() <= 3 * streak.gapMs())
                .findFirst();
    }
}
