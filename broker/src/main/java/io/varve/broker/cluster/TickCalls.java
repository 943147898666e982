// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import io.varve.archiver.ShardArchiver;
import io.varve.broker.peers.Codec;
import io.varve.broker.peers.PeerCall;
import io.varve.broker.peers.PeerRouter;
import io.varve.broker.state.CommandOutcome;
import io.varve.manifest.ShardId;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/// The steps of a tick in one shard, each asked where the shard's leader is: on this broker, or
/// over the network. Thread-safe; nothing blocks.
final class TickCalls {

    private static final Duration ASK_LIMIT = Duration.ofSeconds(5);

    /// Below [#ASK_LIMIT], so that a slow bucket is not taken for a silent broker.
    private static final long END_WAIT_MS = 2_000;

    /// In a message, for an index that is not known.
    private static final long NONE = -1;

    private static final Codec<Message> MESSAGE =
            Codec.binary(
                    (out, message) -> {
                        out.writeInt(message.shard().generation());
                        out.writeInt(message.shard().shard());
                        out.writeInt(message.shard().incarnation());
                        out.writeLong(message.first());
                        out.writeLong(message.second());
                    },
                    in ->
                            new Message(
                                    new ShardId(in.readInt(), in.readInt(), in.readInt()),
                                    in.readLong(),
                                    in.readLong()));

    private final Supplier<CompletableFuture<Optional<Integer>>> olderBroker;
    private final PeerCall<Message, Long> look;
    private final PeerCall<Message, Long> pause;
    private final PeerCall<Message, Long> resume;
    private final PeerCall<Message, Long> barrier;
    private final PeerCall<Message, Long> end;

    private record Message(ShardId shard, long first, long second) {}

    TickCalls(ShardRuntimes runtimes, PeerRouter router) {
        olderBroker = router.probe("tick-known");
        look = call(runtimes, router, "tick-look", TickCalls::lookHere);
        pause = call(runtimes, router, "tick-pause", TickCalls::pauseHere);
        resume = call(runtimes, router, "tick-resume", TickCalls::resumeHere);
        barrier = call(runtimes, router, "tick-barrier", TickCalls::barrierHere);
        end = call(runtimes, router, "tick-end", TickCalls::endHere);
    }

    private static PeerCall<Message, Long> call(
            ShardRuntimes runtimes,
            PeerRouter router,
            String name,
            Function<Question, CompletableFuture<Long>> here) {
        return router.call(
                name,
                MESSAGE,
                Codec.LONG,
                ASK_LIMIT,
                asked ->
                        here.apply(
                                new Question(
                                        runtimes.all().stream()
                                                .filter(each -> each.id().equals(asked.shard()))
                                                .findFirst()
                                                .orElseThrow(() ->
                                                        new IllegalStateException(
                                                                "not here: shard="
                                                                        + asked.shard())),
                                        asked.first(),
                                        asked.second())));
    }

    /// Whether every live broker runs a version that takes part in ticks.
    CompletableFuture<Boolean> allTakePart() {
        return olderBroker.get().thenApply(Optional::isEmpty);
    }

    /// Tells a shard where it ends in the newest tick that is in the bucket.
    ///
    /// @return whether it has accepted anything since
    CompletableFuture<Boolean> isAhead(ShardId shard, OptionalLong tickEnd) {
        return ask(look, shard, tickEnd.orElse(NONE), 0, ASK_LIMIT).thenApply(ahead -> ahead != 0);
    }

    /// @return completes when the shard makes no more frames; fails after `limit`
    CompletableFuture<Long> pause(ShardId shard, long tick, Duration limit) {
        return ask(pause, shard, tick, limit.toMillis(), limit);
    }

    /// Ends the pause of a tick that is given up.
    void resume(ShardId shard, long tick) {
        var _ = ask(resume, shard, tick, 0, ASK_LIMIT);
    }

    /// Ends a pause with a barrier.
    ///
    /// @return the barrier's Raft index, when it is committed
    CompletableFuture<Long> barrier(ShardId shard, long tick) {
        return ask(barrier, shard, tick, 0, ASK_LIMIT);
    }

    /// @return where the shard's journals end at a barrier; empty while they are not in the bucket
    CompletableFuture<OptionalLong> end(ShardId shard, long barrierIndex) {
        return ask(end, shard, barrierIndex, 0, ASK_LIMIT).thenApply(TickCalls::known);
    }

    private static OptionalLong known(long index) {
        return index == NONE ? OptionalLong.empty() : OptionalLong.of(index);
    }

    /// Every question is a shard and two numbers, and every answer one number.
    private record Question(ShardRuntime runtime, long first, long second) {
        ShardArchiver archiver() {
            return runtime.archiving()
                    .running()
                    .orElseThrow(
                            () -> new IllegalStateException("not led here: shard=" + runtime.id()))
                    .archiver();
        }
    }

    private static CompletableFuture<Long> lookHere(Question asked) {
        return CompletableFuture.completedFuture(
                asked.archiver().isAheadOfTick(known(asked.first())) ? 1L : 0L);
    }

    private static CompletableFuture<Long> pauseHere(Question asked) {
        return asked.runtime()
                .shard()
                .pause(asked.first(), Duration.ofMillis(asked.second()))
                .thenApply(_ -> 0L);
    }

    private static CompletableFuture<Long> resumeHere(Question asked) {
        asked.runtime().shard().resume(asked.first());
        return CompletableFuture.completedFuture(0L);
    }

    private static CompletableFuture<Long> barrierHere(Question asked) {
        return asked.runtime()
                .shard()
                .resumeAfterBarrier(asked.first())
                .thenApply(outcome -> {
                    if (outcome instanceof CommandOutcome.Applied(long index)) {
                        var _ = asked.archiver().endAtBarrier(index); // all shards ship at once
                        return index;
                    }
                    throw new IllegalStateException("no barrier: " + outcome);
                });
    }

    private static CompletableFuture<Long> endHere(Question asked) {
        return asked.archiver()
                .endAtBarrier(asked.first())
                .copy()
                .completeOnTimeout(NONE, END_WAIT_MS, TimeUnit.MILLISECONDS);
    }

    private static CompletableFuture<Long> ask(
            PeerCall<Message, Long> call, ShardId shard, long first, long second, Duration limit) {
        return call.within(limit)
                .toLeader(shard.shard(), new Message(shard, first, second))
                .orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS);
    }
}
