// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.records;

import io.varve.manifest.state.ProducerState;
import io.varve.recovery.content.PartitionPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Offsets of one partition, with the plans that tell where their records are. Immutable.
///
/// @param stretches hold all its offsets, in order
/// @param open the transactions that have no marker at its end
public record PartitionRange(List<Stretch> stretches, List<Open> open) {
    /// The offsets `[baseOffset, endOffset)` as one plan has them.
    public record Stretch(PartitionPlan plan, long baseOffset, long endOffset) {}

    /// @param committed its coordinator had decided to commit it
    public record Open(long producerId, long firstOffset, boolean committed) {}

    /// The offsets `[baseOffset, endOffset)` of a partition of a snapshot. The records of
    /// transactions that are open in it are left out.
    public static PartitionRange of(PartitionPlan plan, long baseOffset, long endOffset) {
        return new PartitionRange(
                List.of(
                        new Stretch(
                                plan,
                                Math.max(baseOffset, plan.logStart()),
                                Math.min(endOffset, plan.endOffset()))),
                openIn(plan, Set.of()));
    }

    /// @param committed the producers whose open transactions count as committed
    public static List<Open> openIn(PartitionPlan plan, Set<Long> committed) {
        List<Open> open = new ArrayList<>();
        for (ProducerState producer : plan.state().producers()) {
            producer.openTxnFirstOffset()
                    .ifPresent(first ->
                            open.add(
                                    new Open(
                                            producer.producerId(),
                                            first,
                                            committed.contains(producer.producerId()))));
        }
        return open;
    }
}
