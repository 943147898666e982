// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import io.varve.archiver.ArchivePolicies.Policy;
import io.varve.broker.config.TopicPolicy;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.metadata.TopicPolicies;
import io.varve.broker.shard.LocalRetention;
import io.varve.manifest.PartitionId;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import org.apache.kafka.image.TopicImage;

/// How much of each topic stays on local disk, and whether the disk is too full for that.
/// Thread-safe.
///
/// @param pressure whether everything below the floor should go
public record TopicLocalRetention(
        ClusterMetadata metadata, TopicPolicies topics, BooleanSupplier pressure)
        implements LocalRetention {
    /// Ticks make the metadata's log grow for as long as the cluster is written to.
    private static final Policy OF_METADATA =
            new Policy(OptionalLong.of(Duration.ofDays(1).toMillis()), OptionalLong.empty());

    @Override
    public Policy of(PartitionId partition) {
        if (partition.equals(ClusterMetadata.PARTITION)) {
            return OF_METADATA;
        }
        Optional<TopicImage> topic = metadata.topic(partition.topicId());
        if (topic.isEmpty()) {
            return Policy.KEEP;
        }
        TopicPolicy policy = topics.policy(topic.get().name());
        return new Policy(policy.localRetentionMs(), policy.localRetentionBytes());
    }

    @Override
    public boolean erases(PartitionId partition) {
        return metadata.topic(partition.topicId())
                .map(topic -> topics.policy(topic.name()))
                .filter(policy -> policy.compact() && policy.maxCompactionLagMs() != Long.MAX_VALUE)
                .isPresent();
    }

    @Override
    public boolean underPressure() {
        return pressure.getAsBoolean();
    }
}
