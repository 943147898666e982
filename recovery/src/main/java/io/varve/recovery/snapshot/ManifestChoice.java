// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.partition.Gap;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.state.PartitionLedger;
import io.varve.manifest.state.PartitionState;
import io.varve.manifest.state.PartitionState.ManifestRef;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Finding;
import io.varve.recovery.Finding.Kind;
import io.varve.recovery.Finding.Severity;
import io.varve.recovery.content.JournalPart;
import io.varve.recovery.content.PartitionPlan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the manifest version with which one partition is restored: the newest of this generation
/// that can be read and does not reach beyond the tick. If the generation wrote none, exactly the
/// older one that its first checkpoint named counts: what an old broker adds after a cut does not.
///
/// An older version is taken only if journals hold all that it lacks. Owner: one thread.
final class ManifestChoice {
    private static final Comparator<ManifestRef> BY_AGE =
            Comparator.comparingInt(ManifestRef::generation)
                    .thenComparingLong(ManifestRef::version);

    /// How far a manifest may reach beyond what the shard's journals say of the partition.
    enum Reach {
        /// There is no tick: whatever segments hold comes back.
        ALL,
        /// As `ALL`, for the metadata of a cluster with ticks.
        NEWEST,
        /// Later segments count if they hold only plain records.
        PLAIN_RECORDS,
        NO_FURTHER,
        /// Not chosen here: see [EarlierManifest].
        EARLIER_TICK
    }

    /// @param known the partition's state; without a manifest if journals alone hold it
    /// @param sections of journals, with spare ones where those are needed
    record Chosen(
            PartitionState known,
            Optional<PartitionManifest> manifest,
            List<JournalPart> sections,
            List<Finding> findings) {}

    private final ObjectStore store;
    private final SpareJournals spare;
    private final PartitionState known;
    private final long stableEnd;
    private final List<JournalPart> sections;
    private final List<Gap> leftOut;
    private final Reach reach;
    private final List<Finding> damaged = new ArrayList<>();

    ManifestChoice(
            ObjectStore store,
            SpareJournals spare,
            PartitionLedger ledger,
            List<JournalPart> sections,
            List<Gap> leftOut,
            Reach reach) {
        this.store = store;
        this.spare = spare;
        this.known = ledger.snapshot();
        this.stableEnd = ledger.lastStableOffset();
        this.sections = sections;
        this.leftOut = leftOut;
        this.reach = reach;
    }

    Chosen choose(int generation) throws ObjectStoreException {
        Optional<PartitionManifest> newest = newestIfFit(generation);
        return newest.isPresent()
                ? new Chosen(known, newest, sections, List.of())
                : choose(candidates(generation));
    }

    /// The usual case, which needs no listing of older versions: the window keeps thousands of a
    /// busy partition.
    private Optional<PartitionManifest> newestIfFit(int generation) throws ObjectStoreException {
        if (!known.manifest().exists()) {
            return Optional.empty();
        }
        ManifestRef newest = candidates(generation, key(known.manifest())).last();
        try {
            PartitionManifest manifest =
                    ManifestStore.read(store, known.topicName(), known.id(), newest);
            return isAhead(manifest) ? Optional.empty() : Optional.of(manifest);
        } catch (ObjectStoreException.NotFound | CorruptObjectException _) {
            return Optional.empty(); // met again, and reported, among all versions
        }
    }

    /// For a copy that has a manifest and lacks its newest segments: a version from before them.
    ///
    /// @param missing findings about segments
    /// @return empty when a segment that is there is as new as a missing one: that is damage
    Optional<Chosen> chooseWithout(int generation, List<Finding> missing)
            throws ObjectStoreException {
        Optional<ManifestRef> first = madeFor(missing.stream().map(Finding::key)).min(BY_AGE);
        Stream<String> there =
                WholeObjects.list(store, BucketKeys.segmentPrefix(known.topicName(), known.id()))
                        .stream()
                        .map(ObjectInfo::key);
        if (first.isEmpty()
                || madeFor(there).anyMatch(ref -> BY_AGE.compare(ref, first.get()) >= 0)) {
            return Optional.empty();
        }
        damaged.addAll(missing);
        return Optional.of(choose(candidates(generation).headSet(first.get(), false)));
    }

    private static Stream<ManifestRef> madeFor(Stream<String> keys) {
        return keys.map(BucketKeys::parse)
                .flatMap(name ->
                        name instanceof ObjectName.Segment segment
                                ? Stream.of(
                                        new ManifestRef(
                                                segment.generation(), segment.madeForVersion()))
                                : Stream.empty());
    }

    private Chosen choose(NavigableSet<ManifestRef> candidates) throws ObjectStoreException {
        PartitionManifest ahead = null;
        for (ManifestRef ref : candidates.descendingSet()) {
            PartitionManifest manifest = read(ref).orElse(null);
            if (manifest == null) {
                continue;
            }
            if (isAhead(manifest)) {
                ahead = ahead == null ? manifest : ahead;
            } else if (ahead == null && damaged.isEmpty()) {
                return new Chosen(known, Optional.of(manifest), sections, List.of());
            } else {
                Optional<List<JournalPart>> rest = journalsFrom(manifest.archivedEnd());
                return rest.isPresent()
                        ? new Chosen(
                                known, Optional.of(manifest), rest.get(), harmless(ref.toString()))
                        : lastResort(ahead);
            }
        }
        if (ahead == null && (damaged.isEmpty() || hasSegments())) {
            return new Chosen(known, Optional.empty(), sections, damaged);
        }
        Optional<List<JournalPart>> all = journalsFrom(known.logStart());
        return all.isPresent()
                ? new Chosen(
                        known.withManifest(ManifestRef.NONE),
                        Optional.empty(),
                        all.get(),
                        harmless("none"))
                : lastResort(ahead);
    }

