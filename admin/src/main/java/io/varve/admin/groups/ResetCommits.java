// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.groups;

import io.varve.broker.coordinator.GroupResets;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;

/// Commits that remove a group's members, so that they join again and go on at these offsets. They
/// take the right to alter the cluster. Stateless.
public final class ResetCommits {
    private ResetCommits() {}

    /// A coordinator of an earlier version answers UNKNOWN_MEMBER_ID while the group has members.
    ///
    /// @param deleted partitions in which the group keeps no offset, unless it is to get one
    public static KafkaFuture<Void> send(
            Admin admin,
            String group,
            Map<TopicPartition, Long> offsets,
            Collection<TopicPartition> deleted) {
        Map<TopicPartition, OffsetAndMetadata> commits = new HashMap<>();
        deleted.forEach(
                partition -> commits.put(partition, new OffsetAndMetadata(0, GroupResets.DELETE)));
        offsets.forEach((partition, offset) ->
                commits.put(partition, new OffsetAndMetadata(offset, GroupResets.SET)));
        return admin.alterConsumerGroupOffsets(group, commits).all();
    }
}
