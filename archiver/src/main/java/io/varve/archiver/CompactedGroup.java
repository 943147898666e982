// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.archiver.SegmentReplacer.Outcome;
import io.varve.archiver.SegmentReplacer.Replacement;
import io.varve.archiver.compact.BatchCompactor;
import io.varve.manifest.ShardId;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackWriter;
import io.varve.manifest.pack.SectionReader;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Adjacent segments that are rewritten as one, without the records that nobody needs.
///
/// ```
/// READING --all read--> PUTTING --there, right--> REPLACING --committed, or outdated--> DONE
///  |  ^-----the rest--------+                         ^                                  ^
///  +--------------nothing to lose: only marked--------+----------marked already----------+
/// ```
///
/// Where the compactor knows the keys of a part of the last segment only, that part becomes an
/// object, and the rest another one, as it was. Batches can grow when they are rewritten, so each
/// of the two may need several objects. Owner: the compactor.
final class CompactedGroup implements AutoCloseable {
    private static final String REASON = "compacted";

    private enum State {
        READING,
        PUTTING,
        REPLACING,
        DONE
    }

    private final ArchiveContext context;
    private final ShardId shard;
    private final SegmentReplacer replacer;
    private final TemporaryRoom temporary;
    private final PartitionManifest manifest;
    private final List<SegmentEntry> segments;
    private final BatchCompactor compactor;
    private final List<SegmentEntry> made = new ArrayList<>();
    private State state = State.READING;
    private int opened;

    /// The latest of the segments that were opened: what is made of them is no younger.
    private long createdAtMs;

    private @Nullable SectionReader reading;
    private Iterator<BatchHeader> batches = Collections.emptyIterator();

    /// The first batch of the rest.
    private @Nullable BatchHeader held;

    /// What is left of a batch that did not fit: the next object begins with it.
    private @Nullable BatchHeader overflow;

    private @Nullable BatchHeader last;
    private boolean isLastLeft;
    private boolean isRest;
    private boolean isChanged;
    private @Nullable CompactedDraft draft;
    private @Nullable SegmentUpload upload;
    private @Nullable SegmentEntry uploaded;
    private Optional<PartitionManifest> replaced = Optional.empty();

    /// @param manifest names the segments, in one run
    /// @param compactor saw everything in front of them
    CompactedGroup(
            ArchiveContext context,
            ShardId shard,
            SegmentReplacer replacer,
            TemporaryRoom temporary,
            PartitionManifest manifest,
            List<SegmentEntry> segments,
            BatchCompactor compactor) {
        this.context = context;
        this.shard = shard;
        this.replacer = replacer;
        this.temporary = temporary;
        this.manifest = manifest;
        this.segments = List.copyOf(segments);
        this.compactor = compactor;
        this.isChanged = segments.size() > 1;
    }

    List<SegmentEntry> segments() {
        return segments;
    }

    /// What took the place of the segments.
    List<SegmentEntry> made() {
        return made;
    }

    boolean isDone() {
        return state == State.DONE;
    }

    /// The manifest afterwards; empty when somebody else replaced the segments.
    Optional<PartitionManifest> replaced() {
        return replaced;
    }

    /// About one request.
    StepResult step() throws IOException {
        switch (state) {
            case READING -> read();
            case PUTTING -> put(required(upload));
            case REPLACING -> {
                return replace();
            }
            case DONE -> {}
        }
        return new StepResult.Progressed();
    }

    private void read() throws IOException {
        if (draft == null) {
            begin();
        }
        for (BatchHeader batch = nextBatch(); batch != null; batch = nextBatch()) {
            if (!isRest && batch.endOffset() > compactor.endOffset()) {
                held = batch;
                finish(batch.baseOffset());
                return;
            }
            pass(batch);
            BatchHeader next = overflow;
            if (next != null) {
                finish(next.baseOffset());
                return;
            }
        }
        SectionReader open = reading;
        if (open != null && open.hasNext()) {
            batches = Batches.in(open.next()).iterator();
        } else if (opened < segments.size()) {
            SegmentEntry entry = segments.get(opened);
            PackIndex index = ManifestStore.readIndex(context.store(), manifest, entry);
            createdAtMs = Math.max(createdAtMs, index.facts().createdAtMs());
            open = ManifestStore.openSegment(context.store(), manifest, entry, index);
            compactor.enter(open.section().aborted());
            reading = open;
            opened++;
        } else if (isChanged) {
            finish(segments.getLast().endOffset());
        } else {
            mark();
        }
    }

