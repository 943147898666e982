// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.varve.manifest.PartitionId;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.metadata.PartitionMove;
import io.varve.manifest.metadata.RestoreWindow;
import io.varve.manifest.pack.PackKind;
import io.varve.manifest.pack.PackReader;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.StoreOperation;
import io.varve.objectstore.faulty.Fault;
import io.varve.objectstore.faulty.FaultPlan;
import io.varve.objectstore.faulty.FaultyObjectStore;
import io.varve.objectstore.memory.MemoryObjectStore;
import io.varve.recovery.audit.Audit;
import io.varve.recovery.audit.AuditFinding;
import io.varve.recovery.audit.AuditLevel;
import io.varve.recovery.audit.AuditOptions;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.content.TopicPlan;
import io.varve.recovery.restore.RecoveryOptions;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.restore.RecoveryPlanner;
import io.varve.recovery.restore.RecoveryReport;
import io.varve.recovery.restore.RecoveryRun;
import io.varve.recovery.restore.RestoredSettings;
import io.varve.recovery.snapshot.Moment;
import io.varve.recovery.snapshot.TickFinder;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A restore to an earlier time gives exactly the tick before it, and takes nothing away for good.
class RestoreToMomentTest {
    private TransactionalCluster cluster;
    private BucketBuilder bucket;
    private Instant good;
    private List<String> goodRecords;

    @BeforeEach
    void goodRecordsAndThenMistakes() throws Exception {
        cluster = new TransactionalCluster(false);
        bucket = cluster.bucket;
        bucket.createTopic("plain", 3, Map.of());
        cluster.transact(true, 1, 2);
        bucket.append("plain", 1, 10);
        bucket.commitOffset("g", "plain", 1, 4);
        good = tick();
        goodRecords = content(plan(Moment.NEWEST_TICK), "plain", 1);

        bucket.append("plain", 1, 500);
        bucket.commitOffset("g", "plain", 1, 510);
        bucket.moveLogStart("plain", 1, 10);
        bucket.createTopic("later", 1, Map.of());
        bucket.removeTopicInMetadata("orders");
        bucket.closePartitions("orders");
        bucket.newLeader(2);
        var _ = tick();
        bucket.segment(bucket.id("plain", 1));
        for (int shard : bucket.shards.keySet()) {
            bucket.checkpoint(shard);
        }
    }

    /// @return a time just after it
    private Instant tick() throws IOException {
        ClusterEvents.tick(bucket);
        cluster.clock.pass(Duration.ofSeconds(2));
        return cluster.clock.instant().minusSeconds(1);
    }

    private RecoveryPlan plan(Moment moment) throws Exception {
        return RecoveryPlanner.plan(cluster.store, moment, 0);
    }

    private List<String> content(RecoveryPlan plan, String topic, int partition) throws Exception {
        return Restored.content(cluster.store, plan.partition(topic, partition).orElseThrow());
    }

    private RecoveryReport run(ObjectStore store, Moment moment, long gap) throws Exception {
        RecoveryOptions options =
                RecoveryOptions.careful("test").withForce().withMoment(moment).withOffsetGap(gap);
        return new RecoveryRun(store, options, cluster.clock, _ -> {}).run();
    }

    private void open(RecoveryReport report) throws IOException {
        bucket.openRestored(ClusterFiles.cut(cluster.store, report.generation()).orElseThrow());
    }

    @Test
    void recordsTopicsAndGroupsAreAsTheyWereAtTheTick() throws Exception {
        RecoveryPlan plan = plan(new Moment.At(good));

        assertThat(plan.findings()).isEmpty();
        assertThat(plan.topics())
                .extracting(TopicPlan::name)
                .contains("orders")
                .doesNotContain("later");
        assertThat(content(plan, "plain", 1)).isEqualTo(goodRecords);
        assertThat(plan.partition("orders", 1).orElseThrow().endOffset()).isEqualTo(2);
        assertThat(plan.groups().getFirst().offsets().getFirst().offset()).isEqualTo(4);
        assertThat(plan.recommendedOffsetGap()).isEqualTo(1_000);
    }

