// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.read;

import io.varve.broker.state.ShardListener;
import io.varve.manifest.PartitionId;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Long polls that wait for partitions to advance. Thread-safe.
///
/// Wakes a waiter on the executor given, so that the apply thread does nothing but hand over.
public final class FetchWaiters implements ShardListener {
    private static final Logger LOG = LoggerFactory.getLogger(FetchWaiters.class);

    /// Runs tasks later. Thread-safe; does not block.
    @FunctionalInterface
    public interface Delays {
        /// Runs `task` once after `delay`.
        ///
        /// @return cancels it; harmless when it has run
        Runnable after(Runnable task, Duration delay);
    }

    private final Delays timer;
    private final Executor wakers;
    private final int waitersMax;
    private final AtomicInteger waiting = new AtomicInteger();
    private final ConcurrentHashMap<PartitionId, Set<Waiter>> byPartition =
            new ConcurrentHashMap<>();

    /// @param timer for the time limits of those without an event loop; should drop what is
    ///   cancelled
    /// @param wakers runs what waits for a waiter
    /// @param waitersMax above it nobody waits any longer
    public FetchWaiters(Delays timer, Executor wakers, int waitersMax) {
        this.timer = timer;
        this.wakers = wakers;
        this.waitersMax = waitersMax;
    }

    /// A future that completes with true when one of the partitions advances or is closed, with
    /// false when the time is over, and at once when too many wait already. Completing it otherwise
    /// gives up the place.
    public CompletableFuture<Boolean> park(Set<PartitionId> partitions, Duration atMost) {
        return park(partitions, wakers, over -> timer.after(() -> wakers.execute(over), atMost));
    }

    /// @param loop of a connection: keeps the time, and completes the future. Once it refuses work
    ///   nobody waits any more
    public CompletableFuture<Boolean> park(
            Set<PartitionId> partitions, Duration atMost, ScheduledExecutorService loop) {
        return park(
                partitions,
                loop,
                over -> {
                    Future<?> limit = loop.schedule(over, atMost.toNanos(), TimeUnit.NANOSECONDS);
                    return () -> limit.cancel(false);
                });
    }

    /// @param limit runs a task when the time is over; gives what cancels it
    private CompletableFuture<Boolean> park(
            Set<PartitionId> partitions, Executor waker, UnaryOperator<Runnable> limit) {
        CompletableFuture<Boolean> woken = new CompletableFuture<>();
        if (waiting.incrementAndGet() > waitersMax) {
            waiting.decrementAndGet();
            woken.complete(false);
            return woken;
        }
        Waiter waiter = new Waiter(woken, waker);
        Set<PartitionId> parked = Set.copyOf(partitions);
        for (PartitionId id : parked) {
            byPartition.compute(
                    id,
                    (_, waiters) -> {
                        Set<Waiter> all =
                                waiters == null ? ConcurrentHashMap.newKeySet(2) : waiters;
                        all.add(waiter);
                        return all;
                    });
        }
        CompletableFuture<Boolean> _ =
                woken.whenComplete((_, _) -> {
                    waiting.decrementAndGet();
                    parked.forEach(id -> leave(id, waiter));
                });
        try {
            Runnable cancel = limit.apply(() -> woken.complete(false));
            CompletableFuture<Boolean> _ = woken.whenComplete((_, _) -> cancel.run());
        } catch (RejectedExecutionException closed) {
            woken.complete(false);
        }
        return woken;
    }

    private void leave(PartitionId id, Waiter waiter) {
        byPartition.computeIfPresent(
                id,
                (_, waiters) -> {
                    waiters.remove(waiter);
                    return waiters.isEmpty() ? null : waiters;
                });
    }

    @Override
    public void onApplied(Set<PartitionId> changed) {
        Set<Waiter> woken = new HashSet<>();
        for (PartitionId id : changed) {
            Set<Waiter> waiters = byPartition.get(id);
            if (waiters != null) {
                woken.addAll(waiters);
            }
        }
        for (Waiter waiter : woken) {
            waiter.wake();
        }
    }

    /// Fetches that wait now.
    public int waiting() {
        return waiting.get();
    }

    /// One long poll; the same only as itself.
    private static final class Waiter {
        private final CompletableFuture<Boolean> woken;
        private final Executor waker;

        Waiter(CompletableFuture<Boolean> woken, Executor waker) {
            this.woken = woken;
            this.waker = waker;
        }

        void wake() {
            try {
                waker.execute(() -> woken.complete(true));
            } catch (RejectedExecutionException closed) {
                LOG.debug("a fetch is not woken, its connection is closed", closed);
            }
        }
    }
}
