// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.history;

import io.varve.manifest.batch.BatchHeader;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.snapshot.GroupRecords;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.GroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.GroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMetadataKey;
import org.jspecify.annotations.Nullable;

/// Finds resets and deletions of groups in one partition of `__consumer_offsets`. Owner: one thread
/// at a time.
///
/// A reset is a commit that goes back, or a tool's commit that goes forward. Tools send no leader
/// epoch. They are told from consumers that send none by the offset before, which had one; by a
/// group whose members have all left; or by the metadata of `varve group seek`.
final class GroupEvents {
    private final Events events;
    private final GroupRecords records = new GroupRecords();
    private final Map<String, Map<TopicPartition, OffsetCommitValue>> groups = new HashMap<>();

    /// The members of each group that has had any.
    private final Map<String, Set<String>> members = new HashMap<>();

    /// What one batch has done to one group.
    private static final class Change {
        private final Map<TopicPartition, Part> resets = new LinkedHashMap<>();
        private final Set<TopicPartition> removed = new HashSet<>();
        private boolean ended;
        private boolean begun;
    }

    private GroupEvents(Events events) {
        this.events = events;
    }

    /// @param last the partition at the span's end
    static void read(ObjectStore store, Span span, PartitionPlan last, Events events)
            throws ObjectStoreException {
        GroupEvents fold = new GroupEvents(events);
        Optional<PartitionPlan> first = span.atFirst(last.id());
        if (first.isPresent()) {
            WrittenBatches.readServed(
                    store,
                    first.get(),
                    0,
                    batch -> {
                        var _ = fold.take(batch);
                        return true;
                    });
        }
        boolean whole =
                new WrittenBatches(
                                store,
                                last,
                                span.generation(),
                                batch -> {
                                    fold.take(batch)
                                            .forEach((group, change) ->
                                                    fold.tell(
                                                            batch.maxTimestampMs(), group, change));
                                    return !Instant.ofEpochMilli(batch.maxTimestampMs())
                                            .isAfter(events.query().until());
                                })
                        .read(first.map(PartitionPlan::endOffset).orElse(0L));
        if (!whole) {
            events.note(
                    "some resets of groups may be missing: the bucket has only what compaction left of their commits");
        }
    }

    private Map<String, Change> take(BatchHeader batch) {
        Map<String, Change> changes = new TreeMap<>();
        for (CoordinatorRecord record : records.take(batch)) {
            boolean exists = record.value() != null;
            track(record);
            switch (record.key()) {
                case OffsetCommitKey key ->
                        commit(
                                key,
                                exists ? (OffsetCommitValue) record.value().message() : null,
                                changes.computeIfAbsent(key.group(), _ -> new Change()));
                case GroupMetadataKey key -> exists(changes, key.group(), exists);
                case ConsumerGroupMetadataKey key -> exists(changes, key.groupId(), exists);
                case StreamsGroupMetadataKey key -> exists(changes, key.groupId(), exists);
                case ShareGroupMetadataKey key -> exists(changes, key.groupId(), exists);
                default -> {
                    // members and assignments
                }
            }
        }
        return changes;
    }

    private void track(CoordinatorRecord record) {
        ApiMessage value = record.value() == null ? null : record.value().message();
        switch (record.key()) {
            case GroupMetadataKey key
                    when value instanceof GroupMetadataValue group
                            && !group.protocolType().isEmpty() ->
                    members.put(
                            key.group(),
                            group.members().stream()
                                    .map(GroupMetadataValue.MemberMetadata::memberId)
                                    .collect(Collectors.toCollection(HashSet::new)));
            case GroupMetadataKey key -> members.remove(key.group());
            case ConsumerGroupMetadataKey key when value == null -> members.remove(key.groupId());
            case StreamsGroupMetadataKey key when value == null -> members.remove(key.groupId());
            case ConsumerGroupMemberMetadataKey key ->
                    track(key.groupId(), key.memberId(), value != null);
            case StreamsGroupMemberMetadataKey key ->
                    track(key.groupId(), key.memberId(), value != null);
            default -> {}
        }
    }

    private void track(String group, String member, boolean joined) {
        Set<String> own = members.computeIfAbsent(group, _ -> new HashSet<>());
        if (joined) {
            own.add(member);
        } else {
            own.remove(member);
        }
    }

    private boolean isOfTool(String group, OffsetCommitValue before, OffsetCommitValue now) {
        return now.leaderEpoch() < 0
                && (before.leaderEpoch() >= 0
                        || Set.of().equals(members.get(group))
                        || now.metadata().equals(PastOffsets.SEEK_METADATA));
    }

    /// A group that changes its protocol ends and begins in one batch.
    private static void exists(Map<String, Change> changes, String group, boolean exists) {
        Change change = changes.computeIfAbsent(group, _ -> new Change());
        change.begun |= exists;
        change.ended |= !exists;
    }

    private void commit(OffsetCommitKey key, @Nullable OffsetCommitValue now, Change change) {
        if (!events.query().covers(key.topic())) {
            return;
        }
        TopicPartition partition = new TopicPartition(key.topic(), key.partition());
        Map<TopicPartition, OffsetCommitValue> own =
                groups.computeIfAbsent(key.group(), _ -> new HashMap<>());
        OffsetCommitValue before = now == null ? own.remove(partition) : own.put(partition, now);
        if (own.isEmpty()) {
            groups.remove(key.group());
        }
        if (before != null && now == null) {
            change.removed.add(partition);
        } else if (before != null
                && now != null
                && (now.offset() < before.offset()
                        || (now.offset() > before.offset()
                                && isOfTool(key.group(), before, now)))) {
            change.resets.put(
                    partition,
                    new Part.Change(
                            partition.toString(),
                            Long.toString(before.offset()),
                            Long.toString(now.offset())));
        }
    }

    private void tell(long timeMs, String group, Change change) {
        if (change.ended
                && !change.begun
                && (events.query().topics().isEmpty() || !change.removed.isEmpty())) {
            events.add(
                    Event.at(
                            timeMs,
                            Event.Kind.GROUP_DELETED,
                            null,
                            group,
                            new Part.Words("deleted or expired"),
                            new Part.Count(change.removed.size(), "offset")));
        } else if (!change.removed.isEmpty()) {
            events.add(
                    Event.at(
                            timeMs,
                            Event.Kind.OFFSETS_DELETED,
                            topicOf(change.removed),
                            group,
                            new Part.Words("deleted, expired, or gone with their topic"),
                            new Part.Count(change.removed.size(), "offset")));
        }
        if (!change.resets.isEmpty()) {
            int more = change.resets.size() - 1;
            Part first = change.resets.values().iterator().next();
            events.add(
                    Event.at(
                            timeMs,
                            Event.Kind.GROUP_RESET,
                            topicOf(change.resets.keySet()),
                            group,
                            more == 0
                                    ? new Part[] {first}
                                    : new Part[] {
                                        first, new Part.Words("and more partitions: " + more)
                                    }));
        }
    }

    private static @Nullable String topicOf(Set<TopicPartition> partitions) {
        List<String> topics = partitions.stream().map(TopicPartition::topic).distinct().toList();
        return topics.size() == 1 ? topics.getFirst() : null;
    }
}
