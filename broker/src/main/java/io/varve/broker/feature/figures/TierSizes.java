// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.figures;

import io.varve.archiver.ShardArchiver;
import io.varve.broker.api.TrafficMeter.Flow;
import io.varve.broker.cluster.ShardArchiving;
import io.varve.broker.cluster.ShardRuntime;
import io.varve.broker.cold.ForeignPartition;
import io.varve.broker.feature.figures.TopicFiguresView.LedFigures;
import io.varve.broker.feature.figures.TopicFiguresView.PartitionTiers;
import io.varve.broker.log.HotRange;
import io.varve.broker.log.ShardLog;
import io.varve.broker.metadata.MountedViews;
import io.varve.broker.state.Leadership;
import io.varve.broker.state.PartitionView;
import io.varve.manifest.PartitionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// What each tier holds of the partitions that this broker leads, from memory: the bucket is not
/// asked. Thread-safe.
public final class TierSizes {
    private final List<ShardRuntime> shards;
    private final MountedViews mounted;

    /// @param shards a live view
    public TierSizes(List<ShardRuntime> shards, MountedViews mounted) {
        this.mounted = mounted;
        this.shards = shards;
    }

    /// By topic id, without rates.
    public Map<Uuid, LedFigures> byTopic(Predicate<Uuid> wanted) {
        Map<Uuid, LedFigures> topics = new HashMap<>();
        forEachLed(
                id -> wanted.test(id.topicId()),
                (shard, view) -> {
                    long start = view.logStart();
                    topics.merge(
                            view.id().topicId(),
                            new LedFigures(
                                    1,
                                    view.highWatermark() - start,
                                    diskBytes(shard, view),
                                    bucketBytes(shard, view),
                                    Flow.NONE),
                            LedFigures::plus);
                });
        return topics;
    }

    /// In no order.
    public List<PartitionTiers> partitions(Predicate<PartitionId> wanted) {
        List<PartitionTiers> partitions = new ArrayList<>();
        forEachLed(wanted, (shard, view) -> partitions.add(tiers(shard, view)));
        return partitions;
    }

    private void forEachLed(
            Predicate<PartitionId> wanted, BiConsumer<ShardRuntime, PartitionView> action) {
        for (ShardRuntime shard : shards) {
            if (!shard.id().isMetadata()
                    && shard.shard().leadership() instanceof Leadership.Ready) {
                for (PartitionView view : shard.shard().partitions()) {
                    if (wanted.test(view.id())) {
                        mounted.served(view).ifPresent(served -> action.accept(shard, served));
                    }
                }
            }
        }
    }

    private static PartitionTiers tiers(ShardRuntime shard, PartitionView view) {
        long start = view.logStart();
        long end = view.highWatermark();
        long diskStart = Math.clamp(view.localStart(), start, end);
        Long bucketEnd =
                archiver(shard)
                        .map(archiver -> archiver.journaledEnd(view.id(), view.archivedEnd()))
                        .filter(OptionalLong::isPresent)
                        .map(journaled -> Math.clamp(journaled.getAsLong(), diskStart, end))
                        .orElse(null);
        return new PartitionTiers(
                view.id().partition(),
                start,
                diskStart,
                bucketEnd,
                end,
                diskBytes(shard, view),
                bucketBytes(shard, view),
                timeAt(view, diskStart),
                bucketEnd == null ? null : timeAt(view, bucketEnd),
                timeAt(view, end - 1));
    }

    private static @Nullable Long timeAt(PartitionView view, long offset) {
        return view.rows(offset, 0).stream()
                .map(HotRange::maxTimestampMs)
                .filter(timeMs -> timeMs >= 0)
                .findFirst()
                .orElse(null);
    }

    private static long diskBytes(ShardRuntime shard, PartitionView view) {
        return shard.log().bytesFrom(view.id(), view.localStart());
    }

    /// Journals carry many partitions, so their part is measured on the disk, which keeps all that
    /// is in no segment unless it is full.
    private static @Nullable Long bucketBytes(ShardRuntime shard, PartitionView view) {
        long archivedEnd = view.archivedEnd();
        if (view.logStart() >= view.highWatermark() || view instanceof ForeignPartition) {
            return 0L;
        }
        ShardArchiver archiver = archiver(shard).orElse(null);
        if (archiver == null) {
            return null;
        }
        OptionalLong segments =
                view.logStart() >= archivedEnd
                        ? OptionalLong.of(0)
                        : archiver.segmentBytes(view.id(), view.manifest());
        OptionalLong journaledEnd = archiver.journaledEnd(view.id(), archivedEnd);
        if (segments.isEmpty() || journaledEnd.isEmpty() || view.localStart() > archivedEnd) {
            return null;
        }
        ShardLog log = shard.log();
        long unsegmented = log.bytesFrom(view.id(), archivedEnd);
        return segments.getAsLong()
                + Math.max(0, unsegmented - log.bytesFrom(view.id(), journaledEnd.getAsLong()));
    }

    private static Optional<ShardArchiver> archiver(ShardRuntime shard) {
        return shard.archiving().running().map(ShardArchiving.Running::archiver);
    }
}
