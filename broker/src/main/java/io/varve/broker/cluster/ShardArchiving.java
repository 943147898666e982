// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import io.varve.archiver.ArchiveContext;
import io.varve.archiver.ArchivePolicies;
import io.varve.archiver.LeaderlessJournals;
import io.varve.archiver.ShardArchiver;
import io.varve.archiver.ShardSource;
import io.varve.archiver.StepLoop;
import io.varve.broker.state.Leadership;
import io.varve.broker.state.ShardListener;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps one archiver running while this broker leads a shard: a new leadership gets a new one,
/// after the last was closed. What the metadata shard commits is shipped at once. While nobody
/// leads, ships what this replica has: its majority may never come back. Thread-safe.
public final class ShardArchiving implements ShardListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ShardArchiving.class);

    /// An election takes seconds, also on a busy machine.
    private static final Duration LEADERLESS_AFTER = Duration.ofSeconds(10);

    private final ShardId shard;
    private final ArchiveContext context;
    private final ArchivePolicies policies;
    private final LongFunction<ShardSource> sources;
    private final Supplier<ShardSource> leaderlessSource;
    private final ExecutorService changes;
    private final AtomicBoolean shipping = new AtomicBoolean();
    private volatile Optional<Running> running = Optional.empty();
    private Optional<StepLoop> leaderless = Optional.empty(); // on the thread of changes
    private int leaderships; // on the thread of changes

    /// An archiver and what it archives.
    public record Running(ShardSource source, ShardArchiver archiver) {}

    /// @param sources the shard as the archiver of a term sees it
    /// @param leaderlessSource the shard while nobody leads it
    ShardArchiving(
            ShardId shard,
            ArchiveContext context,
            ArchivePolicies policies,
            LongFunction<ShardSource> sources,
            Supplier<ShardSource> leaderlessSource) {
        this.shard = shard;
        this.context = context;
        this.policies = policies;
        this.sources = sources;
        this.leaderlessSource = leaderlessSource;
        this.changes =
                Executors.newSingleThreadExecutor(
                        Thread.ofVirtual().name("archiving-" + shard.shard()).factory());
    }

    /// The archiver of the leadership of now; empty while this broker does not lead.
    public Optional<Running> running() {
        return running;
    }

    @Override
    public void onLeadership(Leadership leadership) {
        change(() -> {
            end();
            leaderships++;
            if (leadership instanceof Leadership.Ready(long term)) {
                begin(term);
            } else if (leadership.equals(Leadership.Elsewhere.UNKNOWN)) {
                awaitLeader(leaderships);
            }
        });
    }

    private void awaitLeader(int leadership) {
        CompletableFuture.delayedExecutor(
                        LEADERLESS_AFTER.toMillis(), TimeUnit.MILLISECONDS, this::change)
                .execute(() -> {
                    if (leadership == leaderships) {
                        leaderless =
                                Optional.of(
                                        LeaderlessJournals.begin(
                                                context,
                                                leaderlessSource.get(),
                                                Thread.ofVirtual()
                                                        .name("leaderless-" + shard.shard())
                                                        .factory()));
                    }
                });
    }

    /// A shard is closed after its archiving and loses its leadership then: nobody archives any
    /// more.
    private void change(Runnable change) {
        try {
            changes.execute(change);
        } catch (RejectedExecutionException e) {
            LOG.debug("closed, leadership is not followed: shard={}", shard);
        }
    }

    /// Journals what a replica has, whoever leads, and waits for that at most `limit`. The caller
    /// looks in the bucket for the outcome.
    public void ship(ShardSource replica, Duration limit) throws InterruptedException {
        List<Thread> started = new ArrayList<>();
        ThreadFactory threads =
                work -> {
                    started.add(
                            Thread.ofVirtual().name("survivor-" + shard.shard()).unstarted(work));
                    return started.getLast();
                };
        try (StepLoop _ = LeaderlessJournals.begin(context, replica, threads)) {
            var _ = started.getLast().join(limit);
        }
    }

    private void begin(long term) {
        ShardSource source = sources.apply(term);
        ShardArchiver archiver = new ShardArchiver(context, source, policies, StepLoop.waiting());
        archiver.start(
                Thread.ofVirtual()
                        .name("archiver-" + shard.shard() + "-" + term + "-", 0)
                        .factory());
        running = Optional.of(new Running(source, archiver));
        archiver.committed(); // for what was applied just now, when nobody could tell it
        shipMetadata();
    }

    private void end() {
        running.ifPresent(last -> last.archiver().close());
        running = Optional.empty();
        leaderless.ifPresent(StepLoop::close);
        leaderless = Optional.empty();
    }

    @Override
    public void onApplied(Set<PartitionId> changed) {
        if (shard.isMetadata()) {
            shipMetadata();
        } else {
            running.ifPresent(now -> now.archiver().committed());
        }
    }

    /// One flush at a time; what is committed meanwhile is taken by the next.
    private void shipMetadata() {
        Optional<Running> now = running;
        if (!shard.isMetadata() || now.isEmpty() || !shipping.compareAndSet(false, true)) {
            return;
        }
        long until = now.get().source().appliedEndIndex();
        var _ =
                now.get()
                        .archiver()
                        .flush(until)
                        .whenComplete((flushed, error) -> {
                            shipping.set(false);
                            if (error == null && now.get().source().appliedEndIndex() > until) {
                                shipMetadata();
                            }
                        });
    }

    /// Closes the archiver; bounded by its own close. Idempotent.
    @Override
    public void close() {
        change(this::end);
        changes.close();
    }
}
