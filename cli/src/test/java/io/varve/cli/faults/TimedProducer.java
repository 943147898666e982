// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Writes 50 records a second to all partitions in turn, and notes how long each answer takes.
/// Thread-safe.
final class TimedProducer implements AutoCloseable {
    static final int VALUE_BYTES = 500;

    private final KafkaProducer<byte[], byte[]> producer;
    private final ScheduledExecutorService pace = Executors.newSingleThreadScheduledExecutor();
    private final BlockingQueue<Long> answersNs = new LinkedBlockingQueue<>();
    private final Queue<Exception> failures = new ConcurrentLinkedQueue<>();

    TimedProducer(String bootstrap, String topic, int partitions) {
        producer =
                new KafkaProducer<>(
                        Map.of("bootstrap.servers", bootstrap),
                        new ByteArraySerializer(),
                        new ByteArraySerializer());
        AtomicInteger sent = new AtomicInteger();
        var _ =
                pace.scheduleAtFixedRate(
                        () -> send(topic, sent.getAndIncrement() % partitions),
                        0,
                        20,
                        TimeUnit.MILLISECONDS);
    }

    private void send(String topic, int partition) {
        long sentNs = System.nanoTime();
        var _ =
                producer.send(
                        new ProducerRecord<>(topic, partition, null, new byte[VALUE_BYTES]),
                        (_, failure) -> {
                            if (failure != null) {
                                failures.add(failure);
                            }
                            answersNs.add(System.nanoTime() - sentNs);
                        });
    }

    /// Counts from the last [#takeP99Ms].
    void awaitAnswers(int count) {
        await().atMost(Duration.ofMinutes(2)).until(() -> answersNs.size() >= count);
    }

    /// Of the records since the last call. None of them may have failed.
    double takeP99Ms() {
        producer.flush();
        List<Long> taken = new ArrayList<>();
        answersNs.drainTo(taken);
        assertThat(failures).isEmpty();
        Collections.sort(taken);
        return taken.get(taken.size() * 99 / 100) / 1e6;
    }

    @Override
    public void close() {
        pace.close();
        producer.close();
    }
}
