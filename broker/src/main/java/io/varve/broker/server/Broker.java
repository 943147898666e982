// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import io.varve.broker.api.Loggers;
import io.varve.broker.cluster.BrokerExit;
import io.varve.broker.cluster.BrokerStartException;
import io.varve.broker.cluster.ShardRuntime;
import io.varve.broker.cluster.ShardSet;
import io.varve.broker.config.BrokerConfig;
import io.varve.broker.config.HostPort;
import io.varve.broker.feature.archive.ArchiveService;
import io.varve.broker.feature.auditlog.AuditLogService;
import io.varve.broker.feature.copy.CopyService;
import io.varve.broker.feature.figures.TopicFiguresService;
import io.varve.broker.feature.lag.LagService;
import io.varve.broker.feature.link.LinkService;
import io.varve.broker.feature.mount.MountService;
import io.varve.broker.feature.point.RestorePointService;
import io.varve.broker.feature.rebuild.RebuildService;
import io.varve.broker.feature.rehearsal.RehearsalService;
import io.varve.broker.feature.restore.TopicRestoreService;
import io.varve.broker.feature.status.StatusService;
import io.varve.broker.feature.undo.UndoService;
import io.varve.broker.metadata.Capabilities;
import io.varve.broker.metadata.Capability;
import io.varve.broker.metrics.ShardMetrics;
import io.varve.broker.raft.RaftMember;
import io.varve.broker.service.BrokerContext;
import io.varve.broker.service.Jobs;
import io.varve.broker.service.OwnProgram;
import io.varve.broker.service.Service;
import io.varve.objectstore.ObjectStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;

/// A running broker: a few assemblies ([BrokerParts]) and a list of [Service]s. [#start] builds it
/// from the bucket up to the listeners; [#close] takes it down in reverse order, within 15 s.
/// Thread-safe.
public final class Broker implements AutoCloseable {
    /// These wire parts of the core together.
    private static final List<Function<BrokerParts, Service>> CORE =
            List.of(
                    ControllerService::new,
                    BucketService::new,
                    ClockService::new,
                    CredentialsService::new,
                    MoveService::new);

    /// A feature of this module is one line here. Features of other modules come with [#start].
    private static final List<Function<BrokerContext, Service>> FEATURES =
            List.of(
                    ArchiveService::new,
                    TopicFiguresService::new,
                    RebuildService::new,
                    TopicRestoreService::new,
                    UndoService::new,
                    RestorePointService::new,
                    RehearsalService::new,
                    MountService::new,
                    CopyService::new,
                    LagService::new,
                    LinkService::new,
                    AuditLogService::new);

    private final BrokerParts parts;
    private final AtomicBoolean closed = new AtomicBoolean();

    /// Starts a broker; returns when it listens. [#awaitReady] tells when it serves.
    ///
    /// @param version of the product, for people
    /// @param loggers of this process, for whoever alters log levels
    /// @throws BrokerStartException what is wrong, where, and what to do; nothing is left running
    public static Broker start(
            BrokerConfig config, String version, BrokerExit exit, Loggers loggers)
            throws BrokerStartException {
        return start(
                config, version, exit, Surroundings.real(loggers, Optional.empty(), List.of()));
    }

    /// The same with the features of other modules, such as the console.
    ///
    /// @param program starts rehearsals; empty where the broker is embedded
    public static Broker start(
            BrokerConfig config,
            String version,
            BrokerExit exit,
            Loggers loggers,
            Optional<OwnProgram> program,
            List<Function<BrokerContext, Service>> features)
            throws BrokerStartException {
        return start(config, version, exit, Surroundings.real(loggers, program, features));
    }

    /// The same for a rehearsal: without retention, compaction, merging and collection.
    ///
    /// @param copy takes the place of `archive.bucket`
    public static Broker startCopy(
            BrokerConfig config, String version, BrokerExit exit, ObjectStore copy)
            throws BrokerStartException {
        return start(config, version, exit, Surroundings.ofCopy(copy));
    }

