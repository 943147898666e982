// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import io.varve.broker.http.MountRoutes;
import io.varve.broker.http.Route;
import io.varve.broker.metrics.MountMetrics;
import io.varve.broker.mount.BucketFollowers;
import io.varve.broker.mount.MountCalls;
import io.varve.broker.mount.MountCommands;
import io.varve.broker.mount.MountParts;
import io.varve.broker.mount.WriterBuckets;
import io.varve.broker.raft.PeerHandler;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Serves topics from the buckets of other clusters. Thread-safe.
final class MountService implements Service {
    private final Basics basics;
    private final BucketFollowers followers;
    private final MountCalls calls;

    MountService(BrokerParts broker) {
        basics = broker.basics();
        Storage storage = broker.storage();
        var parts =
                new MountParts(
                        storage.metadata,
                        broker.control().controller,
                        storage.shards.dataShards(),
                        storage.cold,
                        new WriterBuckets(
                                basics.config.archive().bucketUrl(),
                                basics.config.archive().bucketSettings(),
                                basics.clock),
                        broker.front().waiters::onApplied,
                        System::nanoTime);
        followers = new BucketFollowers(parts);
        calls =
                new MountCalls(
                        new MountCommands(parts),
                        followers,
                        broker.control().view,
                        storage.peers,
                        basics.background);
        storage.mounts = followers::reports;
        MountMetrics.show(basics.metrics.registry(), followers::reports);
    }

    @Override
    public Map<String, PeerHandler> handlers() {
        return calls.handlers();
    }

    @Override
    public List<Route> routes() {
        return new MountRoutes(calls).routes();
    }

    /// A rehearsal's copy reaches no other bucket.
    @Override
    public void start(BackgroundLoops loops) {
        if (!basics.surroundings.isCopy()) {
            loops.every(
                    "mounts",
                    Duration.ofSeconds(1),
                    () -> {
                        if (basics.notReady().isEmpty()) {
                            followers.tend();
                        }
                    });
        }
    }

    @Override
    public void close() {
        followers.close();
    }
}
