// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.history;

import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.checkpoint.CheckpointStore;
import io.varve.manifest.checkpoint.ShardCheckpoint;
import io.varve.manifest.pack.ControlFact;
import io.varve.manifest.pack.PackFacts;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.state.PartitionState;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.recovery.snapshot.ShardIndexes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;

/// Finds where log starts have moved in one data shard. Compares its checkpoints, and reads the
/// indexes of journals only where the exact time matters: ordinary retention moves some start
/// between any two checkpoints.
///
/// Owner: the caller's thread.
final class ShardMoves {
    /// Stretches between two checkpoints of which the journals are read, the newest first.
    static final int EXACT_MAX = 64;

    private static final int CHECKPOINTS_AT_ONCE = 8;

    private final ObjectStore store;
    private final ShardId shard;
    private final Timeline.Query query;
    private final MetadataEvents metadata;
    private final MoveCauses causes;

    /// What counts of a checkpoint.
    ///
    /// @param starts, closed of the partitions that are asked for
    private record State(
            long index,
            long timeMs,
            Map<PartitionId, PartitionState> starts,
            Set<PartitionId> closed) {}

    /// From one checkpoint to the next.
    ///
    /// @param hidesMoves whether the checkpoints may lack some, because a partition came or left
    private record Stretch(long index, long endIndex, List<StartMove> moves, boolean hidesMoves) {}

    ShardMoves(ObjectStore store, ShardId shard, Timeline.Query query, MetadataEvents metadata) {
        this.store = store;
        this.shard = shard;
        this.query = query;
        this.metadata = metadata;
        this.causes = new MoveCauses(store, metadata);
    }

    /// @param checkpoints the indexes of all that the shard has
    /// @param fromIndex where the span begins in the shard
    /// @return each move with its cause
    Map<StartMove, Event.Kind> read(NavigableSet<Long> checkpoints, long fromIndex)
            throws ObjectStoreException {
        List<Stretch> stretches = stretches(checkpoints, fromIndex);
        Map<StartMove, Event.Kind> moves =
                causes.of(stretches.stream().flatMap(stretch -> stretch.moves().stream()).toList());
        Set<List<Object>> ordinary = new HashSet<>();
        List<Stretch> notable = new ArrayList<>();
        for (Stretch stretch : stretches) {
            boolean news = stretch.hidesMoves();
            for (StartMove move : stretch.moves()) {
                Uuid topicId = move.partition().topicId();
                long changedMs = metadata.retentionChangedMs(topicId, move.untilMs());
                news |=
                        moves.get(move) == Event.Kind.RECORDS_DELETED
                                || (changedMs > 0 && ordinary.add(List.of(topicId, changedMs)));
            }
            if (news || (stretch.index() <= fromIndex && !stretch.moves().isEmpty())) {
                notable.add(stretch);
            }
        }
        ShardIndexes journals = new ShardIndexes(store, shard);
        List<StartMove> exact = new ArrayList<>();
        for (Stretch stretch : notable.reversed().stream().limit(EXACT_MAX).toList()) {
            Optional<List<StartMove>> found = exact(journals, stretch);
            if (found.isPresent()) {
                stretch.moves().forEach(moves::remove);
                exact.addAll(found.get());
            }
        }
        exact.removeIf(move -> move.index() < fromIndex);
        moves.putAll(causes.of(exact));
        return moves;
    }

    /// The last one has no end, unless the query's is reached before.
    private List<Stretch> stretches(NavigableSet<Long> checkpoints, long fromIndex)
            throws ObjectStoreException {
        Long first = checkpoints.floor(fromIndex);
        State before = first == null ? new State(0, 0, Map.of(), Set.of()) : state(first);
        List<Stretch> stretches = new ArrayList<>();
        for (List<Long> some :
                checkpoints.tailSet(before.index(), false).stream()
                        .gather(Gatherers.windowFixed(CHECKPOINTS_AT_ONCE))
                        .toList()) {
            for (State after : ParallelReads.map(some, this::state)) {
                stretches.add(between(before, after));
                if (Instant.ofEpochMilli(after.timeMs()).isAfter(query.until())) {
                    return stretches;
                }
                before = after;
            }
        }
        stretches.add(new Stretch(before.index(), Long.MAX_VALUE, List.of(), true));
        return stretches;
    }

    private State state(long index) throws ObjectStoreException {
        ShardCheckpoint checkpoint = CheckpointStore.read(store, shard, index);
        return new State(
                index,
                checkpoint.lastFrameTimeMs(),
                checkpoint.partitions().stream()
                        .filter(state -> isAsked(state.topicName()))
                        .collect(Collectors.toMap(PartitionState::id, state -> state)),
                checkpoint.closed().stream()
                        .filter(gone -> isAsked(gone.topicName()))
                        .map(ShardCheckpoint.ClosedPartition::id)
                        .collect(Collectors.toSet()));
    }

    private boolean isAsked(String topicName) {
        return !Topic.isInternal(topicName) && query.covers(topicName);
    }

    private Stretch between(State before, State after) {
        List<StartMove> moves = new ArrayList<>();
        boolean unknown = !before.closed().containsAll(after.closed());
        for (PartitionState now : after.starts().values()) {
            PartitionState then = before.starts().get(now.id());
            if (then == null) {
                unknown |= now.logStart() > 0;
            } else if (now.logStart() < then.logStart()) {
                unknown = true;
            } else if (now.logStart() > then.logStart()) {
                moves.add(
                        new StartMove(
                                shard,
                                now.id(),
                                now.topicName(),
                                then.logStart(),
                                now.logStart(),
                                now.highWatermark(),
                                before.index(),
                                before.timeMs(),
                                after.timeMs(),
                                false));
            }
        }
        return new Stretch(before.index(), after.index(), moves, unknown);
    }

    /// @return empty when some of its journals are gone
    private Optional<List<StartMove>> exact(ShardIndexes journals, Stretch stretch)
            throws ObjectStoreException {
        Map<PartitionId, Long> starts = new HashMap<>();
        CheckpointStore.newestUsable(store, shard, stretch.index())
                .checkpoint()
                .ifPresent(checkpoint ->
                        checkpoint
                                .partitions()
                                .forEach(state -> starts.put(state.id(), state.logStart())));
        List<StartMove> moves = new ArrayList<>();
        boolean whole =
                journals.forEach(
                        stretch.index(),
                        stretch.endIndex(),
                        index ->
                                index.sections().stream()
                                        .filter(section -> isAsked(section.topicName()))
                                        .forEach(section ->
                                                take(index.facts(), section, starts, moves)));
        return whole ? Optional.of(moves) : Optional.empty();
    }

    private void take(
            PackFacts journal,
            PackSection section,
            Map<PartitionId, Long> starts,
            List<StartMove> moves) {
        PartitionId id = section.partition();
        for (ControlFact fact : section.facts()) {
            switch (fact) {
                case ControlFact.Opened opened -> starts.put(id, opened.startOffset());
                case ControlFact.Adopted adopted -> starts.put(id, adopted.logStart());
                case ControlFact.PutBack back -> starts.put(id, back.logStart());
                case ControlFact.LogStartMoved(long to) -> {
                    long from = Objects.requireNonNullElse(starts.put(id, to), 0L);
                    moves.add(
                            new StartMove(
                                    shard,
                                    id,
                                    section.topicName(),
                                    from,
                                    to,
                                    section.endOffset(),
                                    journal.firstIndex(),
                                    journal.createdAtMs(),
                                    journal.createdAtMs(),
                                    true));
                }
                case ControlFact.TopicChanged _, ControlFact.Closed _ -> {}
            }
        }
    }
}
