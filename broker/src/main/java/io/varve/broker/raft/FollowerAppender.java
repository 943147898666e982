// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import io.varve.broker.network.RefusalLog;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;

/// Sends a leader's log to one follower. Where it differs from Ratis's own appender:
/// - A follower hears what is committed from the leader's next message, which may be a heartbeat a
///   second later. Here a heartbeat goes as soon as an entry is committed that
///   [DivisionStateMachine#urgentIndex] calls urgent.
/// - A follower that keeps up gets its entries over a [LeaderLine], and this thread sleeps.
/// - A follower that does not answer gets only heartbeats until it does. Ratis would read and send
///   all that it missed again with each attempt.
/// - A failure does not end it. Ratis would start another appender, whose answers its leader does
///   not count.
///
/// Owner: its own thread, but for what Ratis and the line call to wake it.
final class FollowerAppender extends GrpcLogAppender {
    /// Answers wake it; this is for those that never come.
    private static final long BUSY_WAIT_MS = 50;

    private final DivisionStateMachine machine;
    private final Lines lines;
    private final long term;
    private final NextEntries entries;
    private final RefusalLog failures = new RefusalLog(System::nanoTime);
    private final @Nullable LeaderLine line;
    private final KeptSignal signal = new KeptSignal();
    private final ObserverArrival arrival;
    private final UnansweredBytes unanswered = new UnansweredBytes();
    private volatile long told = -1;

    FollowerAppender(
            RaftServer.Division server, LeaderState state, FollowerInfo follower, Lines lines) {
        super(server, state, follower);
        this.lines = lines;
        term = server.getInfo().getCurrentTerm();
        entries =
                new NextEntries(
                        (GroupLog) server.getRaftLog(),
                        RatisProperties.entryBytesMax(server.getRaftServer().getProperties()));
        machine = (DivisionStateMachine) server.getStateMachine();
        line = machine.lineThread().map(thread -> new LeaderLine(this, thread, lines)).orElse(null);
        arrival = new ObserverArrival(server, follower);
    }

    /// The term of the leadership that this appender serves.
    long term() {
        return term;
    }

