// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.recovery;

import io.varve.broker.http.FreeText;
import io.varve.broker.http.HttpUser;
import io.varve.recovery.history.Event;
import io.varve.recovery.history.Part;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// Leaves out of what was read from the bucket the topics and groups that a user may not describe.
/// Immutable.
public record Sight(HttpUser user) {
    public TimelineView of(TimelineView all) {
        return new TimelineView(
                all.bucket(),
                all.window(),
                all.topicWindows().stream().filter(each -> seesTopic(each.topic())).toList(),
                all.generations(),
                all.points(),
                of(all.deletedTopics()),
                all.events().stream()
                        .filter(event -> seesTopic(event.topic()) && seesGroup(event.group()))
                        .map(this::of)
                        .toList(),
                all.moreEvents(),
                texts(all.notes()));
    }

    public List<TimelineView.DeletedTopic> of(List<TimelineView.DeletedTopic> all) {
        return all.stream().filter(each -> seesTopic(each.topic())).toList();
    }

    public PastState of(PastState all) {
        return new PastState(
                all.cut(),
                all.topics().stream().filter(topic -> seesTopic(topic.name())).toList(),
                all.groups().stream().filter(this::seesGroup).toList(),
                texts(all.problems()));
    }

    private TimelineView.Row of(TimelineView.Row event) {
        Event.Setting setting = event.setting();
        if (setting != null && !seesSettings(event)) {
            return without(event, setting.name() + "; its values take DescribeConfigs");
        }
        // Of a reset in several topics, the text names the first.
        if (event.topic() == null
                && event.kind().equals(Event.Kind.GROUP_RESET.label())
                && !FreeText.seenBy(user, event.what()).equals(event.what())) {
            return without(event, "offsets in several topics");
        }
        return event;
    }

    private boolean seesSettings(TimelineView.Row event) {
        if (event.topic() != null) {
            return user.may(AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, event.topic());
        }
        return event.group() == null
                ? user.mayOnCluster(AclOperation.DESCRIBE_CONFIGS)
                : user.may(AclOperation.DESCRIBE_CONFIGS, ResourceType.GROUP, event.group());
    }

    private static TimelineView.Row without(TimelineView.Row event, String what) {
        return new TimelineView.Row(
                event.id(),
                event.time(),
                event.kind(),
                event.topic(),
                event.group(),
                null,
                event.stretch(),
                what,
                event.count(),
                event.lastTime(),
                event.offsets(),
                event.at(),
                event.cut(),
                List.of(new Part.Words(what)));
    }

    private List<String> texts(List<String> texts) {
        return texts.stream()
                .map(text -> {
                    String seen = FreeText.seenBy(user, text);
                    return seen.equals(text) ? text : "something is missing or damaged; " + seen;
                })
                .distinct()
                .toList();
    }

    private boolean seesTopic(@Nullable String topic) {
        return topic == null || user.may(AclOperation.DESCRIBE, ResourceType.TOPIC, topic);
    }

    private boolean seesGroup(@Nullable String group) {
        return group == null || user.may(AclOperation.DESCRIBE, ResourceType.GROUP, group);
    }
}
