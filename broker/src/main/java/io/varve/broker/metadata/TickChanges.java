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
public record TickChanges(Controller controller, ClusterMetadata metadata, int generation) {
    /// @param endOffset of the metadata's log with the tick's record; 0 with an error
    public record Recorded(ApiError error, long endOffset) {}

    /// Makes a tick the newest. Refused when another one came since `previous`, or a shard with
    /// partitions took no part: it may have accepted records before the tick.
    ///
    /// @param paused the shards that took part
    public CompletableFuture<Recorded> record(
            Tick tick, @Nullable Tick previous, Set<ShardId> paused) {
        return controller.change(
                image -> plan(image, tick, previous, paused), error -> new Recorded(error, 0));
    }

    private Plan<Recorded> plan(
            MetadataImage image, Tick tick, @Nullable Tick previous, Set<ShardId> paused) {
        if (!Tick.of(image.configs()).equals(Optional.ofNullable(previous))) {
            return refused("another controller took a cut meanwhile");
        }
        Set<Integer> used = EmptyShards.used(image);
        for (ShardRow row : ShardTable.of(image.configs()).rows().values()) {
            ShardId shard = new ShardId(generation, row.number(), row.incarnation());
            if (used.contains(row.number()) && !paused.contains(shard)) {
                return refused("a shard got partitions meanwhile: shard=" + shard);
            }
        }
        return new Plan<>(
                List.of(tick.record()), new Recorded(ApiError.NONE, metadata.appliedEnd() + 1));
    }

    private static Plan<Recorded> refused(String why) {
        return new Plan<>(
                List.of(), new Recorded(new ApiError(Errors.INVALID_UPDATE_VERSION, why), 0));
    }
}
