// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import io.varve.archiver.ArchivePolicies;
import io.varve.archiver.ArchivePolicies.Compaction;
import io.varve.archiver.ArchivePolicies.Policy;
import io.varve.broker.config.BrokerConfig;
import io.varve.broker.config.TopicPolicy;
import io.varve.broker.metadata.Capabilities;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.metadata.TopicPolicies;
import io.varve.manifest.PartitionId;
import io.varve.manifest.metadata.HiddenOffsets;
import io.varve.manifest.metadata.RestoreWindow;
import io.varve.manifest.metadata.Tick;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/// What topics' configurations ask of the archiver. A topic that is not in the metadata (any more)
/// keeps everything: its objects go by its deletion, never by retention. So does a topic on
/// retention hold. Thread-safe.
public record TopicArchivePolicies(
        ClusterMetadata metadata,
        TopicPolicies topics,
        BrokerConfig.Archive defaults,
        boolean isOfCopy)
        implements ArchivePolicies {
    /// Also while the metadata is not known yet.
    @Override
    public boolean restoresToTicks() {
        MetadataImage image = metadata.image();
        return image.isEmpty() || Tick.of(image.configs()).isPresent();
    }

    @Override
    public boolean allReadDirectSegments() {
        return Capabilities.PACKS_2.isInAll(metadata.image());
    }

    @Override
    public HiddenOffsets hidden(PartitionId partition) {
        return metadata.hidden().apply(partition);
    }

    @Override
    public RestoreWindow window() {
        return topics.window();
    }

    /// Whether the partition's `cleanup.policy` says `compact`, also while it is on retention hold.
    public boolean compacts(PartitionId partition) {
        return metadata.topic(partition.topicId())
                .filter(topic -> topics.policy(topic.name()).compact())
                .isPresent();
    }

    @Override
    public Policy of(PartitionId partition) {
        // One image for everything: a hold must not be judged by other configs than are applied.
        MetadataImage image = metadata.image();
        Optional<TopicImage> topic =
                Optional.ofNullable(image.topics().getTopic(partition.topicId()));
        if (topic.isEmpty()) {
            return new Policy(
                    OptionalLong.empty(),
                    OptionalLong.empty(),
                    defaults.segmentBytes(),
                    defaults.segmentAgeMs(),
                    false,
                    false);
        }
        TopicPolicy policy = topics.policy(image, topic.get().name());
        boolean held = topics.isHeld(image, topic.get());
        return new Policy(
                policy.retentionMs(),
                policy.retentionBytes(),
                policy.segmentBytes(),
                defaults.segmentAgeMs(),
                policy.archivePaused(),
                policy.delete() && !held,
                policy.compact() && !held
                        ? new Compaction(
                                policy.deleteRetentionMs(),
                                policy.minCompactionLagMs(),
                                policy.maxCompactionLagMs(),
                                policy.minCleanableRatio())
                        : null);
    }
}
