// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.cluster;

import io.varve.admin.CommandFailure;
import io.varve.admin.cluster.Shards;
import io.varve.broker.feature.rebuild.RebuildView.Rebuild;
import io.varve.broker.feature.rebuild.RebuildView.State;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.Confirmation;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.Output;
import io.varve.cli.shell.ProgressLine;
import io.varve.cli.shell.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `varve cluster rebuild-shard`
@Command(
        name = "rebuild-shard",
        description =
                "Brings one shard that has lost its majority back from the bucket, while the others run. Shows first what is lost.",
        footer = {
            "",
            "Records that neither the bucket nor a running replica has are lost for good. If a lost disk can be repaired, start its broker instead.",
            "Old replicas that come back later delete their copy. Run the command again if it was broken off.",
            "Example:",
            "  varve cluster rebuild-shard 3 --dry-run"
        })
final class ClusterRebuildShard implements Callable<Integer> {
    @Mixin private final Output output = new Output();

    @Mixin private final ClusterAccess cluster = new ClusterAccess();

    @Mixin private final Confirmation confirmation = new Confirmation();

    @Parameters(
            paramLabel = "SHARD",
            description = "its number, as `varve cluster health` names it")
    private int shard;

    @Override
    public Integer call() throws CommandFailure {
        Rebuild plan = Shards.planRebuild(cluster, shard);
        if (!confirmation.dryRun()) {
            output.say(text(plan).stripTrailing());
        }
        boolean asks = confirmation.dryRun() || plan.state() != State.opened;
        if (asks
                && !confirmation.granted(
                        output,
                        "rebuild shard "
                                + shard
                                + " on brokers "
                                + plan.replicas()
                                + ", and give up its old replicas for good")) {
            output.print(plan, confirmation.dryRun() ? text(plan) : "nothing was changed\n");
            return confirmation.dryRun() ? ExitCode.DONE : ExitCode.BAD_NEWS;
        }
        Rebuild done;
        try (ProgressLine _ = ProgressLine.onTerminal(output, () -> "rebuilding shard " + shard)) {
            done = Shards.rebuild(cluster, shard);
        }
        output.print(done, text(done));
        return ExitCode.DONE;
    }

    static String text(Rebuild rebuild) {
        List<String> lines = new ArrayList<>();
        lines.add(
                "shard "
                        + rebuild.shard()
                        + switch (rebuild.state()) {
                            case planned -> " has no majority; it would be rebuilt on brokers ";
                            case closed ->
                                    " was closed by a rebuild that was broken off; it is to be rebuilt on brokers ";
                            case opened, done -> " is rebuilt on brokers ";
                        }
                        + rebuild.replicas());
        lines.add(
                rebuild.completeUntil() == null
                        ? "records after these ends may be lost; since when is not known"
                        : "records acknowledged before "
                                + rebuild.completeUntil()
                                + " are kept; later ones may be lost");
        if (!rebuild.survivors().isEmpty()) {
            lines.add(
                    "also kept: what the replicas on brokers "
                            + rebuild.survivors()
                            + " know to be committed");
        }
        Table table = new Table("TOPIC", "PARTITION", "END", "KNOWN-LOST");
        rebuild.partitions()
                .forEach(each ->
                        table.row(
                                each.topic(),
                                each.partition(),
                                each.endOffset(),
                                each.knownLost()));
        lines.add(
                rebuild.partitions().isEmpty()
                        ? "it has no partitions"
                        : table.toString().stripTrailing());
        rebuild.loweredOffsets()
                .forEach(each ->
                        lines.add(
                                "group goes back to the end: group="
                                        + each.group()
                                        + ", topic="
                                        + each.topic()
                                        + ", partition="
                                        + each.partition()
                                        + ", from="
                                        + each.from()
                                        + ", to="
                                        + each.to()));
        rebuild.transactions()
                .forEach(each ->
                        lines.add(
                                "open transaction is "
                                        + (each.committed() ? "committed" : "aborted")
                                        + ": topic="
                                        + each.topic()
                                        + ", partition="
                                        + each.partition()
                                        + ", producerId="
                                        + each.producerId()
                                        + ", firstOffset="
                                        + each.firstOffset()));
        rebuild.warnings().forEach(warning -> lines.add("warning: " + warning));
        return String.join("\n", lines) + "\n";
    }
}
