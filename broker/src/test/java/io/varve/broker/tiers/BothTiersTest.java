// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.tiers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.broker.server.RunningBroker;
import io.varve.broker.server.ThreeRunningBrokers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.replica.RackAwareReplicaSelector;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Goal: consumers get Kafka's guarantees wherever the border between local disk and bucket is.
///
/// A [Writer] works on [Topic]s that are compacted, shortened or both, while [Reader]s go through
/// them again and again and rest on the way. [History] judges each pass. When writing has ended,
/// old values, expired records and local copies must go by themselves. A seed repeats the choices,
/// not the timing.
@Order(1)
final class BothTiersTest {
    private static final Duration PACE = Duration.ofMillis(25);
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "archive.interval.ms", "250",
                    "archive.segment.age.ms", "2000",
                    "log.retention.check.interval.ms", "500",
                    "transaction.state.log.num.partitions", "1",
                    "share.coordinator.state.topic.num.partitions", "1",
                    "replica.selector.class", RackAwareReplicaSelector.class.getName());

    @TempDir private Path directory;
    private final long seed = Long.getLong("sim.seed", new Random().nextLong());
    private final Random random = new Random(seed);
    private final Queue<Pass> passes = new ConcurrentLinkedQueue<>();
    private Duration deleteRetention;
    private History history;

    @Test
    @Tag("long")
    @Tag("every-run")
    void oneBrokerKeepsKafkasGuarantees() throws Exception {
        try (RunningBroker running = RunningBroker.start(directory, SETTINGS);
                Admin admin = admin(running.broker.kafka())) {
            createTopics(admin, 1, Duration.ofSeconds(1));
            work(running.broker.kafka(), admin, 100, 2, () -> {});
            checkPasses();
            awaitCleanUp(running.broker.kafka(), admin, List.of(""));
        }
    }

    @Test
    @Tag("long")
    void soDoFollowersAfterMovesAndARestart() throws Exception {
        try (ThreeRunningBrokers cluster = ThreeRunningBrokers.start(directory, SETTINGS)) {
            try (Admin admin = admin(cluster.bootstrap())) {
                createTopics(admin, 3, Duration.ofSeconds(4));
                work(cluster.bootstrap(), admin, 700, 6, () -> {});
            }
            checkPasses();
            try (ThreeRunningBrokers again = cluster.again(Map.of());
                    Admin admin = admin(again.bootstrap())) {
                work(again.bootstrap(), admin, 300, 6, () -> move(admin));
                checkPasses();
                awaitCleanUp(again.bootstrap(), admin, List.of("rack-1", "rack-2", "rack-3"));
                checkShareGroup(again.bootstrap(), admin);
            }
        }
    }

    private static Admin admin(String bootstrap) {
        return Admin.create(Map.of("bootstrap.servers", bootstrap));
    }

    private void createTopics(Admin admin, int replicas, Duration tombstonesStay) throws Exception {
        System.out.println("BothTiersTest: replay with -Dsim.seed=" + seed);
        deleteRetention = tombstonesStay;
        history = new History(tombstonesStay);
        admin.createTopics(
                        Arrays.stream(Topic.values())
                                .map(topic -> topic.toCreate(replicas, tombstonesStay))
                                .toList())
                .all()
                .get();
    }

    private interface Disturbance {
        void begin() throws Exception;
    }

    /// Writes and reads for so many steps, and on until the test has met what it exists for.
    private void work(
            String bootstrap, Admin admin, int steps, int readers, Disturbance disturbance)
            throws Exception {
        CountDownLatch stop = new CountDownLatch(1);
        List<Future<?>> reading = new ArrayList<>();
        try (ExecutorService threads = Executors.newCachedThreadPool();
                Writer writer = new Writer(bootstrap, random, history, admin)) {
            try {
                for (int i = 0; i < readers; i++) {
                    Reader reader = new Reader(bootstrap, i % 2 == 0, "rack-" + (1 + i % 3));
                    Random own = new Random(random.nextLong());
                    reading.add(threads.submit(() -> read(reader, own, stop)));
                }
                for (int step = 1; step <= steps || !hasMetADroppedTombstone(); step++) {
                    assertThat(step).as("no tombstone was ever dropped").isLessThan(steps + 2_000);
                    writer.step();
                    if (step % 100 == 50) {
                        disturbance.begin();
                    }
                    assertThat(stop.await(PACE.toMillis(), TimeUnit.MILLISECONDS)).isFalse();
                }
            } finally {
                stop.countDown();
            }
        }
        for (Future<?> each : reading) {
            each.get();
        }
    }

    private void read(Reader reader, Random own, CountDownLatch stop) {
        try (reader) {
            while (stop.getCount() > 0) {
                Duration rest = Duration.ofMillis(own.nextLong(deleteRetention.toMillis() / 2));
                passes.add(reader.pass(Topic.any(own), rest));
            }
        }
    }

    private boolean hasMetADroppedTombstone() {
        return passes.stream()
                .anyMatch(pass -> !pass.topic().deletes() && history.lacksATombstone(pass));
    }

    /// A table goes to other replicas under another leader, unless it is still on its way.
    private void move(Admin admin) throws Exception {
        List<Integer> brokers = new ArrayList<>(List.of(1, 2, 3));
        Collections.shuffle(brokers, random);
        Topic topic = random.nextBoolean() ? Topic.TABLE_ON_DISK : Topic.TABLE_OVER_BOTH;
        if (admin.listPartitionReassignments().reassignments().get().isEmpty()) {
            admin.alterPartitionReassignments(
                            Map.of(
                                    topic.partition(),
                                    Optional.of(new NewPartitionReassignment(brokers))))
                    .all()
                    .get();
        }
    }

    private void checkPasses() {
        int tombstones = passes.stream().mapToInt(history::check).sum();
        System.out.println(
                "BothTiersTest: passes="
                        + passes.size()
                        + ", tombstones after their values="
                        + tombstones);
    }

    private void awaitCleanUp(String bootstrap, Admin admin, List<String> racks) {
        for (String rack : racks) {
            try (Reader reader = new Reader(bootstrap, false, rack)) {
                for (Topic topic : Topic.values()) {
                    List<Entry> left = topic.deletes() ? List.of() : history.table(topic);
                    await().pollInSameThread()
                            .untilAsserted(() ->
                                    assertThat(values(reader.pass(topic, Duration.ZERO).entries()))
                                            .as("what stays of %s", topic)
                                            .isEqualTo(left));
                }
            }
        }
        TopicPartition archived = Topic.TABLE_IN_BUCKET.partition();
        await().untilAsserted(() ->
                assertThat(offset(admin, archived, OffsetSpec.earliestLocal()))
                        .as("local start")
                        .isEqualTo(offset(admin, archived, OffsetSpec.latest())));
    }

    private static List<Entry> values(List<Entry> entries) {
        return entries.stream().filter(entry -> entry.value() != null).toList();
    }

    private static long offset(Admin admin, TopicPartition partition, OffsetSpec which)
            throws Exception {
        return admin.listOffsets(Map.of(partition, which))
                .partitionResult(partition)
                .get()
                .offset();
    }

    private void checkShareGroup(String bootstrap, Admin admin) throws Exception {
        AlterConfigOp fromStart =
                new AlterConfigOp(
                        new ConfigEntry("share.auto.offset.reset", "earliest"),
                        AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(
                        Map.of(
                                new ConfigResource(ConfigResource.Type.GROUP, "share"),
                                List.of(fromStart)))
                .all()
                .get();
        List<Entry> table = history.table(Topic.TABLE_ON_DISK);
        List<Entry> got = new ArrayList<>();
        Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "group.id", "share");
        try (var member =
                new KafkaShareConsumer<>(
                        settings, new StringDeserializer(), new StringDeserializer())) {
            member.subscribe(List.of(Topic.TABLE_ON_DISK.name()));
            await().pollInSameThread()
                    .until(() -> {
                        member.poll(Duration.ofMillis(100))
                                .forEach(record -> got.add(Entry.of(record)));
                        return got.containsAll(table);
                    });
        }
        assertThat(values(got)).isEqualTo(table);
    }
}
