// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.stock;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.varve.cli.Run;
import io.varve.cli.durability.BrokerNodes;
import io.varve.cli.durability.Cluster;
import io.varve.cli.durability.SeededRecords;
import io.varve.cli.faults.client.Ticks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.record.internal.CompressionType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.Isolated;

/// A link follows stock Kafka under load while brokers of both sides are killed. Then a consumer
/// group and a Streams application move over by the steps of docs/migration.md.
/// `-Dmigration.rounds=5` kills more often.
@Tag("long")
@Isolated("up to seven processes")
@Execution(ExecutionMode.SAME_THREAD)
class MigrationIT {
    private static final List<String> COMPACTED =
            List.of(Producers.PRICES, CountingApplication.CHANGELOG);
    private static final List<String> UNCHANGING =
            List.of(
                    Producers.EVENTS,
                    Producers.ORDERS,
                    Producers.STAMPED,
                    Producers.THINNED,
                    CountingApplication.OUTPUT,
                    CountingApplication.REPARTITION);
    private static final TopicPartition WATCHED = new TopicPartition(Producers.ORDERS, 0);

    /// A group whose offset at the source is always beyond the records here.
    private static final String AHEAD = "ahead";

    private final long seed = SeededRecords.drawSeed();
    private final Random random = new Random(seed);
    private final long beganNs = System.nanoTime();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private record Sides(StockKafka kafka, Logs source, BrokerNodes varve, Logs copy) {}

    @Test
    void applicationsMoveFromKafka4() throws Exception {
        migrate(KafkaRelease.V4_3, 3, 3, "streams-without-state");
    }

    @Test
    void applicationsMoveFromKafka3() throws Exception {
        migrate(KafkaRelease.V3_9, 3, 1, "streams");
    }

    @Test
    void applicationsMoveFromKafka2() throws Exception {
        migrate(KafkaRelease.V2_8, 1, 1, "streams");
    }

    /// @param streamsFolder of the moved application; it had `streams` at the source
    private void migrate(
            KafkaRelease release, int kafkaBrokers, int varveBrokers, String streamsFolder)
            throws Exception {
        say("Kafka " + release.version() + ", sim.seed=" + seed + ", logs in " + folder);
        try (StockKafka kafka =
                        StockKafka.in(folder.resolve("kafka"), release, kafkaBrokers).start();
                BrokerNodes varve = BrokerNodes.in(folder, varveBrokers);
                Logs source = new Logs(kafka.bootstrap());
                Logs copy = new Logs(varve.kafka())) {
            for (int id = 1; id <= varveBrokers; id++) {
                varve.node(id)
                        .with("transaction.state.log.num.partitions", "3")
                        .with("archive.interval.ms", "2000")
                        .with("group.initial.rebalance.delay.ms", "0");
            }
            varve.start();
            Sides sides = new Sides(kafka, source, varve, copy);
            Producers.createTopics(kafka.bootstrap(), source);
            Cluster.createTopic(kafka.bootstrap(), CountingApplication.OUTPUT, 2);
            List<String> billed = followUnderLoad(sides);

            say("promoted: " + link(sides, "promote", "--timeout", "90"));
            compare(sides);
            kafka.destroy();

            try (var streams =
                            new CountingApplication(varve.kafka(), folder.resolve(streamsFolder));
                    var producers = new Producers(varve.kafka(), 1, seed)) {
                Producers.awaitMore(copy);
                producers.finish();
                say(
                        "Streams has counted each record once: records="
                                + streams.countsEachRecordOnce(copy));
                say(
                        "the group goes on: before="
                                + billed.size()
                                + ", after="
                                + Billing.goesOn(varve.kafka(), copy, billed));
            }
            link(sides, "delete");
            Cluster.flush(varve.kafka());
            varve.kill();
            Cluster.json("audit", "--bucket", varve.bucketUrl(), "--level", "bytes", "-o", "json");
        }
    }

    /// Ends with the producers stopped, and then the consumers.
    ///
    /// @return what the group has processed at the source
    private List<String> followUnderLoad(Sides sides) throws Exception {
        String from = sides.kafka().bootstrap();
        try (var producers = new Producers(from, 0, seed);
                var billing = new Billing(from, "earliest");
                var streams = new CountingApplication(from, folder.resolve("streams"))) {
            billing.awaitProgress();
            streams.awaitProgress(sides.source());
            sides.source()
                    .admin()
                    .alterConsumerGroupOffsets(
                            AHEAD, Map.of(WATCHED, new OffsetAndMetadata(1L << 40)))
                    .all()
                    .get();
            link(sides, "create", "--from", from);
            say("linked");
            try (Background watcher = new Background(goOn -> watchGroups(sides.copy(), goOn))) {
                sides.copy().awaitEnds(Producers.awaitMore(sides.source()));
                for (int round = 0; round < Integer.getInteger("migration.rounds", 2); round++) {
                    killOnBothSides(sides, round);
                }
                movePartition(sides);
                streams.awaitProgress(sides.source());
                billing.awaitProgress();
                billing.rest();
                Producers.awaitMore(sides.source());
                Logs.until("status has no problem").untilAsserted(() -> checkStatus(sides));
                watcher.finish();
            }
            producers.finish();
            streams.finish();
            return billing.finish();
        }
    }

