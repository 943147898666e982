// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.read;

import io.varve.broker.log.HotLease;
import io.varve.broker.log.HotRange;
import io.varve.broker.network.OutgoingRecords;
import io.varve.broker.network.UnsentMemory;
import io.varve.broker.state.PartitionView;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Batches of one partition on local disk on their way to a client: what is large of a row as a
/// slice of its file, the rest as buffers. Only a row that is cut, or that may have gaps of a link,
/// is looked into.
///
/// Slices are sent by the kernel, also where the log still has them in memory: it has their pages
/// too, and sends 128 KiB for a quarter of the processor time that a copy takes. Owner: one thread;
/// one read.
final class HotBatches {
    /// Below this size rows are gathered: a system call for each costs more than the copy.
    static final int SLICE_BYTES_MIN = 16 << 10;

    /// More of them go out as several parts.
    private static final int GATHERED_ROWS_MAX = 64;

    private final PartitionView partition;
    private final long offset;
    private final long visibleEnd;
    private final boolean oneBatchAtLeast;
    private final List<OutgoingRecords.Part> parts = new ArrayList<>();

    /// Of the rows that are sent from their files.
    private final List<HotLease> leases = new ArrayList<>();

    private final List<ByteBuffer> gathered = new ArrayList<>();
    private long gatheredFrom;
    private int gatheredBytes;

    /// Of those that are in a part.
    private int endedBytes;

    private long firstOffset = -1;
    private long endOffset = -1;
    private long gapEnd = -1;
    private final int bytesMax;
    private int bytesLeft;

    private HotBatches(
            PartitionView partition,
            long offset,
            long visibleEnd,
            int maxBytes,
            boolean oneBatchAtLeast) {
        this.partition = partition;
        this.offset = offset;
        this.visibleEnd = visibleEnd;
        this.bytesMax = maxBytes;
        this.bytesLeft = maxBytes;
        this.oneBatchAtLeast = oneBatchAtLeast;
    }

    /// Whole batches from an offset on.
    ///
    /// @return empty when local disk does not hold the offset any more
    static Optional<HotBatches> read(
            PartitionView partition,
            long offset,
            long visibleEnd,
            int maxBytes,
            boolean oneBatchAtLeast)
            throws IOException {
        HotBatches batches =
                new HotBatches(partition, offset, visibleEnd, maxBytes, oneBatchAtLeast);
        try {
            return batches.take() ? Optional.of(batches) : Optional.empty();
        } catch (IOException | RuntimeException | Error e) {
            batches.leases.forEach(HotLease::close);
            throw e;
        }
    }

    /// @return whether the first row was there
    private boolean take() throws IOException {
        boolean found = false;
        boolean goesOn = true;
        for (HotRange row : partition.rows(offset, bytesMax)) {
            Optional<HotLease> lease = goesOn ? partition.lease(row) : Optional.empty();
            if (lease.isEmpty()) {
                break; // freed meanwhile, or enough
            }
            found = true;
            try {
                goesOn = take(row, lease.get()) && gatheredBytes < PartitionReader.HEAP_BYTES_MAX;
            } finally {
                if (leases.isEmpty() || !leases.getLast().equals(lease.get())) {
                    lease.get().close();
                }
            }
        }
        endGathering();
        return found;
    }

    /// @return whether the row was taken to its end
    private boolean take(HotRange row, HotLease lease) throws IOException {
        boolean isWhole =
                row.baseOffset() >= offset
                        && row.endOffset() <= visibleEnd
                        && row.length() <= bytesLeft;
        if (isWhole && row.baseOffset() >= partition.gapsEnd()) {
            took(lease, 0, row.length(), row.baseOffset(), row.endOffset(), null);
            return true;
        }
        return row.baseOffset() < visibleEnd && (isWhole || !isWellFilled()) && takePart(lease);
    }

    /// A cut row is read to be cut: not worth it for the rest of a budget.
    private boolean isWellFilled() {
        return !isEmpty() && bytesLeft < bytesMax / 2;
    }

