// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.mount;

import io.varve.broker.cold.ForeignShard;
import io.varve.broker.metadata.MountedViews;
import io.varve.broker.state.PartitionView;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.metadata.MountPlace;
import io.varve.manifest.metadata.MountRow;
import io.varve.manifest.state.PartitionState;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A mounted partition that this broker leads, during one leader epoch. It is made before the
/// bucket is read for it, so its view has all that an earlier leader has served. Owner: the thread
/// of its bucket; any thread may read.
final class LedPartition {
    final Freshness freshness;
    final MountPlace place;

    /// At the writer.
    final PartitionId stored;

    private final PartitionView local;
    private final int localEpoch;
    private final ReadIncidents incidents;
    private final MountedViews views;
    private volatile @Nullable MountedPartition view;

    LedPartition(
            MountParts parts,
            PartitionView local,
            MountRow row,
            MountPlace place,
            ReadIncidents incidents) {
        this.freshness = new Freshness(parts.nanos().getAsLong());
        this.place = place;
        this.stored = new PartitionId(row.topicId(), local.id().partition());
        this.local = local;
        this.localEpoch = local.leaderEpoch();
        this.incidents = incidents;
        this.views = parts.metadata().mounted();
    }

    PartitionId id() {
        return local.id();
    }

    String topicName() {
        return local.topicName();
    }

    boolean isCurrent(PartitionView localNow, MountPlace placeNow) {
        return local.equals(localNow)
                && localEpoch == localNow.leaderEpoch()
                && place.equals(placeNow);
    }

    /// Serves a state that was just read.
    ///
    /// @return whether it is news
    boolean serve(PartitionState state, ShardId shard, ForeignShard objects, long beganNs) {
        // Clients ignore a leader whose epoch is below that of a record that they have read.
        if (!state.epochs().isEmpty()
                && state.epochs().getLast().epoch() >= localEpoch + place.epochShift()) {
            freshness.failed(
                    "the controller has not followed the writer's leader epochs; see `varve cluster health`");
            return false;
        }
        MountedPartition served =
                view != null
                        ? view
                        : new MountedPartition(
                                new MountedPartition.Origin(
                                        local,
                                        localEpoch,
                                        place.epochShift(),
                                        shard,
                                        objects,
                                        incidents),
                                state);
        boolean isNews = served.advance(state);
        views.add(served);
        view = served;
        freshness.read(beganNs);
        return isNews;
    }

    Optional<MountStatus.Partition> readable() {
        return views.served(local)
                .map(served ->
                        new MountStatus.Partition(
                                id().partition(), served.logStart(), served.highWatermark()));
    }

    void withdraw() {
        MountedPartition served = view;
        if (served != null) {
            served.close();
            views.remove(served);
            view = null;
        }
    }
}
