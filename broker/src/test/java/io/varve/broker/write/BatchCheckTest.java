// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.write;

import static io.varve.broker.shard.ShardBroker.P0;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.management.ThreadMXBean;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.BufferSupplier;
import org.apache.kafka.common.utils.ByteBufferOutputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// What a batch alone gives away.
class BatchCheckTest {
    private static final int CODEC_AT = 22;
    private static final int SNAPPY_CHUNK_AT = 61 + 16;
    private static final Compression GZIP = Compression.gzip().build();

    /// Length, attributes, timestamp, offset, an empty key, no value, no headers.
    private static final byte[] RECORD_AT_OFFSET_2 = {12, 0, 0, 4, 0, 1, 0};

    private final BatchCheck check =
            new BatchCheck(() -> Instant.ofEpochMilli(TestBatches.TIME_MS), 1 << 20, _ -> "orders");

    @Test
    void goodBatchesPassAndAreLeftAsTheyWere() {
        ByteBuffer batch = TestBatches.plain(3);
        ByteBuffer before = copyOf(batch);

        assertThat(check(batch, AppendRules.DEFAULT)).isInstanceOf(BatchCheck.Result.Good.class);
        assertThat(batch).isEqualTo(before);
    }

    @Test
    void aCompressedBatchWithoutItsLargestTimestampGetsThatOfItsRecords() {
        MemoryRecordsBuilder builder =
                MemoryRecords.builder(
                        ByteBuffer.allocate(512),
                        Compression.gzip().build(),
                        TimestampType.CREATE_TIME,
                        0L);
        builder.append(TestBatches.TIME_MS - 5, null, new byte[10]);
        builder.append(TestBatches.TIME_MS - 9, null, new byte[10]);
        ByteBuffer batch = copyOf(builder.build().buffer());
        batch.putLong(35, -1); // largest timestamp

        var good = (BatchCheck.Result.Good) check(withCrc(batch), AppendRules.DEFAULT);

        assertThat(good.checked().getFirst().maxTimestampMs()).isEqualTo(TestBatches.TIME_MS - 5);
    }

    @Test
    void aFlippedByteIsCorrupt() {
        ByteBuffer batch = copyOf(TestBatches.plain(3));
        batch.put(batch.limit() - 3, (byte) (batch.get(batch.limit() - 3) ^ 1));

        assertThat(error(batch, AppendRules.DEFAULT)).isEqualTo(Errors.CORRUPT_MESSAGE);
    }

    @Test
    void aBatchCutShortIsCorrupt() {
        ByteBuffer batch = TestBatches.plain(3);

        assertThat(error(batch.slice(0, batch.limit() - 1), AppendRules.DEFAULT))
                .isEqualTo(Errors.CORRUPT_MESSAGE);
        assertThat(error(batch.slice(0, 20), AppendRules.DEFAULT))
                .isEqualTo(Errors.CORRUPT_MESSAGE);
    }

    @Test
    void theOldMessageFormatIsRefusedByItsName() {
        ByteBuffer buffer = ByteBuffer.allocate(512);
        MemoryRecordsBuilder builder =
                MemoryRecords.builder(
                        buffer, (byte) 1, Compression.NONE, TimestampType.CREATE_TIME, 0L);
        builder.append(TestBatches.TIME_MS, null, new byte[10]);

        assertThat(error(builder.build().buffer(), AppendRules.DEFAULT))
                .isEqualTo(Errors.UNSUPPORTED_FOR_MESSAGE_FORMAT);
    }

    @Test
    void aClientSendsOneBatch() {
        ByteBuffer one = TestBatches.plain(1);
        ByteBuffer two =
                ByteBuffer.allocate(one.limit() * 2)
                        .put(one.duplicate())
                        .put(one.duplicate())
                        .flip();

        assertThat(error(two, AppendRules.DEFAULT)).isEqualTo(Errors.INVALID_RECORD);
        assertThat(
                        check.check(
                                new AppendRequest(
                                        P0,
                                        two,
                                        Acks.ALL,
                                        Origin.COORDINATOR,
                                        AppendRules.DEFAULT)))
                .isInstanceOf(BatchCheck.Result.Good.class);
    }

    @Test
    void countsThatDifferFromTheRecordsAreInvalid() {
        ByteBuffer fewer = copyOf(TestBatches.plain(3));
        fewer.putInt(57, 2); // record count
        assertThat(error(withCrc(fewer), AppendRules.DEFAULT)).isEqualTo(Errors.INVALID_RECORD);
        ByteBuffer further = copyOf(TestBatches.plain(3));
        further.putInt(23, 3); // last offset delta
        assertThat(error(withCrc(further), AppendRules.DEFAULT)).isEqualTo(Errors.INVALID_RECORD);
        ByteBuffer both = copyOf(TestBatches.plain(3));
        both.putInt(23, 1).putInt(57, 2);
        assertThat(error(withCrc(both), AppendRules.DEFAULT)).isEqualTo(Errors.INVALID_RECORD);
    }

