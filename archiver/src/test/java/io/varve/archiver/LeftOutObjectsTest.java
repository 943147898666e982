// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.checkpoint.CheckpointStore;
import io.varve.manifest.checkpoint.ShardCheckpoint;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.generation.Cut;
import io.varve.manifest.key.BucketKeys;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What an older generation archived behind the end that a restore chose.
class LeftOutObjectsTest {
    private static final long HOUR_MS = 3_600_000;

    @TempDir Path temporary;

    @Test
    void segmentsAndManifestVersionsGoAlsoFromPartitionsThatStayIdle() throws Exception {
        ShardWorld world = new ShardWorld(temporary);
        PartitionId orders = world.tier.open("orders", 0);
        PartitionId empty = world.tier.open("empty", 0);
        world.tier.append(orders, 4, 100);
        world.segment(orders);
        world.checkpoint();
        ShardCheckpoint first = world.carriedOn(new ShardId(2, 3, 0));
        List<String> before = world.keys("topics/");
        world.tier.append(orders, 4, 100);
        world.tier.append(empty, 4, 100);
        world.segment(orders, empty);
        List<String> leftOut = new ArrayList<>(world.keys("topics/"));
        leftOut.removeAll(before);
        assertThat(leftOut).hasSize(5);
        CheckpointStore.put(world.memory, first);
        List<Cut.PartitionCut> rows =
                first.partitions().stream()
                        .map(state ->
                                new Cut.PartitionCut(
                                        state.id(),
                                        state.topicName(),
                                        state.manifest().generation(),
                                        state.manifest().version(),
                                        0,
                                        state.highWatermark(),
                                        65_536,
                                        0))
                        .toList();
        ClusterFiles.decide(
                world.memory,
                new Cut(
                        2,
                        1,
                        "test",
                        0,
                        List.of(new Cut.ShardCut(world.tier.shard, 0, first.shard())),
                        rows,
                        0,
                        List.of(),
                        null));
        ShardWorld restored = world.with(RecordedHotTier.restored(first, world.clock));
        assertThat(restored.manifest(orders).orElseThrow().archivedEnd()).isEqualTo(4);
        assertThat(restored.manifest(empty)).isEmpty();

        for (int hour = 0; hour < 50; hour++) {
            restored.passMs(HOUR_MS);
        }

        assertThat(restored.keys("topics/"))
                .doesNotContainAnyElementsOf(leftOut)
                .contains(BucketKeys.manifest("orders", orders, 1, 2))
                .containsAll(before.stream().filter(key -> key.contains("/segments/")).toList());
    }
}
