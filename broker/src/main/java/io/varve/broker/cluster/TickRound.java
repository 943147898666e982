// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import io.varve.broker.metadata.TickChanges;
import io.varve.manifest.ShardId;
import io.varve.manifest.metadata.ShardRow;
import io.varve.manifest.metadata.Tick;
import io.varve.objectstore.Causes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One attempt of the controller to take a tick (decision 0037).
///
/// ```
/// look --a shard is ahead--> pause all --all paused--> barriers --journals in the bucket--> record
/// ```
///
/// No shard goes on before all are paused. So each entry before a barrier was accepted before that
/// instant, and each entry from a barrier on was accepted after it.
///
/// Owner: one thread; blocks.
final class TickRound {
    /// How long the journals may take to reach the barriers. Then a new tick is begun.
    private static final Duration JOURNALS_LIMIT = Duration.ofHours(1);

    /// How long the metadata's journal may take.
    private static final long METADATA_LIMIT_MS = 60_000;

    private static final String NOT_SHIPPED = "the metadata is not in the bucket";

    /// The attempt failed; nothing was recorded, or the record is not in the bucket yet.
    static final class Failure extends Exception {
        private static final long serialVersionUID = 1L;

        Failure(String why) {
            super(why);
        }
    }

    private final Ticks.Parts parts;
    private final TickCalls calls;
    private final @Nullable Tick previous;
    private final List<ShardId> allShards = new ArrayList<>();
    private Duration paused = Duration.ZERO;

    TickRound(Ticks.Parts parts, TickCalls calls) {
        this.parts = parts;
        this.calls = calls;
        this.previous = Tick.of(parts.metadata().image().configs()).orElse(null);
    }

    /// A tick that is in the metadata.
    ///
    /// @param endOffset of the metadata with its record
    /// @param shipped completes when that record is in the bucket
    record Taken(Tick tick, long endOffset, CompletableFuture<?> shipped) {
        void awaitShipped() throws Failure, InterruptedException {
            var _ = await(shipped, NOT_SHIPPED);
        }
    }

    /// Takes a tick with all that was accepted before this call, unless the last one has that.
    ///
    /// @param always take one even if no shard is known to be ahead of the last
    /// @param pauseLimit how long producers may be kept waiting for a leader that does not answer
    Optional<Taken> run(boolean always, Duration pauseLimit) throws Failure, InterruptedException {
        var _ = await(shipMetadata(), NOT_SHIPPED);
        Map<ShardId, Boolean> ahead = look(previous);
        return previous != null && !always && !ahead.containsValue(true)
                ? Optional.empty()
                : Optional.of(take(ahead.keySet(), pauseLimit));
    }

    /// Takes a tick while the record of the last one may still be on its way to the bucket.
    ///
    /// @param shipped a tick that is in the bucket
    Taken runOverlapping(Tick shipped, Duration pauseLimit) throws Failure, InterruptedException {
        return take(look(shipped).keySet(), pauseLimit);
    }

    private Taken take(Set<ShardId> shards, Duration pauseLimit)
            throws Failure, InterruptedException {
        SortedMap<ShardId, Long> ends = new TreeMap<>();
        for (ShardId shard : allShards) {
            endIn(previous, shard).ifPresent(index -> ends.put(shard, index));
        }
        long timeMs = parts.clock().millis();
        long beganNs = System.nanoTime();
        for (var barrier : barriers(shards, pauseLimit).entrySet()) {
            ends.put(barrier.getKey(), end(barrier.getKey(), barrier.getValue(), beganNs));
        }
        var _ = await(shipMetadata(), NOT_SHIPPED); // at most one tick is on its way
        Tick tick =
                new Tick(
                        timeMs, Duration.ofNanos(System.nanoTime() - beganNs).toMillis() + 1, ends);
        TickChanges.Recorded recorded =
                await(
                        new TickChanges(parts.controller(), parts.metadata(), parts.generation())
                                .record(tick, previous, shards),
                        "cut was not recorded");
        if (recorded.error().isFailure()) {
            throw new Failure("cut was not recorded: " + recorded.error().messageWithFallback());
        }
        return new Taken(tick, recorded.endOffset(), shipMetadata());
    }

