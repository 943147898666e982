// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.io.netty.channel.SingleThreadEventLoop;
import org.jspecify.annotations.Nullable;

/// Applies a group's committed entries: each once, in order, one at a time.
///
/// Ratis has a thread for that. But a small frame is committed on the log thread, which then
/// applies it too and wakes nobody. Ratis's thread passes over such entries within a second, and
/// takes all others. Thread-safe.
final class Applier {
    private final ReplicatedLog frames;
    private final GroupLog log;
    private final AppliedMark mark;
    private final DivisionStateMachine machine;
    private final @Nullable SingleThreadEventLoop logThread;
    private final ReentrantLock applying = new ReentrantLock();
    private final Runnable applyHere = this::applyHere;
    private final CommitSignal signal = new CommitSignal();

    /// Of the last entry that was applied.
    private volatile long index;

    Applier(ReplicatedLog frames, GroupLog log, AppliedMark mark, DivisionStateMachine machine) {
        this.frames = frames;
        this.log = log;
        this.mark = mark;
        this.machine = machine;
        this.logThread = frames.appliesQuickly() ? machine.lineThread().orElse(null) : null;
        this.index = machine.getLastAppliedTermIndex().getIndex();
    }

    /// What Ratis's thread waits for.
    KeptSignal signal() {
        return signal;
    }

    private final class CommitSignal extends KeptSignal {
        /// Ratis would look ten times a second, for signals that it loses.
        @Override
        public boolean await(long time, TimeUnit unit) throws InterruptedException {
            return super.await(1, TimeUnit.SECONDS);
        }

        /// Ratis holds its locks here.
        @Override
        public void signal() {
            if (logThread != null && logThread.inEventLoop() && !logThread.isShuttingDown()) {
                logThread.execute(applyHere);
            } else {
                wakeRatis();
            }
        }

        void wakeRatis() {
            super.signal();
        }
    }

    private void applyHere() {
        if (applying.tryLock()) {
            try {
                while (index < log.getLastCommittedIndex() && applyFromMemory()) {}
            } finally {
                applying.unlock();
            }
        }
        if (index < log.getLastCommittedIndex()) {
            signal.wakeRatis();
        }
    }

    private boolean applyFromMemory() {
        LogEntryProto frame = log.takeUnapplied(index + 1);
        return frame != null
                && apply(frame.getTerm(), frame.getIndex(), () -> FrameEntries.table(frame));
    }

    /// For Ratis's thread, which has taken note of the members if the entry changes them.
    void reached(long term, long next) {
        applying.lock();
        try {
            LogOutline outline = log.outline();
            // An entry that is gone was replaced by a checkpoint, which is about to be loaded.
            if (next == index + 1 && !applyFromMemory() && outline.has(next)) {
                var _ =
                        apply(
                                term,
                                next,
                                outline.otherAt(next) == null ? () -> stored(term, next) : null);
            }
        } finally {
            applying.unlock();
        }
    }

    private ByteBuffer stored(long term, long next) {
        try {
            return frames.table(term, next);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "committed frame is missing or damaged on disk: term="
                            + term
                            + ", index="
                            + next,
                    e);
        }
    }

    /// @param table null for an entry that is no frame
    /// @return false when nothing is applied any more
    private boolean apply(long term, long next, @Nullable Supplier<ByteBuffer> table) {
        if (!machine.applies()) {
            return false;
        }
        try {
            if (table == null) {
                frames.applyOther(term, next);
            } else {
                ByteBuffer bytes = table.get();
                mark.applied(next); // before those who wait for the entry hear of it
                frames.apply(term, next, bytes);
            }
        } catch (Throwable e) {
            machine.fail("apply failed: term=" + term + ", index=" + next, e);
            return false;
        }
        index = next;
        machine.applied(term, next);
        return true;
    }

    /// Goes on from the checkpoint that was installed.
    ///
    /// @param load puts it in place of the state
    void restart(Runnable load) {
        applying.lock();
        try {
            load.run();
            index = machine.getLastAppliedTermIndex().getIndex();
        } finally {
            applying.unlock();
        }
    }
}
