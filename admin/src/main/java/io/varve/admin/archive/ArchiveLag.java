// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.archive;

import io.varve.admin.BrokerAnswers;
import io.varve.admin.BrokerApi;
import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.broker.feature.archive.ArchiveRoutes;
import io.varve.broker.feature.archive.ArchiveRoutes.PausedTopics;
import io.varve.broker.http.AdminView;
import io.varve.broker.http.AdminView.ArchiveStatus;
import io.varve.broker.http.AdminView.ClusterState;
import io.varve.broker.http.AdminView.FailingJob;
import io.varve.broker.http.AdminView.ShardState;
import io.varve.broker.http.AdminView.ShardStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// How far the bucket is behind the cluster, and what keeps it there. Immutable.
///
/// @param failingJobs that have stopped or keep failing
/// @param paused null when no broker tells it
/// @param silent why brokers are not counted
public record ArchiveLag(
        List<Shard> shards,
        List<FailingJob> failingJobs,
        @Nullable PausedTopics paused,
        List<String> silent) {
    /// @param leader node id; null when there is none
    /// @param lagMs age of the oldest record that is not in the bucket; null when no leader tells
    ///   it
    /// @param damagedSegments keys of objects that the leader found damaged or gone, and could not
    ///   make again
    public record Shard(
            int shard,
            @Nullable Integer leader,
            @Nullable Long lagMs,
            @Nullable Long lagBytes,
            List<String> damagedSegments) {}

    private record Told(ArchiveStatus status, AdminView.Jobs jobs) {}

    /// Each shard as its leader sees it; one that nobody leads as some replica does.
    public static ArchiveStatus status(Cluster cluster) throws CommandFailure {
        List<ArchiveStatus> all = new ArrayList<>();
        for (BrokerApi broker : cluster.brokers()) {
            all.add(statusOf(broker));
        }
        return new ArchiveStatus(List.copyOf(byShard(all).values()));
    }

    private static ArchiveStatus statusOf(BrokerApi broker) throws CommandFailure {
        return broker.get("/api/v1/archive/status", ArchiveStatus.class);
    }

    private static Map<Integer, ShardStatus> byShard(List<ArchiveStatus> all) {
        Map<Integer, ShardStatus> shards = new TreeMap<>();
        all.stream()
                .flatMap(status -> status.shards().stream())
                .forEach(shard ->
                        shards.merge(
                                shard.shard(),
                                shard,
                                (known, other) -> known.leader() ? known : other));
        return shards;
    }

    /// Asks all brokers at once, and does not fail for one that is silent.
    public static ArchiveLag of(Cluster cluster) throws CommandFailure {
        BrokerApi first = cluster.brokers().getFirst();
        ClusterState state = first.get("/api/v1/cluster/state", ClusterState.class);
        BrokerAnswers<Told> answers =
                BrokerAnswers.of(
                        cluster,
                        (broker, _) ->
                                new Told(
                                        statusOf(broker),
                                        broker.get("/api/v1/jobs", AdminView.Jobs.class)));
        Map<Integer, ShardStatus> told =
                byShard(answers.answers().stream().map(Told::status).toList());
        return new ArchiveLag(
                state.shards().stream()
                        .map(shard -> shard(shard, told.get(shard.shard())))
                        .toList(),
                answers.answers().stream().flatMap(each -> each.jobs().failing().stream()).toList(),
                first.find(ArchiveRoutes.PAUSED, PausedTopics.class).orElse(null),
                answers.unknown());
    }

    private static Shard shard(ShardState state, @Nullable ShardStatus told) {
        Integer leader = state.leader() < 0 ? null : state.leader();
        return told == null || !told.leader()
                ? new Shard(state.shard(), leader, null, null, List.of())
                : new Shard(
                        state.shard(),
                        leader,
                        told.lagMs(),
                        told.lagBytes(),
                        told.damagedSegments());
    }

    /// Of the shards whose lag is known.
    public long longestMs() {
        return shards.stream()
                .map(Shard::lagMs)
                .filter(Objects::nonNull)
                .max(Long::compare)
                .orElse(0L);
    }

    /// Of the shards whose lag is known.
    public long bytes() {
        return shards.stream()
                .map(Shard::lagBytes)
                .filter(Objects::nonNull)
                .mapToLong(Long::longValue)
                .sum();
    }

    public long unknownShards() {
        return shards.stream().filter(shard -> shard.lagMs() == null).count();
    }
}
