// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.service;

import io.varve.archiver.JobStatus;
import io.varve.archiver.StepLoop;
import io.varve.archiver.StepRecord;
import io.varve.archiver.StepResult;
import io.varve.archiver.Stepper;
import io.varve.broker.shard.Shard;
import io.varve.broker.state.Leadership;
import io.varve.manifest.PartitionId;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Runs the background jobs of a broker until it closes, each on a virtual thread of its own.
/// Health and metrics show a job that keeps failing. No job is ever interrupted: that would close
/// the files that it reads for everybody. Thread-safe.
public final class Jobs implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Jobs.class);
    private static final long FAILED_MS = 5_000;

    /// A change of the controller or of a leader is noticed within this time.
    private static final Duration LOOK = Duration.ofSeconds(1);

    private final InstantSource clock;
    private final Map<String, StepRecord> records = new ConcurrentHashMap<>();
    private final Map<String, StepLoop> loops = new ConcurrentHashMap<>();
    private final List<KeyedJobs<?, ?>> keyed = new CopyOnWriteArrayList<>();
    private volatile boolean closing;

    public Jobs(InstantSource clock) {
        this.clock = clock;
    }

    /// Repeats a step as its results say, until it says [StepResult.Stopped].
    public void step(String name, Supplier<StepResult> step) {
        StepLoop loop =
                loop(
                        name,
                        () -> {
                            StepResult result = tried(step);
                            if (result instanceof StepResult.Stopped) {
                                Optional.ofNullable(loops.get(name)).ifPresent(StepLoop::close);
                                return new StepResult
                                        .Finished(); // a job that is done has succeeded
                            }
                            return result;
                        },
                        record(name));
        loops.put(name, loop);
        if (!closing) {
            Thread.ofVirtual().name(name).start(loop);
        }
    }

    /// Repeats a job after a pause, as long as the broker runs.
    public void every(String name, Duration pause, Runnable job) {
        repeat(
                name,
                pause,
                () -> {
                    job.run();
                    return true;
                });
    }

    /// Repeats a job after a pause, until it answers false.
    public void repeat(String name, Duration pause, BooleanSupplier job) {
        step(
                name,
                () ->
                        job.getAsBoolean()
                                ? new StepResult.Idle(pause.toMillis())
                                : new StepResult.Stopped("done"));
    }

    /// Runs a job once, and again only after it has thrown.
    public void once(String name, Runnable job) {
        repeat(
                name,
                Duration.ZERO,
                () -> {
                    job.run();
                    return false;
                });
    }

    /// As [#step], but only while this broker is the controller and serves.
    public void onController(String name, BrokerContext broker, Supplier<StepResult> step) {
        step(
                name,
                () ->
                        broker.controller().active() && broker.notReady().isEmpty()
                                ? step.get()
                                : new StepResult.Idle(LOOK.toMillis()));
    }

    /// A group of jobs that come and go, one for each key.
    public <K, J extends KeyedJobs.Job> KeyedJobs<K, J> keyed(
            String name, KeyedJobs.Threads threads) {
        KeyedJobs<K, J> group = new KeyedJobs<>(name, threads, clock);
        keyed.add(group);
        return group;
    }

    /// A partition during one leadership of this broker.
    public record Led(PartitionId partition, long term) {}

    /// Runs a job for each partition that this broker leads, of the wanted topics. Each leadership
    /// gets a new job. The former leader's job may still be in its last step then.
    public void forEachLedPartition(
            String name,
            BrokerContext broker,
            Predicate<String> topics,
            Function<Led, KeyedJobs.Job> make) {
        KeyedJobs<Led, KeyedJobs.Job> group = keyed(name, KeyedJobs.Threads.VIRTUAL);
        every(
                name,
                LOOK,
                () -> {
                    Set<Led> led = new HashSet<>();
                    for (Shard shard : broker.dataShards().values()) {
                        if (shard.leadership() instanceof Leadership.Ready(long term)) {
                            shard.partitions().stream()
                                    .filter(partition -> topics.test(partition.topicName()))
                                    .forEach(partition -> led.add(new Led(partition.id(), term)));
                        }
                    }
                    group.keep(led, make);
                });
    }

    /// Ends a job; returns when its last step is done.
    public void end(String name) throws InterruptedException {
        StepLoop loop = loops.remove(name);
        if (loop != null) {
            loop.close();
            var _ = loop.awaitEnd(Long.MAX_VALUE);
            records.remove(name);
        }
    }

    public Set<String> names() {
        return records.keySet();
    }

    /// When a job last did its work, or found none to do; 0 when it never did.
    public long lastSuccessMs(String name) {
        StepRecord record = records.get(name);
        return record == null ? 0 : record.status().lastSuccessMs();
    }

    /// The jobs that keep failing, by name.
    public List<JobStatus> failing() {
        return Stream.concat(records.values().stream(), keyed.stream().flatMap(KeyedJobs::records))
                .map(StepRecord::status)
                .filter(JobStatus::keepsFailing)
                .sorted(Comparator.comparing(JobStatus::name))
                .toList();
    }

    public boolean isFailing(String name) {
        StepRecord record = records.get(name);
        return record != null && record.status().keepsFailing();
    }

    /// The record of a job that runs elsewhere and is shown with these.
    public StepRecord record(String name) {
        return records.computeIfAbsent(name, _ -> new StepRecord(name, clock));
    }

    static StepLoop loop(String name, Supplier<StepResult> step, StepRecord record) {
        return new StepLoop(
                new Named(name, step),
                (failed, _) -> {
                    boolean bug =
                            failed.error() instanceof RuntimeException
                                    || failed.error() instanceof Error;
                    LOG.atLevel(bug ? Level.ERROR : Level.WARN)
                            .setCause(failed.error())
                            .log(
                                    "background job failed, next attempt in {} ms: job={}, {}",
                                    FAILED_MS,
                                    name,
                                    failed.what());
                    return FAILED_MS;
                },
                StepLoop.waiting(),
                record);
    }

    private record Named(String name, Supplier<StepResult> next) implements Stepper {
        @Override
        public StepResult step() {
            return next.get();
        }
    }

    /// A step that throws is a bug. The job goes on all the same: without it the disk could fill,
    /// or a later generation could go unnoticed.
    static StepResult tried(Supplier<StepResult> step) {
        try {
            return step.get();
        } catch (RuntimeException | Error e) {
            return new StepResult.Failed("unexpected error", e);
        }
    }

    /// No further step begins. Idempotent.
    @Override
    public void close() {
        closing = true;
        loops.values().forEach(StepLoop::close);
        keyed.forEach(KeyedJobs::close);
    }
}
