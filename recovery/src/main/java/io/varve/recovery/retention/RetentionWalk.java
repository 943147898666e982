// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.retention;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.metadata.RetentionLimits;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.PageRef;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.content.JournalPart;
import io.varve.recovery.content.PartitionPlan;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// What retention would delete of a restored partition, by the archiver's rule: whole segments go,
/// oldest first. Records that only journals hold count as one segment for each journal. Stateless.
public final class RetentionWalk {

    private RetentionWalk() {}

    /// What would go.
    ///
    /// @param logStart where the partition would start
    /// @param spanMs between the newest records of the first and the last segment that go
    public record Deleted(long logStart, long bytes, long spanMs) {}

    /// A segment, a journal's part, or all segments of a page.
    private record Piece(long endOffset, long bytes, long maxTimestampMs, @Nullable PageRef page) {}

    /// The timestamp that decides when retention by time first deletes something; empty when the
    /// partition has no record with a timestamp.
    static OptionalLong oldestMs(ObjectStore store, PartitionPlan plan)
            throws ObjectStoreException {
        for (Piece piece : pieces(plan)) {
            OptionalLong first =
                    opened(store, plan, piece).stream()
                            .mapToLong(Piece::maxTimestampMs)
                            .filter(timeMs -> timeMs >= 0)
                            .findFirst();
            if (first.isPresent()) {
                return first;
            }
        }
        return OptionalLong.empty();
    }

    static long bytes(PartitionPlan plan) {
        return plan.archivedBytes() + plan.journaledBytes();
    }

    public static Deleted deleted(
            ObjectStore store, PartitionPlan plan, RetentionLimits limits, long nowMs)
            throws ObjectStoreException {
        Deque<Piece> left = new ArrayDeque<>(pieces(plan));
        long leftBytes = left.stream().mapToLong(Piece::bytes).sum();
        List<Piece> gone = new ArrayList<>();
        while (!left.isEmpty()) {
            Piece piece = left.removeFirst();
            boolean old =
                    piece.maxTimestampMs() >= 0 && nowMs - piece.maxTimestampMs() > limits.ms();
            if (old || leftBytes - piece.bytes() >= limits.bytes()) {
                gone.add(piece);
                leftBytes -= piece.bytes();
            } else if (piece.page() != null) {
                left = new ArrayDeque<>(opened(store, plan, piece));
            } else {
                break;
            }
        }
        return gone.isEmpty()
                ? new Deleted(plan.logStart(), 0, 0)
                : new Deleted(
                        gone.getLast().endOffset(),
                        gone.stream().mapToLong(Piece::bytes).sum(),
                        gone.getLast().maxTimestampMs() - gone.getFirst().maxTimestampMs());
    }

    private static List<Piece> pieces(PartitionPlan plan) {
        List<Piece> pieces = new ArrayList<>();
        plan.manifest()
                .ifPresent(manifest -> {
                    manifest.pages().stream()
                            .filter(page -> page.segments() > 0)
                            .forEach(page ->
                                    pieces.add(
                                            new Piece(
                                                    page.endOffset(),
                                                    page.segmentBytes(),
                                                    page.maxTimestampMs(),
                                                    page)));
                    manifest.entries().forEach(entry -> pieces.add(piece(entry)));
                });
        for (JournalPart part : plan.journalParts()) {
            PackSection section = part.section();
            pieces.add(
                    new Piece(
                            section.endOffset(), section.length(), section.maxTimestampMs(), null));
        }
        pieces.removeIf(piece -> piece.endOffset() <= plan.logStart());
        return pieces;
    }

    private static Piece piece(SegmentEntry entry) {
        return new Piece(entry.endOffset(), entry.bytes(), entry.maxTimestampMs(), null);
    }

    /// The segments of a page. One that cannot be read is a finding of the plan; here it counts as
    /// one segment.
    private static List<Piece> opened(ObjectStore store, PartitionPlan plan, Piece piece)
            throws ObjectStoreException {
        PageRef page = piece.page();
        if (page == null) {
            return List.of(piece);
        }
        try {
            return ManifestStore.readPage(store, plan.topicName(), plan.id(), page)
                    .rows()
                    .entries()
                    .stream()
                    .filter(entry -> entry.endOffset() > plan.logStart())
                    .map(RetentionWalk::piece)
                    .toList();
        } catch (ObjectStoreException.NotFound | CorruptObjectException _) {
            return List.of(
                    new Piece(piece.endOffset(), piece.bytes(), piece.maxTimestampMs(), null));
        }
    }
}
