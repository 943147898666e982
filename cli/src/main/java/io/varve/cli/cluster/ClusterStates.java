// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.cluster;

import io.varve.broker.http.AdminView.BrokerState;
import io.varve.broker.http.AdminView.ClusterState;
import io.varve.broker.http.AdminView.ShardState;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.CommandFailure;
import java.util.List;
import java.util.Optional;

/// The cluster as one of its brokers knows it. Stateless.
final class ClusterStates {
    static final String PATH = "/api/v1/cluster/state";

    private ClusterStates() {}

    static ClusterState of(ClusterAccess cluster) throws CommandFailure {
        return cluster.brokers().getFirst().get(PATH, ClusterState.class);
    }

    /// Names a shard of the broker that cannot move until more of its brokers run.
    static Optional<String> withoutMajority(ClusterState state, int broker) {
        List<Integer> alive = alive(state);
        for (ShardState shard : state.shards()) {
            List<Integer> left = shard.replicas().stream().filter(alive::contains).toList();
            if (shard.replicas().contains(broker) && 2 * left.size() <= shard.replicas().size()) {
                return Optional.of(
                        "a shard has no majority, so its replicas cannot move: shard="
                                + shard.shard()
                                + ", replicas="
                                + shard.replicas()
                                + ", alive="
                                + left
                                + "; start its brokers again, or see 'A majority of disks is lost' in docs/operations.md");
            }
        }
        return Optional.empty();
    }

    static List<Integer> alive(ClusterState state) {
        return state.brokers().stream()
                .filter(BrokerState::alive)
                .map(BrokerState::nodeId)
                .toList();
    }
}
