// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.service;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.varve.broker.api.TopicTraffic;
import io.varve.broker.cluster.DataDirectory;
import io.varve.broker.cluster.DirectoryIdentity;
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
import io.varve.broker.shard.Shard;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.governed.Priority;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;

/// A broker as its features see it. A feature uses nothing else of it, so it can live in another
/// module. Thread-safe.
public interface BrokerContext {
    BrokerConfig config();

    ClusterInfo info();

    /// Has the ids of the cluster, the generation and this broker.
    DirectoryIdentity identity();

    DataDirectory directory();

    InstantSource clock();

    /// Tells why the broker does not serve yet; empty when it does.
    Optional<String> notReady();

    /// Tells whether this broker is a rehearsal's copy. Such a broker must reach nothing outside.
    boolean isCopy();

    /// Empty where the broker is embedded.
    Optional<OwnProgram> program();

    Jobs jobs();

    /// Runs short work that blocks, each on a virtual thread.
    ExecutorService background();

    MemoryBudget memory();

    PrometheusMeterRegistry metrics();

    ClusterMetadata metadata();

    /// Has the settings of topics, with their defaults.
    TopicPolicies policies();

    /// This broker's own controller, active or not.
    Controller controller();

    /// Leads to the active controller, wherever it is.
    ControllerLink controllerLink();

    PeerRouter peers();

    Ticks ticks();

    /// All shards with a replica here, each with its archiver.
    ShardRuntimes shards();

    /// The data shards with a replica here, by number; a live view.
    Map<Integer, Shard> dataShards();

    /// Reads partitions from both tiers.
    PartitionReader reader();

    ColdTier cold();

    DiskPressure disk();

    GroupCoordinatorHost groups();

    FetchWaiters waiters();

    TopicTraffic traffic();

    /// Sends Kafka's requests and calls routes in a user's name, so that rights and quotas hold.
    InnerCalls asUser();

    boolean enforcesAcls();

    /// When the cluster moved to this bucket from the source of its copy; 0 if it never did.
    long bucketChangedMs();

    /// The bucket, for requests of this priority. It knows no users: check the right first.
    ObjectStore bucket(Priority priority);

    /// The same without decryption.
    ObjectStore storedBucket(Priority priority);
}
