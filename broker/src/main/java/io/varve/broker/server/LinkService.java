// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import io.varve.archiver.StepResult;
import io.varve.broker.http.LinkRoutes;
import io.varve.broker.http.Route;
import io.varve.broker.link.LinkCalls;
import io.varve.broker.link.LinkCommands;
import io.varve.broker.link.LinkGroupCalls;
import io.varve.broker.link.LinkJobs;
import io.varve.broker.link.LinkParts;
import io.varve.broker.link.LinkReports;
import io.varve.broker.peers.ShardLeaders;
import io.varve.broker.raft.PeerHandler;
import io.varve.manifest.metadata.LinkRow;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Keeps the keys of links on every broker, runs their jobs on the controller, and answers
/// operators. The leaders of the partitions fetch the records. Thread-safe.
final class LinkService implements Service {
    private static final long TEND_MS = 500;
    private static final Duration TROUBLES = Duration.ofSeconds(3);

    private final Basics basics;
    private final Control control;
    private final LinkParts parts;
    private final LinkJobs jobs;
    private final LinkCalls calls;
    private final LinkReports reports;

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
                        System::nanoTime);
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
    }

    @Override
    public Map<String, PeerHandler> handlers() {
        Map<String, PeerHandler> all = new HashMap<>(calls.handlers());
        all.putAll(parts.keys().handlers());
        all.putAll(parts.groups().handlers());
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
            loops.every(
                    "link-health",
                    TROUBLES,
                    () ->
                            control.linkTroubles =
                                    control.controller.active()
                                            ? reports.troubles(basics.clock.millis())
                                            : List.of());
        }
    }

    private StepResult tend() {
        try {
            if (basics.notReady().isEmpty()) {
                List<LinkRow> links = LinkRow.all(parts.metadata().image().configs());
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
    }
}
