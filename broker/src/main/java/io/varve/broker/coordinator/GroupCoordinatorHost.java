// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.coordinator;

import io.varve.broker.config.BrokerConfig;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.state.ShardListener;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupConfigManager;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.GroupCoordinatorService;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.server.authorizer.Authorizer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Kafka's group coordinator on this broker: fed with leadership, commits and metadata, closed in
/// bounded time.
///
/// Create it, register [#shardListener()] with each data shard and [#onMetadata] with the metadata
/// before those start, then call [#start()] when the metadata is caught up. Until then [#service()]
/// answers COORDINATOR_NOT_AVAILABLE. Thread-safe.
public final class GroupCoordinatorHost implements GroupResets, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GroupCoordinatorHost.class);
    private static final String TOPIC = Topic.GROUP_METADATA_TOPIC_NAME;
    private static final long CLOSE_TIMEOUT_MS = 10_000;

    private final int defaultPartitions;
    private final ClusterMetadata metadata;
    private final CoordinatorLog log;
    private final CoordinatorTopic<CoordinatorRecord> topic;
    private final GroupCoordinatorService service;
    private final MetadataUpdates updates;
    private final GroupCorrections corrections;
    private final Metrics metrics = new Metrics();
    private final ReentrantLock lock = new ReentrantLock(); // orders start, metadata and close
    private boolean started; // under lock
    private boolean closed; // under lock

    /// @param authorizer if there is one
    public GroupCoordinatorHost(
            BrokerConfig config,
            HostPorts ports,
            Optional<Plugin<Authorizer>> authorizer,
            ShareParts shares) {
        this(config, ports, authorizer, shares, new ShardCoordinatorLog(TOPIC, ports));
    }

    GroupCoordinatorHost(
            BrokerConfig config,
            HostPorts ports,
            Optional<Plugin<Authorizer>> authorizer,
            ShareParts shares,
            CoordinatorLog log) {
        metadata = ports.metadata();
        this.log = log;
        defaultPartitions = config.topics().offsetsPartitions();
        corrections = new GroupCorrections(log, ports);
        topic =
                new CoordinatorTopic<>(
                        TOPIC,
                        config,
                        ports,
                        log,
                        new GroupCoordinatorRecordSerde(),
                        corrections,
                        new GroupCoordinatorConfig(config.coordinators()).offsetsLoadBufferSize());
        service =
                KafkaCoordinator.build(
                        config.node().nodeId(),
                        ports.clock(),
                        new RestoredGroupConfig(config.coordinators(), metadata, ports.clock()),
                        topic.writer(),
                        topic.loader(),
                        metrics,
                        authorizer,
                        shares);
        updates = new MetadataUpdates(service::onMetadataUpdate);
    }

    /// Configs of single groups, none yet.
    public static GroupConfigManager groupConfigs(BrokerConfig config) {
        GroupCoordinatorConfig group = new GroupCoordinatorConfig(config.coordinators());
        ShareGroupConfig share = new ShareGroupConfig(config.coordinators());
        return new GroupConfigManager(group.extractGroupConfigMap(share), group, share);
    }

    /// The coordinator for the api handlers. They do what Kafka's do: authorise, resolve topic ids
    /// and names both ways.
    public GroupCoordinator service() {
        return service;
    }

    @Override
    public CompletableFuture<Void> reset(OffsetCommitRequestData commit) {
        int partition;
        try {
            partition = service.partitionFor(commit.groupId());
        } catch (ApiException notStarted) {
            return CompletableFuture.failedFuture(notStarted);
        }
        if (topic.electedEpoch(partition).isEmpty()) {
            return CompletableFuture.failedFuture(Errors.NOT_COORDINATOR.exception());
        }
        CompletableFuture<Void> done = corrections.add(partition, commit);
        topic.reload(partition);
        return done;
    }

    @Override
    public boolean isRecent(String group) {
        return corrections.isRecent(group);
    }

    /// `__consumer_offsets` on this broker.
    public CoordinatorLog log() {
        return log;
    }

    /// Kafka's metrics of the coordinator.
    public Metrics metrics() {
        return metrics;
    }

    /// Begins to coordinate. Call once, when everything that was committed to the metadata before
    /// is applied: the number of partitions of `__consumer_offsets` is read here.
    public void start() {
        lock.lock();
        try {
            if (started || closed) {
                return;
            }
            MetadataImage image = metadata.image();
            service.startup(() -> topic.countAtStart(defaultPartitions));
            started = true;
            updates.pass(MetadataUpdates.between(MetadataImage.EMPTY, image), image);
            tellGroupConfigs(image.configs().resourceData().keySet(), image);
        } finally {
            lock.unlock();
        }
        topic.start(
                new Elected() {
                    @Override
                    public void onElection(int partition, int leaderEpoch) {
                        service.onElection(partition, leaderEpoch);
                    }

                    @Override
                    public void onResignation(int partition) {
                        service.onResignation(
                                partition,
                                OptionalInt.empty()); // an epoch would have to be a later one
                    }
                });
    }

    /// To be registered with the metadata: never blocks.
    public void onMetadata(MetadataDelta delta, MetadataImage image, long endOffset) {
        lock.lock();
        try {
            if (started && !closed) {
                updates.pass(delta, image);
                if (delta.configsDelta() != null) {
                    tellGroupConfigs(delta.configsDelta().changes().keySet(), image);
                }
            }
        } finally {
            lock.unlock();
        }
        topic.lookAgain();
    }

    /// The coordinator does not take configs of single groups from the metadata by itself.
    private void tellGroupConfigs(Set<ConfigResource> changed, MetadataImage image) {
        for (ConfigResource resource : changed) {
            if (resource.type() == ConfigResource.Type.GROUP) {
                service.updateGroupConfig(
                        resource.name(), image.configs().configProperties(resource));
            }
        }
    }

    /// To be registered with a data shard.
    public ShardListener shardListener() {
        return topic.shardListener();
    }

    /// Ends: nothing is told to the coordinator any more, its threads stop, at most 10 s later it
    /// is left behind.
    @Override
    public void close() {
        boolean running;
        lock.lock();
        try {
            if (closed) {
                return;
            }
            closed = true;
            running = started;
        } finally {
            lock.unlock();
        }
        topic.close();
        if (running) {
            stopService();
        }
        metrics.close();
    }

    private void stopService() {
        Thread stopping =
                Thread.ofVirtual().name("group-coordinator-stop").start(service::shutdown);
        try {
            if (!stopping.join(java.time.Duration.ofMillis(CLOSE_TIMEOUT_MS))) {
                LOG.warn("group coordinator did not stop in time: ms={}", CLOSE_TIMEOUT_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
