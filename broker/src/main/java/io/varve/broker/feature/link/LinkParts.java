// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.metadata.Controller;
import io.varve.broker.metadata.LinkChanges;
import io.varve.manifest.PartitionId;
import io.varve.recovery.point.PointMaker;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;

/// What the controller's work for links needs of its broker. Thread-safe.
public record LinkParts(
        Controller controller,
        ClusterMetadata metadata,
        LinkKeys keys,
        ProgressCalls progress,
        LinkGroupCalls groups,
        PointMaker.TickSource ticks,
        LongSupplier nanos,
        boolean enforcesAcls) {
    LinkChanges links() {
        return new LinkChanges(controller);
    }

    /// Of all partitions of these topics, by topic and then in their order. Blocks.
    Map<Uuid, List<PartitionProgress>> progressOf(Collection<Uuid> topics, boolean fresh) {
        List<PartitionId> partitions =
                topics.stream()
                        .flatMap(id -> metadata.topic(id).stream())
                        .flatMap(topic ->
                                IntStream.range(0, topic.partitions().size())
                                        .mapToObj(partition ->
                                                new PartitionId(topic.id(), partition)))
                        .toList();
        return progress.of(partitions, fresh).stream()
                .collect(Collectors.groupingBy(each -> Uuid.fromString(each.topicId())));
    }
}
