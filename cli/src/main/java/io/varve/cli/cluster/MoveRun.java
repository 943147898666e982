// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.cluster;

import io.varve.admin.CommandFailure;
import io.varve.admin.cluster.Moves;
import io.varve.admin.cluster.Moves.Move;
import io.varve.cli.shell.Confirmation;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.Output;
import io.varve.cli.shell.Table;
import io.varve.cli.shell.TimeLimit;
import java.util.List;

/// Asks whether planned moves are to be made, makes them, and waits. Owner: one command.
record MoveRun(Output output, Confirmation confirmation, TimeLimit limit) {
    /// What is printed.
    record Moved(List<Move> moves, boolean done) {}

    /// @param otherwise what to say when the plan is empty
    /// @return the exit code
    int run(Moves moves, List<Move> plan, String otherwise) throws CommandFailure {
        if (plan.isEmpty()) {
            output.print(new Moved(plan, true), otherwise + "\n");
            return ExitCode.DONE;
        }
        if (!confirmation.granted(output, "move " + plan.size() + " partitions")) {
            output.print(new Moved(plan, false), text(plan));
            return confirmation.dryRun() ? ExitCode.DONE : ExitCode.BAD_NEWS;
        }
        moves.begin(plan);
        boolean done =
                limit.await(
                                output,
                                "varve cluster moves --wait",
                                () -> waitingFor(moves.left(plan)))
                        .isEmpty();
        output.print(new Moved(plan, done), text(plan));
        return done ? ExitCode.DONE : ExitCode.BAD_NEWS;
    }

    static List<String> waitingFor(int left) {
        return left == 0 ? List.of() : List.of(left + " partitions that are still to move");
    }

    static String text(List<Move> moves) {
        Table table = new Table("TOPIC", "PARTITION", "FROM", "TO");
        moves.forEach(move ->
                table.row(
                        move.topic(),
                        move.partition(),
                        move.from().toString(),
                        move.to().toString()));
        return table.toString();
    }
}
