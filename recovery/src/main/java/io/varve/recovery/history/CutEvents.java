// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.history;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.metadata.Tick;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.snapshot.Moment;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Makes events of the moved log starts of a span: one for each DeleteRecords of a topic, and one
/// for all that retention has done under the same settings. Owner: the caller's thread.
final class CutEvents {
    private final ObjectStore store;
    private final Span span;
    private final MetadataEvents metadata;
    private final Events events;
    private final Map<Key, Joined> joined = new HashMap<>();

    /// Moves with the same key are one event.
    ///
    /// @param topicName empty for the ordinary retention of all topics
    /// @param timeMs of the moves, or of the change of settings that they follow
    private record Key(Event.Kind kind, String topicName, long timeMs) {}

    private static final class Joined {
        private final Set<String> topics = new HashSet<>();
        private final Set<PartitionId> partitions = new HashSet<>();

        /// Of each shard, the index in front of the first move.
        private final Map<ShardId, Long> indexes = new HashMap<>();

        private long firstMs = Long.MAX_VALUE;
        private long lastMs;
        private long offsets;
        private boolean rough;

        /// When the first tick with one of the moves was complete.
        private long tickMs = Long.MAX_VALUE;

        /// The offset of that tick's record in the metadata.
        private long tickOffset = Long.MAX_VALUE;

        void add(StartMove move) {
            topics.add(move.topicName());
            partitions.add(move.partition());
            indexes.merge(move.shard(), move.index(), Math::min);
            rough = move.timeMs() < firstMs ? !move.exact() : rough;
            firstMs = Math.min(firstMs, move.timeMs());
            lastMs = Math.max(lastMs, move.untilMs());
            offsets += move.to() - move.from();
        }

        void add(Joined other) {
            partitions.addAll(other.partitions);
            rough |= other.rough;
            tickOffset = Math.min(tickOffset, other.tickOffset);
            firstMs = Math.min(firstMs, other.firstMs);
            lastMs = Math.max(lastMs, other.lastMs);
            offsets += other.offsets;
        }
    }

    CutEvents(ObjectStore store, Span span, MetadataEvents metadata, Events events) {
        this.store = store;
        this.span = span;
        this.metadata = metadata;
        this.events = events;
    }

    void read() throws ObjectStoreException {
        for (Map.Entry<ShardId, NavigableSet<Long>> shard : checkpoints().entrySet()) {
            long fromIndex =
                    span.first()
                            .tick()
                            .map(tick -> tick.endOf(shard.getKey()).orElse(0))
                            .orElse(0L);
            try {
                new ShardMoves(store, shard.getKey(), events.query(), metadata)
                        .read(shard.getValue(), fromIndex)
                        .forEach(this::join);
            } catch (ObjectStoreException.NotFound | CorruptObjectException e) {
                events.note(
                        "records that were removed in shard "
                                + shard.getKey()
                                + " are not listed: "
                                + e.getMessage());
            }
        }
        if (!joined.isEmpty()) {
            findTicks();
        }
        // One request moves starts in several shards, whose journals have times of their own.
        Map<Key, Joined> byTick = new HashMap<>();
        joined.forEach((key, moves) -> {
            boolean ticked =
                    key.kind() == Event.Kind.RECORDS_DELETED && moves.tickMs < Long.MAX_VALUE;
            Joined before =
                    byTick.putIfAbsent(
                            ticked ? new Key(key.kind(), key.topicName(), moves.tickMs) : key,
                            moves);
            if (before != null) {
                before.add(moves);
            }
        });
        byTick.forEach((key, moves) -> events.add(event(key, moves)));
    }

