// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import static java.util.concurrent.CompletableFuture.failedFuture;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;

/// Stands in front of a replica's inbox, and gives each request and each reply to a network that
/// decides when it arrives. Thread-safe.
///
/// @param node the receiver's id
/// @param powered false from the moment at which the receiver has lost its power
record InterceptedInbox(
        int node, RaftInbox inbox, BooleanSupplier powered, Consumer<RaftMessage> network)
        implements RaftInbox {

    @Override
    public CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) {
        return send(request.getServerRequest(), request, inbox::append);
    }

    @Override
    public CompletableFuture<RequestVoteReplyProto> vote(RequestVoteRequestProto request) {
        return send(request.getServerRequest(), request, inbox::vote);
    }

    @Override
    public CompletableFuture<StartLeaderElectionReplyProto> stand(
            StartLeaderElectionRequestProto request) {
        return send(request.getServerRequest(), request, inbox::stand);
    }

    @Override
    public CompletableFuture<InstallSnapshotReplyProto> install(
            InstallSnapshotRequestProto request) {
        return send(request.getServerRequest(), request, inbox::install);
    }

    private <Q, A> CompletableFuture<A> send(
            RaftRpcRequestProto names, Q request, Function<Q, CompletableFuture<A>> handler) {
        int sender = RaftPeerName.parse(names.getRequestorId().toStringUtf8()).nodeId();
        CompletableFuture<A> outcome = new CompletableFuture<>();
        BiConsumer<A, Throwable> answer =
                (reply, error) -> {
                    if (error != null || !powered.getAsBoolean()) {
                        outcome.completeExceptionally(new IOException("no reply", error));
                    } else {
                        network.accept(
                                new RaftMessage(
                                        node,
                                        sender,
                                        request,
                                        reply,
                                        () -> outcome.complete(reply),
                                        outcome));
                    }
                };
        Runnable arrival =
                () -> {
                    CompletableFuture<A> reply =
                            powered.getAsBoolean()
                                    ? handler.apply(request)
                                    : failedFuture(new IOException("no power"));
                    var _ = reply.whenComplete(answer);
                };
        network.accept(new RaftMessage(sender, node, request, null, arrival, outcome));
        return outcome;
    }
}