    @Test
    void whatCameAfterTheTickComesBackByAnotherRestore() throws Exception {
        Instant bad = cluster.clock.instant();
        List<String> badRecords = content(plan(Moment.NEWEST_TICK), "plain", 1);
        cluster.clock.pass(Duration.ofMinutes(1));
        open(run(cluster.store, new Moment.At(good), 100));
        bucket.newLeader(2);
        bucket.append("plain", 1, 3);
        Instant between = tick();
        RecoveryPlan second = plan(Moment.NEWEST_TICK);

        RecoveryReport back = run(cluster.store, new Moment.At(bad), 0);
        open(back);
        var _ = tick();

        assertThat(List.of(back.restoredFrom(), back.generation())).containsExactly(1, 3);
        RecoveryPlan third = plan(Moment.NEWEST_TICK);
        assertThat(third.lost()).isEmpty();
        assertThat(content(third, "plain", 1)).isEqualTo(badRecords);
        assertThat(third.partition("plain", 1).orElseThrow().leftOut())
                .as("the gap of generation 2")
                .isEmpty();
        assertThat(back.topics().getFirst().partitions().getFirst().firstEpoch())
                .isEqualTo(second.firstEpoch());
        assertThat(content(plan(new Moment.At(between)), "plain", 1))
                .isEqualTo(content(second, "plain", 1));
        assertThat(Audit.run(cluster.store, AuditOptions.of(AuditLevel.BYTES)).findings())
                .noneMatch(AuditFinding::isBad);
    }

    @Test
    void theNewestGenerationCannotAddJournalsAfterwards() throws Exception {
        var _ = run(cluster.store, new Moment.At(good), 0);

        for (BucketBuilder.Shard shard : bucket.shards.values()) {
            assertThat(
                            PackReader.open(
                                            cluster.store,
                                            BucketKeys.journal(shard.id, shard.journaledIndex))
                                    .facts()
                                    .kind())
                    .isEqualTo(PackKind.END);
        }
    }

    @Test
    void aRunThatDiesAtAnyWriteIsFinishedByTheNextOneAtTheSameOrAnotherMoment() throws Exception {
        TreeMap<String, String> before = Restored.objects(cluster.store);
        for (Moment next : List.of(new Moment.At(good), Moment.NEWEST_TICK)) {
            for (int writes = 0; ; writes++) {
                MemoryObjectStore store = LivedCluster.store(before, cluster.clock);
                AtomicInteger left = new AtomicInteger(writes);
                FaultPlan dying =
                        request ->
                                request.operation() == StoreOperation.PUT
                                                && left.getAndDecrement() <= 0
                                        ? Optional.of(new Fault.FailBefore())
                                        : Optional.empty();
                if (catchThrowable(
                                () ->
                                        run(
                                                new FaultyObjectStore(store, dying, _ -> {}),
                                                new Moment.At(good),
                                                0))
                        == null) {
                    break;
                }

                RecoveryReport report = run(store, next, 0);

                assertThat(report.isWhole()).isTrue();
                assertThat(
                                report.topics().stream()
                                        .anyMatch(topic -> topic.name().equals("orders")))
                        .as("after %s writes", writes)
                        .isEqualTo(next instanceof Moment.Past);
                assertThat(run(store, next, 0))
                        .usingRecursiveComparison()
                        .comparingOnlyFields("generation", "restoredFrom", "topics.name")
                        .isEqualTo(report);
                assertThat(Audit.run(store, AuditOptions.of(AuditLevel.INDEXES)).findings())
                        .noneMatch(AuditFinding::isBad);
            }
        }
    }

    @Test
    void aMomentThatTheBucketDoesNotHaveIsRefusedWithWhatItHasAndNothingIsWritten()
            throws Exception {
        cluster.clock.pass(Duration.ofHours(1));
        TreeMap<String, String> before = Restored.objects(cluster.store);
        Map.of(
                        new Moment.At(good.plus(Duration.ofHours(2))), "in the future",
                        new Moment.At(good.minus(Duration.ofDays(2))), "before the restore window",
                        new Moment.At(good.minus(Duration.ofHours(1))), "no cut as old as",
                        new Moment.Point("nope"), "no such restore point")
                .forEach((moment, fact) ->
                        assertThatThrownBy(() -> run(cluster.store, moment, 0))
                                .isInstanceOf(RecoveryException.class)
                                .hasMessageContainingAll(fact, "any time from 2030-01-01T00:0"));
        assertThat(Restored.objects(cluster.store)).isEqualTo(before);
    }

    @Test
    void goingBackDoesNotShortenTheWindow() throws Exception {
        Moment.Exact place = new TickFinder(cluster.store).find(new Moment.At(good));
        bucket.metadata(
                List.of(
                        new ConfigRecord()
                                .setResourceName("restore-windows")
                                .setName("cluster")
                                .setValue("ms=777000 before=0 until=0 from=0")));
        var _ = tick();

        RecoveryPlan earlier = plan(place);

        assertThat(RestoreWindow.of(RestoredSettings.of(earlier).image()).clusterMs(0))
                .isEqualTo(777_000);
    }

