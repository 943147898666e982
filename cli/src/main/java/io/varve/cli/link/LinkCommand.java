// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.link;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// `varve link`
@Command(
        name = "link",
        description =
                "Follows another Kafka cluster at the same offsets: as its backup, or to take its place.",
        footer = {
            "",
            "Examples:",
            "  varve link create prod --from kafka-1:9092",
            "  varve link status prod",
            "  varve link promote prod"
        },
        subcommands = {
            LinkCreate.class,
            LinkList.class,
            LinkStatusCommand.class,
            LinkPause.class,
            LinkResume.class,
            LinkPromote.class,
            LinkDelete.class
        })
public final class LinkCommand implements Runnable {
    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    @Override
    public void run() {
        throw new CommandLine.ParameterException(spec.commandLine(), "a command is missing");
    }
}
