// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.api;

import io.varve.broker.shard.Shard;
import io.varve.broker.state.Leadership;
import io.varve.manifest.metadata.MountRow;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;

/// Lets consumers read from a replica in their own rack (KIP-392): the leader sends them there, and
/// the follower answers with what it has applied. Thread-safe.
final class NearReplicas {
    private final ClusterView cluster;
    private final Partitions partitions;
    private final LeaderView leaders;
    private final boolean isOn;

    /// @param isOn whether `replica.selector.class` asks for it
    NearReplicas(ClusterView cluster, Partitions partitions, LeaderView leaders, boolean isOn) {
        this.cluster = cluster;
        this.partitions = partitions;
        this.leaders = leaders;
        this.isOn = isOn;
    }

    /// Another broker that a consumer should read from: in its rack, in sync, and only when this
    /// leader is in another rack.
    ///
    /// @param rack of the consumer; empty when it has not said
    OptionalInt nearer(TopicIdPartition id, String rack) {
        if (!isOn || rack.isEmpty() || isIn(rack, cluster.nodeId())) {
            return OptionalInt.empty();
        }
        Optional<TopicImage> topic = replicated(id);
        PartitionRegistration registration =
                topic.map(image -> image.partitions().get(id.partition())).orElse(null);
        if (registration == null) {
            return OptionalInt.empty();
        }
        List<Integer> near =
                leaders.replicasOf(registration).inSync().stream()
                        .filter(node -> isIn(rack, node))
                        .toList();
        return near.isEmpty()
                ? OptionalInt.empty()
                : OptionalInt.of(near.get(id.partition() % near.size()));
    }

    private boolean isIn(String rack, int node) {
        BrokerRegistration broker = cluster.image().cluster().broker(node);
        return broker != null && !broker.fenced() && broker.rack().equals(Optional.of(rack));
    }

    /// The replica on this broker, for a consumer in its rack, while another broker leads.
    Optional<PartitionPlace.Here> follower(TopicIdPartition id, String rack) {
        if (!isOn || rack.isEmpty() || !isIn(rack, cluster.nodeId())) {
            return Optional.empty();
        }
        return replicated(id)
                .flatMap(topic -> partitions.replica(topic, id.partition()))
                .filter(here -> !here.view().closed() && follows(here.shard()));
    }

    private static boolean follows(Shard shard) {
        return shard.leadership() instanceof Leadership.Elsewhere other
                && other.nodeId().isPresent();
    }

    /// Only the leader reads a mounted topic.
    private Optional<TopicImage> replicated(TopicIdPartition id) {
        return partitions
                .topic(id.topic(), id.topicId())
                .filter(topic -> !MountRow.isMounted(cluster.image().configs(), topic.id()));
    }
}
