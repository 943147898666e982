// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import static java.util.Objects.requireNonNull;

import io.varve.manifest.PartitionId;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.state.BatchFacts;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.content.PartitionContent;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.content.TopicPlan;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.restore.RestoredOpening;
import io.varve.recovery.restore.ShardPlan;
import io.varve.recovery.snapshot.GroupPlan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Record;

/// Reads from the bucket alone what a plan would serve. Stateless.
final class PlannedContent {
    private PlannedContent() {}

    static Served read(ObjectStore store, RecoveryPlan plan, Verdicts verdicts)
            throws ObjectStoreException {
        Map<PartitionId, RestoredOpening> openings = new HashMap<>();
        for (ShardPlan shard : plan.shards()) {
            shard.openings().forEach(opening -> openings.put(opening.opened().id(), opening));
        }
        List<Served.Topic> topics = new ArrayList<>();
        for (TopicPlan topic : plan.topics()) {
            if (PackSection.isInternal(topic.name())) {
                continue;
            }
            List<Served.Partition> partitions = new ArrayList<>();
            for (PartitionPlan partition : topic.partitions()) {
                RestoredOpening opening = requireNonNull(openings.get(partition.id()));
                partitions.add(read(store, partition, opening, verdicts));
            }
            topics.add(new Served.Topic(topic.name(), topic.id(), topic.configs(), partitions));
        }
        return new Served(topics, offsets(plan));
    }

    private static Map<Step.Cursor, Long> offsets(RecoveryPlan plan) {
        Map<Step.Cursor, Long> offsets = new HashMap<>();
        for (GroupPlan group : plan.groups()) {
            for (GroupPlan.CommittedOffset each : group.offsets()) {
                TopicPartition partition = new TopicPartition(each.topicName(), each.partition());
                offsets.put(new Step.Cursor(group.group(), partition), each.offset());
            }
        }
        return offsets;
    }

    /// Markers decide what is visible. Brokers go by the list of aborted transactions, so the two
    /// must agree.
    private static Served.Partition read(
            ObjectStore store, PartitionPlan plan, RestoredOpening opening, Verdicts verdicts)
            throws ObjectStoreException {
        List<BatchHeader> batches = new ArrayList<>();
        new PartitionContent(store, plan).read(plan.logStart(), batches::add);
        opening.markers().forEach(marker -> batches.add(BatchHeader.at(marker, 0)));
        Set<Long> listedAborts = new HashSet<>();
        opening.opened().aborted().forEach(aborted -> listedAborts.add(aborted.markerOffset()));

        String name = plan.topicName() + "-" + plan.id().partition();
        NavigableMap<Long, Sent.Content> visible = new TreeMap<>();
        Map<Long, Map<Long, Sent.Content>> open = new HashMap<>();
        for (BatchHeader batch : batches) {
            if (!batch.isControl()) {
                Map<Long, Sent.Content> into =
                        batch.isTransactional()
                                ? open.computeIfAbsent(batch.producerId(), _ -> new HashMap<>())
                                : visible;
                for (Record record : Batches.records(batch.bytes()).records()) {
                    into.put(record.offset(), Sent.Content.of(record));
                }
                continue;
            }
            Map<Long, Sent.Content> ended = open.remove(batch.producerId());
            if (ended == null || ended.isEmpty()) {
                continue;
            }
            boolean committed = batch.facts().kind() == BatchFacts.Kind.COMMIT_MARKER;
            if (committed) {
                visible.putAll(ended);
            }
            if (batch.baseOffset() >= plan.archivedEnd()
                    && committed == listedAborts.contains(batch.baseOffset())) {
                verdicts.wrong(
                        "the list of aborted transactions contradicts a marker",
                        name + " at offset " + batch.baseOffset());
            }
        }
        visible.keySet().removeIf(plan.hidden()::contains);
        if (open.values().stream().anyMatch(records -> !records.isEmpty())) {
            verdicts.wrong("a transaction stays open", name + ", producers " + open.keySet());
        }
        return new Served.Partition(
                plan.id().partition(),
                plan.logStart(),
                plan.endOffset(),
                new TreeMap<>(visible.tailMap(plan.logStart(), true)));
    }
}
