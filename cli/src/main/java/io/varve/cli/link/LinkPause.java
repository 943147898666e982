// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.link;

import io.varve.admin.CommandFailure;
import io.varve.admin.links.Links;
import io.varve.broker.feature.link.LinkStatus;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.Output;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `varve link pause`
@Command(
        name = "pause",
        description =
                "Stops copying, and gives up a promotion that waits. The topics stay read-only.",
        footer = {"", "Example:", "  varve link pause prod"})
final class LinkPause implements Callable<Integer> {
    @Mixin private final Output output = new Output();
    @Mixin private final ClusterAccess cluster = new ClusterAccess();

    @Parameters(index = "0", paramLabel = "NAME")
    private String name = "";

    @Override
    public Integer call() throws CommandFailure {
        LinkStatus link = new Links(cluster).pause(name);
        output.print(
                link,
                "paused link "
                        + name
                        + "; records that expire at the source before `varve link resume "
                        + name
                        + "` never arrive\n");
        return ExitCode.DONE;
    }
}
