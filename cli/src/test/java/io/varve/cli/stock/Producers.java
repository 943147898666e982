// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.stock;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.varve.cli.durability.TransactionalWriter;
import io.varve.cli.faults.client.Ticks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.serialization.StringSerializer;

/// A light load with everything that a log can hold: all codecs, headers, tombstones, the broker's
/// timestamps, and transactions that commit, abort or lose their producer. Owner: the test's
/// thread.
final class Producers implements AutoCloseable {
    /// No value occurs twice in these two.
    static final String EVENTS = "events";

    static final String ORDERS = "orders";
    static final String STAMPED = "stamped";

    /// Compacted all the time.
    static final String PRICES = "prices";

    /// Was compacted, and no longer changes.
    static final String THINNED = "thinned";

    static final List<String> TOPICS = List.of(EVENTS, ORDERS, STAMPED, PRICES, THINNED);
    private static final int PARTITIONS = 2;
    private static final int KEYS = 20;

    private final List<Background> threads = new ArrayList<>();

    /// @param life different for each load on the same topics
    Producers(String bootstrap, int life, long seed) {
        threads.add(new Background(goOn -> writePlain(bootstrap, life, new Random(seed), goOn)));
        for (int id = 2 * life; id < 2 * life + 2; id++) {
            threads.add(
                    new Background(
                            new TransactionalWriter(bootstrap, ORDERS, PARTITIONS, id, seed + id)
                                    ::write));
        }
    }

    static void createTopics(String bootstrap, Logs logs) throws Exception {
        logs.admin()
                .createTopics(
                        List.of(
                                topic(EVENTS, Map.of()),
                                topic(ORDERS, Map.of()),
                                topic(STAMPED, Map.of("message.timestamp.type", "LogAppendTime")),
                                topic(
                                        PRICES,
                                        Map.of(
                                                "cleanup.policy",
                                                "compact",
                                                "segment.ms",
                                                "3000",
                                                "min.cleanable.dirty.ratio",
                                                "0.01")),
                                // One replica, because each replica of Kafka compacts to other
                                // bytes.
                                new NewTopic(THINNED, 1, (short) 1)
                                        .configs(Map.of("segment.ms", "60000"))))
                .all()
                .get();
        Logs.until("topics have leaders").until(() -> !logs.ends(TOPICS).isEmpty());
        thin(bootstrap, logs);
    }

    private static NewTopic topic(String name, Map<String, String> settings) {
        return new NewTopic(name, Optional.of(PARTITIONS), Optional.empty()).configs(settings);
    }

    /// Leaves gaps at the start, between batches and inside them.
    private static void thin(String bootstrap, Logs logs) throws Exception {
        long nowMs = System.currentTimeMillis();
        try (var producer =
                producer(
                        Map.of(
                                "bootstrap.servers",
                                bootstrap,
                                "transactional.id",
                                THINNED,
                                "compression.type",
                                "lz4"))) {
            producer.initTransactions();
            for (int round = 0; round < 8; round++) {
                producer.beginTransaction();
                for (int i = 0; i < 5; i++) {
                    String key = round % 2 == 1 && i == 2 ? "kept " + round : "key " + i;
                    // The last timestamp makes Kafka close the segment.
                    var _ =
                            producer.send(
                                    new ProducerRecord<>(
                                            THINNED,
                                            0,
                                            round == 7 ? nowMs + 600_000 : nowMs,
                                            key,
                                            i == 4 ? null : "round " + round));
                }
                producer.flush();
                if (round == 3) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
        }
        setPolicy(logs, "compact");
        Logs.until("Kafka compacts")
                .until(() ->
                        logs.batches(new TopicPartition(THINNED, 0), 0).getFirst().baseOffset()
                                > 0);
        setPolicy(logs, "delete");
    }

    private static void setPolicy(Logs logs, String policy) throws Exception {
        logs.admin()
                .incrementalAlterConfigs(
                        Map.of(
                                new ConfigResource(ConfigResource.Type.TOPIC, THINNED),
                                List.of(
                                        new AlterConfigOp(
                                                new ConfigEntry("cleanup.policy", policy),
                                                AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    static KafkaProducer<String, String> producer(Map<String, Object> settings) {
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private static void writePlain(String bootstrap, int life, Random random, BooleanSupplier goOn)
            throws Exception {
        var producers =
                Stream.of(CompressionType.values())
                        .map(codec ->
                                producer(
                                        Map.of(
                                                "bootstrap.servers",
                                                bootstrap,
                                                "compression.type",
                                                codec.name)))
                        .toList();
        try {
            List<Future<RecordMetadata>> answers = new ArrayList<>();
            for (int round = 0; goOn.getAsBoolean(); round++) {
                for (int i = 0; i < 12; i++) {
                    String topic = List.of(EVENTS, EVENTS, STAMPED, PRICES).get(i % 4);
                    String value =
                            topic.equals(PRICES) && random.nextInt(8) == 0
                                    ? null
                                    : life + "/" + round + "/" + i + "x".repeat(random.nextInt(40));
                    var record =
                            new ProducerRecord<>(
                                    topic,
                                    random.nextInt(PARTITIONS),
                                    "key " + random.nextInt(KEYS),
                                    value);
                    record.headers()
                            .add("round", String.valueOf(round).getBytes(UTF_8))
                            .add("none", null);
                    answers.add(producers.get(round % producers.size()).send(record));
                }
                Ticks.pass(Duration.ofMillis(150));
            }
            for (Future<RecordMetadata> answer : answers) {
                answer.get();
            }
        } finally {
            producers.forEach(producer -> producer.close(Duration.ZERO));
        }
    }

    /// @return ends that the producers have reached since the call
    static Map<TopicPartition, Long> awaitMore(Logs logs) {
        Map<TopicPartition, Long> ends =
                Logs.until("ends").until(() -> logs.ends(List.of(EVENTS, ORDERS)), _ -> true);
        ends.replaceAll((_, end) -> end + 30);
        logs.awaitEnds(ends);
        return ends;
    }

    /// Returns when all records are acknowledged and all transactions have ended.
    void finish() throws Exception {
        for (Background thread : threads) {
            thread.finish();
        }
    }

    @Override
    public void close() {
        threads.forEach(Background::close);
    }
}
