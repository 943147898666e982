// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.checkpoint.DoomedObject;
import io.varve.manifest.checkpoint.ShardCheckpoint.ClosedPartition;
import io.varve.recovery.content.PartitionPlan;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/// One shard of a [BucketSnapshot]. Immutable.
///
/// @param checkpointIndex of the checkpoint that was used; empty when the journals start at 0
/// @param endIndex end of the journals that could be read
/// @param closeIndex where END is, or must be put
/// @param closed whether END is there
/// @param closable false when the newest journal cannot be read, so that its end is not known
/// @param gone partitions that have left it
/// @param restoredUntil the snapshot has everything that the shard acknowledged before this time
public record ShardSnapshot(
        ShardId shard,
        OptionalLong checkpointIndex,
        long endIndex,
        long closeIndex,
        boolean closed,
        boolean closable,
        long lastFrameTimeMs,
        List<ClosedPartition> gone,
        NeededJournals journals,
        List<DoomedObject> doomed,
        Optional<Instant> restoredUntil) {
    public ShardSnapshot {
        gone = List.copyOf(gone);
        doomed = List.copyOf(doomed);
    }

    /// A shard of which the bucket has nothing.
    public static ShardSnapshot empty(ShardId shard, Optional<Instant> restoredUntil) {
        return new ShardSnapshot(
                shard,
                OptionalLong.empty(),
                0,
                0,
                false,
                true,
                0,
                List.of(),
                new NeededJournals(List.of(), Map.of()),
                List.of(),
                restoredUntil);
    }

    /// @param partitions those that are restored in it
    static ShardSnapshot of(
            ClusterHistory history, ShardHistory shard, List<PartitionPlan> partitions) {
        // A partition that is restored in another shard has moved; one that is restored here has
        // not.
        Map<PartitionId, ClosedPartition> gone = new TreeMap<>();
        shard.ledgers()
                .forEach((id, ledger) ->
                        gone.put(id, ClosedPartition.moved(id, ledger.topicName())));
        shard.gone().forEach(left -> gone.put(left.id(), left));
        partitions.stream()
                .map(PartitionPlan::id)
                .filter(shard.ledgers()::containsKey)
                .forEach(gone::remove);
        return new ShardSnapshot(
                shard.shard(),
                shard.checkpointIndex(),
                shard.endIndex(),
                shard.closeIndex(),
                shard.closed(),
                shard.closable(),
                shard.lastFrameTimeMs(),
                List.copyOf(gone.values()),
                NeededJournals.of(shard, partitions, history.journalOrder()),
                shard.doomed(),
                history.restoredUntil(shard).or(history::restoredUntil));
    }
}