    static Broker start(
            BrokerConfig config, String version, BrokerExit exit, Surroundings surroundings)
            throws BrokerStartException {
        SpareCarriers.watch();
        Basics basics = new Basics(config, version, exit, surroundings);
        try {
            return new Broker(BrokerParts.open(basics));
        } catch (IOException e) {
            basics.closeAll();
            throw new BrokerStartException("cannot start: " + e.getMessage(), e);
        } catch (BrokerStartException | RuntimeException e) {
            basics.closeAll();
            throw e;
        }
    }

    private Broker(BrokerParts parts) throws BrokerStartException, IOException {
        this.parts = parts;
        Basics basics = parts.basics();
        ShardSet shards = parts.storage().shards;
        List<Service> services = services(parts);
        List<Capability> capabilities =
                Stream.concat(
                                Capabilities.ALL.stream(),
                                services.stream()
                                        .flatMap(service -> service.capabilities().stream()))
                        .toList();
        parts.controller().require(capabilities);
        basics.metrics.memory(basics.memory);
        HostedShards hosted = new HostedShards(parts);
        for (ShardRuntime runtime : parts.storage().runtimes.all()) {
            hosted.listenTo(runtime);
        }
        shards.start(parts.peers().handlers());
        parts.front()
                .open(services.stream().flatMap(service -> service.routes().stream()).toList());

        Joining joining = basics.keep(new Joining(parts, capabilities));
        services.forEach(basics::keep);
        Jobs jobs = basics.keep(basics.jobs);
        services.forEach(service -> service.start(jobs));
        joining.start(jobs, hosted);
        basics.metrics.jobs(jobs.names(), jobs::lastSuccessMs, jobs::isFailing);
        shards.shards().values().forEach(hosted::makeRoom);
    }

    private static List<Service> services(BrokerParts parts) {
        Basics basics = parts.basics();
        Control control = parts.control();
        List<Service> services = new ArrayList<>();
        CORE.forEach(make -> services.add(make.apply(parts)));
        FEATURES.forEach(make -> services.add(make.apply(parts)));
        basics.surroundings.features().forEach(make -> services.add(make.apply(parts)));
        basics.metrics.cluster(control.states);
        basics.metrics.ready(() -> basics.notReady().isEmpty());
        ShardMetrics.showDiverged(basics.metrics.registry(), parts.storage().diverged);
        services.add(
                new StatusService(
                        parts,
                        new StatusService.Core(
                                control.states,
                                control.duties,
                                control.settings,
                                parts.guard(),
                                parts.storage().diverged,
                                basics.clock,
                                parts.credentials().security::ends),
                        basics.surroundings.loggers(),
                        List.copyOf(services)));
        return services;
    }

    /// @return whether the broker serves within this time
    public boolean awaitReady(Duration limit) throws InterruptedException {
        return parts.basics().ready.await(limit.toMillis(), TimeUnit.MILLISECONDS);
    }

    /// Where Kafka clients connect first, `HOST:PORT`.
    public String kafka() {
        return parts.front().kafka();
    }

    /// Where clients of one listener connect.
    public String kafka(String listener) {
        return parts.front().listeners().advertised().stream()
                .filter(endpoint -> endpoint.name().equals(listener))
                .map(endpoint -> new HostPort(endpoint.host(), endpoint.port()).toString())
                .findFirst()
                .orElseThrow();
    }

    /// Where other brokers reach this one.
    public String raft() {
        RaftMember self = parts.storage().shards.self();
        return new HostPort(self.host(), self.port()).toString();
    }

    /// Where the HTTP side listens, `HOST:PORT`.
    public String http() {
        return parts.front().http();
    }

    public String bucketUrl() {
        return parts.info().bucket();
    }

    public String clusterId() {
        return parts.info().clusterId();
    }

    public int generation() {
        return parts.info().generation();
    }

    BrokerParts parts() {
        return parts;
    }

    /// Stops serving, then everything else, newest first. Idempotent.
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            parts.basics().closeAll();
        }
    }
}
