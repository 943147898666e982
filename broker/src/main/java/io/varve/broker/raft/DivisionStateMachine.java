// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.thirdparty.io.netty.channel.SingleThreadEventLoop;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/// Ratis's view of a [ReplicatedLog]: translates its callbacks, and turns every failure that Ratis
/// would survive in a state that cannot be trusted into a stop of the process.
///
/// Owner: Ratis; its callbacks come from many threads, as each method of [ReplicatedLog] says.
final class DivisionStateMachine extends BaseStateMachine {

    private final ReplicatedLog log;
    private final FatalHandler fatal;

    /// While this broker leads, its appenders keep it.
    private final FollowerAnswers followerAnswers = new FollowerAnswers();

    /// Set before the owner closes the group: only then does Ratis close the state machine with
    /// right.
    private volatile boolean closing;

    /// After a fatal error nothing is applied any more: what the process does until it stops must
    /// not be seen.
    private volatile boolean failed;

    private volatile boolean ended;
    private volatile boolean closed;

    private volatile long urgentIndex = -1;
    private final AtomicInteger handOvers = new AtomicInteger();

    /// Set by [#initialize], before anything is applied.
    private volatile @Nullable Parts parts;

    /// Frames of this leader that are not applied, in the order of the log.
    private final Queue<Submitted> submitted = new ConcurrentLinkedQueue<>();

    private record Parts(
            RatisInside ratis, GroupLog log, Applier applier, AppliedMark mark, GroupInbox inbox) {}

    private record Submitted(long index, RaftGroup.Submitter submitter) {}

    DivisionStateMachine(ReplicatedLog log, FatalHandler fatal) {
        this.log = log;
        this.fatal = fatal;
    }

    void closing() {
        closing = true;
    }

    FollowerAnswers followerAnswers() {
        return followerAnswers;
    }

    boolean failed() {
        return failed;
    }

    /// Whether Ratis closed the group by itself, with nothing wrong here: it may be opened again.
    boolean ended() {
        return ended;
    }

    /// Index of the newest entry whose commit followers should hear of at once; -1 before there is
    /// one.
    long urgentIndex() {
        return urgentIndex;
    }

    /// End (exclusive) of the entries that the last process had applied; 0 when that is not known.
    long appliedEndAtStart() {
        return appliedEnd(parts().mark());
    }

    private static long appliedEnd(AppliedMark mark) {
        return mark.endAtStart() == Long.MAX_VALUE ? 0 : mark.endAtStart();
    }

    private Parts parts() {
        return requireNonNull(parts);
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage)
            throws IOException {
        super.initialize(server, groupId, storage);
        AppliedMark opened =
                AppliedMark.open(
                        storage.getStorageDir()
                                .getStateMachineDir()
                                .toPath()
                                .resolve(AppliedMark.NAME));

        RaftServer.Division division = server.getDivision(groupId);
        RatisInside ratis = new RatisInside(division);

        LogOutline found =
                outline(storage, opened, RatisProperties.entryBytesMax(server.getProperties()));
        getLifeCycle()
                .startAndTransition(
                        () -> setLastAppliedTermIndex(snapshotPosition()), IOException.class);
        Path current = storage.getStorageDir().getCurrentDir().toPath();
        UnbornGroups.saveFirstMembers(current, division.getRaftConf());
        VoteFile votes = new VoteFile(current, storage.getMetadataFile().getMetadata());
        GroupLog entries = new GroupLog(division, votes, log, this, ratis, found);
        Applier applier = new Applier(log, entries, opened, this);
        ratis.install(entries, applier.signal());
        parts =
                new Parts(
                        ratis,
                        entries,
                        applier,
                        opened,
                        new GroupInbox(division, entries, votes, ratis));
    }

    private LogOutline outline(RaftStorage storage, AppliedMark applied, int entryBytesMax)
            throws IOException {
        Path folder = storage.getStorageDir().getCurrentDir().toPath();
        log.flush().join(); // a group that is opened again may still be writing
        RatisSegments.replace(folder, log, applied.endAtStart(), entryBytesMax);
        return LogStart.of(
                OutlineFile.load(folder).orElse(LogOutline.EMPTY), log, appliedEnd(applied));
    }

    /// Entries count as committed without Ratis having said so.
    void commitRecalled() {
        parts().applier().signal().signal();
    }

    /// Empty until Ratis has opened the group.
    Optional<GroupInbox> inbox() {
        return Optional.ofNullable(parts).map(Parts::inbox);
    }

