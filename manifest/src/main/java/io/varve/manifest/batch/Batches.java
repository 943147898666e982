// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.batch;

import io.varve.manifest.codec.Crc32c;
import io.varve.manifest.state.BatchFacts;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/// Record batches that follow one another in a buffer, from its position to its limit. Reads
/// headers only and copies nothing, except where Kafka's classes decode records. The buffers'
/// positions and limits are left alone.
public final class Batches {
    /// From this size on, joining checksums costs less than summing the bytes.
    private static final int LARGE_BYTES = 8 << 10;

    /// The most offsets that one batch can span.
    public static final int OFFSETS_MAX = Integer.MAX_VALUE;

    private Batches() {}

    /// A transaction marker.
    record Marker(BatchFacts.Kind kind, int coordinatorEpoch) {}

    /// Every batch from the buffer's position to its limit. Iterating throws
    /// [CorruptBatchException] at the first bytes that are no whole batch, a torn one at the end
    /// included (see [#whole] for ranges that may end in a batch).
    public static Iterable<BatchHeader> in(ByteBuffer buffer) {
        return () -> new HeaderIterator(buffer);
    }

    /// The part of the buffer that holds whole batches only: a ranged read may end within one. Not
    /// a copy.
    ///
    /// @return a view from the buffer's position to behind the last whole batch; empty when there
    ///   is none
    /// @throws CorruptBatchException when the bytes are no batches, so that more bytes would not
    ///   help
    public static ByteBuffer whole(ByteBuffer buffer) {
        int at = buffer.position();
        while (buffer.limit() - at >= BatchHeader.HEADER_BYTES
                && sizeAt(buffer, at) <= buffer.limit() - at) {
            at += BatchHeader.at(buffer, at).sizeInBytes();
        }
        return buffer.slice(buffer.position(), at - buffer.position());
    }

    /// The bytes of several buffers in one; a copy only when there are several.
    public static ByteBuffer joined(List<ByteBuffer> parts) {
        if (parts.size() == 1) {
            return parts.getFirst().slice();
        }
        ByteBuffer joined =
                ByteBuffer.allocate(parts.stream().mapToInt(ByteBuffer::remaining).sum());
        parts.forEach(part -> joined.put(part.duplicate()));
        return joined.flip();
    }

    /// Length of the batch that starts at `position`, of which at least the header must be there
    /// (the rest need not be).
    ///
    /// @throws CorruptBatchException when magic or length cannot be those of a batch
    public static long sizeAt(ByteBuffer buffer, int position) {
        if (buffer.limit() - position < BatchHeader.HEADER_BYTES) {
            throw new CorruptBatchException(
                    "batch header cut short: position="
                            + position
                            + ", bytes="
                            + (buffer.limit() - position));
        }
        int length = buffer.getInt(position + BatchHeader.LENGTH_AT);
        byte magic = buffer.get(position + BatchHeader.MAGIC_AT);
        if (magic != BatchHeader.MAGIC
                || length < BatchHeader.HEADER_BYTES - BatchHeader.LOG_OVERHEAD_BYTES) {
            throw new CorruptBatchException(
                    "no batch here: position="
                            + position
                            + ", magic="
                            + magic
                            + ", length="
                            + length);
        }
        return (long) length + BatchHeader.LOG_OVERHEAD_BYTES;
    }

    /// CRC32C of a buffer of batches that were verified: of large ones it follows from their own
    /// checksums, without reading the records. Damage since then makes it wrong, which whoever
    /// reads the bytes notices.
    public static int crcOfVerified(ByteBuffer buffer) {
        if (!beginsWithLargeBatch(buffer)) {
            return Crc32c.of(buffer);
        }
        int crc = 0;
        try {
            for (BatchHeader batch : in(buffer)) {
                int bytes = batch.sizeInBytes();
                int own = bytes < LARGE_BYTES ? Crc32c.of(batch.bytes()) : batch.claimedCrcOfAll();
                crc = Crc32c.joined(crc, own, bytes);
            }
            return crc;
        } catch (CorruptBatchException e) {
            return Crc32c.of(buffer); // something else than batches
        }
    }

    private static boolean beginsWithLargeBatch(ByteBuffer buffer) {
        int at = buffer.position();
        return buffer.remaining() >= LARGE_BYTES
                && buffer.get(at + BatchHeader.MAGIC_AT) == BatchHeader.MAGIC
                && buffer.getInt(at + BatchHeader.LENGTH_AT) >= LARGE_BYTES;
    }

    /// First offset behind the batch that starts at `position`, of which only the header must be
    /// there.
    public static long endOffsetAt(ByteBuffer buffer, int position) {
        return buffer.getLong(position)
                + buffer.getInt(position + BatchHeader.LAST_OFFSET_DELTA_AT)
                + 1;
    }

    /// The first batch that ends behind `offset`: it holds the offset, or the offset lies in a hole
    /// in front of it.
    public static Optional<BatchHeader> find(ByteBuffer buffer, long offset) {
        for (BatchHeader batch : in(buffer)) {
            if (batch.lastOffset() >= offset) {
                return Optional.of(batch);
            }
        }
        return Optional.empty();
    }

