// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.write;

import static java.util.Objects.requireNonNull;

import io.varve.broker.write.BatchCheck.Checked;
import io.varve.broker.write.BatchCheck.Result;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.BufferSupplier;
import org.apache.kafka.common.utils.CloseableIterator;

/// Writes a producer's batch anew in the codec that its topic asks for, one record at a time.
/// Stateless.
final class BatchConversion {
    private BatchConversion() {}

    static boolean needed(AppendRequest request, BatchHeader batch) {
        Compression target = request.rules().compression();
        return request.origin() == Origin.CLIENT
                && target != null
                && target.type().id != batch.compressionId();
    }

    /// @param batch has passed a [RecordWalk]: Kafka's iterator trusts the sizes in it
    /// @param bytesMax of the new batch
    static Result convert(AppendRules rules, Checked batch, int bytesMax) {
        BatchHeader header = batch.header();
        MemoryRecordsBuilder builder =
                MemoryRecords.builder(
                        ByteBuffer.allocate(header.sizeInBytes()),
                        BatchHeader.MAGIC,
                        requireNonNull(rules.compression()),
                        TimestampType.CREATE_TIME,
                        0,
                        RecordBatch.NO_TIMESTAMP,
                        header.producerId(),
                        header.producerEpoch(),
                        header.baseSequence(),
                        header.isTransactional(),
                        RecordBatch.NO_PARTITION_LEADER_EPOCH);
        try (CloseableIterator<Record> records = recordsOf(batch)) {
            for (long offset = 0; records.hasNext(); offset++) {
                builder.appendWithOffset(offset, records.next());
                if (builder.buffer().position() > bytesMax) {
                    return BatchCheck.tooLarge(builder.buffer().position(), bytesMax);
                }
            }
            ByteBuffer bytes = builder.build().buffer().slice();
            Checked converted = new Checked(BatchHeader.at(bytes, 0), batch.maxTimestampMs());
            return bytes.limit() > bytesMax
                    ? BatchCheck.tooLarge(bytes.limit(), bytesMax)
                    : new Result.Good(bytes, List.of(converted));
        } catch (IllegalArgumentException e) {
            // The builder refuses negative timestamps, and a transaction without a producer.
            return new Result.Bad(Errors.INVALID_RECORD, String.valueOf(e.getMessage()));
        } finally {
            builder.closeForRecordAppends(); // frees the native memory of the codec
        }
    }

    /// With the timestamps that were checked: those of the records, whatever the header says.
    private static CloseableIterator<Record> recordsOf(Checked batch) {
        ByteBuffer bytes = batch.header().bytes();
        if (batch.header().timestampType() != TimestampType.CREATE_TIME) {
            bytes = ByteBuffer.allocate(bytes.limit()).put(bytes).flip();
            BatchHeader.at(bytes, 0)
                    .setMaxTimestamp(TimestampType.CREATE_TIME, batch.maxTimestampMs());
        }
        return Batches.records(bytes).firstBatch().streamingIterator(BufferSupplier.NO_CACHING);
    }
}
