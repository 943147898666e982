// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.coordinator;

import io.varve.broker.config.BrokerConfig;
import io.varve.broker.config.TopicConfigs;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.state.Leadership;
import io.varve.broker.state.ShardListener;
import io.varve.manifest.PartitionId;
import io.varve.manifest.metadata.MountRewind;
import io.varve.manifest.metadata.MountRow;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.Deserializer;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordSerde;
import org.apache.kafka.image.ConfigurationsImage;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An internal topic in which a coordinator of Kafka's runtime keeps its state. Tells the
/// coordinator which partitions it has, loads them, and writes for it.
///
/// Register [#shardListener()] with each data shard before it starts, and call [#lookAgain()] after
/// each change of the metadata. Thread-safe.
public final class CoordinatorTopic<U> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorTopic.class);

    private final String name;
    private final ClusterMetadata metadata;
    private final TopicConfigs topicConfigs;
    private final int nodeId;
    private final CoordinatorLog log;
    private final CoordinatorWriter writer;
    private final CommittedLoader<U> loader;
    private final Elections elections;
    private volatile CachedConfig logConfig =
            new CachedConfig(Optional.empty(), new LogConfig(Map.of()));

    private volatile OptionalInt counted = OptionalInt.empty();

    private record CachedConfig(Optional<ConfigurationsImage> of, LogConfig config) {}

    /// A topic that takes part in no transactions itself and needs no corrections after a restore.
    public static <U> CoordinatorTopic<U> of(
            String name,
            BrokerConfig config,
            HostPorts ports,
            Deserializer<U> serde,
            int loadBytes) {
        return new CoordinatorTopic<>(
                name,
                config,
                ports,
                new ShardCoordinatorLog(name, ports),
                serde,
                (_, _, _, _) -> false,
                loadBytes);
    }

    /// `__share_group_state`.
    public static CoordinatorTopic<CoordinatorRecord> ofShares(
            BrokerConfig config, HostPorts ports, int loadBytes) {
        String name = Topic.SHARE_GROUP_STATE_TOPIC_NAME;
        CoordinatorLog log = new ShardCoordinatorLog(name, ports);
        return new CoordinatorTopic<>(
                name,
                config,
                ports,
                log,
                new ShareCoordinatorRecordSerde(),
                new LoweredShares(
                        log,
                        ports.clock(),
                        ports.cut(),
                        () -> ports.rebuilt(MountRewind::ownEpoch),
                        id -> MountRow.isMounted(ports.metadata().image().configs(), id.topicId())),
                loadBytes);
    }

    /// @param loadBytes about how much is read at a time
    CoordinatorTopic(
            String name,
            BrokerConfig config,
            HostPorts ports,
            CoordinatorLog log,
            Deserializer<U> serde,
            CommittedLoader.Corrections<U> corrections,
            int loadBytes) {
        this.name = name;
        this.metadata = ports.metadata();
        this.topicConfigs = new TopicConfigs(config);
        this.nodeId = config.node().nodeId();
        this.log = log;
        writer =
                new CoordinatorWriter(
                        log, this::logConfig, new EnlistedCommits(log, ports.enlistment()));
        loader = new CommittedLoader<>(log, writer, serde, corrections, ports.clock(), loadBytes);
        // Groups are corrected when they are loaded, and a rebuild may have left them beyond an
        // end.
        boolean hasGroups = !name.equals(Topic.TRANSACTION_STATE_TOPIC_NAME);
        elections = new Elections(name, log, writer, () -> hasGroups ? ports.rebuiltRevision() : 0);
    }

    /// For the coordinator's runtime.
    public PartitionWriter writer() {
        return writer;
    }

    /// For the coordinator's runtime.
    public CoordinatorLoader<U> loader() {
        return loader;
    }

    /// Empty while the topic does not exist.
    public OptionalInt partitionCount() {
        return log.partitionCount();
    }

    /// For a coordinator of Kafka's: with how many partitions it counts until the broker starts
    /// again.
    ///
    /// @param planned for a topic that does not exist yet
    public int countAtStart(int planned) {
        int count = partitionCount().orElse(planned);
        counted = OptionalInt.of(count);
        return count;
    }

    /// The leader epoch under which this broker was elected for a partition; empty when it is not.
    public OptionalInt electedEpoch(int partition) {
        return writer.electedEpoch(partition);
    }

    /// From now on the coordinator is told its partitions.
    public void start(Elected coordinator) {
        elections.start(coordinator);
    }

    /// The coordinator loads the partition again, with its corrections. Never blocks.
    void reload(int partition) {
        elections.reloadSoon(partition);
    }

    /// The metadata changed: the topic may be new. Never blocks.
    public void lookAgain() {
        elections.compareSoon();
        OptionalInt now = partitionCount();
        if (counted.isPresent() && now.isPresent() && !now.equals(counted)) {
            LOG.warn(
                    "the number of partitions is not the expected one, as in Kafka it counts when the brokers have started again: topic={}, partitions={}, expected={}",
                    name,
                    now.getAsInt(),
                    counted.getAsInt());
            counted = OptionalInt.empty(); // said once
        }
    }

    /// To be registered with a data shard.
    public ShardListener shardListener() {
        return new ShardListener() {
            @Override
            public void onApplied(Set<PartitionId> changed) {
                applied(changed);
            }

            @Override
            public void onLeadership(Leadership leadership) {
                elections.compareSoon();
            }
        };
    }

    private void applied(Set<PartitionId> changed) {
        Optional<Uuid> topic = metadata.topic(name).map(TopicImage::id);
        if (topic.isEmpty()) {
            return;
        }
        for (PartitionId id : changed) {
            if (id.topicId().equals(topic.get())) {
                if (writer.electedEpoch(id.partition()).isEmpty()) {
                    elections.compareSoon(); // perhaps it was opened just now
                }
                writer.applied(name, id.partition());
            }
        }
    }

    @SuppressWarnings(
            "ReferenceEquality") // an image that shares its configs shares the very object
    private LogConfig logConfig() {
        MetadataImage image = metadata.image();
        CachedConfig now = logConfig;
        if (now.of().isEmpty() || now.of().get() != image.configs()) {
            now =
                    new CachedConfig(
                            Optional.of(image.configs()),
                            topicConfigs.logConfig(
                                    metadata.topicConfigs(name), metadata.dynamicDefaults(nodeId)));
            logConfig = now;
        }
        return now.config();
    }

    /// The coordinator is told nothing more; loads under way end at their next read.
    @Override
    public void close() {
        elections.close();
        loader.close();
    }
}
