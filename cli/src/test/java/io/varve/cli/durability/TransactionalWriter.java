// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.durability;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringSerializer;

/// Writes random transactions into all partitions of a topic and remembers what became of each.
/// Starts anew, as an application does, when its producer fails or, sometimes, in the middle.
public final class TransactionalWriter {
    /// Leaves brokers the processor that they need to start.
    private static final int PAUSE_MS_MAX = 400;

    private enum Outcome {
        COMMITTED,
        ABORTED,
        /// The producer failed while it committed.
        UNKNOWN
    }

    private record Written(int number, Map<Integer, List<String>> values, Outcome outcome) {}

    private final String bootstrap;
    private final String topic;
    private final int partitions;
    private final int id;
    private final Random random;
    private final List<Written> history = new ArrayList<>();
    private KafkaProducer<String, String> producer;
    private int restarts;

    public TransactionalWriter(String bootstrap, String topic, int partitions, int id, long seed) {
        this.bootstrap = bootstrap;
        this.topic = topic;
        this.partitions = partitions;
        this.id = id;
        this.random = new Random(seed);
    }

    private KafkaProducer<String, String> start() {
        restarts++;
        KafkaProducer<String, String> fresh =
                new KafkaProducer<>(
                        Map.of(
                                "bootstrap.servers",
                                bootstrap,
                                "transactional.id",
                                topic + "-" + id,
                                "linger.ms",
                                random.nextInt(5)),
                        new StringSerializer(),
                        new StringSerializer());
        fresh.initTransactions();
        return fresh;
    }

    /// Returns when it has been told to stop, after a last transaction that no fault hits.
    public void write(BooleanSupplier goOn) {
        producer = start();
        for (int number = 0; goOn.getAsBoolean(); number++) {
            history.add(write(number, random.nextInt(10)));
            KillLoopIT.waitMs(random.nextInt(PAUSE_MS_MAX));
        }
        history.add(write(history.size(), 9));
        producer.close();
        System.out.println(
                topic
                        + "-"
                        + id
                        + ": producers="
                        + restarts
                        + ", unknown="
                        + history.stream()
                                .filter(each -> each.outcome() == Outcome.UNKNOWN)
                                .count());
    }

    private Written write(int number, int draw) {
        Map<Integer, List<String>> values = new HashMap<>();
        Outcome outcome = Outcome.ABORTED;
        try {
            producer.beginTransaction();
            int records = 1 + random.nextInt(8);
            for (int i = 0; i < records; i++) {
                int partition = random.nextInt(partitions);
                String value = id + " " + number + " " + i;
                values.computeIfAbsent(partition, _ -> new ArrayList<>()).add(value);
                var _ = producer.send(new ProducerRecord<>(topic, partition, null, value));
            }
            if (random.nextInt(3) == 0) {
                producer.flush();
            }
            if (draw == 0) {
                producer.close(Duration.ZERO); // as if it had crashed
                producer = start();
            } else if (draw <= 2) {
                producer.abortTransaction();
            } else {
                outcome = Outcome.UNKNOWN;
                commit();
                outcome = Outcome.COMMITTED;
            }
        } catch (KafkaException e) {
            System.out.println(topic + "-" + id + ", transaction " + number + ": " + e);
            producer.close(Duration.ZERO);
            producer = start();
        }
        return new Written(number, values, outcome);
    }

    private void commit() {
        while (true) {
            try {
                producer.commitTransaction();
                return;
            } catch (TimeoutException again) {
                System.out.println(topic + "-" + id + ": commit takes long");
            }
        }
    }

    /// Compares with what consumers saw in each partition.
    ///
    /// @return how many transactions were committed
    int check(List<List<String>> seen) {
        List<List<String>> mine =
                seen.stream()
                        .map(values ->
                                values.stream()
                                        .filter(value -> value.startsWith(id + " "))
                                        .toList())
                        .toList();
        List<List<String>> expected = new ArrayList<>();
        for (int partition = 0; partition < partitions; partition++) {
            expected.add(new ArrayList<>());
        }
        int committed = 0;
        for (Written each : history) {
            if (each.outcome() == Outcome.COMMITTED
                    || (each.outcome() == Outcome.UNKNOWN && isAnywhere(each, mine))) {
                committed++;
                each.values()
                        .forEach((partition, values) -> expected.get(partition).addAll(values));
            }
        }
        assertThat(mine).as("producer %s of %s", id, topic).isEqualTo(expected);
        return committed;
    }

    private static boolean isAnywhere(Written transaction, List<List<String>> seen) {
        return transaction.values().entrySet().stream()
                .anyMatch(entry -> seen.get(entry.getKey()).contains(entry.getValue().getFirst()));
    }
}
