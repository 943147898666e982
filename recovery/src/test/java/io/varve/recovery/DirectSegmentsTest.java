// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.varve.manifest.PartitionId;
import io.varve.manifest.encryption.BucketEncryption;
import io.varve.manifest.encryption.KeyRing;
import io.varve.manifest.encryption.MasterKey;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.hold.Marker;
import io.varve.manifest.hold.MarkerStore;
import io.varve.manifest.hold.NamedManifest;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.pack.PackFacts;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.pack.PackWriter;
import io.varve.manifest.pack.SectionBuilder;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ByteRange;
import io.varve.objectstore.CountingObjectStore;
import io.varve.objectstore.ForwardingObjectStore;
import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.ObjectSlice;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.PutMode;
import io.varve.objectstore.memory.MemoryObjectStore;
import io.varve.recovery.audit.Audit;
import io.varve.recovery.audit.AuditFinding;
import io.varve.recovery.audit.AuditLevel;
import io.varve.recovery.audit.AuditOptions;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.copy.ClusterCopy;
import io.varve.recovery.copy.CopyOptions;
import io.varve.recovery.encryption.OlderObjects;
import io.varve.recovery.point.PointDetails;
import io.varve.recovery.point.PointMaker;
import io.varve.recovery.rehearsal.BucketCopy;
import io.varve.recovery.repair.Repair;
import io.varve.recovery.repair.RepairReport;
import io.varve.recovery.repair.RepairRun;
import io.varve.recovery.restore.RecoveryOptions;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.restore.RecoveryPlanner;
import io.varve.recovery.restore.RecoveryReport;
import io.varve.recovery.restore.RecoveryRun;
import io.varve.recovery.snapshot.Moment;
import io.varve.recovery.topic.RestoredTopic;
import io.varve.recovery.topic.TopicLoan;
import io.varve.recovery.topic.TopicPlanner;
import io.varve.recovery.topic.TopicRestore;
import io.varve.recovery.topic.TopicTarget;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Records that a journal only names come back by every way of restoring, and the loss of their
/// segment is told by its key.
class DirectSegmentsTest {
    private static final int SHARD = 2;
    @TempDir Path folder;
    private TransactionalCluster cluster;
    private BucketBuilder bucket;
    private ObjectStore store;
    private PartitionId plain;

    /// `plain-1` has an ordinary segment, two adopted direct ones, and two that only journals name.
    /// `orders-1` shares its shard.
    @BeforeEach
    void aBusyPartition() throws Exception {
        cluster = new TransactionalCluster(false);
        bucket = cluster.bucket;
        store = cluster.store;
        bucket.createTopic("plain", 2, Map.of());
        plain = bucket.id("plain", 1);
        write();
        bucket.segment(plain);
        bucket.busy.add(plain);
        write();
        write();
        bucket.busy.adopt(plain);
        write();
        AuditedBuckets.writeCopies(bucket);
        bucket.checkpoint(SHARD);
        write();
    }

    /// @return a time just after its tick
    private Instant write() throws IOException {
        bucket.append("plain", 1, 50);
        bucket.append("plain", 1, 50);
        bucket.append("plain", 0, 1);
        ClusterEvents.tick(bucket);
        cluster.clock.pass(Duration.ofSeconds(2));
        return cluster.clock.instant().minusSeconds(1);
    }

    private String key(int direct) {
        return bucket.busy.direct.get(direct).objectKey("");
    }

    private List<String> written() {
        return bucket.survivors(plain).stream().map(HexFormat.of()::formatHex).toList();
    }

    private static List<String> content(ObjectStore from, Moment moment) throws Exception {
        RecoveryPlan plan = RecoveryPlanner.plan(from, moment, 0);
        assertThat(plan.lost()).isEmpty();
        return Restored.content(from, plan.partition("plain", 1).orElseThrow());
    }

    private static RecoveryOptions options() {
        return RecoveryOptions.careful("test").withForce();
    }

    private RecoveryReport run(ObjectStore on, RecoveryOptions options) throws Exception {
        return new RecoveryRun(on, options, cluster.clock, _ -> {}).run();
    }

