// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.recovery;

import io.varve.admin.CommandFailure;
import io.varve.objectstore.Causes;
import io.varve.recovery.Failure;
import io.varve.recovery.undo.KeyRepair;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.Utils;

/// Writes keys of one compacted partition again, and never lets such a record win against one that
/// a client writes meanwhile. Each group of records is a transaction. It is committed only if no
/// other record of its keys came between the last look and the write. Owner: one thread.
final class KeyWriter {
    private static final int GROUP_BYTES = 4 << 20;
    private static final int GROUP_RECORDS = 10_000;
    private static final int TRIES_MAX = 50;
    private static final Duration POLL = Duration.ofMillis(100);

    /// Longer than a transaction may be open by default.
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private final Clients clients;
    private final TopicPartition partition;

    /// The newest known offset of each key that is still to be written.
    private final Map<UUID, Long> wanted;

    private final Map<UUID, ProducerRecord<byte[], byte[]>> group = new LinkedHashMap<>();

    /// Keys whose newest record is an aborted one of ours. A reader of uncommitted records would
    /// keep it, so these keys get their newest committed value once more.
    private final Set<UUID> overwritten = new HashSet<>();

    private long checkedEnd;
    private int groupBytes;
    private int keysAtOnce = GROUP_RECORDS;
    private long written;

