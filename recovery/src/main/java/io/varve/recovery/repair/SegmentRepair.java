// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.repair;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.pack.PackFacts;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.pack.PackWriter;
import io.varve.manifest.pack.SectionBuilder;
import io.varve.manifest.partition.Gap;
import io.varve.manifest.partition.ManifestChange;
import io.varve.manifest.partition.ManifestDelta;
import io.varve.manifest.partition.ManifestRank;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.ManifestStore.CommitResult;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.state.AbortedTxn;
import io.varve.manifest.state.PartitionState;
import io.varve.manifest.state.PartitionState.ManifestRef;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.PutMode;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.audit.AuditFinding;
import io.varve.recovery.content.JournalPart;
import io.varve.recovery.content.PartitionContent;
import io.varve.recovery.content.PartitionPlan;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// Makes a segment object again from journals and other segments that still hold its records, under
/// a new name: the next manifest version names that one in place of the old. A leader that writes
/// the same version at the same time goes on from ours.
///
/// Compacted segments are left alone: what compaction took out would come back. Owner: the caller's
/// thread.
final class SegmentRepair {
    private static final String REASON = "damaged, made again";

    private final Remains remains;
    private final RepairRun.Settings settings;

    SegmentRepair(Remains remains, RepairRun.Settings settings) {
        this.remains = remains;
        this.settings = settings;
    }

    /// What is needed to make it again.
    ///
    /// @param parts hold all its records, by offset
    private record Found(
            PartitionPlan plan,
            PartitionManifest manifest,
            SegmentEntry entry,
            List<JournalPart> parts,
            List<AbortedTxn> aborted) {}

    Way segment(ObjectName.Segment name) throws ObjectStoreException, RecoveryException {
        Optional<PartitionManifest> known = remains.manifest(name.partition());
        if (name.isDirect()
                && name.endOffset() > known.map(PartitionManifest::archivedEnd).orElse(0L)) {
            return new Way.None(RepairRun.NEEDS_A_DISK);
        }
        if (known.isEmpty()) {
            return new Way.None("no manifest that names it can be read");
        }
        PartitionPlan plan = remains.partition(name.partition()).orElseThrow();
        PartitionManifest manifest = known.get();
        SegmentEntry entry = ManifestStore.entry(remains.store, manifest, name).orElse(null);
        if (entry == null) {
            return new Way.None("the newest manifest does not name it any more");
        }
        if (entry.compacted()) {
            return lost(
                    plan,
                    entry,
                    "it was compacted, and what compaction removed must not come back; restore it from an old version or a backup");
        }
        List<JournalPart> all = parts(name, remains.history(manifest));
        List<JournalPart> parts =
                all.stream()
                        .filter(part ->
                                part.section().hasRecords()
                                        && part.section().endOffset()
                                                > entry.baseOffset() // A direct segment that is
                                        // there is among the
                                        // segments.
                                        && !part.isDirect()
                                        && part.section().baseOffset() < entry.endOffset())
                        .sorted(
                                Comparator.comparingLong(
                                        (JournalPart part) -> part.section().baseOffset()))
                        .toList();
        long position = entry.baseOffset();
        for (JournalPart part : parts) {
            if (part.section().baseOffset() <= position) {
                position = Math.max(position, part.section().endOffset());
            }
        }
        if (position < entry.endOffset()) {
            return lost(
                    plan,
                    entry,
                    "no journal or other segment holds its records from offset "
                            + position
                            + " on; start a broker that still has them on its disk, restore the object from an old version or a backup, or let readers pass over its offsets with --accept-loss");
        }
        Set<AbortedTxn> aborted = new LinkedHashSet<>();
        all.forEach(part -> aborted.addAll(part.section().aborted()));
        Found found = new Found(plan, manifest, entry, parts, List.copyOf(aborted));
        return new Way.Possible(
                "journals and segments that still hold its records", () -> write(found));
    }

