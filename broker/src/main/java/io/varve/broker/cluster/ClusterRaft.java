// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import io.varve.broker.api.RaftAdmin;
import io.varve.broker.peers.Codec;
import io.varve.broker.peers.PeerCall;
import io.varve.broker.peers.PeerRouter;
import io.varve.broker.peers.PeerView;
import io.varve.broker.peers.ShardLeaders;
import io.varve.broker.raft.RaftGroupHandle;
import io.varve.broker.shard.LocalShard;
import io.varve.broker.state.Leadership;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/// The Raft groups of this broker and, through their leaders, of the others. Thread-safe.
public final class ClusterRaft implements RaftAdmin {

    /// Longer than a transfer of leadership may take.
    private static final Duration ELECT_LIMIT = Duration.ofSeconds(5);

    /// Until then the brokers have heard of a new leader.
    private static final Executor LATER = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);

    private final ShardSet shards;
    private final LeaderDuties duties;
    private final PeerView view;
    private final PeerCall<Integer, Boolean> handOver;

    public ClusterRaft(ShardSet shards, LeaderDuties duties, PeerRouter router) {
        this.shards = shards;
        this.duties = duties;
        this.view = router.view();
        handOver =
                router.call(
                        "shard-elect-preferred",
                        Codec.INT,
                        Codec.EMPTY,
                        ELECT_LIMIT,
                        shard -> handOver(shard).thenApply(_ -> true));
    }

    private CompletableFuture<Void> handOver(int shard) {
        return preferred(shard)
                .map(node -> duties.move(shard, node))
                .orElseGet(() ->
                        CompletableFuture.failedFuture(
                                new IllegalArgumentException("no such shard: shard=" + shard)));
    }

    private Optional<Integer> preferred(int shard) {
        return view.metadata().shards().row(shard).map(row -> row.replicas().getFirst().nodeId());
    }

    /// Leadership may move before the leader that is known here is asked: then the next one is.
    @Override
    public CompletableFuture<ApiError> electPreferred(int shard) {
        return elect(shard)
                .exceptionallyComposeAsync(_ -> elect(shard), LATER)
                .handle((_, failure) ->
                        failure == null
                                ? ApiError.NONE
                                : new ApiError(
                                        Errors.PREFERRED_LEADER_NOT_AVAILABLE,
                                        "The preferred leader was not available: "
                                                + Errors.maybeUnwrapException(failure)
                                                        .getMessage()));
    }

    private CompletableFuture<Void> elect(int shard) {
        OptionalInt leader = new ShardLeaders(shards.dataShards(), view).of(shard);
        if (leader.isEmpty()) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException("shard has no known leader: shard=" + shard));
        }
        int node = leader.getAsInt();
        if (preferred(shard).equals(Optional.of(node))) {
            return CompletableFuture.completedFuture(null);
        }
        return CompletableFuture.allOf(handOver.toBroker(node, shard));
    }

    @Override
    public Optional<Quorum> metadataQuorum() {
        LocalShard shard = shards.metadata().shard();
        Optional<RaftGroupHandle> raft = shard.raft();
        if (raft.isEmpty() || !(shard.leadership() instanceof Leadership.Ready(long term))) {
            return Optional.empty();
        }
        long end = raft.get().commitIndex() + 1;
        List<QuorumReplica> replicas = new ArrayList<>();
        replicas.add(new QuorumReplica(view.nodeId(), end, 0));
        raft.get().followers().forEach(follower -> replicas.add(replica(follower)));
        return Optional.of(
                new Quorum(
                        view.nodeId(),
                        term,
                        end,
                        replicas,
                        raft.get().observers().stream().map(ClusterRaft::replica).toList()));
    }

    private static QuorumReplica replica(RaftGroupHandle.Follower follower) {
        return new QuorumReplica(
                follower.name().nodeId(), follower.commitIndex() + 1, follower.silentMs());
    }
}
