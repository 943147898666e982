// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.recover;

import io.varve.admin.CommandFailure;
import io.varve.admin.recovery.RetentionView;
import io.varve.admin.recovery.TopicRecovery;
import io.varve.admin.recovery.TopicsRestored;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.Confirmation;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.Output;
import io.varve.recovery.topic.TopicRequest;
import java.time.InstantSource;

/// What `recover run --topic` and `topic undelete` say and ask. Owner: one command.
record TopicDialogue(Output output, ClusterAccess cluster, Confirmation confirmation)
        implements TopicRecovery.Operator {
    /// @see TopicRecovery#run
    /// @return the exit code
    int restore(
            TopicRequest request,
            boolean force,
            TopicRecovery.Source source,
            String typed,
            boolean copy)
            throws CommandFailure {
        TopicsRestored done =
                new TopicRecovery(cluster, this, request, force, InstantSource.system())
                        .run(source, typed, copy)
                        .orElse(null);
        if (done == null) {
            return ExitCode.DONE;
        }
        output.print(done.result(), ReportText.run(done.result()));
        if (done.canContinue()) {
            say(
                    "a broker of an earlier version cannot remove members: stop them and repeat this command within an hour: it then only sets the offsets, of all these groups");
        }
        return done.whole() ? ExitCode.DONE : ExitCode.BAD_NEWS;
    }

    @Override
    public void say(String message) {
        output.say(message);
    }

    @Override
    public void show(RetentionView retention) {
        say(RetentionText.of(retention).strip());
    }

    @Override
    public void recommendGap(long offsets) {
        say(TopicPlanView.recommended(offsets).strip());
    }

    @Override
    public boolean dryRun() {
        return confirmation.dryRun();
    }

    @Override
    public boolean agrees(String intent) throws CommandFailure {
        return confirmation.granted(
                output, "restore into the cluster at " + cluster.bootstrap() + ": " + intent);
    }
}
