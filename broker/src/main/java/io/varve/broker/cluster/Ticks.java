// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import io.varve.archiver.StepResult;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.metadata.Controller;
import io.varve.broker.peers.Codec;
import io.varve.broker.peers.PeerCall;
import io.varve.broker.peers.PeerRouter;
import io.varve.manifest.metadata.Tick;
import io.varve.objectstore.Causes;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes ticks while this broker is the controller: one each archive interval if a shard has
/// accepted anything or the metadata has changed, and one whenever a broker asks. A new controller
/// begins with one. An idle cluster writes nothing.
///
/// Owner: the thread that calls [#step]; the other methods are thread-safe.
public final class Ticks {
    private static final Logger LOG = LoggerFactory.getLogger(Ticks.class);

    /// The pause of the shards ends after this if a leader does not answer. It is doubled after
    /// each failure, for brokers that are far apart or very busy.
    private static final Duration PAUSE_LIMIT = Duration.ofMillis(100);

    private static final Duration PAUSE_LIMIT_MAX = Duration.ofMillis(1_600);
    private static final Duration AGAIN_AFTER = Duration.ofMillis(250);

    /// After a failure, shards work this many times as long as they were paused.
    private static final int WORK_PER_PAUSE = 10;

    /// Ticks that are asked for begin at least so far apart: each costs a journal in every busy
    /// shard.
    private static final Duration DEMAND_SPACING = Duration.ofMillis(50);

    /// They also let shards work this many times as long as the last tick paused them.
    private static final int WORK_PER_DEMANDED_PAUSE = 4;

    /// Elections take seconds; failures for longer than this are reported.
    private static final Duration QUIET_FAILURES = Duration.ofSeconds(30);

    /// How often a broker looks whether it has become the controller.
    private static final Duration ROLE_LOOK = Duration.ofSeconds(1);

    private static final Duration FIRST_ROLE_LOOK = Duration.ofMillis(50);

    /// What ticks are taken with.
    public record Parts(
            int generation,
            Controller controller,
            ClusterMetadata metadata,
            ShardRuntimes runtimes,
            InstantSource clock,
            RandomGenerator random) {}

    private final Parts parts;
    private final TickCalls calls;
    private final PeerCall<Boolean, Boolean> demand;
    private final Duration period;
    private final Duration interval;
    private final Semaphore wake = new Semaphore(0);
    private final AtomicReference<@Nullable CompletableFuture<Boolean>> demanded =
            new AtomicReference<>();
    private long dueNs = System.nanoTime();
    private long succeededNs = System.nanoTime();
    private long demandDueNs = System.nanoTime();
    private Duration pauseLimit = PAUSE_LIMIT;

    /// Where the metadata ended with the last tick that this broker took.
    private long tickedEnd;

    /// The last such tick that has reached the bucket; null after a failure.
    private volatile @Nullable Tick shipped;

    private final AtomicLong restorableUntilMs = new AtomicLong();

    /// @param interval `archive.interval.ms`
    public Ticks(Parts parts, PeerRouter router, Duration interval) {
        this.parts = parts;
        this.calls = new TickCalls(parts.runtimes(), router);
        this.demand = router.call("tick-demand", Codec.EMPTY, Codec.EMPTY, interval, _ -> demand());
        this.interval = interval;
        // A little before the journalers' own timers, or each shard would write two journals.
        this.period = interval.minus(interval.dividedBy(20));
    }

    /// Has the controller take a tick, and waits until it is in the bucket.
    ///
    /// @return why there is none after `limit`; empty when there is one, or when the cluster takes
    ///   none yet and a restore goes to the end of the journals
    public Optional<String> takeNow(Duration limit) throws InterruptedException {
        long endNs = System.nanoTime() + limit.toNanos();
        while (true) {
            Duration left = Duration.ofNanos(Math.max(1, endNs - System.nanoTime()));
            try {
                var _ = ask(left).get(left.toNanos(), TimeUnit.NANOSECONDS);
                return Optional.empty();
            } catch (ExecutionException | TimeoutException e) {
                if (!areTaken()) {
                    return Optional.empty();
                }
                if (endNs - System.nanoTime() <= 2 * AGAIN_AFTER.toNanos()) {
                    return Optional.of(Causes.of(e));
                }
            }
            TimeUnit.NANOSECONDS.sleep(AGAIN_AFTER.toNanos());
        }
    }

    /// Has the controller take a tick. Those who ask before it begins share it.
    ///
    /// @return completes when the bucket has a tick with all that was accepted before this call
    CompletableFuture<?> ask(Duration limit) {
        return parts.controller().active()
                ? demand().copy().orTimeout(limit.toNanos(), TimeUnit.NANOSECONDS)
                : demand.within(limit).toOtherController(true);
    }

    private CompletableFuture<Boolean> demand() {
        CompletableFuture<Boolean> fresh = new CompletableFuture<>();
        CompletableFuture<Boolean> waiting = demanded.compareAndExchange(null, fresh);
        wake.release();
        return waiting == null ? fresh : waiting;
    }

