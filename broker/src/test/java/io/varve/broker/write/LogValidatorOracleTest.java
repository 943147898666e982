// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.write;

import static io.varve.broker.shard.ShardBroker.P0;
import static io.varve.broker.write.TestBatches.TIME_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.broker.write.AppendOutcome.RecordFault;
import io.varve.broker.write.BatchCheck.Result;
import io.varve.manifest.batch.BatchHeader;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.Random;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.BufferSupplier;
import org.apache.kafka.common.utils.PrimitiveRef;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.LogValidator;
import org.apache.kafka.storage.internals.log.RecordValidationException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Kafka's LogValidator is the oracle for the records of a batch. `-Dsim.seed=N` replays a run.
class LogValidatorOracleTest {
    private static final int BYTES_MAX = 1 << 20;

    private final BatchCheck check =
            new BatchCheck(() -> Instant.ofEpochMilli(TIME_MS), BYTES_MAX, _ -> "orders");
    private final long seed = Long.getLong("sim.seed", System.nanoTime());
    private final Random random = new Random(seed);

    @BeforeEach
    void printSeed() {
        System.out.println("LogValidatorOracleTest seed: -Dsim.seed=" + seed);
    }

    /// Any codec into any other, with and without keys, with timestamps that are out of range.
    @Test
    void batchesAreStoredAndRefusedAsKafkaStoresAndRefusesThem() {
        int refused = 0;
        for (int round = 0; round < 2_000; round++) {
            SimpleRecord[] records = new SimpleRecord[1 + random.nextInt(12)];
            Arrays.setAll(records, _ -> anyRecord());
            ByteBuffer batch = MemoryRecords.withRecords(anyCodec(), records).buffer();
            boolean keysRequired = random.nextBoolean();
            AppendRules rules =
                    new AppendRules(
                            BYTES_MAX,
                            TimestampType.CREATE_TIME,
                            keysRequired ? 95 : 1_000, // else only the newest record may be seen
                            95,
                            random.nextBoolean() ? null : anyCodec(),
                            keysRequired);

            Result ours = check(batch, rules);

            try {
                ByteBuffer kafkas = storedByKafka(batch, rules);
                assertThat(ours).as("round=%d", round).isInstanceOf(Result.Good.class);
                assertThat(((Result.Good) ours).batches()).as("round=%d", round).isEqualTo(kafkas);
            } catch (RecordValidationException kafkas) {
                refused++;
                assertThat(ours).as("round=%d", round).isEqualTo(refusalOf(kafkas));
            }
        }
        assertThat(refused).isBetween(400, 1_600);
    }

    /// Records changed at random under a right CRC, as only a broken client sends them: what Kafka
    /// lets in is let in here and the other way round, but for offsets that are not dense.
    @Test
    void damagedRecordsAreJudgedAsKafkaJudgesThem() {
        int refused = 0;
        for (int round = 0; round < 20_000; round++) {
            SimpleRecord[] records = new SimpleRecord[1 + random.nextInt(4)];
            Arrays.setAll(records, i -> recordOf(TIME_MS, i % 2 == 0, 1));
            ByteBuffer sound = MemoryRecords.withRecords(Compression.NONE, records).buffer();
            byte[] payload = Utils.toArray(sound.position(BatchHeader.HEADER_BYTES));
            for (int change = 0; change <= random.nextInt(2); change++) {
                payload[random.nextInt(payload.length)] =
                        (byte) (random.nextBoolean() ? random.nextInt() : random.nextInt(8));
            }
            ByteBuffer batch = TestBatches.claiming(records.length, Compression.NONE, payload);

            Result ours = check(batch, AppendRules.DEFAULT);

            if (ours instanceof Result.Bad(var error, String why, var faults)) {
                refused++;
                assertThat(kafkaTakes(batch) && !why.startsWith("offsets inside batch"))
                        .as("round=%d, ours=%s %s %s", round, error, why, faults)
                        .isFalse();
            } else {
                assertThat(kafkaTakes(batch)).as("round=%d", round).isTrue();
            }
        }
        assertThat(refused).isBetween(2_000, 19_000);
    }

    /// Some are larger than the buffer that a batch is decompressed through.
    private SimpleRecord anyRecord() {
        return recordOf(
                TIME_MS + random.nextInt(-100, 100),
                random.nextInt(10) > 0,
                random.nextInt(random.nextBoolean() ? 20 : 10_000));
    }

    private static SimpleRecord recordOf(long timeMs, boolean hasKey, int valueBytes) {
        Header[] headers = {
            new RecordHeader("k", new byte[] {4}), new RecordHeader("n", (byte[]) null)
        };
        return new SimpleRecord(
                timeMs, hasKey ? new byte[] {1, 2} : null, new byte[valueBytes], headers);
    }

    private Compression anyCodec() {
        CompressionType[] types = CompressionType.values();
        return Compression.of(types[random.nextInt(types.length)]).build();
    }

    private Result check(ByteBuffer batch, AppendRules rules) {
        return check.check(new AppendRequest(P0, batch, Acks.ALL, Origin.CLIENT, rules));
    }

    private static Result.Bad refusalOf(RecordValidationException kafkas) {
        return new Result.Bad(
                Errors.forException(kafkas.invalidException()),
                kafkas.invalidException().getMessage(),
                kafkas.recordErrors().stream()
                        .map(each -> new RecordFault(each.batchIndex, each.message))
                        .toList());
    }

    private static boolean kafkaTakes(ByteBuffer batch) {
        try {
            var _ = storedByKafka(batch, AppendRules.DEFAULT);
            return true;
        } catch (KafkaException | RecordValidationException refused) {
            return false;
        }
    }

    private static ByteBuffer storedByKafka(ByteBuffer batch, AppendRules rules) {
        MemoryRecords copy = MemoryRecords.readableRecords(ByteBuffer.wrap(Utils.toArray(batch)));
        CompressionType source = copy.firstBatch().compressionType();
        return new LogValidator(
                        copy,
                        new TopicPartition("orders", P0.partition()),
                        new FrozenTime(),
                        source,
                        rules.compression() == null
                                ? Compression.of(source).build()
                                : rules.compression(),
                        rules.keysRequired(),
                        BatchHeader.MAGIC,
                        rules.timestampType(),
                        rules.timestampBeforeMaxMs(),
                        rules.timestampAfterMaxMs(),
                        -1,
                        AppendOrigin.CLIENT)
                .validateMessagesAndAssignOffsets(
                        PrimitiveRef.ofLong(0), new Uncounted(), BufferSupplier.NO_CACHING)
                .validatedRecords()
                .buffer();
    }

    private record FrozenTime() implements Time {
        @Override
        public long milliseconds() {
            return TIME_MS;
        }

        @Override
        public long nanoseconds() {
            return 0;
        }

        @Override
        public void sleep(long ms) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void waitObject(Object object, Supplier<Boolean> condition, long deadlineMs) {
            throw new UnsupportedOperationException();
        }
    }

    private record Uncounted() implements LogValidator.MetricsRecorder {
        @Override
        public void recordInvalidMagic() {}

        @Override
        public void recordInvalidOffset() {}

        @Override
        public void recordInvalidSequence() {}

        @Override
        public void recordInvalidChecksums() {}

        @Override
        public void recordNoKeyCompactedTopic() {}
    }
}
