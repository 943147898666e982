// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.link;

import io.varve.admin.CommandFailure;
import io.varve.admin.links.Links;
import io.varve.broker.feature.link.LinkRoutes;
import io.varve.broker.feature.link.LinkStatus;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.Confirmation;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.Output;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `varve link delete`
@Command(
        name = "delete",
        description =
                "Deletes a link. Its topics stay with the records that have arrived, and become writable.",
        footer = {"", "Example:", "  varve link delete prod --yes"})
final class LinkDelete implements Callable<Integer> {
    @Mixin private final Output output = new Output();
    @Mixin private final ClusterAccess cluster = new ClusterAccess();
    @Mixin private final Confirmation confirmation = new Confirmation();

    @Parameters(index = "0", paramLabel = "NAME")
    private String name = "";

    /// What is printed.
    ///
    /// @param topics they were still linked; they stay, as ordinary topics
    record Deleted(String name, boolean done, List<String> topics, List<String> notWritableYet) {}

    @Override
    public Integer call() throws CommandFailure {
        Links links = new Links(cluster);
        LinkStatus link = links.status(name);
        List<String> topics = link.topics().stream().map(LinkStatus.Topic::topic).toList();
        boolean harmless = link.state() == LinkStatus.State.promoted && !confirmation.dryRun();
        if (!harmless
                && !confirmation.granted(
                        output,
                        "delete link "
                                + name
                                + ", abort open transactions in its topics and make them writable, so that they can never follow again ("
                                + LinkText.names(topics)
                                + ")")) {
            output.print(new Deleted(name, false, topics, List.of()), "nothing deleted\n");
            return confirmation.dryRun() ? ExitCode.DONE : ExitCode.BAD_NEWS;
        }
        LinkRoutes.DeletedLink deleted = links.delete(name);
        output.print(
                new Deleted(name, true, deleted.topics(), deleted.notWritableYet()),
                "deleted link "
                        + name
                        + "; its topics, group offsets and ACLs stay\n"
                        + (deleted.topics().isEmpty()
                                ? ""
                                : "ordinary topics from now on: "
                                        + LinkText.names(deleted.topics())
                                        + "\n")
                        + (deleted.notWritableYet().isEmpty()
                                ? ""
                                : "writable when their partitions have leaders: "
                                        + LinkText.names(deleted.notWritableYet())
                                        + "\n"));
        return ExitCode.DONE;
    }
}
