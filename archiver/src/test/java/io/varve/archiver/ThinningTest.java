// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import static io.varve.archiver.TickedCluster.HOUR_MS;
import static io.varve.archiver.TickedCluster.MINUTE_MS;
import static io.varve.archiver.TickedCluster.keeping;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.varve.archiver.ArchivePolicies.Compaction;
import io.varve.archiver.ArchivePolicies.Policy;
import io.varve.archiver.TickedCluster.Taken;
import io.varve.manifest.PartitionId;
import io.varve.manifest.checkpoint.DoomedObject;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.metadata.ClusterSettings;
import io.varve.manifest.metadata.RestoreWindow;
import io.varve.manifest.metadata.WindowRow;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.state.AbortedTxn;
import io.varve.manifest.state.PartitionState;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ForwardingObjectStore;
import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.PutMode;
import io.varve.recovery.Finding;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.audit.Audit;
import io.varve.recovery.audit.AuditFinding;
import io.varve.recovery.audit.AuditLevel;
import io.varve.recovery.audit.AuditOptions;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.content.TopicPlan;
import io.varve.recovery.restore.RecoveryOptions;
import io.varve.recovery.restore.RecoveryReport;
import io.varve.recovery.snapshot.BucketSnapshot;
import io.varve.recovery.snapshot.Moment;
import io.varve.recovery.topic.RestoredTopic;
import io.varve.recovery.topic.TopicLoan;
import io.varve.recovery.topic.TopicSource;
import io.varve.recovery.topic.TopicTarget;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the bucket keeps of thinned journals, for how long, and what a restore makes of it.
class ThinningTest {
    private static final long WINDOW_MS = 6 * HOUR_MS;
    private static final String SECRET = "the secret of this topic";

    @TempDir Path temporary;

    private TickedCluster cluster;
    private PartitionId busy;
    private PartitionId orders;

    @BeforeEach
    void twoTopicsInOneShard() throws Exception {
        cluster =
                new TickedCluster(
                        temporary, TickedCluster.settings(), WINDOW_MS, 1, store -> store);
        busy = cluster.createTopic("busy", keeping(OptionalLong.empty(), 1 << 20, 30 * MINUTE_MS));
        orders =
                cluster.createTopic(
                        "orders", keeping(OptionalLong.empty(), 1 << 20, 30 * MINUTE_MS));
    }

    /// In a journal that the other topic shares.
    private Taken writeSecret() {
        cluster.data.tier.append(busy, 3, 100);
        cluster.data.tier.append(
                orders, new SimpleRecord(cluster.clock.millis(), SECRET.getBytes(US_ASCII)));
        return cluster.tick();
    }

    private void deleteAllOrders() throws Exception {
        cluster.data.leader.moveLogStart(
                orders, cluster.data.tier.ledgers.get(orders).highWatermark());
    }

    private List<String> withSecret() throws Exception {
        List<String> keys = new ArrayList<>();
        for (String key : cluster.keys("")) {
            if (new String(WholeObjects.read(cluster.truth, key), ISO_8859_1).contains(SECRET)) {
                keys.add(key);
            }
        }
        return keys;
    }

    private List<String> thinned() throws Exception {
        return cluster.keys(BucketKeys.thinnedPrefix(cluster.data.tier.shard));
    }

    private static PartitionPlan partition(BucketSnapshot snapshot, String topic) {
        return snapshot.topics().stream()
                .filter(each -> each.name().equals(topic))
                .findAny()
                .orElseThrow()
                .partitions()
                .getFirst();
    }

