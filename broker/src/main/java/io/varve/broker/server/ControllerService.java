// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import io.varve.broker.cluster.ShardLeaving;
import io.varve.broker.cluster.ShardSet;
import io.varve.broker.peers.ShardCalls;
import io.varve.broker.service.Jobs;
import io.varve.broker.service.Service;
import java.time.Duration;

/// Runs the controller's jobs, and answers the calls of the core that do their own encoding.
final class ControllerService implements Service {
    private static final Duration TEND_INTERVAL = Duration.ofSeconds(1);
    private static final Duration RECONCILE_INTERVAL = Duration.ofSeconds(30);

    private final Control control;

    ControllerService(BrokerParts parts) {
        Storage storage = parts.storage();
        control = parts.control();
        ShardSet shards = storage.shards;
        control.router.serve(
                ShardCalls.handlers(
                        shards.dataShards(), shards::runs, () -> !storage.pressure.full()));
        control.router.serve(ShardLeaving.handler(shards, storage.metadata));
        control.router.serve(control.forwarding.handler());
        // Brokers ask each other on behalf of clients too.
        FrontEnd front = parts.front();
        control.router.serve(front.coordinators.transactions().handlers());
        control.router.serve(front.coordinators.shares().handlers());
        control.router.serve(front.innerCalls.handlers());
    }

    @Override
    public void start(Jobs jobs) {
        // Does what a command that was lost, or refused for want of a leader, left undone.
        jobs.every(
                "reconcile",
                RECONCILE_INTERVAL,
                () -> {
                    var _ = control.controller.reconcile();
                });
        jobs.step("leader-duties", control.duties::step);
        jobs.step("ticks", control.ticks::step);
        jobs.step("lease", control.lease::askController);
        jobs.step("lease-by-bucket", control.lease::askBucket);
        jobs.every("tend-cluster", TEND_INTERVAL, control.controller::tend);
    }
}
