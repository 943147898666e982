// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.copy;

import io.varve.objectstore.ByteRange;
import io.varve.objectstore.FilteredPage;
import io.varve.objectstore.ForwardingObjectStore;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectSlice;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// A bucket as it would be without some objects, and with other bytes in some. Only for reading.
/// Thread-safe.
final class DraftStore extends ForwardingObjectStore {
    private final ObjectStore bucket;
    private final Predicate<String> hidden;
    private final Map<String, Content> replaced;

    /// The bytes of one object.
    interface Content {
        ObjectSlice get(ByteRange range) throws ObjectStoreException;

        static Content of(String key, ByteBuffer bytes) {
            return range -> {
                ByteRange.Resolved part = range.resolve(key, bytes.remaining());
                return new ObjectSlice(
                        bytes.slice((int) part.position(), part.length()),
                        part.position(),
                        bytes.remaining());
            };
        }

        static Content of(String key, Path file) {
            return range -> {
                try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
                    ByteRange.Resolved part = range.resolve(key, in.length());
                    byte[] bytes = new byte[part.length()];
                    in.seek(part.position());
                    in.readFully(bytes);
                    return new ObjectSlice(ByteBuffer.wrap(bytes), part.position(), in.length());
                } catch (ObjectStoreException e) {
                    throw e;
                } catch (IOException e) {
                    throw new ObjectStoreException.Denied(
                            "cannot read a temporary file: file=" + file + ", error=" + e, e);
                }
            };
        }
    }

    /// @param replaced listings still show the bucket's own sizes
    DraftStore(ObjectStore bucket, Predicate<String> hidden, Map<String, Content> replaced) {
        super(bucket);
        this.bucket = bucket;
        this.hidden = hidden;
        this.replaced = replaced;
    }

    @Override
    public ObjectSlice get(String key, ByteRange range) throws ObjectStoreException {
        if (hidden.test(key)) {
            throw new ObjectStoreException.NotFound("no such object: key=" + key, null);
        }
        Content content = replaced.get(key);
        return content == null ? bucket.get(key, range) : content.get(range);
    }

    @Override
    public Optional<ObjectInfo> head(String key) throws ObjectStoreException {
        return hidden.test(key) ? Optional.empty() : bucket.head(key);
    }

    @Override
    public List<ObjectInfo> list(String prefix, String startAfter, int maxKeys)
            throws ObjectStoreException {
        return FilteredPage.of(
                bucket, prefix, startAfter, maxKeys, object -> !hidden.test(object.key()));
    }
}
