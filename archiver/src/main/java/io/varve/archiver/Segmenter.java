// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.archiver.ShardSource.CommandFailedException;
import io.varve.archiver.ShardSource.HotPartition;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackVerification;
import io.varve.manifest.pack.PackWriter;
import io.varve.manifest.partition.Gap;
import io.varve.manifest.partition.ManifestDelta;
import io.varve.manifest.partition.ManifestStore.CommitResult;
import io.varve.manifest.partition.PageRef;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.partition.SegmentRun;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStoreException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Turns what is journaled into segment objects, one partition at a time, which is its own from the
/// choice until the shard knows how far it is archived. Several of these share a shard's
/// partitions, so that none waits for another one's put.
///
/// A segment never passes the partition's journaled end nor its last stable offset: so a restore
/// never finds a manifest ahead of the journals, and a segment's index holds every aborted
/// transaction that touches it.
///
/// Records that are in a direct segment already are not written again: it is only looked at. One
/// version names several of these, and the segments that were written for what lies between them.
///
/// ```
/// CHOOSING --due--> PLANNING --a direct segment is next, and is there--> PLANNING
///                   PLANNING --other records are next--> READING --> UPLOADING --> PLANNING
///                   PLANNING --enough--> COMMITTING --committed--> TELLING --applied--> CHOOSING
///                                        COMMITTING --superseded--> ADOPTING --all seen--> TELLING
/// ```
///
/// A name is used once: whatever was put and not committed stays behind as an orphan, which the
/// [OrphanFinder] finds. Owner: the thread that steps.
final class Segmenter implements Stepper {
    private static final Logger LOG = LoggerFactory.getLogger(Segmenter.class);

    /// Another segmenter may need the temporary room for milliseconds only.
    private static final long ROOM_LOOK_MS = 100;

    /// Rows that one version adds, about.
    private static final int ADDITIONS_MAX = 128;

    private enum State {
        CHOOSING,
        PLANNING,
        READING,
        UPLOADING,
        COMMITTING,
        ADOPTING,
        TELLING
    }

    private final ArchiveContext context;
    private final ShardSource source;
    private final ShardShadow shadow;
    private final ManifestBook book;
    private final SegmentChoice choice;
    private final SegmentSource batches;
    private final RestoredGap restoredGap;
    private final TemporaryRoom temporary;
    private final Deque<SegmentEntry> unseen = new ArrayDeque<>();
    private final List<ManifestDelta.AddSegment> additions = new ArrayList<>();
    private State state = State.CHOOSING;

    /// Where the segment in progress ends at the latest.
    private long untilOffset;

    private SegmentChoice.@Nullable Due due;
    private @Nullable PartitionManifest manifest;
    private @Nullable SegmentDraft draft;
    private PackWriter.@Nullable Written written;
    private @Nullable SegmentEntry entry;
    private @Nullable SegmentUpload upload;
    private @Nullable PackVerification verification;
    private boolean hasRoom;

    /// @param choice, temporary shared by all segmenters of the shard
    Segmenter(
            ArchiveContext context,
            ShardSource source,
            ShardShadow shadow,
            ManifestBook book,
            SegmentChoice choice,
            TemporaryRoom temporary) {
        this.context = context;
        this.source = source;
        this.shadow = shadow;
        this.book = book;
        this.choice = choice;
        this.batches = new SegmentSource(context, source, shadow);
        this.restoredGap = new RestoredGap(context.store(), source.shard());
        this.temporary = temporary;
    }

    @Override
    public String name() {
        return "segmenter";
    }

    @Override
    public StepResult step() {
        if (!source.isLeader()) {
            abandon();
            return StepResult.Stopped.leadershipLost(source);
        }
        try {
            return switch (state) {
                case CHOOSING -> choose();
                case PLANNING -> plan(required(due));
                case READING -> read(required(due).until(untilOffset), required(draft));
                case UPLOADING -> upload(required(upload));
                case COMMITTING -> commit(required(due), additions);
                case ADOPTING -> adopt(required(due), required(manifest));
                case TELLING -> tell(required(due), required(manifest));
            };
        } catch (IOException e) {
            String what = doing("failed");
            if (beginsAgain(e)) {
                leaveAlone();
            } else if (state == State.CHOOSING) {
                abandon(); // its manifest was not read: it is chosen again
            }
            return new StepResult.Failed(what, e);
        } catch (CommandFailedException e) {
            abandon();
            return new StepResult.Failed("archived end not taken: shard=" + source.shard(), e);
        } catch (CorruptObjectException | IllegalStateException e) {
            // one partition's bytes or manifest are wrong: the others go on
            String what = doing("met damage");
            LOG.error("{}", what, e);
            leaveAlone();
            return new StepResult.Failed(what, e);
        }
    }

