// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import io.varve.broker.memory.MemoryBudget;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/// Bounds the entries that have come from leaders and are not flushed yet, over all groups of a
/// broker. A group that holds nothing may always take one request, so a stuck group stops no other.
/// Thread-safe.
final class ReceivedBytes {
    /// Of all groups together, without a budget.
    private static final long BYTES_MAX = 32 << 20;

    /// What an entry takes beside its bytes, in objects and futures.
    private static final int ENTRY_OVERHEAD_BYTES = 1 << 10;

    /// A request that has found no room looks again after this time.
    static final long ROOM_LOOK_MS = 5;

    private final AtomicLong bytes = new AtomicLong();
    private volatile long bytesMax = BYTES_MAX;

    /// Takes the bound from a budget.
    void within(MemoryBudget budget) {
        bytesMax = budget.limit(MemoryBudget.Part.RAFT);
        budget.watch(MemoryBudget.Part.RAFT, bytes::get);
    }

    static long costOf(int entries, long entryBytes) {
        return entryBytes + (long) entries * ENTRY_OVERHEAD_BYTES;
    }

    /// One group's part.
    final class Share {
        private final AtomicLong held = new AtomicLong();
        private volatile long movedNs = System.nanoTime();

        /// @return false when there is no room; nothing is taken then
        boolean reserve(long cost) {
            boolean first = held.getAndAdd(cost) == 0;
            if (bytes.addAndGet(cost) > bytesMax && !first) {
                held.addAndGet(-cost);
                bytes.addAndGet(-cost);
                return false;
            }
            if (first) {
                movedNs = System.nanoTime();
            }
            return true;
        }

        /// Waits for room while the group's disk makes progress.
        ///
        /// @return false when the disk has flushed nothing for `patience`
        boolean awaitAndReserve(long cost, Duration patience) {
            while (!reserve(cost)) {
                if (System.nanoTime() - movedNs > patience.toNanos()) {
                    return false;
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(ROOM_LOOK_MS));
            }
            return true;
        }

        void release(long cost) {
            movedNs = System.nanoTime();
            held.addAndGet(-cost);
            bytes.addAndGet(-cost);
        }
    }
}
