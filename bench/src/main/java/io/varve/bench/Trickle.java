// SPDX-License-Identifier: Apache-2.0
package io.varve.bench;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// The load of a quiet cluster: a producer sends single records at a steady rate, and the only
/// consumer of a group reads them. Both have Kafka's default settings.
final class Trickle {
    /// The first records open connections and fetch sessions, and are not measured.
    private static final int SETTLE_SECONDS = 1;

    private static final long PATIENCE_NS = Duration.ofSeconds(60).toNanos();

    private final Map<String, Object> client;
    private final String topic;
    private final byte[][] values;

    Trickle(Map<String, Object> client, String topic, byte[][] values) {
        this.client = client;
        this.topic = topic;
        this.values = values;
    }

    static void waitUntil(long dueNs) {
        for (long now = System.nanoTime(); now < dueNs; now = System.nanoTime()) {
            LockSupport.parkNanos(dueNs - now);
        }
    }

    /// @param answers gets one line when the measured time begins, and one when it ends
    /// @return latencies from when a record was due until the consumer had it
    String run(int rate, int seconds, Consumer<String> answers)
            throws InterruptedException, ExecutionException {
        int settling = rate * SETTLE_SECONDS;
        long[] latencies = new long[settling + rate * seconds];
        Map<String, Object> member = new HashMap<>(client);
        member.put("group.id", "trickle-" + System.nanoTime());
        try (var producer =
                        new KafkaProducer<>(
                                client, new ByteArraySerializer(), new ByteArraySerializer());
                var consumer =
                        new KafkaConsumer<>(
                                member, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            producer.partitionsFor(topic);
            join(consumer);
            FutureTask<Boolean> sending =
                    new FutureTask<>(() -> send(producer, rate, latencies.length), true);
            Thread.ofPlatform().start(sending);
            long lastNs = System.nanoTime();
            for (int read = 0; read < latencies.length; ) {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofSeconds(1))) {
                    lastNs = System.nanoTime();
                    latencies[read++] = lastNs - ByteBuffer.wrap(record.value()).getLong();
                    if (read == settling) {
                        answers.accept("begun=1");
                    }
                }
                checkPatience(lastNs, "no record came");
            }
            answers.accept("ended=1");
            sending.get();
        }
        long[] measured = Arrays.copyOfRange(latencies, settling, latencies.length);
        Arrays.sort(measured);
        return String.format(
                Locale.ROOT,
                "p50=%.3f p99=%.3f",
                measured[measured.length / 2] / 1e6,
                measured[(int) (measured.length * 0.99)] / 1e6);
    }

    /// A new group begins at the end of each partition.
    private void join(KafkaConsumer<byte[], byte[]> consumer) {
        long startNs = System.nanoTime();
        consumer.subscribe(List.of(topic));
        while (consumer.assignment().isEmpty()) {
            consumer.poll(Duration.ofMillis(50));
            checkPatience(startNs, "the consumer got no partitions");
        }
        consumer.assignment().forEach(consumer::position);
    }

    /// Each value begins with the time at which it was due.
    private void send(KafkaProducer<byte[], byte[]> producer, int rate, int records) {
        long startNs = System.nanoTime();
        for (int i = 0; i < records; i++) {
            long dueNs = startNs + i * 1_000_000_000L / rate;
            byte[] value = values[i % values.length].clone();
            ByteBuffer.wrap(value).putLong(dueNs);
            waitUntil(dueNs);
            var _ = producer.send(new ProducerRecord<>(topic, value));
        }
    }

    private void checkPatience(long sinceNs, String fact) {
        if (System.nanoTime() - sinceNs > PATIENCE_NS) {
            throw new IllegalStateException(fact + " for a minute: topic=" + topic);
        }
    }
}
