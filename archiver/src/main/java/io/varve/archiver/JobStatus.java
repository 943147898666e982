// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import org.jspecify.annotations.Nullable;

/// How a job is doing.
///
/// @param lastSuccessMs our clock when it last finished something, or found nothing to do; 0 before
///   the first time. Steps on the way do not count
/// @param failures failed steps since then
/// @param lastError what the last failure said; stays until the next success
/// @param keepsFailing it has failed for a minute without a success, or the same failure comes back
///   in every round; `lastError` then tells that one
/// @param stopped why it will never step again
public record JobStatus(
        String name,
        long lastSuccessMs,
        int failures,
        @Nullable String lastError,
        boolean keepsFailing,
        @Nullable String stopped) {

    /// Of two threads that do the same job: the last success, and the worse trouble.
    JobStatus and(JobStatus other) {
        boolean isOtherWorse =
                other.keepsFailing == keepsFailing ? other.failures > failures : other.keepsFailing;
        JobStatus worse = isOtherWorse ? other : this;
        return new JobStatus(
                name,
                Math.max(lastSuccessMs, other.lastSuccessMs),
                worse.failures,
                worse.lastError,
                worse.keepsFailing,
                stopped == null ? other.stopped : stopped);
    }
}
