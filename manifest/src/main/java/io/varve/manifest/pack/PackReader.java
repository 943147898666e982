// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.pack;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.VersionTooNewException;
import io.varve.manifest.codec.Crc32c;
import io.varve.objectstore.ByteRange;
import io.varve.objectstore.ObjectSlice;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Reads packs from a store: the index by one ranged GET of the tail (a second one when the index
/// is larger than the guess), then ranges of sections, always whole chunks, each checked. Keeps
/// nothing. Thread-safe.
///
/// The bytes of a section are read where they are: see [PackSection#objectKey].
///
/// All methods throw [CorruptObjectException] when the bytes are not what they claim to be.
public final class PackReader {
    /// How much of the tail is fetched at first: holds the index of most packs.
    public static final int TAIL_BYTES = 64 << 10;

    private static final int SEGMENT_TAIL_BYTES_MIN = 4 << 10;

    private PackReader() {}

    /// Reads a pack's index.
    ///
    /// @throws VersionTooNewException the pack is of a later format version
    public static PackIndex open(ObjectStore store, String key) throws ObjectStoreException {
        return open(store, key, TAIL_BYTES);
    }

    /// As the other one, for a segment whose size is known: fetches little more than its index,
    /// which grows with the segment.
    public static PackIndex openSegment(ObjectStore store, String key, long objectBytes)
            throws ObjectStoreException {
        return open(store, key, segmentTailBytes(objectBytes));
    }

    /// The size of a pack's index, by the trailer.
    ///
    /// @param tail the end of the object
    public static int indexBytes(ObjectSlice tail, String key) {
        return PackCodec.readTrailer(tail.bytes(), tail.objectBytes(), key).indexLength();
    }

    /// How much of a segment's tail is fetched at first.
    public static int segmentTailBytes(long objectBytes) {
        return SEGMENT_TAIL_BYTES_MIN + (int) (Math.min(objectBytes, 1 << 30) / 1_024);
    }

    static PackIndex open(ObjectStore store, String key, int tailBytes)
            throws ObjectStoreException {
        return open(store, key, store.get(key, ByteRange.tail(tailBytes)), null);
    }

    /// @param tail what was fetched of the object's end; the index may begin in front of it
    /// @param slim null for whole sections
    static PackIndex open(
            ObjectStore store, String key, ObjectSlice tail, @Nullable SlimSections slim)
            throws ObjectStoreException {
        ByteBuffer bytes = tail.bytes();
        if (tail.position() + bytes.remaining() != tail.objectBytes()) {
            throw new CorruptObjectException(
                    "tail is not the end of the object: object="
                            + key
                            + ", position="
                            + tail.position()
                            + ", bytes="
                            + bytes.remaining()
                            + ", objectBytes="
                            + tail.objectBytes());
        }
        PackCodec.Trailer trailer = PackCodec.readTrailer(bytes, tail.objectBytes(), key);
        if (tail.position() == 0) {
            PackCodec.checkMagic(bytes, key);
        }
        ByteBuffer index;
        if (trailer.indexPosition() >= tail.position()) {
            int at = bytes.position() + (int) (trailer.indexPosition() - tail.position());
            index = bytes.slice(at, trailer.indexLength());
        } else {
            index = span(store, key, trailer.indexPosition(), trailer.indexLength());
        }
        return PackCodec.readIndex(index, trailer, tail.objectBytes(), key, slim);
    }

    /// As the other one, for a segment whose size and index checksum are known, from a manifest.
    public static PackIndex open(ObjectStore store, String key, long objectBytes, int indexCrc)
            throws ObjectStoreException {
        PackIndex index = openSegment(store, key, objectBytes);
        if (index.objectBytes() != objectBytes || index.indexCrc() != indexCrc) {
            throw new CorruptObjectException(
                    "object is not the one that was named: object="
                            + key
                            + ", bytes="
                            + index.objectBytes()
                            + ", expectedBytes="
                            + objectBytes
                            + ", indexCrc="
                            + Integer.toHexString(index.indexCrc())
                            + ", expectedIndexCrc="
                            + Integer.toHexString(indexCrc));
        }
        return index;
    }

    /// Reads the index out of a whole object that somebody fetched.
    ///
    /// @param object from its position to its limit
    /// @throws VersionTooNewException the pack is of a later format version
    public static PackIndex parse(ByteBuffer object, String key) {
        return parse(object, key, null);
    }

    /// @param slim null for whole sections
    public static PackIndex parse(ByteBuffer object, String key, @Nullable SlimSections slim) {
        ByteBuffer bytes = object.slice();
        PackCodec.Trailer trailer = PackCodec.readTrailer(bytes, bytes.remaining(), key);
        PackCodec.checkMagic(bytes, key);
        ByteBuffer index =
                bytes.slice(Math.toIntExact(trailer.indexPosition()), trailer.indexLength());
        return PackCodec.readIndex(index, trailer, bytes.remaining(), key, slim);
    }

    /// Reads chunks `[firstChunk, endChunk)` of a section in one request.
    ///
    /// @return their bytes: from `firstChunk * chunkBytes` of the section on
    public static ByteBuffer readChunks(
            ObjectStore store, String key, PackSection section, int firstChunk, int endChunk)
            throws ObjectStoreException {
        if (firstChunk < 0 || endChunk > section.chunkCount() || firstChunk >= endChunk) {
            throw new IllegalArgumentException(
                    "bad chunks: partition="
                            + section.partition()
                            + ", first="
                            + firstChunk
                            + ", end="
                            + endChunk
                            + ", count="
                            + section.chunkCount());
        }
        long from = (long) firstChunk * section.chunkBytes();
        long to = (long) (endChunk - 1) * section.chunkBytes() + section.chunkLength(endChunk - 1);
        ByteBuffer bytes =
                span(
                        store,
                        section.objectKey(key),
                        section.position() + from,
                        Math.toIntExact(to - from));
        checkChunks(key, section, firstChunk, endChunk, bytes);
        return bytes;
    }

    /// Reads all batches of a section in one request: for sections that fit into memory. Empty when
    /// there are none.
    public static ByteBuffer readSection(ObjectStore store, String key, PackSection section)
            throws ObjectStoreException {
        return section.hasRecords()
                ? readChunks(store, key, section, 0, section.chunkCount())
                : ByteBuffer.allocate(0);
    }

    /// Checks the bytes of chunks `[firstChunk, endChunk)`, for whoever fetched them himself.
    public static void checkChunks(
            String key, PackSection section, int firstChunk, int endChunk, ByteBuffer bytes) {
        int at = bytes.position();
        for (int chunk = firstChunk; chunk < endChunk; chunk++) {
            int length = section.chunkLength(chunk);
            checkChunk(key, section, chunk, bytes.slice(at, length));
            at += length;
        }
    }

    /// Checks the bytes of one chunk, for whoever fetched them himself.
    public static void checkChunk(String key, PackSection section, int chunk, ByteBuffer bytes) {
        int crc = Crc32c.of(bytes);
        int expected = section.chunkCrcs().get(chunk);
        if (bytes.remaining() != section.chunkLength(chunk) || crc != expected) {
            throw new CorruptObjectException(
                    "chunk crc mismatch: object="
                            + section.objectKey(key)
                            + ", partition="
                            + section.partition()
                            + ", chunk="
                            + chunk
                            + ", position="
                            + (section.position() + (long) chunk * section.chunkBytes())
                            + ", bytes="
                            + bytes.remaining()
                            + ", stored="
                            + Integer.toHexString(expected)
                            + ", computed="
                            + Integer.toHexString(crc));
        }
    }

    private static ByteBuffer span(ObjectStore store, String key, long position, int length)
            throws ObjectStoreException {
        if (length == 0) {
            return ByteBuffer.allocate(0);
        }
        try {
            ByteBuffer bytes = store.get(key, ByteRange.span(position, length)).bytes();
            if (bytes.remaining() != length) {
                throw new CorruptObjectException(
                        "object shorter than its index says: object="
                                + key
                                + ", position="
                                + position
                                + ", bytes="
                                + bytes.remaining()
                                + ", expected="
                                + length);
            }
            return bytes;
        } catch (ObjectStoreException.InvalidRange e) {
            throw new CorruptObjectException(
                    "object shorter than its index says: object=" + key + ", position=" + position,
                    e);
        }
    }
}
