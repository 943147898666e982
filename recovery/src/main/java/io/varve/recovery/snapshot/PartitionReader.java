// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.partition.Gap;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.PageRef;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.partition.SegmentRun;
import io.varve.manifest.state.AbortedTxn;
import io.varve.manifest.state.EpochStart;
import io.varve.manifest.state.PartitionLedger;
import io.varve.manifest.state.PartitionState;
import io.varve.manifest.state.PartitionState.ManifestRef;
import io.varve.manifest.state.ProducerState;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Finding;
import io.varve.recovery.Finding.Kind;
import io.varve.recovery.Finding.Severity;
import io.varve.recovery.content.JournalPart;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.content.PartitionPlan.Origin;
import io.varve.recovery.content.StoredSizes;
import io.varve.recovery.snapshot.ManifestChoice.Reach;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Brings together what a shard knows of a partition and what its manifest says, and checks that
/// manifest and journals leave no offset out. Thread-safe.
final class PartitionReader {
    private final ObjectStore store;
    private final int sourceGeneration;
    private final SpareJournals spare;
    private final StoredSizes sizes;
    private final DirectSegments direct;

    PartitionReader(ObjectStore store, int sourceGeneration, SpareJournals spare) {
        this.store = store;
        this.sourceGeneration = sourceGeneration;
        this.spare = spare;
        this.sizes = new StoredSizes(store);
        this.direct = new DirectSegments(store);
    }

    /// A partition and what is wrong with it.
    record Outcome(PartitionPlan plan, List<Finding> findings) {
        /// Also when other objects stand in for what is missing.
        boolean lacksSomething() {
            return findings.stream()
                    .anyMatch(finding -> finding.isLoss() || finding.kind() == Kind.MISSING_OBJECT);
        }

        List<Finding> lost() {
            return findings.stream().filter(Finding::isLoss).toList();
        }

        boolean namesObjects() {
            return lost().stream().anyMatch(lost -> lost.kind() != Kind.GAP);
        }

        long lostOffsets() {
            return lost().stream()
                    .mapToLong(lost ->
                            Objects.requireNonNullElse(lost.endOffset(), 0L)
                                    - Objects.requireNonNullElse(lost.baseOffset(), 0L))
                    .sum();
        }
    }

    /// Of a closed partition, whose newest manifest the caller has read.
    Outcome readClosed(
            PartitionLedger ledger,
            PartitionManifest newest,
            List<JournalPart> named,
            List<Gap> leftOut)
            throws ObjectStoreException {
        return read(
                new ManifestChoice.Chosen(ledger.snapshot(), Optional.of(newest), named, List.of()),
                Origin.DELETED,
                leftOut,
                Reach.ALL);
    }

    /// @param named sections of this partition, in the order in which they were written
    /// @param leftOut offsets that earlier restores left unused
    Outcome read(
            PartitionLedger ledger,
            Origin origin,
            List<JournalPart> named,
            List<Gap> leftOut,
            Reach reach)
            throws ObjectStoreException {
        Supplier<ManifestChoice> choice =
                () -> new ManifestChoice(store, spare, ledger, named, leftOut, reach);
        Outcome newest = read(choice.get().choose(sourceGeneration), origin, leftOut, reach);
        if (reach == Reach.ALL || newest.lost().isEmpty()) {
            return newest;
        }
        Optional<ManifestChoice.Chosen> older =
                choice.get().chooseWithout(sourceGeneration, newest.lost());
        Outcome other = older.isPresent() ? read(older.get(), origin, leftOut, reach) : newest;
        return other.lost().isEmpty() ? other : newest;
    }

    /// As [#read], for an earlier tick.
    Outcome readEarlier(
            PartitionLedger ledger,
            Origin origin,
            List<JournalPart> named,
            List<Gap> leftOut,
            EarlierManifest.Setting setting)
            throws ObjectStoreException {
        Outcome outcome = bestVersion(ledger, origin, named, leftOut, setting);
        if (outcome.lost().isEmpty()) {
            return outcome;
        }
        List<JournalPart> more =
                setting.thinned()
                        .around(
                                ledger.id(),
                                spare.around(ledger.id(), named, ledger.highWatermark()));
        Outcome other =
                more.size() > named.size()
                        ? bestVersion(ledger, origin, more, leftOut, setting)
                        : outcome;
        return other.lostOffsets() < outcome.lostOffsets() ? other : outcome;
    }

