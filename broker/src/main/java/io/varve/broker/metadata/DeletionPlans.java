// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.metadata;

import io.varve.manifest.metadata.HiddenStretch;
import io.varve.manifest.metadata.LinkedTopic;
import io.varve.manifest.metadata.MountRow;
import io.varve.manifest.metadata.PartitionMove;
import io.varve.manifest.metadata.PutBackRow;
import io.varve.manifest.metadata.RestoredRow;
import io.varve.manifest.metadata.RetentionGuard;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.metadata.RemoveTopicRecord;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// Works out what deleting topics comes to, against one image. Stateless.
final class DeletionPlans {
    private DeletionPlans() {}

    static Plan<List<TopicResult>> delete(MetadataImage image, List<TopicToDelete> topics) {
        List<ApiMessageAndVersion> records = new ArrayList<>();
        List<TopicResult> results = new ArrayList<>();
        Set<Uuid> deleted = new HashSet<>();
        Set<Uuid> moving = new HashSet<>();
        PartitionMove.of(image.configs()).values().stream()
                .filter(move -> move.begun() && !move.ofWholeShard())
                .forEach(move -> moving.add(move.id().topicId()));
        for (TopicToDelete named : topics) {
            TopicImage topic =
                    switch (named) {
                        case TopicToDelete.ByName byName -> image.topics().getTopic(byName.name());
                        case TopicToDelete.ById byId -> image.topics().getTopic(byId.id());
                    };
            if (topic == null) {
                results.add(unknown(named));
            } else if (moving.contains(topic.id())) {
                results.add(
                        TopicResult.failed(
                                topic.name(),
                                topic.id(),
                                Errors.REASSIGNMENT_IN_PROGRESS,
                                "a partition is changing its shard just now, try again in some seconds: topic="
                                        + topic.name()));
            } else if (Topic.isInternal(topic.name())) {
                results.add(
                        TopicResult.failed(
                                topic.name(),
                                topic.id(),
                                Errors.INVALID_REQUEST,
                                "internal topic cannot be deleted: name=" + topic.name()));
            } else if (!deleted.add(topic.id())) {
                results.add(
                        TopicResult.failed(
                                topic.name(),
                                topic.id(),
                                Errors.INVALID_REQUEST,
                                "Duplicate topic name."));
            } else {
                records.add(Records.of(new RemoveTopicRecord().setTopicId(topic.id())));
                records.addAll(RestoredRow.forgotten(image.configs(), topic.id()));
                records.addAll(LinkedTopic.forgotten(image.configs(), topic.id()));
                records.addAll(MountRow.forgotten(image.configs(), topic.id()));
                records.addAll(PutBackRow.forgotten(image.configs(), topic.id()));
                if (MountRow.isMounted(image.configs(), topic.id())) {
                    records.addAll(
                            HiddenStretch.forgotten(HiddenStretch.of(image.configs(), topic.id())));
                }
                records.addAll(RetentionGuard.forgotten(image.configs(), topic.id()));
                results.add(TopicResult.done(topic.name(), topic.id()));
            }
        }
        return new Plan<>(records, results);
    }

    /// The answer for a deletion that goes on after its time limit.
    static TopicResult unfinished(TopicResult result) {
        return result.ok()
                ? result.withError(
                        new ApiError(
                                Errors.REQUEST_TIMED_OUT,
                                "topic was deleted, but its partitions are not closed yet: topic="
                                        + result.name()))
                : result;
    }

    private static TopicResult unknown(TopicToDelete named) {
        return switch (named) {
            case TopicToDelete.ByName byName ->
                    TopicResult.failed(
                            byName.name(),
                            Uuid.ZERO_UUID,
                            Errors.UNKNOWN_TOPIC_OR_PARTITION,
                            "This server does not host this topic-partition.");
            case TopicToDelete.ById byId ->
                    TopicResult.failed(
                            "",
                            byId.id(),
                            Errors.UNKNOWN_TOPIC_ID,
                            "This server does not host this topic ID.");
        };
    }
}
