// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.manifest.PartitionId;
import io.varve.manifest.checkpoint.CheckpointStore;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A shard that is flushed many times a second, as for `archive.before.ack`.
class ManyJournalsTest {
    @TempDir private Path temporary = Path.of("");

    @Test
    @Tag("long")
    @Tag("every-run")
    void segmentsComeSoonerAndCheckpointsLessOften() throws Exception {
        ShardWorld world = new ShardWorld(temporary);
        PartitionId orders = world.tier.open("orders", 0);
        world.journal();
        int journals = SegmentChoice.JOURNALS_MAX + 2_000;

        for (int i = 1; i <= journals; i++) {
            world.tier.append(orders, 1, 10);
            var _ = world.jobs.open().journaler().flush(world.leader.appliedEndIndex());
            world.passMs(50);
        }

        assertThat(world.jobs.open().shadow().journals()).hasSizeLessThan(2_100);
        List<Long> checkpoints = CheckpointStore.indexes(world.memory, world.tier.shard);
        assertThat(checkpoints.getLast() - checkpoints.get(checkpoints.size() - 2))
                .isGreaterThan(90);
        world.assertBucketHoldsEverything();
    }
}
