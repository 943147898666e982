// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.ShardId;
import io.varve.manifest.generation.Cut;
import io.varve.manifest.generation.GenerationClaim;
import io.varve.manifest.history.JournalCursor;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.objectstore.BackgroundRead;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Finding;
import io.varve.recovery.Finding.Kind;
import io.varve.recovery.Finding.Severity;
import io.varve.recovery.RecoveryException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// What the names in the bucket say about the generation to restore: its shards with their
/// checkpoints and journals. Immutable.
///
/// @param shards the newest incarnation of every shard, by number
/// @param findings names that are nobody's
public record BucketSurvey(Lineage lineage, List<ShardSurvey> shards, List<Finding> findings) {
    public BucketSurvey {
        shards = List.copyOf(shards);
        findings = List.copyOf(findings);
    }

    /// One shard by names alone.
    ///
    /// @param checkpoints by index
    /// @param journals by first index, END included
    /// @param completeFrom of the journals before this index, `journals` has only the oldest
    /// @param replaced earlier incarnations that were rebuilt, oldest first
    record ShardSurvey(
            ShardId shard,
            List<ObjectInfo> checkpoints,
            List<ObjectInfo> journals,
            long completeFrom,
            List<ShardSurvey> replaced) {
        /// A shard of which all wanted journals are listed.
        ShardSurvey(
                ShardId shard,
                List<ObjectInfo> checkpoints,
                List<ObjectInfo> journals,
                List<ShardSurvey> replaced) {
            this(shard, checkpoints, journals, 0, replaced);
        }

        ShardSurvey {
            checkpoints = List.copyOf(checkpoints);
            journals = List.copyOf(journals);
            replaced = List.copyOf(replaced);
        }

        /// All journals that begin at an index or after it. Lists the old ones if they are among
        /// them.
        List<ObjectInfo> journalsFrom(ObjectStore store, long index) throws ObjectStoreException {
            List<ObjectInfo> found = new ArrayList<>();
            if (index < completeFrom) {
                found.addAll(JournalCursor.list(store, shard, index, completeFrom));
            }
            long from = Math.max(index, completeFrom);
            journals.stream()
                    .filter(object -> JournalCursor.firstIndexOf(object) >= from)
                    .forEach(found::add);
            return found;
        }

        /// The replaced incarnations, then this one.
        Stream<ShardSurvey> lives() {
            return Stream.concat(replaced.stream(), Stream.of(this));
        }
    }

    /// The metadata and exactly these data shards: without attempts of moves and rebuilds that the
    /// running cluster does not use.
    public BucketSurvey only(Set<ShardId> wanted) {
        return new BucketSurvey(
                lineage,
                shards.stream()
                        .flatMap(ShardSurvey::lives)
                        .filter(life -> life.shard().isMetadata() || wanted.contains(life.shard()))
                        .toList(),
                findings);
    }

    /// Whether nothing came since an earlier survey but what a run has put: its claim, and END
    /// behind each shard's journals. Then a plan that was made of that one still holds.
    ///
    /// @param target the generation that the run has claimed
    /// @param ends keys of the END objects
    public boolean addsOnly(BucketSurvey earlier, int target, Set<String> ends) {
        return lineage.source() == earlier.lineage.source()
                && lineage.unfinished().map(GenerationClaim::generation).equals(Optional.of(target))
                && withoutEnds(ends).equals(earlier.withoutEnds(ends));
    }

    private List<ShardSurvey> withoutEnds(Set<String> ends) {
        return shards.stream()
                .map(survey ->
                        new ShardSurvey(
                                survey.shard(),
                                survey.checkpoints(),
                                survey.journals().stream()
                                        .filter(object -> !ends.contains(object.key()))
                                        .toList(),
                                survey.completeFrom(),
                                survey.replaced()))
                .filter(survey -> !survey.checkpoints().isEmpty() || !survey.journals().isEmpty())
                .toList();
    }

    public static BucketSurvey read(ObjectStore store)
            throws ObjectStoreException, RecoveryException {
        return read(store, Lineage.read(store));
    }

    public static BucketSurvey read(ObjectStore store, Lineage lineage)
            throws ObjectStoreException {
        try (var identity = BackgroundRead.start(() -> store.head(BucketKeys.varveJson()))) {
            List<ObjectInfo> listed = GenerationListing.of(store, lineage.source());
            return of(lineage, listed, identity.await().isPresent());
        }
    }

