// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.state.ProducerState;
import io.varve.recovery.content.PartitionContent;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.snapshot.BucketSnapshot.Deletion;
import io.varve.recovery.transactions.TransactionDecisions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.GroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;

/// What groups committed, read from the records of `__consumer_offsets` in the bucket: the newest
/// commit per group, topic and partition. Commits of a transaction count once it is committed.
///
/// Owner: the caller's thread.
final class GroupOffsets {
    /// Kafka's name of the topic.
    static final String TOPIC = "__consumer_offsets";

    private final List<OfPartition> partitions = new ArrayList<>();

    private final Map<String, Deletion> deletions;

    GroupOffsets() {
        this(Map.of());
    }

    /// @param deletions by name: topics whose offsets are wanted as before their deletion
    GroupOffsets(Map<String, Deletion> deletions) {
        this.deletions = deletions;
    }

    private record Place(String topicName, int partition) implements Comparable<Place> {
        @Override
        public int compareTo(Place other) {
            int byTopic = topicName.compareTo(other.topicName);
            return byTopic != 0 ? byTopic : Integer.compare(partition, other.partition);
        }
    }

    /// @param topicId zero where the coordinator did not know it
    private record Commit(long offset, Uuid topicId) {
        /// An offset of a deleted topic says nothing about its successor of the same name.
        long restoredIn(PartitionPlan partition, boolean isMounted) {
            boolean same =
                    topicId.equals(Uuid.ZERO_UUID) || topicId.equals(partition.id().topicId());
            return same && isMounted
                    ? offset
                    : Math.min(offset, same ? partition.endOffset() : partition.logStart());
        }
    }

    /// A restored partition by topic name; empty when there will be no such partition.
    @FunctionalInterface
    interface Partitions {
        Optional<PartitionPlan> of(String topicName, int partition);
    }

    /// Takes the batches of one partition of the topic, in order. Each group is in one of them.
    ///
    /// @param decisions about transactions that are open at its end
    PartitionContent.BatchSink of(PartitionPlan plan, TransactionDecisions decisions) {
        OfPartition partition = new OfPartition(plan, decisions, deletions);
        partitions.add(partition);
        return batch -> {
            partition.take(batch);
            return true;
        };
    }

    /// Owner: one thread at a time.
    private static final class OfPartition {
        private final GroupRecords records = new GroupRecords(this::isAfterDeletion);
        private final TreeMap<String, TreeMap<Place, Commit>> committed = new TreeMap<>();
        private final TreeSet<String> groups = new TreeSet<>();

        private final PartitionPlan plan;
        private final TransactionDecisions decisions;

        private final Map<String, Deletion> deletions;

        OfPartition(
                PartitionPlan plan,
                TransactionDecisions decisions,
                Map<String, Deletion> deletions) {
            this.deletions = deletions;
            this.plan = plan;
            this.decisions = decisions;
        }

        private void take(BatchHeader batch) {
            records.take(batch).forEach(this::apply);
        }

        /// The removal of a deleted topic's offset, or a commit for another topic of its name.
        private boolean isAfterDeletion(CoordinatorRecord record, long timeMs) {
            Deletion deletion =
                    record.key() instanceof OffsetCommitKey key ? deletions.get(key.topic()) : null;
            if (deletion == null) {
                return false;
            }
            if (record.value() == null) {
                return timeMs >= deletion.from().toEpochMilli();
            }
            Uuid id = ((OffsetCommitValue) record.value().message()).topicId();
            return id.equals(Uuid.ZERO_UUID)
                    ? timeMs > deletion.until().toEpochMilli()
                    : !id.equals(deletion.topic().id());
        }

        /// Nothing follows: what the coordinators decided to commit is committed.
        private void end() {
            for (ProducerState producer : plan.state().producers()) {
                List<CoordinatorRecord> open = records.end(producer.producerId());
                if (!open.isEmpty() && decisions.isCommitted(plan, producer)) {
                    open.forEach(this::apply);
                }
            }
        }

        private void apply(CoordinatorRecord record) {
            switch (record.key()) {
                case OffsetCommitKey key -> {
                    TreeMap<Place, Commit> own =
                            committed.computeIfAbsent(key.group(), group -> new TreeMap<>());
                    Place place = new Place(key.topic(), key.partition());
                    if (record.value() == null) {
                        own.remove(place);
                    } else {
                        OffsetCommitValue value = (OffsetCommitValue) record.value().message();
                        own.put(place, new Commit(value.offset(), value.topicId()));
                    }
                }
                case GroupMetadataKey key -> exists(key.group(), record.value() != null);
                case ConsumerGroupMetadataKey key -> exists(key.groupId(), record.value() != null);
                default -> {
                    // members and assignments: they re-join
                }
            }
        }

        private void exists(String group, boolean now) {
            if (now) {
                groups.add(group);
            } else {
                groups.remove(group);
            }
        }
    }

    /// Groups that exist or have offsets, each offset at most at the end of its partition. Offsets
    /// of partitions that will not exist are left out.
    ///
    /// @param isMounted the end of such a partition is in another bucket
    List<GroupPlan> plans(Partitions restored, Predicate<PartitionPlan> isMounted) {
        TreeMap<String, TreeMap<Place, Commit>> committed = new TreeMap<>();
        TreeSet<String> all = new TreeSet<>();
        for (OfPartition partition : partitions) {
            partition.end();
            all.addAll(partition.groups);
            partition.committed.forEach((group, own) -> {
                if (!own.isEmpty()) {
                    committed.computeIfAbsent(group, any -> new TreeMap<>()).putAll(own);
                    all.add(group);
                }
            });
        }
        List<GroupPlan> plans = new ArrayList<>();
        for (String group : all) {
            List<GroupPlan.CommittedOffset> offsets = new ArrayList<>();
            committed
                    .getOrDefault(group, new TreeMap<>())
                    .forEach((place, commit) ->
                            restored.of(place.topicName(), place.partition())
                                    .ifPresent(partition ->
                                            offsets.add(
                                                    new GroupPlan.CommittedOffset(
                                                            place.topicName(),
                                                            place.partition(),
                                                            commit.restoredIn(
                                                                    partition,
                                                                    isMounted.test(partition)),
                                                            commit.offset()))));
            plans.add(new GroupPlan(group, offsets));
        }
        return plans;
    }
}