    /// The batches from the one that holds `offset` on, without those that end behind `endOffset`,
    /// at most `maxBytes` but at least one. Not a copy.
    public static ByteBuffer between(ByteBuffer buffer, long offset, long endOffset, int maxBytes) {
        int start = buffer.limit();
        int end = buffer.position();
        for (BatchHeader batch : in(buffer)) {
            if (batch.endOffset() <= offset) {
                continue;
            }
            int batchEnd = batch.position() + batch.sizeInBytes();
            if (batch.endOffset() > endOffset || (end > start && batchEnd - start > maxBytes)) {
                break;
            }
            start = Math.min(start, batch.position());
            end = batchEnd;
        }
        return start < end ? buffer.slice(start, end - start) : ByteBuffer.allocate(0);
    }

    /// The same bytes as Kafka's own class, which decodes records (and decompresses). Not a copy.
    /// For tools and coordinators; Kafka's exceptions come out of its iterators, so verify the
    /// batches first.
    public static MemoryRecords records(ByteBuffer buffer) {
        return MemoryRecords.readableRecords(buffer.slice());
    }

    /// Makes sure that a producer's batch may be given to [#records]. The broker stores most
    /// compressed batches unread, and Kafka's iterators trust the sizes in them.
    ///
    /// @throws CorruptBatchException the batch does not hold the records that it claims
    public static void verifyRecords(BatchHeader batch) {
        if (batch.compressionId() == 0) {
            return; // read when it was written
        }
        try (RecordCursor cursor = new RecordCursor(batch)) {
            while (cursor.next()) {
                // each step checks a record
            }
        } catch (ApiException e) {
            throw new CorruptBatchException(
                    "records cannot be read: baseOffset="
                            + batch.baseOffset()
                            + ", cause="
                            + e.getMessage(),
                    e);
        }
    }

    /// The records of a batch whose checksum was verified.
    ///
    /// @throws CorruptBatchException the batch does not hold the records that it claims
    public static Iterable<Record> checkedRecords(BatchHeader batch) {
        verifyRecords(batch);
        return records(batch.bytes()).records();
    }

    /// A batch without records over the offsets `[baseOffset, endOffset)`: tells a reader how far
    /// it got where compaction left nothing.
    public static ByteBuffer empty(long baseOffset, long endOffset, int leaderEpoch) {
        return empty(baseOffset, endOffset, leaderEpoch, RecordBatch.NO_SEQUENCE);
    }

    /// An [#empty] batch over offsets that the source of a link does not have. It keeps the offsets
    /// of logs and packs dense, so that a real hole is still noticed. Fetches leave it out.
    public static ByteBuffer gap(long baseOffset, long endOffset, int leaderEpoch) {
        return empty(baseOffset, endOffset, leaderEpoch, BatchHeader.GAP_SEQUENCE);
    }

    private static ByteBuffer empty(
            long baseOffset, long endOffset, int leaderEpoch, int sequence) {
        ByteBuffer batch = ByteBuffer.allocate(BatchHeader.HEADER_BYTES);
        DefaultRecordBatch.writeEmptyHeader(
                batch,
                BatchHeader.MAGIC,
                RecordBatch.NO_PRODUCER_ID,
                RecordBatch.NO_PRODUCER_EPOCH,
                sequence,
                baseOffset,
                endOffset - 1,
                leaderEpoch,
                TimestampType.CREATE_TIME,
                RecordBatch.NO_TIMESTAMP,
                false,
                false);
        return batch.flip();
    }

    /// @return empty for a control batch without a record or of another type
    static Optional<Marker> markerOf(BatchHeader batch) {
        try {
            Iterator<Record> records = records(batch.bytes()).records().iterator();
            if (!records.hasNext()) {
                return Optional.empty();
            }
            Record record = records.next();
            ControlRecordType type = ControlRecordType.parse(record.key());
            if (type != ControlRecordType.COMMIT && type != ControlRecordType.ABORT) {
                return Optional.empty();
            }
            EndTransactionMarker marker = EndTransactionMarker.deserialize(record);
            BatchFacts.Kind kind =
                    marker.controlType() == ControlRecordType.COMMIT
                            ? BatchFacts.Kind.COMMIT_MARKER
                            : BatchFacts.Kind.ABORT_MARKER;
            return Optional.of(new Marker(kind, marker.coordinatorEpoch()));
        } catch (CorruptBatchException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new CorruptBatchException(
                    "control batch is no transaction marker: baseOffset=" + batch.baseOffset(), e);
        }
    }

    private static final class HeaderIterator implements Iterator<BatchHeader> {
        private final ByteBuffer buffer;
        private int at;

        HeaderIterator(ByteBuffer buffer) {
            this.buffer = buffer;
            this.at = buffer.position();
        }

        @Override
        public boolean hasNext() {
            return at < buffer.limit();
        }

        @Override
        public BatchHeader next() {
            if (!hasNext()) {
                throw new NoSuchElementException("no batch left: position=" + at);
            }
            BatchHeader batch = BatchHeader.at(buffer, at);
            at += batch.sizeInBytes();
            return batch;
        }
    }
}
