// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.coordinator;

import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.metadata.TopicPolicies;
import io.varve.broker.shard.Shard;
import io.varve.manifest.generation.Cut;
import io.varve.manifest.metadata.MountRewind;
import io.varve.manifest.metadata.RebuiltPartition;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.apache.kafka.image.ConfigurationsImage;
import org.apache.kafka.image.MetadataImage;

/// What coordinators work with.
///
/// @param shards the data shards of this process, by number; a live view
/// @param reader of committed batches, from both tiers
/// @param enlistment for group offsets that are committed in a transaction
/// @param cut where this generation starts; empty when it was not restored
public record HostPorts(
        ClusterMetadata metadata,
        Map<Integer, Shard> shards,
        TopicPolicies policies,
        CommittedReader reader,
        Enlistment enlistment,
        Optional<Cut> cut,
        InstantSource clock) {
    /// Where rebuilds of shards, or restores at the writers of mounts, have ended partitions.
    ///
    /// @param epoch see [MountRewind#recent]
    List<RebuiltPartition> rebuilt(ToIntFunction<MountRewind> epoch) {
        MetadataImage image = metadata.image();
        return Stream.concat(
                        RebuiltPartition.recent(image, clock.millis()).stream(),
                        MountRewind.recent(image, clock.millis(), epoch).stream())
                .toList();
    }

    /// A number that changes with [#rebuilt].
    int rebuiltRevision() {
        ConfigurationsImage configs = metadata.image().configs();
        return RebuiltPartition.revision(configs) + MountRewind.revision(configs);
    }
}