    private void leaveAlone() {
        SegmentChoice.Due troubled = due;
        if (troubled != null) {
            PartitionId id = troubled.hot().id();
            choice.leaveAlone(id, context.settings().segments().retryMs());
            if (draft != null && draft.isOfLog()) {
                choice.notFromLog(id);
            }
        }
        abandon();
    }

    /// Whether to give up the segment in progress: the store refuses it for good, or the temporary
    /// file is gone or cannot be written (a full disk needs the space for other things).
    private boolean beginsAgain(IOException e) {
        return switch (state) {
            case READING -> !(e instanceof ObjectStoreException);
            case UPLOADING -> !(e instanceof ObjectStoreException.Transient);
            default -> false;
        };
    }

    private StepResult choose() throws IOException {
        SegmentChoice.Due next = choice.take().orElse(null);
        if (next == null) {
            return choice.isAnyLeftAlone()
                    ? new StepResult.Waiting(choice.lookMs())
                    : new StepResult.Idle(choice.lookMs());
        }
        due = next;
        PartitionManifest current = book.ofThisGeneration(next.hot());
        if (current.archivedEnd() > next.startOffset()) {
            return adoptFrom(next.hot(), current);
        }
        manifest = current;
        if (mayHaveDirect(next.hot())) {
            become(State.PLANNING);
            return new StepResult.Progressed();
        }
        return beginSegment(next, next.startOffset(), next.endOffset());
    }

    private boolean mayHaveDirect(HotPartition hot) {
        return isWorthLearning(hot) || shadow.waiting().anyEndsBy(hot.id(), Long.MAX_VALUE);
    }

    /// A new leader knows the journals before its checkpoint by name only.
    private boolean isWorthLearning(HotPartition hot) {
        long directBytes = context.settings().journals().directBytes();
        return directBytes > 0
                && hot.manifest().exists()
                && hot.unarchivedBytes() >= directBytes
                && !shadow.unknownJournals().isEmpty();
    }

    private StepResult plan(SegmentChoice.Due next) throws ObjectStoreException {
        HotPartition hot = next.hot();
        if (isWorthLearning(hot) && ShadowOpening.learn(context, shadow, _ -> true)) {
            return new StepResult.Progressed();
        }
        boolean isFirst = additions.isEmpty();
        long offset = isFirst ? next.startOffset() : additions.getLast().entry().endOffset();
        ManifestDelta.AddSegment direct =
                shadow.waiting()
                        .next(
                                hot.id(),
                                offset,
                                isFirst && offset == hot.logStart(),
                                next.endOffset())
                        .orElse(null);
        if (direct == null && isFirst) {
            return beginSegment(next, offset, next.endOffset());
        }
        if (direct == null || additions.size() >= ADDITIONS_MAX) {
            become(State.COMMITTING);
        } else if (direct.entry().baseOffset() <= offset) {
            takeDirect(next, direct);
        } else if (isFirst || !next.notFromLog()) {
            return beginSegment(next, offset, direct.entry().baseOffset());
        } else {
            become(State.COMMITTING);
        }
        return new StepResult.Progressed();
    }

    /// It was verified when it was put. If it is gone since, its records are written again.
    private void takeDirect(SegmentChoice.Due next, ManifestDelta.AddSegment direct)
            throws ObjectStoreException {
        String key = key(next, direct.entry());
        if (context.store()
                .head(key)
                .filter(there -> there.bytes() == direct.entry().bytes())
                .isPresent()) {
            additions.add(direct);
        } else {
            LOG.error(
                    "a segment that a journal names is gone or has another size, writing it again: key={}",
                    key);
            shadow.waiting().lost(next.hot().id(), direct.entry());
        }
    }

    private StepResult beginSegment(SegmentChoice.Due next, long offset, long endOffset) {
        draft = new SegmentDraft(source, next.hot().id(), next.hot().topicName(), offset);
        untilOffset = endOffset;
        become(State.READING);
        return new StepResult.Progressed();
    }

