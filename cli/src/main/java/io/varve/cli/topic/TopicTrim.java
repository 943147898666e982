// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.topic;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.varve.admin.CommandFailure;
import io.varve.admin.topics.TrimPlan;
import io.varve.admin.topics.Trims;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.Confirmation;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.Output;
import io.varve.cli.shell.Table;
import io.varve.objectstore.TimeText;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `varve topic trim`
@Command(
        name = "trim",
        description =
                "Deletes the oldest records of a topic, in both tiers. Says first what goes, and for how long that can be undone.",
        footer = {
            "",
            "Examples:",
            "  varve topic trim orders --before-time '30d ago' --dry-run",
            "  varve topic trim orders --partition 2 --before-offset 1500",
            "  varve topic trim orders --all --yes"
        })
final class TopicTrim implements Callable<Integer> {
    /// A question stays short enough to be read.
    private static final int ROWS_MAX = 50;

    @Mixin private final Output output = new Output();
    @Mixin private final ClusterAccess cluster = new ClusterAccess();
    @Mixin private final Confirmation confirmation = new Confirmation();

    @Parameters(index = "0", paramLabel = "NAME")
    private String name = "";

    @Option(
            names = {"--before-offset", "--offset"},
            description = "the first offset that stays",
            paramLabel = "N")
    private @Nullable Long offset;

    @Option(
            names = "--before-time",
            description =
                    "the first record of this time or later stays, and all after it: 2026-03-01T14:02:00Z, 14:02, '30d ago'",
            paramLabel = "TIME")
    private @Nullable String time;

    @Option(names = "--all", description = "all records that are there now")
    private boolean all;

    @Option(
            names = {"-p", "--partition"},
            split = ",",
            description = "only these (default: all)",
            paramLabel = "P")
    private List<Integer> partitions = new ArrayList<>();

    @Option(
            names = "--force",
            description =
                    "also while the bucket does not take the newest records, so that they cannot be restored")
    private boolean force;

    /// What is printed.
    record Trimmed(@JsonUnwrapped TrimPlan plan, boolean done) {}

    @Override
    public Integer call() throws CommandFailure {
        Instant now = InstantSource.system().instant();
        Trims trims = new Trims(cluster);
        TrimPlan plan = trims.plan(name, before(now), partitions, now);
        if (plan.offsets() == 0) {
            output.print(
                    new Trimmed(plan, !confirmation.dryRun()),
                    "nothing to delete in " + name + "\n");
            return ExitCode.DONE;
        }
        if (!confirmation.unasked()) {
            output.say(table(plan).stripTrailing());
        }
        if (!confirmation.granted(
                output,
                "delete "
                        + amount(plan)
                        + " at "
                        + cluster.bootstrap()
                        + ": "
                        + plan.undo().text())) {
            output.print(new Trimmed(plan, false), "nothing deleted\n");
            return confirmation.dryRun() ? ExitCode.DONE : ExitCode.BAD_NEWS;
        }
        TrimPlan done = trims.run(name, plan.order(force));
        String how =
                done.undo().possible()
                        ? ": `varve recover list --topic "
                                + name
                                + " --bucket URL` has the ID for `varve recover undo`"
                        : "";
        output.print(
                new Trimmed(done, true),
                table(done) + "deleted " + amount(done) + "\n" + done.undo().text() + how + "\n");
        return ExitCode.DONE;
    }

    private Trims.Before before(Instant now) throws CommandFailure {
        if ((offset == null ? 0 : 1) + (time == null ? 0 : 1) + (all ? 1 : 0) != 1) {
            throw new CommandFailure(
                    "not clear what to delete of "
                            + name
                            + "; give one of --before-offset, --before-time and --all");
        }
        if (time == null) {
            return offset == null ? new Trims.Before.End() : new Trims.Before.Offset(offset);
        }
        try {
            return new Trims.Before.Time(TimeText.parse(time, now, ZoneId.systemDefault()));
        } catch (IllegalArgumentException e) {
            throw new CommandFailure("--before-time: " + e.getMessage(), e);
        }
    }

    private static String amount(TrimPlan plan) {
        return plan.offsets()
                + (plan.offsets() == 1 ? " offset of " : " offsets of ")
                + plan.topic();
    }

    private static String table(TrimPlan plan) {
        List<TrimPlan.Cut> cuts =
                plan.partitions().stream().filter(cut -> cut.offsets() > 0).toList();
        Table table = new Table("PARTITION", "OLD-START", "NEW-START", "END", "OFFSETS");
        cuts.stream()
                .limit(ROWS_MAX)
                .forEach(cut ->
                        table.row(
                                cut.partition(),
                                cut.startOffset(),
                                cut.beforeOffset(),
                                cut.endOffset(),
                                cut.offsets()));
        return table
                + (cuts.size() > ROWS_MAX
                        ? "and " + (cuts.size() - ROWS_MAX) + " more partitions: -o json has all\n"
                        : "");
    }
}
