// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.manifest.PartitionId;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.partition.ManifestStore;
import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.PutMode;
import io.varve.objectstore.memory.MemoryObjectStore;
import io.varve.recovery.audit.Audit;
import io.varve.recovery.audit.AuditFinding;
import io.varve.recovery.audit.AuditLevel;
import io.varve.recovery.audit.AuditOptions;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.repair.RepairReport;
import io.varve.recovery.repair.RepairRun;
import io.varve.recovery.restore.RecoveryOptions;
import io.varve.recovery.restore.RecoveryPlanner;
import io.varve.recovery.restore.RecoveryRun;
import io.varve.recovery.topic.TopicPlanner;
import io.varve.recovery.topic.TopicSource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Goal: nothing that finds objects by listing takes records that a restore left out for real ones.
/// Method: a restore is made of an early copy of a bucket, and its objects are put into the later
/// bucket, whose journals, segments and manifests reach further.
class LeftOutRecordsTest {
    private final ManualClock clock = new ManualClock();
    private final MemoryObjectStore store = new MemoryObjectStore(clock);
    private final BucketBuilder cluster = new BucketBuilder(store, clock, new Random(21));
    @TempDir private Path folder = Path.of("");

    /// Has a segment at the cut.
    private PartitionId archived;

    /// Has only a journal at the cut.
    private PartitionId journaled;

    @BeforeEach
    void aRestoreLeavesRecordsOut() throws Exception {
        cluster.found(1);
        cluster.createTopic("orders", 2, Map.of());
        cluster.createTopic("other", 1, Map.of());
        archived = cluster.id("orders", 0);
        journaled = cluster.id("orders", 1);
        appendToBoth();
        cluster.segment(archived);
        cluster.checkpoint(1);
        TreeMap<String, String> atCut = Restored.objects(store);
        for (int i = 0; i < 2; i++) {
            appendToBoth();
            cluster.segment(archived);
            cluster.segment(journaled);
        }
        clock.pass(Duration.ofDays(1));
        MemoryObjectStore copy = LivedCluster.store(atCut, clock);
        new RecoveryRun(copy, RecoveryOptions.careful("test").withForce(), clock, step -> {}).run();
        for (Map.Entry<String, String> object : Restored.objects(copy).entrySet()) {
            if (store.head(object.getKey()).isEmpty()) {
                store.put(
                        object.getKey(),
                        ObjectBody.of(HexFormat.of().parseHex(object.getValue())),
                        PutMode.IF_ABSENT);
            }
        }
        cluster.openRestored(ClusterFiles.cut(store, 2).orElseThrow());
    }

    private void appendToBoth() throws Exception {
        cluster.append("orders", 0, 3);
        cluster.append("orders", 1, 3);
        cluster.journalAll();
    }

    private void delete(Predicate<ObjectName> which) throws Exception {
        List<String> keys =
                Restored.objects(store).keySet().stream()
                        .filter(key -> which.test(BucketKeys.parse(key)))
                        .toList();
        assertThat(keys).isNotEmpty();
        var _ = store.delete(keys);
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
                        clock,
                        new Random(22)));
    }

    /// This builder writes no `topic.json`.
    private List<AuditFinding> wrong() throws Exception {
        return Audit.run(store, AuditOptions.of(AuditLevel.BYTES)).findings().stream()
                .filter(finding -> finding.isBad() && !finding.key().endsWith("/topic.json"))
                .toList();
    }

    private void assertOnlyRealRecords() throws Exception {
        Restored.matches(store, RecoveryPlanner.plan(store), cluster);
    }

    @Test
    void theAuditCallsThemOrphansOnlyWhenTheNewClusterDidNotCollectThem() throws Exception {
        assertThat(wrong()).isEmpty();
        appendToBoth();
        cluster.segment(archived);
        assertThat(wrong()).isEmpty();

        clock.pass(Duration.ofDays(3));
        cluster.sayAlive();

        assertThat(wrong())
                .allMatch(finding -> finding.kind() == Finding.Kind.ORPHAN)
                .filteredOn(finding -> finding.key().contains("/segments/"))
                .hasSize(4);
    }

    @Test
    void theNewestManifestIsTheOneThatTheCutNames() throws Exception {
        assertThat(ManifestStore.newest(store, "orders", archived, 2).orElseThrow().archivedEnd())
                .isEqualTo(3);
        assertThat(ManifestStore.newest(store, "orders", journaled, 2)).isEmpty();
    }

    @Test
    void aLostManifestOfTheOldGenerationIsMadeAgainWithoutThem() throws Exception {
        appendToBoth();
        delete(name ->
                name instanceof ObjectName.Manifest version
                        && version.partition().equals(archived)
                        && version.version() == 2);

        assertThat(repair().isWhole()).isTrue();

        assertOnlyRealRecords();
    }

    @Test
    void aLostSegmentOfTheOldGenerationIsReplacedInTheManifestThatTheCutNames() throws Exception {
        delete(name ->
                name instanceof ObjectName.Segment segment
                        && segment.partition().equals(archived)
                        && segment.baseOffset() == 0);

        assertThat(repair().isWhole()).isTrue();

        assertThat(wrong()).isEmpty();
        assertOnlyRealRecords();
    }

    @Test
    void aLostSegmentOfTheNewGenerationIsMadeOfItsOwnRecords() throws Exception {
        appendToBoth();
        cluster.segment(journaled);
        delete(name ->
                name instanceof ObjectName.CutOf
                        || (name instanceof ObjectName.Segment segment
                                && segment.generation() == 2));

        assertThat(repair().isWhole()).isTrue();

        assertOnlyRealRecords();
    }

    @Test
    void aTopicThatIsDeletedAfterTheRestoreComesBackWithoutThemAlsoAfterAnotherRestore()
            throws Exception {
        appendToBoth();
        List<List<String>> real =
                RecoveryPlanner.plan(store).topics().getFirst().partitions().stream()
                        .map(this::content)
                        .toList();
        assertThat(real).allMatch(batches -> batches.size() == 2);
        cluster.removeTopicInMetadata("orders");
        cluster.closePartitions("orders");
        cluster.journalAll();

        for (int restores = 1; restores <= 2; restores++) {
            TopicSource source = TopicPlanner.plan(store, List.of("orders")).getFirst();

            assertThat(source.lost()).isEmpty();
            assertThat(source.topic().partitions().stream().map(this::content))
                    .containsExactlyElementsOf(real);
            new RecoveryRun(store, RecoveryOptions.careful("test").withForce(), clock, step -> {})
                    .run();
        }
    }

    private List<String> content(PartitionPlan partition) {
        try {
            return Restored.content(store, partition);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
