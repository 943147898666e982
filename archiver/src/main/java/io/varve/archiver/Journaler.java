// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.archiver.ShardSource.HotPartition;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.checkpoint.JournalRef;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.pack.PackFacts;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackReader;
import io.varve.manifest.pack.PackWriter;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.PutMode;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the committed frames of one shard to the bucket as journals, which limits the loss after
/// a disaster.
///
/// Committed entries never change. So a journaler that finds another leader's journal under its key
/// uses it and continues after its end. Frames without records or facts cause no journal; the next
/// one includes them.
///
/// A journal also ends before the barrier of a tick, so that a restore can stop exactly there.
///
/// Large sections go into direct segments ([DirectRule]), which are put before the journal. When
/// that fails, or the local log cannot be read again, the same entries become plain journals.
///
/// ```
/// COLLECTING --due, with direct segments--> SENDING --all stored--> PUTTING
///                                           SENDING --given up--> COLLECTING
/// COLLECTING --due--> PUTTING --stored--> COLLECTING
///                     PUTTING --refused--> COLLECTING
///                     PUTTING --already there, outcome unknown--> READING --absent--> PUTTING
///                                                                 READING --theirs or ours--> COLLECTING
/// any --leadership lost, END, divergence--> STOPPED
/// ```
///
/// Owner: the thread that steps; [#flush], [#lag] and the getters are thread-safe.
final class Journaler implements Stepper {
    /// Entries looked at in one step; frames without records count too.
    private static final int ENTRIES_MAX = 4_096;

    /// A journal may have so much also when other shards hold all memory for journals.
    private static final int BYTES_ALWAYS = 256 << 10;

    /// Read in one step by a draft that holds no records.
    private static final int PASSING_BYTES = 4 << 20;

    /// Failures after which a draft gives way to plain journals.
    private static final int FAILURES_MAX = 3;

    /// Flushes that wait at once; more are refused.
    static final int FLUSHES_MAX = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(Journaler.class);

    private enum State {
        COLLECTING,
        SENDING,
        PUTTING,
        READING,
        STOPPED
    }

    /// What is not in the bucket yet, from local state, so that it grows while the bucket is away.
    ///
    /// @param ms age of the oldest committed frame with records or facts that is in no journal, by
    ///   our clock; 0 if none
    /// @param bytes record bytes behind it; above what is collected already it is estimated from
    ///   the partitions' unarchived bytes
    record Lag(long ms, long bytes) {}

    private record Flush(long untilIndex, CompletableFuture<Flushed> done) {}

    private final ArchiveContext context;
    private final ShardSource source;
    private final ShardShadow shadow;
    private final @Nullable DirectRule direct;
    private final Consumer<PackIndex> onJournal;
    private final ConcurrentLinkedQueue<Flush> flushes = new ConcurrentLinkedQueue<>();
    private final BarrierEnds barriers = new BarrierEnds();
    private State state = State.COLLECTING;

    /// The next frame belongs into the next journal.
    private boolean atBorder;

    /// Journals that begin below it have no direct segments.
    private long plainUntilIndex;

    private int failures;
    private @Nullable DirectUploads uploads;

    /// Record bytes that the draft may hold in memory.
    private long bytesMax;

    private volatile long contentEndIndex;
    private volatile long shippedEndIndex;
    private JournalDraft draft;
    private PackWriter.@Nullable Written pack;
    private volatile long lastJournaledAtMs;

    /// It found nothing to ship: the next commit wakes it.
    private volatile boolean asleep;

    private volatile long waitingSinceMs;
    private volatile @Nullable String stopReason;

    /// @param direct null when all sections stay in their journals
    /// @param onJournal told of every journal that was taken in, on the stepping thread
    Journaler(
            ArchiveContext context,
            ShardSource source,
            ShardShadow shadow,
            @Nullable DirectRule direct,
            Consumer<PackIndex> onJournal) {
        this.direct = direct;
        this.context = context;
        this.source = source;
        this.shadow = shadow;
        this.onJournal = onJournal;
        this.draft = newDraft();
        barriers.passed(draft.firstIndex());
    }

    private JournalDraft newDraft() {
        boolean plain = shadow.position().endIndex() < plainUntilIndex;
        return new JournalDraft(shadow, source.shard().isMetadata(), plain ? null : direct);
    }

