// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.cluster;

import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.broker.http.AdminView.BrokerState;
import io.varve.broker.metadata.Balance;
import io.varve.broker.metadata.Racks;
import io.varve.recovery.Failure;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Plans and begins moves of partitions to other brokers. Owner: one command or one request, which
/// closes it.
public final class Moves implements AutoCloseable {
    private static final Comparator<Move> ORDER =
            Comparator.comparing(Move::topic).thenComparingInt(Move::partition);

    private final Cluster cluster;
    private final Admin admin;

    /// A partition that moves. The first replica is the preferred leader.
    public record Move(String topic, int partition, List<Integer> from, List<Integer> to) {
        TopicPartition id() {
            return new TopicPartition(topic, partition);
        }
    }

    /// Where the partitions of a topic are to go.
    public sealed interface Target {
        /// Exactly to these brokers.
        record Replicas(List<Integer> brokers) implements Target {}

        /// Evenly over these brokers.
        ///
        /// @param replication null: as many replicas as now
        record Spread(List<Integer> brokers, @Nullable Integer replication) implements Target {}

        /// To more or fewer brokers; the others stay.
        record Replication(int count) implements Target {}
    }

    public Moves(Cluster cluster) throws CommandFailure {
        this.cluster = cluster;
        this.admin = cluster.admin();
    }

    /// The fewest moves after which every broker leads as many partitions as any other. Internal
    /// topics stay.
    public List<Move> planBalance() throws CommandFailure {
        List<Integer> brokers = takers();
        Set<String> names = cluster.ask("cannot list topics", admin.listTopics().names());
        Map<TopicPartition, List<Integer>> now =
                replicas(
                        cluster.ask(
                                        "cannot describe topics",
                                        admin.describeTopics(names).allTopicNames())
                                .values());
        return changes(now, Balance.of(now, brokers, racks()));
    }

    /// @param partitions empty for all
    public List<Move> plan(String topic, List<Integer> partitions, Target target)
            throws CommandFailure {
        Map<TopicPartition, List<Integer>> now =
                replicas(
                        cluster.ask(
                                        "cannot describe topic " + topic,
                                        topic,
                                        admin.describeTopics(List.of(topic)).allTopicNames())
                                .values());
        List<Integer> takers = takers();
        Racks racks = racks();
        Map<TopicPartition, List<Integer>> next = new HashMap<>();
        for (int number :
                partitions.isEmpty()
                        ? IntStream.range(0, now.size()).boxed().toList()
                        : partitions) {
            TopicPartition partition = new TopicPartition(topic, number);
            List<Integer> replicas = now.get(partition);
            if (replicas == null) {
                throw new CommandFailure(
                        CommandFailure.Kind.NOT_FOUND,
                        new Failure(
                                "no such partition",
                                "topic=" + topic + ", partition=" + number,
                                "give 0 to " + (now.size() - 1)));
            }
            next.putIfAbsent(
                    partition,
                    switch (target) {
                        case Target.Replicas(List<Integer> brokers) -> checked(brokers, takers);
                        case Target.Spread spread ->
                                Balance.spread(
                                        next.size(),
                                        fitting(
                                                Objects.requireNonNullElse(
                                                        spread.replication(), replicas.size()),
                                                checked(spread.brokers(), takers)),
                                        spread.brokers(),
                                        racks);
                        case Target.Replication(int count) ->
                                Balance.resized(replicas, fitting(count, takers), takers, racks);
                    });
        }
        return changes(now, next);
    }

    private static List<Integer> checked(List<Integer> brokers, List<Integer> takers)
            throws CommandFailure {
        if (brokers.isEmpty()
                || Set.copyOf(brokers).size() < brokers.size()
                || !takers.containsAll(brokers)) {
            throw new CommandFailure(
                    new Failure(
                            "cannot place replicas there",
                            "brokers=" + brokers,
                            "name each broker once, of those that run and are not drained: "
                                    + takers));
        }
        return brokers;
    }

