// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.shell;

import io.varve.admin.CommandFailure;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/// The `--timeout` of a command that waits for the cluster, and the waiting itself. The cluster
/// goes on when the time is over. Owner: one command.
public final class TimeLimit {
    private static final Duration LOOK = Duration.ofMillis(500);

    /// What a command waits for is said at most this often, and only when it has changed.
    private static final Duration SAY_EVERY = Duration.ofSeconds(5);

    /// A longer line would wrap, and could not be written over.
    private static final int LINE_CHARS_MAX = 60;

    @Option(
            names = "--timeout",
            description =
                    "stop waiting after this time, with exit code 1; the cluster goes on (default: ${DEFAULT-VALUE})",
            defaultValue = "600",
            paramLabel = "SECONDS")
    private int seconds;

    /// For a command that waits as long as it takes.
    public static TimeLimit none() {
        TimeLimit limit = new TimeLimit();
        limit.seconds = Integer.MAX_VALUE;
        return limit;
    }

    /// Looks at the cluster.
    public interface Look {
        /// @return one line for each thing that is not done; empty when all is
        List<String> waitingFor() throws CommandFailure;
    }

    /// To be called before anything is changed.
    public void check() throws CommandFailure {
        if (seconds < 1) {
            throw new CommandFailure(
                    "not a time limit: --timeout=" + seconds + "; give 1 second or more");
        }
    }

    /// @param again the command that waits again
    /// @return what is not done when the time is over; empty when all is
    public List<String> await(Output output, String again, Look look) throws CommandFailure {
        AtomicReference<String> shown = new AtomicReference<>("waiting");
        try (ProgressLine line = ProgressLine.onTerminal(output, shown::get)) {
            return await(
                    output,
                    again,
                    line,
                    () -> {
                        List<String> left = look.waitingFor();
                        shown.set(
                                left.size() == 1 && left.getFirst().length() < LINE_CHARS_MAX
                                        ? "waiting for " + left.getFirst()
                                        : "left to wait for: " + left.size());
                        return left;
                    });
        }
    }

    private List<String> await(Output output, String again, ProgressLine line, Look look)
            throws CommandFailure {
        long beganNs = System.nanoTime();
        long saidNs = beganNs;
        List<String> said = List.of();
        for (List<String> left = look.waitingFor(); !left.isEmpty(); left = look.waitingFor()) {
            long nowNs = System.nanoTime();
            if (nowNs - beganNs >= TimeUnit.SECONDS.toNanos(seconds)) {
                line.end();
                output.say(
                        "not done after "
                                + seconds
                                + " s; the cluster goes on by itself, and `"
                                + again
                                + "` waits again");
                return left;
            }
            if (nowNs - saidNs >= SAY_EVERY.toNanos() && !left.equals(said)) {
                line.end();
                output.say(text(left).stripTrailing());
                said = left;
                saidNs = nowNs;
            }
            LockSupport.parkNanos(LOOK.toNanos());
        }
        return List.of();
    }

    public static String text(List<String> waitingFor) {
        return waitingFor.stream()
                .map(line -> "waiting for " + line + "\n")
                .collect(Collectors.joining());
    }
}
