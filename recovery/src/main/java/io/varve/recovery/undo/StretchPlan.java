// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.undo;

import io.varve.manifest.PartitionId;
import io.varve.manifest.metadata.HiddenOffsets;
import io.varve.manifest.metadata.HiddenStretch;
import io.varve.manifest.metadata.RestoredRow;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.content.PartitionContent;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.history.LaterRestores;
import io.varve.recovery.snapshot.BucketSnapshot;
import io.varve.recovery.snapshot.Lineage;
import io.varve.recovery.snapshot.Moment;
import io.varve.recovery.topic.TopicSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Works out which offsets were written between two ticks: what a restore to the second has and a
/// restore to the first lacks. So a transaction counts where it was decided, with all its records.
/// Reads records only where a transaction is open at one of the ticks. Stateless.
public final class StretchPlan {
    /// A row of the metadata takes 32 KiB at most.
    static final int RANGES_MAX = 800;

    private StretchPlan() {}

    /// @param ids living topics
    /// @return one for each of them, also where nothing was written
    /// @throws RecoveryException the ticks make no stretch, or the bucket does not have its edges
    public static List<HiddenStretch> of(
            ObjectStore store, Moment.Exact from, Moment.Exact until, Set<Uuid> ids)
            throws ObjectStoreException, RecoveryException {
        if (from.generation() != until.generation()) {
            throw new RecoveryException(
                    new Failure(
                            "the cluster was restored between the two times",
                            "leave out the part before and the part after that, each by itself"));
        }
        BucketSnapshot first = BucketSnapshot.forTopics(store, from);
        BucketSnapshot last = BucketSnapshot.forTopics(store, until);
        var times =
                new HiddenStretch.Times(
                        first.tick().orElseThrow().timeMs(), last.tick().orElseThrow().timeMs());
        Map<Uuid, TopicSource> before = PastTopics.in(first, ids);
        Map<Uuid, TopicSource> after = PastTopics.in(last, ids);
        Map<PartitionId, Long> shared =
                LaterRestores.sharedEnds(store, until.generation(), Lineage.read(store).source());
        List<HiddenStretch> stretches = new ArrayList<>();
        for (TopicSource topic : after.values()) {
            Uuid id = topic.topic().id();
            if (!before.containsKey(id)
                    && RestoredRow.of(last.metadata().configs(), new PartitionId(id, 0))
                            .isPresent()) {
                throw new RecoveryException(
                        new Failure(
                                "the topic was restored between the two times",
                                "topic=" + topic.topic().name(),
                                "give a time after that to --from"));
            }
            List<PartitionPlan> plans = topic.topic().partitions();
            List<HiddenOffsets> hidden =
                    ParallelReads.map(
                            plans,
                            plan ->
                                    between(
                                            store,
                                            Edge.of(before.get(id), plan.id()),
                                            Edge.of(topic, plan.id())));
            Map<Integer, HiddenOffsets> partitions = new HashMap<>();
            for (int i = 0; i < plans.size(); i++) {
                PartitionId partition = plans.get(i).id();
                if (hidden.get(i).ranges().size() > RANGES_MAX) {
                    throw new RecoveryException(
                            new Failure(
                                    "a long transaction is open at one of the two times, and its records lie among too many others",
                                    "topic="
                                            + topic.topic().name()
                                            + ", partition="
                                            + partition.partition()
                                            + ", rangesMax="
                                            + RANGES_MAX,
                                    "choose a time before or after it"));
                }
                partitions.put(
                        partition.partition(),
                        hidden.get(i).below(shared.getOrDefault(partition, Long.MAX_VALUE)));
            }
            stretches.add(new HiddenStretch(id, times, partitions));
        }
        return stretches;
    }

    /// A partition at one of the ticks.
    ///
    /// @param plan null when it did not exist yet
    /// @param undecided the first offset of each open transaction that is not committed, by
    ///   producer
    private record Edge(@Nullable PartitionPlan plan, Map<Long, Long> undecided) {
        static Edge of(@Nullable TopicSource topic, PartitionId id) {
            if (topic == null || id.partition() >= topic.topic().partitions().size()) {
                return new Edge(null, Map.of());
            }
            PartitionPlan plan = topic.topic().partitions().get(id.partition());
            Map<Long, Long> undecided = new HashMap<>();
            plan.state()
                    .producers()
                    .forEach(producer ->
                            producer.openTxnFirstOffset()
                                    .ifPresent(
                                            first -> undecided.put(producer.producerId(), first)));
            undecided.keySet().removeAll(topic.committed().getOrDefault(id, Set.of()));
            return new Edge(plan, undecided);
        }

        long endOffset() {
            return plan == null ? 0 : plan.endOffset();
        }

        /// The offsets of these open transactions from `fromOffset` on.
        HiddenOffsets offsetsOf(ObjectStore store, Map<Long, Long> transactions, long fromOffset)
                throws ObjectStoreException {
            if (plan == null || transactions.isEmpty()) {
                return HiddenOffsets.NONE;
            }
            TreeMap<Long, Long> ranges = new TreeMap<>();
            new PartitionContent(store, plan)
                    .read(
                            Math.max(fromOffset, Collections.min(transactions.values())),
                            batch -> {
                                if (batch.isTransactional()
                                        && batch.baseOffset()
                                                >= transactions.getOrDefault(
                                                        batch.producerId(), Long.MAX_VALUE)) {
                                    boolean follows =
                                            !ranges.isEmpty()
                                                    && ranges.lastEntry().getValue()
                                                            == batch.baseOffset();
                                    ranges.put(
                                            follows ? ranges.lastKey() : batch.baseOffset(),
                                            batch.endOffset());
                                }
                                // The caller refuses so many.
                                return ranges.size() <= 2 * RANGES_MAX;
                            });
            return new HiddenOffsets(ranges);
        }
    }

    private static HiddenOffsets between(ObjectStore store, Edge first, Edge last)
            throws ObjectStoreException {
        TreeMap<Long, Long> ranges = new TreeMap<>();
        long position = first.endOffset();
        for (Map.Entry<Long, Long> kept :
                last.offsetsOf(store, last.undecided(), position).ranges().entrySet()) {
            ranges.put(position, kept.getKey());
            position = kept.getValue();
        }
        ranges.put(position, last.endOffset());
        Map<Long, Long> decided = new HashMap<>(first.undecided());
        decided.entrySet().removeAll(last.undecided().entrySet());
        return new HiddenOffsets(ranges).with(first.offsetsOf(store, decided, 0));
    }
}
