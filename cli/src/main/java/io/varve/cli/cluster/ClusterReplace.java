// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.cluster;

import io.varve.broker.http.AdminView.ClusterState;
import io.varve.broker.http.AdminView.ShardState;
import io.varve.cli.shell.BrokerHttp;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.CommandFailure;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.Output;
import io.varve.cli.shell.ProgressLine;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `varve cluster replace`
@Command(
        name = "replace",
        description =
                "Gives up a broker that is dead for good: other brokers get its replicas, and the cluster forgets it.",
        footer = {
            "",
            "Start the new broker first. Returns when the new replicas are in sync; run the command again if it was broken off.",
            "Example:",
            "  varve cluster replace 3"
        })
final class ClusterReplace implements Callable<Integer> {
    @Mixin private final Output output = new Output();
    @Mixin private final ClusterAccess cluster = new ClusterAccess();

    @Parameters(paramLabel = "BROKER", description = "the dead broker's node id")
    private int broker;

    /// @param shards those that it had replicas of
    record Replaced(int broker, List<Integer> shards) {}

    @Override
    public Integer call() throws CommandFailure {
        BrokerHttp http = cluster.brokers().getFirst();
        try (Admin admin = cluster.admin()) {
            List<Integer> shards =
                    shardsToMove(http.get(ClusterStates.PATH, ClusterState.class), broker);
            ClusterDrain.drain(http, broker, output);
            try (ProgressLine _ = ProgressLine.onTerminal(output, () -> "new replicas catch up")) {
                while (!caughtUp(http.get(ClusterStates.PATH, ClusterState.class), shards)) {
                    LockSupport.parkNanos(ClusterDrain.LOOK.toNanos());
                }
            }
            cluster.ask("cannot forget broker " + broker, admin.unregisterBroker(broker).all());
            output.print(
                    new Replaced(broker, shards),
                    "broker " + broker + " is replaced: others carry its shards " + shards + "\n");
        }
        return ExitCode.DONE;
    }

    /// @throws CommandFailure the broker runs, or a shard cannot do without it
    static List<Integer> shardsToMove(ClusterState state, int broker) throws CommandFailure {
        if (ClusterStates.alive(state).contains(broker)) {
            throw new CommandFailure(
                    "the broker is running, or was a moment ago: broker="
                            + broker
                            + "; empty a running broker with `varve cluster drain "
                            + broker
                            + "`");
        }
        Optional<String> stuck = ClusterStates.withoutMajority(state, broker);
        if (stuck.isPresent()) {
            throw new CommandFailure(stuck.get());
        }
        return state.shards().stream()
                .filter(shard -> shard.replicas().contains(broker))
                .map(ShardState::shard)
                .toList();
    }

    /// Whether the live replicas of these shards are in sync.
    static boolean caughtUp(ClusterState state, List<Integer> moved) {
        List<Integer> alive = ClusterStates.alive(state);
        return state.shards().stream()
                .filter(shard -> shard.leader() >= 0 && moved.contains(shard.shard()))
                .allMatch(shard ->
                        shard.replicas().stream()
                                .filter(alive::contains)
                                .allMatch(shard.inSync()::contains));
    }
}
