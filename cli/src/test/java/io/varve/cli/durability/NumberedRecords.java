// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.durability;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/// The records of one partition, each a function of its number, so that gigabytes are compared
/// without keeping any. Every eighth record has the key of the one before. Owner: one thread.
final class NumberedRecords {
    static final String TOPIC = "orders";
    static final int VALUE_BYTES = 1_000;

    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
    private static final int REPLACED_EVERY = 8;
    private static final Duration STALLED = Duration.ofMinutes(2);

    private long count;
    private long countBeforeGap;
    private long gap;

    /// Records that are written from now on have offsets this much higher.
    void leaveOut(long offsets) {
        countBeforeGap = count;
        gap = offsets;
    }

    long endOffset() {
        return offset(count);
    }

    /// In the producer's default batches of 16 KiB. With the five requests in flight of an
    /// idempotent producer, this would take longer than all other steps together. No retry changes
    /// the order.
    void write(String bootstrap, long records) {
        AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(
                        Map.of(
                                "bootstrap.servers",
                                bootstrap,
                                "enable.idempotence",
                                "false",
                                "retries",
                                "0",
                                "max.in.flight.requests.per.connection",
                                "200"),
                        new ByteArraySerializer(),
                        new ByteArraySerializer())) {
            for (long end = count + records; count < end && failure.get() == null; count++) {
                var _ =
                        producer.send(
                                new ProducerRecord<>(TOPIC, 0, key(count), value(count)),
                                (_, error) -> failure.compareAndSet(null, error));
            }
        }
        assertThat(failure.get()).as("the producer's error").isNull();
    }

    /// Reads the whole partition, and compares offset, key and value of each record.
    ///
    /// @param compacted records that have a newer one with their key must be gone
    void compare(String bootstrap, boolean compacted) {
        try (KafkaConsumer<byte[], byte[]> consumer = consumerAt(bootstrap, 0)) {
            assertThat(consumer.endOffsets(List.of(PARTITION)))
                    .containsEntry(PARTITION, endOffset());
            long number = 0;
            while (number < count) {
                for (ConsumerRecord<byte[], byte[]> record : poll(consumer)) {
                    number += compacted && isReplaced(number) ? 1 : 0;
                    if (record.offset() != offset(number)
                            || !Arrays.equals(record.key(), key(number))
                            || !Arrays.equals(record.value(), value(number))) {
                        throw new AssertionError(
                                "another record than was written: offset="
                                        + record.offset()
                                        + ", expectedOffset="
                                        + offset(number));
                    }
                    number++;
                }
            }
        }
    }

    /// Whether the last record that compaction removes is gone. It takes the oldest first.
    boolean isCompacted(String bootstrap) {
        long last = offset(count / REPLACED_EVERY * REPLACED_EVERY - 2);
        try (KafkaConsumer<byte[], byte[]> consumer = consumerAt(bootstrap, last)) {
            return poll(consumer).iterator().next().offset() > last;
        }
    }

    private static KafkaConsumer<byte[], byte[]> consumerAt(String bootstrap, long offset) {
        KafkaConsumer<byte[], byte[]> consumer = ReadBack.consumer(bootstrap, Map.of());
        consumer.assign(List.of(PARTITION));
        consumer.seek(PARTITION, offset);
        return consumer;
    }

    private static ConsumerRecords<byte[], byte[]> poll(KafkaConsumer<byte[], byte[]> consumer) {
        long deadlineNs = System.nanoTime() + STALLED.toNanos();
        while (System.nanoTime() - deadlineNs < 0) {
            ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofSeconds(1));
            if (!records.isEmpty()) {
                return records;
            }
        }
        throw new AssertionError("no record comes: offset=" + consumer.position(PARTITION));
    }

    private long offset(long number) {
        return number < countBeforeGap ? number : number + gap;
    }

    private boolean isReplaced(long number) {
        return number + 1 < count && keyNumber(number + 1) == number;
    }

    private static long keyNumber(long number) {
        return number % REPLACED_EVERY == REPLACED_EVERY - 1 ? number - 1 : number;
    }

    private static byte[] key(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(keyNumber(number)).array();
    }

    private static byte[] value(long number) {
        byte[] value = new byte[VALUE_BYTES];
        new SplittableRandom(number).nextBytes(value);
        return value;
    }
}
