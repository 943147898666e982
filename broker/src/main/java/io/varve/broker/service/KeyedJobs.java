// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.service;

import io.varve.archiver.StepLoop;
import io.varve.archiver.StepRecord;
import io.varve.archiver.StepResult;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;

/// Runs one job for each key, each on a thread of its own, so that a job that hangs delays no
/// other. [Jobs#keyed] makes it. Thread-safe.
public final class KeyedJobs<K, J extends KeyedJobs.Job> {
    /// The work for one key.
    public interface Job {
        /// [StepResult.Stopped] ends the job; the key can then get a new one.
        StepResult step() throws InterruptedException;

        /// Another thread calls this when the job is to end, so that a long step returns early.
        default void cancel() {}

        /// The job's own thread calls this after the last step.
        default void close() {}
    }

    /// The kind of thread that a job gets.
    public enum Threads {
        VIRTUAL,
        PLATFORM
    }

    private final String name;
    private final Threads threads;
    private final InstantSource clock;
    private final Map<K, Running> running = new ConcurrentHashMap<>();
    private volatile boolean closed;

    private final class Running implements Runnable {
        final K key;
        final J job;
        final StepRecord record;
        final StepLoop loop;

        Running(K key, J job) {
            this.key = key;
            this.job = job;
            record = new StepRecord(name, clock);
            loop = Jobs.loop(name, () -> Jobs.tried(this::step), record);
        }

        private StepResult step() {
            try {
                return job.step();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return new StepResult.Stopped("interrupted");
            }
        }

        @Override
        public void run() {
            try {
                loop.run();
            } finally {
                running.remove(key, this);
                job.close();
            }
        }
    }

    KeyedJobs(String name, Threads threads, InstantSource clock) {
        this.name = name;
        this.threads = threads;
        this.clock = clock;
    }

    /// Starts the jobs of these keys, and ends all others.
    public void keep(Set<K> keys, Function<K, J> make) {
        running.keySet().stream().filter(key -> !keys.contains(key)).toList().forEach(this::end);
        keys.forEach(key -> start(key, make));
    }

    /// Starts the job of a key, unless it runs.
    ///
    /// @return empty once the broker closes
    public Optional<J> start(K key, Function<K, J> make) {
        if (closed) {
            return Optional.empty();
        }
        Running one =
                running.computeIfAbsent(
                        key,
                        _ -> {
                            Running made = new Running(key, make.apply(key));
                            (threads == Threads.PLATFORM
                                            ? Thread.ofPlatform().daemon()
                                            : Thread.ofVirtual())
                                    .name(name)
                                    .start(made);
                            return made;
                        });
        if (closed) {
            end(key);
        }
        return Optional.of(one.job);
    }

    public Optional<J> get(K key) {
        return Optional.ofNullable(running.get(key)).map(one -> one.job);
    }

    public List<J> all() {
        return running.values().stream().map(one -> one.job).toList();
    }

    /// Ends the pause of a job.
    public void wake(K key) {
        Optional.ofNullable(running.get(key)).ifPresent(one -> one.loop.wake());
    }

    /// Ends a job, and does not wait for its last step.
    public void end(K key) {
        Running one = running.remove(key);
        if (one != null) {
            one.loop.close();
            one.job.cancel();
        }
    }

    Stream<StepRecord> records() {
        return running.values().stream().map(one -> one.record);
    }

    /// Ends all jobs, and starts no more.
    public void close() {
        closed = true;
        List.copyOf(running.keySet()).forEach(this::end);
    }
}
