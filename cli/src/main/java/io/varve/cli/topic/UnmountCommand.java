// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.topic;

import io.varve.admin.CommandFailure;
import io.varve.admin.groups.GroupLags;
import io.varve.admin.topics.Mounts;
import io.varve.broker.feature.mount.MountRoutes;
import io.varve.broker.feature.mount.MountStatus;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.Confirmation;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.Output;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `varve unmount`
@Command(
        name = "unmount",
        description = "Removes a mounted topic. The writer's bucket does not change.",
        footer = {
            "",
            "Asks first if groups have offsets in the topic, because these are deleted.",
            "Example:",
            "  varve unmount prod-orders"
        })
public final class UnmountCommand implements Callable<Integer> {
    @Mixin private final Output output = new Output();

    @Mixin private final ClusterAccess cluster = new ClusterAccess();

    @Mixin private final Confirmation confirmation = new Confirmation();

    @Parameters(index = "0", paramLabel = "NAME")
    private String name = "";

    @Override
    public Integer call() throws CommandFailure {
        Mounts mounts = new Mounts(cluster);
        MountStatus mount = mounts.status(name);
        if ((confirmation.dryRun() || mayHaveGroups())
                && !confirmation.granted(
                        output,
                        "unmount " + name + ", and delete the offsets that groups have in it")) {
            output.print(new MountRoutes.Unmounted(name, false), "nothing unmounted\n");
            return confirmation.dryRun() ? ExitCode.DONE : ExitCode.BAD_NEWS;
        }
        output.print(
                mounts.unmount(name),
                "unmounted " + name + "; its records stay in " + mount.bucket() + "\n");
        return ExitCode.DONE;
    }

    private boolean mayHaveGroups() throws CommandFailure {
        GroupLags.Groups groups = new GroupLags(cluster, true).ofTopic(name, 1);
        return !groups.groups().isEmpty() || !groups.gaps().isEmpty();
    }
}
