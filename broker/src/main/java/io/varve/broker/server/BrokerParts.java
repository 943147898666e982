// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.varve.broker.api.TopicTraffic;
import io.varve.broker.cluster.BrokerStartException;
import io.varve.broker.cluster.DataDirectory;
import io.varve.broker.cluster.DirectoryIdentity;
import io.varve.broker.cluster.GenerationGuard;
import io.varve.broker.cluster.ShardRuntimes;
import io.varve.broker.cluster.Ticks;
import io.varve.broker.cold.ColdTier;
import io.varve.broker.config.BrokerConfig;
import io.varve.broker.coordinator.GroupCoordinatorHost;
import io.varve.broker.disk.DiskPressure;
import io.varve.broker.http.AdminView.ClusterInfo;
import io.varve.broker.http.InnerCalls;
import io.varve.broker.memory.MemoryBudget;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.metadata.Controller;
import io.varve.broker.metadata.TopicPolicies;
import io.varve.broker.peers.ControllerLink;
import io.varve.broker.peers.PeerRouter;
import io.varve.broker.read.FetchWaiters;
import io.varve.broker.read.PartitionReader;
import io.varve.broker.service.BrokerContext;
import io.varve.broker.service.Jobs;
import io.varve.broker.service.OwnProgram;
import io.varve.broker.shard.Shard;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.governed.Priority;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;

/// The assemblies of a broker, and the part of them that features may use.
record BrokerParts(
        Basics basics,
        Credentials credentials,
        Storage storage,
        Control control,
        FrontEnd front,
        GenerationGuard guard)
        implements BrokerContext {
    static BrokerParts open(Basics basics) throws BrokerStartException, IOException {
        Credentials credentials = new Credentials(basics);
        Storage storage = new Storage(basics, credentials);
        Control control = new Control(basics, storage);
        FrontEnd front = new FrontEnd(basics, credentials, storage, control);
        return new BrokerParts(
                basics,
                credentials,
                storage,
                control,
                front,
                BucketService.guard(basics, storage, front));
    }

    @Override
    public ClusterInfo info() {
        DirectoryIdentity identity = storage.identity;
        return new ClusterInfo(
                identity.clusterId(),
                identity.generation(),
                identity.nodeId(),
                storage.bucket.store().url(),
                basics.version,
                front.kafka(),
                front.http());
    }

    @Override
    public BrokerConfig config() {
        return basics.config;
    }

    @Override
    public DirectoryIdentity identity() {
        return storage.identity;
    }

    @Override
    public DataDirectory directory() {
        return storage.directory;
    }

    @Override
    public InstantSource clock() {
        return basics.clock;
    }

    @Override
    public Optional<String> notReady() {
        return basics.notReady();
    }

    @Override
    public boolean isCopy() {
        return basics.surroundings.isCopy();
    }

    @Override
    public Optional<OwnProgram> program() {
        return basics.surroundings.program();
    }

    @Override
    public Jobs jobs() {
        return basics.jobs;
    }

    @Override
    public ExecutorService background() {
        return basics.background;
    }

    @Override
    public MemoryBudget memory() {
        return basics.memory;
    }

    @Override
    public PrometheusMeterRegistry metrics() {
        return basics.metrics.registry();
    }

    @Override
    public ClusterMetadata metadata() {
        return storage.metadata;
    }

    @Override
    public TopicPolicies policies() {
        return storage.policies;
    }

    @Override
    public Controller controller() {
        return control.controller;
    }

    @Override
    public ControllerLink controllerLink() {
        return control.link;
    }

    @Override
    public PeerRouter peers() {
        return control.router;
    }

    @Override
    public Ticks ticks() {
        return control.ticks;
    }

    @Override
    public ShardRuntimes shards() {
        return storage.runtimes;
    }

    @Override
    public Map<Integer, Shard> dataShards() {
        return storage.shards.dataShards();
    }

    @Override
    public PartitionReader reader() {
        return storage.reader;
    }

    @Override
    public ColdTier cold() {
        return storage.cold;
    }

    @Override
    public DiskPressure disk() {
        return storage.pressure;
    }

    @Override
    public GroupCoordinatorHost groups() {
        return front.coordinators.groups();
    }

    @Override
    public FetchWaiters waiters() {
        return front.waiters;
    }

    @Override
    public TopicTraffic traffic() {
        return front.traffic;
    }

    @Override
    public InnerCalls asUser() {
        return front.innerCalls;
    }

    @Override
    public boolean enforcesAcls() {
        return front.authorizer.isPresent();
    }

    @Override
    public long bucketChangedMs() {
        return storage.change.sinceMs();
    }

    @Override
    public ObjectStore bucket(Priority priority) {
        return storage.store(priority);
    }

    @Override
    public ObjectStore storedBucket(Priority priority) {
        return storage.bucket.stored().as(priority);
    }
}
