// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.retention;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.metadata.RetentionLimits;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.PageRef;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.partition.SegmentTimes;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.content.JournalPart;
import io.varve.recovery.content.PartitionPlan;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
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
    private record Piece(
            long endOffset,
            long bytes,
            long maxTimestampMs,
            @Nullable SegmentEntry entry,
            @Nullable PageRef page) {
        Piece(long endOffset, long bytes, long maxTimestampMs) {
            this(endOffset, bytes, maxTimestampMs, null, null);
        }
    }

    /// The time that decides when retention by time first deletes something; empty when the age of
    /// no piece is known.
    ///
    /// @param lostAtMs about when the partition was lost, or earlier
    static OptionalLong oldestMs(ObjectStore store, PartitionPlan plan, long lostAtMs)
            throws ObjectStoreException {
        for (Iterator<Piece> pieces = pieces(plan); pieces.hasNext(); ) {
            for (Piece segment : opened(store, plan, pieces.next())) {
                // A journal's part with a timestamp ahead is young by either measure.
                OptionalLong timeMs =
                        agedFromMs(
                                store,
                                plan,
                                segment,
                                segment.entry() == null ? Long.MAX_VALUE : lostAtMs);
                if (timeMs.isPresent()) {
                    return timeMs;
                }
            }
        }
        return OptionalLong.empty();
    }

    /// Empty for a piece without a usable timestamp, unless it is a segment that can be read.
    private static OptionalLong agedFromMs(
            ObjectStore store, PartitionPlan plan, Piece piece, long nowMs)
            throws ObjectStoreException {
        SegmentEntry entry = piece.entry();
        if (entry != null) {
            return SegmentTimes.agedFromMs(store, plan.manifest().orElseThrow(), entry, nowMs);
        }
        return SegmentTimes.isUsable(piece.maxTimestampMs(), nowMs)
                ? OptionalLong.of(piece.maxTimestampMs())
                : OptionalLong.empty();
    }

    static long bytes(PartitionPlan plan) {
        return plan.archivedBytes() + plan.journaledBytes();
    }

    /// @param restoredAtMs from then on records count whose age is not known: they get a segment
    ///   after the restore
    public static Deleted deleted(
            ObjectStore store,
            PartitionPlan plan,
            RetentionLimits limits,
            long restoredAtMs,
            long nowMs)
            throws ObjectStoreException {
        Iterator<Piece> pieces = pieces(plan);
        Deque<Piece> left = new ArrayDeque<>();
        if (limits.bytes() != RetentionLimits.NONE) {
            pieces.forEachRemaining(left::add); // only then does their sum count
        }
        long leftBytes = left.stream().mapToLong(Piece::bytes).sum();
        List<Piece> gone = new ArrayList<>();
        while (!left.isEmpty() || pieces.hasNext()) {
            Piece piece = left.isEmpty() ? pieces.next() : left.removeFirst();
            boolean tooMuch = leftBytes - piece.bytes() >= limits.bytes();
            if (!tooMuch && piece.page() != null) {
                opened(store, plan, piece).reversed().forEach(left::addFirst);
            } else if (tooMuch
                    || (limits.ms() != RetentionLimits.NONE
                            && nowMs - agedFromMs(store, plan, piece, nowMs).orElse(restoredAtMs)
                                    > limits.ms())) {
                gone.add(piece);
                leftBytes -= piece.bytes();
            } else {
                break;
            }
        }
        if (gone.isEmpty()) {
            return new Deleted(plan.logStart(), 0, 0);
        }
        OptionalLong firstMs = agedFromMs(store, plan, gone.getFirst(), nowMs);
        OptionalLong lastMs = agedFromMs(store, plan, gone.getLast(), nowMs);
        return new Deleted(
                gone.getLast().endOffset(),
                gone.stream().mapToLong(Piece::bytes).sum(),
                firstMs.isPresent() && lastMs.isPresent()
                        ? lastMs.getAsLong() - firstMs.getAsLong()
                        : 0);
    }

    /// Oldest first. Those of journals are made when they are reached: a partition has hundreds.
    private static Iterator<Piece> pieces(PartitionPlan plan) {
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
                                                    null,
                                                    page)));
                    manifest.entries().forEach(entry -> pieces.add(piece(entry)));
                });
        Stream<Piece> journaled =
                plan.journalParts().stream()
                        .map(JournalPart::section)
                        .map(section ->
                                new Piece(
                                        section.endOffset(),
                                        section.length(),
                                        section.maxTimestampMs()));
        return Stream.concat(pieces.stream(), journaled)
                .filter(piece -> piece.endOffset() > plan.logStart())
                .iterator();
    }

    private static Piece piece(SegmentEntry entry) {
        return new Piece(
                entry.endOffset(), entry.retainedBytes(), entry.maxTimestampMs(), entry, null);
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
            return List.of(new Piece(piece.endOffset(), piece.bytes(), piece.maxTimestampMs()));
        }
    }
}
