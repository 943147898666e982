// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.undo;

import io.varve.broker.http.HttpUser;
import io.varve.broker.metadata.ReadOnlyTopics;
import io.varve.manifest.metadata.HiddenStretch;
import io.varve.manifest.metadata.MountRow;
import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.topic.TopicRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/// Finds the topics that an undo means, and checks the user's rights on them. Stateless.
final class UndoTopics {
    private UndoTopics() {}

    /// By name. A pattern passes over read-only topics and those that the user may not see.
    ///
    /// @throws RecoveryException a topic is not there, or cannot be changed
    static List<TopicImage> of(MetadataImage image, UndoRequest request, HttpUser user)
            throws RecoveryException {
        Map<String, TopicImage> topics = new TreeMap<>();
        for (String name : request.topics()) {
            (TopicRequest.Choice.isPattern(name)
                            ? matching(image, name, user)
                            : List.of(named(image, name, user)))
                    .forEach(topic -> topics.put(topic.name(), topic));
        }
        if (request.kind() == UndoRequest.Kind.TAKE_BACK) {
            List<HiddenStretch> stretches = stretches(image, request);
            if (stretches.stream()
                    .noneMatch(stretch ->
                            topics.containsKey(
                                    image.topics().getTopic(stretch.topicId()).name()))) {
                throw new RecoveryException(
                        "this stretch is not left out any more: topics=" + topics.keySet());
            }
            topics.clear();
            stretches.stream()
                    .map(stretch -> image.topics().getTopic(stretch.topicId()))
                    .forEach(topic -> topics.put(topic.name(), topic));
        }
        for (String name : topics.keySet()) {
            user.require(
                    request.kind() == UndoRequest.Kind.LEAVE_OUT
                            ? AclOperation.DELETE
                            : AclOperation.READ,
                    ResourceType.TOPIC,
                    name);
        }
        return List.copyOf(topics.values());
    }

    /// The stretches that a request takes back. They go together, so that transactions stay whole.
    static List<HiddenStretch> stretches(MetadataImage image, UndoRequest request) {
        return HiddenStretch.all(image.configs()).stream()
                .filter(stretch ->
                        stretch.times().equals(request.stretch())
                                && image.topics().getTopic(stretch.topicId()) != null
                                && !MountRow.isMounted(image.configs(), stretch.topicId()))
                .toList();
    }

    private static List<TopicImage> matching(MetadataImage image, String pattern, HttpUser user)
            throws RecoveryException {
        List<TopicImage> found =
                image.topics().topicsByName().values().stream()
                        .filter(topic ->
                                TopicRequest.Choice.matches(pattern, topic.name())
                                        && ReadOnlyTopics.why(image, topic).isEmpty()
                                        && user.may(
                                                AclOperation.DESCRIBE,
                                                ResourceType.TOPIC,
                                                topic.name()))
                        .toList();
        if (found.isEmpty()) {
            throw new RecoveryException("no topic matches: pattern=" + pattern);
        }
        return found;
    }

    private static TopicImage named(MetadataImage image, String name, HttpUser user)
            throws RecoveryException {
        user.require(AclOperation.DESCRIBE, ResourceType.TOPIC, name);
        TopicImage topic = image.topics().getTopic(name);
        if (topic == null) {
            throw new RecoveryException(
                    new Failure(
                            "no such topic: " + name,
                            "a deleted one comes back by `varve topic undelete`"));
        }
        Optional<String> why =
                Topic.isInternal(name)
                        ? Optional.of("an internal topic cannot be changed: topic=" + name)
                        : ReadOnlyTopics.why(image, topic);
        if (why.isPresent()) {
            throw new RecoveryException(Failure.received(why.get()));
        }
        return topic;
    }
}
