// SPDX-License-Identifier: Apache-2.0
package io.varve.objectstore;

import io.varve.objectstore.versions.PastView;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A store in front of another one. Every wrapper extends it, so that no wrapper drops an ability
/// of the store behind it. A wrapper that treats all requests alike overrides [#send] alone. As
/// thread-safe as the other store.
public abstract class ForwardingObjectStore implements ObjectStore {
    private final ObjectStore behind;

    /// One call of a store.
    ///
    /// @param key the prefix of a listing; empty for a deletion and the time
    /// @param range null unless it is a get
    public record StoreRequest<T>(
            StoreOperation operation, String key, @Nullable ByteRange range, Call<T> call) {
        public T to(ObjectStore store) throws ObjectStoreException {
            return call.on(store);
        }

        public boolean changes() {
            return operation == StoreOperation.PUT || operation == StoreOperation.DELETE;
        }
    }

    /// Makes the call.
    @FunctionalInterface
    public interface Call<T> {
        T on(ObjectStore store) throws ObjectStoreException;
    }

    /// @param behind closed by [#close]
    protected ForwardingObjectStore(ObjectStore behind) {
        this.behind = behind;
    }

    protected ObjectStore behind() {
        return behind;
    }

    /// Every put, get, head, list, delete and question for the time passes here.
    protected <T> T send(StoreRequest<T> request) throws ObjectStoreException {
        return request.to(behind());
    }

    @Override
    public ObjectInfo put(String key, ObjectBody body, PutMode mode) throws ObjectStoreException {
        return send(
                new StoreRequest<>(
                        StoreOperation.PUT, key, null, store -> store.put(key, body, mode)));
    }

    @Override
    public ObjectSlice get(String key, ByteRange range) throws ObjectStoreException {
        return send(
                new StoreRequest<>(StoreOperation.GET, key, range, store -> store.get(key, range)));
    }

    @Override
    public Optional<ObjectInfo> head(String key) throws ObjectStoreException {
        return send(new StoreRequest<>(StoreOperation.HEAD, key, null, store -> store.head(key)));
    }

    @Override
    public List<ObjectInfo> list(String prefix, String startAfter, int maxKeys)
            throws ObjectStoreException {
        return send(
                new StoreRequest<>(
                        StoreOperation.LIST,
                        prefix,
                        null,
                        store -> store.list(prefix, startAfter, maxKeys)));
    }

    @Override
    public Map<String, DeleteResult> delete(Collection<String> keys) throws ObjectStoreException {
        return send(
                new StoreRequest<>(StoreOperation.DELETE, "", null, store -> store.delete(keys)));
    }

    @Override
    public Instant serverTime() throws ObjectStoreException {
        return send(
                new StoreRequest<>(StoreOperation.SERVER_TIME, "", null, ObjectStore::serverTime));
    }

    @Override
    public String url() {
        return behind().url();
    }

    @Override
    public Optional<Path> directory() {
        return behind().directory();
    }

    @Override
    public StoreTraits traits() {
        return behind().traits();
    }

    @Override
    public List<EnclosingObject> enclosing(String name) throws ObjectStoreException {
        return behind().enclosing(name);
    }

    @Override
    public Optional<PastView> past() {
        return behind().past();
    }

    @Override
    public Predicate<String> goneAtSource() throws ObjectStoreException {
        return behind().goneAtSource();
    }

    @Override
    public void close() {
        behind().close();
    }
}
