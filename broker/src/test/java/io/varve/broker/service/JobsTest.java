// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.archiver.StepResult;
import java.io.IOException;
import java.time.Instant;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/// Jobs that go wrong.
final class JobsTest {
    private final Jobs loops = new Jobs(() -> Instant.ofEpochMilli(7_000));

    @Test
    void aJobThatThrowsIsBegunAgainAndItsLastSuccessTells() {
        AtomicInteger steps = new AtomicInteger();
        AtomicLong successBeforeTheSecond = new AtomicLong(-1);
        try (loops) {
            loops.step(
                    "job",
                    () -> {
                        if (steps.incrementAndGet() == 1) {
                            throw new IllegalStateException("told to");
                        }
                        successBeforeTheSecond.set(loops.lastSuccessMs("job"));
                        return new StepResult.Idle(60_000);
                    });

            Awaitility.await()
                    .atMost(1, TimeUnit.MINUTES)
                    .until(() -> loops.lastSuccessMs("job") == 7_000);
            assertThat(successBeforeTheSecond).hasValue(0);
            assertThat(loops.names()).containsExactly("job");
        }
    }

    @Test
    void aKeyHasOneJobWhichIsClosedWhenTheKeyGoes() {
        Queue<String> told = new ConcurrentLinkedQueue<>();
        record Telling(String key, Queue<String> told) implements KeyedJobs.Job {
            @Override
            public StepResult step() {
                told.add("step " + key);
                return new StepResult.Idle(60_000);
            }

            @Override
            public void close() {
                told.add("close " + key);
            }
        }
        KeyedJobs<String, Telling> group = loops.keyed("job", KeyedJobs.Threads.VIRTUAL);
        try (loops) {
            group.keep(Set.of("a", "b"), key -> new Telling(key, told));
            Awaitility.await().until(() -> told.size() == 2);

            group.keep(Set.of("b"), key -> new Telling(key, told));
            group.wake("b");

            Awaitility.await().until(() -> told.size() == 4);
            assertThat(told).containsExactlyInAnyOrder("step a", "step b", "close a", "step b");
        }
        Awaitility.await().until(() -> told.contains("close b"));
        assertThat(group.start("c", key -> new Telling(key, told))).isEmpty();
    }

    @Test
    void aJobThatOnlyFailsNeverSucceeded() {
        AtomicInteger steps = new AtomicInteger();
        try (loops) {
            loops.step(
                    "job",
                    () -> {
                        steps.incrementAndGet();
                        return new StepResult.Failed("told to", new IOException("no"));
                    });
            Awaitility.await().until(() -> steps.get() > 0);

            assertThat(loops.lastSuccessMs("job")).isZero();
        }
    }

    @Test
    void aRepeatedTaskOfTheTimerGoesOnAfterExceptionsAndIsShownAsFailing() {
        AtomicLong nowMs = new AtomicLong();
        try (Jobs shown = new Jobs(() -> Instant.ofEpochMilli(nowMs.get()));
                DelayTimer timer = new DelayTimer(shown.record("timer"))) {
            Runnable task =
                    () -> {
                        nowMs.addAndGet(30_000);
                        throw new IllegalStateException("told to");
                    };

            var _ = timer.executor().scheduleWithFixedDelay(task, 0, 20, TimeUnit.MILLISECONDS);

            Awaitility.await().until(() -> shown.isFailing("timer"));
            assertThat(shown.failing().getFirst().lastError()).contains("told to");
        }
    }
}
