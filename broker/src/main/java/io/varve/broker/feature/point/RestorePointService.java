// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.point;

import io.varve.archiver.StepResult;
import io.varve.broker.cluster.Ticks;
import io.varve.broker.http.Route;
import io.varve.broker.service.BrokerContext;
import io.varve.broker.service.Jobs;
import io.varve.broker.service.Service;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.governed.Priority;
import io.varve.recovery.point.PointChanges;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A broker's part in restore points: it answers their routes, and drops those that have expired.
///
/// The controller looks at the bucket now and then. A broker that has set an expiry looks too, so
/// that a short one is kept to. Owner: the thread that steps; [#routes] is thread-safe.
public final class RestorePointService implements Service {
    private static final Logger LOG = LoggerFactory.getLogger(RestorePointService.class);
    private static final Duration TICK_LIMIT = Duration.ofSeconds(30);
    private static final Duration LOOK_INTERVAL = Duration.ofMinutes(15);
    private static final long STEP_MS = 1_000;

    private final ObjectStore store;
    private final RestorePointRoutes routes;
    private final BooleanSupplier isController;
    private final InstantSource clock;
    private final AtomicBoolean changed = new AtomicBoolean();
    private long controllerLookMs;
    private long expiryMs = Long.MAX_VALUE;

    public RestorePointService(BrokerContext broker) {
        store = broker.bucket(Priority.READ);
        Ticks ticks = broker.ticks();
        routes =
                new RestorePointRoutes(
                        store,
                        broker.identity().metadataShard(),
                        () -> ticks.takeNow(TICK_LIMIT),
                        () -> changed.set(true));
        isController = broker.controller()::active;
        clock = broker.clock();
    }

    @Override
    public List<Route> routes() {
        return routes.routes();
    }

    @Override
    public void start(Jobs jobs) {
        jobs.step("restore-points", this::step);
    }

    private StepResult step() {
        long nowMs = clock.millis();
        if (changed.getAndSet(false)) {
            expiryMs = nowMs;
        }
        if (nowMs < expiryMs && (nowMs < controllerLookMs || !isController.getAsBoolean())) {
            return new StepResult.Idle(STEP_MS);
        }
        try {
            PointChanges.Expired expired = PointChanges.dropExpired(store);
            expired.names()
                    .forEach(name ->
                            LOG.info("restore point has expired and was dropped: name={}", name));
            expiryMs = expired.next().map(left -> nowMs + left.toMillis()).orElse(Long.MAX_VALUE);
            controllerLookMs = nowMs + LOOK_INTERVAL.toMillis();
            return new StepResult.Idle(STEP_MS);
        } catch (ObjectStoreException e) {
            return new StepResult.Failed("cannot look for expired restore points", e);
        }
    }
}