    @Override
    public String name() {
        return "journaler";
    }

    @Override
    public StepResult step() {
        if (state != State.STOPPED && !source.isLeader()) {
            return stop("leadership lost: shard=" + source.shard() + ", term=" + source.term());
        }
        StepResult result =
                switch (state) {
                    case COLLECTING -> collect();
                    case SENDING -> send();
                    case PUTTING -> put();
                    case READING -> read();
                    case STOPPED -> new StepResult.Stopped(String.valueOf(stopReason));
                };
        context.journalMemory().hold(this, source, state == State.STOPPED ? 0 : heldBytes());
        return result;
    }

    private long heldBytes() {
        return draft.isInLog() ? 0 : draft.bytes();
    }

    private StepResult collect() {
        try {
            asleep = true; // before it looks: what is committed behind its back wakes it
            int setting = context.settings().journals().bytes();
            long free = Math.min(setting, context.journalMemory().freeBytes());
            bytesMax = Math.min(setting, Math.max(BYTES_ALWAYS, heldBytes() + free));
            boolean more = takeFrames();
            contentEndIndex = draft.contentEndIndex();
            if (more || draft.hasContent()) {
                asleep = false;
            }
            long now = context.clock().millis();
            waitingSinceMs =
                    draft.hasContent()
                            ? Math.min(draft.firstContentMs(), draft.firstContentFrameMs())
                            : 0;
            if (isDue(now) && !(more && flushWaits() && hasRoom())) {
                finishDraft(now);
                return new StepResult.Progressed();
            }
            settleFlushes();
            return more ? new StepResult.Progressed() : new StepResult.Idle(idleMs(now));
        } catch (IOException e) {
            return new StepResult.Failed(
                    "cannot read committed frames: from=" + draft.endIndex(), e);
        }
    }

    private void finishDraft(long now) throws IOException {
        ArchiveSettings.Journals settings = context.settings().journals();
        List<PackWriter.Detached> segments =
                draft.detach(
                        PackFacts.segment(
                                context.clusterId(), source.shard(), context.writer(), now),
                        context.random(),
                        settings.wholeBytes());
        if (draft.isInLog() && draft.insideBytes() > 2L * settings.bytes()) {
            beginAgain(); // a restore may have to hold a journal in memory
            return;
        }
        pack = draft.finish(context.clusterId(), source.shard(), context.writer(), now);
        uploads = new DirectUploads(context, segments);
        become(segments.isEmpty() ? State.PUTTING : State.SENDING);
    }

    /// @return whether more frames are committed than were taken
    private boolean takeFrames() throws IOException {
        atBorder = false;
        long end = source.appliedEndIndex();
        long from = draft.endIndex();
        int room = from >= end ? 0 : room();
        if (room == 0) {
            return false;
        }
        if (!draft.isInLog() && draft.bytes() >= bytesMax) {
            draft.letGo(source);
        }
        List<CommittedFrame> frames = source.frames(from, Math.min(end, from + ENTRIES_MAX), room);
        long now = context.clock().millis();
        for (CommittedFrame frame : frames) {
            if (draft.endsBefore(frame)) {
                atBorder = true;
                return false;
            }
            if (frame.hasBarrier()) {
                if (draft.hasContent()) {
                    atBorder = true;
                    return false;
                }
                barriers.reached(frame.index(), draft.firstIndex());
            }
            draft.add(frame, now);
        }
        return draft.endIndex() < end;
    }

    private boolean isDue(long now) {
        if (!draft.hasContent()) {
            return false;
        }
        ArchiveSettings.Journals settings = context.settings().journals();
        return source.shard().isMetadata()
                || atBorder
                || draft.firstIndex() < plainUntilIndex
                || !hasRoom()
                || now - draft.firstContentMs() >= settings.intervalMs()
                || flushWaits();
    }

    private boolean flushWaits() {
        return flushes.stream().anyMatch(flush -> flush.untilIndex() > draft.firstIndex());
    }

    private boolean hasRoom() {
        return room() > 0;
    }