    private void restoreAndOpen(ObjectStore on, RecoveryOptions options) throws Exception {
        bucket.openRestored(ClusterFiles.cut(store, run(on, options).generation()).orElseThrow());
        ClusterEvents.tick(bucket);
    }

    private static List<AuditFinding> wrong(ObjectStore in, AuditLevel level) throws Exception {
        return Audit.run(in, AuditOptions.of(level)).findings().stream()
                .filter(AuditFinding::isBad)
                .toList();
    }

    private RepairReport repair() throws Exception {
        return RepairRun.run(
                store,
                new RepairRun.Settings(
                        AuditLevel.BYTES,
                        true,
                        false,
                        folder,
                        "test",
                        Duration.ofHours(1),
                        cluster.clock,
                        new Random(7)));
    }

    private void overwrite(String key, byte[] bytes) throws IOException {
        store.put(key, ObjectBody.of(bytes), PutMode.OVERWRITE);
    }

    private void flip(String key, int position) throws IOException {
        byte[] bytes = WholeObjects.read(store, key);
        bytes[Math.floorMod(position, bytes.length)] ^= 1;
        overwrite(key, bytes);
    }

    @Test
    void aRestoreAndASecondOneGiveAllRecordsAdoptedOrNot() throws Exception {
        assertThat(content(store, Moment.NEWEST_TICK)).hasSize(10).isEqualTo(written());

        for (int generation = 2; generation <= 3; generation++) {
            restoreAndOpen(store, options());
            bucket.newLeader(SHARD);
            write();
            assertThat(content(store, Moment.NEWEST_TICK)).isEqualTo(written());
            assertThat(wrong(store, AuditLevel.BYTES)).isEmpty();
        }
    }

    @Test
    void theAuditOfABusyBucketFindsNothingAlsoWhenSegmentsWaitLong() throws Exception {
        bucket.append("plain", 1, 5);
        assertThat(bucket.busy.putDirect(bucket.shard(SHARD)))
                .as("its journal never came")
                .hasSize(1);
        cluster.clock.pass(Duration.ofHours(5));

        for (AuditLevel level : AuditLevel.values()) {
            assertThat(wrong(store, level)).as("%s", level).isEmpty();
        }
        assertThat(content(store, Moment.NEWEST_TICK)).isEqualTo(written());
    }

    @Test
    void anAdoptedSegmentMayGoWhileItsJournalStays() throws Exception {
        bucket.compact(plain, _ -> true);
        store.delete(List.of(key(0), key(1)));

        assertThat(wrong(store, AuditLevel.BYTES)).isEmpty();
        assertThat(content(store, Moment.NEWEST_TICK)).isEqualTo(written());
    }

    @ParameterizedTest
    @CsvSource({"false", "true"})
    void anEarlierMomentIsRestoredFromKeptIndexesWithoutCopyingRecords(boolean adopted)
            throws Exception {
        Moment then = new Moment.At(write());
        List<String> records = written();
        write();
        if (adopted) {
            bucket.busy.adopt(plain);
        } else {
            bucket.moveLogStart("plain", 1, 700);
            ClusterEvents.tick(bucket);
        }
        ClusterEvents.thin(bucket, SHARD);
        CountingObjectStore counting = new CountingObjectStore(store);

        restoreAndOpen(counting, options().withMoment(then));

        assertThat(content(store, Moment.NEWEST_TICK)).isEqualTo(records);
        assertThat(counting.counts().bytesOut()).isLessThan(bucket.busy.direct.getLast().length());
        assertThat(wrong(store, AuditLevel.BYTES)).isEmpty();
    }

    @Test
    void anEarlierMomentNamesTheSegmentThatItLacks() throws Exception {
        Moment then = new Moment.At(write());
        bucket.moveLogStart("plain", 1, 600);
        ClusterEvents.tick(bucket);
        ClusterEvents.thin(bucket, SHARD);
        store.delete(List.of(key(3)));

        assertThat(RecoveryPlanner.plan(store, then, 0).lost())
                .extracting(Finding::key)
                .containsExactly(key(3));
    }

