// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.topic;

import io.varve.manifest.partition.SegmentEntry;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Failure;
import io.varve.recovery.Finding;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.content.TopicPlan;
import io.varve.recovery.snapshot.BucketSnapshot;
import io.varve.recovery.snapshot.GroupPlan;
import io.varve.recovery.snapshot.Moment;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;

/// The offsets that groups have in topics: at a snapshot's moment, and in a deleted topic just
/// before its deletion. Stateless.
public final class TopicGroups {

    /// The time of a deletion is that of a journal, so the coordinators may have removed the
    /// offsets a little before it.
    private static final Duration DELETION_SLACK = Duration.ofMinutes(1);

    private TopicGroups() {}

    /// @param notes told what may be missing
    /// @return by topic id, then by group
    /// @throws RecoveryException the offsets cannot be read
    public static Map<Uuid, Map<String, Map<Integer, Long>>> of(
            ObjectStore store,
            BucketSnapshot snapshot,
            List<TopicSource> sources,
            List<String> notes)
            throws ObjectStoreException, RecoveryException {
        Map<Uuid, Map<String, Map<Integer, Long>>> offsets = new HashMap<>();
        List<TopicSource> deleted = sources.stream().filter(TopicSource::deleted).toList();
        if (deleted.size() < sources.size()) {
            offsets.putAll(
                    ofAlive(
                            snapshot,
                            sources.stream()
                                    .filter(source -> !source.deleted())
                                    .map(TopicSource::topic)
                                    .toList()));
        }
        Instant newest = snapshot.restoredUntil().orElse(Instant.EPOCH);
        Function<TopicSource, Instant> deletedAt = source -> source.deletedAt().orElse(newest);
        if (isCompacted(snapshot)) {
            for (var together :
                    deleted.stream().collect(Collectors.groupingBy(deletedAt)).entrySet()) {
                try {
                    addLast(
                            offsets,
                            BucketSnapshot.at(store, new Moment.At(together.getKey())),
                            together.getValue(),
                            deletedAt);
                } catch (RecoveryException _) {
                    notes.add(
                            "the deletion is older than the restore window, so compaction may have removed offsets of its groups: topics="
                                    + together.getValue().stream()
                                            .map(TopicSource::fullName)
                                            .toList());
                }
            }
        }
        if (!deleted.isEmpty()) {
            addLast(offsets, snapshot, deleted, deletedAt);
        }
        return offsets;
    }

    static Map<Uuid, Map<String, Map<Integer, Long>>> ofAlive(
            BucketSnapshot snapshot, List<TopicPlan> topics)
            throws ObjectStoreException, RecoveryException {
        Map<Uuid, Map<String, Map<Integer, Long>>> offsets = new HashMap<>();
        add(offsets, snapshot.readCoordinators(), topics);
        return offsets;
    }

    private static boolean isCompacted(BucketSnapshot snapshot) {
        return snapshot.topics().stream()
                .filter(topic -> topic.name().equals(Topic.GROUP_METADATA_TOPIC_NAME))
                .flatMap(topic -> topic.partitions().stream())
                .flatMap(partition -> partition.manifest().stream())
                .anyMatch(manifest ->
                        !manifest.pages().isEmpty()
                                || manifest.entries().stream().anyMatch(SegmentEntry::compacted));
    }

    private static void addLast(
            Map<Uuid, Map<String, Map<Integer, Long>>> offsets,
            BucketSnapshot snapshot,
            List<TopicSource> deleted,
            Function<TopicSource, Instant> deletedAt)
            throws ObjectStoreException, RecoveryException {
        List<BucketSnapshot.Deletion> deletions =
                deleted.stream()
                        .map(source ->
                                new BucketSnapshot.Deletion(
                                        source.topic(),
                                        deletedAt.apply(source).minus(DELETION_SLACK),
                                        deletedAt.apply(source)))
                        .toList();
        add(
                offsets,
                snapshot.readCoordinatorsBefore(deletions),
                deleted.stream().map(TopicSource::topic).toList());
    }

    private static void add(
            Map<Uuid, Map<String, Map<Integer, Long>>> offsets,
            BucketSnapshot.Coordinated read,
            List<TopicPlan> topics)
            throws RecoveryException {
        Optional<Finding> damage = read.findings().stream().filter(Finding::isLoss).findFirst();
        if (damage.isPresent()) {
            throw new RecoveryException(
                    new Failure(damage.get().message(), "`varve bucket repair` may help"));
        }
        Map<String, Uuid> ids = new HashMap<>();
        topics.forEach(topic -> ids.put(topic.name(), topic.id()));
        for (GroupPlan group : read.groups()) {
            for (GroupPlan.CommittedOffset offset : group.offsets()) {
                Uuid id = ids.get(offset.topicName());
                if (id != null) {
                    offsets.computeIfAbsent(id, _ -> new TreeMap<>())
                            .computeIfAbsent(group.group(), _ -> new TreeMap<>())
                            .put(offset.partition(), offset.offset());
                }
            }
        }
    }
}
