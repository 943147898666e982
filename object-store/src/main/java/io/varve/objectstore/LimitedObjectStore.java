// SPDX-License-Identifier: Apache-2.0
package io.varve.objectstore;

import java.util.concurrent.Semaphore;
import java.util.function.ToIntFunction;

/// A bucket whose requests wait, in their order, until they fit into one bound. Thread-safe.
public class LimitedObjectStore extends ForwardingObjectStore {
    private final int weightMax;
    private final ToIntFunction<StoreRequest<?>> weight;
    private final Semaphore free;

    /// Bounds the number of requests in flight.
    public LimitedObjectStore(ObjectStore store, int atOnce) {
        this(store, atOnce, _ -> 1);
    }

    /// @param weightMax of all requests in flight; a heavier request goes alone
    /// @param weight a request without any never waits
    public LimitedObjectStore(
            ObjectStore store, int weightMax, ToIntFunction<StoreRequest<?>> weight) {
        super(store);
        this.weightMax = weightMax;
        this.weight = weight;
        this.free = new Semaphore(weightMax, true);
    }

    @Override
    protected final <T> T send(StoreRequest<T> request) throws ObjectStoreException {
        int taken = Math.min(weight.applyAsInt(request), weightMax);
        if (taken == 0) {
            return super.send(request);
        }
        free.acquireUninterruptibly(taken);
        try {
            return admitted(request);
        } finally {
            free.release(taken);
        }
    }

    /// Sends a request that has waited for its turn.
    protected <T> T admitted(StoreRequest<T> request) throws ObjectStoreException {
        return super.send(request);
    }

    /// The weight of the requests in flight.
    public long inFlight() {
        return (long) weightMax - free.availablePermits();
    }
}
