// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.metadata;

import io.varve.manifest.ShardId;
import io.varve.manifest.metadata.ShardRow;
import io.varve.manifest.metadata.ShardTable;
import io.varve.manifest.metadata.Tick;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// The change of the metadata that a tick is. Stateless.
final class TickPlans {
    private TickPlans() {}

    /// @see Controller#record
    static Plan<ApiError> record(
            MetadataImage image,
            int generation,
            Tick tick,
            @Nullable Tick previous,
            Set<ShardId> paused) {
        if (!Tick.of(image.configs()).equals(Optional.ofNullable(previous))) {
            return refused("another controller took a tick meanwhile");
        }
        Set<Integer> used = EmptyShards.used(image);
        for (ShardRow row : ShardTable.of(image.configs()).rows().values()) {
            ShardId shard = new ShardId(generation, row.number(), row.incarnation());
            if (used.contains(row.number()) && !paused.contains(shard)) {
                return refused("a shard got partitions meanwhile: shard=" + shard);
            }
        }
        return new Plan<>(List.of(tick.record()), ApiError.NONE);
    }

    private static Plan<ApiError> refused(String why) {
        return new Plan<>(List.of(), new ApiError(Errors.INVALID_UPDATE_VERSION, why));
    }
}
