// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.undo;

import io.varve.manifest.partition.Gap;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.partition.SegmentRun;
import io.varve.manifest.state.EpochStart;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.topic.BorrowedRows;
import io.varve.recovery.topic.Borrower;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/// The deleted records of one partition, as rows that end at its log start. Immutable.
///
/// @param epochs leader epochs of these records
/// @param missing offsets that were deleted since the tick and that no snapshot gives
public record Front(Borrower borrower, List<EpochStart> epochs, long missing) {
    /// Takes each offset from the newest piece that has it.
    static Front of(
            ObjectStore store, PartitionPlan present, List<TopicHistory.Piece> pieces, long nowMs)
            throws ObjectStoreException {
        long start = present.logStart();
        // The first row may begin below the start.
        long border = start;
        long missing = 0;
        List<SegmentEntry> entries = new ArrayList<>();
        List<Gap> gaps = new ArrayList<>();
        List<EpochStart> epochs = List.of();
        for (TopicHistory.Piece piece : pieces.reversed()) {
            long base = piece.plan().logStart();
            if (base >= Math.min(start, piece.endOffset())) {
                continue;
            }
            long end = Math.min(piece.endOffset(), border);
            if (end < border) {
                gaps.addFirst(new Gap(end, border, Gap.Reason.DELETED));
                missing += border - end;
            }
            if (base < end) {
                SegmentRun rows = BorrowedRows.below(store, piece.plan(), end, nowMs);
                entries.addAll(0, rows.entries());
                gaps.addAll(0, rows.gaps());
                border =
                        LongStream.concat(
                                        rows.entries().stream().mapToLong(SegmentEntry::baseOffset),
                                        rows.gaps().stream().mapToLong(Gap::baseOffset))
                                .reduce(base, Math::min);
            }
            epochs = EpochStart.joined(piece.plan().state().epochs(), start, epochs);
            start = base;
        }
        if (!pieces.isEmpty()) {
            missing += Math.max(0, start - pieces.getFirst().plan().logStart());
        }
        SegmentRun rows = new SegmentRun(start, present.logStart(), entries, gaps);
        return new Front(new Borrower(present.topicName(), present.id(), rows), epochs, missing);
    }

    public SegmentRun rows() {
        return borrower.rows();
    }

    /// By how much the log start goes back.
    public long offsets() {
        return rows().endOffset() - rows().baseOffset();
    }

    /// How many offsets of some rows lie outside of their gaps.
    public static long withRecords(SegmentRun rows) {
        return rows.endOffset()
                - rows.baseOffset()
                - rows.gaps().stream()
                        .mapToLong(gap ->
                                Math.max(
                                        0,
                                        Math.min(gap.endOffset(), rows.endOffset())
                                                - Math.max(gap.baseOffset(), rows.baseOffset())))
                        .sum();
    }
}
