// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.cluster;

import io.varve.admin.CommandFailure;
import io.varve.admin.cluster.Moves;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.Confirmation;
import io.varve.cli.shell.Output;
import io.varve.cli.shell.TimeLimit;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `varve cluster balance`
@Command(
        name = "balance",
        description = "Moves partitions now, so that every broker leads as many as any other.",
        footer = {
            "",
            "Each partition that moves takes no writes for a moment, and producers retry. Internal topics stay where they are.",
            "Example:",
            "  varve cluster balance --dry-run"
        })
final class ClusterBalance implements Callable<Integer> {

    @Mixin private final Output output = new Output();
    @Mixin private final ClusterAccess cluster = new ClusterAccess();
    @Mixin private final Confirmation confirmation = new Confirmation();

    @Override
    public Integer call() throws CommandFailure {
        try (Moves moves = new Moves(cluster)) {
            return new MoveRun(output, confirmation, TimeLimit.none())
                    .run(moves, moves.planBalance(), "balanced already");
        }
    }
}
