// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import java.util.ArrayDeque;
import java.util.Deque;

/// Decides how much more a follower is sent over gRPC. Ratis counts only messages: a follower that
/// catches up on a slow disk would get half a gigabyte.
///
/// A follower may still hold what timed out. So after a time-out it gets one entry at a time, until
/// it has written one. Owner: the follower's appender.
final class UnansweredBytes {
    /// What a leader has in flight itself, so that a follower that keeps up is never held back.
    static final long BYTES_MAX = 24L << 20;

    private record Sent(long lastIndex, long bytes) {}

    private final Deque<Sent> sent = new ArrayDeque<>();
    private long bytes;
    private long written = -1;
    private boolean probing;

    void sent(long lastIndex, long more) {
        sent.add(new Sent(lastIndex, more));
        bytes += more;
    }

    /// @param writtenIndex the last entry that the follower has
    /// @param anyOpen false when all messages were answered or given up
    boolean isFull(long writtenIndex, boolean anyOpen) {
        probing &= writtenIndex <= written;
        written = writtenIndex;
        while (!sent.isEmpty() && (!anyOpen || sent.getFirst().lastIndex() <= writtenIndex)) {
            Sent first = sent.removeFirst();
            bytes -= first.bytes();
            probing |= first.lastIndex() > writtenIndex;
        }
        return probing ? anyOpen : bytes > BYTES_MAX;
    }

    /// Whether the next message takes only one entry.
    boolean isProbing() {
        return probing;
    }
}
