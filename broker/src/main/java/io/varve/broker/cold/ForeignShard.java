// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cold;

import io.varve.manifest.ShardId;
import io.varve.manifest.pack.PackTails;
import io.varve.objectstore.ObjectStore;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/// One life of a shard in another cluster's bucket. Its objects share the broker's caches under a
/// name that is never used again, so nothing stale is served after its writer was restored. It has
/// request slots of its own, so a bucket that hangs holds none of the broker's. Thread-safe.
public final class ForeignShard {
    private static final AtomicLong NUMBERS = new AtomicLong();

    final String cachePrefix = "mount " + NUMBERS.incrementAndGet() + " ";
    final Semaphore requests = new Semaphore(ColdLimits.LOADS_MAX, true);
    final Semaphore aheadRequests = new Semaphore(ColdLimits.LOADS_MAX, true);
    final ObjectStore store;
    final PackTails tails;
    private final JournalIndex journals;

    ForeignShard(ObjectStore store, ShardId shard, PackIndexCache packs, Executor threads) {
        this.store = store;
        this.tails = new PackTails(store);
        this.journals = new JournalIndex(shard, this, packs, threads);
    }

    /// To be told of every checkpoint, and of each journal after it.
    public JournalIndex journals() {
        return journals;
    }
}
