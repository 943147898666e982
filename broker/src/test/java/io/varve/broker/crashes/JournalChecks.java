// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.checkpoint.CheckpointStore;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.pack.ControlFact;
import io.varve.manifest.pack.PackReader;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Finding;
import io.varve.recovery.restore.RecoveryPlan;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/// A partition without transactions comes back to the end of its journals, whatever other shards
/// have. The exceptions are a move after the tick with a later log start, and a partition that
/// these journals say was deleted. It reads the journals by itself, and only once. Owner: the
/// test's thread.
final class JournalChecks {

    private final Map<ObjectInfo, Told> journals = new HashMap<>();

    private record Told(Map<PartitionId, Long> ends, Set<PartitionId> deleted) {}

    void check(ObjectStore store, Restored restored, Verdicts verdicts)
            throws ObjectStoreException {
        Map<PartitionId, Long> ends = new HashMap<>();
        Set<PartitionId> deleted = new HashSet<>();
        for (ObjectInfo object :
                WholeObjects.list(store, BucketKeys.shardsPrefix(restored.plan.source()))) {
            if (BucketKeys.parse(object.key()) instanceof ObjectName.Journal journal) {
                Told told = toldBy(store, object);
                deleted.addAll(told.deleted());
                for (Map.Entry<PartitionId, Long> end : told.ends().entrySet()) {
                    if (!movedWithALaterStart(
                            store, restored.plan, journal.shard(), end.getKey())) {
                        ends.merge(end.getKey(), end.getValue(), Math::max);
                    }
                }
            }
        }
        for (ToldTopic topic : restored.told.topics) {
            Uuid id = topic.id;
            if (id == null
                    || Topics.WITH_TRANSACTIONS.contains(topic.name)
                    || (restored.topic(topic).isEmpty()
                            && restored.crash.mayKnow(topic.deletion))) {
                continue;
            }
            for (int number = 0; number <= topic.firstPartitions; number++) {
                PartitionId partition = new PartitionId(id, number);
                // In a copy, one shard may know that the topic grew and was deleted, and the
                // metadata neither.
                if (deleted.contains(partition) && restored.partition(topic, number).isEmpty()) {
                    continue;
                }
                long journaled = ends.getOrDefault(partition, 0L);
                long end =
                        restored.partition(topic, number)
                                .map(Served.Partition::endOffset)
                                .orElse(0L);
                if (end < journaled) {
                    verdicts.wrong(
                            "plain records in the journals are given up",
                            "%s-%s: endOffset=%s, journaled=%s"
                                    .formatted(topic, number, end, journaled));
                }
            }
        }
    }

    /// The plan must then name what it leaves out.
    private static boolean movedWithALaterStart(
            ObjectStore store, RecoveryPlan plan, ShardId shard, PartitionId id)
            throws ObjectStoreException {
        if (shard.incarnation() == 0
                || plan.tick().filter(tick -> tick.shardOf(shard.shard()).isEmpty()).isEmpty()
                || plan.findings().stream()
                        .noneMatch(finding ->
                                finding.kind() == Finding.Kind.AFTER_TICK
                                        && finding.key()
                                                .contains(
                                                        "/"
                                                                + id.topicId()
                                                                + "/"
                                                                + id.partition()
                                                                + "/"))) {
            return false;
        }
        return CheckpointStore.read(store, shard, 0).partitions().stream()
                .filter(moved -> moved.id().equals(id))
                .anyMatch(moved ->
                        plan.partition(moved.topicName(), id.partition())
                                .filter(restored -> restored.state().logStart() < moved.logStart())
                                .isPresent());
    }

    private Told toldBy(ObjectStore store, ObjectInfo journal) throws ObjectStoreException {
        Told told = journals.get(journal);
        if (told == null) {
            told = new Told(new HashMap<>(), new HashSet<>());
            for (PackSection section : PackReader.open(store, journal.key()).sections()) {
                told.ends().put(section.partition(), section.endOffset());
                if (section.facts().stream()
                        .anyMatch(fact ->
                                fact instanceof ControlFact.Closed closed && !closed.moved())) {
                    told.deleted().add(section.partition());
                }
            }
            journals.put(journal, told);
        }
        return told;
    }
}