    /// The data shards of the generation, with the indexes of their checkpoints.
    private Map<ShardId, NavigableSet<Long>> checkpoints() throws ObjectStoreException {
        Map<ShardId, NavigableSet<Long>> shards = new TreeMap<>();
        String prefix = BucketKeys.shardsPrefix(span.generation());
        WholeObjects.walk(
                store,
                prefix,
                prefix + ShardId.METADATA_SHARD + "-~",
                object -> {
                    switch (BucketKeys.parse(object.key())) {
                        case ObjectName.Checkpoint name ->
                                shards.computeIfAbsent(name.shard(), _ -> new TreeSet<>())
                                        .add(name.index());
                        case ObjectName.Journal name ->
                                shards.computeIfAbsent(name.shard(), _ -> new TreeSet<>());
                        default -> {
                            // says nothing new
                        }
                    }
                    return true;
                });
        return shards;
    }

    private void join(StartMove move, Event.Kind kind) {
        Timeline.Query query = events.query();
        if (Instant.ofEpochMilli(move.untilMs()).isBefore(query.since())
                || Instant.ofEpochMilli(move.timeMs()).isAfter(query.until())) {
            return;
        }
        long timeMs =
                kind == Event.Kind.RECORDS_DELETED
                        ? move.timeMs()
                        : metadata.retentionChangedMs(move.partition().topicId(), move.untilMs());
        joined.computeIfAbsent(
                        new Key(
                                kind,
                                timeMs == 0 && query.topics().isEmpty() ? "" : move.topicName(),
                                timeMs),
                        _ -> new Joined())
                .add(move);
    }

    /// Goes by Raft indexes, so that no difference between the brokers' clocks leads to a tick that
    /// has the move.
    private void findTicks() throws ObjectStoreException {
        Map<ShardId, NavigableMap<Long, List<Joined>>> waiting = new HashMap<>();
        joined.values()
                .forEach(moves ->
                        moves.indexes.forEach((shard, index) ->
                                waiting.computeIfAbsent(shard, _ -> new TreeMap<>())
                                        .computeIfAbsent(index, _ -> new ArrayList<>())
                                        .add(moves)));
        span.readMetadata(
                store,
                (offset, _, records) ->
                        TickTimes.ticksIn(records).forEach(tick -> pass(waiting, tick, offset)));
    }

    private static void pass(
            Map<ShardId, NavigableMap<Long, List<Joined>>> waiting, Tick tick, long offset) {
        tick.ends()
                .forEach((shard, end) -> {
                    Map<Long, List<Joined>> passed =
                            waiting.getOrDefault(shard, new TreeMap<>()).headMap(end);
                    passed.values().stream()
                            .flatMap(List::stream)
                            .forEach(moves -> {
                                moves.tickMs =
                                        Math.min(moves.tickMs, tick.timeMs() + tick.tookMs());
                                moves.tickOffset = Math.min(moves.tickOffset, offset);
                            });
                    passed.clear();
                });
    }

    private Event event(Key key, Joined moves) {
        List<Part> parts = new ArrayList<>();
        parts.add(new Part.Count(moves.offsets, "offset"));
        parts.add(new Part.Count(moves.partitions.size(), "partition"));
        if (moves.topics.size() > 1) {
            parts.add(new Part.Count(moves.topics.size(), "topic"));
        }
        parts.add(
                new Part.Words(
                        switch (key.kind()) {
                            case RECORDS_DELETED -> "by DeleteRecords";
                            case RECORDS_EXPIRED ->
                                    key.timeMs() == 0 ? "by retention" : "by the changed retention";
                            default -> "by retention or DeleteRecords";
                        }));
        if (moves.rough) {
            parts.add(new Part.Words("within minutes after this time"));
        }
        Instant first = Instant.ofEpochMilli(moves.firstMs);
        return new Event(
                first,
                key.kind(),
                moves.topics.size() == 1 ? moves.topics.iterator().next() : null,
                null,
                null,
                null,
                parts,
                1,
                Instant.ofEpochMilli(moves.lastMs),
                moves.offsets,
                Instant.ofEpochMilli(Math.min(moves.firstMs, moves.tickMs) - 1),
                span.last()
                        .metadataPartition()
                        .map(log ->
                                new Moment.Before(
                                        span.generation(),
                                        Math.min(moves.tickOffset, log.endOffset())))
                        .orElse(null));
    }
}