    /// @param bytes of the row, if it was read
    private void took(
            HotLease row, int start, int length, long from, long to, @Nullable ByteBuffer bytes)
            throws IOException {
        Optional<FileChannel> file = length < SLICE_BYTES_MIN ? Optional.empty() : row.channel();
        if (file.isPresent()) {
            endGathering();
            long position = row.range().position() + start;
            parts.add(new OutgoingRecords.FilePart(file.get(), position, length));
            if (leases.isEmpty() || !leases.getLast().equals(row)) {
                leases.add(row);
            }
        } else {
            if (gathered.isEmpty()) {
                gatheredFrom = from;
            }
            gatheredBytes += length;
            gathered.add((bytes == null ? row.bytes() : bytes).slice(start, length));
        }
        if (isEmpty()) {
            firstOffset = from;
        }
        endOffset = to;
        bytesLeft -= length;
        if (gathered.size() == GATHERED_ROWS_MAX) {
            endGathering();
        }
    }

    /// Without the leases of its rows: many of them would take more memory than the bytes.
    private void endGathering() {
        if (!gathered.isEmpty()) {
            long from = gatheredFrom;
            long to = endOffset;
            int length = gatheredBytes - endedBytes;
            endedBytes = gatheredBytes;
            PartitionView view = partition;
            parts.add(
                    new OutgoingRecords.BufferPart(
                            List.copyOf(gathered), length, () -> again(view, from, to, length)));
            gathered.clear();
        }
    }

    /// In several reads where one of them would leave out a row that it has to cut.
    private static CompletableFuture<ByteBuffer> again(
            PartitionView partition, long from, long to, int length) {
        ByteBuffer all = ByteBuffer.allocate(length);
        try {
            for (long next = from; next < to; ) {
                Optional<HotBatches> batches =
                        read(partition, next, to, all.remaining(), true)
                                .filter(found -> !found.isEmpty() || found.gapEnd() >= 0);
                if (batches.isEmpty()) {
                    throw new IOException(
                            "rows were freed before their client took them: partition="
                                    + partition.id()
                                    + ", offset="
                                    + next);
                }
                if (batches.get().isEmpty()) {
                    next = batches.get().gapEnd();
                    continue;
                }
                all.put(
                        BatchReads.inMemory(batches.get().records(new UnsentMemory(length)))
                                .join());
                next = batches.get().endOffset();
            }
            return CompletableFuture.completedFuture(all.flip());
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /// @return whether the row was taken to its end
    private boolean takePart(HotLease row) throws IOException {
        ByteBuffer bytes = row.bytes();
        int from = -1;
        int to = -1;
        long end = -1;
        long first = -1;
        int wantedMax = bytesLeft;
        boolean all = true;
        for (BatchHeader batch : Batches.in(bytes)) {
            if (batch.endOffset() <= offset) {
                continue;
            }
            if (batch.isGap() && batch.baseOffset() < visibleEnd) {
                if (from >= 0) {
                    took(row, from, to - from, first, end, bytes);
                    from = -1;
                }
                gapEnd = batch.endOffset();
                continue;
            }
            boolean firstOfAll = isEmpty() && from < 0;
            boolean fits = batch.sizeInBytes() <= wantedMax || (firstOfAll && oneBatchAtLeast);
            if (batch.baseOffset() >= visibleEnd || !fits) {
                all = false;
                break;
            }
            if (from < 0) {
                from = batch.position();
                first = batch.baseOffset();
            }
            to = batch.position() + batch.sizeInBytes();
            end = batch.endOffset();
            wantedMax -= batch.sizeInBytes();
        }
        if (from >= 0) {
            took(row, from, to - from, first, end, bytes);
        }
        return all;
    }

    /// Whether none fits or may be seen.
    boolean isEmpty() {
        return endOffset < 0;
    }

    /// End of the last gap that was passed over; negative without one.
    long gapEnd() {
        return gapEnd;
    }

    long firstOffset() {
        return firstOffset;
    }

    /// End of the last batch, exclusive.
    long endOffset() {
        return endOffset;
    }

    /// The batches, for whoever sends or releases them; once.
    ///
    /// @param unsent for buffers that the client has not taken
    OutgoingRecords records(UnsentMemory unsent) {
        List<HotLease> held = leases;
        return new OutgoingRecords(parts, () -> held.forEach(HotLease::close), unsent);
    }
}
