// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.varve.manifest.generation.ClusterFiles;
import io.varve.objectstore.CountingObjectStore;
import io.varve.objectstore.memory.MemoryObjectStore;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.history.Event;
import io.varve.recovery.history.PastOffsets;
import io.varve.recovery.history.Timeline;
import io.varve.recovery.restore.RecoveryOptions;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.restore.RecoveryPlanner;
import io.varve.recovery.restore.RecoveryRun;
import io.varve.recovery.snapshot.Moment;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Each event is listed with a time that restores to the state before it.
class TimelineTest {
    private final ManualClock clock = new ManualClock();
    private final MemoryObjectStore store = new MemoryObjectStore(clock);
    private final BucketBuilder bucket = new BucketBuilder(store, clock, new Random(1));

    @BeforeEach
    void twoTopicsWithRecords() throws Exception {
        bucket.found(2);
        ClusterEvents.window(bucket, Duration.ofDays(1));
        bucket.createTopic("orders", 2, Map.of());
        bucket.createTopic("logs", 1, Map.of("retention.ms", "3600000"));
        bucket.createTopic("__consumer_offsets", 1, Map.of());
        bucket.append("orders", 0, 10);
        bucket.append("orders", 1, 10);
        bucket.commitOffset("g", "orders", 0, 8);
        tick();
    }

    private void tick() throws IOException {
        ClusterEvents.tick(bucket);
        clock.pass(Duration.ofSeconds(1));
    }

    private void checkpoints() throws IOException {
        for (int shard : bucket.shards.keySet()) {
            bucket.checkpoint(shard);
        }
    }

    private void segment(String topic, int partition) throws IOException {
        tick();
        bucket.segment(bucket.id(topic, partition));
    }

    private List<Event> events() throws Exception {
        Timeline timeline = Timeline.read(store, Timeline.Query.ALL);
        assertThat(timeline.notes()).isEmpty();
        return timeline.events();
    }

    private static List<String> lines(List<Event> events) {
        return events.stream()
                .map(event ->
                        event.kind().label()
                                + " "
                                + event.topic()
                                + " "
                                + event.what().replaceAll("id=[\\w-]+", "id"))
                .toList();
    }

    private RecoveryPlan before(Event event) throws Exception {
        RecoveryPlan plan = RecoveryPlanner.plan(store, new Moment.At(event.before()), 0);
        if (event.cut() != null) {
            assertThat(atCut(event).restoredUntil()).isEqualTo(plan.restoredUntil());
        }
        return plan;
    }

