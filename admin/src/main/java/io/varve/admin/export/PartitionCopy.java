// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.export;

import io.varve.admin.CommandFailure;
import io.varve.manifest.batch.BatchHeader;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.records.CommittedRecords;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Writes one partition to the target, each record once (decision 0072).
///
/// The n-th committed record belongs at offset n. Every run uses the same producer id, and n as the
/// sequence number, so the leader takes a batch only at its place. Records that are at the target
/// already are compared with the bucket's. Owner: one lane at a time.
final class PartitionCopy {
    private static final int BATCH_BYTES = 1_000_000;

    /// Room for what a record's length, offset and timestamp grow by in another batch.
    private static final int RECORD_SLACK_BYTES = 16;

    private final TopicCopy topic;
    private final ExportTopic.Partition source;
    private final TopicPartition partition;

    /// Read from the bucket, and not known to be at the target.
    private final Deque<CommittedRecords.Item> pending = new ArrayDeque<>();

    private final TreeSet<Long> untranslated = new TreeSet<>();
    private final Map<Long, Long> translated = new HashMap<>();
    private long sourceOffset;
    private long targetOffset;
    private long oldestMs = Long.MAX_VALUE;
    private long bytes;

    PartitionCopy(TopicCopy topic, ExportTopic.Partition source) {
        this.topic = topic;
        this.source = source;
        this.partition = new TopicPartition(topic.source().name(), source.number());
        topic.source().groups().values().stream()
                .map(offsets -> offsets.get(source.number()))
                .filter(Objects::nonNull)
                .forEach(untranslated::add);
    }

    long records() {
        return targetOffset;
    }

    /// The target's offset of the first exported record at or after a group's offset.
    long translate(long groupOffset) {
        return translated.getOrDefault(groupOffset, targetOffset);
    }

    /// Whether a retention would delete some of the records now.
    boolean exceeds(TargetSettings.Wanted settings, long nowMs) {
        return (settings.retentionMs() >= 0 && oldestMs < nowMs - settings.retentionMs())
                || (settings.retentionBytes() >= 0 && bytes > settings.retentionBytes());
    }

    /// Passes over the records that the target has. Changes nothing.
    void compare(TargetLine line) throws CommandFailure, ObjectStoreException, RecoveryException {
        try (CommittedRecords records = open()) {
            catchUp(line, records);
        }
    }

    private CommittedRecords open() {
        pending.clear();
        return new CommittedRecords(
                topic.run().source(), source.range(), sourceOffset, topic.lost()::add);
    }

    void write(TargetLine line) throws CommandFailure, ObjectStoreException, RecoveryException {
        int limitBytes = Math.min(BATCH_BYTES, topic.settings().batchBytesMax());
        try (CommittedRecords records = open()) {
            long progressNs = System.nanoTime();
            for (List<CommittedRecords.Item> batch = take(records, limitBytes);
                    !batch.isEmpty();
                    batch = take(records, limitBytes)) {
                long before = targetOffset;
                MemoryRecords encoded = encode(batch);
                topic.run().log().requireOwner(topic.there());
                TargetLine.Answer answer = line.append(topic.there(), source.number(), encoded);
                if (answer.error() == Errors.NONE) {
                    acknowledged(batch, answer.baseOffset());
                } else {
                    batch.reversed().forEach(pending::addFirst);
                    refused(answer, batch, progressNs);
                    catchUp(line, records);
                }
                progressNs = targetOffset > before ? System.nanoTime() : progressNs;
            }
        }
    }

    private void acknowledged(List<CommittedRecords.Item> batch, long baseOffset)
            throws CommandFailure {
        if (baseOffset != targetOffset) {
            throw foreign("a batch for offset " + targetOffset + " was written at " + baseOffset);
        }
        batch.forEach(item -> arrived(item.record()));
        topic.run().report().wrote(partition.topic(), batch.size());
    }

    /// Returns when another try may succeed.
    private void refused(
            TargetLine.Answer answer, List<CommittedRecords.Item> batch, long progressNs)
            throws CommandFailure {
        String why =
                "the target refuses records: partition="
                        + partition
                        + ", sourceOffset="
                        + batch.getFirst().record().offset()
                        + ": "
                        + answer.message();
        switch (answer.error()) {
            case MESSAGE_TOO_LARGE ->
                    topic.settings()
                            .admit(
                                    sizeOf(batch)
                                            + sizeOf(batch) / 8
                                            + 1024); // a codec may add bytes
            case OUT_OF_ORDER_SEQUENCE_NUMBER, DUPLICATE_SEQUENCE_NUMBER -> {
                // A request of an earlier run has arrived.
            }
            case INVALID_TIMESTAMP, INVALID_RECORD -> {
                // The leader may not have the held settings yet.
            }
            default -> {
                if (!(answer.error().exception() instanceof RetriableException)) {
                    throw new CommandFailure(why);
                }
            }
        }
        topic.run().target().pause(progressNs, why);
    }

