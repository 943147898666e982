// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.manifest.PartitionId;
import io.varve.manifest.checkpoint.DoomedObject;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the archiver of one shard does for ticks.
class BarrierTest {
    private static final long HOUR_MS = 3_600_000;

    @TempDir Path temporary;
    private ShardWorld world;
    private PartitionId orders;

    @BeforeEach
    void openOnePartition() {
        world = new ShardWorld(temporary);
        world.restoresToTicks = true;
        orders = world.tier.open("orders", 0);
        world.journal();
    }

    private CompletableFuture<Long> barrier() {
        return world.jobs
                .open()
                .journaler()
                .endAtBarrier(world.tier.commit(new CommittedFrame.Barrier()));
    }

    @Test
    void aJournalEndsBeforeTheBarrierAtOnce() {
        long index = world.tier.append(orders, 3, 100);
        CompletableFuture<Long> end = barrier();
        world.tier.append(orders, 2, 100);

        world.settleStubbornly();

        assertThat(end).isCompletedWithValue(index + 1);
        assertThat(world.jobs.open().shadow().journaledEnd(orders)).hasValue(3);
    }

    @Test
    void anIdleShardPutsNothingForABarrier() {
        long journaled = world.jobs.open().shadow().position().endIndex();
        world.store.operations.clear();

        CompletableFuture<Long> end = barrier();
        world.journal();

        assertThat(end).isCompletedWithValue(journaled);
        assertThat(world.store.operations).noneMatch(operation -> operation.startsWith("put"));
    }

    @Test
    void aBarrierInAnEarlierLeadersJournalHasNoEnd() {
        long index = world.tier.commit(new CommittedFrame.Barrier());
        world.tier.append(orders, 2, 100);
        world.journal();
        world.failOver();
        world.settleStubbornly();

        assertThat(world.jobs.open().journaler().endAtBarrier(index)).isCompletedExceptionally();
    }

    @Test
    void nothingIsDeletedUntilATickCoversIt() {
        world.jobs.open().cover().tickEndsAt(world.jobs.open().shadow().position().endIndex());
        for (int round = 0; round < 4; round++) {
            world.tier.append(orders, 5, 100);
            world.segment(orders);
            world.checkpoint();
        }
        List<String> doomed =
                world.jobs.open().shadow().doomed().stream().map(DoomedObject::key).toList();

        world.passMs(3 * HOUR_MS);
        assertThat(doomed).isNotEmpty();
        assertThat(world.keys("")).containsAll(doomed);

        world.jobs.open().cover().tickEndsAt(world.jobs.open().shadow().position().endIndex());
        world.passMs(HOUR_MS);
        assertThat(world.keys("")).doesNotContainAnyElementsOf(doomed);
    }
}
