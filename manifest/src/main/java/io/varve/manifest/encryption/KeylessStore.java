// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.encryption;

import io.varve.objectstore.ForwardingObjectStore;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.StoreOperation;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/// A plain bucket for a process that has no key for it. Refuses everything once it finds the bucket
/// encrypted: nobody would read its plain objects, and it would take intact ones for lost.
/// Thread-safe.
final class KeylessStore extends ForwardingObjectStore {
    /// A change looks for the bucket's keys first, if the last look is older.
    static final Duration LOOK_INTERVAL = Duration.ofSeconds(10);

    private final ObjectStore bucket;
    private final InstantSource clock;
    private volatile Instant lookedAt;
    private volatile boolean lockedOut;

    /// @param bucket was just seen to be plain
    KeylessStore(ObjectStore bucket, InstantSource clock) {
        super(bucket);
        this.bucket = bucket;
        this.clock = clock;
        this.lookedAt = clock.instant();
    }

    /// @throws ObjectStoreException.Denied the bucket was found encrypted
    ObjectStore usable() throws ObjectStoreException {
        if (lockedOut) {
            throw new ObjectStoreException.Denied(
                    "the bucket was encrypted after this process had opened it; start it again with the key: object-store.encryption-key-file, or --key-file of a command",
                    null);
        }
        return bucket;
    }

    private ObjectStore changeable() throws ObjectStoreException {
        Instant now = clock.instant();
        if (!lockedOut && Duration.between(lookedAt, now).abs().compareTo(LOOK_INTERVAL) >= 0) {
            if (bucket.head(KeysDocument.KEY).isPresent()) {
                lockedOut = true;
            }
            lookedAt = now;
        }
        return usable();
    }

    @Override
    protected <T> T send(StoreRequest<T> request) throws ObjectStoreException {
        return request.to(
                request.changes()
                        ? changeable()
                        : request.operation() == StoreOperation.SERVER_TIME ? bucket : usable());
    }
}
