// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.rehearsal;

import io.varve.broker.config.RehearsalConfig;
import io.varve.broker.http.HttpUser;
import io.varve.broker.http.Route;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.metadata.RehearsalChanges;
import io.varve.broker.peers.Codec;
import io.varve.broker.peers.PeerCall;
import io.varve.broker.service.BrokerContext;
import io.varve.broker.service.HealthLine;
import io.varve.broker.service.Jobs;
import io.varve.broker.service.Service;
import io.varve.manifest.metadata.LastRehearsal;
import io.varve.manifest.metadata.PastRehearsal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.NotControllerException;
import org.apache.kafka.image.ConfigurationsImage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the rehearsals of `rehearse.cron` and those that somebody asks for, and shows their
/// results.
public final class RehearsalService implements Service, RehearsalRuns.History {
    private static final Logger LOG = LoggerFactory.getLogger(RehearsalService.class);

    private static final Duration ADD_LIMIT = Duration.ofSeconds(30);

    private final RehearsalChanges changes;
    private final RehearsalRuns runs;
    private final PeerCall<PastRehearsal, Boolean> add;
    private final Optional<RehearsalSchedule> schedule;

    public RehearsalService(BrokerContext broker) {

        ClusterMetadata metadata = broker.metadata();
        RehearsalMetrics.show(broker.metrics(), metadata::image, broker.clock());
        RehearsalConfig config = RehearsalConfig.of(broker.config());
        var process =
                new RehearsalProcess(
                        config,
                        broker.program(),
                        broker.directory().temporary(),
                        RehearsalProcess.Memory.ofThisProcess());
        changes = new RehearsalChanges(broker.controller(), metadata);
        add =
                broker.peers()
                        .call(
                                "rehearsal-ended",
                                Codec.TEXT.map(PastRehearsal::toLine, PastRehearsal::fromLine),
                                Codec.EMPTY,
                                ADD_LIMIT,
                                past ->
                                        changes.add(past)
                                                .thenApply(added -> {
                                                    if (!added) {
                                                        throw new NotControllerException(
                                                                "this broker is not the controller");
                                                    }
                                                    return true;
                                                }));
        runs =
                new RehearsalRuns(
                        config, process, this, broker.peers().view().nodeId(), broker.clock());
        schedule =
                config.cron()
                        .map(_ ->
                                new RehearsalSchedule(
                                        config, changes, runs::startScheduled, broker.clock()));
        schedule.flatMap(_ -> process.obstacle())
                .ifPresent(why -> LOG.warn("the rehearsals of rehearse.cron will fail: {}", why));
    }

    @Override
    public ConfigurationsImage rows() {
        return changes.metadata().image().configs();
    }

    @Override
    public CompletableFuture<Boolean> add(PastRehearsal past) {
        return add.toController(past);
    }

    /// An older version has left only the row of the schedule.
    @Override
    public List<HealthLine> health(HttpUser user) {
        List<PastRehearsal> past = PastRehearsal.all(rows());
        LastRehearsal scheduled = LastRehearsal.of(rows());
        boolean inHistory = !past.isEmpty() && past.getFirst().endedMs() >= scheduled.endedMs();
        long endedMs = inHistory ? past.getFirst().endedMs() : scheduled.endedMs();
        boolean passed = inHistory ? past.getFirst().passed() : scheduled.passed();
        return endedMs == 0 || passed
                ? List.of()
                : List.of(
                        new HealthLine(
                                HealthLine.REHEARSAL, Instant.ofEpochMilli(endedMs).toString()));
    }

    @Override
    public List<Route> routes() {
        return RehearsalRoutes.of(runs);
    }

    @Override
    public void start(Jobs jobs) {
        schedule.ifPresent(each -> jobs.step("rehearsal", each::step));
    }

    @Override
    public void close() {
        schedule.ifPresent(RehearsalSchedule::close);
        runs.close();
    }
}
