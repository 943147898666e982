// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.pack;

import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.state.AbortedTxn;
import java.util.Arrays;
import java.util.List;

/// An upper bound of the size of a segment object while its section is written. The index can be
/// larger than the records: a batch of 70 bytes from a new producer adds 67 bytes to it.
///
/// Owner: the section's builder.
final class SectionSize {
    /// An index is read and cached whole, and takes several times its size on the heap.
    static final long INDEX_BYTES_MAX = 8 << 20;

    /// Magic, trailer, names and fixed fields, and an empty batch that may end the section.
    private static final int FIXED_BYTES = 1 << 10;

    /// Encryption adds less than this part of an object.
    private static final int ENCRYPTION_PARTS = 1 << 10;

    // The sizes of the index's rows: docs/formats/pack-v1.md.
    private static final int PRODUCER_BYTES = 35;
    private static final int PRODUCER_BATCH_BYTES = 32;
    static final int ABORTED_BYTES = 32;
    private static final int EPOCH_BYTES = 12;
    private static final int SPARSE_POINT_BYTES = 24;

    /// The most that one batch adds to the index, apart from chunk sums and aborted transactions.
    private static final int BATCH_BYTES_MAX =
            PRODUCER_BYTES + PRODUCER_BATCH_BYTES + EPOCH_BYTES + SPARSE_POINT_BYTES;

    private final int chunkBytes;

    /// First offsets of the aborted transactions that end in the section or behind it, ascending.
    private final long[] abortedStarts;

    SectionSize(long baseOffset, List<AbortedTxn> aborted, int chunkBytes) {
        this.chunkBytes = chunkBytes;
        this.abortedStarts =
                aborted.stream()
                        .filter(txn -> txn.markerOffset() >= baseOffset)
                        .mapToLong(AbortedTxn::firstOffset)
                        .sorted()
                        .toArray();
    }

    /// Index bytes of so many rows.
    static long ofRows(int producers, long producerBatches, int epochs, int sparsePoints) {
        return (long) producers * PRODUCER_BYTES
                + producerBatches * PRODUCER_BATCH_BYTES
                + (long) epochs * EPOCH_BYTES
                + (long) sparsePoints * SPARSE_POINT_BYTES;
    }

    /// Whether a whole section certainly fits.
    ///
    /// @param rowBytes with those of its aborted transactions
    boolean fits(long recordBytes, long rowBytes, long objectBytesMax) {
        long index = rowBytes + Math.ceilDiv(recordBytes, chunkBytes) * Integer.BYTES;
        return index <= INDEX_BYTES_MAX && recordBytes + index <= roomIn(objectBytesMax);
    }

    private static long roomIn(long objectBytesMax) {
        return objectBytesMax - objectBytesMax / ENCRYPTION_PARTS - FIXED_BYTES;
    }

    /// How many bytes of leading batches certainly fit.
    ///
    /// @param recordBytes, rowBytes of the section so far; see [#ofRows]
    int fitting(
            Iterable<BatchHeader> batches, long recordBytes, long rowBytes, long objectBytesMax) {
        long bytesMax = roomIn(objectBytesMax);
        long rows = rowBytes;
        int fitting = 0;
        for (BatchHeader batch : batches) {
            long records = recordBytes + fitting + batch.sizeInBytes();
            rows += BATCH_BYTES_MAX;
            long index =
                    rows
                            + Math.ceilDiv(records, chunkBytes) * Integer.BYTES
                            + (long) abortedBelow(batch.endOffset()) * ABORTED_BYTES;
            boolean isFirst = recordBytes + fitting == 0;
            if (!isFirst && (records + index > bytesMax || index > INDEX_BYTES_MAX)) {
                break;
            }
            fitting += batch.sizeInBytes();
        }
        return fitting;
    }

    /// No two transactions begin at the same offset.
    private int abortedBelow(long endOffset) {
        int at = Arrays.binarySearch(abortedStarts, endOffset);
        return at < 0 ? -at - 1 : at;
    }
}
