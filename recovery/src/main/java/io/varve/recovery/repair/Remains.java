// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.repair;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.VersionTooNewException;
import io.varve.manifest.generation.Ancestry;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.generation.ClusterIdentity;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackReader;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.retired.RetiredKeys;
import io.varve.manifest.retired.WithoutRetired;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.content.JournalPart;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.restore.RecoveryPlanner;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// What is still in the bucket, for who brings something back; each question is asked once. Owner:
/// the caller's thread.
final class Remains {
    private static final int WINDOW = 256;

    final ObjectStore store;
    private @Nullable RetiredKeys retired;
    private @Nullable RecoveryPlan plan;
    private volatile @Nullable String clusterId;
    private @Nullable List<Pack> journals;
    private @Nullable Ancestry ancestry;

    /// A journal or roll-up and its index.
    record Pack(String key, ShardId shard, PackIndex index) {}

    Remains(ObjectStore store) {
        this.store = store;
    }

    /// What a restore would bring back now.
    ///
    /// @throws RecoveryException something is missing without which nothing can be planned: that
    ///   comes first
    RecoveryPlan plan() throws ObjectStoreException, RecoveryException {
        RecoveryPlan known = plan;
        if (known == null) {
            known = RecoveryPlanner.plan(store);
            plan = known;
        }
        return known;
    }

    /// Whose bucket it is; empty when nothing tells. Thread-safe.
    String clusterId() throws ObjectStoreException {
        String known = clusterId;
        if (known == null) {
            Optional<ClusterIdentity> told = readable(() -> ClusterFiles.identity(store));
            known =
                    (told.isPresent() ? told : ClusterFiles.identityInJournals(store))
                            .map(ClusterIdentity::clusterId)
                            .orElse("");
            clusterId = known;
        }
        return known;
    }

    Optional<PartitionPlan> partition(PartitionId id)
            throws ObjectStoreException, RecoveryException {
        return plan().partition(id);
    }

    /// The newest manifest of a partition that can be read. A plan may name an older one, which
    /// fits its cut.
    Optional<PartitionManifest> manifest(PartitionId id)
            throws ObjectStoreException, RecoveryException {
        PartitionPlan planned = partition(id).orElse(null);
        if (planned == null) {
            return Optional.empty();
        }
        int generation = plan().source();
        return readable(() -> ManifestStore.newest(store, planned.topicName(), id, generation))
                .filter(newest -> newest.generation() == generation)
                .or(planned::manifest);
    }

    History history(PartitionManifest manifest) throws ObjectStoreException, RecoveryException {
        return new History(plan().source(), ancestry(), manifest);
    }

    private Ancestry ancestry() throws ObjectStoreException, RecoveryException {
        Ancestry known = ancestry;
        if (known == null) {
            known = Ancestry.of(store, plan().source());
            ancestry = known;
        }
        return known;
    }

    /// Sections of a partition in journals, also in those that nothing needs any more.
    ///
    /// @param history tells which of them count
    List<JournalPart> journaled(PartitionId id, History history)
            throws ObjectStoreException, RecoveryException {
        List<JournalPart> parts = new ArrayList<>();
        for (Pack pack : journals()) {
            Optional<PackSection> section = pack.index().section(id);
            if (section.isPresent()
                    && !ancestry().isAbandoned(pack.shard())
                    && history.holds(pack.shard().generation(), section.get())) {
                parts.add(new JournalPart(pack.key(), section.get()));
            }
        }
        return parts;
    }

    /// A direct segment as a journal names it; empty when none does.
    Optional<SegmentEntry> namedByJournal(ObjectName.Segment name) throws ObjectStoreException {
        for (Pack pack : name.isDirect() ? journals() : List.<Pack>of()) {
            PackSection section = pack.index().section(name.partition()).orElse(null);
            if (section != null && section.objectKey(pack.key()).equals(name.key())) {
                return Optional.ofNullable(section.direct())
                        .map(direct -> SegmentEntry.of(section, direct));
            }
        }
        return Optional.empty();
    }

    private List<Pack> journals() throws ObjectStoreException {
        List<Pack> known = journals;
        if (known != null) {
            return known;
        }
        List<Pack> read = new ArrayList<>();
        List<ObjectInfo> listed = WholeObjects.list(store, BucketKeys.SHARDS_PREFIX);
        for (int from = 0; from < listed.size(); from += WINDOW) {
            for (Optional<Pack> pack :
                    ParallelReads.map(
                            listed.subList(from, Math.min(listed.size(), from + WINDOW)),
                            object -> journal(object.key()))) {
                pack.ifPresent(read::add);
            }
        }
        journals = read;
        return read;
    }

    private Optional<Pack> journal(String key) throws ObjectStoreException {
        return switch (BucketKeys.parse(key)) {
            case ObjectName.Journal name ->
                    open(key).map(index -> new Pack(key, name.shard(), index));
            case ObjectName.RollUp name ->
                    open(key).map(index -> new Pack(key, name.shard(), index));
            default -> Optional.empty();
        };
    }

    /// The index of a pack; empty when it cannot be read.
    Optional<PackIndex> open(String key) throws ObjectStoreException {
        try {
            return Optional.of(PackReader.open(store, key));
        } catch (ObjectStoreException.NotFound
                | CorruptObjectException
                | VersionTooNewException e) {
            return Optional.empty();
        }
    }

    /// Reads something that may be gone or damaged.
    @FunctionalInterface
    interface Read<T> {
        Optional<T> read() throws ObjectStoreException;
    }

    /// Empty also when it is damaged.
    static <T> Optional<T> readable(Read<T> read) throws ObjectStoreException {
        try {
            return read.read();
        } catch (ObjectStoreException.NotFound
                | CorruptObjectException
                | VersionTooNewException e) {
            return Optional.empty();
        }
    }

    /// Makes room for an object that is put if absent.
    void clear(String damaged) throws ObjectStoreException {
        if (store.head(damaged).isPresent()) {
            var _ = store.delete(List.of(damaged));
        }
    }

    /// The bucket without what brokers are going to sweep: no repair may name that.
    ObjectStore withoutRetired() throws ObjectStoreException {
        RetiredKeys known = retired;
        if (known == null) {
            known =
                    new RetiredKeys(
                            store,
                            BucketKeys.retiredPrefix(
                                    ClusterFiles.newestGeneration(store).orElse(1)),
                            ParallelReads.ALL_CONNECTIONS);
            var _ = known.refresh();
            retired = known;
        }
        return new WithoutRetired(store, known::contains);
    }
}
