// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/// Offsets that a group had at the source and has no more, while the group is still there. A
/// deleted group stays here, as a deleted topic does. A new controller knows of no earlier removal.
///
/// Owner: the link's job.
final class RemovedOffsets {
    private final Map<String, Set<TopicPartition>> known = new HashMap<>();
    private final Map<String, Set<TopicPartition>> removed = new HashMap<>();

    /// @param offsets by group; only of those that answered
    void note(Map<String, Map<TopicPartition, OffsetAndMetadata>> offsets, LinkSource source)
            throws InterruptedException {
        Set<String> listed = null;
        for (var group : offsets.entrySet()) {
            Set<TopicPartition> now = Set.copyOf(group.getValue().keySet());
            Set<TopicPartition> gone = new HashSet<>(known.getOrDefault(group.getKey(), Set.of()));
            gone.addAll(removed.getOrDefault(group.getKey(), Set.of()));
            gone.removeAll(now);
            if (now.isEmpty() && !gone.isEmpty()) {
                try {
                    // Asked after the offsets were read, so a group that is listed was not deleted
                    // before.
                    listed =
                            listed != null
                                    ? listed
                                    : source.groups().stream()
                                            .map(GroupListing::groupId)
                                            .collect(Collectors.toSet());
                } catch (LinkSource.Failure _) {
                    continue; // the next look decides
                }
                if (!listed.contains(group.getKey())) {
                    gone.clear();
                }
            }
            known.compute(group.getKey(), (_, _) -> now.isEmpty() ? null : now);
            removed.compute(group.getKey(), (_, _) -> gone.isEmpty() ? null : gone);
        }
    }

    /// Those in partitions that follow, by group. The others are forgotten.
    Map<String, Set<TopicPartition>> in(Set<TopicPartition> following) {
        removed.values().forEach(partitions -> partitions.retainAll(following));
        removed.values().removeIf(Set::isEmpty);
        return Map.copyOf(removed);
    }

    void done(String group) {
        removed.remove(group);
    }
}
