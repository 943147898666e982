// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.metadata;

import io.varve.broker.state.PartitionView;
import io.varve.manifest.PartitionId;
import io.varve.manifest.metadata.MountPlace;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.kafka.image.MetadataImage;

/// The mounted partitions that this broker can serve. A mounted partition is an empty one in its
/// shard, which only gives it a leader; clients must never see that one. Thread-safe.
public final class MountedViews {
    private final Supplier<MetadataImage> image;
    private final Map<PartitionId, PartitionView> views = new ConcurrentHashMap<>();

    MountedViews(Supplier<MetadataImage> image) {
        this.image = image;
    }

    /// A shard's partition as clients see it. Empty for a mounted one until the writer's bucket was
    /// read under the present leader epoch.
    public Optional<PartitionView> served(PartitionView local) {
        return MountPlace.of(image.get().configs(), local.id())
                .map(place ->
                        Optional.ofNullable(views.get(local.id()))
                                .filter(view ->
                                        !view.closed()
                                                && view.leaderEpoch()
                                                        == local.leaderEpoch()
                                                                + place.epochShift()))
                .orElseGet(() -> Optional.of(local));
    }

    public void add(PartitionView view) {
        views.merge(
                view.id(),
                view,
                (old, added) -> old.leaderEpoch() > added.leaderEpoch() ? old : added);
    }

    public void remove(PartitionView view) {
        views.remove(view.id(), view);
    }
}
