// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.state.PartitionLedger;
import io.varve.manifest.state.PartitionState;
import io.varve.manifest.state.PartitionState.ManifestRef;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Finding;
import io.varve.recovery.Finding.Kind;
import io.varve.recovery.Finding.Severity;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/// The manifest versions from which one partition may be restored to an earlier tick, the best
/// first. Owner: one thread.
///
/// 1. The newest one that was stored before the tick. The window keeps all that it names.
/// 2. The one that the shard's checkpoint names: a restore point keeps it, and in a copy of a
///    bucket the store's times say nothing.
/// 3. The later ones, oldest first. The checkpoint's may be gone, and a version may outlive the
///    segments that compaction replaced.
/// 4. The newest. A topic with a short window has no other.
final class EarlierVersions {
    /// A checkpoint may name a version that is some seconds younger than its journals.
    private static final int STEPS_BACK_MAX = 16;

    /// Each costs some requests, and is tried only if all before it lack something.
    private static final int LATER_MAX = 64;

    private final ObjectStore store;
    private final PartitionState known;
    private final long stableEnd;
    private final int generation;

    /// The versions of the generation after the one that the checkpoint names.
    private final List<ManifestRef> later = new ArrayList<>();

    private final List<Finding> damaged = new ArrayList<>();
    private Optional<ManifestRef> beforeTick = Optional.empty();

    private EarlierVersions(ObjectStore store, PartitionLedger ledger, int generation) {
        this.store = store;
        this.known = ledger.snapshot();
        this.stableEnd = ledger.lastStableOffset();
        this.generation = generation;
    }

    static EarlierVersions list(
            ObjectStore store, PartitionLedger ledger, int generation, Instant tick)
            throws ObjectStoreException {
        EarlierVersions versions = new EarlierVersions(store, ledger, generation);
        WholeObjects.walk(
                store,
                BucketKeys.manifestPrefix(ledger.topicName(), ledger.id(), generation),
                ledger.manifest().generation() == generation
                        ? versions.keyOf(ledger.manifest())
                        : "",
                object -> {
                    if (BucketKeys.parse(object.key()) instanceof ObjectName.Manifest name) {
                        versions.later.add(new ManifestRef(generation, name.version()));
                        if (object.lastModified().isBefore(tick)) {
                            versions.beforeTick = Optional.of(versions.later.getLast());
                        }
                    }
                    return true;
                });
        return versions;
    }

    /// [ManifestRef#NONE] is among them if the partition had no manifest at its checkpoint.
    List<ManifestRef> candidates() {
        SequencedSet<ManifestRef> refs = new LinkedHashSet<>(beforeTick.stream().toList());
        refs.add(known.manifest());
        if (!later.isEmpty()) {
            later.stream().limit(LATER_MAX).forEach(refs::add);
            refs.add(later.getLast());
        }
        return List.copyOf(refs);
    }

    /// A candidate. In place of the checkpoint's, an older version if that one is beyond the tick.
    ///
    /// @return empty when it cannot be read
    Optional<PartitionManifest> read(ManifestRef candidate) throws ObjectStoreException {
        Optional<PartitionManifest> found = readOne(candidate);
        if (!candidate.equals(known.manifest())) {
            return found;
        }
        Optional<PartitionManifest> older = found;
        for (int steps = 0;
                steps < STEPS_BACK_MAX && older.filter(this::isAhead).isPresent();
                steps++) {
            PartitionManifest.Previous previous = older.get().previous();
            older =
                    previous == null
                            ? Optional.empty()
                            : readOne(new ManifestRef(previous.generation(), previous.version()));
        }
        return older.filter(version -> !isAhead(version)).isPresent() ? older : found;
    }

    private boolean isAhead(PartitionManifest version) {
        return version.logStart() > known.logStart() || version.archivedEnd() > stableEnd;
    }

    private Optional<PartitionManifest> readOne(ManifestRef ref) throws ObjectStoreException {
        try {
            return Optional.of(ManifestStore.read(store, known.topicName(), known.id(), ref));
        } catch (ObjectStoreException.NotFound _) {
            return Optional.empty(); // it may have been replaced before the window began
        } catch (CorruptObjectException e) {
            damaged.add(
                    Finding.of(
                            Kind.UNREADABLE_MANIFEST,
                            Severity.WARNING,
                            keyOf(ref),
                            "manifest cannot be read, other versions are used: " + e.getMessage()));
            return Optional.empty();
        }
    }

    /// The versions of the generation after one, oldest first. Some may be gone.
    List<ManifestRef> after(ManifestRef ref) {
        long from = ref.generation() == generation ? ref.version() : 0;
        long named = known.manifest().generation() == generation ? known.manifest().version() : 0;
        return Stream.concat(
                        LongStream.rangeClosed(Math.max(from, named - STEPS_BACK_MAX) + 1, named)
                                .mapToObj(version -> new ManifestRef(generation, version)),
                        later.stream().filter(version -> version.version() > from))
                .toList();
    }

    /// Damage that was met so far, and doubts about a candidate.
    List<Finding> findings(@Nullable PartitionManifest base) {
        List<Finding> findings = new ArrayList<>(new LinkedHashSet<>(damaged));
        if (base != null
                && later.contains(base.ref())
                && !beforeTick.equals(Optional.of(base.ref()))
                && base.entries().stream().anyMatch(SegmentEntry::compacted)
                && !known.topicRecord().contains(TopicConfig.CLEANUP_POLICY_COMPACT)) {
            findings.add(
                    Finding.of(
                            Kind.GAP,
                            Severity.WARNING,
                            keyOf(base.ref()),
                            known.topicName(),
                            known.id(),
                            known.logStart(),
                            stableEnd,
                            "older records of a key may have been compacted after the cut; the topic's restore.window.ms was shorter: topic="
                                    + known.topicName()
                                    + ", partition="
                                    + known.id().partition()));
        }
        return findings;
    }

    private String keyOf(ManifestRef ref) {
        return BucketKeys.manifest(known.topicName(), known.id(), ref.generation(), ref.version());
    }
}
