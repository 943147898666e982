// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import io.varve.broker.cluster.ShardFolders;
import io.varve.broker.cluster.ShardLeaving;
import io.varve.broker.cluster.ShardRuntime;
import io.varve.broker.cluster.ShardRuntimes;
import io.varve.broker.cluster.ShardSet;
import io.varve.broker.cluster.TopicLocalRetention;
import io.varve.broker.metrics.BrokerMetrics;
import io.varve.broker.service.Jobs;
import io.varve.manifest.ShardId;
import java.io.IOException;
import java.util.Set;

/// Opens the shards that the metadata places on this broker while it runs, and closes those that
/// leave, with all that runs beside them. Owner: the thread that hosts shards.
final class HostedShards {
    private final BrokerParts parts;
    private final ShardSet shards;
    private final ShardRuntimes runtimes;
    private final Jobs jobs;
    private final BrokerMetrics metrics;
    private final TopicLocalRetention retention;

    HostedShards(BrokerParts parts) {
        this.parts = parts;
        Storage storage = parts.storage();
        shards = storage.shards;
        runtimes = storage.runtimes;
        jobs = parts.basics().jobs;
        metrics = parts.basics().metrics;
        retention =
                new TopicLocalRetention(
                        storage.metadata, storage.policies, storage.pressure::underPressure);
    }

    /// Has every part of the broker hear a shard from its beginning.
    void listenTo(ShardRuntime runtime) throws IOException {
        Control control = parts.control();
        if (runtime.id().isMetadata()) {
            runtime.shard().addListenerFromStart(parts.storage().metadata.shardListener());
            runtime.shard().addListenerFromStart(control.controller.leadershipListener());
        } else {
            runtime.shard().admitWhile(() -> control.lease.admits(runtime.id()));
            parts.front().coordinators.listenTo(runtime.shard());
            runtime.shard()
                    .addListenerFromStart(
                            control.controller.dataShardListener(parts.basics().background));
        }
        runtime.shard().addListenerFromStart(parts.front().waiters);
        runtime.shard().addListenerFromStart(runtime.archiving());
        metrics.shard(runtime);
    }

    void open(ShardId id, ShardFolders.Origin origin) throws IOException {
        ShardSet.Opened shard = shards.open(id, origin);
        ShardSet.tellJournals(parts.storage().cold, shard);
        listenTo(runtimes.add(shard));
        makeRoom(shard);
    }

    /// Begins to free the local disk of a shard.
    void makeRoom(ShardSet.Opened shard) {
        String job = retentionJob(shard.shard().id());
        jobs.step(job, shard.retention(retention, parts.basics().clock));
        metrics.jobs(Set.of(job), jobs::lastSuccessMs, jobs::isFailing);
    }

    /// Closes a shard that goes on without this broker, or was deleted, and deletes its files.
    void close(ShardId id) throws IOException {
        end(id, shards::leave);
    }

    /// Closes a shard that is to be opened again.
    void closeAndKeep(ShardId id) throws IOException {
        end(id, shards::close);
    }

    private void end(ShardId id, ShardLeaving.Closer closer) throws IOException {
        try {
            jobs.end(retentionJob(id));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while a shard was closed: shard=" + id, e);
        }
        runtimes.remove(id);
        closer.close(id);
        metrics.forget(id);
        metrics.forgetJob(retentionJob(id));
    }

    private static String retentionJob(ShardId id) {
        return "hot-retention-" + id.shard();
    }
}
