// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.lag;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A sample as one user may see it. Owner: one request.
public final class VisibleGroups {
    private final LagSample sample;
    private final List<SampledGroup> groups;
    private final Predicate<String> topicVisible;

    VisibleGroups(
            LagSample sample, Predicate<String> groupVisible, Predicate<String> topicVisible) {
        this.sample = sample;
        this.groups =
                sample.groups().stream().filter(group -> groupVisible.test(group.name())).toList();
        this.topicVisible = topicVisible;
    }

    /// The groups that an answer speaks for.
    ///
    /// @param partitions of `__consumer_offsets`
    /// @param of how many that topic has; 0 until it exists
    public record Coverage(List<Integer> partitions, int of, String sampledAt) {}

    /// Counts of the groups that match.
    ///
    /// @param active with members
    /// @param behind with a lag
    /// @param overtaken records were deleted before the group read them
    /// @param unknown its lag in records is not known
    public record Counts(int groups, int active, int behind, int overtaken, int unknown) {
        public static final Counts NONE = new Counts(0, 0, 0, 0, 0);

        public Counts plus(Counts other) {
            return new Counts(
                    groups + other.groups,
                    active + other.active,
                    behind + other.behind,
                    overtaken + other.overtaken,
                    unknown + other.unknown);
        }

        static Counts of(GroupRow row) {
            Lag lag = row.lag();
            return new Counts(
                    1,
                    row.members() != null && row.members() > 0 ? 1 : 0,
                    lag.records() != null && lag.records() > 0 ? 1 : 0,
                    lag.missedRecords() > 0 ? 1 : 0,
                    lag.records() == null && !lag.equals(Lag.NO_OFFSETS) ? 1 : 0);
        }
    }

    /// The first groups of a query.
    public record BrokerGroups(Coverage coverage, Counts counts, List<GroupRow> groups) {}

    /// The groups that have offsets in a topic. A value is null when it is not known for one of
    /// them.
    ///
    /// @param records the largest lag of one group
    /// @param timeMs the same in time
    public record TopicLag(
            String topic, int groups, @Nullable Long records, @Nullable Long timeMs) {
        public TopicLag plus(TopicLag other) {
            return new TopicLag(
                    topic,
                    groups + other.groups,
                    larger(records, other.records),
                    larger(timeMs, other.timeMs));
        }

        private static @Nullable Long larger(@Nullable Long one, @Nullable Long other) {
            return one == null || other == null ? null : Math.max(one, other);
        }
    }

    /// Every topic in which a group has offsets.
    public record BrokerTopicLags(Coverage coverage, List<TopicLag> topics) {}

    public BrokerGroups list(GroupQuery query) {
        String search = query.search().toLowerCase(Locale.ROOT);
        Predicate<String> counted =
                query.topic().isEmpty()
                        ? topicVisible
                        : topic -> topic.equals(query.topic()) && topicVisible.test(topic);
        List<GroupRow> rows =
                groups.stream()
                        .filter(group ->
                                search.isEmpty()
                                        || group.name().toLowerCase(Locale.ROOT).contains(search))
                        .map(group -> group.row(counted))
                        .filter(row ->
                                query.state().isEmpty()
                                        || row.state().equalsIgnoreCase(query.state()))
                        .filter(row -> query.topic().isEmpty() || row.topicCount() > 0)
                        .sorted(query.order().comparator(query.reversed()))
                        .toList();
        return new BrokerGroups(
                coverage(),
                rows.stream().map(Counts::of).reduce(Counts.NONE, Counts::plus),
                rows.subList(0, Math.min(rows.size(), query.limit())));
    }

    /// @param wanted the topics to tell of
    public BrokerTopicLags byTopic(Predicate<String> wanted) {
        Map<String, TopicLag> topics = new HashMap<>();
        for (SampledGroup group : groups) {
            for (SampledGroup.InTopic each : group.knownTopics()) {
                if (wanted.test(each.topic()) && topicVisible.test(each.topic())) {
                    topics.merge(
                            each.topic(),
                            new TopicLag(
                                    each.topic(), 1, each.lag().records(), each.lag().timeMs()),
                            TopicLag::plus);
                }
            }
        }
        return new BrokerTopicLags(coverage(), List.copyOf(topics.values()));
    }

    /// A group whose offsets could not be read may be missing from any topic.
    private Coverage coverage() {
        Set<Integer> covered =
                new TreeSet<>(sample.loaded() ? sample.led().epochs().keySet() : Set.of());
        groups.stream()
                .filter(group -> group.topics() == null)
                .forEach(group -> covered.remove(group.partition()));
        return new Coverage(
                List.copyOf(covered),
                sample.led().of(),
                Instant.ofEpochMilli(sample.timeMs()).toString());
    }
}
