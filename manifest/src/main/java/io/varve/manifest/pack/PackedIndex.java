// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.pack;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.codec.ByteWriter;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/// The index of a journal without the journal: its index and trailer, deflated. Immutable.
///
/// @param objectBytes size of the journal
/// @param tailBytes size of index and trailer
public record PackedIndex(
        long firstIndex,
        long endIndex,
        long objectBytes,
        long createdAtMs,
        int tailBytes,
        ByteBuffer deflated) {
    /// @param whole with producers and control facts
    public static PackedIndex of(PackIndex whole) {
        ByteWriter tail = PackCodec.writeIndex(whole.facts(), whole.sections());
        int indexBytes = tail.size();
        long position = whole.objectBytes() - indexBytes - PackCodec.TRAILER_BYTES;
        byte[] trailer = new byte[PackCodec.TRAILER_BYTES];
        PackCodec.writeTrailer(position, indexBytes, whole.indexCrc(), whole.sections())
                .get(trailer);
        tail.raw(trailer);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (Deflater deflater = new Deflater(Deflater.BEST_SPEED)) {
            deflater.setInput(tail.written());
            deflater.finish();
            byte[] block = new byte[4_096];
            while (!deflater.finished()) {
                out.write(block, 0, deflater.deflate(block));
            }
        }
        return new PackedIndex(
                whole.facts().firstIndex(),
                whole.facts().endIndex(),
                whole.objectBytes(),
                whole.facts().createdAtMs(),
                tail.size(),
                ByteBuffer.wrap(out.toByteArray()));
    }

    @Override
    public ByteBuffer deflated() {
        return deflated.duplicate();
    }

    /// @param key of the journal, for messages
    /// @param slim null for whole sections
    /// @throws CorruptObjectException a checksum or a field is wrong
    public PackIndex open(String key, @Nullable SlimSections slim) {
        ByteBuffer tail = ByteBuffer.allocate(tailBytes);
        try (Inflater inflater = new Inflater()) {
            inflater.setInput(deflated());
            if (inflater.inflate(tail) != tailBytes) {
                throw new CorruptObjectException("kept index is cut short: journal=" + key);
            }
        } catch (DataFormatException e) {
            throw new CorruptObjectException("kept index is damaged: journal=" + key, e);
        }
        PackCodec.Trailer trailer = PackCodec.readTrailer(tail.flip(), objectBytes, key);
        ByteBuffer index = tail.slice(0, tailBytes - PackCodec.TRAILER_BYTES);
        return PackCodec.readIndex(index, trailer, objectBytes, key, slim);
    }
}
