// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.restore;

import io.varve.manifest.ShardId;
import io.varve.manifest.checkpoint.ShardCheckpoint;
import io.varve.recovery.snapshot.NeededJournals;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// One shard as a restore would carry it on. Immutable.
///
/// @param checkpointIndex the checkpoint of the older generation that was used; empty when its
///   journals start at 0
/// @param endIndex end of what could be folded
/// @param closeIndex where END is, or will be put
/// @param closed whether END is there
/// @param closable false when the newest journal cannot be read: only the claim fences then
/// @param restoredUntil everything that the shard acknowledged before this time comes back
/// @param openings how its partitions are opened
/// @param first the first checkpoint of the new generation's shard; journals that a run writes are
///   not in it yet
public record ShardPlan(
        ShardId from,
        OptionalLong checkpointIndex,
        long endIndex,
        long closeIndex,
        boolean closed,
        boolean closable,
        Optional<Instant> restoredUntil,
        List<RestoredOpening> openings,
        NeededJournals journals,
        ShardCheckpoint first) {
    public ShardPlan {
        openings = List.copyOf(openings);
    }
}
