// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import io.varve.archiver.StepResult;
import io.varve.broker.cluster.ShardFolders;
import io.varve.broker.cluster.ShardRuntime;
import io.varve.broker.cluster.ShardRuntimes;
import io.varve.broker.cluster.ShardSet;
import io.varve.broker.cold.ColdTier;
import io.varve.broker.metrics.BrokerMetrics;
import io.varve.manifest.ShardId;
import java.io.IOException;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/// Opens the shards that the metadata places on this broker while it runs, and closes those that
/// leave, with all that runs beside them. Owner: the thread that hosts shards.
final class HostedShards {
    private final ShardSet shards;
    private final ShardRuntimes runtimes;
    private final ColdTier cold;
    private final BackgroundLoops loops;
    private final BrokerMetrics metrics;
    private final Function<ShardSet.Opened, Supplier<StepResult>> retention;
    private final Listening listening;

    /// Has everybody hear a shard from its beginning.
    @FunctionalInterface
    interface Listening {
        void begin(ShardRuntime runtime) throws IOException;
    }

    /// @param retention what makes room on local disk
    HostedShards(
            ShardSet shards,
            ShardRuntimes runtimes,
            ColdTier cold,
            BackgroundLoops loops,
            BrokerMetrics metrics,
            Function<ShardSet.Opened, Supplier<StepResult>> retention,
            Listening listening) {
        this.shards = shards;
        this.runtimes = runtimes;
        this.cold = cold;
        this.loops = loops;
        this.metrics = metrics;
        this.retention = retention;
        this.listening = listening;
    }

    void open(ShardId id, ShardFolders.Origin origin) throws IOException {
        ShardSet.Opened shard = shards.open(id, origin);
        ShardSet.tellJournals(cold, shard);
        listening.begin(runtimes.add(shard));
        makeRoom(shard);
    }

    /// Begins to free the local disk of a shard.
    void makeRoom(ShardSet.Opened shard) {
        String job = retentionJob(shard.shard().id());
        loops.step(job, retention.apply(shard));
        metrics.jobs(Set.of(job), loops::lastSuccessMs, loops::isFailing);
    }

    /// Closes a shard that goes on without this broker, or was deleted, and deletes its files.
    void close(ShardId id) throws IOException {
        try {
            loops.end(retentionJob(id));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while a shard was closed: shard=" + id, e);
        }
        runtimes.remove(id);
        shards.leave(id);
        metrics.forget(id);
        metrics.forgetJob(retentionJob(id));
    }

    private static String retentionJob(ShardId id) {
        return "hot-retention-" + id.shard();
    }
}
