// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Hands one group's requests to Ratis, so that no other request comes between a check and its act.
///
/// Ratis checks a request under the group's monitor, and appends after it has left the monitor. A
/// vote in between would ignore an entry that is acknowledged a moment later. So one lock covers
/// every request that can change the log, the term or the vote. Pre-votes, and heartbeats of the
/// current term, change none of them and do not wait. See decision 0076.
///
/// Thread-safe. The lock is taken before the group's monitor, and is never held during a flush of
/// frames.
final class GroupInbox implements RaftInbox {
    private static final Logger LOG = LoggerFactory.getLogger(GroupInbox.class);

    private final RaftServer.Division division;
    private final GroupLog log;
    private final VoteFile votes;
    private final RatisInside ratis;
    private final ReentrantLock changing = new ReentrantLock();

    /// The sender gives up after this time, so a request waits no longer for the lock.
    private final long patienceMs;

    /// Where the leader's log started, while a checkpoint is being loaded. Written under the lock.
    private volatile @Nullable TermIndexProto installing;

    private volatile @Nullable Divergence divergence;

    GroupInbox(RaftServer.Division division, GroupLog log, VoteFile votes, RatisInside ratis) {
        this.division = division;
        this.log = log;
        this.votes = votes;
        this.ratis = ratis;
        this.patienceMs = RatisProperties.requestTimeoutMs(division.properties().minRpcTimeoutMs());
    }

    /// The first difference that was seen between this replica's committed log and a leader's log.
    Optional<Divergence> divergence() {
        return Optional.ofNullable(divergence);
    }

    @Override
    public CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) {
        AppendEntriesRequestProto safe = withProvenCommit(request);
        if (request.getEntriesCount() == 0
                && request.getLeaderTerm() == term()
                && installing == null) {
            return attempt(() -> appendNow(safe));
        }
        return alone(() -> {
            votes.saveIfBehind();
            finishInstall(safe);
            try {
                return appendNow(safe);
            } finally {
                restoreMembers();
            }
        });
    }

    private CompletableFuture<AppendEntriesReplyProto> appendNow(AppendEntriesRequestProto request)
            throws IOException {
        if (divergence == null && request.getLeaderTerm() >= term()) {
            Divergence.between(log, request).ifPresent(this::diverged);
        }
        return ((RaftServerAsynchronousProtocol) division).appendEntriesAsync(request);
    }

    private void diverged(Divergence found) {
        divergence = found;
        LOG.error(
                "the committed log of this replica differs from its leader's: group={}, {}",
                division.getMemberId(),
                found);
    }

    /// A request without a previous entry proves nothing about this replica's log but its own
    /// entries. Ratis would commit one more, which may be left from another leader.
    private static AppendEntriesRequestProto withProvenCommit(AppendEntriesRequestProto request) {
        long proven = request.getEntriesCount() - 1L;
        return request.hasPreviousLog() || request.getLeaderCommit() <= proven
                ? request
                : request.toBuilder().setLeaderCommit(proven).build();
    }

    /// Ratis forgets all changes of members after a request's first entry, also when the request is
    /// a repetition and the log keeps them.
    private void restoreMembers() {
        List<LogOutline.Mark> marks = log.outline().marks();
        long known = division.getRaftConf().getLogEntryIndex();
        if (!marks.isEmpty() && marks.getLast().index() > known) {
            for (LogOutline.Mark mark : marks) {
                LogEntryProto entry = mark.entry();
                if (entry != null && mark.index() > known) {
                    ratis.setMembers(entry);
                }
            }
        }
    }

    @Override
    public CompletableFuture<RequestVoteReplyProto> vote(RequestVoteRequestProto request) {
        Call<RequestVoteReplyProto> vote = () -> completedFuture(server().requestVote(request));
        return request.getPreVote() ? attempt(vote) : alone(vote);
    }

    @Override
    public CompletableFuture<StartLeaderElectionReplyProto> stand(
            StartLeaderElectionRequestProto request) {
        return alone(() -> completedFuture(server().startLeaderElection(request)));
    }

    @Override
    public CompletableFuture<InstallSnapshotReplyProto> install(
            InstallSnapshotRequestProto request) {
        return alone(() -> completedFuture(installNow(request)));
    }

    private InstallSnapshotReplyProto installNow(InstallSnapshotRequestProto request)
            throws IOException {
        InstallSnapshotRequestProto.Builder safe = request.toBuilder();
        if (request.getLeaderTerm() < term()) {
            // Ratis refuses an old leader, and takes its list of members all the same.
            return server().installSnapshot(safe.clearLastRaftConfigurationLogEntryProto().build());
        }
        TermIndexProto first = request.getNotification().getFirstAvailableTermIndex();
        TermIndexProto begun = installing;
        if (begun != null && begun.getIndex() > first.getIndex()) {
            first = begun; // Ratis fails on a lower index than the one that it waits for
        }
        safe.getNotificationBuilder().setFirstAvailableTermIndex(first);
        InstallSnapshotReplyProto reply = server().installSnapshot(safe.build());
        if (reply.getResult() != InstallSnapshotResult.NOT_LEADER) {
            installing = reply.getResult() == InstallSnapshotResult.IN_PROGRESS ? first : null;
        }
        return reply;
    }

    /// Ratis refuses all entries until a leader asks for the checkpoint once more. A new leader
    /// with a longer log never asks, so the question is put in its name.
    private void finishInstall(AppendEntriesRequestProto request) throws IOException {
        TermIndexProto first = installing;
        if (first != null) {
            InstallSnapshotRequestProto.Builder again =
                    InstallSnapshotRequestProto.newBuilder()
                            .setServerRequest(request.getServerRequest())
                            .setLeaderTerm(request.getLeaderTerm());
            again.getNotificationBuilder().setFirstAvailableTermIndex(first);
            var _ = installNow(again.build());
        }
    }

    private long term() {
        return division.getInfo().getCurrentTerm();
    }

    private RaftServerProtocol server() {
        return (RaftServerProtocol) division;
    }

    private interface Call<T> {
        CompletableFuture<T> make() throws IOException;
    }

    private <T> CompletableFuture<T> alone(Call<T> call) {
        try {
            if (!changing.tryLock(patienceMs, TimeUnit.MILLISECONDS)) {
                return failedFuture(
                        new IOException(
                                "an earlier request does not end: group="
                                        + division.getMemberId()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return failedFuture(e);
        }
        try {
            return attempt(call);
        } finally {
            changing.unlock();
        }
    }

    private static <T> CompletableFuture<T> attempt(Call<T> call) {
        try {
            return call.make();
        } catch (IOException | RuntimeException e) {
            return failedFuture(e);
        }
    }
}
