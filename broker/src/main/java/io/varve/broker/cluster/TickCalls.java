// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import io.varve.archiver.ShardArchiver;
import io.varve.broker.config.HostPort;
import io.varve.broker.peers.PeerMessage;
import io.varve.broker.peers.ShardLeaders;
import io.varve.broker.raft.PeerClient;
import io.varve.broker.raft.PeerHandler;
import io.varve.broker.state.CommandOutcome;
import io.varve.manifest.ShardId;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// The steps of a tick in one shard, each asked where the shard's leader is: on this broker, or
/// over the network. Thread-safe; nothing blocks.
final class TickCalls {
    private static final String KNOWN = "tick-known";
    private static final String LOOK = "tick-look";
    private static final String PAUSE = "tick-pause";
    private static final String RESUME = "tick-resume";
    private static final String BARRIER = "tick-barrier";
    private static final String END = "tick-end";

    private static final Duration ASK_LIMIT = Duration.ofSeconds(5);

    /// Below [#ASK_LIMIT], so that a slow bucket is not taken for a silent broker.
    private static final long END_WAIT_MS = 2_000;

    /// In a message, for an index that is not known.
    private static final long NONE = -1;

    private final ShardRuntimes runtimes;
    private final ShardLeaders leaders;
    private final PeerClient peers;
    private final Map<String, PeerHandler> handlers;

    TickCalls(ShardRuntimes runtimes, ShardLeaders leaders, PeerClient peers) {
        this.runtimes = runtimes;
        this.leaders = leaders;
        this.peers = peers;
        this.handlers =
                Map.of(
                        KNOWN, _ -> CompletableFuture.completedFuture(new byte[0]),
                        LOOK, handler(TickCalls::lookHere),
                        PAUSE, handler(TickCalls::pauseHere),
                        RESUME, handler(TickCalls::resumeHere),
                        BARRIER, handler(TickCalls::barrierHere),
                        END, handler(TickCalls::endHere));
    }

    /// What the controller may ask this broker.
    Map<String, PeerHandler> handlers() {
        return handlers;
    }

    /// Whether every live broker runs a version that takes part in ticks.
    CompletableFuture<Boolean> allTakePart() {
        return OlderBrokers.first(leaders.peers(), peers, KNOWN).thenApply(Optional::isEmpty);
    }

    /// Tells a shard where it ends in the newest tick that is in the bucket.
    ///
    /// @return whether it has accepted anything since
    CompletableFuture<Boolean> isAhead(ShardId shard, OptionalLong tickEnd) {
        return ask(LOOK, shard, tickEnd.orElse(NONE), 0, ASK_LIMIT).thenApply(ahead -> ahead != 0);
    }

    /// @return completes when the shard makes no more frames; fails after `limit`
    CompletableFuture<Long> pause(ShardId shard, long tick, Duration limit) {
        return ask(PAUSE, shard, tick, limit.toMillis(), limit);
    }

    /// Ends the pause of a tick that is given up.
    void resume(ShardId shard, long tick) {
        var _ = ask(RESUME, shard, tick, 0, ASK_LIMIT);
    }

    /// Ends a pause with a barrier.
    ///
    /// @return the barrier's Raft index, when it is committed
    CompletableFuture<Long> barrier(ShardId shard, long tick) {
        return ask(BARRIER, shard, tick, 0, ASK_LIMIT);
    }

    /// @return where the shard's journals end at a barrier; empty while they are not in the bucket
    CompletableFuture<OptionalLong> end(ShardId shard, long barrierIndex) {
        return ask(END, shard, barrierIndex, 0, ASK_LIMIT).thenApply(TickCalls::known);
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

    private PeerHandler handler(Function<Question, CompletableFuture<Long>> here) {
        return request ->
                CompletableFuture.completedFuture(request)
                        .thenApply(bytes -> PeerMessage.read(bytes, this::question))
                        .thenCompose(here)
                        .thenApply(answer -> PeerMessage.write(out -> out.writeLong(answer)));
    }

    private Question question(DataInputStream in) throws IOException {
        ShardId shard = new ShardId(in.readInt(), in.readInt(), in.readInt());
        ShardRuntime runtime =
                runtimes.all().stream()
                        .filter(each -> each.id().equals(shard))
                        .findFirst()
                        .orElseThrow(() -> new IllegalStateException("not here: shard=" + shard));
        return new Question(runtime, in.readLong(), in.readLong());
    }

    private CompletableFuture<Long> ask(
            String method, ShardId shard, long first, long second, Duration limit) {
        byte[] request =
                PeerMessage.write(out -> {
                    out.writeInt(shard.generation());
                    out.writeInt(shard.shard());
                    out.writeInt(shard.incarnation());
                    out.writeLong(first);
                    out.writeLong(second);
                });
        return askLeader(method, shard, request, limit)
                .thenApply(answer -> PeerMessage.read(answer, DataInputStream::readLong))
                .orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS);
    }

    private CompletableFuture<byte[]> askLeader(
            String method, ShardId shard, byte[] request, Duration limit) {
        OptionalInt leader = leaders.of(shard.shard());
        PeerHandler here = handlers.get(method);
        if (here != null && leader.equals(OptionalInt.of(leaders.peers().nodeId()))) {
            return here.answer(request).toCompletableFuture();
        }
        Optional<HostPort> address =
                leader.isPresent() ? leaders.peers().address(leader.getAsInt()) : Optional.empty();
        return address.map(at -> peers.ask(at.toString(), method, request, limit))
                .orElseGet(() ->
                        CompletableFuture.failedFuture(
                                new IllegalStateException(
                                        "shard has no known leader: shard=" + shard)));
    }
}
