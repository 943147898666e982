// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import io.varve.archiver.StepResult;
import io.varve.broker.http.LinkRoutes;
import io.varve.broker.http.Route;
import io.varve.broker.link.AccidentCalls;
import io.varve.broker.link.FetchParts;
import io.varve.broker.link.LinkCalls;
import io.varve.broker.link.LinkCommands;
import io.varve.broker.link.LinkFetchers;
import io.varve.broker.link.LinkGroupCalls;
import io.varve.broker.link.LinkJobs;
import io.varve.broker.link.LinkParts;
import io.varve.broker.link.LinkReports;
import io.varve.broker.metrics.LinkMetrics;
import io.varve.broker.peers.ShardLeaders;
import io.varve.broker.raft.PeerHandler;
import io.varve.manifest.metadata.LinkRow;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Runs links: their keys and fetchers on every broker, their jobs on the controller, and the
/// answers to operators. Thread-safe.
final class LinkService implements Service {
    private static final long TEND_MS = 500;
    private static final Duration TICK_LIMIT = Duration.ofSeconds(15);
    private static final Duration TROUBLES = Duration.ofSeconds(3);

    private final Basics basics;
    private final Control control;
    private final LinkParts parts;
    private final LinkJobs jobs;
    private final LinkCalls calls;
    private final LinkReports reports;
    private final AccidentCalls accidents;
    private final LinkFetchers fetchers;
    private final LinkMetrics metrics = new LinkMetrics();

    LinkService(BrokerParts broker) {
        basics = broker.basics();
        control = broker.control();
        Storage storage = broker.storage();
        var groups =
                new LinkGroupCalls(
                        broker.front().coordinators.groups().service(),
                        new ShardLeaders(storage.shards.dataShards(), control.view),
                        storage.peers,
                        control.link);
        parts =
                new LinkParts(
                        control.controller,
                        storage.metadata,
                        control.linkKeys,
                        control.linkProgress,
                        groups,
                        () -> control.ticks.takeNow(TICK_LIMIT),
                        System::nanoTime,
                        broker.front().authorizer.isPresent());
        jobs = new LinkJobs(parts);
        if (basics.surroundings.isCopy()) {
            jobs.close();
        }
        calls =
                new LinkCalls(
                        control.controller,
                        control.link,
                        new LinkCommands(parts, jobs, storage.identity.clusterId()),
                        jobs,
                        basics.background);
        reports = new LinkReports(parts, calls);
        accidents = new AccidentCalls(control.controller, control.link);
        var logs =
                new FetchParts.Logs(
                        storage.shards.dataShards(),
                        storage.reader,
                        storage.policies::rules,
                        storage.pressure,
                        broker.front().traffic);
        fetchers =
                new LinkFetchers(
                        new FetchParts(
                                storage.metadata,
                                logs,
                                control.linkKeys,
                                accidents,
                                basics.clock,
                                System::nanoTime),
                        basics.memory,
                        basics.background);
        basics.metrics.registry().getPrometheusRegistry().register(metrics);
    }

    @Override
    public Map<String, PeerHandler> handlers() {
        Map<String, PeerHandler> all = new HashMap<>(calls.handlers());
        all.putAll(parts.keys().handlers());
        all.putAll(parts.groups().handlers());
        all.putAll(accidents.handlers());
        all.putAll(parts.progress().serve(fetchers));
        return all;
    }

    @Override
    public List<Route> routes() {
        return new LinkRoutes(calls, reports).routes();
    }

    /// A rehearsal's copy must not reach the source.
    @Override
    public void start(BackgroundLoops loops) {
        if (!basics.surroundings.isCopy()) {
            loops.step("links", this::tend);
            loops.every("link-health", TROUBLES, this::checkHealth);
        }
    }

    private void checkHealth() {
        List<LinkReports.Health> links =
                control.controller.active() ? reports.health(basics.clock.millis()) : List.of();
        control.linkTroubles = links.stream().flatMap(LinkReports.Health::lines).toList();
        metrics.set(links);
    }

    private StepResult tend() {
        try {
            if (basics.notReady().isEmpty()) {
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

    @Override
    public void close() {
        jobs.close();
        fetchers.close();
    }
}
