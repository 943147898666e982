// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.shard;

import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.batch.CorruptBatchException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.RecordBatch;

/// The whole batches in the answer to a fetch, in the format that Varve stores. Batches of Kafka's
/// formats 0 and 1 are rewritten with the same offsets, keys, values, timestamps and codec.
record FetchedBatches(List<BatchHeader> batches) {
    private static final int LENGTH_AT = 8;
    private static final int LENGTH_END = 12;
    private static final int MAGIC_AT = 16;

    /// @throws CorruptBatchException the bytes are no batches
    static FetchedBatches of(ByteBuffer fetched) {
        ByteBuffer bytes =
                fetched.isReadOnly()
                        ? ByteBuffer.allocate(fetched.remaining()).put(fetched.duplicate()).flip()
                        : fetched.slice();
        List<BatchHeader> batches = new ArrayList<>();
        int at = 0;
        while (bytes.limit() - at > MAGIC_AT) {
            int length = bytes.getInt(at + LENGTH_AT);
            if (length > bytes.limit() - at - LENGTH_END) {
                break; // the next fetch brings it whole
            }
            byte magic = bytes.get(at + MAGIC_AT);
            if (length > 0
                    && (magic == RecordBatch.MAGIC_VALUE_V0
                            || magic == RecordBatch.MAGIC_VALUE_V1)) {
                batches.add(convert(bytes.slice(at, LENGTH_END + length)));
            } else {
                batches.add(BatchHeader.at(bytes, at));
            }
            at += LENGTH_END + length;
        }
        return new FetchedBatches(batches);
    }

    private static BatchHeader convert(ByteBuffer old) {
        try {
            RecordBatch batch = Batches.records(old).batches().iterator().next();
            batch.ensureValid();
            boolean hasBrokersTime = batch.timestampType() == TimestampType.LOG_APPEND_TIME;
            try (MemoryRecordsBuilder builder =
                    MemoryRecords.builder(
                            ByteBuffer.allocate(old.remaining() + BatchHeader.HEADER_BYTES),
                            RecordBatch.MAGIC_VALUE_V2,
                            Compression.of(batch.compressionType()).build(),
                            hasBrokersTime
                                    ? TimestampType.LOG_APPEND_TIME
                                    : TimestampType.CREATE_TIME,
                            batch.baseOffset(),
                            hasBrokersTime ? batch.maxTimestamp() : RecordBatch.NO_TIMESTAMP)) {
                batch.forEach(builder::append);
                return BatchHeader.at(builder.build().buffer(), 0);
            }
        } catch (RuntimeException e) {
            throw new CorruptBatchException(
                    "batch of an old format cannot be read: offset="
                            + old.getLong(0)
                            + ", cause="
                            + e.getMessage(),
                    e);
        }
    }
}
