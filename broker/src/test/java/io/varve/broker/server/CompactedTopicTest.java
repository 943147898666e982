// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.manifest.PartitionId;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ObjectStores;
import io.varve.recovery.audit.Audit;
import io.varve.recovery.audit.AuditLevel;
import io.varve.recovery.audit.AuditOptions;
import io.varve.recovery.restore.RecoveryOptions;
import io.varve.recovery.restore.RecoveryRun;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A topic with `cleanup.policy=compact` as clients see it: while it is written, and after all that
/// is left of the cluster is its bucket.
final class CompactedTopicTest {
    private static final TopicPartition USERS = new TopicPartition("users", 0);
    private static final int KEYS = 20;
    private static final int ROUNDS = 20;

    @TempDir Path folder;
    private final TreeMap<Long, String> newest = new TreeMap<>();

    private RunningBroker start(String data) throws Exception {
        return RunningBroker.start(
                folder.resolve(data),
                Map.of(
                        "archive.bucket",
                        bucketUrl(),
                        "archive.interval.ms",
                        "100",
                        "archive.segment.age.ms",
                        "500",
                        "log.retention.check.interval.ms",
                        "200",
                        "offsets.topic.num.partitions",
                        "1"));
    }

    private String bucketUrl() {
        return folder.resolve("bucket").toUri().toString();
    }

    @Test
    @Tag("long")
    @Tag("every-run")
    void aClusterOutOfItsBucketHasTheNewestRecordOfEachKeyAtItsOffset() throws Exception {
        PartitionId id;
        try (RunningBroker running = start("first")) {
            running.createTopic(
                    "users", Map.of("cleanup.policy", "compact", "min.cleanable.dirty.ratio", "0"));
            write(running);
            try (Admin admin = Admin.create(new HashMap<>(running.client()))) {
                id =
                        new PartitionId(
                                admin.describeTopics(List.of("users"))
                                        .allTopicNames()
                                        .get()
                                        .get("users")
                                        .topicId(),
                                0);
                assertThatThrownBy(() ->
                                admin.deleteRecords(Map.of(USERS, RecordsToDelete.beforeOffset(5)))
                                        .all()
                                        .get())
                        .hasCauseInstanceOf(PolicyViolationException.class);
            }
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> isCompacted(id, KEYS * ROUNDS));
            assertThat(read(running))
                    .as("clients see no error meanwhile")
                    .containsAllEntriesOf(newest);
        }

        try (ObjectStore bucket = ObjectStores.openExisting(bucketUrl())) {
            assertThat(Audit.run(bucket, AuditOptions.of(AuditLevel.BYTES)).findings()).isEmpty();
            new RecoveryRun(
                            bucket,
                            RecoveryOptions.careful("test").withForce(),
                            InstantSource.system(),
                            step -> {})
                    .run();
        }

        try (RunningBroker restored = start("second")) {
            assertThat(read(restored)).isEqualTo(newest);
            try (KafkaConsumer<String, String> consumer = consumer(restored)) {
                assertThat(consumer.committed(java.util.Set.of(USERS)).get(USERS).offset())
                        .isEqualTo(ROUNDS);
            }
        }
    }

    /// With default settings otherwise, so a segment would come after an hour.
    @Test
    @Tag("long")
    void theLargestLagErasesValuesOfAnIdlePartitionAlsoAfterARestart() throws Exception {
        try (RunningBroker running = RunningBroker.start(folder, Map.of())) {
            running.createTopic(
                    "users", Map.of("cleanup.policy", "compact", "max.compaction.lag.ms", "2000"));
            writeAndDelete(running, "first");
            awaitOnlyTombstones(running);
            writeAndDelete(running, "second");
        }
        try (RunningBroker running = RunningBroker.start(folder, Map.of())) {
            awaitOnlyTombstones(running);
        }
    }

    private static void writeAndDelete(RunningBroker running, String key) throws Exception {
        try (var producer =
                new KafkaProducer<>(
                        new HashMap<>(running.client()),
                        new StringSerializer(),
                        new StringSerializer())) {
            producer.send(new ProducerRecord<>("users", key, "secret")).get();
            producer.send(new ProducerRecord<>("users", key, null)).get();
        }
    }

    private static void awaitOnlyTombstones(RunningBroker running) {
        long begunNs = System.nanoTime();
        Awaitility.await()
                .pollInterval(Duration.ofMillis(250))
                .untilAsserted(() ->
                        assertThat(read(running).values())
                                .isNotEmpty()
                                .allMatch(record -> record.endsWith("=null")));
        System.out.println("erased after " + Duration.ofNanos(System.nanoTime() - begunNs));
    }

    private void write(RunningBroker running) throws Exception {
        try (KafkaProducer<String, String> producer =
                        new KafkaProducer<>(
                                new HashMap<>(running.client()),
                                new StringSerializer(),
                                new StringSerializer());
                KafkaConsumer<String, String> consumer = consumer(running)) {
            for (int round = 1; round <= ROUNDS; round++) {
                for (int key = 0; key < KEYS; key++) {
                    String value = key == 0 ? null : "v" + round;
                    var sent = producer.send(new ProducerRecord<>("users", 0, "k" + key, value));
                    if (round == ROUNDS) {
                        newest.put(sent.get().offset(), "k" + key + "=" + value);
                    }
                }
                consumer.commitSync(Map.of(USERS, new OffsetAndMetadata(round)));
            }
        }
    }

    private static KafkaConsumer<String, String> consumer(RunningBroker running) {
        Map<String, Object> settings = new HashMap<>(running.client());
        settings.put("group.id", "readers");
        settings.put("enable.auto.commit", "false");
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    private boolean isCompacted(PartitionId id, long end) throws ObjectStoreException {
        try (ObjectStore bucket = ObjectStores.openExisting(bucketUrl())) {
            Optional<PartitionManifest> manifest = ManifestStore.newest(bucket, "users", id, 1);
            return manifest.isPresent()
                    && manifest.get().archivedEnd() == end
                    && manifest.get().entries().stream().allMatch(SegmentEntry::compacted);
        }
    }

    /// From the start until the end is reached.
    private static TreeMap<Long, String> read(RunningBroker running) {
        TreeMap<Long, String> records = new TreeMap<>();
        try (KafkaConsumer<String, String> consumer = consumer(running)) {
            consumer.assign(List.of(USERS));
            consumer.seekToBeginning(List.of(USERS));
            long end = consumer.endOffsets(List.of(USERS)).get(USERS);
            while (consumer.position(USERS) < end) {
                for (ConsumerRecord<String, String> read : consumer.poll(Duration.ofSeconds(1))) {
                    records.put(read.offset(), read.key() + "=" + read.value());
                }
            }
        }
        return records;
    }
}
