// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.restore;

import io.varve.broker.http.Route;
import io.varve.broker.service.BrokerContext;
import io.varve.broker.service.Jobs;
import io.varve.broker.service.Service;
import io.varve.objectstore.governed.Priority;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;

/// Restores topics while the cluster runs, and keeps the objects that they borrow.
public final class TopicRestoreService implements Service {
    private final TopicRestores restores;
    private final TopicHoldsDuty holds;
    private final InstantSource clock;

    public TopicRestoreService(BrokerContext broker) {
        int generation = broker.identity().generation();
        restores = new TopicRestores(broker);
        clock = broker.clock();
        holds =
                new TopicHoldsDuty(
                        broker.bucket(Priority.BACKGROUND),
                        generation,
                        broker.metadata(),
                        broker.controller()::active,
                        broker.clock(),
                        broker.config().archive());
    }

    @Override
    public List<Route> routes() {
        return Stream.concat(
                        TopicRestoreRoutes.of(restores, clock).stream(),
                        ReviewedRestoreRoutes.of(restores, clock).stream())
                .toList();
    }

    @Override
    public void start(Jobs jobs) {
        jobs.step(
                "topic-holds",
                () -> {
                    restores.forgetOldPlan();
                    return holds.step();
                });
    }
}