    /// Counts a transfer of leadership from its start until `done` completes.
    void handsOverUntil(CompletableFuture<?> done) {
        handOvers.incrementAndGet();
        var _ = done.whenComplete((_, _) -> handOvers.decrementAndGet());
    }

    /// Whether the leader waits for a follower to catch up and take over.
    boolean handsOver() {
        return handOvers.get() > 0;
    }

    RatisInside inside() {
        return parts().ratis();
    }

    /// The group's log thread, if it can carry lines.
    Optional<SingleThreadEventLoop> lineThread() {
        return log.thread() instanceof SingleThreadEventLoop loop
                ? Optional.of(loop)
                : Optional.empty();
    }

    private TermIndex snapshotPosition() {
        return log.snapshot()
                .map(position -> TermIndex.valueOf(position.term(), position.index()))
                .orElse(TermIndex.INITIAL_VALUE);
    }

    @Override
    @SuppressWarnings("NullAway") // Ratis's contract: null means that there is none
    public @Nullable SnapshotInfo getLatestSnapshot() {
        return log.snapshot()
                .map(position ->
                        new FileListSnapshotInfo(
                                List.of(), TermIndex.valueOf(position.term(), position.index())))
                .orElse(null);
    }

    @Override
    public TransactionContext startTransaction(RaftClientRequest request) throws IOException {
        throw new IOException("only this broker's shard writer appends: group=" + getGroupId());
    }

    /// For the leader, under the group's monitor.
    ///
    /// @return false when the frame is too large
    boolean submit(long term, ByteBuffer table, ByteBuffer body, RaftGroup.Submitter submitter) {
        return parts().log()
                .appendOwn(
                        term,
                        table,
                        body,
                        position -> {
                            submitted.add(new Submitted(position.index(), submitter));
                            submitter.logged(position);
                        });
    }

    /// A frame goes into the log.
    void logged(LogEntryProto entry) {
        if (FrameEntries.bodyBytes(entry) == 0 || log.commitsAreUrgent()) {
            urgentIndex = entry.getIndex();
        }
    }

    /// Ratis calls this for every entry: see [GroupLog#get].
    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        parts().applier().reached(term, index);
    }

    /// False after a failure, and once Ratis has closed the group.
    boolean applies() {
        return !failed && !closed;
    }

    void applied(long term, long index) {
        updateLastAppliedTermIndex(term, index);
        Submitted first = submitted.peek();
        if (first != null && first.index() <= index) {
            submitted.remove(first);
        }
    }

    /// During an install this comes out of order and with term 0: the index is not applied here but
    /// in [#notifyTermIndexUpdated].
    @Override
    public void notifyConfigurationChanged(
            long term, long index, RaftConfigurationProto configuration) {
        log.leadershipMayHaveChanged();
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        log.leadershipMayHaveChanged();
    }

    @Override
    public void notifyLeaderReady() {
        log.leadershipMayHaveChanged();
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        for (Submitted frame = submitted.poll(); frame != null; frame = submitted.poll()) {
            frame.submitter().lost("leadership ended: group=" + getGroupId());
        }
        log.leadershipMayHaveChanged();
    }

    @Override
    public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(
            RoleInfoProto role, TermIndex first) {
        if (first.getIndex() <= getLastAppliedTermIndex().getIndex() + 1) {
            return CompletableFuture.completedFuture(
                    null); // the leader's log reaches far enough back: it sends that
        }
        return log.installCheckpoint(first.getIndex())
                .thenApply(position -> TermIndex.valueOf(position.term(), position.index()));
    }

    @Override
    public void pause() {
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() {
        parts().applier()
                .restart(() -> {
                    log.restartFromSnapshot();
                    setLastAppliedTermIndex(snapshotPosition());
                });
        if (getLifeCycleState() == LifeCycle.State.PAUSED) {
            getLifeCycle().transition(LifeCycle.State.STARTING);
            getLifeCycle().transition(LifeCycle.State.RUNNING);
        }
    }

    /// Called by Ratis when the division closes, which it may also do alone: on an error inside it,
    /// or because this peer is no member any more. The group's owner finds out
    /// ([RaftGroupHandle#ended]).
    @Override
    public void close() {
        closed = true;
        if (!closing) {
            ended = !failed;
            failed = true;
        }
    }

    /// Stops the process: the group would stay a ready leader that commits nothing.
    void fail(String fact, Throwable cause) {
        failed = true;
        fatal.fatal(fact + ", group=" + getGroupId(), cause);
    }
}
