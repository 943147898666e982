// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.group;

import io.varve.admin.CommandFailure;
import io.varve.admin.groups.GroupSeeks;
import io.varve.admin.groups.SeekPlan;
import io.varve.admin.groups.SeekTarget;
import io.varve.cli.shell.BucketAccess;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.Confirmation;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.OptionalBucket;
import io.varve.cli.shell.Output;
import io.varve.cli.shell.StartPosition;
import io.varve.cli.shell.Table;
import io.varve.objectstore.TimeText;
import io.varve.recovery.history.PastOffsets;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `varve group seek`
@Command(
        name = "seek",
        description = "Sets where a group goes on reading. Its members join again and go on there.",
        modelTransformer = OptionalBucket.class,
        footer = {
            "",
            "Examples:",
            "  varve group seek billing --to earliest",
            "  varve group seek billing --topic orders --to 2026-01-31T12:00:00Z --dry-run",
            "  varve group seek billing --topic orders:3 --shift 1",
            "  varve group seek billing --as-of 14:02 --dry-run"
        })
final class GroupSeek implements Callable<Integer> {
    @Mixin private final Output output = new Output();
    @Mixin private final ClusterAccess cluster = new ClusterAccess();
    @Mixin private final Confirmation confirmation = new Confirmation();
    @Mixin private final BucketAccess bucket = new BucketAccess();

    @Parameters(index = "0", paramLabel = "NAME")
    private String name = "";

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            description =
                    "Topics, as orders, or as orders:0,3 for some partitions. Default: what the group has read.")
    private List<String> topics = List.of();

    @Option(
            names = "--to",
            paramLabel = "OFFSET|TIME",
            description = "An offset, a time such as 2026-01-31T12:00:00Z, earliest or latest.")
    private @Nullable String to;

    @Option(
            names = "--shift",
            paramLabel = "N",
            description =
                    "Instead of --to: so many offsets further in each partition, or back with -N.")
    private @Nullable Long shift;

    @Option(
            names = "--as-of",
            paramLabel = "TIME",
            description =
                    "Instead of --to: the offsets that the group had then, also if it was deleted. A time of the restore window, such as 14:02 or '20m ago'.")
    private @Nullable String asOf;

    @Option(
            names = "--recreated",
            description =
                    "With --as-of: also in topics that were created again since, as by topic undelete.")
    private boolean recreated;

    /// What is printed.
    record Moved(String group, List<Row> partitions, boolean done) {}

    /// What is printed with `--as-of`.
    ///
    /// @param notes what could not be set as it was
    record MovedBack(
            String group, List<Row> partitions, boolean done, String asOf, List<String> notes) {}

    /// One partition, and the offset at which the group goes on.
    record Row(String topic, int partition, long offset) {}

    @Override
    public Integer call() throws CommandFailure {
        if (Stream.of(to, asOf, shift).filter(Objects::nonNull).count() != 1) {
            throw new CommandFailure(
                    "give either --to OFFSET|TIME or --as-of TIME or --shift N; see varve group seek --help");
        }
        if (asOf == null && (recreated || !bucket.url().isEmpty())) {
            throw new CommandFailure(
                    "--recreated and --bucket go with --as-of, not with "
                            + (to == null ? "--shift" : "--to"));
        }
        Instant then = asOf == null ? null : time(asOf);
        SeekTarget given =
                to != null
                        ? target(StartPosition.parse("--to", to))
                        : new SeekTarget.Shift(Objects.requireNonNullElse(shift, 0L));
        try (Admin admin = cluster.admin()) {
            GroupSeeks seeks = new GroupSeeks(cluster, admin);
            return seek(
                    seeks,
                    then == null
                            ? given
                            : new SeekTarget.AsOf(
                                    past(seeks, then), recreated, ZoneId.systemDefault()));
        }
    }

    private static Instant time(String text) throws CommandFailure {
        try {
            return TimeText.parse(text, Instant.now(), ZoneId.systemDefault());
        } catch (IllegalArgumentException e) {
            throw new CommandFailure("--as-of: " + e.getMessage(), e);
        }
    }

    private static SeekTarget target(StartPosition position) {
        return switch (position) {
            case StartPosition.Earliest _ -> new SeekTarget.Earliest();
            case StartPosition.Latest _ -> new SeekTarget.Latest();
            case StartPosition.At(long offset) -> new SeekTarget.At(offset);
            case StartPosition.Since(Instant time) -> new SeekTarget.Since(time);
        };
    }

    private PastOffsets past(GroupSeeks seeks, Instant time) throws CommandFailure {
        return bucket.url().isEmpty()
                ? seeks.past(name, time)
                : bucket.read(
                        "cannot read the offsets of group " + name,
                        store -> PastOffsets.read(store, name, time));
    }

    private int seek(GroupSeeks seeks, SeekTarget target) throws CommandFailure {
        SeekPlan plan = seeks.plan(name, topics, target, note -> output.say("warning: " + note));
        List<Row> rows =
                plan.partitions().stream()
                        .map(move -> new Row(move.topic(), move.partition(), move.offset()))
                        .toList();
        Table table = new Table("TOPIC", "PARTITION", "OFFSET");
        rows.forEach(row -> table.row(row.topic(), row.partition(), row.offset()));
        String where =
                target instanceof SeekTarget.AsOf back
                        ? "to those of " + back.then()
                        : to != null ? "to " + to : "with a shift of " + shift;
        boolean granted =
                confirmation.granted(
                        output,
                        "set "
                                + rows.size()
                                + " offsets of group "
                                + name
                                + " "
                                + where
                                + (plan.active()
                                        ? "; its members are removed, and join again"
                                        : ""));
        if (granted) {
            seeks.apply(plan);
        }
        output.print(
                target instanceof SeekTarget.AsOf back
                        ? new MovedBack(name, rows, granted, back.past().knownAt(), plan.notes())
                        : new Moved(name, rows, granted),
                table.toString());
        return granted || confirmation.dryRun() ? ExitCode.DONE : ExitCode.BAD_NEWS;
    }
}
