// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.metadata;

import io.varve.manifest.ShardId;
import io.varve.manifest.metadata.PartitionMove;
import io.varve.manifest.metadata.ShardRow;
import io.varve.manifest.metadata.ShardTable;
import io.varve.manifest.metadata.Tick;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// Finds shards that carry nothing and that new partitions do not need. Partitions that move get
/// new shards, and may move on, or be deleted.
///
/// Such a shard goes when this controller has seen it empty for as long as its archiver may have
/// objects to delete: those of deleted topics.
///
/// Owner: who calls [Controller#tend].
final class EmptyShards {
    private final int shardsPerBroker;
    private final Duration keptFor;
    private final LongSupplier nanos;
    private final Map<Integer, Long> emptySinceNs = new HashMap<>();
    private MetadataImage seen = MetadataImage.EMPTY;

    EmptyShards(int shardsPerBroker, Duration keptFor, LongSupplier nanos) {
        this.shardsPerBroker = shardsPerBroker;
        this.keptFor = keptFor;
        this.nanos = nanos;
    }

    /// Another broker is controller.
    void clear() {
        emptySinceNs.clear();
        seen = MetadataImage.EMPTY;
    }

    /// Those that have been empty for long enough.
    @SuppressWarnings("ReferenceEquality") // what changed is another image
    List<Integer> old(MetadataImage image) {
        long nowNs = nanos.getAsLong();
        if (image != seen) {
            Set<Integer> empty = leftOver(image);
            emptySinceNs.keySet().retainAll(empty);
            empty.forEach(shard -> emptySinceNs.putIfAbsent(shard, nowNs));
            seen = image;
        }
        return emptySinceNs.entrySet().stream()
                .filter(shard -> nowNs - shard.getValue() >= keptFor.toNanos())
                .map(Map.Entry::getKey)
                .toList();
    }

    /// Removes the rows of these shards, as far as they are still left over. Each broker then
    /// deletes what it has of them ([ClusterMetadata#isGone]). Their numbers are not used again.
    List<ApiMessageAndVersion> remove(MetadataImage image, List<Integer> shards) {
        List<ApiMessageAndVersion> records = new ArrayList<>();
        Set<Integer> gone = leftOver(image);
        gone.retainAll(shards);
        if (!gone.isEmpty()) {
            int next = ShardTable.of(image.configs()).nextNumber();
            records.add(
                    PartitionMove.nextShard(
                            Math.max(next, PartitionMove.nextShard(image.configs()))));
            gone.forEach(shard -> records.add(ShardTable.removal(shard)));
        }
        return records;
    }

    /// A restore to a tick from before a move needs the shard that the partitions left.
    static boolean areMovesInTick(MetadataImage image) {
        return Tick.of(image.configs())
                .map(tick ->
                        tick.ends().keySet().stream()
                                .map(ShardId::shard)
                                .toList()
                                .containsAll(used(image)))
                .orElse(true);
    }

    /// Shards are alike when they have as many replicas and the same preferred leader: of those,
    /// [ShardPlacement] wants some, empty or not.
    private record Kind(int replicas, int preferred) {
        static Kind of(ShardRow row) {
            return new Kind(row.replicas().size(), row.replicas().getFirst().nodeId());
        }
    }

    private Set<Integer> leftOver(MetadataImage image) {
        TreeMap<Integer, ShardRow> rows = new TreeMap<>(ShardTable.of(image.configs()).rows());
        Map<Kind, Integer> alike = new HashMap<>();
        rows.values().forEach(row -> alike.merge(Kind.of(row), 1, Integer::sum));
        Set<Integer> used = used(image);
        Set<Integer> leftOver = new TreeSet<>();
        for (ShardRow row : rows.descendingMap().values()) {
            if (row.led()
                    && !used.contains(row.number())
                    && alike.getOrDefault(Kind.of(row), 0) > shardsPerBroker) {
                alike.merge(Kind.of(row), -1, Integer::sum);
                leftOver.add(row.number());
            }
        }
        return leftOver;
    }

    /// Shards that carry partitions, or are about to.
    static Set<Integer> used(MetadataImage image) {
        Set<Integer> used = new HashSet<>();
        for (TopicImage topic : image.topics().topicsById().values()) {
            topic.partitions()
                    .values()
                    .forEach(partition -> ClusterMetadata.shardOf(partition).ifPresent(used::add));
        }
        PartitionMove.of(image.configs())
                .values()
                .forEach(move -> {
                    used.add(move.from());
                    used.add(move.to());
                });
        return used;
    }
}
