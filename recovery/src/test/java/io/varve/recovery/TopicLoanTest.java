// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.varve.manifest.PartitionId;
import io.varve.manifest.hold.MarkerStore;
import io.varve.manifest.hold.TopicHold;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.partition.ManifestDelta;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.state.AbortedTxn;
import io.varve.manifest.topic.TopicDocument;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.StoreOperation;
import io.varve.objectstore.faulty.Fault;
import io.varve.objectstore.faulty.FaultPlan;
import io.varve.objectstore.faulty.FaultyObjectStore;
import io.varve.objectstore.memory.MemoryObjectStore;
import io.varve.recovery.audit.Audit;
import io.varve.recovery.audit.AuditFinding;
import io.varve.recovery.audit.AuditLevel;
import io.varve.recovery.audit.AuditOptions;
import io.varve.recovery.topic.RestoredTopic;
import io.varve.recovery.topic.TopicHolds;
import io.varve.recovery.topic.TopicLoan;
import io.varve.recovery.topic.TopicPlanner;
import io.varve.recovery.topic.TopicRestore;
import io.varve.recovery.topic.TopicSource;
import io.varve.recovery.topic.TopicTarget;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Topics that borrow the objects of another one, and the holds that keep those.
class TopicLoanTest {
    private static final Duration NO_WINDOW = Duration.ZERO;

    private final ManualClock clock = new ManualClock();
    private final MemoryObjectStore store = new MemoryObjectStore(clock);
    private final BucketBuilder cluster = new BucketBuilder(store, clock, new Random(21));
    private final Random random = new Random(22);
    private final Uuid newId = new Uuid(77, 78);
    private final TopicHolds holds = new TopicHolds(store, 1);

    @TempDir private Path folder = Path.of("");

    /// Partition 0 has segments and journals, 1 only journals with an open transaction, 2 nothing.
    @BeforeEach
    void aClusterThatLives() throws Exception {
        cluster.found(2);
        cluster.createTopic("orders", 3, Map.of());
        for (int i = 0; i < 6; i++) {
            cluster.append("orders", 0, 3 + i);
            cluster.append("orders", 1, 2);
            cluster.journalAll();
            if (i == 1 || i == 3) {
                cluster.segment(cluster.id("orders", 0));
                cluster.newLeader(1);
            }
        }
        cluster.moveLogStart("orders", 0, 4);
        cluster.moveLogStart("orders", 1, 3);
        cluster.appendTransactional("orders", 1, 2, 91, 0);
        cluster.journalAll();
        cluster.append("orders", 1, 1);
        cluster.journalAll();
    }

    private TopicSource source() throws Exception {
        return TopicPlanner.plan(store, List.of("orders")).getFirst();
    }

    private RestoredTopic lend(ObjectStore bucket, TopicSource source, Uuid id, long gap)
            throws Exception {
        return new TopicLoan(bucket, "test", clock, random)
                .run(Map.of(new TopicTarget("back", id, 40, gap), source))
                .getFirst();
    }

    private TopicRestore copying(ObjectStore to) {
        return new TopicRestore(
                store, to, new TopicRestore.Settings(folder, 1, "test"), clock, random, _ -> {});
    }

    private List<String> content(RestoredTopic topic, int number) throws Exception {
        return Restored.content(store, TopicRestoreTest.plan(store, topic, number));
    }

    private PartitionManifest manifest(int number) throws Exception {
        return ManifestStore.newest(store, "back", new PartitionId(newId, number), 1).orElseThrow();
    }

    private Set<String> held() throws Exception {
        return MarkerStore.all(store).stream()
                .flatMap(marker -> marker.keys().stream())
                .collect(Collectors.toSet());
    }