    @Test
    void aTickIsServedFromLaterSegmentsAndOnlyOpenTransactionsAreCopied() throws Exception {
        var _ = writeSecret();
        cluster.data.tier.appendTransactional(busy, 7, 0, 2);
        Taken tick = cluster.tick();
        cluster.data.tier.endTransaction(busy, 7, true);
        cluster.data.tier.append(orders, 5, 100);
        cluster.live(2 * HOUR_MS, busy);

        BucketSnapshot snapshot = cluster.assertRestorable(tick);

        assertThat(withSecret()).singleElement().matches(key -> key.contains("/segments/"));
        assertThat(partition(snapshot, "orders").journalParts()).isEmpty();
        assertThat(partition(snapshot, "orders").manifest().orElseThrow().entries())
                .extracting(SegmentEntry::endOffset, SegmentEntry::objectEndOffset)
                .containsExactly(tuple(1L, 6L));
        assertThat(partition(snapshot, "busy").journalParts())
                .singleElement()
                .matches(part -> part.thinned() != null);
        assertThat(cluster.open(cluster.run(cluster.truth, tick, options -> options)))
                .filteredOn(plan -> plan.id().equals(busy))
                .flatExtracting(plan -> plan.state().aborted())
                .extracting(AbortedTxn::firstOffset)
                .as("committed only after the tick")
                .containsExactly(3L);
    }

    @Test
    void recordsThatNoSegmentHadAreCopiedAndGoWithTheWindow() throws Exception {
        Taken tick = writeSecret();
        deleteAllOrders();

        cluster.live(WINDOW_MS, busy);
        cluster.assertRestorable(tick);
        assertThat(withSecret()).singleElement().isIn(thinned());
        List<String> early = thinned().subList(0, 3);

        cluster.live(3 * HOUR_MS, busy);
        assertThat(withSecret()).isEmpty();
        assertThat(thinned()).doesNotContainAnyElementsOf(early);
    }

    /// Every time up to the next tick means the old one, and has its window.
    @Test
    void afterHoursWithoutATickTheWindowOfCopiesCountsFromTheNextOne() throws Exception {
        cluster.restoresToTicks = true;
        Taken tick = writeSecret();
        deleteAllOrders();
        for (long passed = 0; passed < 4 * HOUR_MS; passed += 5 * MINUTE_MS) {
            cluster.data.tier.append(busy, 1, 10);
            cluster.pass(5 * MINUTE_MS);
        }

        cluster.live(WINDOW_MS - 10 * MINUTE_MS, busy);
        cluster.assertRestorable(tick);

        cluster.live(3 * HOUR_MS, busy);
        assertThat(withSecret()).isEmpty();
    }

    @Test
    void aRestoredTopicBorrowsThinnedRecordsWhereTheyAre() throws Exception {
        var _ = writeSecret();
        cluster.data.tier.appendTransactional(busy, 7, 0, 2);
        var _ = writeSecret();
        Taken tick = writeSecret();
        cluster.data.tier.endTransaction(busy, 7, true);
        deleteAllOrders();
        cluster.live(2 * HOUR_MS, busy);
        BucketSnapshot snapshot = BucketSnapshot.forTopics(cluster.truth, tick.place());

        for (TopicPlan topic : snapshot.topics()) {
            TopicSource source =
                    new TopicSource(
                            topic,
                            false,
                            Optional.empty(),
                            List.of(),
                            List.of(),
                            ClusterSettings.of(snapshot.metadata()),
                            Map.of());
            TopicTarget target = new TopicTarget("back", new Uuid(1, topic.name().length()), 0, 0);
            RestoredTopic.Partition back =
                    new TopicLoan(cluster.truth, "test", cluster.clock, new SplittableRandom(1))
                            .run(Map.of(target, source))
                            .getFirst()
                            .partitions()
                            .getFirst();

            PartitionManifest manifest =
                    ManifestStore.read(cluster.truth, "back", back.id(), back.manifest());
            PartitionState state =
                    new PartitionState(
                            back.id(),
                            "back",
                            "",
                            0,
                            0,
                            back.endOffset(),
                            back.endOffset(),
                            back.manifest(),
                            back.epochs(),
                            List.of(),
                            List.of());
            List<ByteBuffer> written =
                    tick.partitions().get(topic.partitions().getFirst().id()).batches();
            assertThat(
                            cluster.content(
                                    new PartitionPlan(
                                            state,
                                            PartitionPlan.Origin.NAMED,
                                            Optional.of(manifest),
                                            List.of(),
                                            List.of())))
                    .startsWith(written.toArray(ByteBuffer[]::new))
                    .hasSize(written.size() + back.aborted());
        }
        cluster.live(WINDOW_MS + 2 * HOUR_MS, busy);
        assertThat(withSecret()).as("held after the window").singleElement().isIn(thinned());
    }

