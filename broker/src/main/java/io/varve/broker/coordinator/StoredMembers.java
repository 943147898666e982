// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.coordinator;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordHelpers;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.GroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.GroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMetadataValue;
import org.apache.kafka.coordinator.group.streams.StreamsCoordinatorRecordHelpers;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// Finds the members of consumer and Streams groups in a replay, and makes the records that remove
/// them. Owner: one replay.
final class StoredMembers implements CoordinatorPlayback<CoordinatorRecord> {
    private final Map<String, Stored> classic = new TreeMap<>();
    private final Map<String, ApiMessageAndVersion> epochs = new HashMap<>();

    /// By group and member: the offset of its newest subscription.
    private final Map<String, Map<String, Long>> members = new TreeMap<>();

    private record Stored(long offset, ApiMessageAndVersion value) {}

    /// Chooses members by their group, and by the offset of their record.
    interface Choice {
        boolean removes(String group, long storedAt);
    }

    @Override
    public void replay(
            long offset, long producerId, short producerEpoch, CoordinatorRecord record) {
        ApiMessageAndVersion value = record.value();
        switch (record.key()) {
            case GroupMetadataKey key ->
                    classic.compute(
                            key.group(),
                            (_, _) -> value == null ? null : new Stored(offset, value));
            case ConsumerGroupMetadataKey key -> epochs.compute(key.groupId(), (_, _) -> value);
            case StreamsGroupMetadataKey key -> epochs.compute(key.groupId(), (_, _) -> value);
            case ConsumerGroupMemberMetadataKey key ->
                    membersOf(key.groupId())
                            .compute(key.memberId(), (_, _) -> value == null ? null : offset);
            case StreamsGroupMemberMetadataKey key ->
                    membersOf(key.groupId())
                            .compute(key.memberId(), (_, _) -> value == null ? null : offset);
            default -> {}
        }
    }

    private Map<String, Long> membersOf(String group) {
        return members.computeIfAbsent(group, _ -> new TreeMap<>());
    }

    /// The records that Kafka's coordinator writes when the sessions of these members expire.
    List<CoordinatorRecord> removals(Choice choice, long nowMs) {
        List<CoordinatorRecord> records = new ArrayList<>();
        classic.forEach((group, stored) -> {
            GroupMetadataValue value = (GroupMetadataValue) stored.value().message();
            if (!value.members().isEmpty() && choice.removes(group, stored.offset())) {
                records.add(
                        CoordinatorRecord.record(
                                new GroupMetadataKey().setGroup(group),
                                new ApiMessageAndVersion(
                                        value.duplicate()
                                                .setMembers(List.of())
                                                .setGeneration(value.generation() + 1)
                                                .setProtocol(null)
                                                .setLeader(null)
                                                .setCurrentStateTimestamp(nowMs),
                                        stored.value().version())));
            }
        });
        members.forEach((group, stored) -> {
            List<String> removed =
                    stored.entrySet().stream()
                            .filter(member -> choice.removes(group, member.getValue()))
                            .map(Map.Entry::getKey)
                            .toList();
            ApiMessageAndVersion epoch = epochs.get(group);
            if (epoch != null && !removed.isEmpty()) {
                records.addAll(
                        epoch.message() instanceof StreamsGroupMetadataValue value
                                ? ofStreams(group, removed, value, epoch.version())
                                : ofConsumers(
                                        group,
                                        removed,
                                        (ConsumerGroupMetadataValue) epoch.message()));
            }
        });
        return records;
    }

    /// The epoch grows first, so that it has grown also if only some of the records are written.
    private static List<CoordinatorRecord> ofConsumers(
            String group, List<String> members, ConsumerGroupMetadataValue before) {
        List<CoordinatorRecord> records = new ArrayList<>();
        records.add(
                GroupCoordinatorRecordHelpers.newConsumerGroupEpochRecord(
                        group, before.epoch() + 1, before.metadataHash()));
        for (String member : members) {
            records.add(
                    GroupCoordinatorRecordHelpers.newConsumerGroupCurrentAssignmentTombstoneRecord(
                            group, member));
            records.add(
                    GroupCoordinatorRecordHelpers.newConsumerGroupTargetAssignmentTombstoneRecord(
                            group, member));
            records.add(
                    GroupCoordinatorRecordHelpers.newConsumerGroupMemberSubscriptionTombstoneRecord(
                            group, member));
        }
        return records;
    }

    private static List<CoordinatorRecord> ofStreams(
            String group, List<String> members, StreamsGroupMetadataValue before, short version) {
        List<CoordinatorRecord> records = new ArrayList<>();
        records.add(
                CoordinatorRecord.record(
                        new StreamsGroupMetadataKey().setGroupId(group),
                        new ApiMessageAndVersion(
                                before.duplicate().setEpoch(before.epoch() + 1), version)));
        for (String member : members) {
            records.add(
                    StreamsCoordinatorRecordHelpers.newStreamsGroupCurrentAssignmentTombstoneRecord(
                            group, member));
            records.add(
                    StreamsCoordinatorRecordHelpers.newStreamsGroupTargetAssignmentTombstoneRecord(
                            group, member));
            records.add(
                    StreamsCoordinatorRecordHelpers.newStreamsGroupMemberTombstoneRecord(
                            group, member));
        }
        return records;
    }

    @Override
    public void replayEndTransactionMarker(
            long producerId, short producerEpoch, TransactionResult result) {}

    @Override
    public void updateLastWrittenOffset(long offset) {}

    @Override
    public void updateLastCommittedOffset(long offset) {}
}
