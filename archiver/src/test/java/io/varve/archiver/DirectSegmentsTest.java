// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import static io.varve.archiver.ShardWorld.INTERVAL_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.archiver.ArchivePolicies.Policy;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.checkpoint.CheckpointStore;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.generation.Cut;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Large sections go to the bucket once, and their objects stay as long as anything may ask for
/// them.
class DirectSegmentsTest {
    private static final int JOURNAL_BYTES = 40_000;
    private static final int DIRECT_BYTES = 10_000;
    private static final long HOUR_MS = 3_600_000;

    @TempDir Path temporary;

    private ShardWorld world;
    private PartitionId busy;

    @BeforeEach
    void aPartitionWithAManifest() {
        world =
                new ShardWorld(
                        temporary,
                        ArchiveSettings.defaults()
                                .withVerification(StoreVerification.BY_STORE)
                                .withJournals(
                                        new ArchiveSettings.Journals(
                                                INTERVAL_MS, JOURNAL_BYTES, 250, DIRECT_BYTES)));
        busy = withManifest(0);
    }

    private PartitionId withManifest(int partition) {
        PartitionId id = world.tier.open("orders", partition);
        world.tier.append(id, 1, 10);
        world.segment(id);
        return id;
    }

    private void large() {
        world.tier.append(busy, 3, 4_000);
        world.journal();
    }

    private void small() {
        world.tier.append(busy, 1, 100);
        world.journal();
    }

    private List<String> direct() {
        return world.keys(BucketKeys.TOPICS_PREFIX).stream()
                .filter(key ->
                        BucketKeys.parse(key) instanceof ObjectName.Segment name && name.isDirect())
                .toList();
    }

    private long bytesBelow(String prefix) throws Exception {
        return WholeObjects.list(world.memory, prefix).stream().mapToLong(ObjectInfo::bytes).sum();
    }

    private List<Boolean> rowsAreDirect() throws Exception {
        return world.all(world.manifest(busy).orElseThrow()).stream()
                .map(row -> row.madeForVersion() == 0)
                .toList();
    }

    private void passDays(int days) {
        for (int i = 0; i < 4 * days; i++) {
            world.passMs(6 * HOUR_MS);
        }
    }

    @Test
    void eightBusyPartitionsAreSentOnceAndHoldNoMoreMemoryThanAJournal() throws Exception {
        List<PartitionId> all = new ArrayList<>(List.of(busy));
        IntStream.range(1, 8).forEach(number -> all.add(withManifest(number)));
        PartitionId quiet = withManifest(8);
        long before = bytesBelow("");
        for (int i = 0; i < 150; i++) {
            all.forEach(id -> world.tier.append(id, 1, 1_000));
            world.tier.append(quiet, 1, 1);
        }

        Stepper journaler = world.jobs.stepper("journaler");
        while (!Steps.isPause(journaler.step())) {
            assertThat(world.context.journalMemory().bytes()).isLessThan(JOURNAL_BYTES + 2_000);
        }
        world.segment(all.toArray(PartitionId[]::new));

        assertThat(bytesBelow("") - before).isLessThan(150 * 8 * 1_070 * 12 / 10);
        world.assertBucketHoldsEverything();
    }

    @Test
    void oneVersionAdoptsThemAndNamesWhatLiesBetween() throws Exception {
        long version = world.manifest(busy).orElseThrow().version();
        large();
        small();
        small();
        small();
        large();

        world.jobs.open().segments().ask(List.of(busy));
        world.settleStubbornly();

        assertThat(rowsAreDirect()).containsExactly(false, true, true, false, true);
        assertThat(world.manifest(busy).orElseThrow().version()).isEqualTo(version + 1);
        world.assertBucketHoldsEverything();
    }

    @Test
    void aPartitionWithoutAManifestGetsOneAsSoonAsItIsBusy() throws Exception {
        busy = world.tier.open("fresh", 0);
        large();
        world.passMs(INTERVAL_MS);
        assertThat(direct()).isEmpty();

        large();

        assertThat(direct()).hasSize(1);
    }

    @Test
    void openTransactionsInternalTopicsAndPausedTopicsStayInTheJournal() throws Exception {
        world.tier.appendTransactional(busy, 7, 0, 1);
        large();
        busy = world.tier.open("__consumer_offsets", 0);
        small();
        world.segment(busy);
        large();
        busy = withManifest(1);
        world.policy =
                new Policy(
                        OptionalLong.empty(), OptionalLong.empty(), 1 << 20, HOUR_MS, true, true);
        large();

        assertThat(direct()).isEmpty();
        world.assertBucketHoldsEverything();
    }

    @Test
    void nothingIsDirectWhileABrokerCannotReadIt() throws Exception {
        world.allReadDirectSegments = false;
        large();
        assertThat(direct()).isEmpty();

        world.allReadDirectSegments = true;
        large();
        assertThat(direct()).hasSize(1);
    }