    private List<String> keys(String part) throws Exception {
        return Restored.objects(store).keySet().stream().filter(key -> key.contains(part)).toList();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 5_000_000_000L})
    void aLoanServesTheSameBatchesAsACopy(long gap) throws Exception {
        cluster.removeTopicInMetadata("orders");
        cluster.closePartitions("orders");
        cluster.journalAll();

        RestoredTopic lent = lend(store, source(), newId, gap);
        RestoredTopic copied =
                copying(store).run(source(), new TopicTarget("copy", new Uuid(5, 6), 40, gap));

        for (int number = 0; number < 3; number++) {
            assertThat(content(lent, number)).isEqualTo(content(copied, number));
            assertThat(lent.partitions().get(number))
                    .usingRecursiveComparison()
                    .comparingOnlyFields("baseEpoch", "logStart", "endOffset", "epochs", "aborted")
                    .isEqualTo(copied.partitions().get(number));
        }
        assertThat(content(lent, 0)).hasSizeGreaterThanOrEqualTo(5);
        assertThat(lent.partitions().get(1).endOffset()).isEqualTo(16 + gap);
        assertThat(lent.partitions().get(1).baseEpoch()).isEqualTo(41);
    }

    @Test
    void aLoanReadsNoRecordAndWritesOnlyManifestsAndMarkers() throws Exception {
        TopicSource source = source();
        List<String> read = new CopyOnWriteArrayList<>();
        FaultPlan watching =
                request -> {
                    if (request.operation() == StoreOperation.GET) {
                        read.add(request.key());
                    }
                    return Optional.empty();
                };

        lend(new FaultyObjectStore(store, watching, _ -> {}), source, newId, 0);

        assertThat(read)
                .noneMatch(key -> key.contains("/journal/") || key.startsWith("topics/orders/"));
        assertThat(keys(newId + "/"))
                .hasSize(3)
                .filteredOn(key -> key.contains("/segments/"))
                .singleElement()
                .asString()
                .contains(newId + "/1/");
        assertThat(held())
                .containsAll(keys(source.topic().id() + "/0/segments/").subList(0, 2))
                .anyMatch(key -> key.contains("/journal/"));
    }

    @Test
    void aBorrowedSectionTellsOfTransactionsThatAreAbortedAfterIt() throws Exception {
        lend(store, source(), newId, 0);

        PartitionManifest manifest = manifest(1);
        for (SegmentEntry row : manifest.entries()) {
            assertThat(
                            row.sectionIn(ManifestStore.readIndex(store, manifest, row), manifest)
                                    .aborted())
                    .isEqualTo(
                            row.endOffset() <= 12
                                    ? List.of()
                                    : List.of(new AbortedTxn(91, 12, 15, 16)));
        }
    }

    @Test
    void largeSectionsAreSplitAndManyRowsGoToPages() throws Exception {
        PartitionId id = cluster.id("orders", 2);
        for (int i = 0; i < 90; i++) {
            cluster.append(
                    cluster.shardOf(id),
                    id,
                    MemoryRecords.withRecords(
                                    Compression.NONE,
                                    new SimpleRecord(clock.millis(), null, new byte[100_000]))
                            .buffer());
        }
        for (int i = 0; i < 800; i++) {
            cluster.append("orders", 2, 1);
            cluster.journalAll();
        }

        RestoredTopic lent = lend(store, source(), newId, 0);

        assertThat(manifest(2).sections()).isEqualTo(801);
        assertThat(manifest(2).pages()).hasSize(1);
        assertThat(
                        content(lent, 2)
                                .equals(
                                        cluster.survivors(id).stream()
                                                .map(HexFormat.of()::formatHex)
                                                .toList()))
                .isTrue();
        holds.tend(Map.of(newId, "back"), NO_WINDOW);
        assertThat(keys("holds/")).hasSize(1);
    }

    @Test
    void anObjectThatWentAfterThePlanIsFoundBeforeTheTopicOpens() throws Exception {
        TopicSource source = source();
        String segment = keys("/0/segments/").getLast();
        store.delete(List.of(segment));

        assertThatThrownBy(() -> lend(store, source, newId, 0))
                .isInstanceOf(RecoveryException.class)
                .hasMessageContaining(segment);
    }

    @Test
    void whatAKilledLoanLeftIsNoFindingAndGoesAfterAnHour() throws Exception {
        TopicSource source = source();
        Set<String> before = Restored.objects(store).keySet();
        List<AuditFinding> findings =
                Audit.run(store, AuditOptions.of(AuditLevel.BYTES)).findings();
        for (int puts = 0; puts <= 4; puts++) {
            AtomicInteger left = new AtomicInteger(puts);
            FaultPlan dying =
                    request ->
                            request.operation() == StoreOperation.PUT && left.getAndDecrement() <= 0
                                    ? Optional.of(new Fault.FailBefore())
                                    : Optional.empty();
            Uuid id = new Uuid(9, puts + 1);
            Throwable failure =
                    catchThrowable(() ->
                            lend(new FaultyObjectStore(store, dying, _ -> {}), source, id, 0));
            assertThat(failure == null).isEqualTo(puts == 4);
        }
        assertThat(Audit.run(store, AuditOptions.of(AuditLevel.BYTES)).findings())
                .isEqualTo(findings);

        clock.pass(Duration.ofMinutes(59));
        holds.tend(Map.of(), NO_WINDOW);
        assertThat(keys("holds/")).hasSize(4);
        clock.pass(Duration.ofMinutes(2));
        holds.tend(Map.of(), NO_WINDOW);

        assertThat(Restored.objects(store).keySet()).isEqualTo(before);
    }

    /// As retention does.
    private void dropAll(int number) throws Exception {
        PartitionManifest before = manifest(number);
        PartitionManifest next =
                before.apply(
                        before.rank(),
                        List.of(new ManifestDelta.MoveLogStart(before.archivedEnd(), "test", 0)));
        assertThat(next.doomed()).allMatch(doomed -> doomed.key().contains(newId.toString()));
        ManifestStore.commit(store, next);
    }

    private void deleteFirstVersion(int number) throws Exception {
        store.delete(List.of(BucketKeys.manifest("back", new PartitionId(newId, number), 1, 1)));
    }

    private void tendAfter(Duration time, Map<Uuid, String> restored) throws Exception {
        clock.pass(time);
        assertThat(holds.tend(restored, NO_WINDOW)).isEmpty();
    }

    @Test
    void aHoldKeepsExactlyWhatAnyManifestVersionInTheBucketBorrows() throws Exception {
        lend(store, source(), newId, 0);
        Map<Uuid, String> alive = Map.of(newId, "back");
        Set<String> all = held();

        dropAll(0);
        tendAfter(Duration.ofDays(30), alive);
        assertThat(keys("holds/")).hasSize(1);

        deleteFirstVersion(0);
        tendAfter(Duration.ofSeconds(1), alive);
        tendAfter(Duration.ofSeconds(1), alive);
        assertThat(held()).as("the old hold stays for a while").isEqualTo(all);
        tendAfter(Duration.ofMinutes(3), alive);
        assertThat(held()).isNotEmpty().noneMatch(key -> key.contains("/segments/"));

        dropAll(1);
        deleteFirstVersion(1);
        tendAfter(Duration.ofSeconds(1), alive);
        assertThat(keys("holds/")).isEmpty();
    }

    @Test
    void whatIsPutBackIsHeldUntilNoManifestVersionHasIt() throws Exception {
        lend(store, source(), newId, 0);
        Map<Uuid, String> alive = Map.of(newId, "back");
        PartitionManifest whole = manifest(0);
        Set<String> keys =
                whole.entries().stream()
                        .map(row -> row.key("back", whole.id()))
                        .collect(Collectors.toSet());
        dropAll(0);
        deleteFirstVersion(0);
        TopicHolds.holdForPutBack(store, "back", newId, keys, clock.millis());

        tendAfter(TopicHolds.LOAN_LIMIT, alive);
        tendAfter(Duration.ofMinutes(3), alive);
        assertThat(held()).as("the manifest is still to come").containsAll(keys);

        ManifestStore.commit(
                store,
                manifest(0)
                        .apply(
                                whole.rank(),
                                List.of(
                                        new ManifestDelta.PutBack(
                                                whole.inline(), whole.epochStarts()))));
        dropAll(0);
        tendAfter(Duration.ofDays(30), alive);
        tendAfter(Duration.ofMinutes(3), alive);
        assertThat(held())
                .as("neither the oldest nor the newest version has them")
                .containsAll(keys);

        store.delete(
                List.of(
                        BucketKeys.manifest("back", whole.id(), 1, 2),
                        BucketKeys.manifest("back", whole.id(), 1, 3)));
        tendAfter(Duration.ofSeconds(1), alive);
        tendAfter(Duration.ofHours(2), alive);
        assertThat(held()).noneMatch(key -> key.contains("/segments/"));
    }

    @Test
    void aHoldOutlastsAccidentsAndTheDeletionOfItsTopic() throws Exception {
        lend(store, source(), newId, 0);
        new TopicDocument("back", newId, 3, Map.of()).write(store);
        Set<String> all = held();

        store.delete(keys("holds/"));
        tendAfter(Duration.ofDays(1), Map.of(newId, "back"));
        assertThat(held()).as("put again").isEqualTo(all);
        tendAfter(Duration.ofDays(30), Map.of());
        assertThat(held()).as("it can be undeleted").isEqualTo(all);
        deleteFirstVersion(0);
        tendAfter(Duration.ofDays(1), Map.of(newId, "back"));
        assertThat(keys("holds/"))
                .as("the manifest may be brought back")
                .containsExactly(TopicHold.firstKey(newId));

        store.delete(keys(newId + "/"));
        tendAfter(Duration.ofDays(1), Map.of());
        assertThat(keys("holds/")).isEmpty();
    }

    @Test
    void anInterruptedCopyGoesOnWithoutWritingASegmentTwice() throws Exception {
        TopicSource source = source();
        RestoredTopic lent = lend(store, source, newId, 0);
        RestoredTopic copied = null;
        int runs = 0;
        while (copied == null) {
            AtomicInteger left = new AtomicInteger(3);
            FaultPlan dying =
                    request ->
                            request.operation() == StoreOperation.PUT
                                            && request.key().contains("/segments/")
                                            && left.getAndDecrement() <= 0
                                    ? Optional.of(new Fault.FailBefore())
                                    : Optional.empty();
            TopicRestore restore = copying(new FaultyObjectStore(store, dying, _ -> {}));
            try {
                copied =
                        restore.run(
                                source,
                                restore.begin(
                                        source,
                                        new TopicTarget("copy", new Uuid(9, ++runs), 40, 0)));
            } catch (ObjectStoreException.Transient _) {
                assertThat(runs).isLessThan(10);
            }
        }

        assertThat(runs).isGreaterThan(2);
        assertThat(copied.id()).isEqualTo(new Uuid(9, 1));
        assertThat(keys("topics/copy/"))
                .filteredOn(key -> key.contains("/segments/"))
                .hasSize(
                        copied.partitions().stream()
                                .mapToInt(RestoredTopic.Partition::segments)
                                .sum());
        for (int number = 0; number < 3; number++) {
            assertThat(content(copied, number)).isEqualTo(content(lent, number));
        }
        cluster.append("orders", 0, 1);
        cluster.journalAll();
        assertThat(
                        copying(store)
                                .begin(source(), new TopicTarget("copy", new Uuid(3, 3), 40, 0))
                                .id())
                .as("another plan")
                .isEqualTo(new Uuid(3, 3));
    }
}
