// SPDX-License-Identifier: Apache-2.0
package io.varve.console.recovery;

import io.varve.admin.CommandFailure;
import io.varve.broker.cluster.PlanMeter;
import io.varve.broker.feature.point.TickRoute;
import io.varve.console.site.Site;
import io.varve.console.site.Visit;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.VersionTooNewException;
import io.varve.objectstore.ObjectStore;
import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Lets the recovery pages read the bucket one at a time, because each reading holds the state of
/// all partitions. Requests that wait for the same thing share one reading, if it began after they
/// came. Thread-safe.
final class BucketReads {
    private static final int WAITING_MAX = 16;
    private static final Duration TURN_LIMIT = Duration.ofMinutes(5);

    /// For the pages of a list, and for zooming.
    private static final Duration KEPT = Duration.ofMinutes(5);

    /// A reading may take one of so many parts of the heap, as a plan of topics does.
    private static final int HEAP_PARTS = 3;

    private final Site site;
    private final Semaphore places = new Semaphore(WAITING_MAX);
    private final ReentrantLock turn = new ReentrantLock(true);
    private final AtomicLong begun = new AtomicLong();

    /// The newest reading of each type, before anything was left out for a user.
    private final Map<Class<?>, Kept> newest = new ConcurrentHashMap<>();

    /// @param id names it in the parameter `read`
    /// @param time after its tick, so it has all that happened before
    /// @param noTick why the last seconds may be missing; null when they are not
    record Reading<T>(String id, Instant time, @Nullable String noTick, T value) {}

    private record Kept(Object question, long number, Reading<?> reading) {}

    @FunctionalInterface
    interface Work<T> {
        T run() throws CommandFailure, IOException, RecoveryException, InterruptedException;
    }

    BucketReads(Site site) {
        this.site = site;
    }

    /// The bucket, for what is read from outlines.
    ObjectStore forOutlines() {
        return PlanMeter.ofOutlines(site.bucket(), Runtime.getRuntime().maxMemory() / HEAP_PARTS);
    }

    /// The bucket, for one plan of a cluster. No broker shares the heap then.
    ObjectStore forPlan() {
        return new PlanMeter(site.bucket(), Runtime.getRuntime().maxMemory());
    }

    /// The reading that a page names, else a new one; empty for a request that must not wait.
    <T> Optional<Reading<T>> forPage(Visit visit, Class<T> type, Object question, Work<T> work)
            throws CommandFailure, InterruptedException {
        String id = visit.parameter("read").orElse("");
        Optional<Reading<T>> named =
                kept(
                        type,
                        question,
                        kept ->
                                kept.reading().id().equals(id)
                                        && kept.reading()
                                                .time()
                                                .plus(KEPT)
                                                .isAfter(site.clock().instant()));
        return named.isPresent() || !Loading.waits(visit)
                ? named
                : Optional.of(read(visit, type, question, work));
    }

    /// Has all that happened before this call.
    ///
    /// @param question equal for calls that can share a result
    <T> Reading<T> read(Visit visit, Class<T> type, Object question, Work<T> work)
            throws CommandFailure, InterruptedException {
        long before = begun.get();
        return alone(() -> {
            Optional<Reading<T>> shared = kept(type, question, kept -> kept.number() > before);
            if (shared.isPresent()) {
                return shared.get();
            }
            long number = begun.incrementAndGet();
            newest.remove(type);
            String noTick =
                    site.broker().isEmpty()
                            ? null
                            : visit.cluster()
                                    .brokers()
                                    .getFirst()
                                    .get(TickRoute.PATH, TickRoute.Ticked.class)
                                    .noTick();
            Reading<T> reading =
                    new Reading<>(
                            UUID.randomUUID().toString(),
                            site.clock().instant(),
                            noTick,
                            work.run());
            newest.put(type, new Kept(question, number, reading));
            return reading;
        });
    }

    private <T> Optional<Reading<T>> kept(Class<T> type, Object question, Predicate<Kept> usable) {
        return Optional.ofNullable(newest.get(type))
                .filter(kept -> kept.question().equals(question) && usable.test(kept))
                .map(Kept::reading)
                .map(each ->
                        new Reading<>(
                                each.id(), each.time(), each.noTick(), type.cast(each.value())));
    }

    /// Runs work when no other does.
    <T> T alone(Work<T> work) throws CommandFailure, InterruptedException {
        if (!places.tryAcquire()) {
            throw busy();
        }
        try {
            if (!turn.tryLock(TURN_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
                throw busy();
            }
            try {
                return explained(work);
            } finally {
                turn.unlock();
            }
        } finally {
            places.release();
        }
    }

    private static CommandFailure busy() {
        return new CommandFailure(
                CommandFailure.Kind.UNAVAILABLE,
                new Failure(
                        "this console is busy with other plans and time lines",
                        "try again in a moment"));
    }

    private static <T> T explained(Work<T> work) throws CommandFailure, InterruptedException {
        try {
            return work.run();
        } catch (PlanMeter.TooLarge _) {
            throw new CommandFailure(
                    CommandFailure.Kind.UNAVAILABLE,
                    new Failure(
                            "the cluster's state does not fit into the memory that this console may use",
                            "`varve recover list`, `plan` and `run` read it on their own machine"));
        } catch (RecoveryException | VersionTooNewException e) {
            throw new CommandFailure(String.valueOf(e.getMessage()), e);
        } catch (CorruptObjectException e) {
            throw new CommandFailure(
                    CommandFailure.Kind.CONFLICT, RecoveryException.damaged(e).failure());
        } catch (IOException e) {
            throw new CommandFailure(
                    new Failure("the bucket failed: " + e.getMessage(), "try again"), e);
        }
    }
}