    /// From the first manifest version that gives all of it, or else from the one that loses least.
    private Outcome bestVersion(
            PartitionLedger ledger,
            Origin origin,
            List<JournalPart> named,
            List<Gap> leftOut,
            EarlierManifest.Setting setting)
            throws ObjectStoreException {
        EarlierVersions versions =
                EarlierVersions.list(store, ledger, sourceGeneration, setting.tick());
        EarlierManifest earlier = new EarlierManifest(store, direct, setting, ledger, named);
        List<Outcome> lossy = new ArrayList<>();
        for (ManifestRef ref : versions.candidates()) {
            PartitionManifest base = ref.exists() ? versions.read(ref).orElse(null) : null;
            if (base != null || !ref.exists()) {
                try {
                    Outcome outcome =
                            read(
                                    earlier.from(
                                            base,
                                            versions.after(base == null ? ref : base.ref()),
                                            versions.findings(base)),
                                    origin,
                                    leftOut,
                                    Reach.EARLIER_TICK);
                    if (outcome.lost().isEmpty()) {
                        return outcome;
                    }
                    lossy.add(outcome);
                } catch (ObjectStoreException.NotFound | CorruptObjectException _) {
                    // A page is gone or damaged: what others cannot give is reported.
                }
            }
        }
        // Of two that lose the same, a later version may tell that the objects went on purpose.
        Optional<Outcome> best =
                lossy.stream()
                        .min(
                                Comparator.comparingLong(Outcome::lostOffsets)
                                        .thenComparing(Outcome::namesObjects));
        Outcome without =
                read(
                        earlier.from(
                                null, versions.after(ManifestRef.NONE), versions.findings(null)),
                        origin,
                        leftOut,
                        Reach.EARLIER_TICK);
        return best.filter(outcome -> outcome.lostOffsets() <= without.lostOffsets())
                .orElse(without);
    }

    private Outcome read(
            ManifestChoice.Chosen chosen, Origin origin, List<Gap> leftOut, Reach reach)
            throws ObjectStoreException {
        List<Finding> findings = new ArrayList<>(chosen.findings());
        Optional<PartitionManifest> manifest = chosen.manifest();
        List<JournalPart> sections = chosen.sections();
        PartitionState state = state(chosen.known(), manifest, sections, reach, findings);
        List<JournalPart> needed =
                sections.stream()
                        .filter(part ->
                                part.section().hasRecords()
                                        && part.section().endOffset() > state.archivedEnd()
                                        && part.section().baseOffset() < state.highWatermark())
                        .toList();
        PartitionPlan plan = new PartitionPlan(state, origin, manifest, needed, leftOut);
        for (PartitionPlan.Lost lost : plan.lost()) {
            findings.add(
                    reach == Reach.EARLIER_TICK
                            ? EarlierManifest.notKept(
                                    state,
                                    lost.baseOffset(),
                                    lost.endOffset(),
                                    "these records existed at the cut")
                            : hole(state, lost.baseOffset(), lost.endOffset()));
        }
        if (manifest.isPresent()) {
            findings.addAll(missingSegments(manifest.get(), state, leftOut));
        }
        List<Finding> faults = direct.faultsOf(needed);
        findings.addAll(faults);
        return new Outcome(
                plan.without(faults.stream().map(Finding::key).collect(Collectors.toSet())),
                findings);
    }