    /// Streams deletes what it has read from its repartition topic, so a link may miss records
    /// there.
    private static void checkStatus(Sides sides) throws IOException {
        Run run =
                Run.of(
                        "link",
                        "status",
                        "prod",
                        "--bootstrap",
                        sides.varve().kafka(),
                        "-o",
                        "json");
        JsonNode status = new ObjectMapper().readTree(run.out()).at("/links/0");
        assertThat(status.path("groups").asInt()).as("%s", run).isEqualTo(3);
        assertThat(status.path("problems"))
                .allSatisfy(problem ->
                        assertThat(
                                        problem.path("kind").asText()
                                                + " "
                                                + problem.path("topic").asText())
                                .isEqualTo("records-expired " + CountingApplication.REPARTITION));
    }

    /// Kills the leader of a partition at the source. Here it kills that partition's leader or the
    /// controller, in turn.
    private void killOnBothSides(Sides sides, int round) throws Exception {
        int theirs = sides.source().replicas(WATCHED.topic()).getFirst().leader().id();
        int ours =
                round % 2 == 0
                        ? sides.copy().replicas(WATCHED.topic()).getFirst().leader().id()
                        : sides.copy()
                                .admin()
                                .describeMetadataQuorum()
                                .quorumInfo()
                                .get()
                                .leaderId();
        sides.kafka().kill(theirs);
        Ticks.pass(Duration.ofMillis(random.nextInt(5_000)));
        sides.varve().node(ours).kill();
        // Longer than Kafka takes to notice, or it would refuse the broker's return.
        Ticks.pass(Duration.ofSeconds(6));
        sides.kafka().spawn();
        sides.varve().start();
        sides.kafka().awaitReady();
        sides.copy().awaitEnds(Producers.awaitMore(sides.source()));
        for (Logs side : List.of(sides.source(), sides.copy())) {
            Logs.until("replicas are in sync")
                    .until(() ->
                            side.replicas(WATCHED.topic()).stream()
                                    .allMatch(each ->
                                            each.leader() != null
                                                    && each.isr().size()
                                                            == each.replicas().size()));
        }
        say("killed and back: Kafka's broker " + theirs + ", Varve's broker " + ours);
    }

    /// Takes a partition away from its leader, if there are other brokers.
    private void movePartition(Sides sides) throws Exception {
        TopicPartitionInfo now = sides.copy().replicas(WATCHED.topic()).getFirst();
        List<Integer> others =
                now.replicas().stream()
                        .map(Node::id)
                        .filter(id -> id != now.leader().id())
                        .toList();
        if (others.isEmpty()) {
            return;
        }
        Admin admin = sides.copy().admin();
        admin.alterPartitionReassignments(
                        Map.of(WATCHED, Optional.of(new NewPartitionReassignment(others))))
                .all()
                .get();
        Logs.until("the partition has moved")
                .until(() ->
                        admin.listPartitionReassignments().reassignments().get().isEmpty()
                                && sides.copy()
                                                .replicas(WATCHED.topic())
                                                .getFirst()
                                                .replicas()
                                                .size()
                                        == others.size());
        sides.copy().awaitEnds(Producers.awaitMore(sides.source()));
        say("moved " + WATCHED + " to " + others);
    }

    private void watchGroups(Logs copy, BooleanSupplier goOn) throws Exception {
        Map<String, Integer> checks = new TreeMap<>();
        while (goOn.getAsBoolean()) {
            for (String group : List.of(AHEAD, Billing.GROUP, CountingApplication.GROUP)) {
                var committed =
                        Logs.until("offsets").until(() -> copy.committedBy(group), _ -> true);
                var ends =
                        Logs.until("ends")
                                .until(
                                        () -> copy.offsets(committed.keySet(), OffsetSpec.latest()),
                                        _ -> true);
                committed.forEach((partition, offset) -> {
                    assertThat(offset.offset())
                            .as("offset of %s in %s", group, partition)
                            .isLessThanOrEqualTo(ends.get(partition));
                    checks.merge(group, 1, Integer::sum);
                });
            }
            Ticks.pass(Duration.ofMillis(300));
        }
        assertThat(checks).hasSize(3);
        say("offsets were never ahead of the records: checks=" + checks);
    }

    private void compare(Sides sides) throws Exception {
        Comparison comparison = new Comparison(sides.source(), sides.copy());
        List<Logs.Batch> batches = comparison.sameBytes(UNCHANGING);
        long removed = comparison.sameAfterCompaction(COMPACTED);
        for (String group : List.of(Billing.GROUP, CountingApplication.GROUP)) {
            assertThat(sides.copy().committedBy(group))
                    .isNotEmpty()
                    .isEqualTo(sides.source().committedBy(group));
        }
        int aborted =
                orders(sides.copy(), IsolationLevel.READ_UNCOMMITTED)
                        - orders(sides.copy(), IsolationLevel.READ_COMMITTED);
        say(
                "equal: batches="
                        + batches.size()
                        + ", aborted records="
                        + aborted
                        + ", compacted at the source="
                        + removed);
        assertThat(batches).extracting(Logs.Batch::codec).contains(CompressionType.values());
        assertThat(aborted).isPositive();
        assertThat(removed).isPositive();
    }

    private static int orders(Logs logs, IsolationLevel isolation) throws Exception {
        return logs.records(List.of(Producers.ORDERS), isolation).values().stream()
                .mapToInt(List::size)
                .sum();
    }

    private static JsonNode link(Sides sides, String command, String... options) throws Exception {
        return Cluster.json(
                Stream.concat(
                                Stream.of(
                                        "link",
                                        command,
                                        "prod",
                                        "--bootstrap",
                                        sides.varve().kafka(),
                                        "-o",
                                        "json"),
                                Stream.of(options))
                        .toArray(String[]::new));
    }

    private void say(String event) {
        System.out.println(
                "migration, " + (System.nanoTime() - beganNs) / 1_000_000_000 + " s: " + event);
    }
}
