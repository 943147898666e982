// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery;

import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.checkpoint.ShardCheckpoint;
import io.varve.manifest.checkpoint.ShardCheckpoint.ClosedPartition;
import io.varve.manifest.metadata.DrainedBrokers;
import io.varve.manifest.metadata.MetadataRecords;
import io.varve.manifest.metadata.PartitionMove;
import io.varve.manifest.metadata.ShardDirectories;
import io.varve.manifest.metadata.ShardTable;
import io.varve.manifest.metadata.Tick;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// Lays out the shards of the generation that a restore makes: the partitions of each, and its
/// first checkpoint. Owner: the planner's thread.
final class FirstShards {
    private final ClusterHistory history;
    private final Lineage lineage;
    private final TopicAssembly assembly;
    private final TransactionDecisions decisions;
    private final long offsetGap;

    FirstShards(
            ClusterHistory history,
            TopicAssembly assembly,
            TransactionDecisions decisions,
            long offsetGap) {
        this.history = history;
        this.lineage = history.survey().lineage();
        this.assembly = assembly;
        this.decisions = decisions;
        this.offsetGap = offsetGap;
    }

    /// @param data all partitions but the metadata's
    /// @param settings further records of the metadata
    /// @return by number, without a gap
    List<ShardPlan> plan(
            List<TopicPlan> topics,
            Optional<PartitionPlan> metadata,
            List<PartitionPlan> data,
            List<byte[]> settings,
            int firstEpoch) {
        TreeMap<Integer, ShardHistory> known = new TreeMap<>();
        history.shards().forEach(shard -> known.put(shard.shard().shard(), shard));
        int highest = known.isEmpty() ? 1 : Math.max(1, known.lastKey());
        for (PartitionPlan partition : data) {
            highest = Math.max(highest, assembly.shardOf(partition.id()));
        }
        List<ShardPlan> plans = new ArrayList<>();
        for (int number = 0; number <= highest; number++) {
            int shard = number;
            List<PartitionPlan> own = new ArrayList<>();
            List<byte[]> records = List.of();
            if (number == ShardId.METADATA_SHARD) {
                metadata.ifPresent(own::add);
                records = new ArrayList<>(metadataRecords(topics, firstEpoch));
                records.addAll(settings);
            }
            data.stream().filter(plan -> assembly.shardOf(plan.id()) == shard).forEach(own::add);
            own.sort(Comparator.comparing(PartitionPlan::id));
            plans.add(shard(number, Optional.ofNullable(known.get(number)), own, records));
        }
        return plans;
    }

    private List<byte[]> metadataRecords(List<TopicPlan> topics, int firstEpoch) {
        List<byte[]> records = new ArrayList<>();
        history.metadata().records().stream()
                .filter(record -> !ofOldCluster(record))
                .forEach(records::add);
        records.addAll(
                AdoptedTopics.records(
                        history.metadata().image().topics(),
                        topics.stream().filter(TopicPlan::adopted).toList(),
                        partition -> assembly.shardOf(partition.id())));
        return records.stream().map(record -> asRestored(record, firstEpoch)).toList();
    }

    /// Brokers know from the metadata which shard has a partition, and its leader epoch. The old
    /// metadata may name the other shard of a partition that was moving.
    private byte[] asRestored(byte[] record, int firstEpoch) {
        ApiMessageAndVersion known = MetadataRecords.deserialize(ByteBuffer.wrap(record));
        if (!(known.message() instanceof PartitionRecord partition)) {
            return record;
        }
        int shard = assembly.shardOf(new PartitionId(partition.topicId(), partition.partitionId()));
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
                            || RestoredSettings.replaces(config)
                            || Tick.isRecord(config);
            default -> false;
        };
    }

    private ShardPlan shard(
            int number,
            Optional<ShardHistory> old,
            List<PartitionPlan> partitions,
            List<byte[]> records) {
        List<RestoredOpening> openings =
                partitions.stream()
                        .map(plan -> RestoredOpening.of(plan, offsetGap, decisions))
                        .toList();
        ShardId from =
                old.map(ShardHistory::shard)
                        .orElseGet(() -> new ShardId(lineage.source(), number, 0));
        FirstJournals journals =
                FirstJournals.of(old.orElse(null), partitions, history.journalOrder());
        ShardCheckpoint first =
                new ShardCheckpoint(
                        lineage.identity().clusterId(),
                        new ShardId(lineage.target(), number, 0),
                        0,
                        0,
                        old.map(ShardHistory::lastFrameTimeMs).orElse(0L),
                        openings.stream().map(RestoredOpening::opened).toList(),
                        old.map(shard -> closed(shard, partitions)).orElse(List.of()),
                        journals.refs(),
                        old.map(ShardHistory::doomed).orElse(List.of()),
                        records);
        return new ShardPlan(
                from,
                old.map(ShardHistory::checkpointIndex).orElse(OptionalLong.empty()),
                old.map(ShardHistory::endIndex).orElse(0L),
                old.map(ShardHistory::closeIndex).orElse(0L),
                old.map(ShardHistory::closed).orElse(false),
                old.map(ShardHistory::closable).orElse(true),
                old.flatMap(history::restoredUntil).or(history::restoredUntil),
                openings,
                journals,
                first);
    }

    /// A partition that is restored in another shard has moved; one that is restored here has not.
    private static List<ClosedPartition> closed(
            ShardHistory shard, List<PartitionPlan> partitions) {
        Map<PartitionId, ClosedPartition> closed = new TreeMap<>();
        shard.ledgers()
                .forEach((id, ledger) ->
                        closed.put(id, ClosedPartition.moved(id, ledger.topicName())));
        shard.gone().forEach(gone -> closed.put(gone.id(), gone));
        partitions.stream()
                .filter(partition -> shard.ledgers().containsKey(partition.id()))
                .forEach(partition -> closed.remove(partition.id()));
        return List.copyOf(closed.values());
    }
}
