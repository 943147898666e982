// SPDX-License-Identifier: Apache-2.0
package io.varve.objectstore.encrypted;

import io.varve.objectstore.ByteRange;
import io.varve.objectstore.DeleteResult;
import io.varve.objectstore.ForwardingObjectStore;
import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectKeys;
import io.varve.objectstore.ObjectSlice;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.PutMode;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/// The objects in one folder of a bucket, encrypted there and plain here: keys, sizes and ranges
/// are those of what is in them. Names are not encrypted. Thread-safe.
public final class EncryptedObjectStore extends ForwardingObjectStore {
    /// All that encryption keeps in a bucket: objects and keys.
    public static final String FOLDER = "encrypted/";

    /// The first key behind the folder.
    public static final String BEHIND_FOLDER = "encrypted0";

    /// Where a bucket's encrypted objects are.
    public static final String OBJECTS = FOLDER + "objects/";

    private final ObjectStore store;
    private final DataKeys keys;
    private final Function<String, RuntimeException> damage;
    private final RandomGenerator random;

    /// @param damage makes the error for bytes that are not what was stored
    /// @param random must be hard to guess: no two puts may draw the same
    public EncryptedObjectStore(
            ObjectStore store,
            DataKeys keys,
            Function<String, RuntimeException> damage,
            RandomGenerator random) {
        super(store);
        this.store = store;
        this.keys = keys;
        this.damage = damage;
        this.random = random;
    }

    /// An object of a bucket's own listing or inventory as this class shows it; others as they are.
    public static ObjectInfo shown(ObjectInfo stored) {
        return stored.key().startsWith(OBJECTS)
                ? new ObjectInfo(
                        stored.key().substring(OBJECTS.length()),
                        ChunkSizes.plain(stored.bytes()),
                        stored.lastModified())
                : stored;
    }

    /// The id of the data key that an object of a bucket's own listing names. Empty when the object
    /// is gone, or does not begin as an encrypted one.
    public static OptionalLong dataKeyId(ObjectStore bucket, ObjectInfo stored)
            throws ObjectStoreException {
        if (stored.bytes() < ChunkSizes.ADDED_BYTES) {
            return OptionalLong.empty();
        }
        byte[] header = new byte[ChunkSizes.HEADER_BYTES];
        try {
            bucket.get(stored.key(), ByteRange.span(0, header.length)).bytes().get(header);
        } catch (ObjectStoreException.NotFound e) {
            return OptionalLong.empty();
        }
        return ObjectCipher.isHeader(header)
                ? OptionalLong.of(ObjectCipher.dataKeyId(header))
                : OptionalLong.empty();
    }

    private static String stored(String key) {
        return OBJECTS + ObjectKeys.check(key);
    }

    @Override
    public ObjectInfo put(String key, ObjectBody body, PutMode mode) throws ObjectStoreException {
        String object = stored(key);
        DataKey dataKey = keys.current();
        byte[] header = ObjectCipher.newHeader(dataKey, random);
        return shown(
                store.put(object, EncryptedBlocks.encrypted(body, dataKey, header, object), mode));
    }

    @Override
    public ObjectSlice get(String key, ByteRange range) throws ObjectStoreException {
        String object = stored(key);
        ObjectSlice slice;
        try {
            slice = store.get(object, ChunkSizes.covering(range));
        } catch (ObjectStoreException.InvalidRange e) {
            ObjectSlice first = get(key, ByteRange.span(0, 1));
            range.resolve(key, first.objectBytes());
            return first; // empty
        }
        long plainBytes = ChunkSizes.plain(slice.objectBytes());
        ByteRange.Resolved part = range.resolve(key, plainBytes);
        return new ObjectSlice(decrypt(object, slice, part), part.position(), plainBytes);
    }