    /// The way for a topic that has borrowed the object. Only the object itself would help: what
    /// other objects of its owner hold at these offsets may be of a later history.
    ///
    /// @return empty when the finding is not about a borrowed row
    Optional<Way> borrowed(AuditFinding finding) throws ObjectStoreException, RecoveryException {
        Long base = finding.baseOffset();
        if (base == null || BucketKeys.parse(finding.key()) instanceof ObjectName.Page) {
            return Optional.empty();
        }
        for (PartitionPlan plan : remains.plan().partitions()) {
            PartitionManifest manifest = plan.manifest().orElse(null);
            if (manifest != null
                    && manifest.borrowed() > 0
                    && plan.topicName().equals(finding.topic())
                    && Objects.equals(finding.partition(), plan.id().partition())) {
                for (SegmentEntry row :
                        ManifestStore.entriesIn(remains.store, manifest, base, base + 1)) {
                    if (row.isBorrowed()
                            && row.key(plan.topicName(), plan.id()).equals(finding.key())) {
                        return Optional.of(
                                lost(
                                        plan,
                                        row,
                                        "the restored topic "
                                                + plan.topicName()
                                                + " has borrowed it; restore it from an old version or a backup, restore the topic again, or let readers pass over its offsets with --accept-loss"));
                    }
                }
            }
        }
        return Optional.empty();
    }

    /// With the loss accepted, readers pass over its offsets.
    private Way lost(PartitionPlan plan, SegmentEntry entry, String why) {
        return !settings.acceptLoss()
                ? new Way.None(why)
                : new Way.Possible(
                        "nothing: readers pass over its offsets from now on",
                        () -> writeOff(plan, entry));
    }

