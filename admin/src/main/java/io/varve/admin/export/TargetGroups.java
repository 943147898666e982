// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.export;

import io.varve.admin.CommandFailure;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownMemberIdException;

/// Commits translated offsets at the target. It never changes a group that has members, and never
/// moves a group back. Owner: one thread.
record TargetGroups(KafkaTarget target, ExportReport report) {

    /// @return false when a later run should try again
    boolean commit(String group, String topic, Map<Integer, Long> offsets) {
        String which =
                "group=" + group + ", topic=" + topic + ", offsets=" + new TreeMap<>(offsets);
        try {
            Map<TopicPartition, OffsetAndMetadata> present =
                    target.ask(
                            "cannot read offsets",
                            () ->
                                    target.admin()
                                            .listConsumerGroupOffsets(group)
                                            .partitionsToOffsetAndMetadata());
            Map<TopicPartition, OffsetAndMetadata> changes = new HashMap<>();
            Map<Integer, Long> ahead = new TreeMap<>();
            offsets.forEach((number, offset) -> {
                TopicPartition partition = new TopicPartition(topic, number);
                OffsetAndMetadata own = present.get(partition);
                if (own == null || own.offset() < offset) {
                    changes.put(partition, new OffsetAndMetadata(offset));
                } else if (own.offset() > offset) {
                    ahead.put(number, own.offset());
                }
            });
            if (!changes.isEmpty()) {
                // The coordinator refuses this while the group has members.
                target.ask(
                        "cannot commit",
                        () -> target.admin().alterConsumerGroupOffsets(group, changes).all());
            }
            if (ahead.isEmpty()) {
                report.committed(group);
            } else {
                report.notCommitted(
                        which
                                + ": the group has higher offsets at the target, and keeps them: "
                                + ahead
                                + "; unless it has read these records, delete its offsets there and run the export again");
            }
            return ahead.isEmpty();
        } catch (CommandFailure e) {
            report.notCommitted(
                    which
                            + ": "
                            + (e.getCause() instanceof UnknownMemberIdException
                                    ? "the group is active at the target; stop its consumers and run the export again"
                                    : e.getMessage()));
            return false;
        }
    }
}