    @Test
    void anEarlierMomentTakesALostSegmentFromTheOneThatReplacedIt() throws Exception {
        Moment then = new Moment.At(write());
        List<String> records = written();
        store.delete(List.of(key(3)));
        bucket.segment(plain);

        restoreAndOpen(store, options().withMoment(then));

        assertThat(content(store, Moment.NEWEST_TICK)).isEqualTo(records);
    }

    @Test
    void aJournalWithRecordsThatAreLeftOutIsCopiedWithoutReadingItsDirectSegments()
            throws Exception {
        cluster.begin(1);
        bucket.append("plain", 1, 100);
        bucket.journal(SHARD);
        List<String> records = written();
        AtomicLong read = new AtomicLong();
        ObjectStore watched =
                new ForwardingObjectStore(store) {
                    @Override
                    public ObjectSlice get(String key, ByteRange range)
                            throws ObjectStoreException {
                        ObjectSlice slice = super.get(key, range);
                        read.addAndGet(key.contains("/segments/") ? slice.bytes().remaining() : 0);
                        return slice;
                    }
                };

        restoreAndOpen(watched, options());

        assertThat(WholeObjects.list(store, "shards/2/"))
                .anyMatch(object -> object.key().contains("/roll-up/"));
        assertThat(read.get()).isLessThan(bucket.busy.direct.getLast().length());
        assertThat(content(store, Moment.NEWEST_TICK)).isEqualTo(records);
        assertThat(wrong(store, AuditLevel.BYTES)).isEmpty();
    }

    enum Harm {
        DELETED,
        CUT_SHORT,
        INDEX_DAMAGED,
        REPLACED
    }

    @ParameterizedTest
    @CsvSource({"DELETED, 2", "DELETED, 3", "CUT_SHORT, 2", "INDEX_DAMAGED, 3", "REPLACED, 2"})
    void aHarmedSegmentIsNamedAndOnlyItsOffsetsAreLost(Harm harm, int which) throws Exception {
        String key = key(which);
        PackSection section = bucket.busy.direct.get(which);
        List<String> others = new ArrayList<>(written());
        others.subList(2 + 2 * which, 4 + 2 * which).clear();
        switch (harm) {
            case DELETED -> store.delete(List.of(key));
            case CUT_SHORT -> overwrite(key, Arrays.copyOf(WholeObjects.read(store, key), 10_000));
            case INDEX_DAMAGED -> flip(key, -40);
            case REPLACED -> overwrite(key, WholeObjects.read(store, key(0)));
        }

        assertThat(RecoveryPlanner.plan(store).lost())
                .extracting(Finding::key, Finding::baseOffset, Finding::endOffset)
                .containsExactly(tuple(key, section.baseOffset(), section.endOffset()));
        assertThat(wrong(store, AuditLevel.INDEXES))
                .extracting(AuditFinding::key)
                .containsExactly(key);
        assertThat(repair().repairs())
                .extracting(Repair::key, Repair::state)
                .containsExactly(tuple(key, Repair.State.IMPOSSIBLE));
        assertThatThrownBy(() -> run(store, options())).hasMessageContaining(key);
        assertThatThrownBy(() -> lend())
                .isInstanceOf(RecoveryException.class)
                .hasMessageContaining(key);

        restoreAndOpen(store, options().withAcceptLoss());

        List<String> served = content(store, Moment.NEWEST_TICK);
        assertThat(served)
                .as("an empty batch stands for the lost records")
                .hasSize(others.size() + 1)
                .containsSubsequence(others);
    }

    @Test
    void aDamagedRecordIsFoundByWhoeverReadsIt() throws Exception {
        flip(key(2), 1_000);

        assertThat(wrong(store, AuditLevel.BYTES))
                .extracting(AuditFinding::key)
                .containsExactly(key(2));
        assertThatThrownBy(() -> content(store, Moment.NEWEST_TICK)).hasMessageContaining(key(2));
    }