    /// The clients of one topic.
    record Clients(
            KafkaProducer<byte[], byte[]> producer,
            KafkaConsumer<byte[], byte[]> committed,
            KafkaConsumer<byte[], byte[]> uncommitted)
            implements AutoCloseable {
        static final String TRANSACTIONAL_ID = "varve-undo-";

        /// Aborts what a killed run has left open.
        static Clients of(Properties login, String topic) {
            Properties producing = new Properties();
            producing.putAll(login);
            producing.setProperty("transactional.id", TRANSACTIONAL_ID + topic);
            producing.setProperty("max.request.size", Integer.toString(Integer.MAX_VALUE));
            producing.setProperty("compression.type", "lz4");
            var clients =
                    new Clients(
                            new KafkaProducer<>(
                                    producing,
                                    new ByteArraySerializer(),
                                    new ByteArraySerializer()),
                            consumer(login, "read_committed"),
                            consumer(login, "read_uncommitted"));
            try {
                clients.producer.initTransactions();
                return clients;
            } catch (KafkaException e) {
                clients.close();
                throw e;
            }
        }

        private static KafkaConsumer<byte[], byte[]> consumer(Properties login, String isolation) {
            Properties properties = new Properties();
            properties.putAll(login);
            properties.remove("group.id");
            properties.setProperty("isolation.level", isolation);
            properties.setProperty("enable.auto.commit", "false");
            properties.setProperty("auto.offset.reset", "none");
            properties.setProperty("fetch.max.wait.ms", "20");
            return new KafkaConsumer<>(
                    properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        }

        @Override
        public void close() {
            producer.close(Duration.ofSeconds(5));
            committed.close();
            uncommitted.close();
        }
    }

    /// @param wanted see [KeyRepair.Writes#lastOffsets]; it is changed
    /// @param checkedEnd no key has a record below it that `wanted` does not know
    KeyWriter(Clients clients, TopicPartition partition, Map<UUID, Long> wanted, long checkedEnd) {
        this.clients = clients;
        this.partition = partition;
        this.wanted = wanted;
        this.checkedEnd = checkedEnd;
    }

    void add(SimpleRecord record) throws CommandFailure {
        byte[] key = Utils.toArray(record.key());
        byte[] value = Utils.toNullableArray(record.value());
        UUID hash = KeyRepair.hash(record.key());
        if (wanted.containsKey(hash)) {
            List<Header> headers =
                    Arrays.stream(record.headers())
                            .<Header>map(header -> new RecordHeader(header.key(), header.value()))
                            .toList();
            group.put(
                    hash,
                    new ProducerRecord<>(
                            partition.topic(), partition.partition(), key, value, headers));
            groupBytes += key.length + (value == null ? 0 : value.length);
        }
        if (groupBytes >= GROUP_BYTES || group.size() >= GROUP_RECORDS) {
            writeGroup();
        }
    }

    /// @return how many keys got their value
    long finish() throws CommandFailure {
        if (!group.isEmpty()) {
            writeGroup();
        }
        return written;
    }

    /// Where clients write the same keys, smaller transactions get through.
    private void writeGroup() throws CommandFailure {
        int failures = 0;
        catchUp();
        while (!group.isEmpty()) {
            List<UUID> keys = group.keySet().stream().limit(keysAtOnce).toList();
            if (commit(keys)) {
                for (UUID key : keys) {
                    written += wanted.remove(key) == null ? 0 : 1;
                    group.remove(key);
                    overwritten.remove(key);
                }
                keysAtOnce = Math.min(GROUP_RECORDS, 2 * keysAtOnce);
                failures = 0;
            } else if (++failures > TRIES_MAX) {
                throw new CommandFailure(
                        new Failure(
                                "clients keep writing a key that is to get another value",
                                "partition=" + partition,
                                "run it again"));
            } else {
                keysAtOnce = Math.max(1, keys.size() / 4);
            }
            if (!group.isEmpty()) {
                catchUp();
            }
        }
        groupBytes = 0;
    }

    /// Waits for the transactions that are open now, and gives up the keys that others have
    /// written.
    private void catchUp() throws CommandFailure {
        long end =
                clients.uncommitted()
                        .endOffsets(List.of(partition))
                        .getOrDefault(partition, checkedEnd);
        read(
                clients.committed(),
                end,
                (hash, record) -> {
                    if (record.offset() > wanted.getOrDefault(hash, -1L)) {
                        wanted.remove(hash);
                        if (overwritten.contains(hash)) {
                            group.put(
                                    hash,
                                    new ProducerRecord<>(
                                            partition.topic(),
                                            partition.partition(),
                                            record.key(),
                                            record.value(),
                                            record.headers()));
                        } else {
                            group.remove(hash);
                        }
                    }
                });
        checkedEnd = end;
    }

    /// @return false when it was aborted
    private boolean commit(List<UUID> keys) throws CommandFailure {
        KafkaProducer<byte[], byte[]> producer = clients.producer();
        producer.beginTransaction();
        Map<UUID, Future<RecordMetadata>> sent = new HashMap<>();
        for (UUID key : keys) {
            // A record that was sent once cannot be sent again.
            ProducerRecord<byte[], byte[]> record = Objects.requireNonNull(group.get(key));
            sent.put(
                    key,
                    producer.send(
                            new ProducerRecord<>(
                                    record.topic(),
                                    record.partition(),
                                    record.key(),
                                    record.value(),
                                    List.of(record.headers().toArray()))));
        }
        producer.flush();
        Map<UUID, Long> offsets = new HashMap<>();
        for (Map.Entry<UUID, Future<RecordMetadata>> each : sent.entrySet()) {
            offsets.put(each.getKey(), offsetOf(each.getValue()));
        }
        Set<UUID> raced = new HashSet<>();
        read(
                clients.uncommitted(),
                Collections.max(offsets.values()),
                (hash, record) -> {
                    if (record.offset() < offsets.getOrDefault(hash, -1L)) {
                        raced.add(hash);
                    }
                });
        if (raced.isEmpty()) {
            producer.commitTransaction();
            return true;
        }
        overwritten.addAll(raced);
        producer.abortTransaction();
        return false;
    }

    private long offsetOf(Future<RecordMetadata> sent) throws CommandFailure {
        try {
            return sent.get().offset();
        } catch (ExecutionException e) {
            throw new CommandFailure(
                    "a key cannot be written: partition=" + partition + ", " + Causes.of(e), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure("interrupted", e);
        }
    }

    /// Gives the records with a key from the checked end to `end`.
    private void read(
            KafkaConsumer<byte[], byte[]> consumer,
            long end,
            BiConsumer<UUID, ConsumerRecord<byte[], byte[]>> sink)
            throws CommandFailure {
        consumer.assign(List.of(partition));
        consumer.seek(partition, checkedEnd);
        long movedNs = System.nanoTime();
        for (long position = checkedEnd; position < end; ) {
            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
                if (record.offset() < end && record.key() != null) {
                    sink.accept(KeyRepair.hash(ByteBuffer.wrap(record.key())), record);
                }
            }
            if (consumer.position(partition) > position) {
                position = consumer.position(partition);
                movedNs = System.nanoTime();
            } else if (System.nanoTime() - movedNs > PATIENCE.toNanos()) {
                throw new CommandFailure(
                        new Failure(
                                "a transaction stays open, or the leader does not answer",
                                "partition=" + partition + ", offset=" + position,
                                "run it again"));
            }
        }
    }
}
