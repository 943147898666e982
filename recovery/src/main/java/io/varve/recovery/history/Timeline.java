// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.history;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.generation.GenerationClaim;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.metadata.RestoreWindow;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.point.PointSummary;
import io.varve.recovery.snapshot.BucketSnapshot;
import io.varve.recovery.snapshot.Lineage;
import io.varve.recovery.snapshot.Moment;
import io.varve.recovery.snapshot.RestorableTimes;
import io.varve.recovery.snapshot.StoreWitness;
import io.varve.recovery.snapshot.TickFinder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/// What can be restored from a bucket, and what happened when. Reading it writes nothing; the
/// cluster may be running. Immutable.
///
/// @param times empty when the bucket has no tick
/// @param ownWindows topics whose window is not the cluster's
/// @param deleted topics that can still be undeleted
/// @param events oldest first
/// @param eventsLeftOut older ones that did not fit into memory
/// @param notes in which way the events are incomplete
public record Timeline(
        Optional<RestorableTimes> times,
        List<Generation> generations,
        List<NamedTopic> ownWindows,
        List<PointSummary> points,
        List<DeletedTopic> deleted,
        List<Event> events,
        long eventsLeftOut,
        List<String> notes) {
    /// Partitions of `__consumer_offsets` that are read at once.
    private static final int OFFSETS_AT_ONCE = 8;

    /// Which events are wanted.
    ///
    /// @param topics empty: all. Events of the whole cluster come anyway
    public record Query(Instant since, Instant until, Set<String> topics) {
        public static final Query ALL = new Query(Instant.EPOCH, Instant.MAX, Set.of());

        boolean covers(String topic) {
            return topics.isEmpty() || topics.contains(topic);
        }
    }

    /// One life of the cluster.
    ///
    /// @param began null when its claim is lost
    /// @param from the generation that it was restored from; 0 for the first
    /// @param wentBack whether to an earlier tick of that one
    public record Generation(int number, @Nullable Instant began, int from, boolean wentBack) {}

    public record NamedTopic(String name, Uuid id) {}

    /// @param deletedAt null when its shards have not closed it yet
    public record DeletedTopic(String name, Uuid id, @Nullable Instant deletedAt) {}

    /// @throws RecoveryException the bucket holds no cluster
    public static Timeline read(ObjectStore store, Query asked)
            throws ObjectStoreException, RecoveryException {
        BucketSnapshot newest = BucketSnapshot.outline(store, Moment.NEWEST_TICK);
        RestorableTimes times = RestorableTimes.of(store).orElse(null);
        List<Generation> generations = generations(store, newest.lineage());
        Events events =
                new Events(
                        times == null
                                ? asked
                                : new Query(
                                        Collections.max(List.of(asked.since(), times.from())),
                                        asked.until(),
                                        asked.topics()));
        TickTimes ticks = new TickTimes();
        for (int i = 0; i < generations.size() && times != null; i++) {
            Generation generation = generations.get(i);
            Instant ended = i + 1 < generations.size() ? generations.get(i + 1).began() : null;
            if (generation.from() > 0 && generation.began() != null) {
                events.add(
                        Event.at(
                                generation.began().toEpochMilli(),
                                Event.Kind.CLUSTER_RESTORED,
                                null,
                                null,
                                new Part.Words(
                                        "generation "
                                                + generation.number()
                                                + " begins from "
                                                + (generation.wentBack()
                                                        ? "an earlier moment"
                                                        : "the end")
                                                + " of generation "
                                                + generation.from())));
            }
            if ((ended == null || !ended.isBefore(events.query().since()))
                    && (generation.began() == null || !generation.began().isAfter(asked.until()))) {
                readEvents(store, generation.number(), newest, times, events, ticks);
            }
        }
        List<DeletedTopic> deleted =
                deleted(store, newest, asked, times == null ? Instant.MAX : times.from());
        return new Timeline(
                Optional.ofNullable(times),
                generations,
                times == null ? List.of() : ownWindows(newest, times, deleted, asked),
                PointSummary.readAll(store).points(),
                deleted,
                ticks.avoidedBy(events.sorted()),
                events.dropped(),
                events.notes());
    }

    /// Only the topics that can still be undeleted, the one deleted last at the end.
    ///
    /// @throws RecoveryException the bucket holds no cluster
    public static List<DeletedTopic> readDeleted(ObjectStore store)
            throws ObjectStoreException, RecoveryException {
        return deleted(
                store,
                BucketSnapshot.outline(store, Moment.NEWEST_TICK),
                Query.ALL,
                RestorableTimes.of(store).map(RestorableTimes::from).orElse(Instant.MAX));
    }

    private static List<Generation> generations(ObjectStore store, Lineage lineage)
            throws ObjectStoreException {
        List<Generation> lived = new ArrayList<>();
        for (int number : lineage.generations()) {
            Optional<GenerationClaim> claim = claim(store, number);
            if (number == 1) {
                lived.add(
                        new Generation(
                                1,
                                claim.map(first -> Instant.ofEpochMilli(first.claimedAtMs()))
                                        .orElse(null),
                                0,
                                false));
            } else {
                ClusterFiles.cut(store, number)
                        .filter(cut -> cut.withdrawn() == null)
                        .ifPresent(cut ->
                                lived.add(
                                        new Generation(
                                                number,
                                                Instant.ofEpochMilli(cut.createdAtMs()),
                                                cut.fromGeneration(),
                                                claim.flatMap(Moment.Exact::of).isPresent())));
            }
        }
        return lived;
    }

    private static Optional<GenerationClaim> claim(ObjectStore store, int generation)
            throws ObjectStoreException {
        try {
            return ClusterFiles.claim(store, generation);
        } catch (CorruptObjectException _) {
            return Optional.empty(); // a restore does without
        }
    }

    /// Damage leaves a note: the rest of the list is needed all the more.
    private static void readEvents(
            ObjectStore store,
            int generation,
            BucketSnapshot newest,
            RestorableTimes times,
            Events events,
            TickTimes ticks)
            throws ObjectStoreException {
        try {
            TickFinder finder = new TickFinder(store);
            Optional<Moment.Exact> first = finder.firstOf(generation, events.query().since());
            if (first.isEmpty()) {
                return;
            }
            Span span =
                    new Span(
                            BucketSnapshot.outline(store, first.get()),
                            generation == newest.lineage().source()
                                    ? newest
                                    : BucketSnapshot.outline(store, finder.lastOf(generation)));
            MetadataEvents metadata = new MetadataEvents(span, events, times.ranUntil());
            AtomicLong lastMs = new AtomicLong();
            // To the end: a tick's record comes later than its time.
            span.readMetadata(
                    store,
                    (offset, timeMs, records) -> {
                        ticks.take(records);
                        long beforeMs = lastMs.getAndSet(timeMs);
                        if (beforeMs - timeMs > StoreWitness.SKEW_MAX.toMillis()) {
                            events.note(
                                    "the controller's clock went back from "
                                            + Instant.ofEpochMilli(beforeMs)
                                            + " to "
                                            + Instant.ofEpochMilli(timeMs)
                                            + ", so the times of events around it may be wrong; go back to one by its cut, not by its time");
                        }
                        if (!Instant.ofEpochMilli(timeMs).isAfter(events.query().until())) {
                            metadata.take(new Moment.Before(generation, offset), timeMs, records);
                        }
                    });
            new CutEvents(store, span, metadata, events).read();
            ParallelReads.map(
                    OFFSETS_AT_ONCE,
                    span.offsetPartitions(),
                    partition -> {
                        GroupEvents.read(store, span, partition, events);
                        return true;
                    });
        } catch (RecoveryException | CorruptObjectException | ObjectStoreException.NotFound e) {
            events.note("events of generation " + generation + " are missing: " + e.getMessage());
        }
    }

    private static List<NamedTopic> ownWindows(
            BucketSnapshot newest, RestorableTimes times, List<DeletedTopic> deleted, Query asked) {
        RestoreWindow windows = times.windows();
        long nowMs = times.ranUntil().toEpochMilli();
        return Stream.concat(
                        newest.topics().stream()
                                .map(topic -> new NamedTopic(topic.name(), topic.id())),
                        deleted.stream().map(topic -> new NamedTopic(topic.name(), topic.id())))
                .filter(topic -> asked.covers(topic.name()) && !Topic.isInternal(topic.name()))
                .filter(topic ->
                        windows.topicMs(topic.id(), nowMs) != windows.clusterMs(nowMs)
                                || !times.fromFor(topic.id()).equals(times.fromForCluster()))
                .toList();
    }

    /// Shards remember a deleted topic for longer than its objects stay. A young one may have
    /// journals only.
    private static List<DeletedTopic> deleted(
            ObjectStore store, BucketSnapshot newest, Query asked, Instant windowFrom)
            throws ObjectStoreException {
        Map<Uuid, DeletedTopic> deleted = new HashMap<>();
        newest.deleted()
                .forEach(plan ->
                        deleted.put(
                                plan.id().topicId(),
                                new DeletedTopic(plan.topicName(), plan.id().topicId(), null)));
        newest.shards().stream()
                .flatMap(shard -> shard.gone().stream())
                .filter(gone -> !gone.moved())
                .forEach(gone ->
                        deleted.put(
                                gone.id().topicId(),
                                new DeletedTopic(
                                        gone.topicName(),
                                        gone.id().topicId(),
                                        Instant.ofEpochMilli(gone.closedAtMs()))));
        newest.topics().forEach(topic -> deleted.remove(topic.id()));
        deleted.values().removeIf(topic -> !asked.covers(topic.name()));
        return ParallelReads.map(
                        deleted.values(),
                        topic ->
                                topic.deletedAt() != null
                                                && topic.deletedAt().isBefore(windowFrom)
                                                && store.list(
                                                                BucketKeys.topicPrefix(
                                                                        topic.name(), topic.id()),
                                                                "",
                                                                1)
                                                        .isEmpty()
                                        ? Optional.<DeletedTopic>empty()
                                        : Optional.of(topic))
                .stream()
                .flatMap(Optional::stream)
                .sorted(
                        Comparator.comparing(
                                DeletedTopic::deletedAt,
                                Comparator.nullsLast(Comparator.naturalOrder())))
                .toList();
    }
}
