// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.transactions;

import io.varve.manifest.PartitionId;
import io.varve.manifest.checkpoint.ShardCheckpoint.ClosedPartition;
import io.varve.recovery.content.PartitionPlan;
import java.util.List;
import java.util.Map;

/// One shard where a restore ends it, as far as that bears on transactions. Immutable.
///
/// @param endOffsets of its partitions
/// @param journals their keys, in the order in which they were written
/// @param gone partitions that it has closed
public record ShardEnd(
        Map<PartitionId, Long> endOffsets,
        List<String> journals,
        List<ClosedPartition> gone,
        long lastFrameTimeMs) {
    public ShardEnd {
        endOffsets = Map.copyOf(endOffsets);
        journals = List.copyOf(journals);
        gone = List.copyOf(gone);
    }

    /// Whether a partition is restored to the end of this shard's journals.
    boolean ends(PartitionPlan partition) {
        return Long.valueOf(partition.endOffset()).equals(endOffsets.get(partition.id()));
    }
}
