// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import java.time.InstantSource;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// What came of a stepper's steps, for status, health and metrics. Something finished, or nothing
/// to do, makes a failure past; a step on the way does not: a job that fails at the same one each
/// time has not got on in between. One thread writes, any reads.
public final class StepRecord {
    private final String name;
    private final InstantSource clock;
    private final RecurringFailures recurring;
    private volatile long lastSuccessMs;
    private volatile @Nullable FailureStreak sinceSuccess;
    private volatile @Nullable String stopped;

    public StepRecord(String name, InstantSource clock) {
        this(name, clock, new RecurringFailures());
    }

    /// @param recurring of all threads that do this job
    StepRecord(String name, InstantSource clock, RecurringFailures recurring) {
        this.name = name;
        this.clock = clock;
        this.recurring = recurring;
    }

    public void took(StepResult result) {
        switch (result) {
            case StepResult.Progressed _, StepResult.Waiting _ -> {}
            case StepResult.Finished _, StepResult.Idle _ -> {
                lastSuccessMs = clock.millis();
                sinceSuccess = null;
            }
            case StepResult.Failed failed -> {
                Throwable error = failed.error();
                String why = error.getMessage() == null ? error.toString() : error.getMessage();
                FailureStreak failure =
                        FailureStreak.first(clock.millis(), failed.what() + ": " + why);
                FailureStreak before = sinceSuccess;
                sinceSuccess = before == null ? failure : before.and(failure);
                if (before == null) {
                    recurring.add(failed, failure);
                }
            }
            case StepResult.Stopped(String reason) -> stopped = reason;
        }
    }

    public JobStatus status() {
        Optional<FailureStreak> streak = Optional.ofNullable(sinceSuccess);
        Optional<FailureStreak> alarming =
                streak.filter(FailureStreak::isAlarming)
                        .or(() -> recurring.alarming(clock.millis()));
        return new JobStatus(
                name,
                lastSuccessMs,
                streak.map(FailureStreak::count).orElse(0),
                alarming.or(() -> streak).map(FailureStreak::error).orElse(null),
                alarming.isPresent(),
                stopped);
    }
}
