// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.recover;

import io.varve.admin.CommandFailure;
import io.varve.admin.recovery.RecordUndo;
import io.varve.broker.feature.undo.UndoReport;
import io.varve.broker.feature.undo.UndoRequest;
import io.varve.broker.http.AdminView.ClusterInfo;
import io.varve.cli.shell.BucketAccess;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.Confirmation;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.Output;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.VersionTooNewException;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.TimeText;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.snapshot.Lineage;
import io.varve.recovery.snapshot.Moment;
import java.time.Instant;
import java.time.ZoneId;

/// What the commands say and ask that put records back or leave them out. Owner: one command.
record UndoDialogue(
        Output output, BucketAccess bucket, ClusterAccess cluster, Confirmation confirmation) {
    /// @return the exit code
    int undo(UndoRequest request) throws CommandFailure {
        RecordUndo undo = new RecordUndo(cluster, request);
        try (ObjectStore store = bucket.open()) {
            requireRunning(clusterIn(store));
            if (!confirmation.unasked()) {
                RecordUndo.Result plan = undo.counted(undo.plan(), store);
                explain(plan.report());
                if (!confirmation.granted(output, String.join("; ", plan.lines()))) {
                    output.print(plan, "nothing changed\n");
                    return confirmation.dryRun() ? ExitCode.DONE : ExitCode.BAD_NEWS;
                }
            }
            RecordUndo.Result done = undo.run(store, cluster.clientProperties());
            if (confirmation.unasked()) {
                explain(done.report());
            } else {
                done.report().problems().forEach(problem -> output.say("warning: " + problem));
            }
            output.print(done, String.join("\n", done.lines()) + "\n");
            return done.report().problems().isEmpty() ? ExitCode.DONE : ExitCode.BAD_NEWS;
        } catch (RecoveryException | CorruptObjectException | VersionTooNewException e) {
            throw new CommandFailure(e.getMessage() + ": --bucket=" + bucket.url(), e);
        } catch (ObjectStoreException e) {
            throw bucket.failure("cannot read the keys; run it again, it goes on where it was", e);
        }
    }

    private void explain(UndoReport report) {
        UndoReport.Cut from = report.from();
        UndoReport.Cut until = report.until();
        if (from != null && report.kind() != UndoRequest.Kind.TAKE_BACK) {
            output.say(
                    "counting from the cut of "
                            + time(from)
                            + (until == null ? "" : " to that of " + time(until)));
        }
        report.notes().forEach(output::say);
        report.problems().forEach(problem -> output.say("warning: " + problem));
    }

    private static String time(UndoReport.Cut cut) {
        return TimeText.show(Instant.ofEpochMilli(cut.timeMs()), ZoneId.systemDefault());
    }

    private String clusterIn(ObjectStore store) throws CommandFailure, RecoveryException {
        try {
            return Lineage.read(store).identity().clusterId();
        } catch (ObjectStoreException e) {
            throw bucket.failure("cannot read the bucket", e);
        }
    }

    void requireSameCluster() throws CommandFailure {
        requireRunning(
                bucket.read(
                        "cannot read the bucket",
                        store -> Lineage.read(store).identity().clusterId()));
    }

    private void requireRunning(String named) throws CommandFailure {
        String running =
                cluster.brokers().getFirst().get("/api/v1/cluster", ClusterInfo.class).clusterId();
        if (!running.equals(named)) {
            throw new CommandFailure(
                    "the bucket is of cluster "
                            + named
                            + ", and the brokers at "
                            + cluster.bootstrap()
                            + " are of "
                            + running
                            + "; correct --bucket or --bootstrap");
        }
    }

    /// @param option for the message
    static UndoRequest.When time(String option, String text, Instant now) throws CommandFailure {
        if (Moment.Before.named(text).isPresent()) {
            return new UndoRequest.When(null, text.strip());
        }
        try {
            return UndoRequest.When.at(
                    TimeText.parse(text, now, ZoneId.systemDefault()).toEpochMilli());
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(option + ": " + e.getMessage(), e);
        }
    }
}
