// SPDX-License-Identifier: Apache-2.0
package io.varve.objectstore;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/// A writable copy of a bucket that is only read: puts go to another store and hide the bucket's
/// objects of the same keys. Deletions of the bucket's objects are remembered in memory.
/// Thread-safe.
public final class OverlayObjectStore extends ForwardingObjectStore {
    /// Deleted objects of the bucket that are remembered, at about 200 bytes each.
    private static final int DELETED_MAX = 100_000;

    private final UnwritableObjectStore lower;
    private final ObjectStore upper;
    private final int deletedMax;
    private final Set<String> deleted = ConcurrentHashMap.newKeySet();

    /// Closes neither of the two.
    public OverlayObjectStore(UnwritableObjectStore lower, ObjectStore upper) {
        this(lower, upper, DELETED_MAX);
    }

    OverlayObjectStore(UnwritableObjectStore lower, ObjectStore upper, int deletedMax) {
        super(lower);
        this.deletedMax = deletedMax;
        this.lower = lower;
        this.upper = upper;
    }

    @Override
    public ObjectInfo put(String key, ObjectBody body, PutMode mode) throws ObjectStoreException {
        if (mode == PutMode.IF_ABSENT && below(key).isPresent()) {
            throw new ObjectStoreException.AlreadyExists("object exists: key=" + key, null);
        }
        return upper.put(key, body, mode);
    }

    private Optional<ObjectInfo> below(String key) throws ObjectStoreException {
        return deleted.contains(key) ? Optional.empty() : lower.head(key);
    }

    @Override
    public ObjectSlice get(String key, ByteRange range) throws ObjectStoreException {
        try {
            return upper.get(key, range);
        } catch (ObjectStoreException.NotFound e) {
            if (deleted.contains(key)) {
                throw e;
            }
            return lower.get(key, range);
        }
    }

    @Override
    public Optional<ObjectInfo> head(String key) throws ObjectStoreException {
        Optional<ObjectInfo> above = upper.head(key);
        return above.isPresent() ? above : below(key);
    }

    @Override
    public List<ObjectInfo> list(String prefix, String startAfter, int maxKeys)
            throws ObjectStoreException {
        Map<String, ObjectInfo> byKey = new TreeMap<>();
        FilteredPage.of(
                        lower,
                        prefix,
                        startAfter,
                        maxKeys,
                        object -> !deleted.contains(object.key()))
                .forEach(object -> byKey.put(object.key(), object));
        upper.list(prefix, startAfter, maxKeys).forEach(object -> byKey.put(object.key(), object));
        return byKey.values().stream().limit(maxKeys).toList();
    }

    @Override
    public Map<String, DeleteResult> delete(Collection<String> keys) throws ObjectStoreException {
        ObjectKeys.checkBatch(keys);
        List<String> hidden =
                ParallelReads.map(keys, this::below).stream()
                        .flatMap(Optional::stream)
                        .map(ObjectInfo::key)
                        .toList();
        if (deleted.size() + hidden.size() > deletedMax) {
            throw new ObjectStoreException.Denied(
                    "too many objects of the bucket are deleted in its copy: limit=" + deletedMax,
                    null);
        }
        deleted.addAll(hidden);
        return upper.delete(keys);
    }

    /// Never the bucket's: commands ask a broker for this URL, and write there.
    @Override
    public String url() {
        return upper.url();
    }

    @Override
    public Optional<Path> directory() {
        return upper.directory();
    }

    @Override
    public StoreTraits traits() {
        return StoreTraits.PLAIN;
    }

    @Override
    public void close() {}
}