    @Test
    void aCopyThatTookTopicsFirstTellsATimeThatIsWhole() throws Exception {
        List<String> records = written();
        write();
        store.delete(List.of(key(4)));

        String message = RecoveryPlanner.plan(store).lost().getFirst().message();
        Instant told = Instant.parse(message.substring(message.lastIndexOf(' ') + 1));

        assertThat(content(store, new Moment.At(told.minusMillis(1)))).isEqualTo(records);
    }

    @Test
    void aRestorePointKeepsTheSegmentsThatItsManifestHasNotAdopted() throws Exception {
        new PointMaker(store, bucket.shard(0).id, Optional::empty).create("p", null);
        List<String> records = written();
        Marker marker = MarkerStore.all(store).getFirst();
        assertThat(marker.keys()).contains(key(2), key(3)).doesNotContain(key(0), key(1));
        bucket.busy.adopt(plain);
        bucket.compact(plain, batch -> batch.baseOffset() == 0);
        write();
        Set<String> going = new HashSet<>(Restored.objects(store).keySet());
        going.removeIf(key ->
                !key.startsWith(BucketKeys.SHARDS_PREFIX)
                        && !key.startsWith(BucketKeys.TOPICS_PREFIX));
        marker.keys().forEach(going::remove);
        for (NamedManifest named : marker.partitions()) {
            going.remove(named.key());
            ManifestStore.read(store, named.topicName(), named.id(), named.manifest())
                    .entries()
                    .forEach(entry -> going.remove(entry.key(named.topicName(), named.id())));
        }
        flip(key(2), 1_000);
        assertThat(wrong(store, AuditLevel.BYTES))
                .extracting(AuditFinding::key)
                .containsExactly(key(2));
        flip(key(2), 1_000);

        store.delete(going);

        assertThat(content(store, new Moment.Point("p"))).isEqualTo(records);
        store.delete(List.of(key(3)));
        assertThat(PointDetails.read(store, "p").problems())
                .singleElement()
                .asString()
                .contains(key(3));
    }

    private RestoredTopic lend() throws Exception {
        return new TopicLoan(store, "test", cluster.clock, new Random(3))
                .run(
                        Map.of(
                                new TopicTarget("back", new Uuid(7, 8), 40, 0),
                                TopicPlanner.plan(store, List.of("plain")).getFirst()))
                .getFirst();
    }

    @ParameterizedTest
    @CsvSource({"false, 0", "true, 0", "false, 360"})
    void aRestoredTopicBorrowsThemAsSegmentsUnderAHold(boolean deleted, long logStart)
            throws Exception {
        bucket.moveLogStart("plain", 1, logStart);
        ClusterEvents.tick(bucket);
        if (deleted) {
            bucket.removeTopicInMetadata("plain");
            bucket.closePartitions("plain");
            ClusterEvents.tick(bucket);
        }

        PartitionPlan back = TopicRestoreTest.plan(store, lend(), 1);
        RestoredTopic copy =
                new TopicRestore(
                                store,
                                store,
                                new TopicRestore.Settings(folder, 1 << 20, "test"),
                                cluster.clock,
                                new Random(4),
                                _ -> {})
                        .run(
                                TopicPlanner.plan(store, List.of("plain")).getFirst(),
                                new TopicTarget("copy", new Uuid(5, 6), 40, 0));

        assertThat(Restored.content(store, back))
                .isEqualTo(written())
                .isEqualTo(Restored.content(store, TopicRestoreTest.plan(store, copy, 1)));
        assertThat(back.manifest().orElseThrow().entries()).noneMatch(SegmentEntry::isSection);
        assertThat(MarkerStore.all(store).getFirst().keys()).contains(key(2), key(3));
    }

    @Test
    void theAuditLooksAtThoseOfATopicThatCanBeUndeleted() throws Exception {
        bucket.removeTopicInMetadata("plain");
        bucket.closePartitions("plain");
        ClusterEvents.tick(bucket);
        assertThat(wrong(store, AuditLevel.BYTES)).isEmpty();

        store.delete(List.of(key(3)));

        assertThat(wrong(store, AuditLevel.INDEXES))
                .extracting(AuditFinding::key)
                .containsExactly(key(3));
    }

