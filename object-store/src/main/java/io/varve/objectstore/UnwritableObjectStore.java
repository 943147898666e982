// SPDX-License-Identifier: Apache-2.0
package io.varve.objectstore;

import io.varve.objectstore.versions.PastView;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// A bucket that can only be read. It passes on the calls that read, one by one, and so does not
/// extend [ForwardingObjectStore]: a method that is added to [ObjectStore] does not get through.
/// Thread-safe.
public final class UnwritableObjectStore implements ObjectStore {
    private final ObjectStore bucket;
    private final InstantSource clock;

    /// @param bucket closed by [#close]
    /// @param clock the host's, for a directory, which tells its time only by writing a file
    public UnwritableObjectStore(ObjectStore bucket, InstantSource clock) {
        this.bucket = bucket;
        this.clock = clock;
    }

    @Override
    public ObjectInfo put(String key, ObjectBody body, PutMode mode) throws ObjectStoreException {
        throw refusal("put: key=" + key);
    }

    @Override
    public Map<String, DeleteResult> delete(Collection<String> keys) throws ObjectStoreException {
        throw refusal("delete: keys=" + keys.size());
    }

    private ObjectStoreException refusal(String call) {
        return new ObjectStoreException.Denied(
                "the bucket was opened for reading only: bucket=" + url() + ", " + call, null);
    }

    @Override
    public ObjectSlice get(String key, ByteRange range) throws ObjectStoreException {
        return bucket.get(key, range);
    }

    @Override
    public Optional<ObjectInfo> head(String key) throws ObjectStoreException {
        return bucket.head(key);
    }

    @Override
    public List<ObjectInfo> list(String prefix, String startAfter, int maxKeys)
            throws ObjectStoreException {
        return bucket.list(prefix, startAfter, maxKeys);
    }

    @Override
    public Instant serverTime() throws ObjectStoreException {
        return bucket.directory().isPresent() ? clock.instant() : bucket.serverTime();
    }

    @Override
    public String url() {
        return bucket.url();
    }

    @Override
    public List<EnclosingObject> enclosing(String name) throws ObjectStoreException {
        return bucket.enclosing(name);
    }

    @Override
    public Optional<PastView> past() {
        return bucket.past();
    }

    @Override
    public Predicate<String> goneAtSource() throws ObjectStoreException {
        return bucket.goneAtSource();
    }

    @Override
    public void close() {
        bucket.close();
    }
}