    /// A shard without partitions need not take part: it keeps the end that it had.
    ///
    /// @param shipped the leaders are told of it, so it must be in the bucket
    /// @return the shards that take part, and whether each is ahead of that tick
    private Map<ShardId, Boolean> look(@Nullable Tick shipped)
            throws Failure, InterruptedException {
        Map<ShardId, CompletableFuture<Boolean>> asked = new TreeMap<>();
        for (ShardRow row : parts.metadata().shards().rows().values()) {
            ShardId shard = new ShardId(parts.generation(), row.number(), row.incarnation());
            allShards.add(shard);
            asked.put(shard, calls.isAhead(shard, endIn(shipped, shard)));
        }
        Map<ShardId, Boolean> ahead = new TreeMap<>();
        for (var shard : asked.entrySet()) {
            try {
                ahead.put(
                        shard.getKey(),
                        await(shard.getValue(), "no answer from shard " + shard.getKey().shard()));
            } catch (Failure e) {
                if (parts.metadata().usedShards().contains(shard.getKey().shard())) {
                    throw e;
                }
            }
        }
        return ahead;
    }

    private static OptionalLong endIn(@Nullable Tick tick, ShardId shard) {
        return tick == null ? OptionalLong.empty() : tick.endOf(shard);
    }

    /// @return the Raft index of each shard's barrier
    private Map<ShardId, Long> barriers(Set<ShardId> shards, Duration pauseLimit)
            throws Failure, InterruptedException {
        long tick = parts.random().nextLong(1, Long.MAX_VALUE);
        long beganNs = System.nanoTime();
        try {
            var _ =
                    all(
                            shards,
                            shard -> calls.pause(shard, tick, pauseLimit),
                            "no pause in shard ");
        } catch (Failure e) {
            shards.forEach(shard -> calls.resume(shard, tick));
            throw e;
        } finally {
            paused = Duration.ofNanos(System.nanoTime() - beganNs);
        }
        return all(shards, shard -> calls.barrier(shard, tick), "no barrier in shard ");
    }

    /// How long it took to pause the shards, or to give that up; zero if it was not tried.
    Duration paused() {
        return paused;
    }

    private static Map<ShardId, Long> all(
            Set<ShardId> shards, Function<ShardId, CompletableFuture<Long>> call, String otherwise)
            throws Failure, InterruptedException {
        Map<ShardId, CompletableFuture<Long>> asked = new TreeMap<>();
        shards.forEach(shard -> asked.put(shard, call.apply(shard)));
        Map<ShardId, Long> answers = new TreeMap<>();
        for (var shard : asked.entrySet()) {
            answers.put(
                    shard.getKey(), await(shard.getValue(), otherwise + shard.getKey().shard()));
        }
        return answers;
    }

    private long end(ShardId shard, long barrierIndex, long beganNs)
            throws Failure, InterruptedException {
        String otherwise = "no journal from shard " + shard.shard();
        while (parts.controller().active()
                && System.nanoTime() - beganNs < JOURNALS_LIMIT.toNanos()) {
            OptionalLong end = await(calls.end(shard, barrierIndex), otherwise);
            if (end.isPresent()) {
                return end.getAsLong();
            }
        }
        throw new Failure(otherwise);
    }

    private CompletableFuture<?> shipMetadata() throws Failure {
        ShardArchiving.Running running =
                parts.runtimes()
                        .metadata()
                        .archiving()
                        .running()
                        .orElseThrow(() -> new Failure("the metadata is not archived here"));
        return running.archiver()
                .flush(running.source().appliedEndIndex())
                .orTimeout(METADATA_LIMIT_MS, TimeUnit.MILLISECONDS);
    }

    /// @param future has a time limit of its own
    private static <T> T await(CompletableFuture<T> future, String otherwise)
            throws Failure, InterruptedException {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw new Failure(otherwise + ": " + Causes.of(e));
        }
    }
}
