// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;

/// Takes Raft's requests from other brokers, over gRPC and over lines alike. Calls may block.
///
/// A future that is cancelled stands for a request that gets no answer, like one that was lost.
interface RaftInbox {
    CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request);

    CompletableFuture<RequestVoteReplyProto> vote(RequestVoteRequestProto request);

    /// The leader hands its leadership to this replica.
    CompletableFuture<StartLeaderElectionReplyProto> stand(StartLeaderElectionRequestProto request);

    /// The leader's log starts too late for this replica, which must load a checkpoint.
    CompletableFuture<InstallSnapshotReplyProto> install(InstallSnapshotRequestProto request);
}
