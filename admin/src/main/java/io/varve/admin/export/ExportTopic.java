// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.export;

import io.varve.recovery.records.PartitionRange;
import io.varve.recovery.records.PartitionRange.Stretch;
import java.util.List;
import java.util.Map;

/// A topic as an export writes it. Immutable.
///
/// @param configs its own settings
/// @param effective its settings with its cluster's defaults, as far as the bucket has them
/// @param partitions by number
/// @param groups committed offsets by group and partition
/// @param warnings what the operator should know
public record ExportTopic(
        ExportCut cut,
        Map<String, String> configs,
        Map<String, String> effective,
        List<Partition> partitions,
        Map<String, Map<Integer, Long>> groups,
        List<String> warnings) {

    /// @param stretches hold all offsets of the cut, in order
    public record Partition(int number, ExportCut.Partition cut, List<Stretch> stretches) {
        PartitionRange range() {
            return new PartitionRange(stretches, cut.open());
        }
    }

    public String name() {
        return cut.topic();
    }
}
