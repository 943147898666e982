// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import io.varve.broker.cluster.BrokerStartException;
import io.varve.broker.cluster.BucketChange;
import io.varve.broker.cluster.BucketCheckpoints;
import io.varve.broker.cluster.ClusterOpening.BrokerPlace;
import io.varve.broker.cluster.DataDirectory;
import io.varve.broker.cluster.DirectoryIdentity;
import io.varve.broker.cluster.DivergedReplicas;
import io.varve.broker.cluster.ListenerAddresses;
import io.varve.broker.cluster.PrivateFolders;
import io.varve.broker.cluster.RaftPlace;
import io.varve.broker.cluster.RunningCluster;
import io.varve.broker.cluster.SeedSearch;
import io.varve.broker.cluster.ShardFolders;
import io.varve.broker.cluster.ShardRuntimes;
import io.varve.broker.cluster.ShardSet;
import io.varve.broker.cluster.TopicArchivePolicies;
import io.varve.broker.cold.ColdTier;
import io.varve.broker.config.BrokerConfig;
import io.varve.broker.config.Endpoint;
import io.varve.broker.config.TopicConfigs;
import io.varve.broker.disk.DiskBallast;
import io.varve.broker.disk.DiskPressure;
import io.varve.broker.disk.TemporaryFiles;
import io.varve.broker.log.FrameMemory;
import io.varve.broker.memory.MemoryBudget.Part;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.metadata.TopicPolicies;
import io.varve.broker.network.UnsentMemory;
import io.varve.broker.raft.PeerClient;
import io.varve.broker.raft.PeerTls;
import io.varve.broker.raft.RaftNode;
import io.varve.broker.read.PartitionReader;
import io.varve.broker.read.TierChoice;
import io.varve.broker.write.ShardLimits;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.governed.Priority;
import java.io.IOException;
import java.time.Duration;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The data directory, the bucket and the shards of a broker, with the reader of both tiers. The
/// shards are open and not started. Thread-safe.
final class Storage {
    final DataDirectory directory;
    final PeerClient peers;
    final SeedSearch seeds;
    final BucketChange change;
    final BucketStart bucket;
    final DirectoryIdentity identity;
    final ClusterMetadata metadata = new ClusterMetadata();
    final TopicPolicies policies;
    final ColdTier cold;
    final ShardSet shards;
    final ShardRuntimes runtimes;
    final DivergedReplicas diverged;
    final PartitionReader reader;
    final DiskPressure pressure;

    private final Basics basics;

    Storage(Basics basics, Credentials credentials) throws BrokerStartException, IOException {
        this.basics = basics;
        BrokerConfig config = basics.config;
        PrivateFolders.prepare(config.node().dataDir(), config.hotTier().cacheDir());
        directory = basics.keep(DataDirectory.open(config.node().dataDir()));
        TemporaryFiles.prepare(directory.temporary());
        peers = basics.keep(new PeerClient(credentials.peerTls));
        seeds = SeedSearch.of(config.node(), peers);
        change = new BucketChange(directory);
        bucket = openBucket(config);
        basics.keep(bucket.store());
        change.opened(bucket.store().url());
        basics.keep(change);
        identity = bucket.opened().identity();
        policies = new TopicPolicies(metadata, new TopicConfigs(config), basics.nodeId);
        cold =
                new ColdTier(
                        store(Priority.READ),
                        config.hotTier().cacheDir(),
                        config.hotTier().cacheBytes().orElse(directory.diskBytes() / 10),
                        basics.background,
                        basics.memory);
        shards = basics.keep(openShards(config, credentials.peerTls));
        shards.tellJournals(cold);
        var archivePolicies =
                new TopicArchivePolicies(
                        metadata, policies, config.archive(), basics.surroundings.isCopy());
        diverged = new DivergedReplicas(directory, shards, basics.clock);
        runtimes =
                basics.keep(
                        new ShardRuntimes(
                                BrokerArchive.context(
                                        config,
                                        expectedShards(),
                                        bucket.store(),
                                        bucket.verification(),
                                        identity.clusterId(),
                                        "varve " + basics.version + " " + identity.peerId(),
                                        directory.root().resolve("archiving"),
                                        basics.clock,
                                        basics.memory),
                                archivePolicies));
        reader =
                new PartitionReader(
                        cold.reader(),
                        new TierChoice(cold.reader(), archivePolicies::compacts),
                        (partition, offset) ->
                                runtimes.mayComeBack(partition.shard(), partition.id(), offset),
                        new UnsentMemory(basics.memory.limit(Part.ANSWERS)),
                        metadata.hidden());
        shards.shards().values().forEach(runtimes::add);
        pressure =
                new DiskPressure(
                        basics.surroundings.disks().of(directory.root()),
                        new DiskBallast(directory.ballast()),
                        DiskPressure.Marks.of(config, expectedShards()),
                        runtimes.all());
    }

    private BucketStart openBucket(BrokerConfig config) throws BrokerStartException, IOException {
        RunningCluster running = RunningCluster.find(seeds, directory);
        ListenerAddresses.requireFree(config.listeners());
        String addresses =
                config.listeners().kafka().stream()
                        .map(Endpoint::toString)
                        .collect(Collectors.joining(","));
        return BucketStart.of(
                config.archive(),
                basics.surroundings.bucket(),
                basics.metrics.bucket(),
                directory,
                new BrokerPlace(
                        basics.nodeId,
                        addresses,
                        config.node().seeds().size() <= 1 ? config.hotTier().shards() : 0,
                        config.mayOpenProtected()),
                seeds,
                running,
                change,
                basics.clock);
    }

    private ShardSet openShards(BrokerConfig config, @Nullable PeerTls peerTls)
            throws BrokerStartException, IOException {
        var frames = new FrameMemory(basics.memory.limit(Part.FRAMES));
        basics.memory.watch(Part.FRAMES, frames::bytes);
        ShardLimits limits =
                ShardLimits.of(
                        config.topics().maxMessageBytesLimit(),
                        Duration.ofMillis(config.topics().producerIdExpirationMs()));
        var checkpoints =
                new BucketCheckpoints(
                        store(Priority.READ),
                        checkpoint -> cold.journals(checkpoint.shard()).checkpointed(checkpoint));
        RaftNode raft =
                RaftNode.create(
                                RaftPlace.settings(
                                        config, directory, identity, limits.entryBytesMax()),
                                basics.exit::halt,
                                peerTls)
                        .within(basics.memory);
        basics.metrics.raft(raft);
        return ShardSet.open(
                config,
                directory,
                identity,
                new ShardFolders(
                        config,
                        limits,
                        frames,
                        directory,
                        identity.clusterId(),
                        checkpoints,
                        basics.background,
                        basics.clock,
                        basics.exit,
                        this::diskFull,
                        basics.metrics::commitTimes),
                raft);
    }

    private boolean diskFull() {
        return pressure.full();
    }

    /// As many as this broker may come to carry: the metadata shard, and its part of every
    /// broker's.
    private int expectedShards() {
        return 1
                + basics.config.hotTier().shards()
                        * Math.max(1, basics.config.node().seeds().size());
    }

    /// The bucket, for requests of this priority.
    ObjectStore store(Priority priority) {
        return bucket.store().as(priority);
    }
}
