// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.durability;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringSerializer;

/// Writes transactions until it is closed, also while its brokers die. Transaction n has the record
/// n in every partition, and every third one is aborted. Thread-safe.
final class SteadyTransactions implements AutoCloseable {
    private final String topic;
    private final int partitions;
    private final Duration open;
    private final KafkaProducer<String, String> producer;
    private final List<Instant> commits = new CopyOnWriteArrayList<>();
    private final Thread thread;

    SteadyTransactions(String bootstrap, String topic, int partitions) {
        this(bootstrap, topic, partitions, Duration.ZERO);
    }

    /// @param open how long each transaction stays open
    SteadyTransactions(String bootstrap, String topic, int partitions, Duration open) {
        this.open = open;
        this.topic = topic;
        this.partitions = partitions;
        producer =
                new KafkaProducer<>(
                        Map.of("bootstrap.servers", bootstrap, "transactional.id", topic),
                        new StringSerializer(),
                        new StringSerializer());
        producer.initTransactions();
        thread = Thread.ofPlatform().daemon().start(this::write);
    }

    private static boolean isCommitted(int number) {
        return number % 3 != 2;
    }

    private void write() {
        try {
            for (int number = 0; ; number++) {
                producer.beginTransaction();
                for (int partition = 0; partition < partitions; partition++) {
                    var _ =
                            producer.send(
                                    new ProducerRecord<>(topic, partition, null, "" + number));
                }
                producer.flush();
                LockSupport.parkNanos(open.toNanos());
                if (isCommitted(number)) {
                    producer.commitTransaction();
                    commits.add(Instant.now());
                } else {
                    producer.abortTransaction();
                }
            }
        } catch (KafkaException | IllegalStateException e) {
            System.out.println(topic + " ends after " + commits.size() + " commits: " + e);
        }
    }

    int commits() {
        return commits.size();
    }

    /// All partitions have the same transactions: the first committed ones, and at least those that
    /// were committed before this time.
    void checkRestored(List<List<String>> seen, Instant restoredUntil) {
        int promised = (int) commits.stream().filter(at -> at.isBefore(restoredUntil)).count();
        int restored = seen.getFirst().size();
        List<String> first =
                IntStream.iterate(0, number -> number + 1)
                        .filter(SteadyTransactions::isCommitted)
                        .limit(restored)
                        .mapToObj(Integer::toString)
                        .toList();
        assertThat(seen).as("whole transactions of " + topic).containsOnly(first);
        // The last commit may have been carried out and not answered.
        assertThat(restored).as("transactions of " + topic).isBetween(promised, commits() + 1);
    }

    @Override
    public void close() {
        thread.interrupt();
        producer.close(Duration.ZERO);
    }
}
