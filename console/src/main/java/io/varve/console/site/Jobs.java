// SPDX-License-Identifier: Apache-2.0
package io.varve.console.site;

import io.varve.admin.CommandFailure;
import io.varve.broker.http.HttpUser;
import io.varve.recovery.Failure;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/// The console's background work. Only the user who started a job sees it. Jobs live in this
/// process's memory and end with it. Thread-safe.
public final class Jobs implements AutoCloseable {
    /// Each job has a thread.
    static final int RUNNING_MAX = 8;

    /// Of each kind, the newest jobs that have ended are kept with their results.
    static final int ENDED_OF_A_KIND_MAX = 8;

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final InstantSource clock;
    private final Deque<Job> newestFirst = new ArrayDeque<>(); // under this
    private boolean closed; // under this

    /// A sort of work.
    ///
    /// @param name a noun, as `audit`
    /// @param runningMax how many may run at once, of all users together
    public record Kind(String name, int runningMax) {}

    /// Runs on a thread of its own, which a stop interrupts. It must not use the [Visit] that
    /// started it: [Site#open] gives it the cluster.
    @FunctionalInterface
    public interface Work {
        /// @return a record of plain values and of bounded size
        Object run(Job job) throws Exception;
    }

    Jobs(InstantSource clock) {
        this.clock = clock;
    }

    /// The caller has checked the user's right.
    ///
    /// @param title shown to the owner only, as `Audit of every byte`
    /// @throws CommandFailure too many jobs run
    public synchronized Job start(HttpUser owner, Kind kind, String title, Work work)
            throws CommandFailure {
        if (closed) {
            throw new CommandFailure(
                    CommandFailure.Kind.UNAVAILABLE,
                    new Failure("the console is stopping", "try again later"));
        }
        if (running(kind) >= kind.runningMax()) {
            throw new CommandFailure(
                    CommandFailure.Kind.CONFLICT,
                    new Failure(
                            "another " + kind.name() + " is running",
                            "wait for its end, or stop it"));
        }
        if (newestFirst.stream().filter(Job::isRunning).count() >= RUNNING_MAX) {
            throw new CommandFailure(
                    CommandFailure.Kind.CONFLICT,
                    new Failure(
                            RUNNING_MAX + " jobs are running",
                            "wait for the end of one, or stop one"));
        }
        newestFirst.removeAll(
                newestFirst.stream()
                        .filter(job -> job.kind().equals(kind) && !job.isRunning())
                        .skip(ENDED_OF_A_KIND_MAX - 1)
                        .toList());
        Job job = new Job(kind, title, owner.principal(), clock, work);
        job.start();
        newestFirst.addFirst(job);
        return job;
    }

    /// Of all users.
    public synchronized long running(Kind kind) {
        return newestFirst.stream()
                .filter(job -> job.kind().equals(kind) && job.isRunning())
                .count();
    }

    /// Newest first.
    public synchronized List<Job> of(HttpUser user) {
        return newestFirst.stream().filter(job -> job.isOf(user)).toList();
    }

    public Optional<Job> newest(HttpUser user, Kind kind) {
        return of(user).stream().filter(job -> job.kind().equals(kind)).findFirst();
    }

    /// @throws CommandFailure the user has no such job
    public Job get(HttpUser user, String id) throws CommandFailure {
        return of(user).stream()
                .filter(job -> job.id().equals(id))
                .findFirst()
                .orElseThrow(() ->
                        new CommandFailure(
                                CommandFailure.Kind.NOT_FOUND,
                                new Failure(
                                        "you have no such job here, and jobs end when their console stops",
                                        "check what it has done, and start it again")));
    }

    @Override
    public void close() {
        List<Job> running;
        synchronized (this) {
            closed = true;
            running = newestFirst.stream().filter(Job::isRunning).toList();
        }
        running.forEach(Job::stop);
        try {
            for (Job job : running) {
                job.awaitEnd(CLOSE_TIMEOUT);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