    private PartitionState state(
            PartitionState known,
            Optional<PartitionManifest> manifest,
            List<JournalPart> sections,
            Reach reach,
            List<Finding> findings) {
        long logStart = known.logStart();
        long end = known.highWatermark();
        long archivedEnd = known.archivedEnd();
        ManifestRef ref = known.manifest();
        if (manifest.isPresent()) {
            PartitionManifest found = manifest.get();
            // what was deleted counts as archived, also when no journal tells of it yet
            if (found.archivedEnd() > Math.max(end, found.logStart())) {
                findings.add(
                        Finding.of(
                                Kind.JOURNAL_HOLE,
                                reach == Reach.ALL ? Severity.LOST : Severity.WARNING,
                                BucketKeys.partitionPrefix(known.topicName(), known.id()),
                                known.topicName(),
                                known.id(),
                                found.archivedEnd(),
                                found.archivedEnd(),
                                "segments reach further than the journals: their records come back, but the newest journals are missing, and what only they held is lost: archivedEnd="
                                        + found.archivedEnd()
                                        + ", journaledEnd="
                                        + end));
            }
            logStart = Math.max(logStart, found.logStart());
            end = Math.max(end, Math.max(logStart, found.archivedEnd()));
            archivedEnd = Math.max(logStart, found.archivedEnd());
            ref = found.ref();
        } else if (!ref.exists()) {
            archivedEnd = logStart;
        }
        return restored(
                known, logStart, archivedEnd, end, ref, epochsBehind(known, manifest), sections);
    }

    private PartitionState restored(
            PartitionState known,
            long logStart,
            long archivedEnd,
            long end,
            ManifestRef ref,
            List<EpochStart> epochsBehind,
            List<JournalPart> sections) {
        PartitionLedger ledger = PartitionLedger.from(known);
        if (logStart <= known.highWatermark()) {
            ledger.moveLogStart(logStart);
        }
        PartitionState moved = ledger.snapshot();
        List<EpochStart> epochs = new ArrayList<>(moved.epochs());
        epochs.addAll(epochsBehind);
        // Journals that are lost may have more of a producer: it is forgotten. An end that only a
        // deletion has moved is no such loss.
        List<ProducerState> producers =
                end > Math.max(known.highWatermark(), logStart)
                        ? List.of()
                        : moved.producers().stream()
                                .filter(producer ->
                                        !isEndedInSegments(producer, logStart, archivedEnd))
                                .toList();
        return new PartitionState(
                known.id(),
                known.topicName(),
                known.topicRecord(),
                known.baseEpoch(),
                logStart,
                archivedEnd,
                end,
                ref,
                epochs,
                aborted(moved, archivedEnd, sections),
                producers);
    }

    /// Segments end in front of open transactions, so a transaction that they reach into was ended
    /// in a lost journal. One whose first records were only deleted is still open.
    private static boolean isEndedInSegments(
            ProducerState producer, long logStart, long archivedEnd) {
        return Math.max(logStart, producer.openTxnFirstOffset().orElse(archivedEnd)) < archivedEnd;
    }

    /// Leader epochs that only segments tell, because they reach further than the journals.
    private static List<EpochStart> epochsBehind(
            PartitionState known, Optional<PartitionManifest> manifest) {
        int last = known.epochs().isEmpty() ? -1 : known.epochs().getLast().epoch();
        return manifest.map(PartitionManifest::epochStarts).orElse(List.of()).stream()
                .filter(epoch ->
                        epoch.epoch() > last && epoch.startOffset() >= known.highWatermark())
                .toList();
    }

    /// Those that end above `archivedEnd`; a checkpoint may have forgotten some of them when it
    /// knew a later archived end, journals have not.
    private static List<AbortedTxn> aborted(
            PartitionState moved, long archivedEnd, List<JournalPart> sections) {
        TreeSet<AbortedTxn> aborted =
                new TreeSet<>(
                        Comparator.comparingLong(AbortedTxn::markerOffset)
                                .thenComparingLong(AbortedTxn::producerId));
        aborted.addAll(moved.aborted());
        for (JournalPart part : sections) {
            aborted.addAll(part.section().aborted());
        }
        aborted.removeIf(txn ->
                txn.markerOffset() < archivedEnd || txn.markerOffset() >= moved.highWatermark());
        return List.copyOf(aborted);
    }

