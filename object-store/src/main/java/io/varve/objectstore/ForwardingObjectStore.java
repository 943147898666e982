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

/// A store in front of another one: passes everything on, so that whoever stands in front changes
/// its own calls only. As thread-safe as the other.
public abstract class ForwardingObjectStore implements ObjectStore {
    private final ObjectStore behind;

    /// @param behind closed by [#close]
    protected ForwardingObjectStore(ObjectStore behind) {
        this.behind = behind;
    }

    @Override
    public ObjectInfo put(String key, ObjectBody body, PutMode mode) throws ObjectStoreException {
        return behind.put(key, body, mode);
    }

    @Override
    public ObjectSlice get(String key, ByteRange range) throws ObjectStoreException {
        return behind.get(key, range);
    }

    @Override
    public Optional<ObjectInfo> head(String key) throws ObjectStoreException {
        return behind.head(key);
    }

    @Override
    public List<ObjectInfo> list(String prefix, String startAfter, int maxKeys)
            throws ObjectStoreException {
        return behind.list(prefix, startAfter, maxKeys);
    }

    @Override
    public Map<String, DeleteResult> delete(Collection<String> keys) throws ObjectStoreException {
        return behind.delete(keys);
    }

    @Override
    public Instant serverTime() throws ObjectStoreException {
        return behind.serverTime();
    }

    @Override
    public String url() {
        return behind.url();
    }

    @Override
    public Optional<Path> directory() {
        return behind.directory();
    }

    @Override
    public StoreTraits traits() {
        return behind.traits();
    }

    @Override
    public List<EnclosingObject> enclosing(String name) throws ObjectStoreException {
        return behind.enclosing(name);
    }

    @Override
    public Optional<PastView> past() {
        return behind.past();
    }

    @Override
    public Predicate<String> goneAtSource() throws ObjectStoreException {
        return behind.goneAtSource();
    }

    @Override
    public void close() {
        behind.close();
    }
}
