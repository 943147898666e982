// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.recover;

import io.varve.admin.CommandFailure;
import io.varve.objectstore.TimeText;
import io.varve.recovery.snapshot.Moment;
import java.time.Instant;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that name an earlier moment of a cluster.
public final class MomentOptions {
    @Option(
            names = "--at",
            description =
                    "go back to this time: 2026-03-01T14:02:00Z, 14:02, '20m ago', epoch milliseconds, or a CUT of recover list",
            paramLabel = "TIME")
    private @Nullable String at;

    @Option(names = "--point", description = "go back to this restore point", paramLabel = "NAME")
    private @Nullable String point;

    /// `20m ago` means the same time in every step of a command.
    private final Instant now = Instant.now();

    /// As it was typed: the same when a command is repeated later.
    public String typed() {
        return "at=" + at + " point=" + point;
    }

    public boolean given() {
        return at != null || point != null;
    }

    /// The newest tick when neither option is given.
    public Moment moment() throws CommandFailure {
        if (at != null && point != null) {
            throw new CommandFailure("--at and --point name two moments: give one of them");
        }
        if (point != null) {
            return Moment.named(point);
        }
        if (at == null) {
            return Moment.NEWEST_TICK;
        }
        if (Moment.Before.named(at).isPresent()) {
            return Moment.named(at);
        }
        try {
            return new Moment.At(TimeText.parse(at, now, ZoneId.systemDefault()));
        } catch (IllegalArgumentException e) {
            throw new CommandFailure("--at: " + e.getMessage(), e);
        }
    }

    Moment moment(IgnoreTicks ignoreTicks) throws CommandFailure {
        if (ignoreTicks.given() && given()) {
            throw new CommandFailure(
                    "--ignore-ticks takes the newest records, so it does not go with --at or --point");
        }
        return ignoreTicks.given() ? Moment.END_OF_JOURNALS : moment();
    }
}
