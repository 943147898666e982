// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ForkJoinPool;

/// Frames in memory, which outlive their peer's process.
final class KeptFrames implements ReplicatedLog {
    final ExecutorService thread =
            LogThreads.create(Thread.ofPlatform().daemon().name("kept-frames").factory());
    final Map<LogPosition, ByteBuffer> tables;
    volatile Optional<LogPosition> floor = Optional.empty();

    /// Flushes wait for it.
    volatile CompletableFuture<Void> disk = CompletableFuture.allOf();

    volatile Executor reads = ForkJoinPool.commonPool();

    final Map<LogPosition, ByteBuffer> bodies;
    final List<LogPosition> applied = Collections.synchronizedList(new ArrayList<>());

    final Queue<LogPosition> holes = new ConcurrentLinkedQueue<>();

    KeptFrames() {
        bodies = new ConcurrentHashMap<>();
        tables = new ConcurrentHashMap<>();
    }

    KeptFrames(KeptFrames before) {
        bodies = before.bodies;
        tables = before.tables;
        before.thread.shutdown();
    }

    @Override
    public Optional<LogPosition> snapshot() {
        return floor;
    }

    @Override
    public CompletableFuture<Void> write(long term, long index, ByteBuffer table, ByteBuffer body) {
        tables.put(new LogPosition(term, index), table.slice());
        bodies.put(new LogPosition(term, index), body.slice());
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public boolean appliesQuickly() {
        return true;
    }

    @Override
    public boolean commitsAreUrgent() {
        return true;
    }

    @Override
    public Executor thread() {
        return thread;
    }

    @Override
    public void afterFlush(DiskWork work) {
        try {
            work.run();
        } catch (IOException e) {
            disk = CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public CompletableFuture<Void> flush() {
        return disk.thenRunAsync(() -> {}, thread);
    }

    @Override
    public boolean holds(long term, long index) {
        return bodies.containsKey(new LogPosition(term, index));
    }

    @Override
    public long framesEnd() {
        return bodies.keySet().stream().mapToLong(LogPosition::index).max().orElse(-1) + 1;
    }

    @Override
    public ByteBuffer table(long term, long index) {
        return tables.get(new LogPosition(term, index)).duplicate();
    }

    private ByteBuffer body(long term, long index) {
        return bodies.get(new LogPosition(term, index)).duplicate();
    }

    @Override
    public CompletableFuture<StoredFrame> read(long term, long index) {
        return CompletableFuture.supplyAsync(
                () -> new StoredFrame(table(term, index), body(term, index)), reads);
    }

    /// Frames `[from, end)` of a term, as if they had been written.
    KeptFrames with(long term, long from, long end) {
        for (long index = from; index < end; index++) {
            var _ = write(term, index, ByteBuffer.allocate(8), ByteBuffer.allocate(8));
        }
        return this;
    }

    @Override
    public void apply(long term, long index, ByteBuffer table) {
        LogPosition frame = new LogPosition(term, index);
        if (!bodies.containsKey(frame)) {
            holes.add(frame);
        }
        applied.add(frame);
    }

    @Override
    public void applyOther(long term, long index) {}

    @Override
    public void leadershipMayHaveChanged() {}

    @Override
    public CompletableFuture<LogPosition> installCheckpoint(long firstIndex) {
        return new CompletableFuture<>();
    }

    @Override
    public void restartFromSnapshot() {}
}
