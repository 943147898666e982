// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.rehearsal;

import io.varve.archiver.StepResult;
import io.varve.broker.config.RehearsalConfig;
import io.varve.broker.metadata.RehearsalRow;
import io.varve.manifest.metadata.LastRehearsal;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The job that runs the rehearsals of `rehearse.cron`, while this broker is the controller. A row
/// of the metadata says what was started and what came of it, so each is run once per cluster.
///
/// ```
/// IDLE --due, row says started--> RUNNING --ended or out of time, row says so--> IDLE
///                                 RUNNING --no longer the controller--> IDLE; the next one starts it again
/// ```
///
/// Owner: the thread that steps; any may close it.
final class RehearsalSchedule implements AutoCloseable {
    /// A time that has passed without a controller is made up for within this.
    static final Duration LATE_MAX = Duration.ofMinutes(10);

    /// If it is the rehearsal that ends the controllers, it must not end one after the other.
    static final int ATTEMPTS_MAX = 2;

    private static final Logger LOG = LoggerFactory.getLogger(RehearsalSchedule.class);
    private static final long LOOK_MS = 1_000;
    private static final long ANSWER_LIMIT_MS = 35_000;

    private final RehearsalConfig config;
    private final RehearsalRow row;
    private final Supplier<CompletableFuture<Outcome>> start;
    private final InstantSource clock;
    private volatile @Nullable Running running;

    /// What came of a rehearsal.
    ///
    /// @param report its JSON on one line, or why there is none
    record Outcome(boolean passed, OptionalLong rpoMs, OptionalLong rtoMs, String report) {
        static Outcome late(RehearsalConfig config) {
            return without(
                    "it did not end in time: rehearse.timeout.ms=" + config.timeout().toMillis());
        }

        static Outcome without(String why) {
            return new Outcome(false, OptionalLong.empty(), OptionalLong.empty(), why);
        }
    }

    private record Running(LastRehearsal started, CompletableFuture<Outcome> outcome) {}

    /// @param start starts one, which is ended when its outcome is completed from here
    RehearsalSchedule(
            RehearsalConfig config,
            RehearsalRow row,
            Supplier<CompletableFuture<Outcome>> start,
            InstantSource clock) {
        this.config = config;
        this.row = row;
        this.start = start;
        this.clock = clock;
    }

    StepResult step() {
        LastRehearsal last = row.onController().orElse(null);
        Running now = running;
        if (now != null && !now.started().equals(last)) {
            close();
        } else if (now != null) {
            watch(now);
        } else if (last != null && last.attempts() >= ATTEMPTS_MAX) {
            var _ =
                    end(
                            last,
                            Outcome.without(
                                    "the controller changed during each attempt: attempts="
                                            + last.attempts()));
        } else if (last != null && (last.attempts() > 0 || isDue(last))) {
            LastRehearsal started = last.started(clock.millis());
            if (replace(last, started)) {
                LOG.info("rehearsing a restore: attempt={}", started.attempts());
                running = new Running(started, start.get());
            }
        }
        return new StepResult.Idle(LOOK_MS);
    }

    /// Times that come while a rehearsal runs are left out.
    private boolean isDue(LastRehearsal last) {
        long nowMs = clock.millis();
        long fromMs = Math.max(nowMs - LATE_MAX.toMillis(), last.endedMs());
        return config.cron()
                .flatMap(cron -> cron.after(Instant.ofEpochMilli(fromMs)))
                .filter(due -> due.toEpochMilli() <= nowMs)
                .isPresent();
    }

    private void watch(Running now) {
        long timeoutMs = config.timeout().toMillis();
        if (clock.millis() - now.started().startedMs() > timeoutMs) {
            now.outcome().complete(Outcome.late(config));
        }
        if (now.outcome().state() == Future.State.SUCCESS
                && end(now.started(), now.outcome().join())) {
            running = null;
        }
    }

    private boolean end(LastRehearsal started, Outcome outcome) {
        boolean stored =
                replace(
                        started,
                        started.ended(
                                clock.millis(),
                                outcome.passed(),
                                outcome.rpoMs(),
                                outcome.rtoMs()));
        if (stored && outcome.passed()) {
            LOG.info("the rehearsal passed: {}", outcome.report());
        } else if (stored) {
            LOG.error("the rehearsal failed: {}", outcome.report());
        }
        return stored;
    }

    /// The next step reads what became of a change that was not answered.
    private boolean replace(LastRehearsal before, LastRehearsal after) {
        return row.replace(before, after)
                .copy()
                .completeOnTimeout(false, ANSWER_LIMIT_MS, TimeUnit.MILLISECONDS)
                .join();
    }

    /// Ends the rehearsal that runs, without a result. Does not wait.
    @Override
    public void close() {
        Running now = running;
        running = null;
        if (now != null) {
            now.outcome().cancel(false);
        }
    }
}
