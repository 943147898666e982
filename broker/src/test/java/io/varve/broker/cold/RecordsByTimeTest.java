// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cold;

import static io.varve.broker.write.TestBatches.TIME_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.broker.write.TestBatches;
import io.varve.manifest.batch.BatchHeader;
import java.nio.ByteBuffer;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Test;

/// Look-ups in compressed batches, which are mostly stored unread.
class RecordsByTimeTest {
    private static final Compression GZIP = Compression.gzip().build();

    private final ByteBuffer batch = TestBatches.build(5, GZIP, -1, (short) -1, -1, false);

    @Test
    void theFirstRecordAtOrAfterATimeIsFound() {
        assertThat(RecordsByTime.first(batch, 0, 5, TIME_MS + 3))
                .contains(new TimedOffset(TIME_MS + 3, 3, -1));
    }

    @Test
    void theBrokersTimeCountsForAllRecordsOfItsBatch() {
        BatchHeader.at(batch, 0).setMaxTimestamp(TimestampType.LOG_APPEND_TIME, TIME_MS + 100);

        assertThat(RecordsByTime.first(batch, 1, 5, TIME_MS + 3))
                .contains(new TimedOffset(TIME_MS + 100, 1, -1));
    }

    /// Kafka's iterator would make a list for them all, and a broker that is out of memory exits.
    @Test
    void aBatchThatClaimsBillionsOfRecordsIsAnError() {
        ByteBuffer lying = TestBatches.claiming(2_000_000_000, GZIP, new byte[0]);

        assertThatThrownBy(() -> RecordsByTime.first(lying, 0, 5, TIME_MS))
                .isInstanceOf(InvalidRecordException.class);
    }
}
