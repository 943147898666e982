// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.shard;

import io.varve.broker.log.HotLease;
import io.varve.broker.log.HotRange;
import io.varve.broker.log.ShardLog;
import io.varve.manifest.PartitionId;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.batch.CorruptBatchException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Reads a partition's batches from the shard's log for the archiver, and no more of each row than
/// is asked for. Thread-safe.
final class RowReads {
    /// Smaller batches are read with the whole row: a read for each of many would cost more.
    private static final int SMALL_BATCH_BYTES = 4 << 10;

    private final ShardLog log;

    RowReads(ShardLog log) {
        this.log = log;
    }

    /// Whole batches in the parts in which they are held; arguments as those of
    /// [io.varve.archiver.ShardSource#readHotParts].
    List<ByteBuffer> parts(
            PartitionId partition, long offset, long endOffset, int maxBytes, ByteBuffer room)
            throws IOException {
        List<ByteBuffer> parts = new ArrayList<>();
        int left = maxBytes;
        for (HotRange row : log.rows(partition, offset, maxBytes)) {
            boolean whole =
                    row.baseOffset() >= offset
                            && row.endOffset() <= endOffset
                            && row.length() <= left;
            Optional<HotLease> lease = whole || parts.isEmpty() ? log.lease(row) : Optional.empty();
            if (lease.isEmpty()) {
                break;
            }
            try (HotLease held = lease.get()) {
                ByteBuffer part =
                        whole ? held.bytes(room) : part(held, offset, endOffset, maxBytes, room);
                if (part.hasRemaining()) {
                    parts.add(part);
                }
                left -= part.remaining();
            }
            if (!whole) {
                break;
            }
        }
        return parts;
    }

    private ByteBuffer part(
            HotLease row, long offset, long endOffset, int maxBytes, ByteBuffer room)
            throws IOException {
        Optional<FileChannel> file = row.channel();
        if (row.cached().isEmpty() && file.isPresent()) {
            Optional<HotRange> asked =
                    rangeOf(file.get(), row.range(), offset, endOffset, maxBytes);
            Optional<HotLease> lease = asked.isEmpty() ? Optional.empty() : log.lease(asked.get());
            if (lease.isPresent()) {
                try (HotLease part = lease.get()) {
                    return part.bytes(room);
                }
            }
        }
        return Batches.between(row.bytes(room), offset, endOffset, maxBytes);
    }

    /// Where in a row of large batches those are that are asked for; empty when it is to be read
    /// whole.
    private static Optional<HotRange> rangeOf(
            FileChannel file, HotRange row, long offset, long endOffset, int maxBytes)
            throws IOException {
        ByteBuffer header = ByteBuffer.allocate(BatchHeader.HEADER_BYTES);
        long baseOffset = 0;
        long next = row.baseOffset();
        int start = -1;
        int at = 0;
        while (at < row.length()) {
            header.clear();
            read(file, row, at, header);
            long bytes = sizeAt(header, 0);
            if (bytes < SMALL_BATCH_BYTES || bytes > row.length() - at) {
                return Optional.empty();
            }
            long batchEnd = Batches.endOffsetAt(header, 0);
            if (batchEnd > endOffset || (start >= 0 && at + bytes - start > maxBytes)) {
                break;
            }
            if (start < 0 && batchEnd > offset) {
                start = at;
                baseOffset = next;
            }
            next = batchEnd;
            at += (int) bytes;
        }
        return start < 0
                ? Optional.empty()
                : Optional.of(
                        new HotRange(
                                baseOffset,
                                next,
                                row.maxTimestampMs(),
                                row.file(),
                                row.position() + start,
                                at - start));
    }

    /// 0 for what is no batch: reading the row names the damage.
    private static long sizeAt(ByteBuffer bytes, int at) {
        try {
            return Batches.sizeAt(bytes, at);
        } catch (CorruptBatchException e) {
            return 0;
        }
    }

    /// Of the first row only; arguments as those of [io.varve.archiver.ShardSource#readHotHeaders].
    ByteBuffer headers(
            PartitionId partition, long offset, long endOffset, int maxBytes, ByteBuffer room)
            throws IOException {
        Optional<HotRange> row = log.row(partition, offset);
        Optional<HotLease> lease = row.isEmpty() ? Optional.empty() : log.lease(row.get());
        if (lease.isEmpty()) {
            return ByteBuffer.allocate(0);
        }
        try (HotLease held = lease.get()) {
            return Batches.between(headers(held, room), offset, endOffset, maxBytes);
        }
    }

    /// Of large batches only the headers are read.
    private static ByteBuffer headers(HotLease row, ByteBuffer room) throws IOException {
        Optional<ByteBuffer> inMemory = row.cached();
        Optional<FileChannel> file = row.channel();
        if (inMemory.isPresent() || file.isEmpty()) {
            return inMemory.isPresent() ? inMemory.get() : row.bytes();
        }
        int length = row.range().length();
        ByteBuffer batches =
                room.remaining() < length
                        ? ByteBuffer.allocate(length)
                        : room.slice(room.position(), length);
        long at = 0;
        while (at < length) {
            read(file.get(), row.range(), batches, (int) at, BatchHeader.HEADER_BYTES);
            long bytes = sizeAt(batches, (int) at);
            if (bytes == 0 || (bytes < SMALL_BATCH_BYTES && at == 0)) {
                return row.bytes();
            }
            if (bytes < SMALL_BATCH_BYTES) {
                read(file.get(), row.range(), batches, (int) at, (int) bytes);
            }
            at += bytes;
        }
        return at == length ? batches : row.bytes();
    }

    /// Reads a part of a row into its place, at most to the row's end.
    private static void read(FileChannel file, HotRange row, ByteBuffer batches, int at, int bytes)
            throws IOException {
        read(file, row, at, batches.slice(at, Math.min(bytes, batches.limit() - at)));
    }

    private static void read(FileChannel file, HotRange row, int at, ByteBuffer part)
            throws IOException {
        long position = row.position() + at;
        while (part.hasRemaining()) {
            int count = file.read(part, position);
            if (count < 0) {
                throw new EOFException("log file ends within a row: row=" + row);
            }
            position += count;
        }
    }
}
