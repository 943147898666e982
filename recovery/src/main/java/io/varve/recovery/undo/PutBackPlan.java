// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.undo;

import io.varve.manifest.PartitionId;
import io.varve.manifest.metadata.ClusterSettings;
import io.varve.manifest.metadata.RetentionGuard;
import io.varve.manifest.metadata.RetentionLimits;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.content.TopicPlan;
import io.varve.recovery.snapshot.BucketSnapshot;
import io.varve.recovery.snapshot.Moment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/// What was deleted from the front of living topics since a tick. Immutable.
public record PutBackPlan(List<Topic> topics) {
    /// @param fronts of the partitions that have lost something
    /// @param guard puts the topic on retention hold; empty when retention leaves the records alone
    /// @param someExpire whether retention removes the oldest of them soon, as it would have anyway
    public record Topic(
            TopicPlan present,
            List<Front> fronts,
            Optional<RetentionGuard> guard,
            boolean someExpire) {}

    /// @param ids topics of the newest tick
    /// @throws RecoveryException the bucket does not have the records, or a transaction is open
    public static PutBackPlan of(ObjectStore store, Moment.Exact tick, Set<Uuid> ids, long nowMs)
            throws ObjectStoreException, RecoveryException {
        BucketSnapshot now = present(store, ids);
        Map<PartitionId, Long> starts = new HashMap<>();
        for (PartitionPlan plan : PastTopics.partitions(now, ids).values()) {
            if (plan.firstOpenOffset() < plan.logStart()) {
                throw new RecoveryException(
                        new Failure(
                                "a transaction is open whose first records were deleted",
                                "topic="
                                        + plan.topicName()
                                        + ", partition="
                                        + plan.id().partition(),
                                "run it again when that has ended, see `varve transaction find-hanging`"));
            }
            starts.put(plan.id(), plan.logStart());
        }
        TopicHistory history = TopicHistory.since(store, tick, starts);
        List<Topic> topics = new ArrayList<>();
        for (TopicPlan topic : now.topics()) {
            if (ids.contains(topic.id())) {
                List<Front> fronts =
                        ParallelReads.map(
                                        ParallelReads.ALL_CONNECTIONS,
                                        topic.partitions(),
                                        plan -> Front.of(store, plan, history.of(plan.id()), nowMs))
                                .stream()
                                .filter(front -> front.offsets() + front.missing() > 0)
                                .toList();
                RetentionLimits limits = limits(ClusterSettings.of(now.metadata()), topic);
                RetentionLimits before =
                        history.atStart(topic.id())
                                .map(then -> limits(then.settings(), then.topic()))
                                .orElse(limits);
                topics.add(judged(topic, fronts, limits, before, nowMs));
            }
        }
        return new PutBackPlan(topics);
    }

    /// Sizes cost a request for each partition, and only `retention.bytes` needs them.
    private static BucketSnapshot present(ObjectStore store, Set<Uuid> ids)
            throws ObjectStoreException, RecoveryException {
        BucketSnapshot outline = BucketSnapshot.outline(store, Moment.NEWEST_TICK);
        ClusterSettings settings = ClusterSettings.of(outline.metadata());
        boolean bySize =
                outline.topics().stream()
                        .anyMatch(topic ->
                                ids.contains(topic.id())
                                        && limits(settings, topic).bytes() != RetentionLimits.NONE);
        return bySize ? BucketSnapshot.forTopics(store, Moment.NEWEST_TICK) : outline;
    }

    private static RetentionLimits limits(ClusterSettings settings, TopicPlan topic) {
        return RetentionLimits.of(settings.topicConfigs(topic.configs(), Map.of()));
    }

    /// Retention must not take the undo back unasked. It may catch up with some ordinary expiry.
    private static Topic judged(
            TopicPlan topic,
            List<Front> fronts,
            RetentionLimits limits,
            RetentionLimits before,
            long nowMs) {
        // A segment without timestamps counts from its writing, which was before now.
        LongSummaryStatistics ages =
                fronts.stream()
                        .flatMap(front -> front.rows().entries().stream())
                        .mapToLong(row ->
                                row.maxTimestampMs() < 0
                                        ? RetentionGuard.TOLERATED.toMillis()
                                        : Math.max(1, nowMs - row.maxTimestampMs()))
                        .summaryStatistics();
        if (ages.getCount() == 0) {
            return new Topic(topic, fronts, Optional.empty(), false);
        }
        Map<PartitionId, Long> sizes = new HashMap<>();
        topic.partitions()
                .forEach(
                        plan -> sizes.put(plan.id(), plan.archivedBytes() + plan.journaledBytes()));
        long bytes =
                fronts.stream()
                        .mapToLong(front ->
                                front.rows().bytes()
                                        + sizes.getOrDefault(front.borrower().id(), 0L))
                        .max()
                        .orElse(0);
        boolean expires = ages.getMax() > limits.ms();
        boolean byTime =
                expires
                        && (limits.ms() < before.ms()
                                || ages.getMin() > limits.ms()
                                || ages.getMax() - limits.ms()
                                        > RetentionGuard.TOLERATED.toMillis());
        boolean bySize = bytes > limits.bytes();
        if (!byTime && !bySize) {
            return new Topic(topic, fronts, Optional.empty(), expires);
        }
        var enough =
                new RetentionLimits(
                        byTime ? enough(ages.getMax(), limits.ms(), before.ms()) : limits.ms(),
                        bySize ? enough(bytes, limits.bytes(), before.bytes()) : limits.bytes(),
                        limits.compactionLagMs(),
                        limits.tombstoneMs());
        var guard =
                new RetentionGuard(
                        nowMs - ages.getMax(), enough, topic.configs(), OptionalLong.of(nowMs));
        return new Topic(topic, fronts, Optional.of(guard), false);
    }

    /// The limit that ends the hold: one that keeps all, or the earlier one.
    private static long enough(long needed, long now, long before) {
        return before > now ? Math.min(needed, before) : needed;
    }
}