    /// What the local log does not hold, or not whole, comes from journals and goes through a file.
    private StepResult beginInFile(SegmentChoice.Due next) throws IOException {
        if (!temporary.enter(Math.min(next.bytesMax(), next.hot().unarchivedBytes()))) {
            return new StepResult.Waiting(
                    Math.min(ROOM_LOOK_MS, context.settings().segments().checkMs()));
        }
        hasRoom = true;
        draft =
                new SegmentDraft(
                        temporary
                                .folder()
                                .resolve(
                                        "segment-" + Long.toHexString(context.random().nextLong())),
                        next.hot().id(),
                        next.hot().topicName(),
                        next.startOffset());
        return new StepResult.Progressed();
    }

    private StepResult read(SegmentChoice.Due next, SegmentDraft open) throws IOException {
        boolean readable = !(open.isOfLog() && next.notFromLog());
        if (readable && batches.addTo(open, next)) {
            return new StepResult.Progressed();
        }
        if (open.isEmpty() && !additions.isEmpty()) {
            become(State.COMMITTING); // what follows may fail, and gets a version of its own
            return new StepResult.Progressed();
        }
        if (open.isEmpty() && open.isOfLog()) {
            return beginInFile(next);
        }
        if (open.isEmpty()) {
            return leaveOut(next);
        }
        PackWriter.Written pack =
                open.finish(
                        context.clusterId(),
                        source.shard(),
                        context.writer(),
                        context.clock().millis());
        SegmentEntry named = named(required(manifest), pack.index());
        written = pack;
        entry = named;
        upload = new SegmentUpload(context, key(next, named), pack);
        become(State.UPLOADING);
        return new StepResult.Progressed();
    }

    /// Nothing holds the offset: a gap that a restore made on purpose, else damage.
    private StepResult leaveOut(SegmentChoice.Due next) throws ObjectStoreException {
        PartitionId id = next.hot().id();
        Gap gap =
                restoredGap
                        .at(id, next.startOffset(), next.endOffset())
                        .orElseThrow(() ->
                                new CorruptObjectException(
                                        "neither local disk nor a journal has the offset: partition="
                                                + id
                                                + ", offset="
                                                + next.startOffset()
                                                + ", end="
                                                + next.endOffset()));
        return commit(next, List.of(new ManifestDelta.AddGap(gap)));
    }

    private SegmentEntry named(PartitionManifest current, PackIndex index) {
        return SegmentEntry.of(
                index,
                source.shard().generation(),
                current.version() + 1,
                context.random().nextLong(),
                false);
    }

    private StepResult upload(SegmentUpload running) throws ObjectStoreException {
        if (running.step()) {
            SegmentEntry made = required(entry);
            additions.add(
                    new ManifestDelta.AddSegment(
                            made, required(written).index().sections().getFirst().epochs()));
            closeDraft();
            boolean directFollows =
                    made.endOffset() == untilOffset && untilOffset < required(due).endOffset();
            become(directFollows ? State.PLANNING : State.COMMITTING);
        }
        return new StepResult.Progressed();
    }

    /// One request.
    ///
    /// @throws CorruptObjectException it has another size
    private boolean isThere(String key, SegmentEntry named) throws ObjectStoreException {
        Optional<ObjectInfo> there = context.store().head(key);
        if (there.isPresent() && there.get().bytes() != named.bytes()) {
            throw new CorruptObjectException(
                    "segment has another size in the bucket: key="
                            + key
                            + ", bytes="
                            + there.get().bytes()
                            + ", expected="
                            + named.bytes());
        }
        return there.isPresent();
    }

    private static void checkIndex(String key, SegmentEntry named, PackIndex back) {
        if (back.indexCrc() != named.indexCrc() || back.objectBytes() != named.bytes()) {
            throw new CorruptObjectException(
                    "segment in the bucket differs from the one written: key="
                            + key
                            + ", bytes="
                            + back.objectBytes()
                            + ", expected="
                            + named.bytes());
        }
    }

    private StepResult commit(SegmentChoice.Due next, List<? extends ManifestDelta> rows)
            throws ObjectStoreException {
        PartitionManifest before = required(manifest);
        List<ManifestDelta> deltas = new ArrayList<>();
        if (next.hot().logStart() > before.logStart()) {
            deltas.add(
                    new ManifestDelta.MoveLogStart(
                            next.hot().logStart(), RetentionStepper.REASON, book.deleteAfterMs()));
        }
        deltas.addAll(rows);
        switch (book.commit(before, deltas)) {
            case CommitResult.Committed ours -> {
                closeDraft();
                manifest = ours.manifest();
                become(State.TELLING);
            }
            case CommitResult.Superseded theirs -> adoptFrom(next.hot(), theirs.theirs());
        }
        return new StepResult.Progressed();
    }

