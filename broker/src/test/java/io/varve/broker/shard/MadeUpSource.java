// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.shard;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.LeaderChangeMessage;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;

/// The log of a partition as a source may have it after years: it begins high and has gaps, several
/// epochs and codecs, transactions, and what compaction leaves. A transaction is open at its end.
/// Its producer ids are the first ones of any cluster. Immutable.
public final class MadeUpSource {
    private static final int PRODUCERS = 3;
    private static final long TIME_MS = 1_500_000_000_000L;

    private final List<BatchHeader> batches = new ArrayList<>();
    private final RandomGenerator random;
    private final Set<Long> open = new HashSet<>();
    private final short[] producerEpochs = {7, 7, 7};
    private long end;
    private int epoch;

    public MadeUpSource(long seed, int count) {
        random = new SplittableRandom(seed);
        end = random.nextBoolean() ? 1_000_000_000_000L : random.nextInt(100);
        while (batches.size() < count) {
            epoch += random.nextInt(12) == 0 ? random.nextInt(1, 4) : 0;
            end +=
                    random.nextInt(4) > 0
                            ? 0
                            : random.nextInt(10) == 0 ? 5_000_000_000L : random.nextInt(1, 50);
            add(next(random.nextInt(PRODUCERS)));
        }
        open.add(0L);
        add(data(0, true));
        add(data(-1, false));
    }

    private void add(ByteBuffer bytes) {
        BatchHeader batch = BatchHeader.at(bytes, 0);
        batch.setBaseOffset(end);
        batch.setPartitionLeaderEpoch(epoch);
        batches.add(batch);
        end = batch.endOffset();
    }

    private ByteBuffer next(long producer) {
        int choice = random.nextInt(12);
        if (choice < 5 && open.remove(producer)) {
            producerEpochs[(int) producer] += (short) random.nextInt(2);
            return marker(producer, producerEpochs[(int) producer], random.nextInt(3) > 0);
        } else if (choice < 3) {
            open.add(producer);
            return data(producer, true);
        } else if (choice == 5 && !open.contains(producer)) {
            return emptyMarker(producer, producerEpochs[(int) producer]);
        } else if (choice == 6) {
            return random.nextBoolean()
                    ? Batches.empty(0, random.nextInt(1, 9), 0)
                    : otherControl();
        }
        return choice < 9 ? data(producer, open.contains(producer)) : data(-1, false);
    }

    private ByteBuffer data(long producer, boolean transactional) {
        CompressionType codec = CompressionType.forId(random.nextInt(5));
        long timeMs = TIME_MS + batches.size() * 1_000L;
        boolean hasBrokersTime = random.nextInt(8) == 0;
        try (MemoryRecordsBuilder builder =
                MemoryRecords.builder(
                        ByteBuffer.allocate(256),
                        BatchHeader.MAGIC,
                        Compression.of(codec).build(),
                        hasBrokersTime ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME,
                        0,
                        hasBrokersTime ? timeMs : -1,
                        producer,
                        producer < 0 ? -1 : producerEpochs[(int) producer],
                        producer < 0 ? -1 : random.nextInt(3),
                        transactional,
                        0)) {
            for (int delta = 0, last = random.nextInt(6);
                    delta <= last;
                    delta += random.nextInt(1, 3)) {
                byte[] value = new byte[random.nextInt(25) == 0 ? 40_000 : 20];
                random.nextBytes(value);
                builder.appendWithOffset(
                        delta, timeMs, ("key-" + random.nextInt(20)).getBytes(UTF_8), value);
            }
            return builder.build().buffer();
        }
    }

    static ByteBuffer marker(long producer, int producerEpoch, boolean commits) {
        return MemoryRecords.withEndTransactionMarker(
                        TIME_MS,
                        producer,
                        (short) producerEpoch,
                        new EndTransactionMarker(
                                commits ? ControlRecordType.COMMIT : ControlRecordType.ABORT, 900))
                .buffer();
    }

    static ByteBuffer emptyMarker(long producer, int producerEpoch) {
        ByteBuffer bytes = ByteBuffer.allocate(BatchHeader.HEADER_BYTES);
        DefaultRecordBatch.writeEmptyHeader(
                bytes,
                BatchHeader.MAGIC,
                producer,
                (short) producerEpoch,
                -1,
                0,
                0,
                0,
                TimestampType.CREATE_TIME,
                TIME_MS,
                true,
                true);
        return bytes.flip();
    }

    private static ByteBuffer otherControl() {
        return MemoryRecords.withLeaderChangeMessage(
                        0, TIME_MS, 0, ByteBuffer.allocate(256), new LeaderChangeMessage())
                .buffer();
    }

    public long start() {
        return batches.getFirst().baseOffset();
    }

    public long end() {
        return end;
    }

    /// Those that have an offset of `[from, to)`.
    public List<BatchHeader> between(long from, long to) {
        return batches.stream()
                .filter(batch -> batch.endOffset() > from && batch.baseOffset() < to)
                .toList();
    }

    /// As a broker answers: the last batch may be cut off.
    public ByteBuffer fetch(long offset, int count, boolean isTorn) {
        List<BatchHeader> some = between(offset, end).stream().limit(count).toList();
        ByteBuffer bytes =
                ByteBuffer.allocate(some.stream().mapToInt(BatchHeader::sizeInBytes).sum());
        some.forEach(batch -> bytes.put(batch.bytes()));
        return bytes.flip().limit(bytes.limit() - (isTorn && some.size() > 1 ? 30 : 0));
    }

    public LinkedLog.Source said() {
        return new LinkedLog.Source(start(), stableEnd(end), end, Long.MAX_VALUE);
    }

    /// The last stable offset of a copy that ends at `to`.
    public long stableEnd(long to) {
        return decide(to, new TreeSet<>()).values().stream()
                .mapToLong(List::getFirst)
                .reduce(to, Math::min);
    }

    /// The offsets of the records that are plain or committed in a copy that ends at `to`.
    public NavigableSet<Long> committed(long to) {
        NavigableSet<Long> committed = new TreeSet<>();
        var _ = decide(to, committed);
        return committed;
    }

    /// @return the offsets that stay undecided, by producer
    private Map<Long, List<Long>> decide(long to, Set<Long> committed) {
        Map<Long, List<Long>> undecided = new HashMap<>();
        for (BatchHeader batch : between(0, to)) {
            for (Record record : Batches.records(batch.bytes()).records()) {
                if (!batch.isControl()) {
                    (batch.isTransactional()
                                    ? undecided.computeIfAbsent(
                                            batch.producerId(), _ -> new ArrayList<>())
                                    : committed)
                            .add(record.offset());
                } else if (batch.isTransactional()) {
                    List<Long> ended = Objects.requireNonNull(undecided.remove(batch.producerId()));
                    committed.addAll(
                            ControlRecordType.parse(record.key()) == ControlRecordType.COMMIT
                                    ? ended
                                    : List.of());
                }
            }
        }
        return undecided;
    }
}
