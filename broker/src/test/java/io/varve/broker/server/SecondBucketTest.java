// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.broker.config.ArchivedSettings;
import io.varve.broker.config.BrokerConfig;
import io.varve.broker.config.ConfigSources;
import io.varve.broker.config.CopyConfig;
import io.varve.broker.config.InvalidConfigException;
import io.varve.manifest.copy.CopyView;
import io.varve.objectstore.BucketSettings;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStores;
import io.varve.recovery.copy.ClusterCopy;
import io.varve.recovery.copy.CopyOptions;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.restore.RecoveryPlanner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The controller's copy, and a broker that moves to it. `BucketChangeIT` has three brokers under
/// load.
class SecondBucketTest {
    @TempDir Path folder;

    private String url(String name) throws IOException {
        return Files.createDirectories(folder.resolve(name)).toUri().toString();
    }

    private void copy() throws Exception {
        try (ObjectStore from = ObjectStores.open(url("bucket"));
                ObjectStore to = ObjectStores.open(url("second"))) {
            new ClusterCopy(
                            from,
                            to,
                            CopyOptions.of(
                                    folder,
                                    Optional.empty(),
                                    false,
                                    InstantSource.system(),
                                    CopyOptions.Pause.until(new CountDownLatch(1))))
                    .once();
        }
    }

    private static void send(RunningBroker running) throws Exception {
        try (var producer =
                new KafkaProducer<>(
                        running.client(), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("t", "value")).get();
        }
    }

    private void awaitInSecond(long records) {
        Awaitility.await()
                .ignoreExceptions()
                .untilAsserted(() -> {
                    try (ObjectStore second = ObjectStores.open(url("second"))) {
                        RecoveryPlan plan = RecoveryPlanner.plan(CopyView.of(second));
                        assertThat(plan.lost()).isEmpty();
                        assertThat(plan.partition("t", 0).orElseThrow().endOffset())
                                .isEqualTo(records);
                    }
                });
    }

    /// A broker that never told the bucket of its life does not tell it of its stop.
    private static void awaitSignOfLife(RunningBroker running) {
        Awaitility.await().until(() -> running.broker.parts().guard().aliveMs() > 0);
    }

    @Test
    void theControllerCopiesAndABrokerMovesOnlyToACopyThatLacksNothing() throws Exception {
        Map<String, String> moved =
                Map.of("archive.bucket", url("second"), "archive.interval.ms", "100");
        try (RunningBroker running =
                RunningBroker.start(
                        folder,
                        Map.of(
                                "archive.copy.bucket",
                                url("second"),
                                "archive.interval.ms",
                                "100"))) {
            running.createTopic("t", Map.of());
            send(running);
            awaitInSecond(1);
            assertThat(
                            running.broker
                                    .parts()
                                    .basics()
                                    .metrics
                                    .registry()
                                    .get("varve_bucket_copy_lag_seconds")
                                    .gauge()
                                    .value())
                    .isBetween(0.0, 600.0);
            awaitSignOfLife(running);
        }
        assertThatThrownBy(() -> RunningBroker.start(folder, moved))
                .hasMessageContainingAll("may be behind", "varve bucket copy");

        copy();
        try (RunningBroker running = RunningBroker.start(folder, Map.of())) {
            send(running);
            awaitSignOfLife(running);
        }
        assertThatThrownBy(() -> RunningBroker.start(folder, moved))
                .as("it ran again after the copy")
                .hasMessageContaining("may be behind");

        copy();
        try (RunningBroker running = RunningBroker.start(folder, moved)) {
            send(running);
            awaitInSecond(3);
            assertThat(running.broker.generation()).isOne();
        }
        assertThatThrownBy(this::copy).hasMessageContaining("in use");
        assertThatThrownBy(() -> RunningBroker.start(folder, Map.of()))
                .hasMessageContaining("has moved to another bucket");
    }

    private static BrokerConfig load(String second, Path file) throws InvalidConfigException {
        return BrokerConfig.load(
                new ConfigSources(
                        "test",
                        Map.of(
                                "node.id",
                                "1",
                                "log.dirs",
                                "/d",
                                "archive.bucket",
                                "mem:a",
                                "object-store.storage-class",
                                "Cool",
                                "archive.copy.bucket",
                                second,
                                "archive.copy.settings.file",
                                file.toString()),
                        null,
                        Map.of(),
                        List.of(),
                        2));
    }

    @Test
    void theSecondBucketHasItsOwnSettings() throws Exception {
        Path file =
                Files.writeString(
                        folder.resolve("second.properties"),
                        "\uFEFFobject-store.s3.access-key=a \r\nobject-store.s3.secret-key=hush\r\n");

        BrokerConfig config = load("mem:b", file);

        assertThat(CopyConfig.of(config.values()).orElseThrow().settings())
                .isEqualTo(
                        BucketSettings.of(Map.of("s3.access-key", "a", "s3.secret-key", "hush")));
        assertThat(ArchivedSettings.of(config, Map.of()).given())
                .doesNotContainKey("archive.copy.bucket");
        assertThatThrownBy(() -> load("mem:a/inside", file))
                .hasMessageContaining("inside the other");
        assertThatThrownBy(() -> load("", file)).hasMessageContaining("both or neither");
        Files.writeString(file, "hush");
        assertThatThrownBy(() -> load("mem:b", file))
                .hasMessageContaining("object-store.")
                .hasMessageNotContaining("hush");
    }
}
