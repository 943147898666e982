// SPDX-License-Identifier: Apache-2.0
package io.varve.bench;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// The ends of a topic that is copied from one cluster to another. Immutable.
record Backlog(Map<String, Object> client, String topic, int partitions) {
    private static final long LOOK_NS = 20_000_000;
    private static final long STALL_NS = 60_000_000_000L;

    /// Deletes all records, so that a consumer from the start reads only the next ones.
    String trim() throws Exception {
        try (KafkaConsumer<byte[], byte[]> consumer = consumer();
                Admin admin = Admin.create(client)) {
            Map<TopicPartition, RecordsToDelete> all = new HashMap<>();
            ends(consumer)
                    .forEach((partition, end) ->
                            all.put(partition, RecordsToDelete.beforeOffset(end)));
            admin.deleteRecords(all).all().get();
        }
        return "ok=1";
    }

    /// Waits until the topic has grown by so many records. The time counts from the first of them,
    /// as a consumer's does.
    ///
    /// @param ready told when the copy may begin
    String arrival(int records, Consumer<String> ready) {
        try (KafkaConsumer<byte[], byte[]> consumer = consumer()) {
            long before = size(consumer);
            ready.accept("size=" + before);
            long startNs = System.nanoTime();
            long grownNs = startNs;
            for (long arrived = 0; arrived < records; ) {
                LockSupport.parkNanos(LOOK_NS);
                long askedNs = System.nanoTime();
                long now = size(consumer) - before;
                startNs = now == 0 ? askedNs : startNs;
                grownNs = now > arrived ? System.nanoTime() : grownNs;
                arrived = now;
                if (arrived > records || askedNs - grownNs > STALL_NS) {
                    return "failed=" + (records - arrived);
                }
            }
            return String.format(
                    Locale.ROOT, "seconds=%.4f records=%d", (grownNs - startNs) / 1e9, records);
        }
    }

    private long size(KafkaConsumer<byte[], byte[]> consumer) {
        return ends(consumer).values().stream().mapToLong(Long::longValue).sum();
    }

    private Map<TopicPartition, Long> ends(KafkaConsumer<byte[], byte[]> consumer) {
        return consumer.endOffsets(consumer.assignment());
    }

    private KafkaConsumer<byte[], byte[]> consumer() {
        var consumer =
                new KafkaConsumer<>(
                        client, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        consumer.assign(
                IntStream.range(0, partitions)
                        .mapToObj(partition -> new TopicPartition(topic, partition))
                        .toList());
        return consumer;
    }
}
