// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.service;

import io.varve.archiver.StepRecord;
import io.varve.archiver.StepResult;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One thread that runs short tasks later. Thread-safe.
public final class DelayTimer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DelayTimer.class);

    private final ScheduledThreadPoolExecutor timer;

    /// @param repeated is told what comes of repeated tasks
    public DelayTimer(StepRecord repeated) {
        timer =
                new ScheduledThreadPoolExecutor(
                        1, Thread.ofPlatform().daemon().name("timer").factory()) {
                    // Java's own ends the repeats at the first exception, and tells nobody.
                    @Override
                    public ScheduledFuture<?> scheduleWithFixedDelay(
                            Runnable task, long first, long delay, TimeUnit unit) {
                        return super.scheduleWithFixedDelay(
                                () -> repeated.took(tried(task)), first, delay, unit);
                    }
                };
        // Every long poll sets one, and nearly all are cancelled.
        timer.setRemoveOnCancelPolicy(true);
    }

    private static StepResult tried(Runnable task) {
        try {
            task.run();
            return new StepResult.Finished();
        } catch (RuntimeException | Error e) {
            LOG.error("a repeated task failed, and runs again at its next time", e);
            return new StepResult.Failed("unexpected error", e);
        }
    }

    /// @return cancels it
    public Runnable after(Runnable task, Duration delay) {
        ScheduledFuture<?> scheduled =
                timer.schedule(task, Math.max(0, delay.toNanos()), TimeUnit.NANOSECONDS);
        return () -> scheduled.cancel(false);
    }

    public ScheduledExecutorService executor() {
        return timer;
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