    /// Record bytes to take next. A draft that has filled its memory goes on only if most of it is
    /// on the way to direct segments.
    private int room() {
        if (!draft.isInLog() && draft.bytes() < bytesMax) {
            return (int) (bytesMax - draft.bytes());
        }
        ArchiveSettings.Journals settings = context.settings().journals();
        long staying = draft.stayingBytes(settings);
        if (!draft.isInLog() && staying > draft.bytes() / 4) {
            return 0;
        }
        long left = Math.min(settings.bytes() - staying, settings.wholeBytes() - draft.bytes());
        return (int) Math.clamp(left, 0, Math.min(PASSING_BYTES, bytesMax));
    }

    private long idleMs(long now) {
        ArchiveSettings.Journals settings = context.settings().journals();
        return draft.hasContent()
                ? Math.clamp(
                        draft.firstContentMs() + settings.intervalMs() - now, 1, settings.pollMs())
                : settings.intervalMs();
    }

    /// Something was committed. Any thread.
    ///
    /// @return whether to wake the stepper: true only for the first commit after it fell asleep
    boolean committed() {
        boolean wake = asleep;
        asleep = false;
        return wake;
    }

    private StepResult send() {
        try {
            Objects.requireNonNull(uploads).finish();
            become(State.PUTTING);
            return new StepResult.Progressed();
        } catch (ObjectStoreException | CorruptObjectException e) {
            String what = "cannot put the segments of a journal: key=" + key();
            if (!(e instanceof ObjectStoreException.Transient) || ++failures >= FAILURES_MAX) {
                beginAgain();
            }
            return new StepResult.Failed(what, e);
        }
    }

    /// Collects the same entries again, for plain journals from memory. Segments that were put stay
    /// as orphans, unless the journal's put arrives late: then it counts like another leader's.
    private void beginAgain() {
        if (direct != null) {
            plainUntilIndex = Math.max(plainUntilIndex, draft.endIndex());
        }
        dropDraft();
    }

    private void dropDraft() {
        pack = null;
        uploads = null;
        failures = 0;
        draft = newDraft();
        become(State.COLLECTING);
    }

    private StepResult put() {
        if (draft.isInLog() && failures++ >= FAILURES_MAX) {
            beginAgain();
            return new StepResult.Progressed();
        }
        PackWriter.Written written = requirePack();
        String key = key();
        try {
            context.store().put(key, written.body(), PutMode.IF_ABSENT);
        } catch (ObjectStoreException.AlreadyExists e) {
            become(State.READING);
            return new StepResult.Progressed();
        } catch (ObjectStoreException.Transient e) {
            become(State.READING);
            return new StepResult.Failed("outcome of a journal's put is unknown: key=" + key, e);
        } catch (ObjectStoreException.Denied e) {
            // also when a batch in memory is damaged: the next draft may have it from the disk
            beginAgain();
            return new StepResult.Failed("a journal was refused: key=" + key, e);
        } catch (ObjectStoreException e) {
            return new StepResult.Failed("cannot put a journal: key=" + key, e);
        }
        return takeOwn(written);
    }

    private StepResult read() {
        String key = key();
        try {
            PackIndex index = PackReader.open(context.store(), key);
            String problem =
                    JournalCheck.problem(
                            index, key, context.clusterId(), source, draft.firstIndex());
            if (problem != null) {
                return stop(problem);
            }
            PackWriter.Written written = requirePack();
            if (index.facts().endIndex() != draft.endIndex()) {
                return takeTheirs(index, key);
            }
            return JournalCheck.sameContent(index, written.index())
                    ? takeOwn(new PackWriter.Written(index, written.body()))
                    : stop(
                            "two journals of the same entries differ: key="
                                    + key
                                    + ", endIndex="
                                    + draft.endIndex());
        } catch (ObjectStoreException.NotFound e) {
            become(State.PUTTING);
            return new StepResult.Progressed();
        } catch (ObjectStoreException e) {
            return new StepResult.Failed("cannot read the existing journal: key=" + key, e);
        } catch (CorruptObjectException e) {
            return stop("the existing journal is damaged: key=" + key + ", " + e.getMessage());
        }
    }

    private StepResult takeOwn(PackWriter.Written written) {
        shadow.accept(
                written.index(),
                new JournalRef(
                        key(), draft.firstIndex(), draft.endIndex(), written.index().objectBytes()),
                draft::batchesOf,
                draft.lastFrameTimeMs(),
                context.settings().verification() == StoreVerification.BY_STORE);
        return taken(written.index());
    }

