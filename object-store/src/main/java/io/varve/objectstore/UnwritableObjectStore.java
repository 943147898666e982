// SPDX-License-Identifier: Apache-2.0
package io.varve.objectstore;

import java.time.Instant;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/// A bucket that can only be read. Thread-safe.
public final class UnwritableObjectStore extends ForwardingObjectStore {
    private final @Nullable InstantSource clock;

    /// @param bucket closed by [#close]
    /// @param clock the host's, for a directory, which tells its time only by writing a temporary
    ///   file; null to let it do so
    public UnwritableObjectStore(ObjectStore bucket, @Nullable InstantSource clock) {
        super(bucket);
        this.clock = clock;
    }

    @Override
    protected <T> T send(StoreRequest<T> request) throws ObjectStoreException {
        return switch (request.operation()) {
            case GET, HEAD, LIST, SERVER_TIME -> super.send(request);
            case PUT -> throw refusal("put: key=" + request.key());
            case DELETE -> throw refusal("delete");
        };
    }

    private ObjectStoreException refusal(String call) {
        return new ObjectStoreException.Denied(
                "the bucket was opened for reading only: bucket=" + url() + ", " + call, null);
    }

    @Override
    public Instant serverTime() throws ObjectStoreException {
        return clock != null && directory().isPresent() ? clock.instant() : super.serverTime();
    }
}