    private CommittedRecords.@Nullable Item next(CommittedRecords records)
            throws ObjectStoreException, RecoveryException {
        return pending.isEmpty() ? records.next() : pending.remove();
    }

    /// At least one record, unless none is left.
    private List<CommittedRecords.Item> take(CommittedRecords records, int limitBytes)
            throws ObjectStoreException, RecoveryException {
        List<CommittedRecords.Item> batch = new ArrayList<>();
        long size = BatchHeader.HEADER_BYTES;
        for (var item = next(records); item != null; item = next(records)) {
            size += item.record().sizeInBytes() + RECORD_SLACK_BYTES;
            if (size > limitBytes && !batch.isEmpty()) {
                pending.addFirst(item);
                break;
            }
            batch.add(item);
        }
        return batch;
    }

    private static int sizeOf(List<CommittedRecords.Item> batch) {
        return BatchHeader.HEADER_BYTES
                + batch.stream()
                        .mapToInt(item -> item.record().sizeInBytes() + RECORD_SLACK_BYTES)
                        .sum();
    }

    private MemoryRecords encode(List<CommittedRecords.Item> batch) {
        Uuid id = topic.there().topicId();
        // Far above the ids that brokers give out.
        long producerId = (1L << 62) | (id.getLeastSignificantBits() >>> 3);
        MemoryRecordsBuilder builder =
                MemoryRecords.builder(
                        ByteBuffer.allocate(sizeOf(batch)),
                        Compression.of(CompressionType.forId(batch.getFirst().compressionId()))
                                .build(),
                        0,
                        producerId,
                        (short) 0,
                        (int) (targetOffset & Integer.MAX_VALUE),
                        false);
        long offset = 0;
        try {
            for (CommittedRecords.Item item : batch) {
                // The checked method refuses timestamps before 1970.
                builder.appendUncheckedWithOffset(offset++, new SimpleRecord(item.record()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e); // nothing here does I/O
        }
        return builder.build();
    }

    private void arrived(Record record) {
        while (!untranslated.isEmpty() && untranslated.first() <= record.offset()) {
            translated.put(untranslated.removeFirst(), targetOffset);
        }
        sourceOffset = record.offset() + 1;
        targetOffset++;
        bytes += record.sizeInBytes();
        oldestMs = record.timestamp() < 0 ? oldestMs : Math.min(oldestMs, record.timestamp());
    }

    private void catchUp(TargetLine line, CommittedRecords records)
            throws CommandFailure, ObjectStoreException, RecoveryException {
        KafkaConsumer<byte[], byte[]> consumer = line.consumer();
        consumer.assign(List.of(partition));
        consumer.seek(partition, targetOffset);
        long end =
                consumer.endOffsets(List.of(partition), KafkaTarget.PATIENCE)
                        .getOrDefault(partition, 0L);
        long progressNs = System.nanoTime();
        while (targetOffset < end) {
            ConsumerRecords<byte[], byte[]> found;
            try {
                found = consumer.poll(Duration.ofSeconds(1));
            } catch (OffsetOutOfRangeException _) {
                throw foreign("offset " + targetOffset + " was deleted");
            }
            for (ConsumerRecord<byte[], byte[]> there : found) {
                match(there, records);
                progressNs = System.nanoTime();
            }
            topic.run().report().compared(found.count());
            if (consumer.position(partition) > targetOffset) {
                throw foreign("offset " + targetOffset + " has no record");
            }
            if (found.isEmpty()) {
                topic.run().target().pause(progressNs, "cannot read partition " + partition);
            }
        }
    }

    private void match(ConsumerRecord<byte[], byte[]> there, CommittedRecords records)
            throws CommandFailure, ObjectStoreException, RecoveryException {
        if (there.offset() != targetOffset) {
            throw foreign("offset " + targetOffset + " has no record");
        }
        var item = next(records);
        // The earlier run may have read the same cut after a compaction.
        while (item != null && topic.isCompacted() && !isSame(item.record(), there)) {
            item = next(records);
        }
        if (item == null || !isSame(item.record(), there)) {
            throw foreign("offset " + targetOffset + " has another record than the bucket");
        }
        arrived(item.record());
    }

    private static boolean isSame(Record record, ConsumerRecord<byte[], byte[]> there) {
        return record.timestamp() == there.timestamp()
                && Objects.equals(record.key(), Utils.wrapNullable(there.key()))
                && Objects.equals(record.value(), Utils.wrapNullable(there.value()))
                && Arrays.equals(record.headers(), there.headers().toArray());
    }

    private CommandFailure foreign(String fact) {
        return new CommandFailure(
                new Failure(
                        "the topic at the target has records that are not this export's, or has lost some",
                        "partition=" + partition + ": " + fact,
                        "stop its producers, delete it there and export again"));
    }
}
