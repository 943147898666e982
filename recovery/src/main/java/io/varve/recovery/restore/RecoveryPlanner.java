// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.restore;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.generation.Cut;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.metadata.MetadataRecords;
import io.varve.manifest.metadata.WindowChanges;
import io.varve.objectstore.BackgroundRead;
import io.varve.objectstore.CountingObjectStore;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.objectstore.versions.PastView;
import io.varve.recovery.Finding;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.content.TopicPlan;
import io.varve.recovery.snapshot.BucketSnapshot;
import io.varve.recovery.snapshot.BucketSurvey;
import io.varve.recovery.snapshot.Lineage;
import io.varve.recovery.snapshot.MissingVersions;
import io.varve.recovery.snapshot.Moment;
import io.varve.recovery.snapshot.PresentEnds;
import io.varve.recovery.snapshot.RestoreMoments;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Makes the plan of a restore from the bucket alone. Writes nothing. For a running cluster, it
/// says what a restore would bring now. Stateless.
public final class RecoveryPlanner {
    /// Leader epochs of a generation begin at a multiple of this.
    public static final int EPOCHS_PER_GENERATION = 65_536;

    private RecoveryPlanner() {}

    /// @throws RecoveryException the bucket holds no cluster
    /// @throws VersionTooNewException a later varve wrote something that is needed
    public static RecoveryPlan plan(ObjectStore store)
            throws ObjectStoreException, RecoveryException {
        return plan(store, 0);
    }

    /// @param offsetGap so many offsets behind each restored end stay unused
    public static RecoveryPlan plan(ObjectStore store, long offsetGap)
            throws ObjectStoreException, RecoveryException {
        return plan(store, offsetGap, false);
    }

    /// @param ignoreTicks each shard ends where its journals end, which may tear transactions
    public static RecoveryPlan plan(ObjectStore store, long offsetGap, boolean ignoreTicks)
            throws ObjectStoreException, RecoveryException {
        return plan(store, new Moment.Newest(ignoreTicks), offsetGap);
    }

    /// @throws RecoveryException also when the bucket does not have that moment
    public static RecoveryPlan plan(ObjectStore store, Moment moment, long offsetGap)
            throws ObjectStoreException, RecoveryException {
        CountingObjectStore counting = new CountingObjectStore(store); // closed by its owner
        return naming(() -> make(counting, BucketSurvey.read(counting), offsetGap, moment));
    }

    /// What a run with these options would do.
    public static RecoveryPlan plan(ObjectStore store, RecoveryOptions options)
            throws ObjectStoreException, RecoveryException {
        return plan(store, options.moment(), options.offsetGap());
    }

    /// @param survey the names that are in the bucket
    static RecoveryPlan plan(ObjectStore store, BucketSurvey survey, RecoveryOptions options)
            throws ObjectStoreException, RecoveryException {
        CountingObjectStore counting = new CountingObjectStore(store);
        return naming(() -> make(counting, survey, options.offsetGap(), options.moment()));
    }

    private interface Work<T> {
        T done() throws ObjectStoreException, RecoveryException;
    }

    /// Damage that leaves nothing to plan with, in words for the person who restores.
    private static <T> T naming(Work<T> work) throws ObjectStoreException, RecoveryException {
        try {
            return work.done();
        } catch (CorruptObjectException e) {
            throw RecoveryException.damaged(e);
        }
    }

    /// What the restore brought that `cut` decided.
    public static RecoveryPlan planOf(ObjectStore store, Cut cut)
            throws ObjectStoreException, RecoveryException {
        CountingObjectStore counting = new CountingObjectStore(store);
        return naming(() -> {
            BucketSurvey survey = BucketSurvey.read(counting, Lineage.before(counting, cut));
            Optional<Moment.Place> earlier =
                    survey.lineage().unfinished().flatMap(Moment.Place::of);
            if (earlier.isPresent()) {
                return make(counting, survey, 0, earlier.get());
            }
            RecoveryPlan atTick = make(counting, survey, 0, Moment.NEWEST_TICK);
            // The cut does not say whether the run ignored ticks, but its ends show it.
            return atTick.tick().isEmpty() || endsAsIn(atTick, cut)
                    ? atTick
                    : make(counting, survey, 0, Moment.END_OF_JOURNALS);
        });
    }

