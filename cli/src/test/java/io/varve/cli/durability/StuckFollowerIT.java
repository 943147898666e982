// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.durability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.varve.cli.faults.disk.Strace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// A follower's disk takes nothing while producers write about 5 MB/s, and each broker has 400 MB
/// of heap. No broker ends, and the follower catches up afterwards. `-Dstuck.seconds` is how long
/// the disk is stuck.
@Tag("long")
class StuckFollowerIT {
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    private static final Duration STUCK = Duration.ofSeconds(Long.getLong("stuck.seconds", 100));
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final int RECORD_BYTES = 50_000;
    private static final int RECORDS_PER_SECOND = 105;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private interface Fault {
        /// @return ends the fault
        AutoCloseable begin(BrokerNodes cluster) throws Exception;
    }

    @Test
    void aFollowerWithAFullDiskStaysWithinItsHeapAndCatchesUp() throws Exception {
        Optional<SmallDisk> mounted = SmallDisk.mount(folder.resolve("disk"), 3_072);
        assumeThat(mounted).as("no file system can be mounted here").isPresent();
        try (SmallDisk disk = mounted.orElseThrow()) {
            Path filler = disk.folder().resolve("filler");
            survive(
                    disk.folder().resolve("data"),
                    _ -> {
                        long _ = Folders.fill(filler, 10 << 20);
                        return () -> Files.delete(filler);
                    });
        }
    }

    @Test
    void aFollowerWhoseFlushesHangStaysWithinItsHeapAndCatchesUp() throws Exception {
        assumeThat(Strace.runs()).as("strace does not run here").isTrue();
        survive(
                folder.resolve("data"),
                cluster ->
                        Strace.attach(
                                cluster.node(controllerOf(cluster) == 3 ? 2 : 3).pid(),
                                folder.resolve("strace.txt"),
                                "fdatasync,fsync:delay_enter=3600s"));
    }

    private void survive(Path thirdData, Fault fault) throws Exception {
        System.out.println("the brokers' logs: " + folder);
        SeededRecords records = SeededRecords.of(RECORD_BYTES, RECORD_BYTES + 1);
        try (BrokerNodes cluster = BrokerNodes.in(folder.resolve("cluster"), 3)) {
            List<BrokerNode> nodes = List.of(cluster.node(1), cluster.node(2), cluster.node(3));
            nodes.forEach(StuckFollowerIT::withSmallHeap);
            cluster.node(3).with("log.dirs", thirdData.toString());
            cluster.start();
            Cluster.create(cluster.kafka(), new NewTopic("orders", Map.of(0, List.of(1, 2, 3))));
            try (SeededProducer producer =
                    new SeededProducer(cluster.node(1).kafka(), 0, records, List.of(PARTITION))) {
                producer.sendAll(100);
                await(
                        cluster,
                        "all in sync, broker 1 leads",
                        now ->
                                now.isr().size() == 3
                                        && now.replicas().getFirst().equals(now.leader()));

                try (AutoCloseable _ = fault.begin(cluster)) {
                    producer.start(RECORDS_PER_SECOND);
                    await(cluster, "two in sync", now -> now.isr().size() == 2);
                    Awaitility.await("all brokers live")
                            .during(STUCK)
                            .atMost(STUCK.plusSeconds(10))
                            .failFast(() -> !nodes.stream().allMatch(BrokerNode::alive))
                            .pollInterval(Duration.ofSeconds(1))
                            .until(() -> nodes.stream().allMatch(BrokerNode::alive));
                }
                long writtenBytes = producer.acknowledgedCount() * RECORD_BYTES;
                long freedNs = System.nanoTime();
                // After an election, broker 1 would lead again only in five minutes.
                await(cluster, "all in sync again", now -> now.isr().size() == 3);

                System.out.printf(
                        "stuck for %d s, written=%d MB, in sync again after %d s%n",
                        STUCK.toSeconds(),
                        writtenBytes / 1_000_000,
                        Duration.ofNanos(System.nanoTime() - freedNs).toSeconds());
                producer.stop();
                producer.flush();
                assertThat(writtenBytes)
                        .as("producers went on")
                        .isGreaterThan(STUCK.toSeconds() * 1_000_000);
                assertThat(nodes).allMatch(BrokerNode::alive);
                ReadBack.of(cluster.kafka(), records, List.of(PARTITION)).requireAll(producer);
            }
        }
    }

    private static void withSmallHeap(BrokerNode node) {
        node.launchedBy(arguments ->
                        Stream.concat(Stream.of("../bin/varve"), Arrays.stream(arguments)).toList())
                .withEnvironment("VARVE_JVM_OPTS", "-Xmx400m");
    }

    /// A leader whose disk hangs keeps leading, so the controller is no victim here.
    private static int controllerOf(BrokerNodes cluster) throws Exception {
        try (Admin admin = Cluster.admin(cluster.kafka())) {
            return admin.describeMetadataQuorum().quorumInfo().get().leaderId();
        }
    }

    private static void await(
            BrokerNodes cluster, String what, Predicate<TopicPartitionInfo> wanted) {
        Awaitility.await(what)
                .atMost(LIMIT)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() ->
                        assertThat(Cluster.describe(cluster.node(1).kafka(), List.of("orders")))
                                .flatExtracting(TopicDescription::partitions)
                                .singleElement()
                                .matches(wanted));
    }
}
