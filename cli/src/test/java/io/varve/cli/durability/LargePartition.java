// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.durability;

import static io.varve.cli.durability.NumberedRecords.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.objectstore.ObjectStore;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.awaitility.Awaitility;

/// The steps of [RealSizes], with real brokers and commands. Prints the time and the largest heap
/// of each. Owner: one thread.
final class LargePartition {
    private static final Duration STEP_LIMIT = Duration.ofHours(1);
    private static final long OFFSET_GAP = 5_000_000_000L;
    private static final int SMALL_SEGMENTS = 17;
    private static final String SEGMENTS = ".*/topics/" + TOPIC + ".*/segments/.*";

    private final Path folder;
    private final long bytes;
    private final PrintStream out;
    private final HeapLogs heaps;
    private final String keyFile;
    private final NumberedRecords records = new NumberedRecords();
    private int largestHeapMiB;

    private interface Step {
        void run() throws Exception;
    }

    LargePartition(Path folder, long bytes, PrintStream out) throws IOException {
        this.folder = folder;
        this.bytes = bytes;
        this.out = out;
        this.heaps = new HeapLogs(folder.resolve("heaps"));
        this.keyFile = folder.resolve("bucket.key").toString();
    }

    void run() throws Exception {
        long startNs = System.nanoTime();
        out.printf(Locale.ROOT, "%-40s %8s %9s%n", "step", "seconds", "heap MiB");
        try (BrokerNode first = broker("first");
                BrokerNode second = broker("second")) {
            step("restore with an offset gap", () -> beginBehindAGap(first));
            step("merge small segments", () -> merge(first));
            step("produce", () -> produce(first));
            step("write the last segments", () -> archive(first));
            step("repair the largest segment", () -> repair(first));
            step("undelete", () -> undelete(first));
            step("compare", () -> records.compare(first.kafka(), false));
            step("import into another cluster", () -> importTopic(first, second));
            step("encrypt", () -> encrypt(second));
            step("compare", () -> records.compare(second.kafka(), false));
            step("compact", () -> compact(second));
            step(
                    "audit every byte",
                    () ->
                            varve(
                                    "audit",
                                    "--level",
                                    "bytes",
                                    "--bucket",
                                    second.bucketUrl(),
                                    "--key-file",
                                    keyFile));
            step("restore", () -> restore(second, "--key-file", keyFile));
            step("compare", () -> records.compare(second.kafka(), true));
            step(
                    "recover verify",
                    () ->
                            varve(
                                    "recover",
                                    "verify",
                                    "--bucket",
                                    second.bucketUrl(),
                                    "--bootstrap",
                                    second.kafka(),
                                    "--key-file",
                                    keyFile));
            requireHealth(second);
        }
        print("all, up to offset " + records.endOffset(), startNs, largestHeapMiB);
    }

    private void step(String name, Step step) throws Exception {
        long startNs = System.nanoTime();
        step.run();
        int heapMiB = heaps.largestMiB();
        largestHeapMiB = Math.max(largestHeapMiB, heapMiB);
        print(name, startNs, heapMiB);
    }

    private void print(String name, long startNs, int heapMiB) {
        out.printf(
                Locale.ROOT,
                "%-40s %8.1f %9d%n",
                name,
                (System.nanoTime() - startNs) / 1e9,
                heapMiB);
    }

    private BrokerNode broker(String name) throws IOException {
        return BrokerNode.in(folder.resolve(name))
                .launchedBy(heaps::command)
                .with("log.retention.check.interval.ms", "2000");
    }

    private void beginBehindAGap(BrokerNode broker) throws Exception {
        broker.start();
        Cluster.createTopic(broker.kafka(), TOPIC, 1, Map.of("segment.bytes", "1073741824"));
        records.write(broker.kafka(), 10);
        restore(broker, "--offset-gap", Long.toString(OFFSET_GAP));
        records.leaveOut(OFFSET_GAP);
    }

    private void merge(BrokerNode broker) throws Exception {
        for (int i = 0; i < SMALL_SEGMENTS; i++) {
            records.write(broker.kafka(), 10);
            archive(broker);
        }
        // The parts stay in the bucket for the grace period, beside the object that replaces them.
        await(
                "merging",
                () -> Files.size(largestSegment(broker)) > 100L * NumberedRecords.VALUE_BYTES);
    }

    /// Direct segments end at 128 MiB, so the second half goes through journals into full ones.
    private void produce(BrokerNode broker) throws Exception {
        long half = bytes / NumberedRecords.VALUE_BYTES / 2;
        records.write(broker.kafka(), half);
        archive(broker);
        assertThat(broker.stop()).isZero();
        broker.with("archive.direct.bytes", "0").start();
        records.write(broker.kafka(), half);
    }

