// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.metrics.RaftLogMetricsBase;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog.EntryWithData;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.util.AutoCloseableLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Raft's log of one group, in place of Ratis's own. An entry that is a frame exists only in the
/// shard log, so a commit flushes one file. Everything else is in the [LogOutline], which is saved
/// when a term begins or the members change. See decision 0065.
///
/// Ratis changes it under its write lock; [GroupInbox] keeps votes away meanwhile. Reads take no
/// lock.
final class GroupLog extends RaftLogBase {
    private static final Logger LOG = LoggerFactory.getLogger(GroupLog.class);

    /// Around the table and the body of an entry, at most.
    private static final int ENTRY_FIELDS_BYTES = 128;

    private static final long SAVE_AGAIN_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final RaftServer.Division division;
    private final ReplicatedLog frames;
    private final VoteFile votes;
    private final DivisionStateMachine machine;
    private final RatisInside ratis;
    private final int entryBytesMax;
    private final RaftLogMetricsBase metrics;

    /// Entries from their append until they are applied: on the leader with their bodies, of which
    /// the shard writer bounds the bytes.
    private final Map<Long, LogEntryProto> unapplied = new ConcurrentHashMap<>();

    /// Of this peer as the leader. They are woken before the disk is.
    private final List<FollowerAppender> appenders = new CopyOnWriteArrayList<>();

    private final AtomicReference<Flushed> flushed;
    private volatile LogOutline outline;

    /// @param cuts how often entries were dropped: a flush from before says nothing about those
    ///   that took their place
    private record Flushed(long cuts, long index) {}

    GroupLog(
            RaftServer.Division division,
            VoteFile votes,
            ReplicatedLog frames,
            DivisionStateMachine machine,
            RatisInside ratis,
            LogOutline found) {
        super(
                division.getMemberId(),
                () -> frames.snapshot().map(LogPosition::index).orElse(INVALID_LOG_INDEX),
                division.getRaftServer().getProperties());
        this.frames = frames;
        this.division = division;
        this.votes = votes;
        this.machine = machine;
        this.ratis = ratis;
        this.entryBytesMax =
                RatisProperties.entryBytesMax(division.getRaftServer().getProperties());
        this.metrics = new RaftLogMetricsBase(division.getMemberId());
        this.outline = found;
        this.flushed = new AtomicReference<>(new Flushed(0, found.end() - 1));
    }

    @Override
    protected void openImpl(long snapshotIndex, Consumer<LogEntryProto> others) {
        outline.marks().stream()
                .map(LogOutline.Mark::entry)
                .filter(Objects::nonNull)
                // The first members may be known already, with addresses that have changed since.
                .filter(entry ->
                        entry.getIndex() > 0 || division.getRaftConf().getLogEntryIndex() < 0)
                .forEach(others);
    }

    LogOutline outline() {
        return outline;
    }

    void add(FollowerAppender appender) {
        appenders.add(appender);
    }

    void remove(FollowerAppender appender) {
        appenders.remove(appender);
    }

    // --- changes

    /// For the leader, under the group's monitor. Ratis's way for a client's write is not taken: it
    /// keeps a reply, a permit and a cache entry for each, which nobody needs.
    ///
    /// @param logged told of the frame's place before any disk has it
    /// @return false when the frame is too large
    boolean appendOwn(long term, ByteBuffer table, ByteBuffer body, Consumer<LogPosition> logged) {
        checkLogState();
        if ((long) table.remaining() + body.remaining() + ENTRY_FIELDS_BYTES > entryBytesMax) {
            return false;
        }
        try (AutoCloseableLock _ = writeLock()) {
            long index = outline.end();
            logged.accept(new LogPosition(term, index));
            append(FrameEntries.of(term, index, table, body), true);
            var _ = flush(index);
            return true;
        }
    }

    @Override
    protected CompletableFuture<Long> appendEntryImpl(
            LogEntryProto entry, @Nullable TransactionContext context) {
        return appendImpl(List.of(entry)).getFirst();
    }

    /// Entries that are here already are answered like new ones: when they are flushed.
    @Override
    protected List<CompletableFuture<Long>> appendImpl(List<LogEntryProto> entries) {
        checkLogState();
        if (LOG.isTraceEnabled()) {
            LOG.trace("appending entries: log={}, count={}", getName(), entries.size());
        }
        try (AutoCloseableLock _ = writeLock()) {
            for (LogEntryProto entry : entries) {
                if (outline.has(entry.getIndex())
                        && outline.termAt(entry.getIndex()) != entry.getTerm()) {
                    var _ = truncateImpl(entry.getIndex());
                }
                if (entry.getIndex() >= outline.end()) {
                    append(entry, false);
                }
            }
            return entries.isEmpty() ? List.of() : List.of(flush(entries.getLast().getIndex()));
        }
    }