    @Override
    public void run() throws IOException {
        while (isRunning()) {
            try {
                super.run();
            } catch (InterruptedIOException e) {
                throw e;
            } catch (IOException | RuntimeException e) {
                if (isRunning()) {
                    failures.say(
                            "cannot send to a follower, trying again: follower={}, error={}",
                            getFollower().getName(),
                            e.toString());
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(BUSY_WAIT_MS));
                }
            }
        }
    }

    /// The first entry can be sent only if the term of the one before it is known. Ratis would name
    /// it all the same, and a follower that ends just before it would wait for ever.
    @Override
    @SuppressWarnings("NullAway") // Ratis's contract: null means that no checkpoint is needed
    public @Nullable TermIndex shouldNotifyToInstallSnapshot() {
        TermIndex first = super.shouldNotifyToInstallSnapshot();
        return first == null || first.getIndex() == 0 || getPrevious(first.getIndex()) != null
                ? first
                : TermIndex.valueOf(first.getTerm(), first.getIndex() + 1);
    }

    /// In the term of this leadership. Ratis would name the newest term, which may be another
    /// leader's, and would wait for the group's monitor, whose holder may be waiting for this
    /// thread.
    @Override
    public InstallSnapshotRequestProto newInstallSnapshotNotificationRequest(TermIndex first) {
        RaftConfiguration members = getServer().getRaftConf();
        InstallSnapshotRequestProto.Builder request =
                InstallSnapshotRequestProto.newBuilder()
                        .setServerRequest(
                                ClientProtoUtils.toRaftRpcRequestProtoBuilder(
                                        getServer().getMemberId(), getFollowerId()))
                        .setLeaderTerm(term)
                        .setLastRaftConfigurationLogEntryProto(
                                LogProtoUtils.toLogEntryProto(
                                        members, term, members.getLogEntryIndex()));
        request.getNotificationBuilder().setFirstAvailableTermIndex(first.toProto());
        return request.build();
    }

    @Override
    public AwaitForSignal getEventAwaitForSignal() {
        return signal;
    }

    /// Ratis calls this for each commit.
    @Override
    public void notifyLogAppender() {
        if (!isOnLine() || commitToTell()) {
            wake();
        }
    }

    void entryWasLogged() {
        if (line != null && line.isSending()) {
            line.sendBeforeDisk();
        } else {
            wake();
        }
    }

    @Override
    public void start() {
        ((GroupLog) getRaftLog()).add(this);
        super.start();
    }

    void wake() {
        signal.signal();
    }

    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        ((GroupLog) getRaftLog()).remove(this);
        if (line != null) {
            line.stop();
        }
        return super.stopAsync();
    }

    private boolean isOnLine() {
        return line != null && line.isSending();
    }

    @Override
    public boolean hasPendingDataRequests() {
        return super.hasPendingDataRequests() || (line != null && line.hasUnanswered());
    }

    /// The follower has flushed the entries up to this index. On the log thread.
    ///
    /// @param sent when the last of them left
    void answeredOnLine(long index, Timestamp sent, long commitIndex) {
        FollowerInfo follower = getFollower();
        follower.updateLastRpcResponseTime();
        follower.updateCommitIndex(commitIndex);
        machine.followerAnswers().answered(getFollowerId().toString(), sent);
        if (machine.handsOver()) {
            getLeaderState().onFollowerSuccessAppendEntries(follower);
        } else if (index > getRaftLog().getLastCommittedIndex()) {
            machine.inside().commitIfLeading(true);
        }
        notifyLogAppender();
    }

    /// Lets the line take over when gRPC's entries are answered, and gRPC when the line is silent.
    private void tendLine() {
        if (line == null) {
            return;
        }
        line.endIfSilent();
        if (line.isReady() && !hasPendingDataRequests()) {
            line.takeOver();
        }
    }

    /// What the follower answered last.
    private void lookForAnswers() {
        machine.followerAnswers()
                .answered(
                        getFollowerId().toString(),
                        getFollower().getLastRespondedAppendEntriesSendTime());
    }

    /// Ratis sends no heartbeat while data is answered. Each answer says that the follower was
    /// there when its request was sent; on a slow disk that is long ago, so a heartbeat, which
    /// waits for no disk, is due then too.
    @Override
    public long getHeartbeatWaitTimeMs() {
        lookForAnswers();
        int timeoutMs = getServer().properties().minRpcTimeoutMs();
        long unheardMs = machine.followerAnswers().elapsedMs(getFollowerId().toString());
        long sinceHeartbeatMs = getFollower().getLastHeartbeatSendTime().elapsedTimeMs();
        return Math.min(
                super.getHeartbeatWaitTimeMs(),
                Math.max(timeoutMs / 2 - unheardMs, timeoutMs / 4 - sinceHeartbeatMs));
    }

    /// A follower that runs answers a heartbeat twice in this time.
    private boolean isSilent() {
        return getFollower().getLastRpcResponseTime().elapsedTimeMs()
                > getServer().properties().minRpcTimeoutMs();
    }

    @Override
    public boolean hasAppendEntries() {
        return super.hasAppendEntries() && !isSilent() && !isOnLine();
    }

    /// Ratis also says yes while it has no stream to the follower. It then finds nothing to send
    /// and asks again at once, which takes a whole core for each follower that is down.
    @Override
    public boolean shouldSendAppendEntries() {
        return hasAppendEntries() || getHeartbeatWaitTimeMs() <= 0;
    }

    /// Not while entries are on their way: a heartbeat counts only up to what the follower has
    /// acknowledged. Ratis wakes this appender with each answer.
    private boolean commitToTell() {
        long known = Math.max(told, getFollower().getCommitIndex());
        return machine.urgentIndex() > known
                && getRaftLog().getLastCommittedIndex() > known
                && !hasPendingDataRequests();
    }

    @Override
    @SuppressWarnings("NullAway") // Ratis's contract: null means that there is nothing to send
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(
            long callId, boolean heartbeat) throws RaftLogIOException {
        arrival.tell();
        tendLine();
        boolean due = heartbeat || getHeartbeatWaitTimeMs() <= 0;
        if (!due && (isSilent() || isBusy())) {
            return null; // nothing new
        }
        AppendEntriesRequestProto request =
                due ? heartbeat(callId) : isOnLine() ? null : withEntries(callId);
        if (request == null && commitToTell()) {
            request = heartbeat(callId);
        }
        if (request != null && request.getEntriesCount() == 0 && !hasPendingDataRequests()) {
            told = request.getLeaderCommit();
        }
        if (request != null && request.getEntriesCount() > 0) {
            unanswered.sent(
                    request.getEntriesList().getLast().getIndex(),
                    request.getEntriesList().stream().mapToLong(FrameEntries::bodyBytes).sum());
            lines.countSentByGrpc(request.getEntriesCount());
            if (line != null && !getLeaderState().isFollowerBootstrapping(getFollower())) {
                line.connectIfDue();
            }
        }
        return request;
    }

    /// Without a previous entry it names no commit: a follower of an older version would take its
    /// own first entry for committed.
    private AppendEntriesRequestProto heartbeat(long callId) throws RaftLogIOException {
        AppendEntriesRequestProto request = super.newAppendEntriesRequest(callId, true);
        return request.hasPreviousLog()
                ? request
                : request.toBuilder().setLeaderCommit(RaftLog.INVALID_LOG_INDEX).build();
    }

    /// @return null when there is nothing to send now
    @SuppressWarnings("NullAway") // Ratis's contract: the first entry has no previous one
    private @Nullable AppendEntriesRequestProto withEntries(long callId) throws RaftLogIOException {
        long next = getFollower().getNextIndex();
        TermIndex previous = getPrevious(next);
        if (previous == null && next > 0) {
            return null; // the follower is told to load a checkpoint
        }
        List<LogEntryProto> some =
                entries.from(
                        next, unanswered.isProbing(), Duration.ofMillis(getHeartbeatWaitTimeMs()));
        // Ratis fails here if the term has changed: the entries may be another leader's then.
        return some.isEmpty()
                ? null
                : getLeaderState()
                        .newAppendEntriesRequestProto(getFollower(), some, previous, callId);
    }

    /// Whether the follower has enough to do, or the line waits to take over.
    private boolean isBusy() {
        boolean anyOpen = super.hasPendingDataRequests();
        return unanswered.isFull(getFollower().getMatchIndex(), anyOpen)
                || (anyOpen && line != null && line.isReady());
    }

    @Override
    public long getWaitTimeMs() {
        tendLine();
        if (isSilent()) {
            return getHeartbeatWaitTimeMs();
        }
        return isBusy() ? BUSY_WAIT_MS : commitToTell() ? 0 : super.getWaitTimeMs();
    }
}
