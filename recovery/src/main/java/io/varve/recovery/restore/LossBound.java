// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.restore;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// An upper bound of what a restore loses: records that were acknowledged between two times.
/// Immutable.
///
/// @param from everything before comes back
/// @param stoppedBy see [RecoveryPlan#stoppedBy]
/// @param now brokers that were cut off from the bucket may have gone on until then
public record LossBound(Instant from, Instant stoppedBy, Instant now) {
    /// @param runsOn how long a broker that is still alive goes on after the plan
    public static Optional<LossBound> of(
            RecoveryPlan plan, Optional<Instant> restoredUntil, Duration runsOn) {
        return restoredUntil.map(
                from -> new LossBound(from, plan.stoppedBy(runsOn), plan.plannedAt().plus(runsOn)));
    }

    /// If the brokers could reach the bucket for as long as they ran.
    public Duration atMost() {
        return until(stoppedBy);
    }

    /// In any case.
    public Duration atMostIfCutOff() {
        return until(now);
    }

    private Duration until(Instant end) {
        return end.isAfter(from) ? Duration.between(from, end) : Duration.ZERO;
    }
}
