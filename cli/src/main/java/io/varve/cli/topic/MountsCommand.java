// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.topic;

import io.varve.admin.CommandFailure;
import io.varve.admin.topics.Mounts;
import io.varve.broker.feature.mount.MountStatus;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.Output;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `varve mounts`
@Command(
        name = "mounts",
        description = "The mounted topics, with their staleness and problems.",
        footer = {"", "Exit code 1 when one has a problem.", "Example:", "  varve mounts"})
public final class MountsCommand implements Callable<Integer> {
    @Mixin private final Output output = new Output();

    @Mixin private final ClusterAccess cluster = new ClusterAccess();

    @Override
    public Integer call() throws CommandFailure {
        MountStatus.All all = new Mounts(cluster).list();
        output.print(all, MountText.list(all.mounts()));
        return all.mounts().stream().allMatch(mount -> mount.problems().isEmpty())
                ? ExitCode.DONE
                : ExitCode.BAD_NEWS;
    }
}