    @Test
    void aCopyAndARehearsalHaveThem() throws Exception {
        List<String> records = written();
        ObjectStore other = new MemoryObjectStore(cluster.clock);
        var _ =
                new ClusterCopy(
                                store,
                                other,
                                CopyOptions.of(
                                        folder, Optional.empty(), false, cluster.clock, _ -> true))
                        .once();
        BucketCopy rehearsal =
                BucketCopy.of(store, new MemoryObjectStore(cluster.clock), cluster.clock);
        write();

        for (ObjectStore each : List.of(other, rehearsal.store())) {
            assertThat(run(each, options()).isWhole()).isTrue();
            assertThat(content(each, Moment.NEWEST_TICK)).isEqualTo(records);
        }
    }

    @Test
    void anEncryptedBucketGivesThem() throws Exception {
        Path keyFile = folder.resolve("key");
        KeyRing keys =
                KeyRing.create(store, MasterKey.create(keyFile, new SecureRandom()), cluster.clock);
        new OlderObjects(store, keys, folder, new SecureRandom()).encrypt();
        ObjectStore opened =
                BucketEncryption.open(
                        store, Optional.of(keyFile), new SecureRandom(), cluster.clock);

        assertThat(wrong(opened, AuditLevel.BYTES)).isEmpty();
        assertThat(run(opened, options()).isWhole()).isTrue();
        assertThat(content(opened, Moment.NEWEST_TICK)).isEqualTo(written());
    }

    @Test
    void aRepairPutsExchangedSegmentsBack() throws Exception {
        byte[] first = WholeObjects.read(store, key(2));
        overwrite(key(2), WholeObjects.read(store, key(3)));
        overwrite(key(3), first);

        assertThat(repair().repairs())
                .extracting(Repair::state)
                .containsExactly(Repair.State.DONE, Repair.State.DONE);
        assertThat(content(store, Moment.NEWEST_TICK)).isEqualTo(written());
    }

    /// Other records at the offsets of a direct segment, of an earlier leader: as the rebuild of a
    /// shard leaves them when their journal never came.
    private void putDropped(PackSection like) throws IOException {
        try (PackWriter writer = PackWriter.inMemory()) {
            SimpleRecord[] records = new SimpleRecord[(int) like.recordCount()];
            Arrays.fill(records, new SimpleRecord(like.maxTimestampMs(), new byte[1]));
            SectionBuilder section = writer.section(plain, "plain", like.baseOffset(), List.of());
            section.append(
                    MemoryRecords.withRecords(
                                    like.baseOffset(),
                                    Compression.NONE,
                                    like.epochs().getLast().epoch() - 1,
                                    records)
                            .buffer());
            PackWriter.Detached segment =
                    writer.detach(
                            section,
                            PackFacts.segment(
                                    BucketBuilder.CLUSTER, bucket.shard(SHARD).id, "test", 0),
                            0);
            store.put(segment.key(), segment.pack().body(), PutMode.IF_ABSENT);
        }
    }

    @ParameterizedTest
    @CsvSource({"manifest", "segment", "both"})
    void aRepairNeverTakesRecordsThatAShardsRebuildDropped(String lost) throws Exception {
        bucket.newLeader(SHARD);
        write();
        putDropped(bucket.busy.direct.getLast());
        bucket.busy.adopt(plain);
        bucket.checkpoint(SHARD);
        if (!lost.equals("segment")) {
            store.delete(
                    List.of(
                            BucketKeys.manifest(
                                    "plain",
                                    plain,
                                    1,
                                    bucket.shard(SHARD).ledger(plain).manifest().version())));
        }
        if (!lost.equals("manifest")) {
            store.delete(List.of(key(4)));
        }

        List<Repair> repairs = repair().repairs();

        if (lost.equals("manifest")) {
            assertThat(repairs).extracting(Repair::state).containsExactly(Repair.State.DONE);
            assertThat(content(store, Moment.NEWEST_TICK)).isEqualTo(written());
        } else {
            assertThat(repairs).extracting(Repair::state).contains(Repair.State.IMPOSSIBLE);
            assertThat(RecoveryPlanner.plan(store).lost()).isNotEmpty();
        }
    }
}
