// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;

/// A request of Raft or its reply, on its way from one replica to another. Whoever holds it ends it
/// with [#deliver], [#lose] or [#fail].
///
/// @param from, to node ids
/// @param request also in a reply: what it answers
/// @param reply null for a request
/// @param arrival hands the message to its receiver, on the calling thread; may run more than once
/// @param outcome what the receiver's connection waits for
record RaftMessage(
        int from,
        int to,
        Object request,
        Object reply,
        Runnable arrival,
        CompletableFuture<?> outcome) {

    void deliver() {
        arrival.run();
    }

    /// The sender gets no answer. A line closes.
    void lose() {
        outcome.cancel(false);
    }

    /// The sender's call fails, as when its connection breaks.
    void fail() {
        outcome.completeExceptionally(new IOException("connection broke"));
    }

    boolean isRequest() {
        return reply == null;
    }

    boolean asksForVote(boolean preVote) {
        return isRequest()
                && request instanceof RequestVoteRequestProto vote
                && vote.getPreVote() == preVote;
    }

    boolean touches(RealReplica replica) {
        return from == replica.id || to == replica.id;
    }

    boolean isAppend() {
        return isRequest() && request instanceof AppendEntriesRequestProto;
    }

    boolean hasEntries() {
        return isAppend() && append().getEntriesCount() > 0;
    }

    AppendEntriesRequestProto append() {
        return (AppendEntriesRequestProto) request;
    }

    @Override
    public String toString() {
        return from + ">" + to + " " + words(isRequest() ? request : reply);
    }

    private static String words(Object message) {
        return switch (message) {
            case AppendEntriesRequestProto m ->
                    "append term="
                            + m.getLeaderTerm()
                            + " previous="
                            + (m.hasPreviousLog() ? words(m.getPreviousLog()) : "none")
                            + " entries="
                            + m.getEntriesList().stream()
                                    .map(entry -> entry.getTerm() + "/" + entry.getIndex())
                                    .toList()
                            + " commit="
                            + m.getLeaderCommit();
            case AppendEntriesReplyProto m ->
                    m.getResult()
                            + " term="
                            + m.getTerm()
                            + " match="
                            + m.getMatchIndex()
                            + " next="
                            + m.getNextIndex();
            case RequestVoteRequestProto m ->
                    (m.getPreVote() ? "pre-vote" : "vote")
                            + " term="
                            + m.getCandidateTerm()
                            + " last="
                            + words(m.getCandidateLastEntry());
            case RequestVoteReplyProto m ->
                    (m.getServerReply().getSuccess() ? "granted" : "denied")
                            + " term="
                            + m.getTerm();
            case InstallSnapshotRequestProto m ->
                    "load a checkpoint term="
                            + m.getLeaderTerm()
                            + " first="
                            + words(m.getNotification().getFirstAvailableTermIndex());
            case InstallSnapshotReplyProto m -> m.getResult() + " index=" + m.getSnapshotIndex();
            case StartLeaderElectionRequestProto _ -> "take over";
            case StartLeaderElectionReplyProto m -> "stands=" + m.getServerReply().getSuccess();
            case TermIndexProto m -> m.getTerm() + "/" + m.getIndex();
            default -> throw new IllegalArgumentException("no message of Raft: " + message);
        };
    }
}
