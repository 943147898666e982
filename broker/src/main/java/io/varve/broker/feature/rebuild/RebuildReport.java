// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.rebuild;

import io.varve.broker.feature.rebuild.RebuildView.EndedTransaction;
import io.varve.broker.feature.rebuild.RebuildView.LoweredOffset;
import io.varve.broker.feature.rebuild.RebuildView.PartitionEnd;
import io.varve.broker.feature.rebuild.RebuildView.Rebuild;
import io.varve.broker.feature.rebuild.RebuildView.State;
import io.varve.broker.feature.rebuild.SurvivingReplicas.Survivor;
import io.varve.manifest.ShardId;
import io.varve.manifest.generation.Cut;
import io.varve.manifest.metadata.Tick;
import io.varve.recovery.Finding;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.restore.LostShard;
import io.varve.recovery.restore.LostShard.OpenTransaction;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.image.MetadataImage;

/// Puts together for people what the rebuild of a shard keeps and loses. Immutable.
///
/// @param elsewhere transactions that it ends in other shards
record RebuildReport(
        ShardId shard, LostShard lost, List<Survivor> survivors, List<OpenTransaction> elsewhere) {
    private static final Map<String, String> COORDINATORS =
            Map.of(
                    Topic.GROUP_METADATA_TOPIC_NAME,
                    "the shard has group offsets: groups whose last commits are lost read those records again",
                    Topic.SHARE_GROUP_STATE_TOPIC_NAME,
                    "the shard has states of share groups: records whose acknowledgements are lost are delivered again",
                    Topic.TRANSACTION_STATE_TOPIC_NAME,
                    "the shard coordinates transactions: their producers are fenced, and must be started again");

    Rebuild in(State state, MetadataImage image, List<Integer> replicas) {
        List<PartitionEnd> partitions = new ArrayList<>();
        List<LoweredOffset> lowered = new ArrayList<>();
        List<Cut.LoweredOffset> beyond = lost.lowered();
        for (PartitionPlan plan : lost.partitions()) {
            if (plan.origin() == PartitionPlan.Origin.DELETED) {
                continue;
            }
            long seen =
                    survivors.stream()
                            .mapToLong(each -> each.endOf(plan.id()))
                            .reduce(plan.endOffset(), Math::max);
            long end = lost.isClosed() ? plan.endOffset() : seen;
            for (Cut.LoweredOffset group : beyond) {
                if (group.topicName().equals(plan.topicName())
                        && group.partition() == plan.id().partition()
                        && group.from() > end) {
                    lowered.add(
                            new LoweredOffset(
                                    group.group(),
                                    group.topicName(),
                                    group.partition(),
                                    group.from(),
                                    end));
                    seen = Math.max(seen, group.from());
                }
            }
            partitions.add(
                    new PartitionEnd(plan.topicName(), plan.id().partition(), end, seen - end));
        }
        partitions.sort(
                Comparator.comparing(PartitionEnd::topic)
                        .thenComparingInt(PartitionEnd::partition));
        return new Rebuild(
                shard.shard(),
                state,
                replicas,
                survivors.stream()
                        .filter(each -> each.voters().contains(each.peer()))
                        .map(Survivor::nodeId)
                        .toList(),
                completeUntil(image).map(Instant::toString).orElse(null),
                partitions,
                lowered,
                transactions(),
                warnings(partitions));
    }

    private Optional<Instant> completeUntil(MetadataImage image) {
        Optional<Instant> tick =
                Tick.of(image.configs())
                        .filter(newest -> newest.endOf(shard).isPresent())
                        .map(newest -> Instant.ofEpochMilli(newest.timeMs()));
        return Stream.concat(tick.stream(), lost.completeUntil().stream())
                .max(Comparator.naturalOrder());
    }

    private List<EndedTransaction> transactions() {
        return Stream.concat(lost.openHere().stream(), elsewhere.stream())
                .map(open ->
                        new EndedTransaction(
                                open.topicName(),
                                open.partition().partition(),
                                open.producerId(),
                                open.firstOffset(),
                                open.commits()))
                .toList();
    }

    private List<String> warnings(List<PartitionEnd> partitions) {
        return Stream.concat(
                        partitions.stream()
                                .flatMap(each -> Stream.ofNullable(COORDINATORS.get(each.topic())))
                                .distinct(),
                        lost.torn().stream().map(Finding::message))
                .toList();
    }
}