    private RecoveryPlan atCut(Event event) throws Exception {
        return RecoveryPlanner.plan(
                store, Moment.named(Objects.requireNonNull(event.cut()).name()), 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCutLeadsToJustBeforeItsEventThoughAllClocksWentBack(boolean checkpointed)
            throws Exception {
        clock.pass(Duration.ofHours(2));
        tick();
        clock.pass(Duration.ofHours(-1));
        bucket.append("orders", 0, 10);
        tick();
        bucket.moveLogStart("orders", 0, 15);
        tick();
        if (checkpointed) {
            checkpoints();
        }
        bucket.append("orders", 0, 10);
        tick();
        bucket.removeTopicInMetadata("orders");
        bucket.closePartitions("orders");
        tick();
        clock.pass(Duration.ofHours(2));
        tick();

        Timeline timeline = Timeline.read(store, Timeline.Query.ALL);

        assertThat(timeline.notes()).singleElement().asString().contains("clock went back");
        assertThat(timeline.events())
                .map(event -> atCut(event).partition("orders", 0).orElseThrow())
                .extracting(PartitionPlan::logStart, PartitionPlan::endOffset)
                .containsExactly(tuple(0L, 20L), tuple(15L, 30L));
    }

    @Test
    void aCutThatTheBucketDoesNotHaveIsRefused() throws Exception {
        bucket.moveLogStart("orders", 0, 4);
        tick();
        String old = Objects.requireNonNull(events().getFirst().cut()).name();
        clock.pass(Duration.ofDays(2));
        tick();

        for (String cut : List.of(old, "@1.999999", "@2.0")) {
            assertThatThrownBy(() -> RecoveryPlanner.plan(store, Moment.named(cut), 0))
                    .hasMessageContaining("no such cut: cut=" + cut);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void mistakesAreListedInOrderWithTheWayBack(boolean checkpointed) throws Exception {
        bucket.moveLogStart("orders", 0, 4);
        bucket.moveLogStart("orders", 1, 4);
        tick();
        bucket.moveLogStart("orders", 0, 10);
        tick();
        bucket.commitOffset("g", "orders", 0, 2);
        tick();
        ClusterEvents.setting(bucket, ConfigResource.Type.TOPIC, "logs", "retention.ms", "5");
        tick();
        bucket.removeTopicInMetadata("orders");
        bucket.closePartitions("orders");
        tick();
        bucket.createTopic("orders", 3, Map.of("retention.ms", "7"));
        tick();
        if (checkpointed) {
            checkpoints();
        }

        List<Event> events = events();

        assertThat(lines(events))
                .containsExactly(
                        "records-deleted orders offsets=8, partitions=2, by DeleteRecords",
                        "records-deleted orders offsets=6, partitions=1, by DeleteRecords",
                        "group-reset orders orders-0: 8 -> 2",
                        "setting-changed logs retention.ms: 3600000 -> 5",
                        "topic-deleted orders id",
                        "topic-created orders id, partitions=3");
        assertThat(before(events.get(0)).partition("orders", 1).orElseThrow().logStart()).isZero();
        assertThat(before(events.get(1)).partition("orders", 0).orElseThrow().logStart())
                .isEqualTo(4);
        assertThat(
                        PastOffsets.read(store, "g", events.get(2).before())
                                .offsets()
                                .getFirst()
                                .offset())
                .isEqualTo(8);
        assertThat(before(events.get(4)).partition("orders", 1)).isPresent();
        assertThat(
                        lines(
                                Timeline.read(
                                                store,
                                                new Timeline.Query(
                                                        events.get(1).time(),
                                                        events.get(4).time(),
                                                        Set.of("orders")))
                                        .events()))
                .isEqualTo(lines(List.of(events.get(1), events.get(2), events.get(4))));
    }

    @Test
    void theWayBackIsNotATickThatBeganAMillisecondBeforeTheMistake() throws Exception {
        bucket.moveLogStart("orders", 0, 4);
        bucket.journalAll();
        ClusterEvents.tickBegunAt(bucket, clock.millis() - 1);
        tick();
        long resetMs = clock.millis();
        bucket.commitOffset("g", "orders", 0, 2);
        bucket.journalAll();
        ClusterEvents.tickBegunAt(bucket, resetMs - 1);

        List<Event> events = events();

        assertThat(before(events.get(0)).partition("orders", 0).orElseThrow().logStart()).isZero();
        assertThat(
                        PastOffsets.read(store, "g", events.get(1).before())
                                .offsets()
                                .getFirst()
                                .offset())
                .isEqualTo(8);
    }

    @Test
    void retentionIsToldFromDeleteRecordsAndSummedUp() throws Exception {
        for (int hour = 1; hour <= 5; hour++) {
            bucket.append("logs", 0, 10);
            segment("logs", 0);
            clock.pass(Duration.ofHours(1));
            bucket.moveLogStart("logs", 0, 10L * hour);
            checkpoints();
        }
        segment("orders", 0);
        segment("orders", 1);
        bucket.moveLogStart("orders", 0, 10); // to the end of a young segment
        tick();
        checkpoints();
        ClusterEvents.setting(bucket, ConfigResource.Type.TOPIC, "orders", "retention.ms", "1");
        tick();
        bucket.moveLogStart("orders", 1, 10);
        tick();
        ClusterEvents.setting(bucket, ConfigResource.Type.TOPIC, "orders", "retention.ms", null);
        tick();
        checkpoints();

        assertThat(lines(events()))
                .containsExactly(
                        "records-expired logs offsets=50, partitions=1, by retention",
                        "records-deleted orders offsets=10, partitions=1, by DeleteRecords",
                        "setting-changed orders retention.ms: (default) -> 1",
                        "records-expired orders offsets=10, partitions=1, by the changed retention",
                        "setting-changed orders retention.ms: 1 -> (default)");
    }

    @Test
    void whatRepeatsIsJoinedAndSecretsAreHidden() throws Exception {
        for (int i = 0; i < 30; i++) {
            ClusterEvents.setting(
                    bucket, ConfigResource.Type.BROKER, "1", "ssl.keystore.password", "hush" + i);
            tick();
        }

        List<Event> events = events();

        assertThat(events).hasSize(10);
        assertThat(events.getFirst().count()).isEqualTo(21);
        assertThat(events.toString()).doesNotContain("hush");
    }

    @Test
    void eventsOfAGenerationThatARestoreLeftAreListedToo() throws Exception {
        Instant good = clock.instant();
        bucket.createTopic("bad", 1, Map.of());
        tick();
        RecoveryOptions options =
                RecoveryOptions.careful("test")
                        .withForce()
                        .withMoment(new Moment.At(good.minusMillis(1)));
        new RecoveryRun(store, options, clock, _ -> {}).run();
        bucket.openRestored(ClusterFiles.cut(store, 2).orElseThrow());
        tick();
        bucket.commitOffset("g", "orders", 0, 1);
        tick();

        List<Event> events = events();

        assertThat(lines(events))
                .containsExactly(
                        "topic-created bad id, partitions=1",
                        "cluster-restored null generation 2 begins from an earlier moment of generation 1",
                        "group-reset orders orders-0: 8 -> 1");
        assertThat(before(events.get(1)).partition("bad", 0)).isPresent();
    }

    @Test
    @Tag("long")
    void aDayOfTicksTakesFarFewerRequestsThanItHasTicks() throws Exception {
        ClusterEvents.window(bucket, Duration.ofDays(30)); // each journal takes five seconds here
        for (int tick = 1; tick <= 17_000; tick++) {
            bucket.commitOffset("g", "orders", 0, tick == 9_000 ? 0 : 8 + tick);
            bucket.moveLogStart("orders", 1, tick < 5_000 ? 0 : 3);
            ClusterEvents.tick(bucket);
            if (tick % 720 == 0) {
                bucket.segment(BucketBuilder.METADATA);
                bucket.segment(bucket.id("__consumer_offsets", 0));
                bucket.shard(0).journals.clear();
                bucket.shard(1).journals.subList(1, bucket.shard(1).journals.size()).clear();
            }
            if (tick % 60 == 0) {
                checkpoints();
            }
        }
        CountingObjectStore counted = new CountingObjectStore(store);

        Timeline timeline = Timeline.read(counted, Timeline.Query.ALL);

        assertThat(timeline.events())
                .extracting(Event::kind)
                .containsExactly(Event.Kind.RECORDS_DELETED, Event.Kind.GROUP_RESET);
        assertThat(counted.counts().requests()).isLessThan(2_500);
    }
}
