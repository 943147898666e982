// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.pack;

import io.varve.manifest.PartitionId;
import io.varve.objectstore.ByteRange;
import io.varve.objectstore.ObjectSlice;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads the ends of packs that are alike, such as the journals of a shard: the index, and the
/// records of internal topics in front of it. Fetches as much of each tail as one before it needed,
/// so that one request is enough. Thread-safe.
public final class PackTails {
    private static final int TAIL_BYTES_MAX = 4 << 20;

    /// More than this is worth a request of its own.
    private static final int INTERNAL_BYTES_MAX = 256 << 10;

    private final ObjectStore store;

    /// A guess: when two threads set it at once, either will do.
    private volatile int tailBytes = PackReader.TAIL_BYTES;

    /// @param internal unchecked bytes of the sections of internal topics that came with the index
    public record Tail(PackIndex index, Map<PartitionId, ByteBuffer> internal) {}

    public PackTails(ObjectStore store) {
        this.store = store;
    }

    /// As [PackReader#readSection], without a request if the section came with the tail.
    public ByteBuffer readSection(String key, Tail tail, PackSection section)
            throws ObjectStoreException {
        ByteBuffer fetched = tail.internal().get(section.partition());
        if (fetched == null) {
            return PackReader.readSection(store, key, section);
        }
        PackReader.checkChunks(key, section, 0, section.chunkCount(), fetched);
        return fetched.duplicate();
    }

    /// Fails as [PackReader#open] does.
    ///
    /// @param slim null for whole sections
    public Tail open(String key, @Nullable SlimSections slim) throws ObjectStoreException {
        ObjectSlice tail = store.get(key, ByteRange.tail(tailBytes));
        PackIndex index = PackReader.open(store, key, tail, slim);
        Map<PartitionId, ByteBuffer> internal = new HashMap<>();
        List<PackSection> inside =
                index.sections().stream().filter(section -> !section.isDirect()).toList();
        if (inside.isEmpty()) {
            return new Tail(index, internal);
        }
        PackSection last = inside.getLast();
        long indexPosition = last.position() + last.length();
        long from = indexPosition;
        for (PackSection section : inside.reversed()) {
            if (!PackSection.isInternal(section.topicName())
                    || indexPosition - section.position() > INTERNAL_BYTES_MAX) {
                break;
            }
            from = section.position();
            if (from >= tail.position()) {
                byte[] copy = new byte[(int) section.length()]; // a slice would keep all the tail
                tail.bytes().get((int) (from - tail.position()), copy);
                internal.put(section.partition(), ByteBuffer.wrap(copy));
            }
        }
        long needed = index.objectBytes() - from;
        tailBytes = (int) Math.max(tailBytes, Math.min(TAIL_BYTES_MAX, needed + needed / 8));
        return new Tail(index, internal);
    }
}
