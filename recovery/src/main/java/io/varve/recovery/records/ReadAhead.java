// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.records;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.content.JournalPart;
import io.varve.recovery.content.PartitionContent;
import io.varve.recovery.content.PartitionPlan;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// The batches of a stretch in order, read in pieces of which several are requested at once. Memory
/// holds the window and one more piece. Owner: one thread.
final class ReadAhead implements AutoCloseable {
    private static final long PIECE_BYTES = 2 << 20;
    private static final int PIECES_MAX = 32;

    private final ObjectStore store;
    private final PartitionPlan plan;
    private final long endOffset;
    private final long windowBytes;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Deque<Span> spans = new ArrayDeque<>();
    private final Deque<Requested> requested = new ArrayDeque<>();
    private long requestedBytes;
    private long requestedEnd;

    /// The batches that hold `[baseOffset, endOffset)`; the first and the last may hold more.
    ///
    /// @param damage why the batches end early; null when they do not
    record Piece(
            long baseOffset, long endOffset, List<BatchHeader> batches, @Nullable String damage) {}

    /// Offsets up to `endOffset`, from the end of the span before.
    ///
    /// @param segment, section where its index is; both null when it is not to be split
    private record Span(
            long endOffset,
            long bytes,
            @Nullable SegmentEntry segment,
            @Nullable PackSection section) {}

    private record Requested(Future<Piece> piece, long bytes) {}

    /// @param segments those of the plan from `baseOffset` on
    ReadAhead(
            ObjectStore store,
            PartitionPlan plan,
            List<SegmentEntry> segments,
            long baseOffset,
            long endOffset,
            long windowBytes) {
        this.store = store;
        this.plan = plan;
        this.requestedEnd = baseOffset;
        this.endOffset = endOffset;
        this.windowBytes = windowBytes;
        for (SegmentEntry segment : segments) {
            spans.add(new Span(segment.baseOffset(), 0, null, null));
            spans.add(
                    new Span(
                            Math.min(segment.endOffset(), plan.archivedEnd()),
                            segment.bytes(),
                            segment,
                            null));
        }
        spans.add(new Span(plan.archivedEnd(), 0, null, null));
        for (JournalPart part : plan.journalParts()) {
            spans.add(new Span(part.section().baseOffset(), 0, null, null));
            spans.add(
                    new Span(
                            part.section().endOffset(),
                            part.section().length(),
                            null,
                            part.thinned() == null ? part.section() : null));
        }
        spans.add(new Span(endOffset, 0, null, null));
    }

    /// Null at the end.
    @Nullable Piece next() throws ObjectStoreException {
        request();
        Requested first = requested.poll();
        if (first == null) {
            return null;
        }
        requestedBytes -= first.bytes();
        request();
        try {
            return first.piece().get();
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case ObjectStoreException failed -> throw failed;
                case RuntimeException unchecked -> throw unchecked;
                case null, default -> throw new IllegalStateException("read failed", e);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ObjectStoreException.Transient("interrupted while reading", e);
        }
    }

    private void request() throws ObjectStoreException {
        while (requestedEnd < endOffset
                && requestedBytes < windowBytes
                && requested.size() < PIECES_MAX) {
            Span span = spans.remove();
            long from = requestedEnd;
            long until = Math.min(span.endOffset(), endOffset);
            if (until > from && !split(span)) {
                requested.add(new Requested(threads.submit(() -> read(from, until)), span.bytes()));
                requestedBytes += span.bytes();
                requestedEnd = until;
            }
        }
    }

    /// Puts a large span back as several, which end at points of its sparse index.
    private boolean split(Span span) throws ObjectStoreException {
        PackSection section = span.bytes() > 2 * PIECE_BYTES ? sectionOf(span) : null;
        if (section == null) {
            return false;
        }
        long end = span.endOffset();
        long endPosition = section.length();
        for (PackSection.SparsePoint point : section.sparseIndex().reversed()) {
            if (endPosition - point.position() >= PIECE_BYTES) {
                spans.addFirst(new Span(end, endPosition - point.position(), null, null));
                end = Math.min(end, point.offset());
                endPosition = point.position();
            }
        }
        spans.addFirst(new Span(end, endPosition, null, null));
        return true;
    }

    private @Nullable PackSection sectionOf(Span span) throws ObjectStoreException {
        SegmentEntry segment = span.segment();
        if (segment == null) {
            return span.section();
        }
        PartitionManifest manifest = plan.manifest().orElseThrow();
        try {
            return segment.sectionIn(ManifestStore.readIndex(store, manifest, segment), manifest);
        } catch (ObjectStoreException.NotFound | CorruptObjectException _) {
            return null; // reading the span reports it
        }
    }

    private Piece read(long from, long until) throws ObjectStoreException {
        List<BatchHeader> batches = new ArrayList<>();
        try {
            new PartitionContent(store, plan).read(from, until, batches::add);
            return new Piece(from, until, batches, null);
        } catch (ObjectStoreException.NotFound | CorruptObjectException e) {
            return new Piece(from, until, batches, String.valueOf(e.getMessage()));
        }
    }

    /// Waits for the requests in flight.
    @Override
    public void close() {
        threads.close();
    }
}
