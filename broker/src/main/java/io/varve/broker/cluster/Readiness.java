// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.state.Leadership;
import io.varve.manifest.ShardId;
import io.varve.manifest.metadata.ShardRow;
import java.util.Optional;

/// When a broker that starts may be sent clients: the controller lists it, and every shard that it
/// carries has a leader. Thread-safe.
public record Readiness(
        int nodeId,
        ClusterMembership membership,
        ClusterMetadata metadata,
        ShardSet shards,
        ShardLease lease) {
    public boolean reached() {
        return missing().isEmpty();
    }

    /// What the broker waits for; empty when it is ready.
    public String missing() {
        return leaderless(nodeId, metadata, shards)
                .orElse(
                        membership.serving() && lease.isHeld()
                                ? ""
                                : "the controller does not list this broker yet");
    }

    /// Names a shard of this broker of which it knows no leader.
    public static Optional<String> leaderless(
            int nodeId, ClusterMetadata metadata, ShardSet shards) {
        if (!hasLeader(shards, ShardId.METADATA_SHARD)) {
            return Optional.of("the metadata has no leader");
        }
        for (ShardRow row : metadata.shards().rows().values()) {
            if (row.replica(nodeId).isPresent() && !hasLeader(shards, row.number())) {
                return Optional.of("shard " + row.number() + " has no leader");
            }
        }
        return Optional.empty();
    }

    private static boolean hasLeader(ShardSet shards, int number) {
        return shards.shard(number)
                .map(shard ->
                        switch (shard.leadership()) {
                            case Leadership.Ready _ -> true;
                            case Leadership.NotReady _ -> false;
                            case Leadership.Elsewhere other -> other.nodeId().isPresent();
                        })
                .orElse(false);
    }
}