    @Test
    void aPartitionBetweenItsOldAndItsNewShardComesBack() throws Exception {
        PartitionId id = bucket.id("plain", 1);
        int from = bucket.shardOf(id).id.shard();
        List<String> records = content(plan(Moment.NEWEST_TICK), "plain", 1);
        ClusterEvents.beginMove(bucket, id);
        ClusterEvents.endMove(bucket, id);
        int to = bucket.shards.pollLastEntry().getKey(); // it takes no part in the tick
        bucket.metadata(
                List.of(new PartitionMove(id, from, to, 1, List.of(1), true).record().message()));

        RecoveryPlan plan = plan(new Moment.At(tick()));

        assertThat(plan.lost()).isEmpty();
        assertThat(content(plan, "plain", 1)).isEqualTo(records);
    }

    @Test
    void theTimeThatNamesACutLeadsToThatCutAgain() throws Exception {
        bucket.append("plain", 1, 1);
        bucket.journalAll();
        bucket.checkpoint(0);
        for (Instant time : List.of(good, tick())) {
            RecoveryPlan plan = plan(new Moment.At(time));

            assertThat(plan(new Moment.At(plan.restoredUntil().orElseThrow())).tick())
                    .isEqualTo(plan.tick());
        }
    }

    @Test
    void inACopyAVersionThatOutlivedItsSegmentsIsPassedOver() throws Exception {
        PartitionId id = bucket.id("later", 0);
        bucket.append("later", 0, 3);
        bucket.journalAll();
        bucket.segment(id);
        ClusterEvents.doomJournals(bucket, bucket.shardOf(id).id.shard());
        long checkpointed = bucket.shardOf(id).ledger(id).manifest().version();
        bucket.compact(id, _ -> true);
        bucket.compact(id, _ -> true);
        Instant time = tick();
        List<String> records = content(plan(new Moment.At(time)), "later", 0);
        bucket.append("later", 0, 5);
        var _ = tick();
        bucket.segment(id);
        bucket.compact(id, batch -> batch.baseOffset() >= 3);
        TreeMap<String, String> objects = Restored.objects(cluster.store);
        objects.keySet()
                .removeIf(key ->
                        switch (BucketKeys.parse(key)) {
                            case ObjectName.Manifest name ->
                                    name.partition().equals(id) && name.version() <= checkpointed;
                            case ObjectName.Segment name ->
                                    name.partition().equals(id)
                                            && name.madeForVersion() <= checkpointed + 1;
                            default -> false;
                        });
        ObjectStore copy = LivedCluster.store(objects, cluster.clock);

        RecoveryPlan plan = RecoveryPlanner.plan(copy, new Moment.At(time), 0);

        assertThat(plan.lost()).isEmpty();
        assertThat(Restored.content(copy, plan.partition(id).orElseThrow())).isEqualTo(records);
    }

    @Test
    void theWindowEndsWhenTheClusterLastRan() throws Exception {
        cluster.clock.pass(Duration.ofDays(30));

        assertThat(content(plan(new Moment.At(good)), "plain", 1)).isEqualTo(goodRecords);
    }

    @Test
    void noMissingJournalOrCheckpointGivesAnotherStateWithoutSayingSo() throws Exception {
        Instant middle = tick();
        bucket.append("plain", 1, 1);
        var _ = tick();
        RecoveryPlan whole = plan(new Moment.At(middle));
        TreeMap<String, String> objects = Restored.objects(cluster.store);
        for (String key : objects.subMap("shards/", "shards0").keySet()) {
            MemoryObjectStore store = LivedCluster.store(objects, cluster.clock);
            var _ = store.delete(List.of(key));
            RecoveryPlan plan;
            try {
                plan = RecoveryPlanner.plan(store, new Moment.At(middle), 0);
            } catch (RecoveryException e) {
                assertThat(e).hasMessageContaining("missing or damaged");
                continue;
            }
            if (plan.lost().isEmpty()) {
                assertThat(plan.tick()).as("without %s", key).isEqualTo(whole.tick());
                assertThat(plan.partitions())
                        .extracting(PartitionPlan::endOffset)
                        .as("without %s", key)
                        .isEqualTo(
                                whole.partitions().stream().map(PartitionPlan::endOffset).toList());
            }
        }
    }
}
