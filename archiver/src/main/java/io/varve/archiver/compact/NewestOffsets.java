// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver.compact;

import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.batch.CorruptBatchException;
import io.varve.manifest.state.AbortedTxn;
import java.nio.ByteBuffer;
import java.security.DigestException;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.BufferSupplier;
import org.apache.kafka.common.utils.CloseableIterator;
import org.apache.kafka.storage.internals.log.SkimpyOffsetMap;

/// The newest offset of each key in a run of batches: 24 bytes a key, of which only a hash is kept.
/// Batches are added in order until no more fit; then those that did are compacted, and the next
/// pass begins behind them. Owner: the caller's thread.
public final class NewestOffsets {
    /// Share of the map that is used: look-ups in a fuller one are slow.
    private static final double LOAD_MAX = 0.9;

    private static final int KEY_BYTES = 24;
    private static final int KEYS_MIN = 1_000;

    private final Transactions transactions = new Transactions();
    private final BufferSupplier decompression = BufferSupplier.create();
    private SkimpyOffsetMap offsets;
    private long endOffset;

    /// @param startOffset the first batch begins here or behind
    /// @param records at most so many come
    /// @param bytesMax memory for keys. Only a single batch with more of them gets more
    public NewestOffsets(long startOffset, long records, int bytesMax) {
        this.endOffset = startOffset;
        this.offsets = map(bytesFor(records, bytesMax));
    }

    /// The memory that one for so many records takes.
    public static long bytesFor(long records, int bytesMax) {
        return Math.min(bytesMax, bytesFor(records));
    }

    private static long bytesFor(long records) {
        long slots = (long) (Math.max(KEYS_MIN, records) / LOAD_MAX) + 1;
        return slots * KEY_BYTES;
    }

    private static SkimpyOffsetMap map(long bytes) {
        try {
            return new SkimpyOffsetMap(Math.toIntExact(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JDK lacks a hash that every JDK has", e);
        }
    }

    /// Batches of another segment follow.
    ///
    /// @param aborted all aborted transactions that touch it
    public void enter(List<AbortedTxn> aborted) {
        transactions.enter(aborted);
    }

    /// Takes in the keys of the next batch. Those of aborted transactions do not count.
    ///
    /// @return false when they do not fit: this batch and all behind it wait for the next pass
    /// @throws CorruptBatchException its records cannot be read
    public boolean add(BatchHeader batch) {
        return add(batch, true);
    }

    /// @param counts false for a batch that readers do not get
    public boolean add(BatchHeader batch, boolean counts) {
        Batches.verifyRecords(batch);
        if (!hasRoomFor(batch.recordCount())) {
            return false;
        }
        MutableRecordBatch records = Batches.records(batch.bytes()).batches().iterator().next();
        if (!transactions.isDone(records) && !batch.isControl() && counts) {
            try (CloseableIterator<Record> each = records.streamingIterator(decompression)) {
                while (each.hasNext()) {
                    Record record = each.next();
                    if (record.hasKey()) {
                        put(record.key(), record.offset());
                    }
                }
            }
        }
        endOffset = batch.endOffset();
        return true;
    }

    private boolean hasRoomFor(int records) {
        if (offsets.size() + records <= offsets.slots() * LOAD_MAX) {
            return true;
        }
        if (offsets.size() > 0) {
            return false;
        }
        offsets = map(bytesFor(records)); // no more than the batch itself takes
        return true;
    }

    private void put(ByteBuffer key, long offset) {
        try {
            offsets.put(key, offset);
        } catch (DigestException e) {
            throw new IllegalStateException("key cannot be hashed: offset=" + offset, e);
        }
    }

    /// Offsets up to this one are known to hold nothing more.
    public void passTo(long offset) {
        endOffset = offset;
    }

    /// Everything below is known: the end of the last batch that was added.
    public long endOffset() {
        return endOffset;
    }

    /// Whether no later record of the same key was added.
    boolean isNewest(ByteBuffer key, long offset) {
        try {
            return offset >= offsets.get(key);
        } catch (DigestException e) {
            throw new IllegalStateException("key cannot be hashed: offset=" + offset, e);
        }
    }
}
