// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.groups;

import io.varve.admin.BrokerAnswers;
import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.broker.feature.lag.GroupDetail;
import io.varve.broker.feature.lag.GroupOrder;
import io.varve.broker.feature.lag.GroupQuery;
import io.varve.broker.feature.lag.GroupRow;
import io.varve.broker.feature.lag.LagRoutes;
import io.varve.broker.feature.lag.VisibleGroups;
import io.varve.broker.feature.lag.VisibleGroups.Counts;
import io.varve.broker.feature.lag.VisibleGroups.Coverage;
import io.varve.broker.feature.lag.VisibleGroups.TopicLag;
import io.varve.broker.http.Forms;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The lag of groups, added up from the samples of their coordinators. The user sees a group's lag
/// in a topic with Describe on both. Owner: one command or one request.
///
/// With thousands of groups, a sample is up to a minute old, unless `fresh` is set.
public record GroupLags(Cluster cluster, boolean fresh) {
    /// So many names fit into an address.
    private static final int NAMES_CHARS_MAX = 3_000;

    public GroupLags(Cluster cluster) {
        this(cluster, false);
    }

    /// Groups in the order of a query.
    ///
    /// @param counts of all that match
    /// @param sampledAt the oldest sample's time; null when no broker answered
    /// @param gaps why groups may be missing, a sentence each; empty when all are there
    public record Groups(
            List<GroupRow> groups, Counts counts, @Nullable String sampledAt, List<String> gaps) {}

    /// Lag by topic.
    ///
    /// @param topics by name; a topic in which no group has offsets is not in it
    /// @param gaps as in [Groups]. Unless it is empty, every lag is unknown
    public record Topics(Map<String, TopicLag> topics, List<String> gaps) {}

    public Groups list(GroupQuery query) throws CommandFailure {
        List<String> gaps = new ArrayList<>();
        List<VisibleGroups.BrokerGroups> answers =
                ask(
                        LagRoutes.GROUPS
                                + "?fresh="
                                + fresh
                                + "&search="
                                + Forms.encode(query.search())
                                + "&state="
                                + Forms.encode(query.state())
                                + "&topic="
                                + Forms.encode(query.topic())
                                + "&sort="
                                + query.order().label()
                                + "&reverse="
                                + query.reversed()
                                + "&limit="
                                + query.limit(),
                        VisibleGroups.BrokerGroups.class,
                        VisibleGroups.BrokerGroups::coverage,
                        gaps);
        Set<String> seen = new HashSet<>();
        return new Groups(
                answers.stream()
                        .flatMap(answer -> answer.groups().stream())
                        .filter(row -> seen.add(row.group()))
                        .sorted(query.order().comparator(query.reversed()))
                        .limit(query.limit())
                        .toList(),
                answers.stream()
                        .map(VisibleGroups.BrokerGroups::counts)
                        .reduce(Counts.NONE, Counts::plus),
                answers.stream()
                        .map(answer -> Instant.parse(answer.coverage().sampledAt()))
                        .min(Comparator.naturalOrder())
                        .map(Instant::toString)
                        .orElse(null),
                gaps);
    }

    /// The groups with offsets in a topic and their lag in it, the largest first.
    public Groups ofTopic(String topic, int limit) throws CommandFailure {
        return list(new GroupQuery("", "", topic, GroupOrder.RECORDS, false, limit));
    }

    /// Of all topics.
    public Topics byTopic() throws CommandFailure {
        return byTopic("");
    }

    /// Of these topics at least; much cheaper than all of 10,000.
    public Topics byTopic(Collection<String> topics) throws CommandFailure {
        String names = Forms.encode(String.join(",", topics));
        return byTopic(names.length() > NAMES_CHARS_MAX ? "" : "&topics=" + names);
    }

    private Topics byTopic(String filter) throws CommandFailure {
        List<String> gaps = new ArrayList<>();
        Map<String, TopicLag> topics = new HashMap<>();
        for (var answer :
                ask(
                        LagRoutes.TOPICS + "?fresh=" + fresh + filter,
                        VisibleGroups.BrokerTopicLags.class,
                        VisibleGroups.BrokerTopicLags::coverage,
                        gaps)) {
            answer.topics().forEach(topic -> topics.merge(topic.topic(), topic, TopicLag::plus));
        }
        if (!gaps.isEmpty()) {
            topics.replaceAll((name, topic) -> new TopicLag(name, topic.groups(), null, null));
        }
        return new Topics(topics, gaps);
    }

    /// One group as it is now; empty when no broker that answers has it, or the user may not
    /// describe it.
    ///
    /// @param order of its partitions
    /// @param limit how many of them
    public Optional<GroupDetail> detail(String group, GroupOrder order, int limit)
            throws CommandFailure {
        String path =
                LagRoutes.DETAIL
                        + "?fresh="
                        + fresh
                        + "&group="
                        + Forms.encode(group)
                        + "&sort="
                        + order.label()
                        + "&limit="
                        + limit;
        return BrokerAnswers.of(cluster, (broker, _) -> broker.find(path, GroupDetail.class))
                .answers()
                .stream()
                .flatMap(Optional::stream)
                .findFirst();
    }

    /// Asks all brokers at once. A silent broker is no gap if the others cover all groups.
    private <T> List<T> ask(
            String path, Class<T> type, Function<T, Coverage> coverage, List<String> gaps)
            throws CommandFailure {
        BrokerAnswers<Optional<T>> asked =
                BrokerAnswers.of(cluster, (broker, _) -> broker.find(path, type));
        List<T> answers = asked.answers().stream().flatMap(Optional::stream).toList();
        List<String> failures = new ArrayList<>(asked.unknown());
        if (answers.size() < asked.answers().size()) {
            failures.add("a broker of an older version does not measure lag");
        }
        long covered =
                answers.stream()
                        .flatMap(answer -> coverage.apply(answer).partitions().stream())
                        .distinct()
                        .count();
        if (answers.isEmpty()
                || answers.stream().anyMatch(answer -> coverage.apply(answer).of() > covered)) {

            gaps.addAll(
                    failures.isEmpty()
                            ? List.of("a coordinator is moving, or is loading its groups")
                            : failures.stream().distinct().toList());
        }
        return answers;
    }
}
