// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import io.varve.broker.raft.Divergence;
import io.varve.broker.raft.RaftGroupHandle;
import io.varve.broker.shard.LocalShard;
import io.varve.manifest.ShardId;
import java.io.IOException;
import java.nio.file.Files;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/// Rebuilds replicas whose committed log differs from their leader's, and reports them. A data
/// shard is closed here and opened again by [ShardHosting]; for the metadata the broker ends.
/// [DivergenceFile] has the steps on disk.
///
/// Owner of [#rebuild]: the thread that hosts shards. [#problems] is thread-safe.
public final class DivergedReplicas {
    private static final String BEING_REBUILT = "; it is being rebuilt";
    private static final String KEPT =
            "; the bucket agrees with this replica, so it is not rebuilt";

    private final DataDirectory directory;
    private final ShardSet shards;
    private final InstantSource clock;

    /// Shards that were closed here for their rebuild.
    private final Map<ShardId, Divergence> closed = new ConcurrentHashMap<>();

    public DivergedReplicas(DataDirectory directory, ShardSet shards, InstantSource clock) {
        this.directory = directory;
        this.shards = shards;
        this.clock = clock;
    }

    /// @param closer ends a shard here and keeps its files
    public void rebuild(ShardLeaving.Closer closer, BrokerExit exit) {
        closed.keySet().removeIf(this::isOver);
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
                    closed.put(shard.id(), found);
                    closer.close(shard.id());
                }
            } catch (IOException e) {
                exit.halt(fact + ", " + found + "; it cannot be rebuilt", e);
            }
        }
    }

    /// Whether a shard that was closed is open again, or was deleted here.
    private boolean isOver(ShardId id) {
        return shards.shards().containsKey(id.shard()) || !Files.exists(directory.shard(id));
    }

    /// One line for each replica that differs now, or was rebuilt within the last day.
    public List<String> problems() {
        Map<Integer, String> problems = new TreeMap<>();
        closed.forEach((id, found) -> problems.put(id.shard(), found + BEING_REBUILT));
        for (ShardSet.Opened opened : shards.shards().values()) {
            LocalShard shard = opened.shard();
            divergenceOf(shard)
                    .map(found -> found + (isBelowFloor(found, shard) ? KEPT : BEING_REBUILT))
                    .or(() -> fileOf(shard).recentRebuild(clock.instant()))
                    .ifPresent(text -> problems.put(shard.id().shard(), text));
        }
        return problems.entrySet().stream()
                .map(each -> "shard=" + each.getKey() + ", " + each.getValue())
                .toList();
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