    private ByteBuffer decrypt(String object, ObjectSlice slice, ByteRange.Resolved part)
            throws ObjectStoreException {
        long plainBytes = ChunkSizes.plain(slice.objectBytes());
        ByteBuffer target = ByteBuffer.allocate(part.length());
        long end = part.position() + part.length();
        long chunk = part.position() / ChunkSizes.PLAIN_BYTES;
        byte[] header = header(object, slice, chunk);
        ObjectCipher cipher = new ObjectCipher(dataKey(object, header), header, object, plainBytes);
        do {
            if (!Arrays.equals(header, header(object, slice, chunk))) {
                throw damaged(object, chunk);
            }
            ByteBuffer sealed = sealed(object, slice, chunk);
            long start = chunk * ChunkSizes.PLAIN_BYTES;
            int length = sealed.remaining() - ChunkSizes.TAG_BYTES;
            boolean whole = start >= part.position() && start + length <= end;
            ByteBuffer plain = whole ? target : ByteBuffer.allocate(length);
            if (!cipher.decrypt(chunk, sealed, plain)) {
                throw damaged(object, chunk);
            }
            if (!whole) {
                int from = (int) Math.max(0, part.position() - start);
                int to = (int) Math.min(length, end - start);
                target.put(plain.flip().slice(from, to - from));
            }
            chunk++;
        } while (chunk * ChunkSizes.PLAIN_BYTES < end);
        return target.flip();
    }

    private byte[] header(String object, ObjectSlice slice, long chunk) {
        byte[] header = new byte[ChunkSizes.HEADER_BYTES];
        chunk(object, slice, chunk).get(header);
        return header;
    }

    private ByteBuffer sealed(String object, ObjectSlice slice, long chunk) {
        ByteBuffer whole = chunk(object, slice, chunk);
        return whole.position(ChunkSizes.HEADER_BYTES).slice();
    }

    /// A chunk as it is stored.
    private ByteBuffer chunk(String object, ObjectSlice slice, long chunk) {
        long start = chunk * ChunkSizes.STORED_BYTES;
        long length = Math.min(ChunkSizes.STORED_BYTES, slice.objectBytes() - start);
        long at = start - slice.position();
        if (length < ChunkSizes.ADDED_BYTES || at + length > slice.bytes().remaining()) {
            throw damaged(object, chunk);
        }
        return slice.bytes().slice((int) at, (int) length);
    }

    private DataKey dataKey(String object, byte[] header) throws ObjectStoreException {
        if (!ObjectCipher.isHeader(header)) {
            throw damage.apply("no encrypted object: object=" + object);
        }
        long id = ObjectCipher.dataKeyId(header);
        return keys.find(id)
                .orElseThrow(() ->
                        damage.apply(
                                "object is encrypted with a key that is unknown here: object="
                                        + object
                                        + ", dataKey="
                                        + DataKey.text(id)
                                        + "; if that is an earlier key, give it to `varve bucket repair --old-key-file`"));
    }

    private RuntimeException damaged(String object, long chunk) {
        return damage.apply(
                "encrypted object is damaged, or was put under another name: object="
                        + object
                        + ", chunk="
                        + chunk);
    }

    @Override
    public Optional<ObjectInfo> head(String key) throws ObjectStoreException {
        return store.head(stored(key)).map(EncryptedObjectStore::shown);
    }

    @Override
    public List<ObjectInfo> list(String prefix, String startAfter, int maxKeys)
            throws ObjectStoreException {
        ObjectKeys.checkListing(prefix, startAfter, maxKeys);
        String start = startAfter.isEmpty() ? "" : OBJECTS + startAfter;
        return store.list(OBJECTS + prefix, start, maxKeys).stream()
                .map(EncryptedObjectStore::shown)
                .toList();
    }

    @Override
    public Map<String, DeleteResult> delete(Collection<String> deleted)
            throws ObjectStoreException {
        ObjectKeys.checkBatch(deleted);
        Map<String, DeleteResult> results = LinkedHashMap.newLinkedHashMap(deleted.size());
        store.delete(deleted.stream().map(EncryptedObjectStore::stored).toList())
                .forEach((key, result) -> results.put(key.substring(OBJECTS.length()), result));
        return results;
    }
}