    private void archive(BrokerNode broker) throws Exception {
        var _ =
                Cluster.json(
                        "archive",
                        "flush",
                        "--segments",
                        "--bootstrap",
                        broker.kafka(),
                        "-o",
                        "json");
        assertThat(Cluster.storage(broker, TOPIC, 0).get("archivedEndOffset").asLong())
                .isEqualTo(records.endOffset());
        assertThat(Files.size(largestSegment(broker)))
                .isLessThanOrEqualTo(ObjectStore.MAX_OBJECT_BYTES);
    }

    private void repair(BrokerNode broker) throws Exception {
        requireHealth(broker);
        assertThat(broker.stop()).isZero();
        Path largest = largestSegment(broker);
        assertThat(Files.size(largest))
                .as("a full segment")
                .isGreaterThan(Math.min(bytes / 2, ObjectStore.MAX_OBJECT_BYTES) * 9 / 10);
        Files.delete(largest);
        assertThat(run("audit", "--bucket", broker.bucketUrl()).exitCode())
                .as("audit without a segment")
                .isEqualTo(1);
        varve("bucket", "repair", "--yes", "--bucket", broker.bucketUrl());
        broker.start();
    }

    private void undelete(BrokerNode broker) throws Exception {
        try (Admin admin = Cluster.admin(broker.kafka())) {
            admin.deleteTopics(List.of(TOPIC)).all().get();
        }
        varve("topic", "undelete", TOPIC, "--bootstrap", broker.kafka());
    }

    private void importTopic(BrokerNode from, BrokerNode to) throws Exception {
        Cluster.flush(from);
        requireHealth(from);
        from.kill();
        Folders.deleteAll(from.data());
        to.start();
        varve(
                "recover",
                "run",
                "--topic",
                TOPIC,
                "--yes",
                "--bucket",
                from.bucketUrl(),
                "--bootstrap",
                to.kafka());
        Folders.deleteAll(from.bucket());
    }

    private void encrypt(BrokerNode broker) throws Exception {
        assertThat(broker.stop()).isZero();
        varve(
                "bucket",
                "encrypt",
                "--yes",
                "--force",
                "--bucket",
                broker.bucketUrl(),
                "--key-file",
                keyFile);
        assertThat(Files.size(largestSegment(broker)))
                .isLessThanOrEqualTo(ObjectStore.MAX_OBJECT_BYTES);
        broker.with("object-store.encryption-key-file", keyFile).start();
    }

    private void compact(BrokerNode broker) throws Exception {
        try (Admin admin = Cluster.admin(broker.kafka())) {
            admin.incrementalAlterConfigs(
                            Map.of(
                                    new ConfigResource(ConfigResource.Type.TOPIC, TOPIC),
                                    List.of(
                                            set("cleanup.policy", "compact"),
                                            set("min.cleanable.dirty.ratio", "0"))))
                    .all()
                    .get();
        }
        await(
                "compaction",
                () -> {
                    requireHealth(broker);
                    return records.isCompacted(broker.kafka());
                });
        assertThat(Files.size(largestSegment(broker)))
                .isLessThanOrEqualTo(ObjectStore.MAX_OBJECT_BYTES);
    }

    private static AlterConfigOp set(String key, String value) {
        return new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
    }

    private void restore(BrokerNode broker, String option, String value) throws Exception {
        Cluster.flush(broker);
        broker.kill();
        Folders.deleteAll(broker.data());
        varve(
                "recover",
                "run",
                "--cluster",
                "--yes",
                "--force",
                "--bucket",
                broker.bucketUrl(),
                option,
                value);
        broker.start();
    }

    private static void requireHealth(BrokerNode broker) throws Exception {
        var _ = Cluster.json("cluster", "health", "--bootstrap", broker.kafka(), "-o", "json");
    }

    private static void await(String what, Callable<Boolean> isDone) {
        Awaitility.await(what).atMost(STEP_LIMIT).pollInterval(Duration.ofSeconds(2)).until(isDone);
    }

    private static Path largestSegment(BrokerNode broker) throws IOException {
        return Folders.files(broker.bucket(), SEGMENTS).stream()
                .max(Comparator.comparingLong(file -> file.toFile().length()))
                .orElseThrow();
    }

    /// A command that must succeed.
    private void varve(String... arguments) throws Exception {
        Ended ended = run(arguments);
        assertThat(ended.exitCode())
                .as("%s: %s%s", List.of(arguments), ended.out(), ended.err())
                .isZero();
    }

    private Ended run(String... arguments) throws Exception {
        Path output = Files.createTempFile(folder, "out-", ".txt");
        Path errors = Files.createTempFile(folder, "err-", ".txt");
        Process process = Program.start(heaps.command(arguments), output.toFile(), errors.toFile());
        return Program.awaitEnd(process, STEP_LIMIT, output, errors);
    }
}
