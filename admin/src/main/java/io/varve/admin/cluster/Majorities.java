// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.cluster;

import io.varve.broker.http.AdminView.BrokerState;
import io.varve.broker.http.AdminView.ClusterState;
import io.varve.broker.http.AdminView.ShardState;
import io.varve.manifest.ShardId;
import java.util.List;
import java.util.Optional;

/// Tells which shards have a majority, and what to do about the others. Stateless.
final class Majorities {

    private Majorities() {}

    /// Names a shard of the broker that cannot move until more of its brokers run.
    static Optional<String> withoutMajority(ClusterState state, int broker) {
        return state.shards().stream()
                .filter(shard -> shard.replicas().contains(broker) && !hasMajority(state, shard))
                .findFirst()
                .map(shard ->
                        "a shard has no majority, so its replicas cannot move: shard="
                                + shard.shard()
                                + ", "
                                + lacking(state, shard));
    }

    /// Whether most of the brokers that carry a shard are alive.
    static boolean hasMajority(ClusterState state, ShardState shard) {
        return 2 * alive(state, shard).size() > shard.replicas().size();
    }

    /// The brokers of a shard without a majority, and what to do.
    static String lacking(ClusterState state, ShardState shard) {
        return "replicas="
                + shard.replicas()
                + ", alive="
                + alive(state, shard)
                + "; start its brokers again, or "
                + remedy(shard);
    }

    /// For a shard whose majority does not come back.
    static String remedy(ShardState shard) {
        return shard.shard() == ShardId.METADATA_SHARD
                ? "restore the whole cluster: see docs/lost-disks.md#the-metadata-shard"
                : "use `varve cluster rebuild-shard " + shard.shard() + "`";
    }

    private static List<Integer> alive(ClusterState state, ShardState shard) {
        return shard.replicas().stream().filter(alive(state)::contains).toList();
    }

    static List<Integer> alive(ClusterState state) {
        return state.brokers().stream()
                .filter(BrokerState::alive)
                .map(BrokerState::nodeId)
                .toList();
    }
}
