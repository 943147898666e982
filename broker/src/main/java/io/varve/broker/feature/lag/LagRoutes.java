// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.lag;

import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.HttpQuery;
import io.varve.broker.http.HttpUser;
import io.varve.broker.http.Route;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/// The lag of the groups that this broker coordinates. A user sees a group's lag in a topic with
/// Describe on both. Thread-safe.
///
/// @param notReady why the broker does not serve yet
public record LagRoutes(LagSampler sampler, Supplier<Optional<String>> notReady) {
    public static final String GROUPS = "/api/v1/broker/groups";
    public static final String TOPICS = GROUPS + "/topics";
    public static final String DETAIL = GROUPS + "/detail";

    private static final String FRESH =
            "fresh: true to wait for a new sample, and up to 2 s for the bucket";

    public List<Route> routes() {
        return List.of(
                route(GROUPS, this::groups)
                        .describe(
                                "The groups that this broker coordinates, with their lag",
                                VisibleGroups.BrokerGroups.class,
                                "search: a part of the name",
                                "state: only groups in this state",
                                "topic: only groups with offsets in this topic, and their lag in it",
                                "sort: name, members, records, time or retention",
                                "reverse: true for the opposite order",
                                "limit: how many groups at most",
                                FRESH),
                route(TOPICS, this::topics)
                        .describe(
                                "The lag of this broker's groups, by topic",
                                VisibleGroups.BrokerTopicLags.class,
                                "topics: only these, with commas between them",
                                FRESH),
                route(DETAIL, this::detail)
                        .describe(
                                "A group that this broker coordinates: lag by partition, and its history",
                                GroupDetail.class,
                                "group: its name",
                                "sort: of its partitions: name, records, time or retention",
                                "limit: how many partitions at most",
                                FRESH));
    }

    private Route route(String path, Route.Endpoint endpoint) {
        return Route.get(
                        path,
                        query ->
                                notReady.get().isPresent()
                                        ? HttpAnswer.error(503, "broker is starting", "try again")
                                        : endpoint.answer(query))
                .with(Route.Access.USER);
    }

    private HttpAnswer groups(HttpQuery query) {
        Map<String, String> given = query.parameters();

        var wanted =
                new GroupQuery(
                        given.getOrDefault("search", ""),
                        given.getOrDefault("state", ""),
                        given.getOrDefault("topic", ""),
                        order(query),
                        query.flag("reverse"),
                        limit(query));
        return HttpAnswer.json(200, visible(query).list(wanted));
    }

    private static GroupOrder order(HttpQuery query) {
        return GroupOrder.parse(query.parameters().getOrDefault("sort", "name"));
    }

    private static int limit(HttpQuery query) {
        String limit =
                query.parameters().getOrDefault("limit", Integer.toString(Integer.MAX_VALUE));
        if (!limit.matches("\\d{1,10}")) {
            throw new IllegalArgumentException("not a valid number: limit=" + limit);
        }
        return Math.clamp(Long.parseLong(limit), 0, Integer.MAX_VALUE);
    }

    private HttpAnswer topics(HttpQuery query) {
        String named = query.parameters().get("topics");
        Predicate<String> wanted =
                named == null ? _ -> true : Set.copyOf(List.of(named.split(",", -1)))::contains;
        return HttpAnswer.json(200, visible(query).byTopic(wanted));
    }

    private HttpAnswer detail(HttpQuery query) {
        String group = query.parameters().getOrDefault("group", "");
        query.user().require(AclOperation.DESCRIBE, ResourceType.GROUP, group);
        return sampler.detail(group, topicsOf(query.user()), query.flag("fresh"))
                .map(detail -> HttpAnswer.json(200, detail.first(order(query), limit(query))))
                .orElseGet(() ->
                        HttpAnswer.error(
                                404,
                                "this broker coordinates no such group: " + group,
                                "ask the other brokers"));
    }

    private VisibleGroups visible(HttpQuery query) {
        return sampler.visible(
                group -> query.user().may(AclOperation.DESCRIBE, ResourceType.GROUP, group),
                topicsOf(query.user()),
                query.flag("fresh"));
    }

    private static Predicate<String> topicsOf(HttpUser user) {
        Map<String, Boolean> asked = new HashMap<>();
        return topic ->
                asked.computeIfAbsent(
                        topic, _ -> user.may(AclOperation.DESCRIBE, ResourceType.TOPIC, topic));
    }
}
