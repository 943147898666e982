// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.topic;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.pack.DirectSegment;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.pack.PackSection.SparsePoint;
import io.varve.manifest.partition.Gap;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.PageRef;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.partition.SegmentOrigin;
import io.varve.manifest.partition.SegmentRun;
import io.varve.manifest.state.AbortedTxn;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.content.JournalPart;
import io.varve.recovery.content.PartitionPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The rows by which a new partition names the records of a planned one where they are: in its
/// segments, and after those in sections of journals or in the direct segments that journals name.
/// Reads pages, no records. Owner: the caller's thread.
public final class BorrowedRows {

    /// A row serves about so much of a section at most: the merger makes a segment of it in memory.
    private static final long ROW_BYTES = 8 << 20;

    /// A reader of a borrowed section passes over about so much at most, to find its offset.
    private static final long POINT_BYTES = 256 << 10;

    private final PartitionPlan plan;
    private final List<AbortedTxn> aborted;
    private final long nowMs;
    private final long endOffset;
    private final List<SegmentEntry> entries = new ArrayList<>();
    private final List<Gap> gaps = new ArrayList<>();
    private long position;

    private BorrowedRows(PartitionPlan plan, List<AbortedTxn> aborted, long endOffset, long nowMs) {
        this.plan = plan;
        this.aborted = aborted;
        this.endOffset = endOffset;
        this.nowMs = nowMs;
        this.position = plan.logStart();
    }

    /// From the log start to the restored end.
    ///
    /// @throws CorruptObjectException the plan has a hole
    static SegmentRun of(ObjectStore store, PartitionEnding ending, long nowMs)
            throws ObjectStoreException {
        PartitionPlan plan = ending.plan();
        return new BorrowedRows(plan, ending.opening().opened().aborted(), plan.endOffset(), nowMs)
                .read(store);
    }

    /// From the log start to an offset below which no transaction is open.
    public static SegmentRun below(
            ObjectStore store, PartitionPlan plan, long endOffset, long nowMs)
            throws ObjectStoreException {
        return new BorrowedRows(plan, plan.state().aborted(), endOffset, nowMs).read(store);
    }

    private SegmentRun read(ObjectStore store) throws ObjectStoreException {
        PartitionManifest manifest = plan.manifest().orElse(null);
        if (manifest != null) {
            long end = Math.min(endOffset, Math.min(manifest.archivedEnd(), plan.archivedEnd()));
            for (PageRef page : manifest.pagesIn(position, end)) {
                add(
                        manifest,
                        ManifestStore.readPage(store, manifest.topicName(), manifest.id(), page)
                                .rows(),
                        end);
            }
            add(manifest, manifest.inline(), end);
            position = Math.max(position, end);
        }
        for (JournalPart part : plan.journalParts()) {
            passLeftOut();
            if (position < endOffset && part.section().endOffset() > position) {
                part.holders(store).forEach(this::add);
            }
        }
        passLeftOut();
        if (position < endOffset) {
            throw missing();
        }
        return new SegmentRun(plan.logStart(), endOffset, entries, gaps);
    }

    private void add(PartitionManifest manifest, SegmentRun rows, long end) {
        if (end <= position) {
            return;
        }
        for (SegmentEntry entry : rows.entriesIn(position, end)) {
            entries.add(
                    entry.clippedAt(Math.min(entry.endOffset(), end))
                            .lentBy(manifest.topicName(), manifest.id()));
        }
        for (Gap gap : rows.gaps()) {
            if (gap.endOffset() > position && gap.baseOffset() < end) {
                gaps.add(new Gap(gap.baseOffset(), Math.min(gap.endOffset(), end), gap.reason()));
            }
        }
    }

    /// Offsets that an earlier restore of the cluster left unused.
    private void passLeftOut() {
        long next = Math.min(PartitionPlan.skip(plan.leftOut(), position), endOffset);
        if (next > position) {
            gaps.add(new Gap(position, next, Gap.Reason.LOST));
            position = next;
        }
    }

    private void add(JournalPart part) {
        PackSection section = part.section();
        long end = Math.min(section.endOffset(), endOffset);
        if (position < end && section.baseOffset() > position) {
            throw missing();
        }
        DirectSegment direct = section.direct();
        boolean isFirst = entries.isEmpty() && gaps.isEmpty();
        if (direct != null && position < end && (isFirst || section.baseOffset() == position)) {
            entries.add(
                    SegmentEntry.of(section, direct)
                            .clippedAt(end)
                            .lentBy(section.topicName(), section.partition()));
            position = end;
        }
        while (position < end) {
            SparsePoint from = section.pointForOffset(position);
            Optional<SparsePoint> to =
                    section.sparseIndex().stream()
                            .filter(point ->
                                    point.position() >= from.position() + ROW_BYTES
                                            || point.offset() >= end)
                            .findFirst();
            long rowEnd = Math.min(end, to.map(SparsePoint::offset).orElse(end));
            // The log start may lie within a batch, and a row begins with a whole one.
            long base = entries.isEmpty() && gaps.isEmpty() ? from.offset() : position;
            entries.add(
                    SegmentEntry.of(
                            origin(part, base, rowEnd),
                            base,
                            rowEnd,
                            to.map(SparsePoint::position).orElse(section.length())
                                    - from.position(),
                            section.maxTimestampMs(),
                            Math.min(section.recordCount(), rowEnd - base)));
            position = rowEnd;
        }
    }

    private SegmentOrigin.Section origin(JournalPart part, long base, long end) {
        PackSection section = part.section();
        List<SparsePoint> points = new ArrayList<>(List.of(section.sparseIndex().getFirst()));
        long first = section.pointForOffset(base).offset();
        for (SparsePoint point : section.sparseIndex()) {
            if (point.offset() >= first
                    && point.position() - points.getLast().position() >= POINT_BYTES
                    && points.getLast().offset() < end) {
                points.add(point);
            }
        }
        return new SegmentOrigin.Section(
                part.objectKey(),
                section.position(),
                section.length(),
                section.endOffset(),
                section.chunkBytes(),
                section.chunkCrcs(),
                points,
                aborted.stream()
                        .filter(txn -> txn.markerOffset() >= base && txn.firstOffset() < end)
                        .toList(),
                nowMs);
    }

    private CorruptObjectException missing() {
        return new CorruptObjectException(
                "records are missing: topic="
                        + plan.topicName()
                        + ", partition="
                        + plan.id().partition()
                        + ", baseOffset="
                        + position);
    }
}
