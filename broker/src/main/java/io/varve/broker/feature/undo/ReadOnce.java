// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.undo;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.objectstore.ByteRange;
import io.varve.objectstore.ForwardingObjectStore;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectSlice;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import java.nio.ByteBuffer;
import java.util.List;

/// A bucket for one plan. The plan makes several snapshots, and they read mostly the same
/// manifests, checkpoints and journals, none of which ever changes. Thread-safe.
final class ReadOnce extends ForwardingObjectStore {
    /// An [ObjectInfo] with its key.
    private static final int LISTED_BYTES = 300;

    private final Cache<Read, ObjectSlice> known;
    private final Cache<Page, List<ObjectInfo>> listed;

    private record Page(String prefix, String startAfter, int maxKeys) {}

    private record Read(String key, ByteRange range) {}

    ReadOnce(ObjectStore store, long bytesMax) {
        super(store);
        known =
                Caffeine.newBuilder()
                        .executor(Runnable::run)
                        .maximumWeight(bytesMax / 4 * 3)
                        .weigher((Read _, ObjectSlice slice) -> slice.bytes().capacity())
                        .build();
        listed =
                Caffeine.newBuilder()
                        .executor(Runnable::run)
                        .maximumWeight(bytesMax / 4)
                        .weigher(
                                (Page _, List<ObjectInfo> page) -> (page.size() + 1) * LISTED_BYTES)
                        .build();
    }

    /// A topic's objects are listed once: each snapshot is of a tick from before the first listing.
    @Override
    public List<ObjectInfo> list(String prefix, String startAfter, int maxKeys)
            throws ObjectStoreException {
        if (!prefix.startsWith(BucketKeys.TOPICS_PREFIX)) {
            return super.list(prefix, startAfter, maxKeys);
        }
        Page page = new Page(prefix, startAfter, maxKeys);
        List<ObjectInfo> objects = listed.getIfPresent(page);
        if (objects == null) {
            objects = List.copyOf(super.list(prefix, startAfter, maxKeys));
            listed.put(page, objects);
        }
        return objects;
    }

    @Override
    public ObjectSlice get(String key, ByteRange range) throws ObjectStoreException {
        ObjectName name = BucketKeys.parse(key);
        if (!(name instanceof ObjectName.Manifest
                || name instanceof ObjectName.Checkpoint
                || name instanceof ObjectName.Journal)) {
            return super.get(key, range);
        }
        Read read = new Read(key, range);
        ObjectSlice slice = known.getIfPresent(read);
        if (slice == null) {
            slice = super.get(key, range);
            known.put(read, copy(slice));
            return slice;
        }
        return copy(slice);
    }

    private static ObjectSlice copy(ObjectSlice slice) {
        ByteBuffer bytes =
                ByteBuffer.allocate(slice.bytes().remaining())
                        .put(slice.bytes().duplicate())
                        .flip();
        return new ObjectSlice(bytes, slice.position(), slice.objectBytes());
    }
}
