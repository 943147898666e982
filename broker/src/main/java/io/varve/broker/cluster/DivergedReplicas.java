// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import io.varve.broker.raft.Divergence;
import io.varve.broker.raft.RaftGroupHandle;
import io.varve.broker.shard.LocalShard;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Rebuilds replicas whose committed log differs from their leader's, and reports them. A data
/// shard is closed here and opened again by [ShardHosting]; for the metadata the broker ends.
/// [DivergenceFile] has the steps on disk.
///
/// Owner of [#rebuild]: the thread that hosts shards. [#problems] is thread-safe.
public final class DivergedReplicas {
    private final DataDirectory directory;
    private final ShardSet shards;
    private final InstantSource clock;

    public DivergedReplicas(DataDirectory directory, ShardSet shards, InstantSource clock) {
        this.directory = directory;
        this.shards = shards;
        this.clock = clock;
    }

    /// @param closer ends a shard here and keeps its files
    public void rebuild(ShardLeaving.Closer closer, BrokerExit exit) {
        for (ShardSet.Opened opened : List.copyOf(shards.shards().values())) {
            LocalShard shard = opened.shard();
            Divergence found = divergenceOf(shard).orElse(null);
            if (found == null || isBelowFloor(found, shard) || shards.closing()) {
                continue;
            }
            String fact =
                    "the committed log of a replica differs from its leader's: shard=" + shard.id();
            try {
                fileOf(shard).requestRebuild(found);
                if (shard.id().isMetadata()) {
                    exit.halt(
                            fact + "; start this broker again, and it rebuilds the replica",
                            new IllegalStateException(found.toString()));
                } else {
                    closer.close(shard.id());
                }
            } catch (IOException e) {
                exit.halt(fact + ", " + found + "; it cannot be rebuilt", e);
            }
        }
    }

    /// One line for each replica that differs now, or was rebuilt within the last day.
    public List<String> problems() {
        List<String> problems = new ArrayList<>();
        for (ShardSet.Opened opened : shards.shards().values()) {
            LocalShard shard = opened.shard();
            divergenceOf(shard)
                    .map(found ->
                            found
                                    + (isBelowFloor(found, shard)
                                            ? "; the bucket agrees with this replica, so it is not rebuilt"
                                            : "; it is being rebuilt"))
                    .or(() -> fileOf(shard).recentRebuild(clock.instant()))
                    .ifPresent(text -> problems.add("shard=" + shard.id().shard() + ", " + text));
        }
        return problems;
    }

    private static Optional<Divergence> divergenceOf(LocalShard shard) {
        return shard.raft().flatMap(RaftGroupHandle::divergence);
    }

    /// The floor is a checkpoint from the bucket, and a replica cannot go back below it.
    private static boolean isBelowFloor(Divergence found, LocalShard shard) {
        return found.index() < shard.floorEnd();
    }

    private DivergenceFile fileOf(LocalShard shard) {
        return new DivergenceFile(directory.shard(shard.id()));
    }
}
