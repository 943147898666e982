// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.status;

import io.varve.broker.api.Loggers;
import io.varve.broker.cluster.ClusterStates;
import io.varve.broker.cluster.DivergedReplicas;
import io.varve.broker.cluster.GenerationGuard;
import io.varve.broker.cluster.LeaderDuties;
import io.varve.broker.cluster.SteadyClock;
import io.varve.broker.http.Route;
import io.varve.broker.peers.SettingsCalls;
import io.varve.broker.security.CertificateEnd;
import io.varve.broker.service.BrokerContext;
import io.varve.broker.service.Service;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Answers the routes for metrics, health, the state of the cluster, flushes, drains and retention.
/// Thread-safe.
public final class StatusService implements Service {
    private final List<Route> routes = new ArrayList<>();

    /// The parts of the core that only this feature shows or steers.
    public record Core(
            ClusterStates states,
            LeaderDuties duties,
            SettingsCalls settings,
            GenerationGuard guard,
            DivergedReplicas diverged,
            SteadyClock clock,
            Supplier<List<CertificateEnd>> certificates) {}

    /// @param services their health is part of the broker's report
    public StatusService(BrokerContext broker, Core core, Loggers loggers, List<Service> services) {
        var retention =
                new RetentionRoutes(
                        broker.metadata(), broker.policies(), core.settings(), broker.clock());
        routes.addAll(
                AdminRoutes.of(
                        new BrokerAdmin(broker, core),
                        broker.metrics(),
                        broker::notReady,
                        broker.disk()::state));
        routes.addAll(retention.routes());
        routes.addAll(
                new WindowRoutes(
                                broker.metadata(),
                                broker.policies(),
                                core.settings(),
                                broker.clock())
                        .routes());
        routes.addAll(new BrokerReports(broker, core, retention, services).routes());
        routes.addAll(new DebugReports(broker, loggers).routes());
    }

    @Override
    public List<Route> routes() {
        return routes;
    }
}