    @Test
    void aJournalEndsBeforeASectionOutgrowsTheTopicsSegmentSize() throws Exception {
        world.policy =
                new Policy(
                        OptionalLong.empty(), OptionalLong.empty(), 25_000, HOUR_MS, false, true);
        IntStream.range(0, 20).forEach(_ -> world.tier.append(busy, 1, 4_000));

        world.segment(busy);

        assertThat(rowsAreDirect()).containsExactly(false, true, true, true, true);
        world.assertBucketHoldsEverything();
    }

    @Test
    void aJournalThatGrewInVainIsWrittenAsSmallOnes() throws Exception {
        IntStream.range(0, 50).forEach(_ -> world.tier.append(busy, 1, 4_000));
        world.tier.appendTransactional(busy, 7, 0, 1);

        world.journal();

        assertThat(WholeObjects.list(world.memory, BucketKeys.journalPrefix(world.tier.shard)))
                .allMatch(journal -> journal.bytes() < 2 * JOURNAL_BYTES);
        world.assertBucketHoldsEverything();
    }

    @Test
    void recordsThatCannotBeReadAgainGoIntoPlainJournals() throws Exception {
        IntStream.range(0, 30).forEach(_ -> world.tier.append(busy, 1, 4_000));
        world.tier.damage(busy, 5);

        world.journal();

        assertThat(direct()).isEmpty();
        assertThat(world.jobs.open().shadow().journaledEnd(busy)).hasValue(31);
        world.assertBucketHoldsEverything();
    }

    @Test
    void aNewLeaderAdoptsWhatJournalsBeforeTheCheckpointName() throws Exception {
        large();
        world.checkpoint();
        world.failOver();

        world.segment(busy);

        assertThat(rowsAreDirect()).containsExactly(false, true);
    }

    @Test
    void oneThatIsGoneIsWrittenAgainFromTheLog() throws Exception {
        large();
        world.memory.delete(direct());

        world.segment(busy);

        assertThat(rowsAreDirect()).containsExactly(false, false);
        world.assertBucketHoldsEverything();
    }

    @Test
    void oneThatWaitsForDaysIsNoOrphan() throws Exception {
        large();
        world.policy =
                new Policy(
                        OptionalLong.empty(), OptionalLong.empty(), 1 << 20, HOUR_MS, true, true);

        passDays(4);

        assertThat(rowsAreDirect()).containsExactly(false);
        world.assertBucketHoldsEverything();
    }

    @Test
    void oneWhoseJournalWasNeverPutGoesInTheEnd() throws Exception {
        world.tier.append(busy, 3, 4_000);
        world.settleStubbornly();
        world.store.goAwayAtPutOf("/journal/", false);
        world.clock.advanceMs(INTERVAL_MS);
        assertThat(world.settle()).isFalse();
        List<String> unnamed = direct();
        world.store.away = false;
        world.failOver();

        passDays(4);

        assertThat(unnamed).hasSize(1);
        assertThat(direct()).hasSize(1).doesNotContainAnyElementsOf(unnamed);
        world.assertBucketHoldsEverything();
    }

    @Test
    void thoseWhoseRecordsAreDeletedFirstGoWithoutASearchForOrphans() throws Exception {
        for (int i = 0; i < 70; i++) {
            large();
            if (i % 10 == 0) {
                small();
                small();
            }
            world.leader.moveLogStart(busy, world.tier.ledgers.get(busy).highWatermark() - 1);
        }
        world.leader.moveLogStart(busy, world.tier.ledgers.get(busy).highWatermark());
        assertThat(direct()).hasSizeGreaterThan(OrphanScan.ORPHANS_MAX);

        world.passMs(HOUR_MS / 6);
        world.passMs(HOUR_MS + HOUR_MS / 6);

        assertThat(direct()).isEmpty();
    }

    @Test
    void aRestoredGenerationKeepsThoseThatItsFirstJournalsName() throws Exception {
        large();
        world.checkpoint();
        ShardId next = new ShardId(2, 3, 0);
        CheckpointStore.put(world.memory, world.carriedOn(next));
        ClusterFiles.decide(
                world.memory,
                new Cut(
                        2,
                        1,
                        "test",
                        0,
                        List.of(new Cut.ShardCut(world.tier.shard, 0, next)),
                        List.of(),
                        Cut.firstProducerIdOf(2),
                        List.of(),
                        null));
        String leftOut = BucketKeys.segment("orders", busy, 4, 9, 1, 0, 1);

        GenerationStart start = GenerationStart.read(world.context, 2).orElseThrow();
        while (start.readMore()) {}

        assertThat(direct()).hasSize(1).allMatch(start::mayNeed);
        assertThat(start.mayNeed(leftOut)).isFalse();
    }
}
