// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import io.varve.broker.cluster.ShardSplitting;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.metadata.Controller;
import io.varve.broker.metadata.PartitionMoves;
import io.varve.broker.metadata.SelfBalance;
import io.varve.broker.service.Jobs;
import io.varve.broker.service.Service;
import io.varve.objectstore.governed.Priority;
import java.time.Duration;

/// Moves partitions into new shards: when an operator asks, and to give a new broker its part.
final class MoveService implements Service {
    private static final Duration DRIVE_INTERVAL = Duration.ofSeconds(1);

    private final BrokerParts parts;
    private final ShardSplitting splitting;

    MoveService(BrokerParts parts) {
        this.parts = parts;
        Storage storage = parts.storage();

        splitting =
                new ShardSplitting(
                        storage.identity.clusterId(),
                        storage.store(Priority.JOURNAL),
                        storage.runtimes,
                        parts.peers(),
                        parts.basics().background);
    }

    @Override
    public void start(Jobs jobs) {
        Controller controller = parts.control().controller;
        ClusterMetadata metadata = parts.storage().metadata;
        var moves =
                new PartitionMoves(
                        controller,
                        metadata,
                        splitting,
                        parts.storage().identity.generation(),
                        System::nanoTime);
        jobs.every("partition-moves", DRIVE_INTERVAL, moves::drive);
        Duration interval = Duration.ofMillis(parts.basics().config.topics().balanceIntervalMs());
        if (!interval.isZero()) {
            var balance = new SelfBalance(controller, metadata, interval, System::nanoTime);
            jobs.every("balance", interval.dividedBy(4), balance::look);
        }
    }
}
