// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.lag;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.jspecify.annotations.Nullable;

/// One group in a [LagSample], with all its topics. Immutable.
///
/// @param partition of `__consumer_offsets`
/// @param topics by name; null when its offsets could not be read
record SampledGroup(
        ListedGroup listed,
        int partition,
        @Nullable Integer members,
        @Nullable List<InTopic> topics) {
    private static final int TOPICS_NAMED = 10;
    private static final Lag UNREAD = new Lag(0, null, null, null, false, 0);

    record InTopic(String topic, Lag lag) {}

    String name() {
        return listed.groupId();
    }

    List<InTopic> knownTopics() {
        return topics == null ? List.of() : topics;
    }

    /// @param visible the topics that count
    GroupRow row(Predicate<String> visible) {
        Lag lag = topics == null ? UNREAD : Lag.NO_OFFSETS;
        List<String> named = new ArrayList<>(1);
        int count = 0;
        for (InTopic each : knownTopics()) {
            if (visible.test(each.topic())) {
                lag = lag.plus(each.lag());
                if (count++ < TOPICS_NAMED) {
                    named.add(each.topic());
                }
            }
        }
        return new GroupRow(
                name(),
                GroupType.parse(listed.groupType()).toString(),
                listed.protocolType(),
                GroupState.parse(listed.groupState()).toString(),
                members,
                named,
                count,
                lag);
    }
}
