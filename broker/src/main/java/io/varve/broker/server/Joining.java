// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import io.varve.broker.cluster.ClusterMembership;
import io.varve.broker.cluster.DirectoryIdentity;
import io.varve.broker.cluster.Readiness;
import io.varve.broker.cluster.SeedWatch;
import io.varve.broker.cluster.SettingsArchiving;
import io.varve.broker.cluster.ShardHosting;
import io.varve.broker.cluster.ShardLeaving;
import io.varve.broker.config.HostPort;
import io.varve.broker.metadata.BrokerIdentity;
import io.varve.broker.metadata.Capability;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.metadata.SettingsChanges;
import io.varve.broker.raft.RaftMember;
import io.varve.broker.service.Jobs;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/// Makes a broker a member of its cluster: registers it, hosts the shards that it is given, and
/// says when it is ready. When it is closed, the broker hands its leaderships over.
final class Joining implements AutoCloseable {
    private static final Duration START_LOOK = Duration.ofMillis(50);

    private final Basics basics;
    private final Storage storage;
    private final Control control;
    private final FrontEnd front;
    private final boolean hasFirstUsers;
    private final ClusterMembership membership;

    /// The listeners must be bound.
    Joining(BrokerParts parts, List<Capability> capabilities) {
        basics = parts.basics();
        storage = parts.storage();
        control = parts.control();
        front = parts.front();
        hasFirstUsers = parts.credentials().firstUsers.isPresent();
        DirectoryIdentity identity = storage.identity;
        RaftMember raft = storage.shards.self();
        membership =
                new ClusterMembership(
                        control.link,
                        identity.clusterId(),
                        new BrokerIdentity(
                                identity.nodeId(),
                                Uuid.randomUuid(),
                                identity.peerUuid(),
                                new HostPort(raft.host(), raft.port()),
                                basics.config.node().rack(),
                                front.listeners().advertised(),
                                capabilities.stream()
                                        .map(Capability::name)
                                        .collect(Collectors.toSet())),
                        storage.metadata,
                        () -> storage.seeds.twin(identity.peerId()),
                        basics::stop);
    }

    /// @param hosted opens and closes shards
    void start(Jobs jobs, HostedShards hosted) {
        DirectoryIdentity identity = storage.identity;
        ClusterMetadata metadata = storage.metadata;
        jobs.step("membership", membership::step);
        var settings =
                new SettingsArchiving(
                        basics.config,
                        metadata,
                        membership::registered,
                        new SettingsChanges(control.controller),
                        control.settings,
                        basics.clock);
        jobs.step("settings", settings::step);
        var leaving =
                new ShardLeaving(
                        identity,
                        metadata,
                        storage.shards,
                        control.view,
                        storage.peers,
                        hosted::close,
                        basics.exit);
        var hosting =
                new ShardHosting(
                        identity,
                        metadata,
                        storage.shards,
                        hosted::open,
                        leaving,
                        membership::registered);
        jobs.repeat(
                "shard-hosting",
                Duration.ZERO,
                () -> {
                    storage.diverged.rebuild(hosted::closeAndKeep, basics.exit);
                    return hosting.hostNext();
                });
        var readiness =
                new Readiness(
                        identity.nodeId(), membership, metadata, storage.shards, control.lease);
        var watch =
                new SeedWatch(
                        storage.seeds,
                        identity.clusterId(),
                        storage.change.sinceMs(),
                        () -> basics.notReady().isEmpty(),
                        readiness::missing,
                        () -> metadata.image().cluster().brokers().size() <= 1,
                        basics::stop,
                        System::nanoTime);
        jobs.step("seeds", watch::step);
        jobs.repeat("start", START_LOOK, () -> !nowReady(readiness));
        if (front.knowsUsers()) {
            jobs.repeat("users", START_LOOK, () -> !nowServing());
        }
    }

    private boolean nowReady(Readiness readiness) {
        if (!readiness.reached()) {
            return false;
        }
        front.coordinators.start();
        var _ = control.controller.reconcile();
        basics.ready.countDown();
        return true;
    }

    /// Nobody is served before all users and ACLs are known.
    private boolean nowServing() {
        boolean madeNow =
                hasFirstUsers
                        && control.controller.active()
                        && storage.metadata.image().scram().isEmpty();
        if (!membership.serving() || madeNow) {
            return false;
        }
        front.accept();
        return true;
    }

    @Override
    public void close() {
        membership.stopping();
        control.duties.handOver();
    }
}
