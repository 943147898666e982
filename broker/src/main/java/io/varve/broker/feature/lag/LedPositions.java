// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.lag;

import io.varve.broker.cold.ColdReader;
import io.varve.broker.config.TopicPolicy;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.metadata.TopicPolicies;
import io.varve.broker.shard.Shard;
import io.varve.broker.state.PartitionView;
import io.varve.manifest.partition.SegmentTimes;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Says where positions stand in the partitions that this broker leads. Thread-safe.
public final class LedPositions {
    /// How long a patient caller waits for the bucket.
    static final Duration PATIENCE = Duration.ofSeconds(2);

    private final ClusterMetadata metadata;
    private final Map<Integer, Shard> shards;
    private final TopicPolicies policies;
    private final RecordTimes times;
    private final SizeRetention sizes = new SizeRetention();
    private final InstantSource clock;

    /// @param shards the data shards of this process, by number; a live view
    /// @param threads may block
    public LedPositions(
            ClusterMetadata metadata,
            Map<Integer, Shard> shards,
            TopicPolicies policies,
            ColdReader cold,
            Executor threads,
            InstantSource clock) {
        this.metadata = metadata;
        this.shards = shards;
        this.policies = policies;
        this.times = new RecordTimes(cold, threads);
        this.clock = clock;
    }

    /// One answer for each position. May read the local disk.
    ///
    /// @param patient whether to wait for times that only the bucket has
    List<Standing> of(List<Position> positions, boolean patient) {
        List<CompletableFuture<?>> awaited = new ArrayList<>();
        List<Standing> found = look(positions, patient ? awaited : null);
        if (awaited.isEmpty()) {
            return found;
        }
        CompletableFuture.allOf(awaited.toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        return look(positions, null);
    }

    /// Frees the memory of positions that nobody asks for.
    public void tidy() {
        times.tidy(clock.millis());
        sizes.tidy(clock.millis());
    }

    private List<Standing> look(
            List<Position> positions, @Nullable List<CompletableFuture<?>> awaited) {
        long nowMs = clock.millis();
        times.tidy(nowMs);
        Map<Integer, Boolean> leads = new HashMap<>();
        List<Standing> found = new ArrayList<>(positions.size());
        for (Position position : positions) {
            Shard shard =
                    metadata.placement(position.partition())
                            .map(place -> shards.get(place.shard()))
                            .orElse(null);
            PartitionView partition =
                    shard != null
                                    && leads.computeIfAbsent(
                                            shard.id().shard(), _ -> shard.leadsForSure())
                            ? shard.partition(position.partition())
                                    .flatMap(metadata.mounted()::served)
                                    .orElse(null)
                            : null;
            found.add(
                    partition == null
                            ? Standing.NO_ANSWER
                            : standing(partition, position.offset(), nowMs, awaited));
        }
        return found;
    }

    private Standing standing(
            PartitionView partition,
            long offset,
            long nowMs,
            @Nullable List<CompletableFuture<?>> awaited) {
        long start = partition.logStart();
        long end = partition.highWatermark();
        long from = Math.max(start, offset);
        TopicPolicy policy = policies.policy(partition.topicName());
        long bySize = Standing.NEVER;
        if (policy.delete() && policy.retentionBytes().isPresent()) {
            long local = end - partition.localStart();
            double recordBytes =
                    from < end && local > 0 ? (double) partition.localBytes() / local : Double.NaN;
            bySize =
                    sizes.leftMs(
                            partition.id(),
                            end,
                            end - from,
                            recordBytes,
                            policy.retentionBytes().getAsLong(),
                            nowMs);
        }
        RecordTimes.Found first = times.first(partition, from, end, nowMs, awaited);
        if (first instanceof RecordTimes.Found.Nothing) {
            return new Standing(start, end, 0, Standing.NEVER);
        }
        long ageMs =
                first instanceof RecordTimes.Found.At(long timestampMs)
                                && SegmentTimes.isUsable(timestampMs, nowMs)
                        ? Math.max(0, nowMs - timestampMs)
                        : Standing.UNKNOWN;
        long byTime = Standing.NEVER;
        if (policy.delete() && policy.retentionMs().isPresent()) {
            byTime =
                    ageMs == Standing.UNKNOWN
                            ? ageMs
                            : Math.max(0, policy.retentionMs().getAsLong() - ageMs);
        }
        return new Standing(
                start, end, ageMs, byTime == 0 || bySize == 0 ? 0 : Math.min(byTime, bySize));
    }
}