    private void begin() throws IOException {
        SegmentEntry first = isRest ? segments.getLast() : segments.getFirst();
        BatchHeader carried = overflow;
        BatchHeader border = carried == null ? held : carried;
        temporary.check(segments.stream().mapToLong(SegmentEntry::bytes).sum());
        draft =
                new CompactedDraft(
                        temporary
                                .folder()
                                .resolve(
                                        "compacted-"
                                                + Long.toHexString(context.random().nextLong())),
                        manifest.id(),
                        manifest.topicName(),
                        border == null ? first.baseOffset() : border.baseOffset(),
                        isRest ? required(reading).section().aborted() : List.of());
        if (carried != null) {
            required(draft).append(carried.bytes());
            overflow = null;
        }
    }

    private @Nullable BatchHeader nextBatch() {
        BatchHeader first = held;
        held = null;
        if (first != null) {
            return first;
        }
        return batches.hasNext() ? batches.next() : null;
    }

    private void pass(BatchHeader batch) throws IOException {
        Optional<ByteBuffer> left =
                isRest
                        ? Optional.of(batch.bytes())
                        : compactor.compact(batch, context.clock().millis());
        if (left.isPresent()) {
            append(left.get());
        }
        isChanged |= left.isEmpty() || !left.get().equals(batch.bytes());
        isLastLeft = left.isPresent();
        last = batch;
    }

    private void append(ByteBuffer batch) throws IOException {
        CompactedDraft open = required(draft);
        if (open.hasRoomFor(batch, context.settings().segments().bytesMax())) {
            open.append(batch);
        } else {
            overflow = BatchHeader.at(batch, batch.position());
            isChanged = true;
        }
    }

    /// The only segment loses nothing.
    private void mark() throws IOException {
        closeDraft();
        SegmentEntry only = segments.getFirst();
        made.add(only.asCompacted());
        if (only.compacted()) {
            replaced = Optional.of(manifest);
            become(State.DONE);
        } else {
            become(State.REPLACING);
        }
    }

    private void finish(long endOffset) throws IOException {
        CompactedDraft done = required(draft);
        if (done.isEmpty() || (!isLastLeft && endOffset == manifest.archivedEnd())) {
            // an object needs a batch, and whoever reads to the end of the log must get there
            done.appendEmpty(required(last));
        }
        PackWriter.Written written =
                done.finish(endOffset, context.clusterId(), shard, context.writer(), createdAtMs);
        SegmentEntry entry =
                SegmentEntry.of(
                        written.index(),
                        shard.generation(),
                        manifest.version() + 1,
                        context.random().nextLong(),
                        !isRest);
        uploaded = entry;
        upload =
                new SegmentUpload(context, entry.key(manifest.topicName(), manifest.id()), written);
        become(State.PUTTING);
    }

    private void put(SegmentUpload running) throws IOException {
        if (!running.step()) {
            return;
        }
        made.add(required(uploaded));
        upload = null;
        closeDraft();
        if (overflow != null) {
            become(State.READING);
        } else if (held == null) {
            become(State.REPLACING);
        } else {
            isRest = true;
            isChanged = true;
            become(State.READING);
        }
    }

    private StepResult replace() throws IOException {
        switch (replacer.replace(new Replacement(manifest, segments, made, REASON))) {
            case Outcome.Busy _ -> {
                return new StepResult.Waiting(ManifestBook.BUSY_MS);
            }
            case Outcome.Replaced(PartitionManifest now) -> replaced = Optional.of(now);
            case Outcome.Outdated _ -> {}
        }
        become(State.DONE);
        return new StepResult.Progressed();
    }

    private void become(State next) {
        state = next;
    }

    private void closeDraft() throws IOException {
        CompactedDraft open = draft;
        draft = null;
        if (open != null) {
            open.close();
        }
    }

    /// Deletes the temporary file. What was put and is not named stays as an orphan. Idempotent.
    @Override
    public void close() throws IOException {
        become(State.DONE);
        closeDraft();
    }

    private static <T> T required(@Nullable T value) {
        if (value == null) {
            throw new IllegalStateException("compaction lost what it works on");
        }
        return value;
    }
}
