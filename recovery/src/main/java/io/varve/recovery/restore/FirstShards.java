// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.restore;

import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.checkpoint.ShardCheckpoint;
import io.varve.manifest.metadata.DrainedBrokers;
import io.varve.manifest.metadata.MetadataRecords;
import io.varve.manifest.metadata.PartitionMove;
import io.varve.manifest.metadata.ShardDirectories;
import io.varve.manifest.metadata.ShardRebuild;
import io.varve.manifest.metadata.ShardTable;
import io.varve.manifest.metadata.Tick;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.snapshot.BucketSnapshot;
import io.varve.recovery.snapshot.ShardSnapshot;
import io.varve.recovery.transactions.TransactionDecisions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// Lays out the shards of the generation that a restore makes: the partitions of each, and its
/// first checkpoint. Owner: the planner's thread.
final class FirstShards {
    private final BucketSnapshot snapshot;
    private final TransactionDecisions decisions;
    private final long offsetGap;

    FirstShards(BucketSnapshot snapshot, TransactionDecisions decisions, long offsetGap) {
        this.snapshot = snapshot;
        this.decisions = decisions;
        this.offsetGap = offsetGap;
    }

    /// @param partitions all of the snapshot, with their new epochs
    /// @param settings further records of the metadata
    /// @return by number, without a gap
    List<ShardPlan> plan(List<PartitionPlan> partitions, List<byte[]> settings, int firstEpoch) {
        Map<Integer, ShardSnapshot> known = new HashMap<>();
        snapshot.shards().forEach(shard -> known.put(shard.shard().shard(), shard));
        Map<Integer, List<PartitionPlan>> carried =
                partitions.stream()
                        .sorted(Comparator.comparing(PartitionPlan::id))
                        .collect(
                                Collectors.groupingBy(
                                        partition -> snapshot.shardOf(partition.id())));
        List<byte[]> metadata =
                Stream.concat(
                                snapshot.metadataRecords().stream()
                                        .filter(record -> !ofOldCluster(record))
                                        .map(record -> asRestored(record, firstEpoch)),
                                settings.stream())
                        .toList();
        int highest =
                Stream.concat(known.keySet().stream(), carried.keySet().stream())
                        .reduce(1, Math::max);
        List<ShardPlan> plans = new ArrayList<>();
        for (int number = 0; number <= highest; number++) {
            ShardId id = new ShardId(snapshot.lineage().source(), number, 0);
            plans.add(
                    shard(
                            known.getOrDefault(
                                    number, ShardSnapshot.empty(id, snapshot.restoredUntil())),
                            carried.getOrDefault(number, List.of()),
                            id.isMetadata() ? metadata : List.of()));
        }
        return plans;
    }

    /// Brokers know from the metadata which shard has a partition, and its leader epoch. The old
    /// metadata may name the other shard of a partition that was moving.
    private byte[] asRestored(byte[] record, int firstEpoch) {
        ApiMessageAndVersion known = MetadataRecords.deserialize(ByteBuffer.wrap(record));
        if (!(known.message() instanceof PartitionRecord partition)) {
            return record;
        }
        int shard = snapshot.shardOf(new PartitionId(partition.topicId(), partition.partitionId()));
        return MetadataRecords.serialize(
                new ApiMessageAndVersion(
                        partition
                                .duplicate()
                                .setLeaderEpoch(firstEpoch)
                                .setDirectories(
                                        Collections.nCopies(
                                                partition.directories().size(),
                                                ShardDirectories.of(shard))),
                        known.version()));
    }

    /// Brokers, shards with their replicas, and ticks belong to one generation.
    private static boolean ofOldCluster(byte[] record) {
        return switch (MetadataRecords.deserialize(ByteBuffer.wrap(record)).message()) {
            case RegisterBrokerRecord _ -> true;
            case ConfigRecord config ->
                    ShardTable.isRow(config)
                            || DrainedBrokers.isRecord(config)
                            || PartitionMove.isRecord(config)
                            || ShardRebuild.endsWithGeneration(config)
                            || RestoredSettings.replaces(config)
                            || Tick.isRecord(config);
            default -> false;
        };
    }

    private ShardPlan shard(
            ShardSnapshot old, List<PartitionPlan> partitions, List<byte[]> metadata) {
        List<RestoredOpening> openings =
                partitions.stream()
                        .map(plan ->
                                RestoredOpening.of(
                                        plan,
                                        snapshot.isMounted(plan) ? 0 : offsetGap,
                                        decisions,
                                        snapshot.isLinked(plan)))
                        .toList();
        ShardCheckpoint first =
                new ShardCheckpoint(
                        snapshot.lineage().identity().clusterId(),
                        new ShardId(snapshot.lineage().target(), old.shard().shard(), 0),
                        0,
                        0,
                        old.lastFrameTimeMs(),
                        openings.stream().map(RestoredOpening::opened).toList(),
                        old.gone(),
                        old.journals().refs(),
                        old.doomed(),
                        metadata);
        return new ShardPlan(
                old.shard(),
                old.checkpointIndex(),
                old.endIndex(),
                old.closeIndex(),
                old.closed(),
                old.closable(),
                old.restoredUntil(),
                openings,
                old.journals(),
                first);
    }
}
