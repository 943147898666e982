// SPDX-License-Identifier: Apache-2.0
package io.varve.cli;

import io.varve.cli.acl.AclCommand;
import io.varve.cli.archive.ArchiveCommand;
import io.varve.cli.audit.AuditCommand;
import io.varve.cli.bucket.BucketCommand;
import io.varve.cli.cert.CertCommand;
import io.varve.cli.cluster.ClusterCommand;
import io.varve.cli.config.ConfigCommand;
import io.varve.cli.console.ConsoleCommand;
import io.varve.cli.data.ConsumeCommand;
import io.varve.cli.data.ProduceCommand;
import io.varve.cli.demo.DemoCommand;
import io.varve.cli.doctor.DebugCommand;
import io.varve.cli.doctor.DoctorCommand;
import io.varve.cli.export.ExportCommand;
import io.varve.cli.group.GroupCommand;
import io.varve.cli.link.LinkCommand;
import io.varve.cli.point.RestorePointCommand;
import io.varve.cli.profile.ProfileCommand;
import io.varve.cli.quota.QuotaCommand;
import io.varve.cli.recover.RecoverCommand;
import io.varve.cli.server.DevCommand;
import io.varve.cli.server.ServerCommand;
import io.varve.cli.token.TokenCommand;
import io.varve.cli.topic.MountCommand;
import io.varve.cli.topic.MountsCommand;
import io.varve.cli.topic.TopicCommand;
import io.varve.cli.topic.UnmountCommand;
import io.varve.cli.transaction.TransactionCommand;
import io.varve.cli.user.UserCommand;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/// The root of all commands.
@Command(
        name = "varve",
        description = "A Kafka-compatible broker whose archive can rebuild it.",
        footer = {
            "",
            "Start here; the second shows all of it in a minute:",
            "  varve dev",
            "  varve demo"
        },
        mixinStandardHelpOptions = true,
        scope = ScopeType.INHERIT,
        versionProvider = Version.class,
        synopsisSubcommandLabel = "COMMAND")
final class Varve implements Runnable {
    /// In the order of the help.
    private static final List<Class<?>> COMMANDS =
            List.of(
                    DemoCommand.class,
                    DevCommand.class,
                    ServerCommand.class,
                    TopicCommand.class,
                    ProduceCommand.class,
                    ConsumeCommand.class,
                    GroupCommand.class,
                    ConfigCommand.class,
                    TransactionCommand.class,
                    UserCommand.class,
                    AclCommand.class,
                    QuotaCommand.class,
                    TokenCommand.class,
                    CertCommand.class,
                    ProfileCommand.class,
                    ClusterCommand.class,
                    ArchiveCommand.class,
                    BucketCommand.class,
                    RestorePointCommand.class,
                    RecoverCommand.class,
                    ExportCommand.class,
                    LinkCommand.class,
                    MountCommand.class,
                    MountsCommand.class,
                    UnmountCommand.class,
                    AuditCommand.class,
                    ConsoleCommand.class,
                    DoctorCommand.class,
                    DebugCommand.class,
                    CompletionCommand.class,
                    TrainCommand.class,
                    VersionCommand.class);

    @Option(
            names = "--verbose",
            scope = ScopeType.INHERIT,
            description = "stack traces with errors, and warnings of the libraries")
    private boolean verbose;

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    /// A command line with all commands.
    static CommandLine withAllCommands() {
        return with(COMMANDS);
    }

    /// A command line for these arguments: with the one command that they name, because to build
    /// all of them takes longer than many of them run; with all of them where they name none.
    static CommandLine commandsFor(String... arguments) {
        List<Class<?>> named =
                COMMANDS.stream()
                        .filter(command ->
                                arguments.length > 0 && name(command).equals(arguments[0]))
                        .filter(command -> command != CompletionCommand.class)
                        .toList();
        return with(named.isEmpty() ? COMMANDS : named);
    }

    private static CommandLine with(List<Class<?>> commands) {
        CommandLine line = new CommandLine(new Varve());
        commands.forEach(command -> line.addSubcommand(name(command), new CommandLine(command)));
        return line;
    }

    private static String name(Class<?> command) {
        return command.getAnnotation(Command.class).name();
    }

    static boolean verbose(CommandLine.ParseResult parsed) {
        return parsed.commandSpec().root().userObject() instanceof Varve varve && varve.verbose;
    }

    @Override
    public void run() {
        throw new CommandLine.ParameterException(spec.commandLine(), "a command is missing");
    }
}
