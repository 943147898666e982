// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.cluster;

import io.varve.admin.CommandFailure;
import io.varve.admin.cluster.Moves;
import io.varve.admin.cluster.Moves.Move;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.Output;
import io.varve.cli.shell.TimeLimit;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `varve cluster moves`
@Command(
        name = "moves",
        description =
                "Lists the partitions that are moving to other brokers, waits for them, or cancels the moves.",
        footer = {"", "Examples:", "  varve cluster moves", "  varve cluster moves --cancel"})
final class ClusterMoves implements Callable<Integer> {
    @Mixin private final Output output = new Output();
    @Mixin private final ClusterAccess cluster = new ClusterAccess();
    @Mixin private final TimeLimit limit = new TimeLimit();

    @Option(names = "--cancel", description = "give up the moves that have not begun")
    private boolean cancel;

    @Option(names = "--wait", description = "return when nothing moves any more")
    private boolean await;

    @Override
    public Integer call() throws CommandFailure {
        limit.check();
        try (Moves moves = new Moves(cluster)) {
            if (cancel) {
                List<Move> cancelled = moves.running();
                moves.cancel(cancelled);
                output.say("moves cancelled: " + cancelled.size());
            }
            boolean late =
                    await
                            && !limit.await(
                                            output,
                                            "varve cluster moves --wait",
                                            () -> MoveRun.waitingFor(moves.running().size()))
                                    .isEmpty();
            List<Move> running = moves.running();
            output.print(
                    new MoveRun.Moved(running, running.isEmpty()),
                    running.isEmpty() ? "no partition is moving\n" : MoveRun.text(running));
            return late ? ExitCode.BAD_NEWS : ExitCode.DONE;
        }
    }
}
