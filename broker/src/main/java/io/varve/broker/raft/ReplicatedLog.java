// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// What a Raft group needs from the shard that it carries: a place for its frames, and someone who
/// applies them.
///
/// A failed write is final: every later [#flush] fails, and the group hands that to its
/// [FatalHandler].
public interface ReplicatedLog {
    /// Frames that may be written and not flushed: so many are in doubt after a crash.
    int UNFLUSHED_FRAMES_MAX = 16;

    /// A frame's bytes, not to be changed.
    record StoredFrame(ByteBuffer table, ByteBuffer body) {}

    /// Something that is written.
    interface DiskWork {
        void run() throws IOException;
    }

    /// The thread that writes. If it is from [LogThreads], it carries the group's lines too.
    Executor thread();

    /// The newest checkpoint whose data is archived, shown as a snapshot: entries up to it may be
    /// missing from the Raft log. Asked on every message: a volatile field.
    Optional<LogPosition> snapshot();

    /// Writes a frame; called in log order, one call at a time, under Ratis's locks: hands over and
    /// returns. The buffers stay valid until the future completes. An earlier frame at or above
    /// `index` of an older term is dead from now on.
    ///
    /// @param table the frame's table, as it is in the Raft entry
    /// @param body record batches; empty when the frame only carries commands
    /// @return completes when the bytes are written, not yet durable
    CompletableFuture<Void> write(long term, long index, ByteBuffer table, ByteBuffer body);

    /// Whether followers must hear of each commit at once. Otherwise they hear of it with the next
    /// frame or heartbeat, up to a second later. Frames that only carry commands are always urgent.
    boolean commitsAreUrgent();

    /// Runs when all frames before it are durable, and before a later one is written. Hands over
    /// and returns; counts as a write.
    void afterFlush(DiskWork work);

    /// Makes every frame durable whose write was called before, done or not: an entry counts as
    /// held when this completes.
    CompletableFuture<Void> flush();

    /// Whether this disk holds a frame whole. Asked before the group opens.
    boolean holds(long term, long index);

    /// End (exclusive) of the indexes of all frames on this disk, of whatever term.
    long framesEnd();

    /// The table of a frame that is durable, to apply it after a start.
    ByteBuffer table(long term, long index) throws IOException;

    /// A frame whose write was called, for a follower. Fails with [FrameReadException].
    CompletableFuture<StoredFrame> read(long term, long index);

    /// Whether [#apply] may run on the thread that writes.
    boolean appliesQuickly();

    /// Applies a committed frame: in order, one at a time, on every replica alike. Must not block
    /// on the world and must not throw; what it throws all the same is fatal. Indexes at or below
    /// [#snapshot] never come.
    void apply(long term, long index, ByteBuffer table);

    /// A committed entry that is not a frame (a configuration): its index counts as applied.
    void applyOther(long term, long index);

    /// Something about leadership may have changed: ask the group. Called under Ratis's locks:
    /// hands over and returns.
    void leadershipMayHaveChanged();

    /// The leader's log starts at `firstIndex`, too late for this replica: bring the newest
    /// checkpoint that reaches at least `firstIndex - 1`, durable.
    ///
    /// @return the checkpoint's position; stays pending until there is one
    CompletableFuture<LogPosition> installCheckpoint(long firstIndex);

    /// Continue from [#snapshot], which [#installCheckpoint] has moved. Frames above it may have
    /// been written already and count.
    void restartFromSnapshot();
}
