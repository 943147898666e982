// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.manifest.copy.CopyLog;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three brokers under load copy their encrypted bucket, lose their controller, and move to the
/// copy by the steps of docs/second-site.md. Prints the producer's pause.
@Tag("long")
class BucketChangeIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String LAG = "varve_bucket_copy_lag_seconds";
    private static final List<TopicPartition> ORDERS =
            IntStream.range(0, 3).mapToObj(number -> new TopicPartition("orders", number)).toList();

    @TempDir Path folder;

    @Test
    void theClusterChangesItsBucketAndLosesNothing() throws Exception {
        String first = "file://" + Files.createDirectory(folder.resolve("bucket"));
        String second = "file://" + Files.createDirectory(folder.resolve("second"));
        succeed("bucket", "encrypt", "--yes", "--bucket", first);
        SeededRecords records = SeededRecords.of(100, 2_000);
        try (BrokerNodes cluster = BrokerNodes.in(folder, 3)) {
            List<BrokerNode> all = List.of(cluster.node(1), cluster.node(2), cluster.node(3));
            all.forEach(node ->
                    Map.of(
                                    "archive.copy.bucket",
                                    second,
                                    "object-store.encryption-key-file",
                                    key(),
                                    "transaction.state.log.num.partitions",
                                    "3",
                                    "archive.segment.age.ms",
                                    "5000",
                                    "archive.delete.grace.ms",
                                    "10000",
                                    "log.local.retention.ms",
                                    "1000")
                            .forEach(node::with));
            cluster.start();
            Cluster.createTopic(cluster.kafka(), "orders", 3);
            Cluster.createTopic(cluster.kafka(), "payments", 3);
            try (SeededProducer plain = new SeededProducer(cluster.kafka(), 0, records, ORDERS)) {
                SteadyTransactions steady =
                        new SteadyTransactions(
                                cluster.kafka(), "payments", 3, Duration.ofMillis(100));
                try (steady) {
                    plain.start(300);
                    awaitCopy(second);
                    Awaitility.await()
                            .atMost(LIMIT)
                            .until(() -> copier(all), Optional::isPresent)
                            .orElseThrow()
                            .kill();
                    awaitCopy(second);
                    cluster.start();
                    awaitCopy(second);

                    long stopNs = System.nanoTime();
                    all.forEach(
                            node -> ProcessHandle.of(node.pid()).ifPresent(ProcessHandle::destroy));
                    for (BrokerNode node : all) {
                        node.with("archive.bucket", second).with("archive.copy.bucket", "").stop();
                    }
                    long copyNs = System.nanoTime();
                    assertThat(succeed("bucket", "copy", "--from", first, "--to", second))
                            .contains("they may start");
                    long startNs = System.nanoTime();
                    cluster.start();
                    int commits = steady.commits();
                    Awaitility.await().atMost(LIMIT).until(() -> steady.commits() > commits + 10);
                    plain.stop();
                    plain.flush();
                    System.out.printf(
                            "BucketChangeIT: pause=%s ms, stop=%s ms, copy=%s ms, records=%s, commits=%s%n",
                            pauseNs(plain, stopNs) / 1_000_000,
                            (copyNs - stopNs) / 1_000_000,
                            (startNs - copyNs) / 1_000_000,
                            plain.acknowledgedCount(),
                            steady.commits());
                }
                Folders.deleteAll(folder.resolve("bucket"));
                ReadBack.of(cluster.kafka(), records, ORDERS).requireAll(plain);

                Cluster.flush(cluster.kafka());
                cluster.kill();
                succeed("audit", "--level", "bytes", "--bucket", second);
                succeed("recover", "run", "--cluster", "--yes", "--force", "--bucket", second);
                for (BrokerNode node : all) {
                    Folders.deleteAll(node.data());
                }
                cluster.start();
                ReadBack.of(cluster.kafka(), records, ORDERS).requireAll(plain);
                steady.checkRestored(
                        CommittedHistory.read(cluster.kafka(), "payments", 3), Instant.now());
            }
        }
    }

    private String key() {
        return folder.resolve("bucket.key").toString();
    }

    private String succeed(String... arguments) throws Exception {
        Ended ended =
                Program.run(
                        folder,
                        Map.of(),
                        LIMIT,
                        Stream.concat(Stream.of(arguments), Stream.of("--key-file", key()))
                                .toArray(String[]::new));
        assertThat(ended.exitCode()).as(ended.out() + ended.err()).isZero();
        return ended.out();
    }

    private static Optional<BrokerNode> copier(List<BrokerNode> all) throws Exception {
        for (BrokerNode node : all) {
            if (node.metric(LAG) > 0) {
                return Optional.of(node);
            }
        }
        return Optional.empty();
    }

    private static void awaitCopy(String url) throws IOException {
        long nowMs = System.currentTimeMillis();
        try (ObjectStore copy = ObjectStores.openExisting(url)) {
            Awaitility.await()
                    .atMost(LIMIT)
                    .until(() ->
                            CopyLog.of(copy)
                                    .filter(log -> log.state().reached().untilMs() > nowMs)
                                    .isPresent());
        }
    }

    /// The longest time in which a partition acknowledged nothing.
    private static long pauseNs(SeededProducer producer, long fromNs) {
        long longest = 0;
        for (var ofPartition : producer.acknowledged().values()) {
            long lastNs = fromNs;
            for (SeededProducer.Acknowledged each : ofPartition.values()) {
                longest = Math.max(longest, each.atNs() - lastNs);
                lastNs = Math.max(lastNs, each.atNs());
            }
        }
        return longest;
    }
}
