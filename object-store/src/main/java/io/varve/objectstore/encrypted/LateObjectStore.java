// SPDX-License-Identifier: Apache-2.0
package io.varve.objectstore.encrypted;

import io.varve.objectstore.ForwardingObjectStore;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.StoreOperation;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A bucket whose keys are read at its first use, so that a broker can start while the bucket is
/// away. Until they are read, every call tries it and fails as that does. Thread-safe.
public final class LateObjectStore extends ForwardingObjectStore {
    private final ObjectStore bucket;
    private final Opening opening;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile @Nullable ObjectStore opened;

    /// Finds out how a bucket is encrypted.
    @FunctionalInterface
    public interface Opening {
        ObjectStore open(ObjectStore bucket) throws ObjectStoreException;
    }

    /// @param bucket closed by [#close]
    public LateObjectStore(ObjectStore bucket, Opening opening) {
        super(bucket);
        this.bucket = bucket;
        this.opening = opening;
    }

    private ObjectStore opened() throws ObjectStoreException {
        ObjectStore ready = opened;
        if (ready != null) {
            return ready;
        }
        lock.lock();
        try {
            ready = opened;
            if (ready == null) {
                ready = opening.open(bucket);
                opened = ready;
            }
            return ready;
        } finally {
            lock.unlock();
        }
    }

    @Override
    protected <T> T send(StoreRequest<T> request) throws ObjectStoreException {
        return request.to(request.operation() == StoreOperation.SERVER_TIME ? bucket : opened());
    }
}
