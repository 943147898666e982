// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.export;

import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.records.PartitionRange.Open;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Which state of a topic an export writes. The export keeps it at its destination, so that a
/// repeated run writes the same records (docs/formats/export-v1.md). Immutable.
///
/// @param asked the moment as the user typed it
/// @param tickMs the time of the tick; null when the bucket has none
/// @param plannedAtMs the store's time after planning
/// @param partitions by number
/// @param lost what the plan names as lost or damaged
public record ExportCut(
        String clusterId,
        String topic,
        String topicId,
        String asked,
        int generation,
        @Nullable Long tickMs,
        long plannedAtMs,
        List<Partition> partitions,
        List<String> lost) {

    /// @param manifest the version of its manifest
    /// @param open transactions without a marker before `endOffset`
    public record Partition(long startOffset, long endOffset, String manifest, List<Open> open) {
        public Partition {
            open = List.copyOf(open);
        }
    }

    public ExportCut {
        partitions = List.copyOf(partitions);
        lost = List.copyOf(lost);
    }

    /// The transactions that are left out because they were open. Each counts once per partition.
    public long openTransactions() {
        return partitions.stream()
                .flatMap(partition -> partition.open().stream())
                .filter(open -> !open.committed())
                .count();
    }

    /// Whether both have the same tick and the same ends.
    boolean endsAs(ExportCut other) {
        return generation == other.generation
                && Objects.equals(tickMs, other.tickMs)
                && ends().equals(other.ends());
    }

    private List<Long> ends() {
        return partitions.stream().map(Partition::endOffset).toList();
    }

    /// Checks that the command which planned `wanted` repeats the export of this cut.
    ///
    /// @throws RecoveryException it asks for another topic or moment
    public void requireMeantBy(ExportCut wanted) throws RecoveryException {
        if (!clusterId.equals(wanted.clusterId) || !topicId.equals(wanted.topicId)) {
            throw new RecoveryException(
                    new Failure(
                            "the destination has an export of another topic of this name",
                            "topic=" + topic + "." + topicId + ", cluster=" + clusterId,
                            "give that name to --topic, or delete the export"));
        }
        if (!asked.equals(wanted.asked) && !endsAs(wanted)) {
            throw new RecoveryException(
                    new Failure(
                            "the destination has an export of another moment",
                            "topic=" + topic + ", moment=" + asked,
                            "repeat that command, or delete the export"));
        }
    }
}
