// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import io.varve.archiver.StepResult;
import io.varve.broker.http.HttpUser;
import io.varve.broker.http.Route;
import io.varve.broker.peers.PeerRouter;
import io.varve.broker.service.BrokerContext;
import io.varve.broker.service.HealthLine;
import io.varve.broker.service.Jobs;
import io.varve.broker.service.Service;
import io.varve.manifest.metadata.LinkRow;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.server.config.DelegationTokenManagerConfigs;

/// Runs links: their keys and fetchers on every broker, their jobs on the controller, and the
/// answers to operators. Thread-safe.
public final class LinkService implements Service {
    private static final long TEND_MS = 500;
    private static final Duration TICK_LIMIT = Duration.ofSeconds(15);
    private static final Duration HEALTH_INTERVAL = Duration.ofSeconds(3);

    private final BrokerContext broker;
    private final LinkParts parts;
    private final LinkJobs jobs;
    private final LinkCalls calls;
    private final LinkReports reports;
    private final LinkFetchers fetchers;
    private final LinkMetrics metrics = new LinkMetrics();

    /// Empty unless this broker is the controller.
    private volatile List<HealthLine> health = List.of();

    public LinkService(BrokerContext broker) {
        this.broker = broker;
        PeerRouter router = broker.peers();
        LinkKeys keys =
                new LinkKeys(
                        broker.directory().linkKeys(), keptKeys(broker), router, broker.clock());
        var logs =
                new FetchParts.Logs(
                        broker.dataShards(),
                        broker.reader(),
                        broker.policies()::rules,
                        broker.disk(),
                        broker.traffic());
        fetchers =
                new LinkFetchers(
                        new FetchParts(
                                broker.metadata(),
                                logs,
                                keys,
                                new AccidentCalls(broker.controller(), router),
                                broker.clock(),
                                System::nanoTime),
                        broker.memory(),
                        broker.jobs());
        parts =
                new LinkParts(
                        broker.controller(),
                        broker.metadata(),
                        keys,
                        new ProgressCalls(fetchers, router),
                        new LinkGroupCalls(
                                broker.groups().service(), router, broker.controllerLink()),
                        () -> broker.ticks().takeNow(TICK_LIMIT),
                        System::nanoTime,
                        broker.enforcesAcls());
        jobs = new LinkJobs(parts, broker.jobs());
        if (broker.isCopy()) {
            jobs.close();
        }
        calls =
                new LinkCalls(
                        router, new LinkCommands(parts, jobs, broker.identity().clusterId()), jobs);
        reports = new LinkReports(parts, calls);
        broker.metrics().getPrometheusRegistry().register(metrics);
    }

    private static KeptKeys keptKeys(BrokerContext broker) {
        Password tokenKey =
                new DelegationTokenManagerConfigs(broker.config().security())
                        .delegationTokenSecretKey();
        return new KeptKeys(
                broker.config().archive().bucketSettings().encryptionKeyFile(),
                tokenKey == null ? "" : tokenKey.value(),
                broker.identity().clusterId());
    }

    @Override
    public List<Route> routes() {
        return new LinkRoutes(calls, reports).routes();
    }

    @Override
    public List<HealthLine> health(HttpUser user) {
        return health;
    }

    /// A rehearsal's copy must not reach the source.
    @Override
    public void start(Jobs background) {
        if (!broker.isCopy()) {
            background.step("links", this::tend);
            background.every("link-health", HEALTH_INTERVAL, this::checkHealth);
        }
    }

    private void checkHealth() {
        List<LinkReports.Health> links =
                broker.controller().active() ? reports.health(broker.clock().millis()) : List.of();
        health =
                links.stream()
                        .flatMap(LinkReports.Health::lines)
                        .map(line -> new HealthLine(HealthLine.LINKS, line))
                        .toList();
        metrics.set(links);
    }

    private StepResult tend() {
        try {
            if (broker.notReady().isEmpty()) {
                List<LinkRow> links = LinkRow.all(parts.metadata().image().configs());
                fetchers.tend(links);
                parts.keys().tend(links);
                jobs.tend(links);
            }
            return new StepResult.Idle(TEND_MS);
        } catch (IOException e) {
            return new StepResult.Failed("cannot read or store the key of a link", e);
        }
    }
}
