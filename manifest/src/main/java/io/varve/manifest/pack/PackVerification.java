// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.pack;

import io.varve.manifest.CorruptObjectException;
import io.varve.objectstore.ByteRange;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads one pack back whole and checks every checksum: in one request when it is small, else a
/// piece at a time, however many partitions are in it. Owner: the stepper that drives it.
public final class PackVerification {
    /// At most this much is read in one request, but at least a chunk.
    static final int READ_BYTES = 8 << 20;

    private final ObjectStore store;
    private final String key;
    private final long bytes;
    private final Deque<Chunk> unread = new ArrayDeque<>();
    private @Nullable PackIndex index;

    private record Chunk(PackSection section, int number) {
        long start() {
            return section.position() + (long) number * section.chunkBytes();
        }

        long end() {
            return start() + section.chunkLength(number);
        }
    }

    /// @param bytes size of the object that was put
    public PackVerification(ObjectStore store, String key, long bytes) {
        this.store = store;
        this.key = key;
        this.bytes = bytes;
    }

    public String key() {
        return key;
    }

    /// One request, two for the index of a large object.
    ///
    /// @return the index, when all was read and is right; null when there is more to read
    /// @throws CorruptObjectException the object is damaged
    public @Nullable PackIndex step() throws ObjectStoreException {
        PackIndex known = index;
        if (known != null) {
            readPiece();
        } else if (bytes <= READ_BYTES) {
            return readAtOnce();
        } else {
            known = PackReader.open(store, key);
            index = known;
            unread.addAll(chunksOf(known));
        }
        return unread.isEmpty() ? known : null;
    }

    /// Asks for one byte more, so that a longer object is noticed.
    private PackIndex readAtOnce() throws ObjectStoreException {
        ByteBuffer object =
                store.get(key, ByteRange.span(0, Math.toIntExact(bytes + 1))).bytes().slice();
        PackIndex whole = PackReader.parse(object, key);
        chunksOf(whole).forEach(chunk -> check(chunk, object, 0));
        return whole;
    }

    /// In the order of their bytes, without a gap. A direct segment was verified before its journal
    /// was put.
    private static List<Chunk> chunksOf(PackIndex index) {
        List<Chunk> chunks = new ArrayList<>();
        for (PackSection section : index.sections()) {
            for (int number = 0; !section.isDirect() && number < section.chunkCount(); number++) {
                chunks.add(new Chunk(section, number));
            }
        }
        return chunks;
    }

    private void readPiece() throws ObjectStoreException {
        long start = unread.element().start();
        List<Chunk> piece = new ArrayList<>();
        for (Chunk chunk : unread) {
            if (!piece.isEmpty() && chunk.end() - start > READ_BYTES) {
                break;
            }
            piece.add(chunk);
        }
        int length = Math.toIntExact(piece.getLast().end() - start);
        ByteBuffer read = store.get(key, ByteRange.span(start, length)).bytes().slice();
        if (read.remaining() != length) {
            throw new CorruptObjectException(
                    "object shorter than its index says: object="
                            + key
                            + ", position="
                            + start
                            + ", bytes="
                            + read.remaining()
                            + ", expected="
                            + length);
        }
        for (Chunk chunk : piece) {
            check(chunk, read, start);
            unread.remove();
        }
    }

    private void check(Chunk chunk, ByteBuffer read, long readStart) {
        PackReader.checkChunk(
                key,
                chunk.section(),
                chunk.number(),
                read.slice(
                        Math.toIntExact(chunk.start() - readStart),
                        chunk.section().chunkLength(chunk.number())));
    }
}
