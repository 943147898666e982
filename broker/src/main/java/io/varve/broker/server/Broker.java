// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import io.varve.broker.api.Loggers;
import io.varve.broker.cluster.BrokerExit;
import io.varve.broker.cluster.BrokerStartException;
import io.varve.broker.cluster.ShardRuntime;
import io.varve.broker.cluster.ShardSet;
import io.varve.broker.config.BrokerConfig;
import io.varve.broker.config.HostPort;
import io.varve.broker.http.BrokerAccess;
import io.varve.broker.raft.PeerHandler;
import io.varve.broker.raft.RaftMember;
import io.varve.objectstore.ObjectStore;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/// A running broker: a few assemblies ([BrokerParts]) and a list of [Service]s. [#start] builds it
/// from the bucket up to the listeners; [#close] takes it down in reverse order, within 15 s.
/// Thread-safe.
public final class Broker implements AutoCloseable {
    private static final List<Function<BrokerParts, Service>> SERVICES =
            List.of(
                    ControllerService::new,
                    BucketService::new,
                    ClockService::new,
                    CredentialsService::new,
                    ClientService::new,
                    StatusService::new,
                    ArchiveService::new,
                    TopicFiguresService::new,
                    ReportService::new,
                    DebugService::new,
                    MoveService::new,
                    RebuildService::new,
                    TopicRestoreService::new,
                    UndoService::new,
                    RestorePointService::new,
                    RehearsalService::new,
                    MountService::new,
                    CopyService::new,
                    LagService::new,
                    LinkService::new,
                    AuditLogService::new,
                    parts -> parts.basics().surroundings.console().apply(parts.access()));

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
                config,
                version,
                exit,
                Surroundings.real(loggers, Optional.empty(), Surroundings.NO_CONSOLE));
    }

    /// The same with the console.
    ///
    /// @param program starts rehearsals; empty where the broker is embedded
    public static Broker start(
            BrokerConfig config,
            String version,
            BrokerExit exit,
            Loggers loggers,
            Optional<OwnProgram> program,
            Function<BrokerAccess, Service> console)
            throws BrokerStartException {
        return start(config, version, exit, Surroundings.real(loggers, program, console));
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
        List<Service> services = SERVICES.stream().map(make -> make.apply(parts)).toList();
        HostedShards hosted = new HostedShards(parts);
        for (ShardRuntime runtime : parts.storage().runtimes.all()) {
            hosted.listenTo(runtime);
        }
        Map<String, PeerHandler> handlers = new HashMap<>();
        services.forEach(service -> handlers.putAll(service.handlers()));
        shards.start(handlers);
        parts.front()
                .open(services.stream().flatMap(service -> service.routes().stream()).toList());

        Joining joining = basics.keep(new Joining(parts));
        services.forEach(basics::keep);
        BackgroundLoops loops = basics.keep(basics.loops);
        services.forEach(service -> service.start(loops));
        joining.start(loops, hosted);
        basics.metrics.jobs(loops.names(), loops::lastSuccessMs, loops::isFailing);
        shards.shards().values().forEach(hosted::makeRoom);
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