    private void append(LogEntryProto entry, boolean own) {
        LogOutline before = outline;
        LogOutline after = before.with(entry);
        boolean isFrame = entry.hasStateMachineLogEntry();
        if (isFrame) {
            machine.logged(entry);
            unapplied.put(entry.getIndex(), own ? entry : FrameEntries.withoutBody(entry));
        }
        outline = after;
        appenders.forEach(FollowerAppender::entryWasLogged);
        if (!before.goesOnWith(entry)) {
            save(isFrame ? after.endingAt(before.end()) : after);
        }
        if (isFrame) {
            // Its failure is that of the next flush.
            var _ =
                    frames.write(
                            entry.getTerm(),
                            entry.getIndex(),
                            FrameEntries.table(entry),
                            FrameEntries.body(entry));
        }
    }

    /// Behind the frames that it speaks of, and before all later ones.
    private void save(LogOutline next) {
        Path folder = division.getRaftStorage().getStorageDir().getCurrentDir().toPath();
        frames.afterFlush(() -> OutlineFile.save(folder, next));
    }

    private CompletableFuture<Long> flush(long index) {
        long cuts = flushed.get().cuts();
        return frames.flush()
                .whenComplete((_, error) -> {
                    if (error == null) {
                        flushedTo(cuts, index);
                    } else if (isOpened()) {
                        machine.fail(
                                "write or flush of the shard log failed: index=" + index, error);
                    }
                })
                .thenApply(_ -> index);
    }

    private void flushedTo(long cuts, long index) {
        Flushed next = new Flushed(cuts, index);
        flushed.updateAndGet(now -> now.cuts() == cuts && now.index() < index ? next : now);
        // Not where the disk was quicker than this thread, which then has Ratis's locks.
        ratis.commitIfLeading(!hasWriteLock());
    }

    /// The frames stay in the shard log, where nothing names them any more.
    @Override
    protected CompletableFuture<Long> truncateImpl(long index) {
        checkLogState();
        try (AutoCloseableLock _ = writeLock()) {
            if (index <= lastKnownCommitted()) {
                throw new IllegalStateException(
                        "a committed entry would be dropped: index="
                                + index
                                + ", committed="
                                + lastKnownCommitted());
            }
            return replace(outline.cutAt(index));
        }
    }

    private CompletableFuture<Long> replace(LogOutline next) {
        long last = next.end() - 1;
        flushed.updateAndGet(now -> new Flushed(now.cuts() + 1, Math.min(now.index(), last)));
        outline = next;
        unapplied.keySet().removeIf(index -> !next.has(index));
        save(next);
        return flush(last);
    }

    @Override
    public CompletableFuture<Long> onSnapshotInstalled(long index) {
        try (AutoCloseableLock _ = writeLock()) {
            updateSnapshotIndex(index);
            LogPosition floor = frames.snapshot().orElseThrow();
            if (outline.has(floor) || outline.start() > floor.index()) {
                unapplied.keySet().removeIf(each -> each <= index);
                return CompletableFuture.completedFuture(index);
            }
            return replace(outline.emptyAt(index + 1));
        }
    }

    /// Not saved: after a restart the shard purges again what is not on its disk.
    @Override
    protected CompletableFuture<Long> purgeImpl(long index) {
        try (AutoCloseableLock _ = writeLock()) {
            // Otherwise a checkpoint is being installed, and the entries may be of other terms.
            frames.snapshot()
                    .filter(outline::has)
                    .ifPresent(floor -> {
                        updateSnapshotIndex(floor.index());
                        outline = outline.from(Math.min(index, floor.index()) + 1);
                    });
            return CompletableFuture.completedFuture(outline.start() - 1);
        }
    }

    // --- reads

    /// For Ratis's thread that applies. It is shown a frame as an entry that it has nothing to do
    /// for, and tells the [Applier] of it.
    @Override
    @SuppressWarnings("NullAway") // Ratis's contract: null means that there is none
    public @Nullable LogEntryProto get(long index) {
        checkLogState();
        LogOutline now = outline;
        if (!now.has(index)) {
            // It may have been applied and purged before that thread came by.
            return index <= machine.getLastAppliedTermIndex().getIndex()
                    ? LogProtoUtils.toLogEntryProto(index, 0, index)
                    : null;
        }
        LogEntryProto other = now.otherAt(index);
        return other != null
                ? other
                : LogProtoUtils.toLogEntryProto(index, now.termAt(index), index);
    }

