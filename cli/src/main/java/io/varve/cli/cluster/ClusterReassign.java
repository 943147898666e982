// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.cluster;

import io.varve.admin.CommandFailure;
import io.varve.admin.cluster.Moves;
import io.varve.admin.cluster.Moves.Target;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.Confirmation;
import io.varve.cli.shell.Output;
import io.varve.cli.shell.TimeLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `varve cluster reassign`
@Command(
        name = "reassign",
        description =
                "Moves the partitions of a topic to other brokers, or changes their number of replicas.",
        footer = {
            "",
            "Each partition takes no writes for a moment, and producers retry. Exit code 1 after --timeout; the moves go on then.",
            "Examples:",
            "  varve cluster reassign orders --replication 3",
            "  varve cluster reassign orders --brokers 1,2,3,4 --dry-run",
            "  varve cluster reassign orders --partitions 0,1 --replicas 4,2,3"
        })
final class ClusterReassign implements Callable<Integer> {
    @Mixin private final Output output = new Output();
    @Mixin private final ClusterAccess cluster = new ClusterAccess();
    @Mixin private final Confirmation confirmation = new Confirmation();
    @Mixin private final TimeLimit limit = new TimeLimit();

    @Parameters(paramLabel = "TOPIC", description = "its name; internal topics move too")
    private String topic = "";

    @Option(
            names = {"-p", "--partitions"},
            split = ",",
            description = "only these (default: all)",
            paramLabel = "P")
    private List<Integer> partitions = new ArrayList<>();

    @Option(
            names = {"-r", "--replication", "--replication-factor"},
            description = "number of replicas",
            paramLabel = "N")
    private @Nullable Integer replication;

    @Option(
            names = "--brokers",
            split = ",",
            description = "spread the partitions over these",
            paramLabel = "ID")
    private @Nullable List<Integer> brokers;

    @Option(
            names = "--replicas",
            split = ",",
            description = "exactly these brokers, the preferred leader first",
            paramLabel = "ID")
    private @Nullable List<Integer> replicas;

    @Override
    public Integer call() throws CommandFailure {
        limit.check();
        Target target = target();
        try (Moves moves = new Moves(cluster)) {
            return new MoveRun(output, confirmation, limit)
                    .run(
                            moves,
                            moves.plan(topic, partitions, target),
                            "the partitions are there already");
        }
    }

    private Target target() throws CommandFailure {
        if (replicas != null && brokers == null && replication == null) {
            return new Target.Replicas(replicas);
        } else if (replicas == null && brokers != null) {
            return new Target.Spread(brokers, replication);
        } else if (replicas == null && replication != null) {
            return new Target.Replication(replication);
        }
        throw new CommandFailure(
                "not clear where the partitions are to go; give --replication, --brokers or both, or --replicas alone");
    }
}