    /// The same as [#read], sooner if the generation to restore is still the same.
    public BucketSurvey again(ObjectStore store) throws ObjectStoreException, RecoveryException {
        try (var shards =
                        BackgroundRead.start(() -> GenerationListing.of(store, lineage.source()));
                var identity = BackgroundRead.start(() -> store.head(BucketKeys.varveJson()))) {
            Lineage now = Lineage.read(store);
            return now.source() == lineage.source()
                    ? of(now, shards.await(), identity.await().isPresent())
                    : read(store, now);
        }
    }

    /// The journal that was stored last; END counts as one.
    public Optional<ObjectInfo> newestJournal() {
        return shards.stream()
                .flatMap(ShardSurvey::lives)
                .flatMap(life -> life.journals().stream())
                .max(Comparator.comparing(ObjectInfo::lastModified));
    }

    private static BucketSurvey of(Lineage lineage, List<ObjectInfo> listed, boolean hasIdentity) {
        TreeMap<ShardId, Objects> objects = new TreeMap<>();
        for (Cut.ShardCut cut : lineage.sourceCut().map(Cut::shards).orElse(List.of())) {
            objects.computeIfAbsent(cut.to(), shard -> new Objects());
        }
        List<Finding> findings = new ArrayList<>();
        if (!hasIdentity) {
            findings.add(
                    Finding.of(
                            Kind.MISSING_OBJECT,
                            Severity.WARNING,
                            BucketKeys.varveJson(),
                            "varve.json is gone; a restore writes it again, as the journals say: clusterId="
                                    + lineage.identity().clusterId()));
        }
        for (ObjectInfo object : listed) {
            switch (BucketKeys.parse(object.key())) {
                case ObjectName.Checkpoint name ->
                        of(objects, name.shard()).checkpoints.add(object);
                case ObjectName.Journal name -> of(objects, name.shard()).journals.add(object);
                case ObjectName.RollUp name -> of(objects, name.shard());
                case ObjectName.Thinned _ -> {
                    // only an earlier tick needs it
                }
                default ->
                        findings.add(
                                Finding.of(
                                        Kind.FOREIGN_OBJECT,
                                        Severity.INFO,
                                        object.key(),
                                        "not one of Varve's objects: key=" + object.key()));
            }
        }
        return new BucketSurvey(lineage, newest(lineage, objects), findings);
    }

    private static Objects of(Map<ShardId, Objects> objects, ShardId shard) {
        return objects.computeIfAbsent(shard, id -> new Objects());
    }

    /// The incarnation that counts: the one that the cut names; what an interrupted restore left
    /// beside it was never opened. Of shards that came later, the newest. A rebuild replaces
    /// either, once it has written its first checkpoint.
    private static List<ShardSurvey> newest(Lineage lineage, TreeMap<ShardId, Objects> objects) {
        Map<Integer, ShardId> restored = new HashMap<>();
        lineage.sourceCut()
                .ifPresent(cut ->
                        cut.shards().forEach(row -> restored.put(row.to().shard(), row.to())));
        TreeMap<Integer, ShardSurvey> chosen = new TreeMap<>();
        objects.forEach((shard, own) -> {
            boolean begun = !own.checkpoints.isEmpty() || !own.journals.isEmpty();
            boolean rebuilt = shard.isRebuilt() && begun;
            if (rebuilt
                    || (!shard.isRebuilt()
                            && shard.equals(restored.getOrDefault(shard.shard(), shard)))) {
                ShardSurvey before = chosen.get(shard.shard());
                long from = GenerationListing.completeFrom(own.checkpoints);
                chosen.put(
                        shard.shard(),
                        new ShardSurvey(
                                shard,
                                own.checkpoints,
                                own.journalsWith(from),
                                from,
                                rebuilt && before != null
                                        ? before.lives().map(BucketSurvey::alone).toList()
                                        : List.of()));
            }
        });
        return List.copyOf(chosen.values());
    }

    private static ShardSurvey alone(ShardSurvey life) {
        return new ShardSurvey(
                life.shard(), life.checkpoints(), life.journals(), life.completeFrom(), List.of());
    }

    private static final class Objects {
        private final List<ObjectInfo> checkpoints = new ArrayList<>();
        private final List<ObjectInfo> journals = new ArrayList<>();

        /// The oldest and those from an index on: the same wherever the listing's pages ended.
        List<ObjectInfo> journalsWith(long completeFrom) {
            return journals.stream()
                    .filter(object ->
                            JournalCursor.firstIndexOf(object) >= completeFrom
                                    || object.equals(journals.getFirst()))
                    .toList();
        }
    }
}
