// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.archiver.compact.BatchCompactor;
import io.varve.archiver.compact.NewestOffsets;
import io.varve.manifest.ShardId;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.metadata.HiddenOffsets;
import io.varve.manifest.pack.SectionReader;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.PageRef;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.partition.SegmentRun;
import io.varve.objectstore.ObjectStoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Compacts one partition once: learns the newest offset of each key in what was not compacted yet,
/// then rewrites all segments up to there, oldest first, small neighbours together
/// ([CompactedGroup]). Each replacement is complete in itself, so a round may end anywhere: what
/// was done stays right, and the next round begins again with what is not marked as compacted.
///
/// Where not all keys fit into memory, the next round goes on behind those that did. Owner: the
/// compactor.
final class CompactionRound implements AutoCloseable {
    private final ArchiveContext context;
    private final ShardId shard;
    private final ManifestBook book;
    private final SegmentReplacer replacer;
    private final TemporaryRoom temporary;
    private final CompactionChoice.Due due;
    private final NewestOffsets newest;
    private final HiddenOffsets hidden;
    private PartitionManifest manifest;

    /// Next offset to look at, behind the segment that is being read.
    private long position;

    private @Nullable SectionReader mapping;

    /// Null while keys are learned.
    private @Nullable BatchCompactor compactor;

    private @Nullable CompactedGroup group;
    private boolean isDone;
    private long bytesRead;
    private long bytesBefore;
    private long bytesAfter;

    CompactionRound(
            ArchiveContext context,
            ShardId shard,
            ManifestBook book,
            SegmentReplacer replacer,
            TemporaryRoom temporary,
            CompactionChoice.Due due,
            HiddenOffsets hidden) {
        this.hidden = hidden;
        this.context = context;
        this.shard = shard;
        this.book = book;
        this.replacer = replacer;
        this.temporary = temporary;
        this.due = due;
        this.manifest = due.manifest();
        this.position = due.dirtyStart();
        this.newest =
                new NewestOffsets(
                        due.dirtyStart(),
                        due.dirtyRecords(),
                        context.settings().segments().keyBytesMax());
    }

    /// Bytes of objects: read, replaced, and those that took their place.
    record Summary(long bytesRead, long bytesBefore, long bytesAfter) {}

    Summary summary() {
        return new Summary(bytesRead, bytesBefore, bytesAfter);
    }

    CompactionChoice.Due due() {
        return due;
    }

    boolean isDone() {
        return isDone;
    }

    /// About one request.
    StepResult step() throws IOException {
        BatchCompactor known = compactor;
        CompactedGroup open = group;
        if (known == null) {
            learn();
        } else if (open == null) {
            nextGroup(known);
        } else {
            StepResult result = open.step();
            if (open.isDone()) {
                take(open);
            }
            return result;
        }
        return new StepResult.Progressed();
    }

    private void learn() throws ObjectStoreException {
        SectionReader open = mapping;
        if (open == null) {
            Optional<SegmentEntry> next = segmentFrom(position, due.dirtyEnd());
            if (next.isEmpty()) {
                allLearned();
                return;
            }
            open = ManifestStore.openSegment(context.store(), manifest, next.get());
            newest.enter(open.section().aborted());
            bytesRead += next.get().bytes();
            position = next.get().endOffset();
            mapping = open;
        } else if (open.hasNext()) {
            for (BatchHeader batch : Batches.in(open.next())) {
                if (!newest.add(batch, !hidden.contains(batch.baseOffset()))) {
                    allLearned();
                    return;
                }
            }
        } else {
            newest.passTo(position);
            mapping = null;
        }
    }

    private void allLearned() {
        mapping = null;
        position = manifest.logStart();
        compactor =
                new BatchCompactor(
                        newest,
                        // not the shard's own: a restore may not know of that deletion yet
                        manifest.logStart(),
                        due.rules().deleteRetentionMs(),
                        due.roundMsMax());
    }

    /// The segment that holds an offset, or the next one; empty when that begins at `until` or
    /// behind.
    private Optional<SegmentEntry> segmentFrom(long offset, long until)
            throws ObjectStoreException {
        long at = offset;
        while (at < until) {
            SegmentRun run = book.rows(manifest, at);
            Optional<SegmentEntry> next = run.entryAtOrAfter(at);
            if (next.isPresent()) {
                return next.filter(entry -> entry.baseOffset() < until);
            }
            at = run.endOffset();
        }
        return Optional.empty();
    }

    private void nextGroup(BatchCompactor known) throws ObjectStoreException {
        List<SegmentEntry> segments = new ArrayList<>();
        long bytes = 0;
        long bytesMax =
                Math.min(due.policy().segmentBytes(), context.settings().segments().bytesMax());
        Optional<SegmentEntry> next = segmentFrom(position, newest.endOffset());
        while (next.isPresent()
                && (segments.isEmpty()
                        || (bytes + next.get().bytes() <= bytesMax
                                && follows(segments.getLast(), next.get())))) {
            segments.add(next.get());
            bytes += next.get().bytes();
            next = segmentFrom(next.get().endOffset(), newest.endOffset());
        }
        if (segments.isEmpty()) {
            isDone = true;
        } else {
            bytesRead += bytes;
            group =
                    new CompactedGroup(
                            context, shard, replacer, temporary, manifest, segments, known);
        }
    }

    /// In the same run of the manifest, and without a gap.
    private boolean follows(SegmentEntry last, SegmentEntry next) {
        return last.endOffset() == next.baseOffset() && pageOf(last).equals(pageOf(next));
    }

    private Optional<PageRef> pageOf(SegmentEntry entry) {
        return manifest.pageAt(entry.endOffset() - 1);
    }

    private void take(CompactedGroup done) throws IOException {
        group = null;
        done.close();
        if (done.replaced().isEmpty()) {
            isDone = true; // what is still to do, the next round does
            return;
        }
        manifest = done.replaced().get();
        position = done.segments().getLast().endOffset();
        if (!done.made().equals(done.segments())) {
            bytesBefore += bytes(done.segments());
            bytesAfter += bytes(done.made());
        }
    }

    private static long bytes(List<SegmentEntry> segments) {
        return segments.stream().mapToLong(SegmentEntry::bytes).sum();
    }

    /// Idempotent.
    @Override
    public void close() throws IOException {
        isDone = true;
        CompactedGroup open = group;
        group = null;
        if (open != null) {
            open.close();
        }
    }
}