    /// A restore brings back all that was accepted before this time: that of the last tick that
    /// this broker saw into the bucket, or of a later look that found nothing new. Empty if this
    /// broker has never been the controller.
    public Optional<Instant> restorableUntil() {
        return Optional.of(restorableUntilMs.get()).filter(ms -> ms > 0).map(Instant::ofEpochMilli);
    }

    private boolean areTaken() {
        return Tick.of(parts.metadata().image().configs()).isPresent();
    }

    /// Waits until a tick is due or asked for, at most a second, and takes it.
    public StepResult step() {
        try {
            long waitNs =
                    parts.controller().active()
                            ? Math.min(dueNs - System.nanoTime(), ROLE_LOOK.toNanos())
                            : (areTaken() ? ROLE_LOOK : FIRST_ROLE_LOOK).toNanos();
            if (wake.tryAcquire(waitNs, TimeUnit.NANOSECONDS)) {
                wake.drainPermits();
            }
            if (demanded.get() != null && parts.controller().active()) {
                TimeUnit.NANOSECONDS.sleep(demandDueNs - System.nanoTime());
            }
            return takeIfDue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new StepResult.Stopped("interrupted");
        }
    }

    private StepResult takeIfDue() throws InterruptedException {
        CompletableFuture<Boolean> asked = demanded.getAndSet(null);
        long nowNs = System.nanoTime();
        boolean active = parts.controller().active();
        if (active && asked == null && dueNs - nowNs > 0) {
            return new StepResult.Progressed();
        }
        CompletableFuture<?> outcome = none("this broker is not the controller");
        TickRound round = new TickRound(parts, calls);
        try {
            if (active) {
                dueNs = nowNs + period.toNanos();
                outcome = take(round, asked != null);
                dueNs -= earlierByNs(System.nanoTime() - nowNs);
            }
            succeededNs = nowNs;
            pauseLimit = PAUSE_LIMIT;
            return new StepResult.Finished();
        } catch (TickRound.Failure e) {
            outcome = none(String.valueOf(e.getMessage()));
            return failed(e, round.paused());
        } finally {
            demandDueNs =
                    nowNs
                            + Math.max(
                                    DEMAND_SPACING.toNanos(),
                                    (1 + WORK_PER_DEMANDED_PAUSE) * round.paused().toNanos());
            if (asked != null) {
                var _ =
                        outcome.handle((_, error) ->
                                error == null
                                        ? asked.complete(true)
                                        : asked.completeExceptionally(error));
            }
        }
    }

    /// A time means the last tick that was complete by then. So where ticks take long, the next one
    /// begins earlier, to be complete within one interval after this one began.
    private long earlierByNs(long tookNs) {
        return Math.clamp(period.toNanos() + tookNs - interval.toNanos(), 0, period.toNanos() / 4);
    }

    private static CompletableFuture<?> none(String why) {
        return CompletableFuture.failedFuture(new IllegalStateException(why));
    }

    /// The first tick waits for the end of a rolling upgrade: a shard that an older version leads
    /// could take no part, and a restore would go back to the last tick before that.
    ///
    /// @param asked somebody waits for it; the next one may then begin before it is in the bucket
    /// @return completes when it is in the bucket
    private CompletableFuture<?> take(TickRound round, boolean asked)
            throws TickRound.Failure, InterruptedException {
        if (!areTaken() && !calls.allTakePart().join()) {
            return none("no cut is taken while a broker runs an older version");
        }
        long beganMs = parts.clock().millis();
        Tick known = shipped;
        TickRound.Taken taken =
                asked && known != null
                        ? round.runOverlapping(known, pauseLimit)
                        : round.run(asked || parts.metadata().appliedEnd() != tickedEnd, pauseLimit)
                                .orElse(null);
        if (taken == null) {
            restorableUntilMs.accumulateAndGet(beganMs, Math::max);
            return none("no cut was needed");
        }
        tickedEnd = taken.endOffset();
        if (!asked) {
            taken.awaitShipped();
        }
        return taken.shipped()
                .thenRun(() -> {
                    shipped = taken.tick();
                    // Ticks may be shipped out of order, but a time in the future came from a wrong
                    // clock.
                    restorableUntilMs.updateAndGet(untilMs ->
                            untilMs > parts.clock().millis()
                                    ? taken.tick().timeMs()
                                    : Math.max(untilMs, taken.tick().timeMs()));
                });
    }

    private StepResult failed(TickRound.Failure failure, Duration paused) {
        shipped = null;
        long nowNs = System.nanoTime();
        dueNs = nowNs + Math.max(AGAIN_AFTER.toNanos(), WORK_PER_PAUSE * paused.toNanos());
        if (paused.isPositive() && pauseLimit.compareTo(PAUSE_LIMIT_MAX) < 0) {
            pauseLimit = pauseLimit.multipliedBy(2);
        }
        Duration failing = Duration.ofNanos(nowNs - succeededNs);
        if (failing.compareTo(QUIET_FAILURES) < 0) {
            LOG.debug("no tick, will retry: {}", failure.getMessage());
            return new StepResult.Progressed();
        }
        return new StepResult.Failed(
                "no cut for "
                        + failing.toSeconds()
                        + " s: a restore would lose transactions and group offsets since then, and nothing is deleted from the bucket; "
                        + failure.getMessage(),
                failure);
    }
}
