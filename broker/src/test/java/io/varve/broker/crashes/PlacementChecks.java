// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import io.varve.manifest.PartitionId;
import io.varve.manifest.checkpoint.ShardCheckpoint;
import io.varve.manifest.metadata.MetadataFold;
import io.varve.manifest.metadata.ShardDirectories;
import io.varve.manifest.state.PartitionState;
import io.varve.recovery.content.TopicPlan;
import io.varve.recovery.restore.ShardPlan;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/// The restored metadata names the shard that opens each partition. Brokers would else open the
/// partition a second time, empty. Stateless.
final class PlacementChecks {
    private PlacementChecks() {}

    static void check(Restored restored, Verdicts verdicts) {
        Map<PartitionId, Integer> opened = new HashMap<>();
        MetadataImage image = MetadataImage.EMPTY;
        for (ShardPlan plan : restored.plan.shards()) {
            ShardCheckpoint first = plan.first();
            if (first.shard().isMetadata()) {
                image = MetadataFold.from(first.metadata()).image();
            }
            for (PartitionState partition : first.partitions()) {
                if (opened.put(partition.id(), first.shard().shard()) != null) {
                    verdicts.wrong("two shards open a partition", partition.id());
                }
            }
        }
        for (TopicImage topic : image.topics().topicsById().values()) {
            topic.partitions()
                    .forEach((number, registration) -> {
                        int named =
                                ShardDirectories.shardOf(registration.directories[0]).orElseThrow();
                        Integer actual = opened.get(new PartitionId(topic.id(), number));
                        if (!Objects.equals(actual, named)) {
                            verdicts.wrong(
                                    "the metadata names another shard than the one that has the partition",
                                    "%s-%s: named=%s, actual=%s"
                                            .formatted(topic.name(), number, named, actual));
                        }
                    });
        }
        for (TopicPlan topic : restored.plan.topics()) {
            TopicImage named = image.topics().getTopic(topic.id());
            if (named == null || named.partitions().size() != topic.partitions().size()) {
                verdicts.wrong("the metadata lacks a restored partition", topic.name());
            }
        }
    }
}
