// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.archiver.ArchivePolicies.Policy;
import io.varve.archiver.ShardSource.HotPartition;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.checkpoint.CheckpointStore;
import io.varve.manifest.metadata.Tick;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A shard of 1,000 partitions, all written all the time, over a bucket that answers after 30 ms:
/// what is not in the bucket stays bounded, and the floor follows, also where everything is read
/// back. In simulated time.
class FarBucketTest {
    private static final int PARTITIONS = 1_000;
    private static final long ANSWER_MS = 30;
    private static final long MINUTE_MS = 60_000;
    private static final long INTERVAL_MS = 5_000;

    @TempDir Path temporary;

    @Test
    void aRestoreNeedsFewJournalsOfTheMetadata() throws IOException {
        Policy hourly =
                new Policy(
                        OptionalLong.empty(),
                        OptionalLong.empty(),
                        128 << 20,
                        60 * MINUTE_MS,
                        false,
                        false);
        ShardId id = new ShardId(1, ShardId.METADATA_SHARD, 0);
        FarShard shard =
                new FarShard(id, temporary, ArchiveSettings.defaults(), _ -> hourly, ANSWER_MS);
        PartitionId log = new PartitionId(Uuid.METADATA_TOPIC_ID, 0);
        shard.tier.open(log, "__cluster_metadata", "");

        for (int tick = 0; tick < 55 * MINUTE_MS / INTERVAL_MS; tick++) {
            shard.tier.appendMetadata(log, new Tick(tick, 0, new TreeMap<>()).record().message());
            shard.pass(INTERVAL_MS);
        }

        assertThat(CheckpointStore.newest(shard.memory, id).orElseThrow().journals())
                .hasSizeLessThan(2 * SegmentChoice.METADATA_JOURNALS_MAX);
    }

    @ParameterizedTest
    @EnumSource(StoreVerification.class)
    @Tag("long")
    @Tag("every-run")
    void theFloorFollowsAndLocalDiskStaysBounded(StoreVerification verification) {
        Policy policy =
                new Policy(
                        OptionalLong.empty(),
                        OptionalLong.empty(),
                        1 << 20,
                        5 * MINUTE_MS,
                        false,
                        true);
        FarShard shard =
                new FarShard(
                        temporary,
                        ArchiveSettings.defaults().withVerification(verification),
                        partition -> policy,
                        ANSWER_MS);
        List<PartitionId> partitions = new ArrayList<>();
        for (int i = 0; i < PARTITIONS; i++) {
            partitions.add(shard.tier.open("topic", i));
        }
        List<Long> ends = new ArrayList<>();
        for (int round = 0; round < 11 * MINUTE_MS / INTERVAL_MS; round++) {
            shard.append(partitions, 20);
            ends.add(shard.tier.endIndex());
            shard.pass(INTERVAL_MS);

            assertThat(shard.open().journaler().lag().ms()).isLessThan(2 * INTERVAL_MS);
            assertThat(shard.open().checkpointer().uncoveredMs()).isLessThan(7 * MINUTE_MS);
        }

        int eightMinutes = (int) (8 * MINUTE_MS / INTERVAL_MS);
        assertThat(shard.tier.floorIndex).isGreaterThan(ends.get(ends.size() - eightMinutes));
        long oldest =
                shard.tier.leader().partitions().stream()
                        .map(HotPartition::oldestUnarchivedMs)
                        .flatMapToLong(OptionalLong::stream)
                        .min()
                        .orElseThrow();
        assertThat(shard.clock.millis() - oldest).isLessThan(7 * MINUTE_MS);
    }
}