    @Test
    void sizesAndTimestampsAreHeldToTheTopicsRules() {
        AppendRules small =
                new AppendRules(50, TimestampType.CREATE_TIME, Long.MAX_VALUE, 1_000, null, false);
        AppendRules now =
                new AppendRules(1 << 20, TimestampType.CREATE_TIME, Long.MAX_VALUE, 1, null, false);

        assertThat(error(TestBatches.plain(1), small)).isEqualTo(Errors.MESSAGE_TOO_LARGE);
        assertThat(check(TestBatches.plain(2), now)).isInstanceOf(BatchCheck.Result.Good.class);
        assertThat(error(TestBatches.plain(3), now)).isEqualTo(Errors.INVALID_TIMESTAMP);
    }

    @Test
    void aCodecWhoseLibraryCannotBeLoadedIsNoFaultOfTheBatch() {
        Compression broken =
                new Compression() {
                    @Override
                    public CompressionType type() {
                        return CompressionType.ZSTD;
                    }

                    @Override
                    public OutputStream wrapForOutput(ByteBufferOutputStream out, byte magic) {
                        throw new KafkaException(new UnsatisfiedLinkError("no libzstd"));
                    }

                    @Override
                    public InputStream wrapForInput(
                            ByteBuffer in, byte magic, BufferSupplier buffers) {
                        throw new KafkaException(new UnsatisfiedLinkError("no libzstd"));
                    }
                };
        AppendRules rules =
                new AppendRules(
                        1 << 20, TimestampType.CREATE_TIME, Long.MAX_VALUE, 1_000, broken, false);

        assertThat(catchThrowable(() -> check(TestBatches.plain(1), rules)))
                .hasRootCauseInstanceOf(UnsatisfiedLinkError.class);
    }

    @Test
    void anotherCodecIsMadeOfACopy() {
        ByteBuffer batch = TestBatches.plain(50);
        ByteBuffer before = copyOf(batch);
        AppendRules lz4 =
                new AppendRules(
                        1 << 20,
                        TimestampType.CREATE_TIME,
                        Long.MAX_VALUE,
                        1_000,
                        Compression.lz4().build(),
                        false);

        BatchCheck.Result.Good good = (BatchCheck.Result.Good) check(batch, lz4);

        assertThat(good.checked().getFirst().header().compressionId())
                .isEqualTo(CompressionType.LZ4.id);
        assertThat(good.checked().getFirst().maxTimestampMs()).isEqualTo(TestBatches.TIME_MS + 49);
        assertThat(batch).isEqualTo(before);
    }

    @Test
    void aCompactedTopicWantsKeys() {
        AppendRules keyed =
                new AppendRules(
                        1 << 20, TimestampType.CREATE_TIME, Long.MAX_VALUE, 1_000, null, true);

        BatchCheck.Result.Bad bad = (BatchCheck.Result.Bad) check(TestBatches.plain(1), keyed);

        assertThat(bad.error()).isEqualTo(Errors.INVALID_RECORD);
        assertThat(bad.faults().getFirst().message())
                .isEqualTo(
                        "Compacted topic cannot accept message without key in topic partition orders-0");
    }

    @Test
    void atMostSoManyRecordsAreNamed() {
        AppendRules none = new AppendRules(1 << 20, TimestampType.CREATE_TIME, 0, 0, null, false);

        BatchCheck.Result.Bad bad = (BatchCheck.Result.Bad) check(TestBatches.plain(500), none);

        assertThat(bad.faults()).hasSize(RecordWalk.FAULTS_MAX);
    }

    @Test
    void aRecordWithoutTimestampIsAlwaysInTime() {
        AppendRules none = new AppendRules(1 << 20, TimestampType.CREATE_TIME, 0, 0, null, false);
        ByteBuffer buffer = ByteBuffer.allocate(512);
        MemoryRecordsBuilder builder =
                MemoryRecords.builder(buffer, Compression.NONE, TimestampType.CREATE_TIME, 0L);
        builder.append(-1L, null, new byte[10]);

        assertThat(check(builder.build().buffer(), none))
                .isInstanceOf(BatchCheck.Result.Good.class);
    }

    @Test
    void offsetsOfAProducerBeginAtZero() {
        ByteBuffer batch = copyOf(TestBatches.plain(1));
        batch.putLong(0, 7);

        assertThat(error(batch, AppendRules.DEFAULT)).isEqualTo(Errors.INVALID_RECORD);
    }

    @Test
    void anUnknownCodecIsNamed() {
        ByteBuffer batch = copyOf(TestBatches.plain(1));
        batch.put(22, (byte) 6);

        assertThat(error(withCrc(batch), AppendRules.DEFAULT))
                .isEqualTo(Errors.UNSUPPORTED_COMPRESSION_TYPE);
    }

