// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.metadata;

import io.varve.manifest.ShardId;
import io.varve.manifest.metadata.ShardRow;
import io.varve.manifest.metadata.ShardTable;
import io.varve.manifest.metadata.Tick;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// Writes ticks into the metadata, by the controller. Thread-safe; nothing blocks.
public record TickChanges(Controller controller, int generation) {
    /// Makes a tick the newest. Refused when another one came since `previous`, or a shard with
    /// partitions took no part: it may have accepted records before the tick.
    ///
    /// @param paused the shards that took part
    public CompletableFuture<ApiError> record(
            Tick tick, @Nullable Tick previous, Set<ShardId> paused) {
        return controller.change(image -> plan(image, tick, previous, paused), error -> error);
    }

    private Plan<ApiError> plan(
            MetadataImage image, Tick tick, @Nullable Tick previous, Set<ShardId> paused) {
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
