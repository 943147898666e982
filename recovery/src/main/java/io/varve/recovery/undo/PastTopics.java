// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.undo;

import io.varve.manifest.PartitionId;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.snapshot.BucketSnapshot;
import io.varve.recovery.snapshot.Moment;
import io.varve.recovery.topic.TopicPlanner;
import io.varve.recovery.topic.TopicRequest;
import io.varve.recovery.topic.TopicSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/// Some living topics as an earlier snapshot has them. Stateless.
final class PastTopics {
    private PastTopics() {}

    /// By id; a topic that did not exist then is not among them.
    ///
    /// @throws RecoveryException something of one is lost or damaged
    static Map<Uuid, TopicSource> in(BucketSnapshot snapshot, Set<Uuid> ids)
            throws ObjectStoreException, RecoveryException {
        List<String> names =
                snapshot.topics().stream()
                        .filter(topic -> ids.contains(topic.id()))
                        .map(topic -> topic.name() + "." + topic.id())
                        .toList();
        Map<Uuid, TopicSource> sources = new HashMap<>();
        if (!names.isEmpty()) {
            TopicRequest request =
                    TopicRequest.of(
                            new TopicRequest.Choice(names, false),
                            Moment.NEWEST_TICK,
                            TopicRequest.Naming.OWN,
                            false,
                            0);
            for (TopicSource source : TopicPlanner.plan(snapshot, request)) {
                source.requireWhole();
                sources.put(source.topic().id(), source);
            }
        }
        return sources;
    }

    /// The partitions of these topics.
    static Map<PartitionId, PartitionPlan> partitions(BucketSnapshot snapshot, Set<Uuid> ids) {
        return snapshot.topics().stream()
                .filter(topic -> ids.contains(topic.id()))
                .flatMap(topic -> topic.partitions().stream())
                .collect(Collectors.toMap(PartitionPlan::id, plan -> plan));
    }
}
