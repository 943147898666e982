// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import static java.util.concurrent.CompletableFuture.failedFuture;

import io.varve.broker.network.RefusalLog;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCallStreamObserver;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.JavaUtils;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Raft's gRPC service, in place of Ratis's own: the same messages, handed to a [RaftInbox].
///
/// Entries for which there is no memory are dropped like a lost message, and the leader sends them
/// again. Ratis's service would keep every request until the earlier ones are answered.
/// Thread-safe.
final class RaftService extends RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase {
    private static final Logger LOG = LoggerFactory.getLogger(RaftService.class);

    private final Function<UUID, Optional<OpenGroup>> groups;
    private final Duration patience;
    private final RefusalLog refusals = new RefusalLog(System::nanoTime);

    /// @param patience how long entries wait for a disk that flushes nothing
    RaftService(Function<UUID, Optional<OpenGroup>> groups, Duration patience) {
        this.groups = groups;
        this.patience = patience;
    }

    private <T> CompletableFuture<T> ask(
            RaftRpcRequestProto names, Function<OpenGroup, CompletableFuture<T>> question) {
        RaftGroupId id = ProtoUtils.toRaftGroupId(names.getRaftGroupId());
        return groups.apply(id.getUuid())
                .map(question)
                .orElseGet(() ->
                        failedFuture(new GroupMismatchException("group is not open here: " + id)));
    }

    @Override
    public void requestVote(
            RequestVoteRequestProto request, StreamObserver<RequestVoteReplyProto> replies) {
        answerOnce(ask(request.getServerRequest(), group -> group.inbox().vote(request)), replies);
    }

    @Override
    public void startLeaderElection(
            StartLeaderElectionRequestProto request,
            StreamObserver<StartLeaderElectionReplyProto> replies) {
        answerOnce(ask(request.getServerRequest(), group -> group.inbox().stand(request)), replies);
    }

    private static <T> void answerOnce(CompletableFuture<T> reply, StreamObserver<T> replies) {
        Replies<T> one = new Replies<>(replies);
        one.add(reply, GrpcUtil::wrapException);
        one.endWhenAnswered();
    }

    @Override
    public StreamObserver<AppendEntriesRequestProto> appendEntries(
            StreamObserver<AppendEntriesReplyProto> observer) {
        Replies<AppendEntriesReplyProto> replies = new Replies<>(observer);
        return replies.to(request -> {
            long callId = request.getServerRequest().getCallId();
            boolean heartbeat = request.getEntriesCount() == 0;
            replies.add(
                    ask(request.getServerRequest(), group -> append(group, request)),
                    error -> GrpcUtil.wrapException(error, callId, heartbeat));
        });
    }

    private CompletableFuture<AppendEntriesReplyProto> append(
            OpenGroup group, AppendEntriesRequestProto request) {
        if (request.getEntriesCount() == 0) {
            return group.inbox().append(request);
        }
        long cost = ReceivedBytes.costOf(request.getEntriesCount(), request.getSerializedSize());
        if (!group.memory().awaitAndReserve(cost, patience)) {
            refusals.say(
                    "this replica's disk takes no entries, the leader will send them again: leader={}",
                    request.getServerRequest().getRequestorId().toStringUtf8());
            return failedFuture(new CancellationException());
        }
        return group.inbox().append(request).whenComplete((_, _) -> group.memory().release(cost));
    }

    @Override
    public StreamObserver<InstallSnapshotRequestProto> installSnapshot(
            StreamObserver<InstallSnapshotReplyProto> observer) {
        Replies<InstallSnapshotReplyProto> replies = new Replies<>(observer);
        return replies.to(request ->
                replies.add(
                        ask(request.getServerRequest(), group -> group.inbox().install(request)),
                        GrpcUtil::wrapException));
    }

    /// The replies of one call, each sent when it is ready. The first failure ends the call.
    private static final class Replies<T> {
        private final StreamObserver<T> observer;

        // Guarded by this.
        private int open;
        private boolean lastCame;
        private boolean anyUnanswered;
        private boolean ended;

        Replies(StreamObserver<T> observer) {
            this.observer = observer;
            // Without a handler, gRPC throws when a reply finds the call cancelled.
            ((ServerCallStreamObserver<T>) observer).setOnCancelHandler(this::cancelled);
        }

        <R> StreamObserver<R> to(Consumer<R> handler) {
            return new StreamObserver<>() {
                @Override
                public void onNext(R request) {
                    handler.accept(request);
                }

                @Override
                public void onError(Throwable error) {
                    cancelled();
                }

                @Override
                public void onCompleted() {
                    endWhenAnswered();
                }
            };
        }

        void add(CompletableFuture<T> reply, UnaryOperator<Throwable> toStatus) {
            synchronized (this) {
                open++;
            }
            var _ = reply.whenComplete((value, error) -> send(value, error, toStatus));
        }

        private synchronized void send(
                T reply, @Nullable Throwable error, UnaryOperator<Throwable> toStatus) {
            open--;
            if (ended) {
                return;
            }
            Throwable cause = error == null ? null : JavaUtils.unwrapCompletionException(error);
            if (cause == null) {
                observer.onNext(reply);
            } else if (cause instanceof CancellationException) {
                anyUnanswered = true;
            } else {
                LOG.debug("a request of Raft failed", cause);
                ended = true;
                observer.onError(toStatus.apply(cause));
            }
            endIfDone();
        }

        synchronized void endWhenAnswered() {
            lastCame = true;
            endIfDone();
        }

        private void endIfDone() {
            if (lastCame && open == 0 && !ended) {
                ended = true;
                if (anyUnanswered) {
                    observer.onError(Status.UNAVAILABLE.asRuntimeException());
                } else {
                    observer.onCompleted();
                }
            }
        }

        private synchronized void cancelled() {
            ended = true;
        }
    }
}
