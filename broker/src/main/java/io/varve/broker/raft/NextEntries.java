// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.jspecify.annotations.Nullable;

/// Reads the entries for a follower's next message over gRPC. A read that is late is kept for the
/// next message, so a disk that hangs collects no reads. Owner: the follower's appender.
final class NextEntries {
    private record Read(long index, CompletableFuture<LogEntryProto> entry) {}

    private final GroupLog log;
    private final int bytesMax;
    private @Nullable Read unsent;

    /// @param bytesMax of a message with more than one entry
    NextEntries(GroupLog log, int bytesMax) {
        this.log = log;
        this.bytesMax = bytesMax;
    }

    /// @param onlyOne whether one entry is enough
    /// @return the entries from this index on that are there within the limit; possibly none
    /// @throws RaftLogIOException the first entry cannot be read
    List<LogEntryProto> from(long first, boolean onlyOne, Duration limit)
            throws RaftLogIOException {
        long endNs = System.nanoTime() + limit.toNanos();
        LogOutline now = log.outline();
        List<LogEntryProto> entries = new ArrayList<>();
        long bytes = 0;
        for (long index = first; now.has(index); index++) {
            LogEntryProto entry = read(now, index, endNs, entries.isEmpty());
            bytes += entry == null ? 0 : entry.getSerializedSize();
            if (entry == null || (bytes > bytesMax && !entries.isEmpty())) {
                break;
            }
            entries.add(entry);
            unsent = null;
            if (onlyOne || System.nanoTime() - endNs >= 0) {
                break;
            }
        }
        return entries;
    }

    /// @return null when the entry is late, or fails and is not the first
    private @Nullable LogEntryProto read(LogOutline now, long index, long endNs, boolean isFirst)
            throws RaftLogIOException {
        Read read = unsent;
        if (read == null || read.index() != index) {
            read = new Read(index, log.whole(now, index));
            unsent = read;
        }
        try {
            return read.entry().get(endNs - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException _) {
            return null;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return null;
        } catch (ExecutionException e) {
            unsent = null;
            if (isFirst) {
                throw new RaftLogIOException(e.getCause());
            }
            return null;
        }
    }
}
