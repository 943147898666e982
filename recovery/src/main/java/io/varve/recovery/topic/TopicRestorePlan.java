// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.topic;

import io.varve.manifest.CorruptObjectException;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.content.TopicPlan;
import io.varve.recovery.restore.RecoveryOptions;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.snapshot.BucketSnapshot;
import io.varve.recovery.snapshot.Moment;
import io.varve.recovery.snapshot.RestoreMoments;
import io.varve.recovery.topic.TopicRequest.Naming;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// What a restore of topics would do: all of them from one snapshot. Making it writes nothing.
/// Immutable.
///
/// @param cut the time of the earlier tick; empty for the newest state
/// @param epochMax the highest leader epoch that clients of these names may know
/// @param notes what the operator should know
public record TopicRestorePlan(
        TopicRequest request,
        Optional<Instant> cut,
        List<Item> items,
        long epochMax,
        List<String> notes) {

    /// Elections that the bucket has not heard of yet.
    private static final int EPOCH_MARGIN = 64;

    /// One topic.
    ///
    /// @param name that it gets
    /// @param replaces the topic that is deleted for it
    /// @param offsetsLeftOut, offsetsLeftOutMax by how much it is shorter than the topic that has
    ///   its name now: in all, and in one partition
    /// @param present how the topic with its name differs now

    public record Item(
            TopicSource source,
            String name,
            Optional<Uuid> replaces,
            long offsetsLeftOut,
            long offsetsLeftOutMax,
            Present present,
            TopicReaders readers) {}

    /// The topic that has a restored one's name now; all 0 when there is none.
    ///
    /// @param offsets that it has
    /// @param regained offsets that only the restored topic has
    /// @param inNeither offsets that were written after the restored end, and are deleted already
    public record Present(long offsets, long regained, long inNeither) {
        static Present of(List<PartitionPlan> now, List<PartitionPlan> restored) {
            long offsets = 0;
            long regained = 0;
            long inNeither = 0;
            for (PartitionPlan each : now) {
                int number = each.id().partition();
                long start = number < restored.size() ? restored.get(number).logStart() : 0;
                long end = number < restored.size() ? restored.get(number).endOffset() : 0;
                offsets += each.endOffset() - each.logStart();
                regained += Math.max(0, Math.min(each.logStart(), end) - start);
                inNeither += Math.max(0, each.logStart() - end);
            }
            return new Present(offsets, regained, inNeither);
        }
    }

    public TopicRestorePlan {
        items = List.copyOf(items);
        notes = List.copyOf(notes);
    }

    /// Within one bucket.
    ///
    /// @throws RecoveryException the bucket has not what is asked for: the message tells what it
    ///   has
    public static TopicRestorePlan of(ObjectStore store, TopicRequest request)
            throws ObjectStoreException, RecoveryException {
        return of(store, Optional.empty(), request);
    }

    /// @param target the bucket of the running cluster
    public static TopicRestorePlan across(
            ObjectStore source, ObjectStore target, TopicRequest request)
            throws ObjectStoreException, RecoveryException {
        return of(source, Optional.of(target), request);
    }

    private static TopicRestorePlan of(
            ObjectStore store, Optional<ObjectStore> other, TopicRequest request)
            throws ObjectStoreException, RecoveryException {
        try {
            BucketSnapshot then = BucketSnapshot.forTopics(store, momentOf(store, request));
            List<TopicSource> sources = TopicPlanner.plan(then, request);
            boolean past = request.moment() instanceof Moment.Past;
            boolean nameMatters =
                    request.naming().inPlace()
                            || (other.isEmpty()
                                    && (request.choice().deletedOnly()
                                            || request.naming().equals(Naming.OWN)));
            Optional<BucketSnapshot> now = Optional.empty();
            if (nameMatters) {
                now =
                        Optional.of(
                                past || other.isPresent()
                                        ? BucketSnapshot.at(other.orElse(store), Moment.NEWEST_TICK)
                                        : then);
            }
            Map<String, TopicPlan> present = new HashMap<>();
            now.ifPresent(snapshot ->
                    snapshot.topics().forEach(topic -> present.put(topic.name(), topic)));
            if (request.choice().deletedOnly()) {
                sources = deletedNow(sources, present, request);
            }
            requireOwnNames(sources, request);
            List<String> notes = new ArrayList<>(notes(sources));
            notes.addAll(TopicPlanner.mountsLeftOut(then, request.choice().names()));
            if (request.naming().inPlace()) {
                if (past && other.isEmpty()) {
                    notes.add(
                            "to put deleted records back and keep the later ones, add --keep-later");
                }
                notes.add(RecoveryPlan.READERS_WITHOUT_GROUP);
                notes.add(
                        "a replaced topic has a new id, which franz-go does not take: restart the applications that use it");
            }
            List<Item> items = new ArrayList<>();
            Map<Uuid, TopicReaders> readers =
                    TopicReaders.of(store, then, now, sources, request, notes);
            for (TopicSource source : sources) {
                TopicPlan there = present.get(request.naming().of(source.topic().name()));
                if (there != null
                        && request.naming().inPlace()
                        && !past
                        && other.isEmpty()
                        && there.id().equals(source.topic().id())) {
                    throw new RecoveryException(
                            new Failure(
                                    "the topic would replace itself",
                                    "topic=" + there.name(),
                                    "give --at or --point, or NAME.ID of a deleted topic: "
                                            + source.namesakes().stream()
                                                    .map(TopicSource.Namesake::text)
                                                    .toList()));
                }
                items.add(
                        item(
                                source,
                                request.naming(),
                                there,
                                readers.getOrDefault(source.topic().id(), TopicReaders.NONE)));
            }
            return new TopicRestorePlan(
                    request,
                    past ? then.restoredUntil() : Optional.empty(),
                    items,
                    now.map(snapshot -> snapshot.epochMax() + EPOCH_MARGIN).orElse(0L),
                    notes);
        } catch (CorruptObjectException e) {
            throw RecoveryException.damaged(e);
        }
    }

    private static List<TopicSource> deletedNow(
            List<TopicSource> sources, Map<String, TopicPlan> present, TopicRequest request)
            throws RecoveryException {
        List<TopicSource> deleted = new ArrayList<>();
        for (TopicSource source : sources) {
            TopicPlan there = present.get(source.topic().name());
            if (there == null || !there.id().equals(source.topic().id())) {
                deleted.add(source);
            } else if (request.choice().names().contains(there.name())
                    || request.choice().names().contains(source.fullName())) {
                throw TopicPlanner.notDeleted(there.name());
            }
        }
        if (deleted.isEmpty()) {
            throw TopicPlanner.notDeleted(sources.getFirst().topic().name());
        }
        return deleted;
    }

    private static void requireOwnNames(List<TopicSource> sources, TopicRequest request)
            throws RecoveryException {
        Map<String, TopicSource> names = new HashMap<>();
        for (TopicSource source : sources) {
            String name = request.naming().of(source.topic().name());
            TopicSource first = names.put(name, source);
            if (first != null) {
                throw new RecoveryException(
                        new Failure(
                                "two topics would get one name",
                                "name="
                                        + name
                                        + ", topics="
                                        + List.of(first.fullName(), source.fullName()),
                                "in --as, " + Naming.TOPIC + " stands for each topic's own name"));
            }
        }
    }

    private static List<String> notes(List<TopicSource> sources) {
        List<String> notes = new ArrayList<>();
        for (TopicSource source : sources) {
            if (!source.namesakes().isEmpty()) {
                notes.add(
                        "taking "
                                + source.fullName()
                                + (source.deleted() ? "; other " : ", which is alive; ")
                                + "deleted topics of this name: "
                                + String.join(
                                        ", ",
                                        source.namesakes().stream()
                                                .map(TopicSource.Namesake::text)
                                                .toList()));
            }
        }
        if (sources.size() > 1 && sources.stream().anyMatch(TopicSource::deleted)) {
            notes.add(
                    "each deleted topic ends at its own deletion, so a transaction over several of these topics may be torn; --at takes all at one cut");
        }
        return notes;
    }

    private static Item item(
            TopicSource source, Naming naming, @Nullable TopicPlan there, TopicReaders readers) {
        List<PartitionPlan> partitions = source.topic().partitions();
        LongSummaryStatistics leftOut = new LongSummaryStatistics();
        leftOut.accept(0);

        for (PartitionPlan now : there == null ? List.<PartitionPlan>of() : there.partitions()) {
            int number = now.id().partition();

            leftOut.accept(
                    Math.max(
                            0,
                            now.endOffset()
                                    - (number < partitions.size()
                                            ? partitions.get(number).endOffset()
                                            : 0)));
        }
        return new Item(
                source,
                naming.of(source.topic().name()),
                Optional.ofNullable(there).filter(_ -> naming.inPlace()).map(TopicPlan::id),
                leftOut.getSum(),
                leftOut.getMax(),
                Present.of(there == null ? List.of() : there.partitions(), partitions),
                readers);
    }

    public List<TopicSource> sources() {
        return items.stream().map(Item::source).toList();
    }

    public long offsetsLeftOut() {
        return items.stream().mapToLong(Item::offsetsLeftOut).sum();
    }

    /// A gap with which no offset of the present topics is used again; 0 when none would be.
    public long recommendedOffsetGap() {
        long ahead = items.stream().mapToLong(Item::offsetsLeftOutMax).max().orElse(0);
        long gap = ahead == 0 ? 0 : 1_000;
        while (gap < 2 * ahead) {
            gap *= 10;
        }
        return Math.min(gap, RecoveryOptions.OFFSET_GAP_MAX);
    }

    /// @param id of the new topic
    public TopicTarget target(Item item, Uuid id) {
        return new TopicTarget(item.name(), id, epochMax, request.offsetGap());
    }

    /// A running cluster goes on after every time, so only an earlier generation has an end.
    private static Moment momentOf(ObjectStore store, TopicRequest request)
            throws ObjectStoreException, RecoveryException {
        if (!(request.moment() instanceof Moment.Past past)) {
            return request.moment();
        }
        return RestoreMoments.find(store, past) instanceof Moment.Place place ? place : past;
    }
}
