// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.topics;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.varve.admin.BrokerAnswers;
import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.broker.api.TrafficMeter.Flow;
import io.varve.broker.feature.figures.TopicFiguresView;
import io.varve.broker.feature.figures.TopicFiguresView.BrokerTopics;
import io.varve.broker.feature.figures.TopicFiguresView.LedFigures;
import io.varve.broker.feature.figures.TopicFiguresView.LedTopic;
import io.varve.broker.feature.figures.TopicFiguresView.RateSample;
import java.net.URLEncoder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/// Rates and sizes of the topics that a user may describe, added up over all brokers.
///
/// @param totals of all these topics
/// @param history of their rates, oldest first: up to 15 minutes, but only since the last broker
///   started; empty while one is missing
/// @param brokers each one's part, by node id
/// @param topics by name; none from [#totals(Cluster)]
/// @param unknown why a broker's part is missing, a line each
public record TopicFigures(
        int topicCount,
        int internalTopics,
        int partitions,
        Figures totals,
        List<RateSample> history,
        SortedMap<Integer, LedFigures> brokers,
        List<TopicRow> topics,
        List<String> unknown) {

    /// Each is null when it is not known: a partition has no leader, or its leader did not say.
    ///
    /// @param offsets no count of records: markers of transactions and what compaction removed have
    ///   offsets too
    /// @param diskBytes of one replica
    /// @param bucketBytes without what waits for deletion or only the restore window keeps
    /// @param rates per second, over the last half minute
    public record Figures(
            @Nullable Long offsets,
            @Nullable Long diskBytes,
            @Nullable Long bucketBytes,
            @Nullable Flow rates) {
        static Figures of(LedFigures sum, int partitions) {
            return sum.partitions() == partitions
                    ? new Figures(sum.offsets(), sum.diskBytes(), sum.bucketBytes(), sum.rates())
                    : new Figures(null, null, null, null);
        }
    }

    public record TopicRow(
            String topic, boolean internal, int partitions, int replication, Figures figures) {}

    /// With a row for each topic, also for the internal ones.
    public static TopicFigures all(Cluster cluster) throws CommandFailure {
        return ask(cluster, place -> place == 0 ? "?rows=all" : "?rows=led");
    }

    /// Without rows, which is quicker.
    public static TopicFigures totals(Cluster cluster) throws CommandFailure {
        return ask(cluster, _ -> "?rows=none");
    }

    /// Of one topic. It has no row when there is none that the user may describe.
    public static TopicFigures of(Cluster cluster, String topic) throws CommandFailure {
        return ask(cluster, _ -> "?topic=" + URLEncoder.encode(topic, UTF_8));
    }

    private static TopicFigures ask(Cluster cluster, IntFunction<String> query)
            throws CommandFailure {
        return sum(
                BrokerAnswers.of(
                        cluster,
                        place -> TopicFiguresView.PATH + query.apply(place),
                        BrokerTopics.class));
    }

    static TopicFigures sum(BrokerAnswers<BrokerTopics> asked) throws CommandFailure {
        if (asked.answers().isEmpty()) {
            throw new CommandFailure(
                    CommandFailure.Kind.UNAVAILABLE,
                    "no broker gives figures by topic: " + String.join(", ", asked.unknown()));
        }
        SortedMap<Integer, LedFigures> brokers = new TreeMap<>();
        Map<String, LedTopic> topics = new HashMap<>();
        for (BrokerTopics broker : asked.answers()) {
            brokers.put(broker.nodeId(), broker.totals());
            for (LedTopic topic : broker.topics()) {
                topics.merge(
                        topic.topic(),
                        topic,
                        (one, other) ->
                                new LedTopic(
                                        one.topic(),
                                        one.partitions(),
                                        one.replication(),
                                        one.led().plus(other.led())));
            }
        }
        BrokerTopics first = asked.answers().getFirst();
        return new TopicFigures(
                first.topicCount(),
                first.internalTopics(),
                first.partitions(),
                Figures.of(
                        brokers.values().stream().reduce(LedFigures.NONE, LedFigures::plus),
                        first.partitions()),
                asked.unknown().isEmpty() ? history(asked.answers()) : List.of(),
                brokers,
                topics.values().stream()
                        .map(TopicFigures::row)
                        .sorted(Comparator.comparing(TopicRow::topic))
                        .toList(),
                asked.unknown());
    }

    private static TopicRow row(LedTopic topic) {
        return new TopicRow(
                topic.topic(),
                Topic.isInternal(topic.topic()),
                topic.partitions(),
                topic.replication(),
                Figures.of(topic.led(), topic.partitions()));
    }

    /// Of the times that all brokers have.
    private static List<RateSample> history(List<BrokerTopics> brokers) {
        SortedMap<Instant, List<Flow>> parts = new TreeMap<>();
        for (BrokerTopics broker : brokers) {
            for (RateSample sample : broker.history()) {
                parts.computeIfAbsent(Instant.parse(sample.time()), _ -> new ArrayList<>())
                        .add(sample.rates());
            }
        }
        return parts.entrySet().stream()
                .filter(time -> time.getValue().size() == brokers.size())
                .map(time ->
                        new RateSample(
                                time.getKey().toString(),
                                time.getValue().stream().reduce(Flow.NONE, Flow::plus)))
                .toList();
    }
}
