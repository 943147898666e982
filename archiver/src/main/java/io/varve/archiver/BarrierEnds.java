// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// Tells the controller where a shard's journals end at the barrier of a tick. The question may
/// come before or after the journaler has got there. Thread-safe.
final class BarrierEnds {
    /// One tick is under way at a time; the others were given up.
    private static final int BARRIERS_MAX = 8;

    private final TreeMap<Long, CompletableFuture<Long>> ends = new TreeMap<>();
    private long passedIndex;

    /// @param index of the Raft entry that carries the barrier
    /// @return the end of the journals that hold all content before it; fails when there is no such
    ///   end, or this leadership is over
    synchronized CompletableFuture<Long> at(long index) {
        CompletableFuture<Long> end = ends.computeIfAbsent(index, _ -> new CompletableFuture<>());
        if (index < passedIndex) {
            fail(end);
        }
        if (ends.size() > BARRIERS_MAX) {
            fail(ends.pollFirstEntry().getValue());
        }
        return end;
    }

    /// All content before a barrier is in the bucket.
    void reached(long index, long journaledEndIndex) {
        at(index).complete(journaledEndIndex);
    }

    /// Barriers below this index that were not reached never will be: another leader's journal
    /// covers them.
    synchronized void passed(long index) {
        passedIndex = index;
        ends.headMap(index).values().forEach(BarrierEnds::fail);
    }

    private static void fail(CompletableFuture<Long> end) {
        if (!end.isDone()) {
            end.completeExceptionally(
                    new IllegalStateException("no journal of this leader ends at the barrier"));
        }
    }
}
