// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.write;

import io.varve.broker.log.FrameTable;
import io.varve.broker.raft.LogPosition;
import io.varve.broker.raft.RaftGroup;
import io.varve.broker.raft.RaftPeerName;
import io.varve.broker.raft.RaftRole;
import io.varve.broker.state.ShardState;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A Raft group that logs frames and commits them when it is told to.
final class HeldRaft implements RaftGroup {
    record Held(LogPosition position, FrameTable table) {}

    private final ShardState state;
    private final Supplier<ShardWriter> writer;
    final List<Held> frames = new CopyOnWriteArrayList<>();
    volatile RaftRole role = new RaftRole(1, true, true, Optional.empty());
    volatile boolean refuse;
    volatile boolean steppedDown;
    final AtomicInteger stepDowns = new AtomicInteger();
    final CompletableFuture<Void> transfer = new CompletableFuture<>();
    volatile @Nullable RaftPeerName transferredTo;

    /// @param writer told what is applied
    HeldRaft(ShardState state, Supplier<ShardWriter> writer) {
        this.state = state;
        this.writer = writer;
    }

    @Override
    public Optional<String> submit(ByteBuffer table, ByteBuffer body, Submitter submitter) {
        if (refuse) {
            return Optional.of("told to");
        }
        Held held =
                new Held(
                        new LogPosition(role.term(), frames.size() + 1L), FrameTable.decode(table));
        submitter.logged(held.position());
        frames.add(held);
        return Optional.empty();
    }

    @Override
    public RaftRole role() {
        return role;
    }

    @Override
    public void stepDown() {
        steppedDown = true;
        stepDowns.incrementAndGet();
    }

    @Override
    public CompletableFuture<Void> transferTo(RaftPeerName next, Duration limit) {
        refuse = true; // as Ratis does from here on
        transferredTo = next;
        return transfer;
    }

    void commit(int frame) {
        Held held = frames.get(frame);
        long term = held.position().term();
        long index = held.position().index();
        writer.get().applied(term, index, state.apply(term, index, held.table(), kept -> {}));
    }

    @Override
    public boolean heardMajorityWithin(Duration limit) {
        return true;
    }

    @Override
    public void purge(long lastIndex) {}

    @Override
    public OptionalLong logStart() {
        return OptionalLong.of(0);
    }

    @Override
    public OptionalLong termAt(long index) {
        return OptionalLong.empty();
    }
}
