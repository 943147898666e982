// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.groups;

import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The offsets that a seek sets. [GroupSeeks#apply] sets exactly these, or none.
///
/// @param active whether the group has members, which will join again. Those of a share group must
///   stop first
/// @param notes what differs from the wish, a sentence each
public record SeekPlan(String group, List<Move> partitions, boolean active, List<String> notes) {
    /// @param fromOffset null where the group has no offset
    /// @param endOffset of the partition, when the plan was made
    public record Move(
            String topic,
            String topicId,
            int partition,
            @Nullable Long fromOffset,
            long offset,
            long endOffset) {
        TopicPartition place() {
            return new TopicPartition(topic, partition);
        }

        /// Negative for offsets that are read again.
        public long distance() {
            return fromOffset == null ? 0 : offset - fromOffset;
        }
    }

    /// Offsets that the group will read again.
    public long repeated() {
        return partitions.stream().mapToLong(move -> Math.max(0, -move.distance())).sum();
    }

    /// Offsets that the group will never read.
    public long skipped() {
        return partitions.stream().mapToLong(move -> Math.max(0, move.distance())).sum();
    }
}
