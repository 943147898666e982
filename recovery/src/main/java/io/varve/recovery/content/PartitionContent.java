// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.content;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.pack.SectionReader;
import io.varve.manifest.pack.SectionReader.Range;
import io.varve.manifest.partition.Gap;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.PageRef;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.partition.SegmentRun;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import java.nio.ByteBuffer;

/// All record batches of one partition, from the bucket alone, in the order of their offsets:
/// segment objects as far as the manifest goes, journals behind it. A [SectionReader] reads and
/// checks each of them; a hole that no manifest explains is an error.
///
/// Owner: the caller's thread. At most one read of that reader is in memory.
public final class PartitionContent {
    private final ObjectStore store;
    private final PartitionPlan plan;
    private final boolean passesOver;
    private long position;
    private boolean stopped;

    /// No batch is read that begins at or behind it.
    private long endOffset;

    public PartitionContent(ObjectStore store, PartitionPlan plan) {
        this(store, plan, false);
    }

    /// @param passesOver whether to go on behind segments that are gone, which the plan lists
    PartitionContent(ObjectStore store, PartitionPlan plan, boolean passesOver) {
        this.store = store;
        this.plan = plan;
        this.passesOver = passesOver;
        this.position = plan.logStart();
        this.endOffset = plan.endOffset();
    }

    /// Takes batches, in order; the buffer behind a batch is its own.
    @FunctionalInterface
    public interface BatchSink {
        /// @return false to stop
        boolean take(BatchHeader batch);
    }

    /// Gives every batch that holds an offset in `[fromOffset, endOffset)`; the first one may begin
    /// in front.
    ///
    /// @throws CorruptObjectException damage or a hole: the message names object and offset
    /// @throws ObjectStoreException.NotFound an object that the manifest or the plan names is gone
    public void read(long fromOffset, BatchSink sink) throws ObjectStoreException {
        read(fromOffset, plan.endOffset(), sink);
    }

    /// The same up to `untilOffset`, exclusive. It fetches little more than these batches.
    public void read(long fromOffset, long untilOffset, BatchSink sink)
            throws ObjectStoreException {
        endOffset = Math.min(untilOffset, plan.endOffset());
        readArchived(fromOffset, sink);
        for (JournalPart part : plan.journalParts()) {
            read(part, sink);
        }
        checkEnd();
    }

    /// The next part behind what was read.
    void read(JournalPart part, BatchSink sink) throws ObjectStoreException {
        if (wants(part) && part.thinned() != null) {
            take(part, part.batches(store), sink);
        } else if (wants(part)) {
            pass(SectionReader.of(store, part.key(), part.section(), rest()), sink);
        }
    }

    /// The first part of [#read]: what segment objects hold.
    void readArchived(long fromOffset, BatchSink sink) throws ObjectStoreException {
        position = Math.max(fromOffset, plan.logStart());
        stopped = false;
        if (plan.manifest().isPresent()) {
            readSegments(plan.manifest().get(), sink);
        } else if (position < plan.archivedEnd()) {
            throw new CorruptObjectException(
                    "manifest of the archived part cannot be read: topic="
                            + plan.topicName()
                            + ", partition="
                            + plan.id().partition()
                            + ", manifest="
                            + plan.state().manifest());
        }
    }

    /// Whether a journal's part holds something that was not given yet.
    private boolean wants(JournalPart part) {
        position = plan.skipLeftOut(position);
        return !stopped && position < endOffset && part.section().endOffset() > position;
    }

    /// The next part behind what was read, for whoever fetched its section.
    ///
    /// @param section all bytes, whose chunks are checked here; of a thinned journal,
    ///   [JournalPart#batches]
    void take(JournalPart part, ByteBuffer section, BatchSink sink) throws ObjectStoreException {
        if (wants(part) && part.thinned() != null) {
            for (BatchHeader batch : Batches.in(section)) {
                if (!stopped && batch.endOffset() > position && batch.baseOffset() < endOffset) {
                    give(part, batch, sink);
                }
            }
        } else if (wants(part)) {
            pass(SectionReader.of(section, part.key(), part.section(), rest()), sink);
        }
    }

    private void give(JournalPart part, BatchHeader batch, BatchSink sink) {
        if (batch.baseOffset() > position) {
            throw missing(batch.baseOffset(), part.key());
        }
        position = batch.endOffset();
        stopped = !sink.take(batch);
    }

    /// @throws CorruptObjectException the last records are missing
    void checkEnd() {
        if (!stopped && plan.skipLeftOut(position) < endOffset) {
            throw missing(plan.endOffset(), "end of what the bucket holds");
        }
    }

    private CorruptObjectException missing(long untilOffset, String at) {
        return new CorruptObjectException(
                "records are missing: topic="
                        + plan.topicName()
                        + ", partition="
                        + plan.id().partition()
                        + ", baseOffset="
                        + position
                        + ", endOffset="
                        + untilOffset
                        + ", at="
                        + at);
    }

    private void readSegments(PartitionManifest manifest, BatchSink sink)
            throws ObjectStoreException {
        long end = Math.min(endOffset, Math.min(manifest.archivedEnd(), plan.archivedEnd()));
        for (PageRef page : manifest.pagesIn(position, end)) {
            if (!stopped && page.endOffset() > position) {
                SegmentRun rows =
                        ManifestStore.readPage(store, manifest.topicName(), manifest.id(), page)
                                .rows();
                readRun(manifest, rows, Math.min(end, rows.endOffset()), sink);
            }
        }
        if (!stopped) {
            readRun(manifest, manifest.inline(), end, sink);
        }
    }

    private void readRun(PartitionManifest manifest, SegmentRun rows, long end, BatchSink sink)
            throws ObjectStoreException {
        for (SegmentEntry entry : rows.entriesIn(position, Math.max(position, end))) {
            if (stopped) {
                return;
            }
            skipGaps(rows, entry.baseOffset());
            String key = entry.key(manifest.topicName(), manifest.id());
            long clip = Math.min(entry.endOffset(), end);
            PackIndex index;
            try {
                index = ManifestStore.readIndex(store, manifest, entry);
            } catch (ObjectStoreException.NotFound e) {
                if (!passesOver) {
                    throw e;
                }
                position = Math.max(position, clip);
                continue;
            }
            PackSection section = entry.sectionIn(index, manifest);
            pass(
                    SectionReader.of(
                            store, key, section, new Range(position, clip, entry.compacted())),
                    sink);
            if (!stopped && entry.compacted()) {
                position = Math.max(position, clip);
            }
        }
        if (!stopped) {
            skipGaps(rows, end);
        }
    }

    private void skipGaps(SegmentRun rows, long until) {
        for (Gap gap : rows.gaps()) {
            if (gap.baseOffset() <= position && gap.endOffset() > position) {
                position = Math.min(gap.endOffset(), until);
            }
        }
    }

    /// What journals are to give.
    private Range rest() {
        return new Range(position, endOffset, false);
    }

    private void pass(SectionReader reader, BatchSink sink) throws ObjectStoreException {
        stopped =
                !reader.forEach(batch -> {
                    position = batch.endOffset();
                    return sink.take(batch);
                });
    }
}
