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

/// `varve link list`
@Command(
        name = "list",
        description = "The links, with their lag.",
        footer = {"", "Example:", "  varve link list"})
final class LinkList implements Callable<Integer> {
    @Mixin private final Output output = new Output();
    @Mixin private final ClusterAccess cluster = new ClusterAccess();

    @Override
    public Integer call() throws CommandFailure {
        LinkStatus.All all = new Links(cluster).list();
        output.print(all, LinkText.list(all.links()));
        return ExitCode.DONE;
    }
}
