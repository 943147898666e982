// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.undo;

import io.varve.manifest.PartitionId;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.history.LaterRestores;
import io.varve.recovery.snapshot.BucketSnapshot;
import io.varve.recovery.snapshot.Lineage;
import io.varve.recovery.snapshot.Moment;
import io.varve.recovery.snapshot.TickFinder;
import io.varve.recovery.topic.TopicSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/// All records that some partitions had at a tick or got after it, as if none had been deleted or
/// compacted since. It reads the journals after the tick only as far as it must. Owner: the
/// caller's thread.
final class TopicHistory {
    private static final Duration FIRST_STEP = Duration.ofSeconds(15);
    private static final int STEP_FACTOR = 4;

    private final ObjectStore store;
    private final TickFinder ticks;
    private final Map<PartitionId, Long> wantedEnds;
    private final Set<Uuid> topics;
    private final Map<PartitionId, List<Piece>> pieces = new HashMap<>();
    private final Map<Uuid, TopicSource> atStart = new HashMap<>();

    /// A partition as one snapshot has it.
    ///
    /// @param endOffset below it, all transactions have ended and no restore has replaced a record
    /// @param committed the producers whose open transactions were committed
    record Piece(PartitionPlan plan, long endOffset, Set<Long> committed) {}

    private TopicHistory(ObjectStore store, Map<PartitionId, Long> wantedEnds) {
        this.store = store;
        this.ticks = new TickFinder(store);
        this.wantedEnds = wantedEnds;
        this.topics =
                wantedEnds.keySet().stream().map(PartitionId::topicId).collect(Collectors.toSet());
    }

    /// @param wantedEnds up to where each partition is needed; `Long.MAX_VALUE` for the newest tick
    static TopicHistory since(
            ObjectStore store, Moment.Exact tick, Map<PartitionId, Long> wantedEnds)
            throws ObjectStoreException, RecoveryException {
        TopicHistory history = new TopicHistory(store, wantedEnds);
        int running = Lineage.read(store).source();
        history.readGeneration(
                tick, LaterRestores.sharedEnds(store, tick.generation(), running), true);
        if (tick.generation() != running && !history.reaches(history.ends(), Map.of())) {
            Optional<Moment.Exact> first = history.ticks.takenFrom(running, 0);
            if (first.isPresent()) {
                history.readGeneration(first.get(), Map.of(), false);
            }
        }
        return history;
    }

    /// Oldest first. They may overlap, and after a move or a restore they may leave a hole.
    List<Piece> of(PartitionId id) {
        return pieces.getOrDefault(id, List.of());
    }

    /// A topic at the tick; empty when it was created later.
    Optional<TopicSource> atStart(Uuid topicId) {
        return Optional.ofNullable(atStart.get(topicId));
    }

    private void readGeneration(Moment.Exact first, Map<PartitionId, Long> shared, boolean isStart)
            throws ObjectStoreException, RecoveryException {
        BucketSnapshot snapshot = BucketSnapshot.forTopics(store, first);
        Map<Uuid, TopicSource> sources = take(snapshot, shared);
        if (isStart) {
            atStart.putAll(sources);
        }
        Moment.Exact last = ticks.lastOf(first.generation());
        if (!reaches(ends(), shared) && !last.equals(first)) {
            long fromMs = snapshot.tick().orElseThrow().timeMs();
            var _ = take(snapshot.extendedTo(farEnough(fromMs, last, shared)), shared);
        }
    }

    private Moment.Exact farEnough(long fromMs, Moment.Exact last, Map<PartitionId, Long> shared)
            throws ObjectStoreException, RecoveryException {
        if (shared.isEmpty() && wantedEnds.containsValue(Long.MAX_VALUE)) {
            return last;
        }
        for (long stepMs = FIRST_STEP.toMillis(); ; stepMs *= STEP_FACTOR) {
            Moment.Exact tick = ticks.takenFrom(last.generation(), fromMs + stepMs).orElse(last);
            if (tick.metadataEnd() >= last.metadataEnd()) {
                return last;
            }
            Map<PartitionId, Long> ends = new HashMap<>();
            PastTopics.partitions(BucketSnapshot.outline(store, tick), topics)
                    .forEach((id, plan) -> ends.put(id, plan.firstOpenOffset()));
            if (reaches(ends, shared)) {
                return tick;
            }
        }
    }

    private Map<Uuid, TopicSource> take(BucketSnapshot snapshot, Map<PartitionId, Long> shared)
            throws ObjectStoreException, RecoveryException {
        Map<Uuid, TopicSource> sources = PastTopics.in(snapshot, topics);
        for (TopicSource source : sources.values()) {
            for (PartitionPlan plan : source.topic().partitions()) {
                pieces.computeIfAbsent(plan.id(), _ -> new ArrayList<>())
                        .add(
                                new Piece(
                                        plan,
                                        Math.min(
                                                plan.stableEnd(),
                                                shared.getOrDefault(plan.id(), Long.MAX_VALUE)),
                                        source.committed().getOrDefault(plan.id(), Set.of())));
            }
        }
        return sources;
    }

    private Map<PartitionId, Long> ends() {
        Map<PartitionId, Long> ends = new HashMap<>();
        pieces.forEach((id, own) -> ends.put(id, own.getLast().endOffset()));
        return ends;
    }

    private boolean reaches(Map<PartitionId, Long> ends, Map<PartitionId, Long> shared) {
        return wantedEnds.entrySet().stream()
                .allMatch(wanted ->
                        ends.getOrDefault(wanted.getKey(), 0L)
                                >= Math.min(
                                        wanted.getValue(),
                                        shared.getOrDefault(wanted.getKey(), Long.MAX_VALUE)));
    }
}
