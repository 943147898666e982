// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.cluster;

import io.varve.admin.BrokerApi;
import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.broker.feature.rebuild.RebuildView.Finished;
import io.varve.broker.feature.rebuild.RebuildView.Rebuild;
import io.varve.broker.feature.rebuild.RebuildView.State;
import io.varve.broker.http.AdminView.ClusterInfo;
import io.varve.broker.http.AdminView.ClusterState;
import io.varve.broker.http.AdminView.ShardState;
import io.varve.recovery.Failure;
import java.util.ArrayList;
import java.util.List;

/// Shows the shards, hands over their leadership, and rebuilds a lost one. Stateless.
public final class Shards {
    private Shards() {}

    /// As the first broker that answers has it.
    public static ClusterState state(Cluster cluster) throws CommandFailure {
        return state(cluster.brokers().getFirst());
    }

    static ClusterState state(BrokerApi broker) throws CommandFailure {
        return broker.get("/api/v1/cluster/state", ClusterState.class);
    }

    /// @return false if that broker leads the shard already
    public static boolean moveLeader(Cluster cluster, int shard, int to) throws CommandFailure {
        ClusterState state = state(cluster);
        ShardState known =
                state.shards().stream()
                        .filter(each -> each.shard() == shard)
                        .findFirst()
                        .orElseThrow(() ->
                                new CommandFailure(
                                        new Failure(
                                                "no such shard: " + shard,
                                                "varve cluster shards shows what there is")));
        if (state.brokers().stream().noneMatch(broker -> broker.nodeId() == to)) {
            throw new CommandFailure(
                    new Failure(
                            "no such broker: " + to, "varve cluster brokers shows what there is"));
        }
        if (!known.replicas().contains(to)) {
            throw new CommandFailure(
                    "no replica there: shard="
                            + shard
                            + ", broker="
                            + to
                            + ", replicas="
                            + known.replicas());
        }
        if (known.leader() == to) {
            return false;
        }
        for (BrokerApi broker : cluster.brokers()) {
            if (broker.get("/api/v1/cluster", ClusterInfo.class).nodeId() == known.leader()) {
                broker.post("/api/v1/shards/" + shard + "/leader?to=" + to);
                return true;
            }
        }
        throw new CommandFailure(
                CommandFailure.Kind.UNAVAILABLE,
                new Failure(
                        "nobody leads the shard now",
                        "shard=" + shard,
                        "see varve cluster health"));
    }

    /// What [#rebuild] would do. Changes nothing.
    public static Rebuild planRebuild(Cluster cluster, int shard) throws CommandFailure {
        return cluster.brokers()
                .getFirst()
                .find(rebuildPath(shard), Rebuild.class)
                .orElseThrow(() ->
                        new CommandFailure(
                                new Failure(
                                        "a broker runs an older version that cannot rebuild a shard",
                                        "upgrade all brokers first")));
    }

    /// Returns when the shard serves again.
    public static Rebuild rebuild(Cluster cluster, int shard) throws CommandFailure {
        BrokerApi broker = cluster.brokers().getFirst();
        Rebuild opened = broker.post(rebuildPath(shard), Rebuild.class);
        return finished(opened, broker.post(rebuildPath(shard) + "/finish", Finished.class));
    }

    private static String rebuildPath(int shard) {
        return "/api/v1/shards/" + shard + "/rebuild";
    }

    /// The report of a rebuild with the outcome of its last step.
    public static Rebuild finished(Rebuild opened, Finished finished) {
        List<String> warnings = new ArrayList<>(opened.warnings());
        if (finished.noTick() != null) {
            warnings.add(
                    "no cut yet, `varve cluster health` names other shards without a leader: "
                            + finished.noTick());
        }
        return new Rebuild(
                opened.shard(),
                State.done,
                opened.replicas(),
                opened.survivors(),
                opened.completeUntil(),
                opened.partitions(),
                opened.loweredOffsets(),
                opened.transactions(),
                warnings);
    }
}
