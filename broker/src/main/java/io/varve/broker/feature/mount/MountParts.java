// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.mount;

import io.varve.broker.cold.ColdTier;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.metadata.Controller;
import io.varve.broker.shard.Shard;
import io.varve.broker.state.Leadership;
import io.varve.broker.state.PartitionView;
import io.varve.manifest.PartitionId;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// What mounts use of their broker.
///
/// @param shards the data shards of this process, by number; a live view
/// @param advanced wakes the fetches that wait for these partitions
public record MountParts(
        ClusterMetadata metadata,
        Controller controller,
        Map<Integer, Shard> shards,
        ColdTier cold,
        WriterBuckets buckets,
        Consumer<Set<PartitionId>> advanced,
        LongSupplier nanos) {

    /// The empty partition that stands for a mounted one, if this broker leads it.
    Optional<PartitionView> led(PartitionId id) {
        return metadata.placement(id)
                .map(placement -> shards.get(placement.shard()))
                .filter(shard -> shard.leadership() instanceof Leadership.Ready)
                .flatMap(shard -> shard.partition(id));
    }
}