    private static boolean endsAsIn(RecoveryPlan plan, Cut cut) {
        Map<PartitionId, Long> ends = new HashMap<>();
        plan.shards()
                .forEach(shard ->
                        shard.openings()
                                .forEach(opening ->
                                        ends.put(opening.restored().id(), opening.markersEnd())));
        return cut.partitions().stream()
                .allMatch(row -> ends.getOrDefault(row.id(), row.endOffset()) == row.endOffset());
    }

    private static RecoveryPlan make(
            CountingObjectStore store, BucketSurvey survey, long offsetGap, Moment moment)
            throws ObjectStoreException, RecoveryException {
        return switch (moment) {
            case Moment.Newest newest ->
                    make(
                            store,
                            survey.lineage(),
                            BucketSnapshot.newest(store, survey, newest.ignoreTicks()),
                            Optional.empty(),
                            offsetGap);
            case Moment.At _, Moment.Point _, Moment.Before _ ->
                    make(
                            store,
                            survey,
                            offsetGap,
                            RestoreMoments.find(store, (Moment.Past) moment));
            case Moment.Place place -> {
                try (var present = BackgroundRead.start(() -> PresentEnds.read(store, survey))) {
                    BucketSnapshot snapshot = BucketSnapshot.at(store, place);
                    Rewind rewind = Rewind.of(place, present.await(), snapshot.topics());
                    yield make(store, survey.lineage(), snapshot, Optional.of(rewind), offsetGap);
                }
            }
        };
    }

    /// Whether the newest generation is this very restore. [RestoreMoments#meantBy] has turned a
    /// plain run that means something else into a place.
    private static boolean isPrepared(
            ObjectStore store, Lineage present, Optional<Rewind> rewind, long offsetGap)
            throws ObjectStoreException {
        if (!present.isPrepared() || rewind.isEmpty()) {
            return present.isPrepared();
        }
        Cut cut = present.sourceCut().orElseThrow();
        Moment.Place made =
                ClusterFiles.claim(store, present.source())
                        .flatMap(claim ->
                                Moment.Place.of(claim)
                                        .or(() ->
                                                Optional.of(
                                                        new Moment.End(
                                                                cut.fromGeneration(),
                                                                claim.reason()
                                                                        .equals(
                                                                                RecoveryRun
                                                                                        .IGNORING_TICKS)))))
                        .orElse(null);
        return rewind.get().place().equals(made) && RestoreMoments.hasGap(cut, offsetGap);
    }