    private StepResult takeTheirs(PackIndex index, String key) throws ObjectStoreException {
        ShadowOpening.take(context, shadow, index, key);
        return taken(index);
    }

    private StepResult taken(PackIndex index) {
        lastJournaledAtMs = context.clock().millis();
        dropDraft();
        barriers.passed(draft.firstIndex());
        onJournal.accept(index);
        settleFlushes();
        return new StepResult.Finished();
    }

    /// Ships at once what is committed below `untilIndex`. Whatever depends on the future runs on
    /// the stepping thread and must not block; the caller wakes the stepper.
    ///
    /// @return fails when this leadership ends before, or when too many wait
    CompletableFuture<Flushed> flush(long untilIndex) {
        CompletableFuture<Flushed> done = new CompletableFuture<>();
        if (flushes.size() >= FLUSHES_MAX) {
            done.completeExceptionally(
                    new IllegalStateException("too many flushes wait: limit=" + FLUSHES_MAX));
            return done;
        }
        flushes.add(new Flush(untilIndex, done));
        if (stopReason != null) {
            failFlushes();
        }
        return done;
    }

    private void settleFlushes() {
        long reached = draft.hasContent() ? draft.firstIndex() : draft.endIndex();
        shippedEndIndex = reached;
        if (flushes.isEmpty()) {
            return;
        }
        Flushed flushed = new Flushed(reached, shadow.journaledEnds());
        for (Iterator<Flush> waiting = flushes.iterator(); waiting.hasNext(); ) {
            Flush flush = waiting.next();
            if (flush.untilIndex() <= reached) {
                waiting.remove();
                flush.done().complete(flushed);
            }
        }
    }

    /// @see BarrierEnds#at
    CompletableFuture<Long> endAtBarrier(long index) {
        return barriers.at(index);
    }

    /// End of the last entry with records or facts that was seen, journaled or not.
    long contentEndIndex() {
        return Math.max(contentEndIndex, shadow.position().endIndex());
    }

    /// All records and facts below this index are in the bucket.
    long shippedEndIndex() {
        return shippedEndIndex;
    }

    private void failFlushes() {
        barriers.passed(Long.MAX_VALUE);
        for (Flush flush = flushes.poll(); flush != null; flush = flushes.poll()) {
            flush.done()
                    .completeExceptionally(
                            new IllegalStateException("archiver stopped: " + stopReason));
        }
    }

    /// What is committed and in no journal.
    Lag lag() {
        long since = waitingSinceMs;
        long ms = since == 0 ? 0 : Math.max(0, context.clock().millis() - since);
        long bytes = 0;
        for (HotPartition hot : source.partitions()) {
            long unarchived = hot.highWatermark() - hot.archivedEnd();
            OptionalLong journaled = shadow.journaledEnd(hot.id());
            long waiting = hot.highWatermark() - Math.max(journaled.orElse(0), hot.archivedEnd());
            if (unarchived > 0 && waiting > 0) {
                bytes += (long) (hot.unarchivedBytes() * ((double) waiting / unarchived));
            }
        }
        return new Lag(ms, bytes);
    }

    /// Our clock when the last journal was seen in the bucket, 0 before the first of this
    /// leadership.
    long lastJournaledAtMs() {
        return lastJournaledAtMs;
    }

    /// Fails the flushes that still wait. For the end of a leadership, when nobody steps any more.
    void close() {
        if (stopReason == null) {
            stopReason = "closed";
        }
        failFlushes();
    }

    private String key() {
        return BucketKeys.journal(source.shard(), draft.firstIndex());
    }

    private PackWriter.Written requirePack() {
        PackWriter.Written written = pack;
        if (written == null) {
            throw new IllegalStateException("no pack: state=" + state);
        }
        return written;
    }

    private void become(State next) {
        LOG.debug(
                "journaler of {}: {} to {} at {}", source.shard(), state, next, draft.firstIndex());
        state = next;
    }

    private StepResult stop(String reason) {
        stopReason = reason;
        become(State.STOPPED);
        failFlushes();
        return new StepResult.Stopped(reason);
    }
}
