// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.cluster;

import io.varve.admin.CommandFailure;
import io.varve.admin.cluster.Drains;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.Output;
import io.varve.cli.shell.TimeLimit;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `varve cluster replace`
@Command(
        name = "replace",
        description =
                "Gives up a broker that is dead for good: other brokers get its replicas, and the cluster forgets it.",
        footer = {
            "",
            "Start the new broker first. Returns when the new replicas are in sync, and says meanwhile what it waits for. Exit code 1 after --timeout. The replicas move on then; run the command again to finish, as when it was broken off.",
            "Example:",
            "  varve cluster replace 3"
        })
final class ClusterReplace implements Callable<Integer> {
    @Mixin private final Output output = new Output();
    @Mixin private final ClusterAccess cluster = new ClusterAccess();

    @Mixin private final TimeLimit limit = new TimeLimit();

    @Parameters(paramLabel = "BROKER", description = "the dead broker's node id")
    private int broker;

    /// @param shards those that it had replicas of
    /// @param waitingFor what is not done; the cluster has forgotten the broker when this is empty
    record Replaced(int broker, List<Integer> shards, List<String> waitingFor) {}

    @Override
    public Integer call() throws CommandFailure {
        limit.check();
        Drains drains = new Drains(cluster);
        List<Integer> shards = drains.beginReplacing(broker);
        List<String> left =
                limit.await(
                        output,
                        "varve cluster replace " + broker,
                        () -> drains.replacing(broker, shards));
        if (!left.isEmpty()) {
            output.print(
                    new Replaced(broker, shards, left),
                    "broker " + broker + " is not replaced yet\n" + TimeLimit.text(left));
            return ExitCode.BAD_NEWS;
        }
        var _ = drains.forget(broker);
        output.print(
                new Replaced(broker, shards, left),
                "broker " + broker + " is replaced: others carry its shards " + shards + "\n");
        return ExitCode.DONE;
    }
}
