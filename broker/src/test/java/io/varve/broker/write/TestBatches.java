// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.write;

import io.varve.manifest.batch.BatchHeader;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.ByteBufferOutputStream;

/// Record batches as producers send them.
public final class TestBatches {
    public static final long TIME_MS = 1_700_000_000_000L;

    private TestBatches() {}

    public static ByteBuffer plain(int records) {
        return build(records, Compression.NONE, RecordBatch.NO_PRODUCER_ID, (short) -1, -1, false);
    }

    public static ByteBuffer idempotent(long producerId, int epoch, int sequence, int records) {
        return build(records, Compression.NONE, producerId, (short) epoch, sequence, false);
    }

    public static ByteBuffer build(
            int records,
            Compression compression,
            long producerId,
            short epoch,
            int sequence,
            boolean transactional) {
        ByteBuffer buffer = ByteBuffer.allocate(256 + records * 128);
        MemoryRecordsBuilder builder =
                MemoryRecords.builder(
                        buffer,
                        RecordBatch.CURRENT_MAGIC_VALUE,
                        compression,
                        TimestampType.CREATE_TIME,
                        0,
                        TIME_MS,
                        producerId,
                        epoch,
                        sequence,
                        transactional,
                        RecordBatch.NO_PARTITION_LEADER_EPOCH);
        for (int i = 0; i < records; i++) {
            builder.append(TIME_MS + i, null, ("value-" + i).getBytes(StandardCharsets.UTF_8));
        }
        return builder.build().buffer();
    }

    /// A batch as only a broken producer sends it: any bytes in the place of its records,
    /// compressed properly and under a right checksum.
    public static ByteBuffer claiming(int records, Compression codec, byte[] payload) {
        ByteBufferOutputStream bytes = new ByteBufferOutputStream(128 + payload.length);
        bytes.position(BatchHeader.HEADER_BYTES);
        try (OutputStream out = codec.wrapForOutput(bytes, BatchHeader.MAGIC)) {
            out.write(payload);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        ByteBuffer batch = bytes.buffer().flip();
        DefaultRecordBatch.writeHeader(
                batch.duplicate(),
                0,
                records - 1,
                batch.limit(),
                BatchHeader.MAGIC,
                codec.type(),
                TimestampType.CREATE_TIME,
                TIME_MS,
                TIME_MS,
                RecordBatch.NO_PRODUCER_ID,
                RecordBatch.NO_PRODUCER_EPOCH,
                RecordBatch.NO_SEQUENCE,
                false,
                false,
                false,
                RecordBatch.NO_PARTITION_LEADER_EPOCH,
                records);
        return batch;
    }

    /// One batch of about this many bytes, at most 30 fewer, one record.
    public static ByteBuffer sized(int bytes) {
        int overhead = 61 + 10;
        ByteBuffer buffer = ByteBuffer.allocate(bytes + 256);
        MemoryRecordsBuilder builder =
                MemoryRecords.builder(buffer, Compression.NONE, TimestampType.CREATE_TIME, 0L);
        builder.append(TIME_MS, null, new byte[bytes - overhead]);
        return builder.build().buffer();
    }
}
