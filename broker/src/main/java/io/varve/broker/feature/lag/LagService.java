// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.lag;

import io.varve.archiver.StepResult;
import io.varve.broker.http.Route;
import io.varve.broker.service.BrokerContext;
import io.varve.broker.service.Jobs;
import io.varve.broker.service.Service;
import java.util.List;

/// Samples the lag of groups, for the console and the metrics. Thread-safe.
public final class LagService implements Service {
    private static final long STARTING_MS = 1_000;

    private final BrokerContext broker;
    private final LedPositions positions;
    private final LagSampler sampler;

    public LagService(BrokerContext broker) {
        this.broker = broker;
        positions =
                new LedPositions(
                        broker.metadata(),
                        broker.dataShards(),
                        broker.policies(),
                        broker.cold().reader(),
                        broker.background(),
                        broker.clock());
        sampler =
                new LagSampler(
                        broker.groups().service(),
                        broker.groups().log(),
                        new PositionCalls(positions, broker.peers()),
                        broker.clock());
        broker.metrics().getPrometheusRegistry().register(new GroupMetrics(sampler::latest));
    }

    @Override
    public List<Route> routes() {
        return new LagRoutes(sampler, broker::notReady).routes();
    }

    /// A rehearsal's copy has no readers.
    @Override
    public void start(Jobs jobs) {
        if (!broker.isCopy()) {
            jobs.step(
                    "group-lag",
                    () -> {
                        positions.tidy();
                        return new StepResult.Idle(
                                broker.notReady().isPresent() ? STARTING_MS : sampler.step());
                    });
        }
    }
}
