// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;

/// Reads the entries for a [LeaderLine]. What is only on the disk is read many entries at a time.
/// The log thread sends between two flushes, and each flush has at least one new entry. So a
/// follower that got one old entry each time would never catch up with a busy leader.
///
/// Owner: the line, under its monitor.
final class ReadAhead {
    private static final int ENTRIES_MAX = 256;
    private static final long BYTES_MAX = 4L << 20;

    private final GroupLog log;
    private final Runnable whenRead;
    private @Nullable CompletableFuture<Deque<LogEntryProto>> coming;

    /// @param whenRead runs on any thread, when a read from the disk has ended
    ReadAhead(GroupLog log, Runnable whenRead) {
        this.log = log;
        this.whenRead = whenRead;
    }

    /// @param index that of the last call, or the one after it
    /// @return null while it is read from the disk
    /// @throws CompletionException an entry cannot be read
    @Nullable LogEntryProto entry(LogOutline now, long index) {
        if (coming != null) {
            if (!coming.isDone()) {
                return null;
            }
            Deque<LogEntryProto> read = coming.join();
            if (read.getFirst().getIndex() < index) {
                read.removeFirst();
            }
            if (!read.isEmpty()) {
                return read.getFirst();
            }
            coming = null;
        }
        CompletableFuture<LogEntryProto> first = log.whole(now, index);
        if (first.isDone()) {
            return first.join();
        }
        coming = readOn(now, first, new ArrayDeque<>(), 0);
        var _ = coming.whenComplete((_, _) -> whenRead.run());
        return null;
    }

    private CompletableFuture<Deque<LogEntryProto>> readOn(
            LogOutline now,
            CompletableFuture<LogEntryProto> next,
            Deque<LogEntryProto> read,
            long bytesBefore) {
        return next.thenCompose(entry -> {
            read.add(entry);
            long bytes = bytesBefore + entry.getSerializedSize();
            long index = entry.getIndex() + 1;
            return now.has(index) && read.size() < ENTRIES_MAX && bytes < BYTES_MAX
                    ? readOn(now, log.whole(now, index), read, bytes)
                    : CompletableFuture.completedFuture(read);
        });
    }

    /// The next call may ask for any index.
    void forget() {
        coming = null;
    }
}
