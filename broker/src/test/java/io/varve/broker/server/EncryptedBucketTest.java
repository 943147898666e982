// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.broker.cluster.BrokerStartException;
import io.varve.manifest.encryption.BucketEncryption;
import io.varve.manifest.encryption.KeyRing;
import io.varve.manifest.encryption.MasterKey;
import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStores;
import io.varve.objectstore.PutMode;
import io.varve.recovery.audit.Audit;
import io.varve.recovery.audit.AuditLevel;
import io.varve.recovery.audit.AuditOptions;
import io.varve.recovery.encryption.OlderObjects;
import io.varve.recovery.restore.RecoveryOptions;
import io.varve.recovery.restore.RecoveryRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A bucket that only who has its key can read.
final class EncryptedBucketTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final String TEXT = "a record that nobody else may read";

    @TempDir Path folder;
    private Path keyFile;
    private ObjectStore stored;
    private final List<String> written = new ArrayList<>();

    @BeforeEach
    void makeAKey() throws IOException {
        keyFile = folder.resolve("bucket.key");
        MasterKey.create(keyFile, new SecureRandom());
        stored = ObjectStores.open(folder.resolve("bucket").toUri().toString());
    }

    private KeyRing encrypt() throws IOException {
        return KeyRing.create(stored, MasterKey.read(keyFile), InstantSource.system());
    }

    private ObjectStore open() throws IOException {
        return BucketEncryption.open(
                stored, Optional.of(keyFile), new SecureRandom(), InstantSource.system());
    }

    private RunningBroker start(String data, Optional<Path> key) throws Exception {
        Map<String, String> settings =
                new HashMap<>(
                        Map.of(
                                "log.dirs", folder.resolve(data).toString(),
                                "archive.interval.ms", "100",
                                "archive.segment.age.ms", "500"));
        key.ifPresent(file -> settings.put("object-store.encryption-key-file", file.toString()));
        return RunningBroker.start(folder, settings);
    }

    private void write(RunningBroker running) throws Exception {
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(
                        new HashMap<>(running.client()),
                        new StringSerializer(),
                        new StringSerializer())) {
            for (int i = 0; i < 100; i++) {
                String value = TEXT + " " + written.size();
                written.add(value);
                var sent = producer.send(new ProducerRecord<>("orders", 0, "k", value));
                if (i == 99) {
                    sent.get();
                }
            }
        }
    }

    private static List<String> read(RunningBroker running) {
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(
                        new HashMap<>(running.client()),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            consumer.assign(List.of(ORDERS));
            consumer.seekToBeginning(List.of(ORDERS));
            long end = consumer.endOffsets(List.of(ORDERS)).get(ORDERS);
            while (consumer.position(ORDERS) < end) {
                for (ConsumerRecord<String, String> read : consumer.poll(Duration.ofSeconds(1))) {
                    values.add(read.value());
                }
            }
        }
        return values;
    }

    private void awaitSegments(int count) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() ->
                        open().list("topics/orders/", "", 1_000).stream()
                                        .filter(object -> object.key().contains("/segments/"))
                                        .count()
                                >= count);
    }

    /// Each file of the bucket, and what is in it.
    private Map<Path, String> files() throws IOException {
        Map<Path, String> contents = new HashMap<>();
        try (Stream<Path> files = Files.walk(folder.resolve("bucket"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(file, new String(Files.readAllBytes(file), ISO_8859_1));
            }
        }
        return contents;
    }

    private void restore() throws Exception {
        assertThat(Audit.run(open(), AuditOptions.of(AuditLevel.BYTES)).findings()).isEmpty();
        new RecoveryRun(
                        open(),
                        RecoveryOptions.careful("test").withForce(),
                        InstantSource.system(),
                        step -> {})
                .run();
    }

    @Test
    @Tag("long")
    @Tag("every-run")
    void aReaderOfTheWholeBucketFindsNoRecordAndItsOwnerRestoresIt() throws Exception {
        new OlderObjects(stored, encrypt(), folder, new SecureRandom()).encrypt();
        try (RunningBroker running = start("first", Optional.of(keyFile))) {
            running.createTopic("orders", Map.of());
            write(running);
            awaitSegments(1);
        }

        Map<Path, String> files = files();
        assertThat(files).hasSizeGreaterThan(5);
        assertThat(files.values()).noneMatch(content -> content.contains("nobody else"));

        restore();
        try (RunningBroker restored = start("second", Optional.of(keyFile))) {
            assertThat(read(restored)).isEqualTo(written);
        }
    }

    @Test
    @Tag("long")
    @Tag("every-run")
    void aBucketIsSwitchedOverAndItsOlderObjectsAreEncryptedWhileABrokerRuns() throws Exception {
        try (RunningBroker plain = start("first", Optional.empty())) {
            plain.createTopic("orders", Map.of());
            write(plain);
            awaitSegments(1);
        }
        assertThat(files().values()).anyMatch(content -> content.contains("nobody else"));
        KeyRing keys = encrypt();

        try (RunningBroker switched = start("first", Optional.of(keyFile))) {
            write(switched);
            awaitSegments(2);
            new OlderObjects(stored, keys, folder, new SecureRandom()).encrypt();
            write(switched);
            awaitSegments(3);
        }

        assertThat(files().values()).noneMatch(content -> content.contains("nobody else"));
        restore();
        try (RunningBroker restored = start("second", Optional.of(keyFile))) {
            assertThat(read(restored)).isEqualTo(written);
        }
    }

    @Test
    void withoutTheKeyABrokerWritesNothingAndSaysWhatToDo() throws Exception {
        encrypt();
        Map<Path, String> before = files();
        Path other = folder.resolve("other.key");
        MasterKey.create(other, new SecureRandom());

        assertThatThrownBy(() -> start("data", Optional.empty()))
                .isInstanceOf(BrokerStartException.class)
                .hasMessageContaining("the bucket is encrypted, and no key is given")
                .hasMessageContaining("object-store.encryption-key-file");
        assertThatThrownBy(() -> start("data", Optional.of(other)))
                .isInstanceOf(BrokerStartException.class)
                .hasMessageContaining("encrypted with another key: file=" + other);

        assertThat(files()).isEqualTo(before);
    }

    @Test
    void aBrokerNamesLostKeysAndFoundsNoClusterBesideTheEncryptedOne() throws Exception {
        encrypt();
        open().put("a", ObjectBody.of(new byte[1]), PutMode.IF_ABSENT);
        var _ = stored.delete(List.of(BucketEncryption.KEYS));
        Map<Path, String> before = files();

        for (Optional<Path> key : List.of(Optional.of(keyFile), Optional.<Path>empty())) {
            assertThatThrownBy(() -> start("data", key))
                    .isInstanceOf(BrokerStartException.class)
                    .hasMessageContaining("encrypted/keys.json is missing")
                    .hasMessageContaining("varve bucket repair");
        }
        assertThat(files()).isEqualTo(before);
    }
}
