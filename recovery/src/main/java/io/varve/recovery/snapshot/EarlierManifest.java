// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.partition.ManifestChange;
import io.varve.manifest.partition.ManifestDelta;
import io.varve.manifest.partition.ManifestRank;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.state.PartitionLedger;
import io.varve.manifest.state.PartitionState;
import io.varve.manifest.state.PartitionState.ManifestRef;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Finding;
import io.varve.recovery.Finding.Kind;
import io.varve.recovery.Finding.Severity;
import io.varve.recovery.content.JournalPart;
import io.varve.recovery.content.Whereabouts;
import io.varve.recovery.content.Whereabouts.Span;
import io.varve.recovery.snapshot.ManifestChoice.Chosen;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Makes the manifest of one partition at an earlier tick: a version from before the tick, and the
/// segments that were first written after it, up to the last stable offset. A segment's index
/// cannot know the aborts that a restore adds, so the rest comes from journals, or from where the
/// records of thinned ones are (decision 0050). Owner: one thread.
final class EarlierManifest {
    private final ObjectStore store;
    private final DirectSegments direct;
    private final Setting setting;
    private final PartitionState known;
    private final long stableEnd;
    private final List<JournalPart> sections;

    /// What all partitions of a shard share.
    ///
    /// @param target the generation that a restore makes

    record Setting(int target, Instant tick, ThinnedJournals thinned) {}

    EarlierManifest(
            ObjectStore store,
            DirectSegments direct,
            Setting setting,
            PartitionLedger ledger,
            List<JournalPart> sections) {
        this.store = store;
        this.direct = direct;
        this.setting = setting;
        this.known = ledger.snapshot();
        this.stableEnd = ledger.lastStableOffset();
        this.sections = sections;
    }

    /// @param before a version, or null for none
    /// @param later the versions after it, oldest first
    /// @param findings what is to be said of the versions that were passed over
    /// @throws ObjectStoreException.NotFound a page of `before` is gone
    Chosen from(@Nullable PartitionManifest before, List<ManifestRef> later, List<Finding> findings)
            throws ObjectStoreException {
        ManifestRank rank = new ManifestRank(setting.target(), 0, 0);
        PartitionManifest base =
                before != null
                        ? before
                        : PartitionManifest.first(
                                known.topicName(), known.id(), rank, known.logStart());
        long position = Math.max(base.archivedEnd(), known.logStart());
        LaterSegments segments =
                LaterSegments.read(store, known, later, Math.min(position, stableEnd));
        boolean bare = position == Math.max(base.logStart(), known.logStart());
        List<SegmentEntry> added = segments.run(position, stableEnd, bare);
        Optional<PartitionManifest> manifest =
                added.isEmpty() && base.archivedEnd() <= stableEnd
                        ? Optional.ofNullable(before)
                        : Optional.of(
                                ManifestChange.resumed(
                                        store, base, rank, deltas(base, added), stableEnd));
        long archivedEnd =
                Math.max(known.logStart(), manifest.map(PartitionManifest::archivedEnd).orElse(0L));
        List<Finding> all = new ArrayList<>(findings);
        all.addAll(changedSince(base));
        return new Chosen(
                manifest.isEmpty() ? known.withManifest(ManifestRef.NONE) : known,
                manifest,
                found(segments, archivedEnd),
                all);
    }

    private List<ManifestDelta> deltas(PartitionManifest base, List<SegmentEntry> added) {
        List<ManifestDelta> deltas = new ArrayList<>();
        if (base.logStart() < known.logStart() && base.archivedEnd() <= known.logStart()) {
            deltas.add(
                    new ManifestDelta.MoveLogStart(
                            known.logStart(), "below log start", setting.tick().toEpochMilli()));
        }
        for (SegmentEntry entry : added) {
            deltas.add(
                    new ManifestDelta.AddSegment(
                            entry,
                            known.epochs().stream()
                                    .filter(epoch -> epoch.startOffset() < entry.endOffset())
                                    .toList()));
        }
        return deltas;
    }

    /// What a version from after the tick has lost of it.
    private List<Finding> changedSince(PartitionManifest base) throws ObjectStoreException {
        List<Finding> findings = new ArrayList<>();
        long start = Math.min(Math.max(base.logStart(), known.logStart()), stableEnd);
        if (start > known.logStart()) {
            findings.add(
                    notKept(
                            known,
                            known.logStart(),
                            start,
                            "these records were deleted after the cut"));
        }
        if (start < stableEnd && base.archivedEnd() > stableEnd && wasCompactedSince(base, start)) {
            findings.add(
                    notKept(
                            known,
                            start,
                            stableEnd,
                            "some of these records may have been compacted after the cut"));
        }
        return findings;
    }

    /// A round replaces the oldest segments first, by the keys of all that follow. So a segment
    /// that ends before the tick may have lost records to later ones.
    private boolean wasCompactedSince(PartitionManifest base, long start)
            throws ObjectStoreException {
        ManifestRef named = known.manifest();
        return ManifestStore.entriesIn(store, base, start, stableEnd).stream()
                .filter(entry ->
                        entry.compacted()
                                && entry.recordCount()
                                        < entry.objectEndOffset() - entry.baseOffset())
                .anyMatch(entry ->
                        base.ref().equals(named)
                                || entry.generation() > named.generation()
                                || (entry.generation() == named.generation()
                                        && entry.madeForVersion() > named.version()));
    }

    /// Records of an earlier tick that cannot be had.
    static Finding notKept(PartitionState partition, long baseOffset, long endOffset, String fact) {
        return Finding.of(
                Kind.GAP,
                Severity.LOST,
                BucketKeys.partitionPrefix(partition.topicName(), partition.id()),
                partition.topicName(),
                partition.id(),
                baseOffset,
                endOffset,
                fact
                        + ", and the bucket no longer has them; the topic's restore.window.ms was shorter, or objects are lost: topic="
                        + partition.topicName()
                        + ", partition="
                        + partition.id().partition()
                        + ", baseOffset="
                        + baseOffset
                        + ", endOffset="
                        + endOffset);
    }

    /// The sections, those of thinned journals with the whereabouts of their records where these
    /// are needed. A section whose records are nowhere is left out; a direct one stays, so that its
    /// segment is reported.
    private List<JournalPart> found(LaterSegments segments, long archivedEnd)
            throws ObjectStoreException {
        List<JournalPart> found = new ArrayList<>();
        Set<String> faulty =
                direct
                        .faultsOf(
                                sections.stream()
                                        .filter(part -> part.section().endOffset() > archivedEnd)
                                        .toList())
                        .stream()
                        .map(Finding::key)
                        .collect(Collectors.toSet());
        for (JournalPart part : sections) {
            PackSection section = part.section();
            if ((part.thinned() == null && !faulty.contains(part.objectKey()))
                    || !section.hasRecords()
                    || section.endOffset() <= archivedEnd) {
                found.add(part);
                continue;
            }
            long from = Math.max(section.baseOffset(), archivedEnd);
            List<Span> spans = segments.spans(from, section.endOffset());
            if (spans.isEmpty()
                    && BucketKeys.parse(part.key()) instanceof ObjectName.Journal name) {
                spans = setting.thinned().copyOf(name.firstIndex(), section).stream().toList();
            }
            if (!spans.isEmpty()) {
                found.add(new JournalPart(part.key(), section, null, new Whereabouts(from, spans)));
            } else if (part.isDirect()) {
                found.add(part);
            }
        }
        return found;
    }
}