    private void writeOff(PartitionPlan plan, SegmentEntry entry) throws IOException {
        try {
            PartitionManifest manifest = ofThisGeneration(plan);
            Gap gap =
                    new Gap(
                            Math.max(entry.baseOffset(), manifest.logStart()),
                            entry.endOffset(),
                            Gap.Reason.LOST);
            replace(manifest, entry, List.of(), List.of(gap), "lost");
        } catch (RecoveryException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /// Everything else that has records of the partition.
    private List<JournalPart> parts(ObjectName.Segment name, History history)
            throws ObjectStoreException, RecoveryException {
        List<JournalPart> parts = new ArrayList<>(remains.journaled(name.partition(), history));
        for (ObjectInfo object :
                WholeObjects.list(
                        remains.store,
                        BucketKeys.segmentPrefix(name.topicName(), name.partition()))) {
            if (BucketKeys.parse(object.key()) instanceof ObjectName.Segment other
                    && other.endOffset() >= name.baseOffset()
                    && other.baseOffset() <= name.endOffset()
                    && !object.key().equals(name.key())) {
                remains.open(object.key())
                        .flatMap(index -> index.section(name.partition()))
                        .filter(section -> history.holds(other.generation(), section))
                        .filter(section -> !other.isDirect() || history.has(section))
                        .filter(SegmentRepair::isDense)
                        .ifPresent(section -> parts.add(new JournalPart(object.key(), section)));
            }
        }
        return parts;
    }

    /// Compaction took nothing out.
    private static boolean isDense(PackSection section) {
        return section.recordCount() == section.endOffset() - section.baseOffset();
    }

    private void write(Found found) throws IOException {
        Path file =
                settings.temporary()
                        .resolve("segment-" + Long.toHexString(settings.random().nextLong()));
        try (PackWriter writer = PackWriter.toFile(file)) {
            PartitionManifest manifest = ofThisGeneration(found.plan());
            SegmentEntry old = found.entry();
            SectionBuilder section =
                    writer.section(
                            manifest.id(), manifest.topicName(), old.baseOffset(), found.aborted());
            copy(found, section);
            PackWriter.Written written =
                    writer.finish(
                            PackFacts.segment(
                                    remains.plan().clusterId(),
                                    remains.plan().shards().getFirst().from(),
                                    settings.writer(),
                                    settings.clock().millis()));
            SegmentEntry made =
                    SegmentEntry.of(
                            written.index(),
                            manifest.generation(),
                            manifest.version() + 1,
                            settings.random().nextLong(),
                            false);
            requireSame(old, made);
            replace(manifest, old, made, written);
        } catch (RecoveryException e) {
            throw new IOException(e.getMessage(), e);
        } finally {
            Files.deleteIfExists(file);
        }
    }

    /// Versions that older generations add behind the cut do not count.
    private PartitionManifest ofThisGeneration(PartitionPlan plan)
            throws ObjectStoreException, RecoveryException {
        int generation = remains.plan().source();
        // another segment of the partition may have been repaired just before
        PartitionManifest manifest =
                ManifestStore.newest(remains.store, plan.topicName(), plan.id(), generation)
                        .orElseThrow();
        if (manifest.generation() == generation) {
            return manifest;
        }
        ManifestChange first =
                ManifestChange.continued(
                        remains.store,
                        manifest,
                        new ManifestRank(generation, 0, 0),
                        plan.archivedEnd(),
                        settings.random(),
                        settings.clock().millis());
        return committed(first);
    }

    private PartitionManifest committed(ManifestChange change) throws ObjectStoreException {
        return switch (ManifestStore.commit(remains.store, change)) {
            case CommitResult.Committed ours -> ours.manifest();
            case CommitResult.Superseded _ ->
                    throw new ObjectStoreException.Transient(
                            "a broker wrote the same manifest version: run again", null);
        };
    }

    private void copy(Found found, SectionBuilder section) throws ObjectStoreException {
        SegmentEntry old = found.entry();
        PartitionState range =
                new PartitionState(
                        found.manifest().id(),
                        found.manifest().topicName(),
                        "",
                        0,
                        old.baseOffset(),
                        old.baseOffset(),
                        old.endOffset(),
                        ManifestRef.NONE,
                        List.of(),
                        List.of(),
                        List.of());
        PartitionPlan records =
                new PartitionPlan(
                        range,
                        PartitionPlan.Origin.NAMED,
                        Optional.empty(),
                        found.parts(),
                        List.of());
        new PartitionContent(remains.store, records)
                .read(old.baseOffset(), batch -> append(section, batch));
    }

    private static boolean append(SectionBuilder section, BatchHeader batch) {
        try {
            section.append(batch.bytes());
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void requireSame(SegmentEntry old, SegmentEntry made) {
        if (made.endOffset() != old.endOffset() || !old.hasSameRecordsAs(made)) {
            throw new CorruptObjectException(
                    "records differ from those that the manifest tells of: made="
                            + made
                            + ", expected="
                            + old);
        }
    }

    private void replace(
            PartitionManifest before,
            SegmentEntry old,
            SegmentEntry made,
            PackWriter.Written written)
            throws ObjectStoreException {
        String key = made.key(before.topicName(), before.id());
        remains.store.put(key, written.body(), PutMode.IF_ABSENT);
        Optional<PackIndex> seen = remains.open(key);
        if (seen.isEmpty() || seen.get().indexCrc() != made.indexCrc()) {
            throw new CorruptObjectException("segment came back changed: object=" + key);
        }
        replace(before, old, List.of(made), List.of(), REASON);
    }

    private void replace(
            PartitionManifest before,
            SegmentEntry old,
            List<SegmentEntry> made,
            List<Gap> gaps,
            String reason)
            throws ObjectStoreException {
        long deleteAfterMs =
                remains.store.serverTime().toEpochMilli() + settings.grace().toMillis();
        ManifestChange change =
                ManifestChange.next(
                        remains.store,
                        before,
                        before.rank(),
                        List.of(
                                new ManifestDelta.ReplaceSegments(
                                        List.of(old), made, gaps, reason, deleteAfterMs)),
                        settings.random(),
                        deleteAfterMs);
        var _ = committed(change);
    }
}
