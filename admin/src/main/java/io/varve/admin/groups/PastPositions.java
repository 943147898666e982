// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.groups;

import io.varve.recovery.history.PastOffsets;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/// Fits the offsets that a group once had to the topics as they are now. Immutable.
///
/// @param offsets those that can be set
/// @param notes what differs from then, a sentence each
record PastPositions(Map<TopicPartition, Long> offsets, List<String> notes) {
    /// A partition as it is now.
    record Present(String topicId, long startOffset, long endOffset) {
        boolean has(long offset) {
            return offset >= startOffset && offset <= endOffset;
        }
    }

    /// @param present the partitions that exist
    /// @param recreated whether a topic with another id counts as the same
    static PastPositions of(
            List<PastOffsets.Committed> past,
            Map<TopicPartition, Present> present,
            boolean recreated) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        Set<String> notes = new LinkedHashSet<>();
        Set<String> topics =
                present.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet());
        for (PastOffsets.Committed then : past) {
            TopicPartition partition = new TopicPartition(then.topic(), then.partition());
            Present now = present.get(partition);
            if (now == null) {
                notes.add(
                        topics.contains(then.topic())
                                ? "partition " + partition + " does not exist any more: left out"
                                : "topic " + then.topic() + " was deleted since: left out");
            } else if (!recreated
                    && then.topicId() != null
                    && !now.topicId().equals(then.topicId())) {
                notes.add(
                        "topic "
                                + then.topic()
                                + " was deleted and created again since: left out; if it was restored with its offsets, give --recreated");
            } else {
                long wanted = Objects.requireNonNullElse(then.restoredEnd(), then.offset());
                if (wanted != then.offset()) {
                    notes.add(
                            "a restore has given offset "
                                    + then.offset()
                                    + " of "
                                    + partition
                                    + " to another record since: lowered to the restored end, "
                                    + wanted);
                }
                long offset =
                        Math.clamp(
                                wanted,
                                now.startOffset(),
                                Math.max(now.startOffset(), now.endOffset()));
                offsets.put(partition, offset);
                if (offset != wanted) {
                    notes.add(
                            "offset "
                                    + wanted
                                    + " of "
                                    + partition
                                    + " is out of range now: set to the "
                                    + (offset > wanted ? "start, " : "end, ")
                                    + offset);
                }
            }
        }
        return new PastPositions(offsets, List.copyOf(notes));
    }
}