    /// A version that this leader did not write, or whose commit's outcome was unknown: what it
    /// newly names must be seen.
    private StepResult adoptFrom(HotPartition hot, PartitionManifest theirs)
            throws ObjectStoreException {
        closeDraft();
        manifest = theirs;
        unseen.clear();
        for (PageRef page : theirs.pagesIn(hot.archivedEnd(), Long.MAX_VALUE)) {
            addUnseen(book.page(theirs, page).rows(), hot.archivedEnd());
        }
        addUnseen(theirs.inline(), hot.archivedEnd());
        LOG.info(
                "taking over a manifest: partition={}, version={}, archivedEnd={}, unseen={}",
                theirs.id(),
                theirs.ref(),
                theirs.archivedEnd(),
                unseen.size());
        become(State.ADOPTING);
        return new StepResult.Progressed();
    }

    private void addUnseen(SegmentRun rows, long archivedEnd) {
        rows.entries().stream()
                .filter(named -> named.endOffset() > archivedEnd)
                .forEach(unseen::add);
    }

    private StepResult adopt(SegmentChoice.Due next, PartitionManifest theirs)
            throws ObjectStoreException {
        if (theirs.archivedEnd() > shadow.journaledEnd(theirs.id()).orElse(0)) {
            choice.leaveAlone(theirs.id(), context.settings().segments().checkMs());
            abandon(); // a newer leader's, or ours is not journaled
            return new StepResult.Progressed();
        }
        SegmentEntry first = unseen.peek();
        if (first == null) {
            become(State.TELLING);
            return new StepResult.Progressed();
        }
        if (isRight(key(next, first), first)) {
            verification = null;
            unseen.remove();
        }
        return new StepResult.Progressed();
    }

    /// One request for a segment that a manifest names.
    ///
    /// @return false when there is more to read
    /// @throws CorruptObjectException it is missing, damaged, or another one
    private boolean isRight(String key, SegmentEntry named) throws ObjectStoreException {
        if (context.settings().verification() == StoreVerification.BY_STORE) {
            if (!isThere(key, named)) {
                throw new CorruptObjectException("a manifest names a missing segment: key=" + key);
            }
            return true;
        }
        PackVerification running = verification;
        if (running == null) {
            running = new PackVerification(context.store(), key, named.bytes());
            verification = running;
        }
        PackIndex back = running.step();
        if (back != null) {
            checkIndex(key, named, back);
        }
        return back != null;
    }

    private StepResult tell(SegmentChoice.Due next, PartitionManifest committed)
            throws CommandFailedException {
        source.archived(next.hot().id(), committed.archivedEnd(), committed.ref());
        abandon();
        return new StepResult.Finished();
    }

    private String key(SegmentChoice.Due next, SegmentEntry named) {
        return named.key(next.hot().topicName(), next.hot().id());
    }

    /// Forgets what was begun; an object that was put stays as an orphan.
    private void abandon() {
        closeDraft();
        SegmentChoice.Due last = due;
        if (last != null) {
            book.release(last.hot().id());
        }
        due = null;
        manifest = null;
        additions.clear();
        unseen.clear();
        verification = null;
        become(State.CHOOSING);
    }

    private void closeDraft() {
        SegmentDraft open = draft;
        draft = null;
        written = null;
        entry = null;
        upload = null;
        verification = null;
        if (open != null) {
            try {
                open.close();
            } catch (IOException e) {
                LOG.warn(
                        "temporary file stays until the next start: folder={}",
                        temporary.folder(),
                        e);
            }
        }
        if (hasRoom) {
            hasRoom = false;
            temporary.leave();
        }
    }

    private String doing(String what) {
        SegmentChoice.Due next = due;
        return "segmenter "
                + what
                + ": state="
                + state
                + ", partition="
                + (next == null ? "none" : next.hot().id().toString());
    }

    private void become(State next) {
        LOG.debug("segmenter of {}: {} to {}", source.shard(), state, next);
        state = next;
    }

    private static <T> T required(@Nullable T value) {
        if (value == null) {
            throw new IllegalStateException("segmenter lost what it works on");
        }
        return value;
    }
}
