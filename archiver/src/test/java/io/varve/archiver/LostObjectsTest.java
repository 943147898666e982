// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.checkpoint.CheckpointStore;
import io.varve.manifest.checkpoint.JournalRef;
import io.varve.manifest.checkpoint.ShardCheckpoint;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.generation.GenerationClaim;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.PutMode;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a leader brings back that somebody took from the bucket.
class LostObjectsTest {
    private static final long DAY_MS = 24 * 3_600_000L;

    @TempDir Path temporary;

    private ShardWorld world;
    private PartitionId orders;

    @BeforeEach
    void live() {
        world = new ShardWorld(temporary);
        orders = world.tier.open("orders", 0);
        for (int i = 0; i < 4; i++) {
            world.tier.append(orders, 2, 100);
            world.journal();
        }
    }

    private List<String> journals() {
        return world.keys(BucketKeys.journalPrefix(world.tier.shard));
    }

    private void delete(String key) throws Exception {
        assertThat(world.keys(key)).contains(key);
        var _ = world.memory.delete(List.of(key));
    }

    private void damage(String key) throws Exception {
        byte[] bytes = WholeObjects.read(world.memory, key);
        bytes[bytes.length - 40] ^= 1;
        world.memory.put(key, ObjectBody.of(bytes), PutMode.OVERWRITE);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3})
    void aJournalIsWrittenAgainFromTheLocalLog(int which) throws Exception {
        List<String> before = journals();
        for (boolean deleted : new boolean[] {true, false}) {
            if (deleted) {
                delete(before.get(which));
            } else {
                damage(before.get(which));
            }

            world.failOver();
            world.journal();

            assertThat(journals()).containsAll(before);
            world.assertBucketHoldsEverything();
        }
    }

    /// Behind the newest one, or in place of another.
    @ParameterizedTest
    @ValueSource(longs = {1_000_000, 2})
    void aJournalThatSomebodyCopiedStopsNothing(long firstIndex) throws Exception {
        List<String> before = journals();
        String copy =
                firstIndex < before.size()
                        ? before.get((int) firstIndex)
                        : BucketKeys.journal(world.tier.shard, firstIndex);
        byte[] bytes = WholeObjects.read(world.memory, before.getFirst());
        world.memory.put(copy, ObjectBody.of(bytes), PutMode.OVERWRITE);

        world.failOver();
        world.tier.append(orders, 2, 100);
        world.journal();

        assertThat(journals()).hasSize(before.size() + 1).containsAll(before);
        world.assertBucketHoldsEverything();
    }

    @Test
    void journalsThatTheLocalLogDoesNotHoldStopTheArchiverWithAReason() throws Exception {
        delete(journals().getFirst());
        world.tier.purgeLogBelow(2);
        world.failOver();

        StepResult result = world.jobs.stepper("journaler").step();

        assertThat(result).isInstanceOf(StepResult.Stopped.class);
        assertThat(((StepResult.Stopped) result).reason())
                .contains("the local log does not hold their entries");
    }

    @Test
    void aClusterThatWasRestoredElsewhereWritesNoJournalAgain() throws Exception {
        String first = journals().getFirst();
        delete(first);
        var _ = ClusterFiles.claim(world.memory, new GenerationClaim(2, 1, "restore", "test", 0));
        world.failOver();

        assertThat(world.jobs.stepper("journaler").step()).isInstanceOf(StepResult.Stopped.class);
        assertThat(journals()).doesNotContain(first);
    }

    /// @param remembered else another leader must make it of what is there
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aManifestComesBackWithinADay(boolean remembered) throws Exception {
        world.segment(orders);
        world.tier.append(orders, 2, 100);
        world.segment(orders);
        PartitionManifest before = world.manifest(orders).orElseThrow();
        if (!remembered) {
            world.failOver();
            world.settleStubbornly();
        }
        delete(BucketKeys.manifest("orders", orders, before.generation(), before.version()));

        world.passMs(DAY_MS);

        PartitionManifest after = world.manifest(orders).orElseThrow();
        assertThat(after.ref()).isEqualTo(before.ref());
        assertThat(after.entries()).isEqualTo(before.entries());
        assertThat(after.epochStarts()).isEqualTo(before.epochStarts());
        world.assertBucketHoldsEverything();
    }

    @Test
    void theCopyOfATopicComesBackWithinADay() throws Exception {
        String key = BucketKeys.topicJson("orders", orders.topicId());
        byte[] before = WholeObjects.read(world.memory, key);
        delete(key);

        world.passMs(DAY_MS);

        assertThat(WholeObjects.read(world.memory, key)).isEqualTo(before);
    }

    @Test
    void theNewestCheckpointComesBackWithinADay() throws Exception {
        long end = world.checkpoint();
        delete(BucketKeys.checkpoint(world.tier.shard, end));

        world.passMs(DAY_MS);
        world.settleStubbornly();

        assertThat(CheckpointStore.newest(world.memory, world.tier.shard).orElseThrow().endIndex())
                .isEqualTo(end);
    }

    @Test
    void recordsOfALostJournalGetTheirSegment() throws Exception {
        world.policy =
                new ArchivePolicies.Policy(
                        java.util.OptionalLong.empty(),
                        java.util.OptionalLong.empty(),
                        1 << 20,
                        100 * DAY_MS,
                        false,
                        true);
        world.checkpoint();
        delete(journals().get(1));

        world.passMs(DAY_MS);
        world.settleStubbornly();

        assertThat(world.manifest(orders).orElseThrow().archivedEnd()).isEqualTo(8);
        world.assertBucketHoldsEverything();
    }

    /// The next leader cannot know what it held.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLostJournalBelowTheCheckpointDoesNotHoldTheFloor(boolean deleted) throws Exception {
        long before = world.checkpoint();
        String lost = journals().get(1);
        if (deleted) {
            delete(lost);
        } else {
            damage(lost);
        }
        world.failOver();
        world.tier.append(orders, 2, 100);
        world.journal();

        assertThat(world.checkpoint()).isGreaterThan(before);
        assertThat(namedJournals()).as("while no segment has its records").contains(lost);

        world.segment(orders);
        world.tier.append(orders, 2, 100);
        world.journal();
        world.checkpoint();

        assertThat(namedJournals()).doesNotContain(lost);
        world.passMs(DAY_MS);
        assertThat(journals()).doesNotContain(lost);
        world.assertBucketHoldsEverything();
    }

    @Test
    void aJournalThatSomebodyPutsBackGivesItsRecordsToASegment() throws Exception {
        world.checkpoint();
        ShardCheckpoint first = world.carriedOn(new ShardId(2, 3, 0));
        var _ = CheckpointStore.put(world.memory, first);
        String lost = journals().get(1);
        byte[] backup = WholeObjects.read(world.memory, lost);
        delete(lost);
        ShardWorld restored = world.with(RecordedHotTier.restored(first, world.clock));
        restored.journal();
        restored.jobs.open().segments().ask(List.of(orders));
        assertThat(restored.settle()).as("only the lost journal has the offset").isFalse();

        world.memory.put(lost, ObjectBody.of(backup), PutMode.OVERWRITE);
        restored.passMs(DAY_MS);

        assertThat(restored.manifest(orders).orElseThrow().archivedEnd()).isEqualTo(8);
    }

    private List<String> namedJournals() throws Exception {
        return CheckpointStore.newest(world.memory, world.tier.shard)
                .orElseThrow()
                .journals()
                .stream()
                .map(JournalRef::key)
                .toList();
    }

    /// So that a rule of the store which deletes objects by their age does not take them.
    @Test
    void whatNothingIsWrittenToIsPutAgainBeforeItIsOld() throws Exception {
        world.segment(orders);
        world.checkpoint();
        for (int day = 0; day < 30; day++) {
            world.passMs(DAY_MS);
        }

        PartitionManifest manifest = world.manifest(orders).orElseThrow();
        for (String key :
                List.of(
                        BucketKeys.manifest("orders", orders, 1, manifest.version()),
                        BucketKeys.topicJson("orders", orders.topicId()),
                        world.keys(BucketKeys.checkpointPrefix(world.tier.shard)).getLast())) {
            ObjectInfo object = world.memory.head(key).orElseThrow();
            assertThat(world.clock.millis() - object.lastModified().toEpochMilli())
                    .as(key)
                    .isLessThanOrEqualTo(Keeper.AGE_MAX_MS + 2 * DAY_MS);
        }
    }
}
