// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.undo;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.objectstore.ByteRange;
import io.varve.objectstore.ForwardingObjectStore;
import io.varve.objectstore.ObjectSlice;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import java.nio.ByteBuffer;

/// A bucket for one plan. The plan makes several snapshots, and they read mostly the same
/// manifests, checkpoints and journals, none of which ever changes. Thread-safe.
final class ReadOnce extends ForwardingObjectStore {
    private final Cache<Read, ObjectSlice> known;

    private record Read(String key, ByteRange range) {}

    ReadOnce(ObjectStore store, long bytesMax) {
        super(store);
        known =
                Caffeine.newBuilder()
                        .executor(Runnable::run)
                        .maximumWeight(bytesMax)
                        .weigher((Read _, ObjectSlice slice) -> slice.bytes().capacity())
                        .build();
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