    @Test
    void aTopicWithoutAWindowLeavesNothingInSharedJournalsAndARestoreSaysSo() throws Exception {
        cluster.window = cluster.window.with(orders.topicId(), WindowRow.of(0));
        Taken tick = writeSecret();
        deleteAllOrders();
        cluster.live(2 * HOUR_MS, busy);

        BucketSnapshot snapshot = BucketSnapshot.at(cluster.truth, tick.place());

        assertThat(withSecret()).isEmpty();
        cluster.assertSame(partition(snapshot, "busy"), tick.partitions().get(busy));
        assertThat(snapshot.findings())
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.isLoss()).isTrue();
                    assertThat(finding.message())
                            .contains(
                                    "restore.window.ms",
                                    "topic=orders",
                                    "baseOffset=0, endOffset=1");
                });
        assertThatThrownBy(() -> cluster.run(cluster.truth, tick, options -> options))
                .hasMessageContaining("--accept-loss");
        assertThat(cluster.open(cluster.run(cluster.truth, tick, RecoveryOptions::withAcceptLoss)))
                .hasSize(2);
    }

    @Test
    void aTopicWithoutAWindowGoesBackAsFarAsItsRecordsAreLeft() throws Exception {
        cluster.window = cluster.window.with(orders.topicId(), WindowRow.of(0));
        cluster.live(HOUR_MS, orders);
        Taken tick = writeSecret();
        cluster.live(3 * HOUR_MS, orders);
        cluster.assertRestorable(tick);

        cluster.data.leader.moveLogStart(orders, 6);
        cluster.live(2 * HOUR_MS, orders);
        BucketSnapshot snapshot = BucketSnapshot.at(cluster.truth, tick.place());

        assertThat(snapshot.findings())
                .extracting(Finding::kind, Finding::baseOffset, Finding::endOffset)
                .containsExactly(tuple(Finding.Kind.GAP, 0L, 6L));
        assertThat(cluster.content(partition(snapshot, "orders")))
                .isEqualTo(tick.partitions().get(orders).batches().subList(6, 13));
    }

    @Test
    void keysThatWereCompactedAwayOutsideOfAnyWindowAreReported() throws Exception {
        cluster.window = cluster.window.with(orders.topicId(), WindowRow.of(0));
        cluster.policies.put(orders, compacting());
        List<Taken> ticks = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            cluster.data.tier.append(
                    orders, new SimpleRecord(cluster.clock.millis(), new byte[1], new byte[i]));
            ticks.add(cluster.tick());
            cluster.live(30 * MINUTE_MS, busy);
        }

        assertThat(BucketSnapshot.at(cluster.truth, ticks.get(1).place()).findings())
                .anyMatch(Finding::isLoss)
                .allMatch(finding -> finding.message().contains("restore.window.ms"));
    }

    @Test
    void soIsCompactionThatWasTurnedOnAfterTheTick() throws Exception {
        cluster.window = cluster.window.with(orders.topicId(), WindowRow.of(0));
        cluster.policies.put(orders, keeping(OptionalLong.empty(), 1 << 20, MINUTE_MS));
        Taken tick = overwriteAndCompactLater();

        assertThat(BucketSnapshot.at(cluster.truth, tick.place()).findings())
                .isNotEmpty()
                .allMatch(finding -> finding.message().contains("restore.window.ms"));
    }

    @Test
    void withinTheWindowThatCompactionIsTakenBack() throws Exception {
        cluster.policies.put(orders, keeping(OptionalLong.empty(), 1 << 20, MINUTE_MS));
        Taken tick = overwriteAndCompactLater();

        assertThat(cluster.content(partition(cluster.assertRestorable(tick), "orders")))
                .isEqualTo(tick.partitions().get(orders).batches());
    }

    private Taken overwriteAndCompactLater() throws Exception {
        for (int i = 0; i < 4; i++) {
            cluster.data.tier.append(
                    orders, new SimpleRecord(cluster.clock.millis(), new byte[1], new byte[i]));
            cluster.live(10 * MINUTE_MS, busy);
        }
        Taken tick = cluster.tick();
        cluster.policies.put(orders, compacting());
        cluster.live(2 * HOUR_MS, busy);
        assertThat(
                        cluster.content(
                                partition(
                                        BucketSnapshot.at(cluster.truth, Moment.NEWEST_TICK),
                                        "orders")))
                .hasSize(1);
        return tick;
    }

    private static Policy compacting() {
        return new Policy(
                OptionalLong.empty(),
                OptionalLong.empty(),
                1 << 20,
                MINUTE_MS,
                false,
                false,
                new Compaction(HOUR_MS, 0, Long.MAX_VALUE, 0));
    }

    @Test
    void aWindowThatIsForcedToZeroTakesTheCopiesOfItsTopicOnly() throws Exception {
        Taken tick = writeSecret();
        deleteAllOrders();
        cluster.data.leader.moveLogStart(busy, 3);
        cluster.live(2 * HOUR_MS, busy);
        assertThat(withSecret()).hasSize(1);

        cluster.window = cluster.window.with(orders.topicId(), WindowRow.of(0));
        cluster.pass(1);

        assertThat(withSecret()).isEmpty();
        cluster.assertSame(
                partition(BucketSnapshot.at(cluster.truth, tick.place()), "busy"),
                tick.partitions().get(busy));

        cluster.window = RestoreWindow.ofAll(0);
        cluster.pass(1);

        assertThat(thinned()).isEmpty();
    }

    @Test
    void aCheckpointThatKnowsOfALaterDeletionHidesNothingOfItsTick() throws Exception {
        var _ = writeSecret();
        cluster.pass(6 * MINUTE_MS);
        Taken tick = writeSecret();
        cluster.data.leader.moveLogStart(orders, 1);
        cluster.data.jobs.open().segments().ask(List.of(orders, busy));
        var _ = cluster.data.jobs.open().checkpointer().demand();
        for (String job : List.of("segmenter", "checkpointer")) {
            IntStream.range(0, 40).forEach(_ -> cluster.data.jobs.stepper(job).step());
        }
        assertThat(cluster.data.jobs.open().shadow().doomed())
                .extracting(DoomedObject::key)
                .contains(BucketKeys.journal(cluster.data.tier.shard, 0));

        cluster.assertRestorable(tick);
        cluster.live(2 * HOUR_MS, busy);
        cluster.assertRestorable(tick);
        for (PartitionPlan plan :
                cluster.open(cluster.run(cluster.truth, tick, options -> options))) {
            cluster.assertSame(plan, tick.partitions().get(plan.id()));
        }
    }

    @Test
    void aJournalThatAnOldLeaderPutsHoursLaterDoesNotCount() throws Exception {
        var _ = cluster.tick();
        cluster.data.tier.append(orders, 1, 10);
        Journaler old = cluster.data.jobs.open().journaler();
        var _ = old.flush(cluster.data.tier.endIndex());
        var _ = old.step(); // it has made its journal, and is cut off before the put
        cluster.data.changeLeader();
        Taken before = writeSecret();
        cluster.pass(6 * MINUTE_MS);
        Taken after = writeSecret();
        cluster.live(2 * HOUR_MS, busy);
        List<String> journals = cluster.keys(BucketKeys.journalPrefix(cluster.data.tier.shard));

        var _ = old.step();

        assertThat(cluster.keys(BucketKeys.journalPrefix(cluster.data.tier.shard)))
                .hasSize(journals.size() + 1);
        cluster.assertRestorable(before);
        cluster.assertRestorable(after);
    }

    @Test
    void aJournalThatCannotBeCopiedStaysWhole() throws Exception {
        var _ = writeSecret();
        String journal = withSecret().getFirst();
        byte[] bytes = WholeObjects.read(cluster.truth, journal);
        bytes[new String(bytes, ISO_8859_1).indexOf(SECRET) - 1] ^= 1;
        cluster.truth.put(journal, ObjectBody.of(bytes), PutMode.OVERWRITE);
        deleteAllOrders();

        cluster.live(2 * HOUR_MS, busy);

        assertThat(withSecret()).containsExactly(journal);
    }

    @Test
    void damageToWhatWasKeptIsFoundByTheAuditAndNeverRestored() throws Exception {
        Taken tick = writeSecret();
        deleteAllOrders();
        cluster.live(2 * HOUR_MS, busy);

        for (String key :
                thinned().stream()
                        .filter(key -> ((ObjectName.Thinned) BucketKeys.parse(key)).spans(0))
                        .toList()) {
            byte[] whole = WholeObjects.read(cluster.truth, key);
            byte[] damaged = whole.clone();
            damaged[damaged.length - 2] ^= 1;
            cluster.truth.put(key, ObjectBody.of(damaged), PutMode.OVERWRITE);

            assertThat(Audit.run(cluster.truth, AuditOptions.of(AuditLevel.BYTES)).findings())
                    .extracting(AuditFinding::key)
                    .contains(key);
            assertThatThrownBy(() -> cluster.run(cluster.truth, tick, options -> options))
                    .as(key)
                    .isInstanceOf(RecoveryException.class);
            cluster.truth.put(key, ObjectBody.of(whole), PutMode.OVERWRITE);
        }
        assertThat(cluster.run(cluster.truth, tick, options -> options).lost()).isEmpty();
    }

    /// A restore point keeps one version of a manifest, and the window ends at some version.
    @Test
    void afterGoingBackTheAuditMissesNoVersionBeforeTheOneOfTheTick() throws Exception {
        cluster.live(2 * HOUR_MS, orders);
        cluster.live(HOUR_MS, busy);
        Taken tick = cluster.tick();
        List<String> versions = cluster.keys(BucketKeys.manifestPrefix("orders", orders, 1));
        cluster.live(2 * HOUR_MS, orders);
        cluster.truth.delete(versions.subList(0, versions.size() - 1));

        assertThat(cluster.run(cluster.truth, tick, options -> options).lost()).isEmpty();

        assertThat(Audit.run(cluster.truth, AuditOptions.of(AuditLevel.NAMES)).findings())
                .isEmpty();
    }

    @Test
    void aRunThatDiedIsFinishedAlsoIfOldBrokersWroteSegmentsSince() throws Exception {
        cluster.policies.put(orders, keeping(OptionalLong.empty(), 1 << 20, 2 * HOUR_MS));
        cluster.data.tier.append(orders, 2, 100);
        var _ = cluster.tick();
        cluster.pass(6 * MINUTE_MS);
        cluster.data.jobs.open().segments().ask(List.of(orders));
        cluster.pass(0);
        Taken tick = writeSecret();
        ObjectStore dying =
                new ForwardingObjectStore(cluster.truth) {
                    @Override
                    public ObjectInfo put(String key, ObjectBody body, PutMode mode)
                            throws ObjectStoreException {
                        if (key.contains("/checkpoint/")) {
                            throw new ObjectStoreException.Denied("the run dies", null);
                        }
                        return super.put(key, body, mode);
                    }
                };
        assertThatThrownBy(() -> cluster.run(dying, tick, options -> options))
                .hasMessageContaining("dies");
        cluster.data.jobs.open().segments().ask(List.of(orders));
        Stepper segmenter = cluster.data.jobs.stepper("segmenter");
        IntStream.range(0, 20).forEach(_ -> segmenter.step());

        RecoveryReport report = cluster.run(cluster.truth, tick, options -> options);

        assertThat(report.generation()).as("the first attempt is withdrawn").isEqualTo(3);
        for (PartitionPlan plan : cluster.open(report)) {
            cluster.assertSame(plan, tick.partitions().get(plan.id()));
        }
    }
}