    @Test
    void logAppendTimeIsTheBrokersToSet() {
        AppendRules stamped =
                new AppendRules(1 << 20, TimestampType.LOG_APPEND_TIME, 1_000, 1_000, null, false);
        ByteBuffer batch = copyOf(TestBatches.plain(1));
        batch.put(22, (byte) 8);

        assertThat(error(withCrc(batch), stamped)).isEqualTo(Errors.INVALID_TIMESTAMP);
    }

    @Test
    void offsetsWithGapsAreInvalidInACompressedBatchToo() {
        assertThat(error(TestBatches.claiming(1, GZIP, RECORD_AT_OFFSET_2), rules(null, true)))
                .isEqualTo(Errors.INVALID_RECORD);
    }

    @Test
    void aConversionClosesGapsInOffsets() {
        ByteBuffer batch = TestBatches.claiming(1, GZIP, RECORD_AT_OFFSET_2);

        var good = (BatchCheck.Result.Good) check(batch, rules(Compression.NONE, false));

        assertThat(MemoryRecords.readableRecords(good.batches()).records())
                .extracting(Record::offset)
                .containsExactly(0L);
    }

    /// Kafka's iterator would allocate the 2 GB, and a broker that is out of memory exits.
    @Test
    void aRecordThatClaimsGigabytesIsRefusedUnread() {
        ByteBuffer batch = TestBatches.claiming(1, GZIP, new byte[] {-2, -1, -1, -1, 15, 0});

        assertThat(error(batch, rules(Compression.NONE, false)))
                .isEqualTo(Errors.MESSAGE_TOO_LARGE);
    }

    @Test
    void aBatchThatIsTooLargeWhenDecompressedIsRefusedWhereItHasToBeRead() {
        ByteBuffer batch = zeros(RecordWalk.DECOMPRESSED_BYTES_MAX >> 20);

        assertThat(check(batch, rules(null, false))).isInstanceOf(BatchCheck.Result.Good.class);
        assertThat(error(batch, rules(null, true))).isEqualTo(Errors.MESSAGE_TOO_LARGE);
    }

    @Test
    void aBatchThatIsTooLargeInTheTopicsCodecIsRefused() {
        assertThat(error(zeros(2), rules(Compression.NONE, false)))
                .isEqualTo(Errors.MESSAGE_TOO_LARGE);
    }

    @Test
    void bytesThatAreNotOfTheirCodecAreCorrupt() {
        for (byte codec = 1; codec <= CompressionType.ZSTD.id; codec++) {
            ByteBuffer batch = copyOf(TestBatches.plain(3)).put(CODEC_AT, codec);

            assertThat(error(withCrc(batch), rules(null, true)))
                    .as("codec=%d", codec)
                    .isEqualTo(Errors.CORRUPT_MESSAGE);
        }
    }

    @Test
    void aSnappyChunkWithAWrongSizeIsCorruptAndGetsNoMemory() {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        for (int claimed : new int[] {-1, 500_000_000, Integer.MAX_VALUE}) {
            ByteBuffer batch = TestBatches.claiming(1, Compression.snappy().build(), new byte[9]);
            batch.putInt(SNAPPY_CHUNK_AT, claimed);
            long before = threads.getCurrentThreadAllocatedBytes();

            assertThat(error(withCrc(batch), rules(null, true))).isEqualTo(Errors.CORRUPT_MESSAGE);
            assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(100_000_000);
        }
    }

    /// A small batch of so many records of 1 MiB.
    private static ByteBuffer zeros(int records) {
        SimpleRecord[] all = new SimpleRecord[records];
        Arrays.fill(all, new SimpleRecord(TestBatches.TIME_MS, new byte[1], new byte[1 << 20]));
        return MemoryRecords.withRecords(Compression.zstd().build(), all).buffer();
    }

    private static AppendRules rules(@Nullable Compression codec, boolean keysRequired) {
        return new AppendRules(
                1 << 20, TimestampType.CREATE_TIME, Long.MAX_VALUE, 1_000, codec, keysRequired);
    }

    private BatchCheck.Result check(ByteBuffer batches, AppendRules rules) {
        return check.check(new AppendRequest(P0, batches, Acks.ALL, Origin.CLIENT, rules));
    }

    private Errors error(ByteBuffer batches, AppendRules rules) {
        BatchCheck.Result result = check(batches, rules);
        assertThat(result).isInstanceOf(BatchCheck.Result.Bad.class);
        return ((BatchCheck.Result.Bad) result).error();
    }

    private static ByteBuffer copyOf(ByteBuffer batch) {
        return ByteBuffer.allocate(batch.remaining()).put(batch.duplicate()).flip();
    }

    /// The header as its bytes say, with a checksum that fits.
    private static ByteBuffer withCrc(ByteBuffer batch) {
        java.util.zip.CRC32C crc = new java.util.zip.CRC32C();
        crc.update(batch.slice(21, batch.limit() - 21));
        return batch.putInt(17, (int) crc.getValue());
    }
}
