// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.metadata;

import io.varve.manifest.metadata.DrainedBrokers;
import io.varve.manifest.metadata.PartitionMove;
import io.varve.manifest.metadata.ShardRow;
import io.varve.manifest.metadata.ShardTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives a broker that leads far too few partitions its part, by the controller and unasked: a
/// broker that was added. What an operator placed by hand stays, unless a broker leads less than
/// half as many as the average.
///
/// Each step moves partitions from the same replicas to the same others, so that they get one new
/// shard together. There is one step at a time, and only after the cluster was at rest for a while.
/// Owner: one thread.
public final class SelfBalance {
    private static final Logger LOG = LoggerFactory.getLogger(SelfBalance.class);

    private final Controller controller;
    private final ClusterMetadata metadata;
    private final Duration rest;
    private final LongSupplier nanos;
    private @Nullable Long restsSinceNs;

    /// Goes on getting partitions until it leads as many as the others.
    private @Nullable Integer receiver;

    /// Partitions that go now.
    ///
    /// @param receiver who leads them from then on
    /// @param moves new replicas by partition
    record Step(int receiver, Map<TopicPartition, List<Integer>> moves) {}

    /// @param rest how long nothing may have changed before partitions move
    /// @param nanos a ticker
    public SelfBalance(
            Controller controller, ClusterMetadata metadata, Duration rest, LongSupplier nanos) {
        this.controller = controller;
        this.metadata = metadata;
        this.rest = rest;
        this.nanos = nanos;
    }

    /// Looks, and begins the next step when it is time. To be called several times in each rest;
    /// does nothing on a broker that is not the controller.
    public void look() {
        MetadataImage image = metadata.image();
        long now = nanos.getAsLong();
        if (!controller.active() || !atRest(image)) {
            restsSinceNs = null;
            return;
        }
        if (restsSinceNs == null) {
            restsSinceNs = now;
        }
        if (now - restsSinceNs < rest.toNanos()) {
            return;
        }
        restsSinceNs = null;
        Optional<Step> next = next(image, receiver);
        receiver = next.map(Step::receiver).orElse(null);
        next.ifPresent(this::begin);
    }

    private void begin(Step step) {
        LOG.info(
                "a broker leads too few partitions and gets some: broker={}, partitions={}",
                step.receiver(),
                step.moves().keySet());
        var _ = PartitionMoves.alter(controller, request(step)).thenAccept(SelfBalance::logRefusal);
    }

    private static void logRefusal(AlterPartitionReassignmentsResponseData answer) {
        answer.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(partition -> partition.errorCode() != Errors.NONE.code())
                .findFirst()
                .ifPresent(partition ->
                        LOG.warn("partitions do not move: why={}", partition.errorMessage()));
    }

    private static AlterPartitionReassignmentsRequestData request(Step step) {
        Map<String, ReassignableTopic> topics = new HashMap<>();
        step.moves()
                .forEach((partition, replicas) ->
                        topics.computeIfAbsent(
                                        partition.topic(),
                                        name -> new ReassignableTopic().setName(name))
                                .partitions()
                                .add(
                                        new ReassignablePartition()
                                                .setPartitionIndex(partition.partition())
                                                .setReplicas(replicas)));
        return new AlterPartitionReassignmentsRequestData()
                .setTopics(new ArrayList<>(topics.values()));
    }

    /// Whether all brokers live and can move partitions, none is being drained, no partition is on
    /// its way, and every shard has a leader and all its replicas in sync.
    static boolean atRest(MetadataImage image) {
        Set<Integer> drained = DrainedBrokers.of(image.configs());
        return image.cluster().brokers().values().stream()
                        .filter(broker -> !drained.contains(broker.id()))
                        .allMatch(broker -> !broker.fenced() && Capabilities.MOVES.isIn(broker))
                && PartitionMove.of(image.configs()).isEmpty()
                && ShardTable.of(image.configs()).rows().values().stream()
                        .allMatch(row ->
                                row.led()
                                        && row.isr().containsAll(row.nodes())
                                        && row.nodes().stream().noneMatch(drained::contains))
                && ShardPlans.widened(image).isEmpty();
    }

    /// What goes next, of a cluster at rest.
    ///
    /// @param receiver who got partitions last, or null
    static Optional<Step> next(MetadataImage image, @Nullable Integer receiver) {
        Collection<Integer> brokers = ShardPlans.takers(image).keySet();
        Map<TopicPartition, List<Integer>> all = ofClients(image);
        Map<TopicPartition, List<Integer>> plan = Balance.of(all, brokers, Racks.of(image));
        return neediest(all, brokers, receiver).flatMap(to -> step(all, plan, to));
    }

    /// The broker that got some last, while it is not done; else one that leads less than half as
    /// many as the average.
    private static Optional<Integer> neediest(
            Map<TopicPartition, List<Integer>> all,
            Collection<Integer> brokers,
            @Nullable Integer receiver) {
        if (receiver != null && brokers.contains(receiver)) {
            return Optional.of(receiver);
        }
        Map<Integer, Integer> led = new HashMap<>();
        all.values().forEach(replicas -> led.merge(replicas.getFirst(), 1, Integer::sum));
        return brokers.stream()
                .min(Comparator.comparing(broker -> led.getOrDefault(broker, 0)))
                .filter(broker -> 2 * brokers.size() * led.getOrDefault(broker, 0) < all.size());
    }

    /// The most that go to this broker in one shard.
    private static Optional<Step> step(
            Map<TopicPartition, List<Integer>> all,
            Map<TopicPartition, List<Integer>> plan,
            int to) {
        Map<List<List<Integer>>, Map<TopicPartition, List<Integer>>> ways = new HashMap<>();
        plan.forEach((partition, replicas) -> {
            if (replicas.getFirst() == to) {
                ways.computeIfAbsent(
                                List.of(all.getOrDefault(partition, List.of()), replicas),
                                _ -> new HashMap<>())
                        .put(partition, replicas);
            }
        });
        return ways.entrySet().stream()
                .max(
                        Comparator.comparingInt(
                                        (Map.Entry<?, Map<TopicPartition, List<Integer>>> way) ->
                                                way.getValue().size())
                                .thenComparing(way -> way.getKey().toString()))
                .map(way -> new Step(to, way.getValue()));
    }

    /// Replicas of the partitions that are not of internal topics, the preferred leader first.
    private static Map<TopicPartition, List<Integer>> ofClients(MetadataImage image) {
        ShardTable shards = ShardTable.of(image.configs());
        Map<TopicPartition, List<Integer>> replicas = new HashMap<>();
        for (TopicImage topic : image.topics().topicsById().values()) {
            if (!Topic.isInternal(topic.name())) {
                topic.partitions()
                        .forEach((number, partition) ->
                                ClusterMetadata.shardOf(partition).stream()
                                        .boxed()
                                        .flatMap(shard -> shards.row(shard).stream())
                                        .map(ShardRow::nodes)
                                        .forEach(nodes ->
                                                replicas.put(
                                                        new TopicPartition(topic.name(), number),
                                                        nodes)));
            }
        }
        return replicas;
    }
}
