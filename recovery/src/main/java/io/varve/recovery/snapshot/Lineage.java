// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.generation.ClusterIdentity;
import io.varve.manifest.generation.Cut;
import io.varve.manifest.generation.GenerationClaim;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.partition.Gap;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.BackgroundRead;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Which life of the cluster holds the newest state, and which one a restore makes. Immutable.
///
/// A generation counts as lived when it is the first, or when its cut is there and was not
/// withdrawn. Claims above the newest such generation are unfinished restores: the newest one is
/// continued, a withdrawn one is skipped. If brokers used a generation whose cut is missing, the
/// restore is refused: starting from the generation before would lose everything since.
///
/// @param source the generation to restore from
/// @param sourceCut where that one started; empty for the first
/// @param leftOut by partition: offsets behind a restored end that this and earlier restores left
///   unused, sorted
/// @param opened whether anything says that brokers lived in it
/// @param target the generation that a restore makes
/// @param unfinished the claim of an earlier run without a cut; this one goes on with it if it is
///   that of `target`
public record Lineage(
        ClusterIdentity identity,
        List<Integer> generations,
        int source,
        Optional<Cut> sourceCut,
        Map<PartitionId, List<Gap>> leftOut,
        boolean opened,
        int target,
        Optional<GenerationClaim> unfinished) {
    public Lineage {
        generations = List.copyOf(generations);
        leftOut = Map.copyOf(leftOut);
    }

    /// Only the restores that lead to `source` count: one to an earlier tick leaves others aside.
    private static Map<PartitionId, List<Gap>> leftOut(ObjectStore store, int source)
            throws ObjectStoreException {
        Map<PartitionId, List<Gap>> gaps = new HashMap<>();
        int generation = source;
        while (generation > 1) {
            Optional<Cut> cut = ClusterFiles.cut(store, generation);
            for (Cut.PartitionCut row : cut.map(Cut::partitions).orElse(List.of())) {
                if (row.offsetGap() > 0) {
                    gaps.computeIfAbsent(row.id(), id -> new ArrayList<>())
                            .addFirst(
                                    new Gap(
                                            row.endOffset(),
                                            row.endOffset() + row.offsetGap(),
                                            Gap.Reason.LOST));
                }
            }
            generation = Math.min(generation - 1, cut.map(Cut::fromGeneration).orElse(generation));
        }
        return gaps;
    }

    /// @throws RecoveryException the bucket holds no cluster
    public static Lineage read(ObjectStore store) throws ObjectStoreException, RecoveryException {
        List<Integer> generations;
        Optional<ClusterIdentity> told;
        try (var claimed = BackgroundRead.start(() -> ClusterFiles.generations(store))) {
            told = ClusterFiles.identity(store);
            generations = claimed.await();
        }
        ClusterIdentity identity =
                (told.isPresent() ? told : ClusterFiles.identityInJournals(store))
                        .orElseThrow(() ->
                                new RecoveryException(
                                        new Failure(
                                                "bucket holds no cluster",
                                                "bucket=" + store.url() + ", missing=varve.json",
                                                "check the URL and its prefix")));
        if (generations.isEmpty()) {
            throw new RecoveryException(
                    "cluster was never founded: bucket="
                            + store.url()
                            + ", missing=generations/00000001.json");
        }
        int source = 0;
        Optional<Cut> sourceCut = Optional.empty();
        Optional<GenerationClaim> unfinished = Optional.empty();
        for (int generation : generations.reversed()) {
            Optional<Cut> cut = ClusterFiles.cut(store, generation);
            if (generation == 1 || (cut.isPresent() && cut.get().withdrawn() == null)) {
                source = generation;
                sourceCut = cut;
                break;
            }
            if (cut.isEmpty() && isOpened(store, generation)) {
                throw new RecoveryException(
                        new Failure(
                                "cut of a generation that was opened is gone",
                                "key=" + BucketKeys.cut(generation),
                                "run `varve bucket repair`, or restore it from an old version or a backup"));
            }
            if (cut.isEmpty() && unfinished.isEmpty() && generation == generations.getLast()) {
                unfinished = readable(store, generation);
            }
        }
        if (source == 0) {
            throw new RecoveryException(
                    "no generation to restore from: bucket="
                            + store.url()
                            + ", generations="
                            + generations);
        }
        int target = targetOf(generations, unfinished, Optional.empty());
        return new Lineage(
                identity,
                generations,
                source,
                sourceCut,
                leftOut(store, source),
                isOpened(store, source),
                target,
                unfinished);
    }

    /// An unfinished restore is continued only by one to the same moment.
    private static int targetOf(
            List<Integer> generations,
            Optional<GenerationClaim> unfinished,
            Optional<Moment.Place> place) {
        return unfinished
                .filter(claim -> Moment.Place.of(claim).equals(place))
                .map(GenerationClaim::generation)
                .orElse(generations.getLast() + 1);
    }

    /// The same for a restore to an earlier place, whose generation is the source then.
    public Lineage backTo(ObjectStore store, Moment.Place place) throws ObjectStoreException {
        int from = place.generation();
        return new Lineage(
                identity,
                generations,
                from,
                ClusterFiles.cut(store, from),
                leftOut(store, from),
                true,
                targetOf(generations, unfinished, Optional.of(place)),
                unfinished);
    }

    /// The newest generation in which brokers ran. Those after it are restores that nobody opened;
    /// they may have the END objects of the next restore, at index 0.
    int lastUsed(ObjectStore store) throws ObjectStoreException {
        for (int generation : lived(store).reversed()) {
            if (store.head(BucketKeys.founder(generation)).isPresent()
                    || !ClusterFiles.aliveOf(store, generation).isEmpty()
                    || WholeObjects.list(store, BucketKeys.shardsPrefix(generation)).stream()
                            .anyMatch(object ->
                                    BucketKeys.parse(object.key())
                                                    instanceof ObjectName.Journal name
                                            && name.firstIndex() > 0)) {
                return generation;
            }
        }
        return 1;
    }

    /// The generations that began, oldest first.
    List<Integer> lived(ObjectStore store) throws ObjectStoreException {
        List<Integer> lived = new ArrayList<>();
        for (int generation : generations) {
            if (generation == 1
                    || ClusterFiles.cut(store, generation)
                            .filter(cut -> cut.withdrawn() == null)
                            .isPresent()) {
                lived.add(generation);
            }
        }
        return lived;
    }

    /// A damaged claim of a restore that was never finished is passed over: this one claims the
    /// next generation.
    private static Optional<GenerationClaim> readable(ObjectStore store, int generation)
            throws ObjectStoreException {
        try {
            return ClusterFiles.claim(store, generation);
        } catch (CorruptObjectException _) {
            return Optional.empty();
        }
    }

    /// As it was when `cut` was made: to say again what that restore brought.
    public static Lineage before(ObjectStore store, Cut cut)
            throws ObjectStoreException, RecoveryException {
        Lineage now = read(store);
        int source = cut.fromGeneration();
        return new Lineage(
                now.identity,
                now.generations,
                source,
                ClusterFiles.cut(store, source),
                leftOut(store, source),
                isOpened(store, source),
                cut.generation(),
                ClusterFiles.claim(store, cut.generation()));
    }

    /// Whether `source` is a restore that is ready and that no broker opened: a run has nothing
    /// left to do.
    public boolean isPrepared() {
        return sourceCut.isPresent() && !opened && unfinished.isEmpty();
    }

    /// By names alone, so that no damage hides it: a founder, a sign of life, or a journal.
    private static boolean isOpened(ObjectStore store, int generation) throws ObjectStoreException {
        return store.head(BucketKeys.founder(generation)).isPresent()
                || !ClusterFiles.aliveOf(store, generation).isEmpty()
                || WholeObjects.list(store, BucketKeys.shardsPrefix(generation)).stream()
                        .anyMatch(object ->
                                BucketKeys.parse(object.key()) instanceof ObjectName.Journal);
    }
}
