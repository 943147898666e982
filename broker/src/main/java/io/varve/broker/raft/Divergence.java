// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import java.util.Optional;
import java.util.OptionalLong;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;

/// An entry that a replica holds as committed, and that its leader has with another term. Raft
/// rules that out, so it shows a fault of the software or of a disk. Immutable.
///
/// @param leader the name of the leader's peer
public record Divergence(long index, long ownTerm, long leaderTerm, String leader) {

    /// Compares what a request says about the leader's log with the committed part of this log.
    ///
    /// @param request of a leader whose term is not older than this replica's
    static Optional<Divergence> between(GroupLog log, AppendEntriesRequestProto request) {
        long committed = log.lastKnownCommitted();
        TermIndexProto previous = request.getPreviousLog();
        if (request.hasPreviousLog() && previous.getIndex() <= committed) {
            Optional<Divergence> found = at(previous.getIndex(), previous.getTerm(), log, request);
            if (found.isPresent()) {
                return found;
            }
        }
        for (LogEntryProto entry : request.getEntriesList()) {
            if (entry.getIndex() > committed) {
                break;
            }
            Optional<Divergence> found = at(entry.getIndex(), entry.getTerm(), log, request);
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    private static Optional<Divergence> at(
            long index, long leaderTerm, GroupLog log, AppendEntriesRequestProto request) {
        OptionalLong own = log.committedTermAt(index);
        return own.isEmpty() || own.getAsLong() == leaderTerm
                ? Optional.empty()
                : Optional.of(
                        new Divergence(
                                index,
                                own.getAsLong(),
                                leaderTerm,
                                request.getServerRequest().getRequestorId().toStringUtf8()));
    }

    @Override
    public String toString() {
        return "index="
                + index
                + ", termHere="
                + ownTerm
                + ", termAtLeader="
                + leaderTerm
                + ", leader="
                + leader;
    }
}
