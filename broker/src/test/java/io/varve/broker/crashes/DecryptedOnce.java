// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ByteRange;
import io.varve.objectstore.ForwardingObjectStore;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectSlice;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

/// A view of a bucket that remembers each object's plain bytes. Decrypting them again for each
/// prefix would take most of the test's time. Thread-safe.
final class DecryptedOnce extends ForwardingObjectStore {
    private final ObjectStore decrypting;
    private final Map<ObjectInfo, byte[]> known;

    /// @param known thread-safe; shared by the views of all prefixes
    DecryptedOnce(ObjectStore decrypting, Map<ObjectInfo, byte[]> known) {
        super(decrypting);
        this.decrypting = decrypting;
        this.known = known;
    }

    @Override
    public ObjectSlice get(String key, ByteRange range) throws ObjectStoreException {
        Optional<ObjectInfo> object = head(key);
        if (object.isEmpty()) {
            return super.get(key, range);
        }
        byte[] content = known.get(object.get());
        if (content == null) {
            content = WholeObjects.read(decrypting, key);
            known.put(object.get(), content);
        }
        ByteRange.Resolved part = range.resolve(key, content.length);
        int from = Math.toIntExact(part.position());
        return new ObjectSlice(
                ByteBuffer.wrap(Arrays.copyOfRange(content, from, from + part.length())),
                from,
                content.length);
    }
}
