// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.cluster;

import io.varve.admin.CommandFailure;
import io.varve.admin.cluster.RestoreWindows;
import io.varve.broker.feature.status.WindowRoutes;
import io.varve.broker.feature.status.WindowRoutes.TopicWindow;
import io.varve.broker.feature.status.WindowRoutes.Windows;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.Confirmation;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.Output;
import io.varve.cli.shell.Table;
import io.varve.manifest.metadata.RestoreWindow;
import io.varve.objectstore.TimeText;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `varve cluster window`
@Command(
        name = "window",
        description =
                "Shows or sets the restore window: how long the bucket keeps what was removed.",
        footer = {
            "",
            "A shorter window takes effect when the old one has passed. With --force it does at once, and what is older is deleted for good.",
            "Examples:",
            "  varve cluster window",
            "  varve cluster window --set 3d",
            "  varve cluster window --topic customers --set 0 --force"
        })
final class ClusterWindow implements Callable<Integer> {
    @Mixin private final Output output = new Output();

    @Mixin private final ClusterAccess cluster = new ClusterAccess();

    @Mixin private final Confirmation confirmation = new Confirmation();

    @Option(
            names = "--set",
            description = "the new window: milliseconds, or such as 90m, 12h, 3d",
            paramLabel = "TIME")
    private @Nullable String set;

    @Option(
            names = "--topic",
            description = "of this topic, not of the cluster; a deleted topic by its id",
            paramLabel = "NAME")
    private @Nullable String topic;

    @Option(
            names = "--force",
            description = "a shorter window takes effect now; that of a deleted topic ends")
    private boolean force;

    @Override
    public Integer call() throws CommandFailure {
        String text = set;
        OptionalLong ms = text == null ? OptionalLong.empty() : OptionalLong.of(millis(text));
        RestoreWindows operations = new RestoreWindows(cluster, topic);
        Windows windows = ms.isEmpty() && !force ? operations.shown() : operations.all();
        if ((force || (ms.isPresent() && confirmation.dryRun()))
                && !confirmation.granted(output, intent(ms))) {
            return ExitCode.DONE;
        }
        if (ms.isPresent()) {
            operations.set(ms.getAsLong());
            windows = operations.all();
        }
        if (force) {
            windows = operations.force();
        }
        output.print(windows, text(windows));
        return ExitCode.DONE;
    }

    private static long millis(String text) throws CommandFailure {
        String plain = text.strip().toLowerCase(Locale.ROOT);
        return (plain.matches("[0-9]{1,18}")
                        ? Optional.of(Long.parseLong(plain))
                        : TimeText.duration(plain).map(Duration::toMillis))
                .filter(ms -> ms <= RestoreWindow.MAX_MS)
                .orElseThrow(() ->
                        new CommandFailure(
                                "not a window: --set="
                                        + text
                                        + "; give milliseconds, or such as 90m, 12h, 3d, up to ten years"));
    }

    private String intent(OptionalLong ms) {
        return "put "
                + (ms.isPresent()
                        ? "a restore window of " + span(ms.getAsLong())
                        : "the shorter restore window")
                + (force ? " in force now" : " in place")
                + " for "
                + (topic == null ? "the cluster" : "topic " + topic)
                + (force ? ", and delete for good what only the old one keeps" : "");
    }

    private static String text(Windows windows) {
        Table table = new Table("OF", "WINDOW", "OLDEST MOMENT", "PENDING");
        row(table, "the cluster", windows.cluster());
        for (TopicWindow each : windows.topics()) {
            row(
                    table,
                    each.topic() == null
                            ? "deleted topic " + each.topicId()
                            : "topic " + each.topic(),
                    each.window());
        }
        return table.toString();
    }

    private static void row(Table table, String of, WindowRoutes.Window window) {
        Long oldestMs = window.oldestMs();
        Long shortenedAtMs = window.shortenedAtMs();
        table.row(
                of,
                span(window.inForceMs()),
                oldestMs == null ? "none" : time(oldestMs),
                shortenedAtMs == null ? "" : span(window.setMs()) + " from " + time(shortenedAtMs));
    }

    /// As `24h` or `1h30m`.
    private static String span(long ms) {
        return ms == 0
                ? "0"
                : Duration.ofMillis(ms)
                        .toString()
                        .substring("PT".length())
                        .toLowerCase(Locale.ROOT);
    }

    private static String time(long ms) {
        return Instant.ofEpochSecond(Math.ceilDiv(ms, 1_000)).toString();
    }
}
