// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.read;

import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Where the batches that stand for gaps of a link's source are among bytes from the bucket, so
/// that a fetch can leave them out. Immutable.
///
/// @param positions of these batches in all parts together, ascending
/// @param recordsEnd end offset of the last other batch; negative without one
record ColdGaps(List<Integer> positions, long recordsEnd) {
    /// @param parts whole batches; one may lie across several parts
    static ColdGaps in(List<ByteBuffer> parts) {
        List<Integer> positions = new ArrayList<>(0);
        long recordsEnd = -1;
        int next = 0;
        int partStart = 0;
        for (int i = 0; i < parts.size(); i++) {
            ByteBuffer part = parts.get(i).slice();
            while (next - partStart < part.limit()) {
                int at = next - partStart;
                boolean isCut = part.limit() - at < BatchHeader.HEADER_BYTES;
                ByteBuffer bytes = isCut ? header(parts.subList(i, parts.size()), at) : part;
                int start = isCut ? 0 : at;
                int size = Math.toIntExact(Batches.sizeAt(bytes, start));
                if (size == BatchHeader.HEADER_BYTES && BatchHeader.at(bytes, start).isGap()) {
                    positions.add(next);
                } else {
                    recordsEnd = Batches.endOffsetAt(bytes, start);
                }
                next += size;
            }
            partStart += part.limit();
        }
        return new ColdGaps(positions, recordsEnd);
    }

    private static ByteBuffer header(List<ByteBuffer> parts, int position) {
        ByteBuffer header = ByteBuffer.allocate(BatchHeader.HEADER_BYTES);
        int skipped = position;
        for (ByteBuffer part : parts) {
            header.put(
                    part.slice(
                            part.position() + skipped,
                            Math.min(header.remaining(), part.remaining() - skipped)));
            skipped = 0;
        }
        return header.flip();
    }

    /// One part without the gaps; a copy only if it has some.
    ///
    /// @param start, length of the part among all; `bytes` may go on after it
    ByteBuffer strip(ByteBuffer bytes, int start, int length) {
        List<ByteBuffer> kept = new ArrayList<>();
        int from = 0;
        for (int position : positions) {
            int to = Math.clamp(position - start, 0, length);
            if (to > from) {
                kept.add(bytes.slice(bytes.position() + from, to - from));
            }
            from = Math.clamp(position + BatchHeader.HEADER_BYTES - start, 0, length);
        }
        kept.add(bytes.slice(bytes.position() + from, length - from));
        return Batches.joined(kept);
    }
}
