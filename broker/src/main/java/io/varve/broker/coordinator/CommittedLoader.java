// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.coordinator;

import java.time.InstantSource;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.Deserializer;

/// Loads a partition of a coordinator's topic into it: everything committed, after what is appended
/// is committed (so that the coordinator's next offset is the log's), and after the corrections of
/// a restore. Each load runs on a virtual thread. Thread-safe.
final class CommittedLoader<U> implements CoordinatorLoader<U> {
    /// What was appended before must be committed within this time; else the load fails and
    /// leadership is in doubt anyway.
    private static final long COMMIT_TIMEOUT_MS = 60_000;

    private static final long LOOK_AGAIN_MS = 5;

    /// What must be put right in a restored partition before it is loaded.
    interface Corrections<U> {
        /// @return whether anything was appended
        boolean correct(
                int partition, int leaderEpoch, CoordinatorLog.Ends ends, CommittedReplay<U> replay)
                throws InterruptedException;
    }

    private final CoordinatorLog log;
    private final CoordinatorWriter writer;
    private final Deserializer<U> serde;
    private final Corrections<U> corrections;
    private final InstantSource clock;
    private final int chunkBytes;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Map<Integer, Loads> loads = new ConcurrentHashMap<>();

    /// The loads of one partition take turns, because an earlier one may still write corrections.
    private record Loads(ReentrantLock turn, AtomicLong newest) {}

    CommittedLoader(
            CoordinatorLog log,
            CoordinatorWriter writer,
            Deserializer<U> serde,
            Corrections<U> corrections,
            InstantSource clock,
            int chunkBytes) {
        this.log = log;
        this.writer = writer;
        this.serde = serde;
        this.corrections = corrections;
        this.clock = clock;
        this.chunkBytes = chunkBytes;
    }

    @Override
    public CompletableFuture<LoadSummary> load(TopicPartition tp, CoordinatorPlayback<U> playback) {
        CompletableFuture<LoadSummary> result = new CompletableFuture<>();
        Loads own =
                loads.computeIfAbsent(
                        tp.partition(), _ -> new Loads(new ReentrantLock(), new AtomicLong()));
        long number = own.newest().incrementAndGet();
        CompletableFuture<LoadSummary> outcome = new CompletableFuture<>();
        var _ =
                outcome.whenComplete((summary, failure) -> {
                    // Kafka's runtime would take the outcome of an earlier load for that of the
                    // newest.
                    if (own.newest().get() != number) {
                        return;
                    }
                    if (failure == null) {
                        result.complete(summary);
                    } else {
                        result.completeExceptionally(failure);
                    }
                });
        Thread.ofVirtual()
                .name("load-" + tp)
                .start(() -> {
                    own.turn().lock();
                    try {
                        if (own.newest().get() == number) {
                            outcome.complete(loadNow(tp.partition(), playback));
                        }
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                        outcome.completeExceptionally(
                                new NotLeaderOrFollowerException("interrupted: partition=" + tp));
                    } catch (RuntimeException | Error e) {
                        outcome.completeExceptionally(e);
                    } finally {
                        own.turn().unlock();
                    }
                });
        return result;
    }

    private LoadSummary loadNow(int partition, CoordinatorPlayback<U> playback)
            throws InterruptedException {
        long startMs = clock.millis();
        OptionalInt epoch = writer.electedEpoch(partition);
        if (epoch.isEmpty()) {
            throw new NotLeaderOrFollowerException(
                    "this broker does not lead the partition: partition=" + partition);
        }
        CommittedReplay<U> replay =
                new CommittedReplay<>(
                        log,
                        partition,
                        chunkBytes,
                        serde,
                        waitMs ->
                                closing.await(waitMs, TimeUnit.MILLISECONDS)
                                        || !writer.electedEpoch(partition).equals(epoch));
        CoordinatorLog.Ends ends = committedEnds(partition, epoch.getAsInt());
        if (corrections.correct(partition, epoch.getAsInt(), ends, replay)) {
            ends = committedEnds(partition, epoch.getAsInt());
        }
        CommittedReplay.Summary summary =
                replay.play(ends.logStart(), ends.highWatermark(), playback);
        if (ends.logStart() == ends.highWatermark() && ends.highWatermark() > 0) {
            playback.updateLastWrittenOffset(
                    ends.highWatermark()); // each call must name a higher offset
            playback.updateLastCommittedOffset(ends.highWatermark());
        }
        return new LoadSummary(startMs, clock.millis(), 0, summary.records(), summary.bytes());
    }

    /// The ends once nothing is under way.
    private CoordinatorLog.Ends committedEnds(int partition, int epoch)
            throws InterruptedException {
        for (long waitedMs = 0;
                waitedMs < COMMIT_TIMEOUT_MS && !closed();
                waitedMs += LOOK_AGAIN_MS) {
            CoordinatorLog.Ends ends = log.ends(partition).orElse(null);
            if (ends == null || ends.leaderEpoch() != epoch) {
                throw new NotLeaderOrFollowerException(
                        "this broker no longer leads the partition: partition=" + partition);
            }
            if (ends.appendedEnd() == ends.highWatermark()) {
                return ends;
            }
            closing.await(LOOK_AGAIN_MS, TimeUnit.MILLISECONDS); // rare: appends are in flight
        }
        if (closed()) {
            throw new NotLeaderOrFollowerException("loading was cancelled: partition=" + partition);
        }
        throw new IllegalStateException("timed out waiting for commit: partition=" + partition);
    }

    private boolean closed() {
        return closing.getCount() == 0;
    }

    /// Loads under way end at their next read.
    @Override
    public void close() {
        closing.countDown();
    }
}
