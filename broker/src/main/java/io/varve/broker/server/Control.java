// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import io.varve.broker.api.PeerForwarding;
import io.varve.broker.cluster.ArchiveWaits;
import io.varve.broker.cluster.ClusterRaft;
import io.varve.broker.cluster.ClusterStates;
import io.varve.broker.cluster.DirectoryIdentity;
import io.varve.broker.cluster.LeaderDuties;
import io.varve.broker.cluster.NodeCluster;
import io.varve.broker.cluster.ShardLease;
import io.varve.broker.cluster.ShardSet;
import io.varve.broker.cluster.ShippedDeletions;
import io.varve.broker.cluster.Ticks;
import io.varve.broker.config.BrokerConfig;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.metadata.Controller;
import io.varve.broker.metadata.ControllerPorts;
import io.varve.broker.metadata.ControllerSettings;
import io.varve.broker.metadata.SettingsChanges;
import io.varve.broker.metadata.ShardMetadataLog;
import io.varve.broker.peers.ControllerLink;
import io.varve.broker.peers.MetadataCopies;
import io.varve.broker.peers.PeerRouter;
import io.varve.broker.peers.PeerView;
import io.varve.broker.peers.SettingsCalls;
import io.varve.broker.peers.ShardLeaders;
import io.varve.broker.peers.ShardLink;
import io.varve.broker.raft.PeerClient;
import io.varve.objectstore.governed.Priority;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.Uuid;

/// The controller and this broker's ways to it and to the leaders of shards. Thread-safe.
final class Control {
    final NodeCluster cluster;
    final PeerView view;
    final PeerRouter router;
    final Controller controller;
    final ControllerLink link;
    final PeerForwarding forwarding;
    final SettingsCalls settings;
    final LeaderDuties duties;
    final Ticks ticks;
    final ArchiveWaits archiveWaits;
    final ShardLease lease;
    final ClusterRaft raft;
    final ClusterStates states;

    Control(Basics basics, Storage storage) {
        BrokerConfig config = basics.config;
        DirectoryIdentity identity = storage.identity;
        ClusterMetadata metadata = storage.metadata;
        ShardSet shards = storage.shards;
        PeerClient peers = storage.peers;
        cluster = new NodeCluster(identity.nodeId(), identity.clusterId(), metadata, shards);
        view = new PeerView(basics.nodeId, metadata, config.node().seeds(), cluster::controllerId);
        router =
                new PeerRouter(
                        new ShardLeaders(shards.dataShards(), view),
                        peers,
                        this::isController,
                        basics.background);
        controller =
                basics.keep(
                        new Controller(
                                ControllerSettings.of(
                                        config,
                                        identity.generation(),
                                        identity.founder() ? identity.shards() : List.of()),
                                new ControllerPorts(
                                        metadata,
                                        new ShardMetadataLog(shards.metadata().shard()),
                                        new ShardLink(shards.dataShards(), view, peers),
                                        new ShippedDeletions(
                                                storage.runtimes.metadata().archiving()),
                                        new MetadataCopies(router),
                                        basics.clock,
                                        System::nanoTime,
                                        Uuid::randomUuid)));
        link = new ControllerLink(controller, router);
        forwarding = new PeerForwarding(controller::active);
        forwarding.through(router);
        settings = new SettingsCalls(new SettingsChanges(controller), router);
        duties =
                new LeaderDuties(
                        basics.nodeId,
                        metadata,
                        shards,
                        link,
                        peers,
                        Duration.ofMillis(config.hotTier().replicaLagMaxMs()),
                        storage.pressure,
                        System::nanoTime);
        ticks =
                new Ticks(
                        new Ticks.Parts(
                                identity.generation(),
                                controller,
                                metadata,
                                storage.runtimes,
                                basics.clock,
                                new SecureRandom()),
                        router,
                        Duration.ofMillis(config.archive().intervalMs()));
        archiveWaits =
                new ArchiveWaits(
                        metadata,
                        storage.policies,
                        storage.runtimes,
                        ticks,
                        router,
                        basics.timer.executor(),
                        basics.metrics.archiveWaits());
        lease =
                new ShardLease(
                        metadata,
                        storage.runtimes,
                        router,
                        storage.store(Priority.JOURNAL),
                        System::nanoTime);
        raft = new ClusterRaft(shards, duties, router);
        states =
                new ClusterStates(
                        cluster, shards, config.listeners().advertised().getFirst().name());
    }

    private boolean isController() {
        return controller.active();
    }
}
