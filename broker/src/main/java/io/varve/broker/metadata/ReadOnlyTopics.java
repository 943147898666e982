// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.metadata;

import io.varve.manifest.metadata.LinkedTopic;
import io.varve.manifest.metadata.MountRow;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/// Topics whose records come from elsewhere. Clients can neither write to them, nor delete their
/// records, nor give them partitions. Stateless.
public final class ReadOnlyTopics {
    /// No client tries again after it.
    public static final Errors ERROR = Errors.POLICY_VIOLATION;

    private ReadOnlyTopics() {}

    /// Why a topic is read-only and what to do; empty for any other. Cheap for those.
    public static Optional<String> why(MetadataImage image, TopicImage topic) {
        if (LinkedTopic.isLinked(image.configs(), topic.id())) {
            return LinkedTopic.of(image.configs(), topic.id())
                    .map(linked ->
                            "topic is read-only, because a link copies it: topic="
                                    + topic.name()
                                    + ", link="
                                    + linked.link()
                                    + "; use the link's source, or run `varve link promote "
                                    + linked.link()
                                    + "`");
        }
        return MountRow.of(image.configs(), topic.id())
                .map(mount ->
                        "topic is read-only, because it is mounted from another cluster's bucket: topic="
                                + topic.name()
                                + "; use the topic "
                                + mount.topic()
                                + " of cluster "
                                + mount.bucket().clusterId());
    }

    /// False for a topic that does not exist.
    public static boolean has(MetadataImage image, String topicName) {
        TopicImage topic = image.topics().getTopic(topicName);
        return topic != null && why(image, topic).isPresent();
    }
}
