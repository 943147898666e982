// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.figures;

import io.varve.broker.api.TopicTraffic;
import io.varve.broker.api.TrafficMeter.Flow;
import io.varve.broker.feature.figures.TopicFiguresView.BrokerTopics;
import io.varve.broker.feature.figures.TopicFiguresView.LedFigures;
import io.varve.broker.feature.figures.TopicFiguresView.LedPartitions;
import io.varve.broker.feature.figures.TopicFiguresView.LedTopic;
import io.varve.broker.feature.figures.TopicFiguresView.PartitionTiers;
import io.varve.broker.feature.figures.TopicFiguresView.RateSample;
import io.varve.broker.feature.figures.TopicFiguresView.UndoTimes;
import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.HttpQuery;
import io.varve.broker.http.Route;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.metadata.TopicPolicies;
import io.varve.broker.service.BrokerContext;
import io.varve.broker.service.Service;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;

/// Rates and sizes by topic, as routes and as metrics. A user gets those of the topics that it may
/// describe. Thread-safe.
public final class TopicFiguresService implements Service {
    private static final int PARTITIONS_MAX = 1_000;

    private final int nodeId;
    private final ClusterMetadata metadata;
    private final TopicTraffic traffic;
    private final TierSizes sizes;
    private final TopicPolicies policies;
    private final long undeleteMs;
    private final InstantSource clock;

    public TopicFiguresService(BrokerContext broker) {
        nodeId = broker.identity().nodeId();
        clock = broker.clock();
        metadata = broker.metadata();
        traffic = broker.traffic();
        policies = broker.policies();
        undeleteMs = broker.config().archive().topicUndeleteMs();
        sizes = new TierSizes(broker.shards().all(), metadata.mounted());
        broker.metrics()
                .getPrometheusRegistry()
                .register(
                        new TopicMetrics(
                                metadata::image,
                                traffic,
                                sizes,
                                broker.config().topics().measuredMax()));
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get(TopicFiguresView.PATH, query -> HttpAnswer.json(200, topics(query)))
                        .with(Route.Access.USER)
                        .describe(
                                "Rates and sizes of the topics that the user may describe, as far as this broker leads them",
                                BrokerTopics.class,
                                "topic: only this one",
                                "rows: all topics (the default), those that are led or used here, or none: all, led or none"),
                Route.get(
                                TopicFiguresView.PATH + "/{name}/partitions",
                                query -> HttpAnswer.json(200, partitions(query)))
                        .with(Route.Access.USER)
                        .describe(
                                "Where the records are of a topic's partitions that this broker leads",
                                LedPartitions.class,
                                "offset: number of the first partition; 0 by default",
                                "limit: how many numbers, at most and by default "
                                        + PARTITIONS_MAX),
                Route.get(TopicFiguresView.PATH + "/{name}/undo", this::undo)
                        .with(Route.Access.USER)
                        .describe(
                                "For how long what is removed from a topic now can be brought back",
                                UndoTimes.class));
    }

    private BrokerTopics topics(HttpQuery query) {
        String rows = query.parameters().getOrDefault("rows", "all");
        if (!List.of("all", "led", "none").contains(rows)) {
            throw new IllegalArgumentException("rows is all, led or none: rows=" + rows);
        }
        String only = query.parameters().get("topic");
        Collection<TopicImage> asked =
                only == null
                        ? metadata.image().topics().topicsById().values()
                        : metadata.topic(only).stream().toList();
        Map<Uuid, TopicImage> visible = new HashMap<>();
        for (TopicImage topic : asked) {
            if (query.user().may(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.name())) {
                visible.put(topic.id(), topic);
            }
        }
        long nowMs = clock.millis();
        Map<Uuid, LedFigures> led = sizes.byTopic(visible::containsKey);
        List<LedTopic> topics = new ArrayList<>();
        LedFigures totals = LedFigures.NONE;
        int partitions = 0;
        for (TopicImage topic : visible.values()) {
            LedFigures here =
                    led.getOrDefault(topic.id(), LedFigures.NONE)
                            .plus(new LedFigures(0, 0, 0, 0L, traffic.of(topic.id()).rates(nowMs)));
            totals = totals.plus(here);
            partitions += topic.partitions().size();
            if (rows.equals("all") || (rows.equals("led") && !here.equals(LedFigures.NONE))) {
                topics.add(
                        new LedTopic(
                                topic.name(), topic.partitions().size(), replication(topic), here));
            }
        }
        boolean whole =
                only == null
                        && visible.size() == asked.size()
                        && query.user().mayOnCluster(AclOperation.DESCRIBE);
        return new BrokerTopics(
                nodeId,
                visible.size(),
                (int)
                        visible.values().stream()
                                .filter(topic -> Topic.isInternal(topic.name()))
                                .count(),
                partitions,
                totals,
                samples(whole ? traffic.all().history(nowMs) : history(visible.keySet(), nowMs)),
                topics);
    }

    private static int replication(TopicImage topic) {
        PartitionRegistration first = topic.partitions().get(0);
        return first == null ? 0 : first.replicas.length;
    }

    private SortedMap<Long, Flow> history(Set<Uuid> topics, long nowMs) {
        SortedMap<Long, Flow> sum = traffic.of(Uuid.ZERO_UUID).history(nowMs);
        for (Uuid topic : topics) {
            if (traffic.knows(topic)) {
                traffic.of(topic)
                        .history(nowMs)
                        .forEach((timeMs, rates) ->
                                sum.computeIfPresent(timeMs, (_, before) -> before.plus(rates)));
            }
        }
        return sum;
    }

    private static List<RateSample> samples(SortedMap<Long, Flow> history) {
        return history.entrySet().stream()
                .map(step ->
                        new RateSample(
                                Instant.ofEpochMilli(step.getKey()).toString(), step.getValue()))
                .toList();
    }

    private LedPartitions partitions(HttpQuery query) {
        String name = query.variables().getFirst();
        query.user().require(AclOperation.DESCRIBE, ResourceType.TOPIC, name);
        long first = number(query, "offset", 0);
        long end = first + Math.min(PARTITIONS_MAX, number(query, "limit", PARTITIONS_MAX));
        Uuid id = metadata.topic(name).map(TopicImage::id).orElse(Uuid.ZERO_UUID);
        return new LedPartitions(
                nodeId,
                sizes
                        .partitions(each ->
                                each.topicId().equals(id)
                                        && each.partition() >= first
                                        && each.partition() < end)
                        .stream()
                        .sorted(Comparator.comparingInt(PartitionTiers::partition))
                        .toList());
    }

    private HttpAnswer undo(HttpQuery query) {
        String name = query.variables().getFirst();
        query.user().require(AclOperation.DESCRIBE, ResourceType.TOPIC, name);
        return metadata.topic(name)
                .map(topic ->
                        HttpAnswer.json(
                                200,
                                new UndoTimes(
                                        policies.window()
                                                .keepsPresentMs(topic.id(), clock.millis()),
                                        undeleteMs)))
                .orElseGet(() ->
                        HttpAnswer.error(
                                404,
                                "no such topic: topic=" + name,
                                "varve topic list shows what there is"));
    }

    private static long number(HttpQuery query, String name, int otherwise) {
        String text = query.parameters().getOrDefault(name, Integer.toString(otherwise));
        if (!text.matches("\\d{1,10}")) {
            throw new IllegalArgumentException("not a number from 0 on: " + name + "=" + text);
        }
        return Long.parseLong(text);
    }
}
