// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cold;

import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.batch.RecordCursor;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.record.TimestampType;

/// Finds records by time inside batches, as Kafka does. Stateless.
public final class RecordsByTime {
    private RecordsByTime() {}

    /// The first record in `[from, to)` of these batches at or after a time. Decompresses.
    ///
    /// @throws org.apache.kafka.common.KafkaException the records cannot be decoded
    public static Optional<TimedOffset> first(
            ByteBuffer batches, long from, long to, long timestampMs) {
        for (BatchHeader batch : Batches.in(batches)) {
            if (batch.maxTimestampMs() < timestampMs || batch.lastOffset() < from) {
                continue;
            }
            boolean hasBrokersTime = batch.timestampType() == TimestampType.LOG_APPEND_TIME;
            try (RecordCursor record = new RecordCursor(batch)) {
                while (record.next()) {
                    long offset = batch.baseOffset() + record.offsetDelta();
                    long timeMs = hasBrokersTime ? batch.maxTimestampMs() : record.createTimeMs();
                    if (offset >= from && offset < to && timeMs >= timestampMs) {
                        return Optional.of(
                                new TimedOffset(timeMs, offset, batch.partitionLeaderEpoch()));
                    }
                }
            }
        }
        return Optional.empty();
    }
}
