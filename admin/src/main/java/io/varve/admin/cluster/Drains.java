// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.cluster;

import io.varve.admin.BrokerApi;
import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.broker.http.AdminView.CarriedShards;
import io.varve.broker.http.AdminView.ClusterState;
import io.varve.broker.http.AdminView.ShardState;
import io.varve.recovery.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;

/// Takes brokers out of a cluster: drains, replaces and forgets them. Nothing here waits; the
/// cluster goes on by itself. Owner: one command or one request.
public final class Drains {
    private final Cluster cluster;
    private final BrokerApi http;

    /// How far a drain is.
    ///
    /// @param shards those that the broker still carries
    /// @param waitingFor why each of `shards` is still there
    public record Drain(
            int broker,
            boolean drained,
            List<Integer> shards,
            boolean canStop,
            List<String> waitingFor) {}

    /// A broker that the cluster no longer lists.
    public record Forgotten(int broker) {}

    public Drains(Cluster cluster) throws CommandFailure {
        this.cluster = cluster;
        this.http = cluster.brokers().getFirst();
    }

    /// Why a drain of this broker could not finish now.
    public Optional<String> obstacle(int broker) throws CommandFailure {
        return Majorities.withoutMajority(Shards.state(http), broker);
    }

    public Drain begin(int broker) throws CommandFailure {
        return explained(http.post(path(broker, "drain"), CarriedShards.class));
    }

    public CarriedShards undrain(int broker) throws CommandFailure {
        return http.post(path(broker, "undrain"), CarriedShards.class);
    }

    /// Of any broker, drained or not.
    public Drain status(int broker) throws CommandFailure {
        return explained(http.get(path(broker, "shards"), CarriedShards.class));
    }

    /// As [#status], for somebody who waits for the end.
    public Drain progress(int broker) throws CommandFailure {
        Drain drain = status(broker);
        if (!drain.drained()) {
            throw new CommandFailure(
                    CommandFailure.Kind.CONFLICT,
                    "the broker was undrained meanwhile: broker=" + broker);
        }
        return drain;
    }

    private Drain explained(CarriedShards carried) throws CommandFailure {
        return new Drain(
                carried.broker(),
                carried.drained(),
                carried.shards(),
                carried.canStop(),
                carried.drained()
                        ? ReplicaWaits.toLeave(
                                Shards.state(http), carried.broker(), carried.shards())
                        : List.of());
    }

    private static String path(int broker, String last) {
        return "/api/v1/brokers/" + broker + "/" + last;
    }

    /// Begins to drain a dead broker.
    ///
    /// @return the shards that it has replicas of
    public List<Integer> beginReplacing(int broker) throws CommandFailure {
        List<Integer> shards = shardsToMove(Shards.state(http), broker);
        var _ = begin(broker);
        return shards;
    }

    /// What is not done of a replacement; the broker may be forgotten when this is empty.
    ///
    /// @param moved as [#beginReplacing] gave them
    public List<String> replacing(int broker, List<Integer> moved) throws CommandFailure {
        Drain drain = progress(broker);
        ClusterState state = Shards.state(http);
        List<String> lines = new ArrayList<>(drain.waitingFor());
        // After a time-out, shards that have left the broker are not among `moved` any more.
        List<Integer> arriving =
                moved.isEmpty()
                        ? state.shards().stream().map(ShardState::shard).toList()
                        : moved.stream().filter(shard -> !drain.shards().contains(shard)).toList();
        lines.addAll(ReplicaWaits.toCatchUp(state, arriving));
        return lines;
    }

    /// @throws CommandFailure the broker runs, or a shard cannot do without it
    public static List<Integer> shardsToMove(ClusterState state, int broker) throws CommandFailure {
        if (Majorities.alive(state).contains(broker)) {
            throw new CommandFailure(
                    new Failure(
                            "the broker is running, or was a moment ago",
                            "broker=" + broker,
                            "empty a running broker with `varve cluster drain " + broker + "`"));
        }
        Optional<String> stuck = Majorities.withoutMajority(state, broker);
        if (stuck.isPresent()) {
            throw new CommandFailure(stuck.get());
        }
        return state.shards().stream()
                .filter(shard -> shard.replicas().contains(broker))
                .map(ShardState::shard)
                .toList();
    }

    /// Removes a stopped broker that carries nothing from the cluster's list. The controller
    /// refuses one that runs.
    public Forgotten forget(int broker) throws CommandFailure {
        List<Integer> shards = status(broker).shards();
        // The controller would let a voter of the metadata go, which then counts as a dead one.
        if (!shards.isEmpty()) {
            throw new CommandFailure(
                    CommandFailure.Kind.CONFLICT,
                    new Failure(
                            "the broker still carries shards",
                            "broker=" + broker + ", shards=" + shards,
                            "run `varve cluster drain " + broker + "` first"));
        }
        try (Admin admin = cluster.admin()) {
            cluster.ask("cannot forget broker " + broker, admin.unregisterBroker(broker).all());
        }
        return new Forgotten(broker);
    }
}
