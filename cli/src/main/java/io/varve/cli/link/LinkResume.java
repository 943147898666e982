// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.link;

import io.varve.admin.CommandFailure;
import io.varve.admin.links.Links;
import io.varve.broker.feature.link.LinkRoutes;
import io.varve.broker.feature.link.LinkStatus;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.Output;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `varve link resume`
@Command(
        name = "resume",
        description =
                "Goes on copying, and checks stopped partitions again. Can give the link another login or address.",
        footer = {
            "",
            "Examples:",
            "  varve link resume prod",
            "  varve link resume prod --from-config client.properties"
        })
final class LinkResume implements Callable<Integer> {
    @Mixin private final Output output = new Output();
    @Mixin private final ClusterAccess cluster = new ClusterAccess();

    @Parameters(index = "0", paramLabel = "NAME")
    private String name = "";

    @Option(
            names = "--from",
            paramLabel = "HOST:PORT",
            description = "another address of the same cluster")
    private @Nullable String from;

    @Option(
            names = "--from-config",
            paramLabel = "FILE",
            description =
                    "a client.properties with TLS and the login for the source; the stores that it names are read here")
    private @Nullable Path fromConfig;

    @Option(
            names = "--accept-loss",
            description =
                    "where status says marker-lost, abort that transaction here, although the source may have committed it")
    private boolean acceptLoss;

    @Override
    public Integer call() throws CommandFailure {
        Map<String, String> settings =
                fromConfig == null ? null : LinkText.settings(fromConfig, output);
        LinkStatus link =
                new Links(cluster)
                        .resume(name, new LinkRoutes.NewSource(from, settings, acceptLoss));
        output.print(link, "resumed " + LinkText.status(link));
        return ExitCode.DONE;
    }
}
