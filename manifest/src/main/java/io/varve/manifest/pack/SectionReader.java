// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.pack;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.batch.CorruptBatchException;
import io.varve.manifest.pack.PackSection.SparsePoint;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Predicate;

/// Reads the batches of one section of a pack, in order and with every check: the sum of each
/// chunk, the sum of each batch, and that no offset is missing or there twice.
/// [Batches#checkedRecords] gives the records of a batch.
///
/// Memory holds one read, two more chunks and one batch. Damage is a [CorruptObjectException] that
/// names the object. A read that the store failed may be repeated. Owner: the caller's thread.
public final class SectionReader {
    /// About so much is read in one request.
    public static final int READ_BYTES = 4 << 20;

    private final Chunks chunks;
    private final String key;
    private final PackSection section;
    private final Range range;
    private final int readBytes;

    /// No wanted batch lies behind this position of the section.
    private final long endPosition;

    /// The next byte of the section to read.
    private long position;

    /// The beginning of a batch in which the last read ended.
    private ByteBuffer carried = ByteBuffer.allocate(0);

    private long nextOffset;
    private boolean hasBegun;

    /// The batches that hold an offset of `[fromOffset, endOffset)`.
    ///
    /// @param compacted offsets may be missing
    public record Range(long fromOffset, long endOffset, boolean compacted) {}

    /// Gives chunks `[first, end)` of the section, each checked.
    @FunctionalInterface
    private interface Chunks {
        ByteBuffer read(int first, int end) throws ObjectStoreException;
    }

    private SectionReader(
            Chunks chunks, String key, PackSection section, Range range, int readBytes) {
        this.chunks = chunks;
        this.key = section.objectKey(key);
        this.section = section;
        this.range = range;
        this.readBytes = readBytes;
        this.nextOffset = range.fromOffset();
        if (section.hasRecords() && range.fromOffset() < range.endOffset()) {
            this.position = section.pointForOffset(range.fromOffset()).position();
            this.endPosition =
                    section.sparseIndex().stream()
                            .filter(point -> point.offset() >= range.endOffset())
                            .mapToLong(SparsePoint::position)
                            .findFirst()
                            .orElse(section.length());
        } else {
            this.endPosition = 0;
        }
    }

    /// Reads from a store, [#READ_BYTES] at a time.
    public static SectionReader of(
            ObjectStore store, String key, PackSection section, Range range) {
        return of(store, key, section, range, READ_BYTES);
    }

    /// Reads from a store, about `readBytes` at a time.
    public static SectionReader of(
            ObjectStore store, String key, PackSection section, Range range, int readBytes) {
        return new SectionReader(
                (first, end) -> PackReader.readChunks(store, key, section, first, end),
                key,
                section,
                range,
                readBytes);
    }

    /// Reads a section that the caller has fetched.
    ///
    /// @param fetched all bytes of the section, unchecked
    public static SectionReader of(
            ByteBuffer fetched, String key, PackSection section, Range range) {
        Chunks chunks =
                (first, end) -> {
                    int from = first * section.chunkBytes();
                    int to = (end - 1) * section.chunkBytes() + section.chunkLength(end - 1);
                    ByteBuffer bytes = fetched.slice(fetched.position() + from, to - from);
                    PackReader.checkChunks(key, section, first, end, bytes);
                    return bytes;
                };
        return new SectionReader(chunks, key, section, range, Integer.MAX_VALUE);
    }

    public PackSection section() {
        return section;
    }

    public boolean hasNext() {
        return position < endPosition;
    }

    /// The next whole batches, in one request. Empty when a batch is larger than what was read.
    public ByteBuffer next() throws ObjectStoreException {
        int first = section.chunkAt(position);
        // A small rest is not worth a request of its own.
        boolean isLast = endPosition - position <= (long) readBytes + section.chunkBytes();
        int end = section.chunkAt((isLast ? endPosition : position + readBytes) - 1) + 1;
        ByteBuffer read = chunks.read(first, end);
        long to = Math.min(endPosition, (long) end * section.chunkBytes());
        int skipped = (int) (position - (long) first * section.chunkBytes());
        ByteBuffer more = read.slice(read.position() + skipped, Math.toIntExact(to - position));
        ByteBuffer bytes = carried.hasRemaining() ? Batches.joined(List.of(carried, more)) : more;
        position = to;
        try {
            ByteBuffer whole = Batches.whole(bytes);
            carried = bytes.slice(whole.limit(), bytes.limit() - whole.limit());
            if (!hasNext() && carried.hasRemaining()) {
                throw new CorruptObjectException(
                        "section ends within a batch: object="
                                + key
                                + ", bytes="
                                + carried.remaining());
            }
            return wanted(whole);
        } catch (CorruptBatchException e) {
            throw damagedBatch(e);
        }
    }

    /// Gives all further batches to `sink`, which returns false to stop. The buffer behind a batch
    /// is not used again.
    ///
    /// @return false when the sink stopped
    public boolean forEach(Predicate<BatchHeader> sink) throws ObjectStoreException {
        while (hasNext()) {
            ByteBuffer batches = next();
            try {
                for (BatchHeader batch : Batches.in(batches)) {
                    if (!sink.test(batch)) {
                        return false;
                    }
                }
            } catch (CorruptBatchException e) {
                throw damagedBatch(e); // the sink cannot read its records
            }
        }
        return true;
    }

    private ByteBuffer wanted(ByteBuffer whole) {
        int from = 0;
        int to = 0;
        for (BatchHeader batch : Batches.in(whole)) {
            if (batch.baseOffset() >= range.endOffset()) {
                position = endPosition;
                break;
            }
            to = batch.position() + batch.sizeInBytes();
            if (!hasBegun && batch.endOffset() <= nextOffset) {
                from = to;
            } else {
                check(batch);
            }
        }
        return whole.slice(from, to - from);
    }

    private void check(BatchHeader batch) {
        batch.verify();
        boolean isMissing = batch.baseOffset() > nextOffset && !range.compacted();
        if (isMissing || (hasBegun && batch.baseOffset() < nextOffset)) {
            throw new CorruptObjectException(
                    (isMissing ? "records are missing: topic=" : "records are there twice: topic=")
                            + section.topicName()
                            + ", partition="
                            + section.partition().partition()
                            + ", baseOffset="
                            + Math.min(nextOffset, batch.baseOffset())
                            + ", endOffset="
                            + Math.max(nextOffset, batch.baseOffset())
                            + ", at="
                            + key);
        }
        hasBegun = true;
        nextOffset = batch.endOffset();
    }

    private CorruptObjectException damagedBatch(CorruptBatchException e) {
        return new CorruptObjectException(
                "damaged batch: object=" + key + ", " + e.getMessage(), e);
    }
}