    private static int fitting(int replication, List<Integer> brokers) throws CommandFailure {
        if (replication < 1 || replication > brokers.size()) {
            throw new CommandFailure(
                    new Failure(
                            "the replicas do not fit the brokers",
                            "replication=" + replication + ", brokers=" + brokers,
                            "give a replication from 1 to "
                                    + brokers.size()
                                    + ", or more brokers"));
        }
        return replication;
    }

    private List<Integer> takers() throws CommandFailure {
        List<Integer> takers =
                Shards.state(cluster).brokers().stream()
                        .filter(broker -> broker.alive() && !broker.drained())
                        .map(BrokerState::nodeId)
                        .toList();
        if (takers.isEmpty()) {
            throw new CommandFailure(
                    CommandFailure.Kind.UNAVAILABLE,
                    new Failure("no broker can take partitions", "see varve cluster health"));
        }
        return takers;
    }

    private Racks racks() throws CommandFailure {
        return new Racks(
                cluster.ask("cannot describe the cluster", admin.describeCluster().nodes()).stream()
                        .filter(Node::hasRack)
                        .collect(Collectors.toMap(Node::id, Node::rack)));
    }

    private static Map<TopicPartition, List<Integer>> replicas(
            Collection<TopicDescription> topics) {
        Map<TopicPartition, List<Integer>> replicas = new HashMap<>();
        for (TopicDescription topic : topics) {
            topic.partitions()
                    .forEach(partition ->
                            replicas.put(
                                    new TopicPartition(topic.name(), partition.partition()),
                                    partition.replicas().stream().map(Node::id).toList()));
        }
        return replicas;
    }

    private static List<Move> changes(
            Map<TopicPartition, List<Integer>> now, Map<TopicPartition, List<Integer>> next) {
        return next.entrySet().stream()
                .map(each ->
                        new Move(
                                each.getKey().topic(),
                                each.getKey().partition(),
                                now.getOrDefault(each.getKey(), List.of()),
                                each.getValue()))
                .filter(move -> !move.from().equals(move.to()))
                .sorted(ORDER)
                .toList();
    }

    /// Returns when the controller has taken them on.
    public void begin(List<Move> moves) throws CommandFailure {
        alter(
                "cannot move partitions",
                moves,
                move -> Optional.of(new NewPartitionReassignment(move.to())));
    }

    /// A partition that is arriving already cannot be called back.
    public void cancel(List<Move> moves) throws CommandFailure {
        alter("cannot cancel every move", moves, _ -> Optional.empty());
    }

    private void alter(
            String otherwise,
            List<Move> moves,
            Function<Move, Optional<NewPartitionReassignment>> wanted)
            throws CommandFailure {
        if (!moves.isEmpty()) {
            cluster.ask(
                    otherwise,
                    admin.alterPartitionReassignments(
                                    moves.stream().collect(Collectors.toMap(Move::id, wanted)))
                            .all());
        }
    }

    /// All moves of the cluster that are not done.
    public List<Move> running() throws CommandFailure {
        return cluster
                .ask("cannot list moves", admin.listPartitionReassignments().reassignments())
                .entrySet()
                .stream()
                .map(each ->
                        new Move(
                                each.getKey().topic(),
                                each.getKey().partition(),
                                without(
                                        each.getValue().replicas(),
                                        each.getValue().addingReplicas()),
                                without(
                                        each.getValue().replicas(),
                                        each.getValue().removingReplicas())))
                .sorted(ORDER)
                .toList();
    }

    private static List<Integer> without(List<Integer> all, List<Integer> some) {
        return all.stream().filter(broker -> !some.contains(broker)).toList();
    }

    /// How many of these moves are not done.
    public int left(List<Move> moves) throws CommandFailure {
        return cluster.ask(
                        "cannot list moves",
                        admin.listPartitionReassignments(
                                        moves.stream().map(Move::id).collect(Collectors.toSet()))
                                .reassignments())
                .size();
    }

    @Override
    public void close() {
        admin.close();
    }
}