    private static Finding hole(PartitionState state, long baseOffset, long endOffset) {
        return Finding.of(
                Kind.JOURNAL_HOLE,
                Severity.LOST,
                BucketKeys.partitionPrefix(state.topicName(), state.id()),
                state.topicName(),
                state.id(),
                baseOffset,
                endOffset,
                "neither segment objects nor journals hold these records");
    }

    private List<Finding> missingSegments(
            PartitionManifest manifest, PartitionState state, List<Gap> leftOut)
            throws ObjectStoreException {
        List<Finding> findings = new ArrayList<>();
        List<Gap> gaps = new ArrayList<>();
        List<SegmentEntry> entries = named(manifest, state, gaps, findings);
        gaps.stream()
                .filter(gap ->
                        gap.reason() == Gap.Reason.LOST
                                && gap.endOffset() > state.logStart()
                                && PartitionPlan.skip(leftOut, gap.baseOffset()) < gap.endOffset())
                .forEach(gap -> findings.add(lostBefore(manifest, gap)));
        if (entries.isEmpty()) {
            return findings;
        }
        Map<String, ObjectInfo> there = sizes.of(manifest.topicName(), manifest.id(), entries);
        for (SegmentEntry entry : entries) {
            String key = entry.key(manifest.topicName(), manifest.id());
            ObjectInfo object = there.get(key);
            Long bytes = object == null ? null : object.bytes();
            if (bytes == null || !StoredSizes.fits(entry, bytes)) {
                findings.add(
                        Finding.of(
                                bytes == null ? Kind.MISSING_OBJECT : Kind.SIZE_MISMATCH,
                                bytes == null ? Severity.LOST : Severity.CORRUPT,
                                key,
                                manifest.topicName(),
                                manifest.id(),
                                entry.baseOffset(),
                                entry.endOffset(),
                                bytes == null
                                        ? "segment that the manifest names is missing"
                                        : "segment has another size than its manifest says: bytes="
                                                + bytes
                                                + ", expectedBytes="
                                                + entry.bytes()));
            }
        }
        return findings;
    }

    private static Finding lostBefore(PartitionManifest manifest, Gap gap) {
        return Finding.of(
                Kind.GAP,
                Severity.INFO,
                BucketKeys.partitionPrefix(manifest.topicName(), manifest.id()),
                manifest.topicName(),
                manifest.id(),
                gap.baseOffset(),
                gap.endOffset(),
                "these records were lost, and somebody accepted that");
    }

    /// All segments that are to be there, those of pages too.
    ///
    /// @param gaps told what is left out between them
    private List<SegmentEntry> named(
            PartitionManifest manifest,
            PartitionState state,
            List<Gap> gaps,
            List<Finding> findings)
            throws ObjectStoreException {
        List<SegmentEntry> entries = new ArrayList<>();
        long start = state.logStart();
        long end = state.highWatermark();
        for (PageRef page : manifest.pagesIn(start, end)) {
            String key = page.key(manifest.topicName(), manifest.id());
            try {
                SegmentRun rows =
                        ManifestStore.readPage(store, manifest.topicName(), manifest.id(), page)
                                .rows();
                entries.addAll(rows.entriesIn(start, end));
                gaps.addAll(rows.gaps());
            } catch (ObjectStoreException.NotFound e) {
                findings.add(
                        badPage(state, page, Kind.MISSING_OBJECT, key, "manifest page is missing"));
            } catch (CorruptObjectException e) {
                findings.add(
                        badPage(
                                state,
                                page,
                                Kind.UNREADABLE_MANIFEST,
                                key,
                                "manifest page cannot be read: " + e.getMessage()));
            }
        }
        entries.addAll(manifest.inline().entriesIn(start, end));
        gaps.addAll(manifest.gaps());
        return entries;
    }

    private static Finding badPage(
            PartitionState state, PageRef page, Kind kind, String key, String fact) {
        return Finding.of(
                kind,
                kind == Kind.MISSING_OBJECT ? Severity.LOST : Severity.CORRUPT,
                key,
                state.topicName(),
                state.id(),
                page.baseOffset(),
                page.endOffset(),
                fact + ": key=" + key);
    }
}