    /// @param present its source is the newest generation
    private static RecoveryPlan make(
            CountingObjectStore store,
            Lineage present,
            BucketSnapshot snapshot,
            Optional<Rewind> rewind,
            long offsetGap)
            throws ObjectStoreException, RecoveryException {
        Lineage lineage = snapshot.lineage();
        int firstEpoch =
                firstEpoch(
                        Math.max(
                                snapshot.epochMax(),
                                rewind.map(back -> back.present().epochMax()).orElse(0L)));
        List<TopicPlan> topics =
                snapshot.topics().stream().map(topic -> withEpoch(topic, firstEpoch)).toList();
        Optional<PartitionPlan> metadata =
                snapshot.metadataPartition().map(plan -> plan.withBaseEpoch(firstEpoch));
        List<PartitionPlan> deleted =
                snapshot.deleted().stream().map(plan -> plan.withBaseEpoch(firstEpoch)).toList();
        BucketSnapshot.Coordinated coordinated = snapshot.readCoordinators();
        List<PartitionPlan> all = new ArrayList<>(deleted);
        metadata.ifPresent(all::add);
        topics.forEach(topic -> all.addAll(topic.partitions()));
        List<byte[]> settings =
                new ArrayList<>(RestoredSettings.records(store, snapshot.metadata(), topics));
        rewind.ifPresent(back ->
                WindowChanges.keptOver(back.present().metadata(), snapshot.metadata())
                        .forEach(record -> settings.add(MetadataRecords.serialize(record))));
        List<ShardPlan> shards =
                new FirstShards(snapshot, coordinated.decisions(), offsetGap)
                        .plan(all, settings, firstEpoch);
        return new RecoveryPlan(
                lineage.identity().clusterId(),
                lineage.source(),
                lineage.target(),
                isPrepared(store, present, rewind, offsetGap),
                firstEpoch,
                Cut.firstProducerIdOf(lineage.target()),
                topics,
                shards,
                metadata,
                deleted,
                coordinated.groups(),
                Stream.of(
                                snapshot.findings(),
                                coordinated.findings(),
                                mounts(topics),
                                missingVersions(store, rewind.isEmpty() ? shards : List.of()))
                        .flatMap(List::stream)
                        .toList(),
                snapshot.tick(),
                snapshot.restoredUntil(),
                rewind,
                store.serverTime().plusSeconds(1), // some stores count whole seconds
                ClusterFiles.aliveOf(
                                store,
                                rewind.filter(back -> back.place() instanceof Moment.Exact)
                                                .isPresent()
                                        ? present.source()
                                        : lineage.source())
                        .stream()
                        .map(ObjectInfo::lastModified)
                        .max(Comparator.naturalOrder()),
                cost(store, shards));
    }

    private static List<Finding> mounts(List<TopicPlan> topics) {
        return topics.stream()
                .filter(TopicPlan::isMounted)
                .map(topic ->
                        Finding.of(
                                Finding.Kind.MOUNTED_TOPIC,
                                Finding.Severity.INFO,
                                BucketKeys.topicJson(topic.name(), topic.id()),
                                topic.mountNote() + "; the mount and its group offsets come back"))
                .toList();
    }

    /// @param toTheirEnd the shards whose newest journals count
    private static List<Finding> missingVersions(ObjectStore store, List<ShardPlan> toTheirEnd)
            throws ObjectStoreException {
        Optional<PastView> past = store.past();
        if (past.isEmpty()) {
            return List.of();
        }
        List<Finding> findings = new ArrayList<>(MissingVersions.ofBucket(store));
        ParallelReads.map(
                        toTheirEnd.stream()
                                .filter(shard -> !shard.closed() && shard.closable())
                                .toList(),
                        shard ->
                                MissingVersions.ofJournals(
                                        past.get(), shard.from(), shard.closeIndex()))
                .forEach(found -> found.ifPresent(findings::add));
        return findings;
    }

    private static RecoveryPlan.Cost cost(CountingObjectStore store, List<ShardPlan> shards) {
        long copies = shards.stream().mapToLong(shard -> shard.journals().copied().size()).sum();
        long manifests =
                shards.stream()
                        .flatMap(shard ->
                                shard.first().partitions().stream()
                                        .filter(state ->
                                                state.manifest().generation()
                                                        == shard.first().shard().generation()))
                        .count();
        var counts = store.counts();
        return new RecoveryPlan.Cost(
                counts.requests(), counts.bytesIn(), 2L * shards.size() + copies + manifests + 2);
    }

    static int firstEpoch(long highest) throws RecoveryException {
        long next = (highest / EPOCHS_PER_GENERATION + 1) * EPOCHS_PER_GENERATION;
        if (next > Integer.MAX_VALUE - EPOCHS_PER_GENERATION) {
            throw new RecoveryException(
                    "leader epochs are used up: highest=" + highest + ", next=" + next);
        }
        return (int) next;
    }

    private static TopicPlan withEpoch(TopicPlan topic, int firstEpoch) {
        return new TopicPlan(
                topic.name(),
                topic.id(),
                topic.configs(),
                topic.adopted(),
                topic.partitions().stream().map(plan -> plan.withBaseEpoch(firstEpoch)).toList());
    }
}
