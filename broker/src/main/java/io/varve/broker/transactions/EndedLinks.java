// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.transactions;

import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.shard.LinkEnd;
import io.varve.broker.shard.Shard;
import io.varve.broker.state.Leadership;
import io.varve.broker.state.PartitionView;
import io.varve.manifest.metadata.LinkedTopic;
import java.time.InstantSource;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;

/// Aborts what the source of a link has left open in the partitions that this broker leads, once
/// their topic no longer follows it. Thread-safe; nothing blocks.
record EndedLinks(ClusterMetadata metadata, Map<Integer, Shard> shards, InstantSource clock) {
    /// To be called from time to time: the next call, or the next leader, finds what is left.
    void abortOpen() {
        MetadataImage image = metadata.image();
        for (Shard shard : shards.values()) {
            if (shard.leadership() instanceof Leadership.Ready) {
                for (PartitionView partition : shard.partitions()) {
                    if (!partition.sourceTransactions().isEmpty()
                            && hasEnded(image, partition.id().topicId())) {
                        var _ = LinkEnd.abortOpen(shard, partition, clock);
                    }
                }
            }
        }
    }

    /// A topic and its link's row come in one change, so a broker that is behind knows neither.
    private static boolean hasEnded(MetadataImage image, Uuid topicId) {
        return image.topics().getTopic(topicId) != null
                && LinkedTopic.of(image.configs(), topicId)
                        .map(topic -> topic.state() == LinkedTopic.State.DETACHING)
                        .orElse(true);
    }
}