    /// @param ahead the newest version that can be read, if it reaches beyond the tick
    private Chosen lastResort(@Nullable PartitionManifest ahead) throws ObjectStoreException {
        List<Finding> findings = new ArrayList<>(damaged);
        if (ahead == null) {
            // With neither manifest nor segments left, what journals hold is all.
            boolean nothingArchived =
                    known.manifest().exists()
                            && known.archivedEnd() > known.logStart()
                            && !hasSegments();
            return new Chosen(
                    nothingArchived ? known.withManifest(ManifestRef.NONE) : known,
                    Optional.empty(),
                    sections,
                    findings);
        }
        if (endsAhead(ahead)) {
            findings.add(
                    finding(
                            Kind.INCOMPLETE_TICK,
                            Severity.LOST,
                            key(ahead.ref()),
                            "segments reach beyond the cut and what they replaced is gone, so transactions and group offsets here may not fit the other partitions"));
        }
        return new Chosen(known, Optional.of(ahead), sections, findings);
    }

    private boolean hasSegments() throws ObjectStoreException {
        return !store.list(BucketKeys.segmentPrefix(known.topicName(), known.id()), "", 1)
                .isEmpty();
    }

    private TreeSet<ManifestRef> candidates(int generation) throws ObjectStoreException {
        return candidates(generation, "");
    }

    /// The known version, and those whose keys come after this one.
    private TreeSet<ManifestRef> candidates(int generation, String afterKey)
            throws ObjectStoreException {
        TreeSet<ManifestRef> refs = new TreeSet<>(BY_AGE);
        String prefix = BucketKeys.manifestPrefix(known.topicName(), known.id(), generation);
        WholeObjects.walk(
                store,
                prefix,
                afterKey.startsWith(prefix) ? afterKey : "",
                object -> {
                    if (BucketKeys.parse(object.key()) instanceof ObjectName.Manifest name) {
                        refs.add(new ManifestRef(name.generation(), name.version()));
                    }
                    return true;
                });
        if (known.manifest().exists()) {
            refs.add(known.manifest());
        }

        return refs;
    }

    private Optional<PartitionManifest> read(ManifestRef ref) throws ObjectStoreException {
        try {
            return Optional.of(ManifestStore.read(store, known.topicName(), known.id(), ref));
        } catch (ObjectStoreException.NotFound e) {
            damaged.add(
                    finding(Kind.MISSING_OBJECT, Severity.LOST, key(ref), "manifest is missing"));
        } catch (CorruptObjectException e) {
            damaged.add(
                    finding(
                            Kind.UNREADABLE_MANIFEST,
                            Severity.CORRUPT,
                            key(ref),
                            "manifest cannot be read: " + e.getMessage()));
        }
        return Optional.empty();
    }

    private String key(ManifestRef ref) {
        return BucketKeys.manifest(known.topicName(), known.id(), ref.generation(), ref.version());
    }

    private boolean isAhead(PartitionManifest manifest) throws ObjectStoreException {
        return reach != Reach.ALL
                && reach != Reach.NEWEST
                && (manifest.logStart() > known.logStart() || endsAhead(manifest));
    }

    /// A segment that reaches into an open transaction was written after it had ended.
    private boolean endsAhead(PartitionManifest manifest) throws ObjectStoreException {
        return manifest.archivedEnd() > Math.max(stableEnd, manifest.logStart())
                && (reach != Reach.PLAIN_RECORDS || !goesOnPlain(manifest));
    }

    private boolean goesOnPlain(PartitionManifest manifest) throws ObjectStoreException {
        try {
            for (SegmentEntry entry :
                    ManifestStore.entriesIn(store, manifest, stableEnd, manifest.archivedEnd())) {
                if (!AfterTick.isPlain(
                        entry.sectionIn(
                                ManifestStore.readIndex(store, manifest, entry), manifest))) {
                    return false;
                }
            }
            return true;
        } catch (ObjectStoreException.NotFound | CorruptObjectException _) {
            return false;
        }
    }

    /// Sections that hold every offset from there to the partition's end; empty if there is a hole.
    private Optional<List<JournalPart>> journalsFrom(long offset) throws ObjectStoreException {
        if (cover(sections, offset)) {
            return Optional.of(sections);
        }
        return Optional.of(spare.around(known.id(), sections, known.highWatermark()))
                .filter(more -> cover(more, offset));
    }

    private boolean cover(List<JournalPart> parts, long offset) {
        long position = Math.max(offset, known.logStart());
        for (JournalPart part : parts) {
            position = PartitionPlan.skip(leftOut, position);
            if (part.section().baseOffset() <= position) {
                position = Math.max(position, part.section().endOffset());
            }
        }
        return PartitionPlan.skip(leftOut, position) >= known.highWatermark();
    }

    /// An older version and the journals hold all of it: the damage costs nothing.
    private List<Finding> harmless(String used) {
        return damaged.stream()
                .map(finding ->
                        new Finding(
                                finding.kind(),
                                Severity.WARNING,
                                finding.key(),
                                finding.topic(),
                                finding.partition(),
                                finding.baseOffset(),
                                finding.endOffset(),
                                finding.message()
                                        + "; an older version and the journals give the same: "
                                        + used))
                .toList();
    }

    private Finding finding(Kind kind, Severity severity, String key, String fact) {
        return Finding.of(
                kind,
                severity,
                key,
                known.topicName(),
                known.id(),
                known.logStart(),
                known.archivedEnd(),
                fact + ": key=" + key);
    }
}
