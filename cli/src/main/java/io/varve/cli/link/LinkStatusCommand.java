// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.link;

import io.varve.admin.CommandFailure;
import io.varve.admin.links.Links;
import io.varve.broker.feature.link.LinkStatus;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.Output;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `varve link status`
@Command(
        name = "status",
        description = "The lag of each linked topic, and what has happened at the source.",
        footer = {
            "",
            "Exit code 1 when a link has a problem.",
            "Example:",
            "  varve link status prod"
        })
final class LinkStatusCommand implements Callable<Integer> {
    @Mixin private final Output output = new Output();
    @Mixin private final ClusterAccess cluster = new ClusterAccess();

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "NAME",
            description = "without it, all links")
    private @Nullable String name;

    @Override
    public Integer call() throws CommandFailure {
        Links links = new Links(cluster);
        LinkStatus.All all =
                name == null ? links.list() : new LinkStatus.All(List.of(links.status(name)));
        output.print(
                all,
                all.links().isEmpty()
                        ? LinkText.list(all.links())
                        : all.links().stream()
                                .map(LinkText::status)
                                .collect(Collectors.joining("\n")));
        return all.links().stream().allMatch(link -> link.problems().isEmpty())
                ? ExitCode.DONE
                : ExitCode.BAD_NEWS;
    }
}
