// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SteadyClockTest {
    private static final long JUMP_MS = 600_000;

    private long trueMs = 1_000_000_000;
    private long errorMs;
    private final SteadyClock clock =
            new SteadyClock(() -> Instant.ofEpochMilli(trueMs + errorMs), () -> trueMs * 1_000_000);

    private record Store(Optional<Instant> time, boolean isIndependent)
            implements SteadyClock.Witness {}

    private void pass(long ms, long storeErrorMs, boolean independent) {
        trueMs += ms;
        clock.review(
                new Store(Optional.of(Instant.ofEpochMilli(trueMs + storeErrorMs)), independent));
    }

    @ParameterizedTest
    @ValueSource(longs = {JUMP_MS, -JUMP_MS})
    void aJumpThatTheStoreDoesNotShareIsNeverUsedAndIsToldForAWhile(long jumpMs) {
        errorMs = jumpMs;
        assertThat(clock.millis()).isEqualTo(trueMs);
        pass(1_000, 0, true);
        pass(3_600_000, 0, true);
        assertThat(clock.instant()).isEqualTo(Instant.ofEpochMilli(trueMs));
        assertThat(clock.recentJump().orElseThrow()).contains("by 600 s", "keeps its own time");

        errorMs = 0;
        pass(1_000, 0, true);
        assertThat(clock.recentJump().orElseThrow()).contains("never used the wrong time");
        pass(SteadyClock.TOLD.toMillis(), 0, true);
        assertThat(clock.recentJump()).isEmpty();
    }

    @Test
    void aCorrectionCountsWhenTheStoreConfirmsIt() {
        errorMs = -JUMP_MS;
        clock.review(new Store(Optional.empty(), true));
        assertThat(clock.millis()).isEqualTo(trueMs);

        pass(1_000, errorMs, true);
        assertThat(clock.millis()).isEqualTo(trueMs + errorMs);
    }

    @Test
    void aDirectoryConfirmsOnlyAJumpThatLasts() {
        errorMs = JUMP_MS;
        pass(1_000, errorMs, false);
        assertThat(clock.millis()).isEqualTo(trueMs);

        pass(SteadyClock.UNCONFIRMED.toMillis(), errorMs, false);
        assertThat(clock.millis()).isEqualTo(trueMs + errorMs);
    }

    @Test
    void smallStepsAddUpWithoutBeingAJump() {
        for (int step = 0; step < 10; step++) {
            errorMs += SteadyClock.JUMP.toMillis();
            pass(1_000, 0, true);
        }
        assertThat(clock.millis()).isEqualTo(trueMs + errorMs);
        assertThat(clock.recentJump()).isEmpty();
    }
}
