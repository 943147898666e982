// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.export;

import io.varve.admin.CommandFailure;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/// What exports have done at a cluster, kept in a topic of that cluster so that any machine can go
/// on. The first run that begins a topic decides its cut. The last one owns it. Thread-safe.
final class ExportLog implements AutoCloseable {
    static final String TOPIC = "_varve_exports";

    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);

    /// An owner writes for at most this long without looking for a successor.
    private static final Duration LEASE = Duration.ofMillis(500);

    private static final int ENTRY_BYTES_MAX = 64 << 20;

    private final KafkaTarget target;
    private final String run = UUID.randomUUID().toString();
    private final Map<String, State> states = new HashMap<>();
    private final Map<String, String> owners = new HashMap<>();
    private final Set<String> takenOver = new HashSet<>();
    private @Nullable KafkaConsumer<byte[], byte[]> consumer;
    private @Nullable KafkaProducer<byte[], byte[]> producer;
    private long readAtNs;

    /// One record of the topic.
    ///
    /// @param topics by `NAME.ID` at the target
    record Entry(int version, String run, Map<String, State> topics) {}

    /// The steps of one topic's export; null for those not taken.
    ///
    /// @param settled groups that need no commit any more; not null once the settings are final
    record State(@Nullable Begun begun, @Nullable Written written, @Nullable List<String> settled) {
        static final State NONE = new State(null, null, null);

        State then(State later) {
            return new State(
                    begun == null ? later.begun : begun,
                    written == null ? later.written : written,
                    later.settled == null ? settled : later.settled);
        }
    }

    record Begun(ExportCut cut, TargetSettings.Wanted settings) {}

    /// @param records by partition
    /// @param groups translated offsets by group and partition
    /// @param expires whether the topic's retention would delete records at once
    record Written(
            List<Long> records,
            Map<String, Map<Integer, Long>> groups,
            boolean expires,
            List<String> lost) {}

    ExportLog(KafkaTarget target) {
        this.target = target;
    }

    static String keyOf(TopicDescription topic) {
        return topic.name() + "." + topic.topicId();
    }

    synchronized State of(TopicDescription topic) {
        return states.getOrDefault(keyOf(topic), State.NONE);
    }

    void create(short replicationFactor) throws CommandFailure {
        target.create(
                new NewTopic(TOPIC, 1, replicationFactor)
                        .configs(
                                Map.of(
                                        "cleanup.policy",
                                        "delete",
                                        "retention.ms",
                                        "-1",
                                        "retention.bytes",
                                        "-1")));
    }

    /// Reads up to the end of the topic, which must exist.
    synchronized void read() throws CommandFailure {
        long sinceNs = System.nanoTime();
        if (consumer == null) {
            consumer = target.consumer();
            consumer.assign(List.of(PARTITION));
            consumer.seekToBeginning(List.of(PARTITION));
        }
        long end =
                consumer.endOffsets(List.of(PARTITION), KafkaTarget.PATIENCE)
                        .getOrDefault(PARTITION, 0L);
        while (consumer.position(PARTITION, KafkaTarget.PATIENCE) < end) {
            ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofSeconds(1));
            if (records.isEmpty()) {
                target.pause(sinceNs, "cannot read topic " + TOPIC);
            }
            for (ConsumerRecord<byte[], byte[]> record : records) {
                Entry entry =
                        ExportJson.read(
                                record.value(),
                                Entry.class,
                                "topic=" + TOPIC + ", offset=" + record.offset());
                entry.topics()
                        .forEach((key, state) -> {
                            states.merge(key, state, State::then);
                            if (state.begun() != null && owners.put(key, entry.run()) != null) {
                                takenOver.add(key);
                            }
                        });
            }
        }
        readAtNs = sinceNs;
    }

    /// Makes this run the owner of topics, in one record so that they share a cut. Returns when
    /// earlier owners have stopped sending.
    synchronized void begin(Map<String, State> topics) throws CommandFailure {
        append(topics);
        if (topics.keySet().stream().anyMatch(takenOver::contains)) {
            KafkaTarget.pause(LEASE.multipliedBy(2));
        }
    }

    synchronized void append(Map<String, State> topics) throws CommandFailure {
        if (producer == null) {
            Map<String, Object> settings = target.settings();
            settings.putAll(
                    Map.of(
                            "compression.type",
                            "gzip",
                            "linger.ms",
                            0,
                            "max.request.size",
                            ENTRY_BYTES_MAX,
                            "buffer.memory",
                            ENTRY_BYTES_MAX));
            producer =
                    new KafkaProducer<>(
                            settings, new ByteArraySerializer(), new ByteArraySerializer());
        }
        try {
            producer.send(
                            new ProducerRecord<>(
                                    TOPIC,
                                    0,
                                    null,
                                    ExportJson.write(new Entry(ExportJson.VERSION, run, topics))))
                    .get();
        } catch (ExecutionException e) {
            throw new CommandFailure(
                    "cannot keep the state of the export: topic=" + TOPIC + ": " + e.getMessage(),
                    e);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
        read();
    }

    /// @throws CommandFailure a later run has taken the topic over
    synchronized void requireOwner(TopicDescription topic) throws CommandFailure {
        if (System.nanoTime() - readAtNs > LEASE.toNanos()) {
            read();
        }
        if (!run.equals(owners.get(keyOf(topic)))) {
            throw new CommandFailure(
                    "a later export of this topic has taken over, so this one stops: topic="
                            + topic.name());
        }
    }

    @Override
    public synchronized void close() {
        if (producer != null) {
            producer.close(Duration.ZERO);
        }
        if (consumer != null) {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }
}