    /// @return null when it is no frame, or must be read from the disk
    @Nullable LogEntryProto takeUnapplied(long index) {
        return unapplied.remove(index);
    }

    /// An entry with its body, for a follower. Fails with [FrameReadException].
    ///
    /// @param now has the index
    CompletableFuture<LogEntryProto> whole(LogOutline now, long index) {
        long term = now.termAt(index);
        LogEntryProto known = unapplied.get(index);
        if (known == null || known.getTerm() != term || !FrameEntries.hasBody(known)) {
            known = now.otherAt(index);
        }
        return known != null
                ? CompletableFuture.completedFuture(known)
                : frames.read(term, index)
                        .thenApply(
                                frame -> FrameEntries.of(term, index, frame.table(), frame.body()));
    }

    /// Ratis's own way to send entries is not taken: see [NextEntries].
    @Override
    public EntryWithData getEntryWithData(long index) {
        throw new UnsupportedOperationException("entries are read by NextEntries: index=" + index);
    }

    /// Ratis forgets its commit index at a restart, so what the last process applied counts too.
    long lastKnownCommitted() {
        return Math.max(getLastCommittedIndex(), machine.appliedEndAtStart() - 1);
    }

    /// The term of a committed entry; empty when it is not known here any more.
    OptionalLong committedTermAt(long index) {
        LogOutline now = outline; // before the floor, which is raised before entries are dropped
        LogPosition floor = frames.snapshot().orElse(null);
        if (floor != null && floor.index() == index) {
            return OptionalLong.of(floor.term());
        }
        // Below a checkpoint that is being installed, entries may never have been committed.
        boolean counts = floor == null || index > floor.index() || now.has(floor);
        return counts && now.has(index) ? OptionalLong.of(now.termAt(index)) : OptionalLong.empty();
    }

    @Override
    @SuppressWarnings("NullAway") // as in get
    public @Nullable TermIndex getTermIndex(long index) {
        checkLogState();
        return termIndex(outline, index);
    }

    @Override
    @SuppressWarnings("NullAway") // as in get
    public @Nullable TermIndex getLastEntryTermIndex() {
        checkLogState();
        LogOutline now = outline;
        return termIndex(now, now.end() - 1);
    }

    private static @Nullable TermIndex termIndex(LogOutline log, long index) {
        return log.has(index) ? TermIndex.valueOf(log.termAt(index), index) : null;
    }

    @Override
    public LogEntryHeader[] getEntries(long from, long end) {
        LogOutline now = outline;
        long first = Math.max(from, now.start());
        LogEntryHeader[] headers =
                new LogEntryHeader[Math.toIntExact(Math.max(0, Math.min(end, now.end()) - first))];
        for (int i = 0; i < headers.length; i++) {
            long index = first + i;
            LogEntryProto other = now.otherAt(index);
            headers[i] =
                    other != null
                            ? LogEntryHeader.valueOf(other)
                            : LogEntryHeader.valueOf(
                                    TermIndex.valueOf(now.termAt(index), index),
                                    LogEntryProto.LogEntryBodyCase.STATEMACHINELOGENTRY);
        }
        return headers;
    }

    @Override
    public long getStartIndex() {
        LogOutline now = outline;
        return now.isEmpty() ? INVALID_LOG_INDEX : now.start();
    }

    @Override
    public long getNextIndex() {
        return outline.end();
    }

    @Override
    public long getFlushIndex() {
        return flushed.get().index();
    }

    @Override
    public RaftLogMetricsBase getRaftLogMetrics() {
        return metrics;
    }

    /// A candidate whose save fails would stay a candidate without an election, so its thread tries
    /// again. Any other caller holds the group's monitor, and its request fails.
    @Override
    public void persistMetadata(RaftStorageMetadata metadata) throws IOException {
        while (true) {
            try {
                votes.save(metadata);
                return;
            } catch (IOException e) {
                DivisionInfo now = division.getInfo();
                if (Thread.holdsLock(division) || !now.isCandidate() || !now.isAlive()) {
                    throw e;
                }
                LockSupport.parkNanos(SAVE_AGAIN_NS);
            }
        }
    }

    @Override
    public RaftStorageMetadata loadMetadata() {
        return votes.saved();
    }
}
