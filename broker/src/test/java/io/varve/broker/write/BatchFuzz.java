// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.write;

import io.varve.broker.cold.RecordsByTime;
import io.varve.manifest.PartitionId;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.batch.CorruptBatchException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Crc32C;

/// Any bytes as a producer's batch, with the right length, format and checksum: it is refused, or
/// it is stored and a look-up by time gives an answer or a clean error. Where the records had to be
/// read, Kafka's own classes can read them. The first byte, which is no part of the batch, chooses
/// the topic's rules and whether the records get compressed properly. Run by `bin/fuzz`.
public final class BatchFuzz {
    // Bits of the first byte. Its highest three choose the codec of a conversion.
    private static final int STAMPS = 1;
    private static final int CONVERTS = 2;
    private static final int KEYS = 4;
    private static final int COMPRESSES = 8;

    private static final int LENGTH_AT = 8;
    private static final int MAGIC_AT = 16;
    private static final int CRC_AT = 17;
    private static final int CHECKED_FROM = 21;
    private static final int CODEC_AT = 22;
    private static final int HEADER_BYTES = 61;
    private static final PartitionId PARTITION = new PartitionId(new Uuid(1, 1), 0);
    private static final BatchCheck CHECK =
            new BatchCheck(() -> Instant.ofEpochMilli(0), 1 << 20, _ -> "t");

    private BatchFuzz() {}

    /// Writes sound batches into a folder, for the fuzzer to start from: by itself it takes long to
    /// find the framing of a codec.
    public static void main(String[] args) throws IOException {
        SimpleRecord record =
                new SimpleRecord(
                        5,
                        new byte[2],
                        new byte[30],
                        new Header[] {new RecordHeader("k", new byte[1])});
        for (CompressionType codec : CompressionType.values()) {
            for (int choice : new int[] {0, KEYS, CONVERTS, KEYS | COMPRESSES}) {
                Compression written =
                        (choice & COMPRESSES) != 0
                                ? Compression.NONE
                                : Compression.of(codec).build();
                ByteBuffer batch = MemoryRecords.withRecords(written, record, record).buffer();
                batch.put(CODEC_AT, codec.id);
                Files.write(
                        Path.of(args[0], "sound-" + codec.name + "-" + choice),
                        ByteBuffer.allocate(1 + batch.limit())
                                .put((byte) choice)
                                .put(batch)
                                .array());
            }
        }
    }

    public static void fuzzerTestOneInput(byte[] data) {
        if (data.length == 0) {
            return;
        }
        AppendRules rules =
                new AppendRules(
                        1 << 20,
                        (data[0] & STAMPS) == 0
                                ? TimestampType.CREATE_TIME
                                : TimestampType.LOG_APPEND_TIME,
                        Long.MAX_VALUE,
                        3_600_000,
                        (data[0] & CONVERTS) == 0 ? null : codec(data[0] >> 5),
                        (data[0] & KEYS) != 0);
        ByteBuffer batch =
                batchOf(Arrays.copyOfRange(data, 1, data.length), (data[0] & COMPRESSES) != 0);
        AppendRequest request = new AppendRequest(PARTITION, batch, Acks.ALL, Origin.CLIENT, rules);
        if (CHECK.check(request) instanceof BatchCheck.Result.Good good) {
            RecordBatch accepted = MemoryRecords.readableRecords(good.batches()).firstBatch();
            if (!accepted.isCompressed() || rules.keysRequired() || isReadable(good)) {
                read(accepted, rules.keysRequired());
            }
            try {
                var _ = RecordsByTime.first(good.batches(), 1, Long.MAX_VALUE, Long.MIN_VALUE);
            } catch (InvalidRecordException | CorruptRecordException storedUnread) {
                // the client's error
            }
        }
    }

    private static boolean isReadable(BatchCheck.Result.Good good) {
        try {
            Batches.verifyRecords(good.checked().getFirst().header());
            return true;
        } catch (CorruptBatchException storedUnread) {
            return false;
        }
    }

    private static void read(RecordBatch batch, boolean keysRequired) {
        long expected = batch.baseOffset();
        for (Record record : batch) {
            boolean isInPlace = record.offset() == expected++;
            if (keysRequired
                    ? !isInPlace || !record.hasKey()
                    : !isInPlace && !batch.isCompressed()) {
                throw new AssertionError("offset " + record.offset());
            }
        }
    }

    private static ByteBuffer batchOf(byte[] bytes, boolean compresses) {
        if (bytes.length < HEADER_BYTES) {
            return ByteBuffer.wrap(bytes);
        }
        ByteBuffer batch = ByteBuffer.wrap(bytes);
        if (compresses) {
            byte[] records = Arrays.copyOfRange(bytes, HEADER_BYTES, bytes.length);
            batch = TestBatches.claiming(1, codec(bytes[CODEC_AT]), records);
            batch.put(0, bytes, 0, HEADER_BYTES);
        }
        int size = batch.limit();
        return batch.putInt(LENGTH_AT, size - LENGTH_AT - Integer.BYTES)
                .put(MAGIC_AT, RecordBatch.MAGIC_VALUE_V2)
                .putInt(CRC_AT, (int) Crc32C.compute(batch, CHECKED_FROM, size - CHECKED_FROM));
    }

    private static Compression codec(int bits) {
        CompressionType[] types = CompressionType.values();
        return Compression.of(types[(bits & 7) % types.length]).build();
    }
}
