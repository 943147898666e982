// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.restore;

import io.varve.broker.http.HttpUser;
import io.varve.recovery.topic.TopicRequest;
import io.varve.recovery.topic.TopicRestorePlan;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.resource.ResourceType;

/// The rights that a restore of topics takes beyond the right to alter the cluster. A restore makes
/// records readable under another name, and may delete a topic. Immutable.
record RestoreRights(HttpUser user) {
    private static final Pattern WITH_ID = Pattern.compile("(.+)\\.[\\w-]{22}");

    /// Before the bucket is read, so that no answer tells of a topic that the user may not read.
    void require(TopicRequest request) {
        for (String name : request.choice().names()) {
            if (TopicRequest.Choice.isPattern(name)) {
                throw new IllegalArgumentException(
                        "not the name of a topic: "
                                + name
                                + "; name each topic, or use `varve recover run` for a pattern");
            }
            Matcher full = WITH_ID.matcher(name);
            user.require(
                    AclOperation.READ,
                    ResourceType.TOPIC,
                    full.matches() && !user.may(AclOperation.READ, ResourceType.TOPIC, name)
                            ? full.group(1)
                            : name);
        }
    }

    void require(TopicRestorePlan plan) {
        for (TopicRestorePlan.Item item : plan.items()) {
            user.require(AclOperation.READ, ResourceType.TOPIC, item.source().topic().name());
            if (!user.mayOnCluster(AclOperation.CREATE)) {
                user.require(AclOperation.CREATE, ResourceType.TOPIC, item.name());
            }
            if (item.replaces().isPresent()) {
                user.require(AclOperation.DELETE, ResourceType.TOPIC, item.name());
            }
            // Their commits would fail only after the topics are open.
            if (!item.readers().all().isEmpty()) {
                user.require(AclOperation.READ, ResourceType.TOPIC, item.name());
            }
            item.readers().all().forEach(this::requireCommit);
        }
    }

    private void requireCommit(String group) {
        if (!user.may(AclOperation.DESCRIBE, ResourceType.GROUP, group)) {
            throw new AuthorizationException(
                    user.principal()
                            + " has no right to this: it sets the offsets of other groups, and takes Read on each. A restore under a new name and without groups does not");
        }
        user.require(AclOperation.READ, ResourceType.GROUP, group);
    }

    /// Whether the user may see all that a restore did.
    boolean maySee(TopicRestoreView.Outcome outcome) {
        return outcome.topics().stream()
                        .flatMap(topic -> Stream.of(topic.topic(), topic.fromTopic()))
                        .allMatch(name -> user.may(AclOperation.DESCRIBE, ResourceType.TOPIC, name))
                && outcome.groups().keySet().stream()
                        .allMatch(group ->
                                user.may(AclOperation.DESCRIBE, ResourceType.GROUP, group));
    }
}
