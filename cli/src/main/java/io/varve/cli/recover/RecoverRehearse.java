// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.recover;

import io.varve.admin.CommandFailure;
import io.varve.admin.rehearsal.Rehearsal;
import io.varve.admin.rehearsal.RehearsalLevel;
import io.varve.admin.rehearsal.RehearsalView;
import io.varve.admin.rehearsal.ScratchBroker;
import io.varve.admin.rehearsal.ScratchFolder;
import io.varve.cli.server.ProductVersion;
import io.varve.cli.shell.BucketAccess;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.OnSignal;
import io.varve.cli.shell.Output;
import io.varve.manifest.VersionTooNewException;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStores;
import io.varve.recovery.RecoveryException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `varve recover rehearse`
@Command(
        name = "rehearse",
        description =
                "Tries a restore in scratch space, with a real broker and real clients. It only reads the bucket, so the cluster may be running.",
        footer = {
            "",
            "Exit code 1 when the verdict is failed.",
            "Examples:",
            "  varve recover rehearse --bucket file:///var/lib/varve/bucket",
            "  varve recover rehearse --bucket file:///var/lib/varve/bucket --at 14:02 --keep"
        })
final class RecoverRehearse implements Callable<Integer> {
    private static final int PORT_MAX = 65_535;

    @Mixin private final Output output = new Output();
    @Mixin private final BucketAccess bucket = new BucketAccess();
    @Mixin private final MomentOptions moment = new MomentOptions();

    @Option(
            names = "--level",
            description =
                    "which records are read: ${COMPLETION-CANDIDATES} (default: samples; with --keep: ends)",
            paramLabel = "LEVEL")
    private @Nullable RehearsalLevel level;

    @Option(
            names = "--keep",
            description =
                    "leave the broker running, as a writable copy of the cluster, until Ctrl-C")
    private boolean keep;

    @Option(
            names = "--kafka-port",
            description = "with --keep: its port on 127.0.0.1 (default: any free one)",
            paramLabel = "PORT")
    private int kafkaPort;

    @Option(
            names = "--copy-journals",
            description =
                    "take the newest records into scratch space however large they are, so that the copy is good for the whole restore window")
    private boolean copyJournals;

    @Option(
            names = "--scratch",
            description = "folder for scratch space (default: the temporary folder)",
            paramLabel = "DIR")
    private Path scratch = Path.of(System.getProperty("java.io.tmpdir"));

    /// For `rehearse.cron`: ends when standard input does, and so with the broker that started it.
    @Option(names = "--attached", hidden = true)
    private boolean attached;

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    private volatile boolean serving;
    private volatile boolean interrupted;

    @Override
    public Integer call() throws CommandFailure {
        Rehearsal.Order order = order();
        if (attached) {
            Thread.ofPlatform().daemon().name("attached").start(RecoverRehearse::exitWithInput);
        }
        try (ObjectStore store = bucket.openUnwritable()) {
            ScratchFolder folder = scratchFolder();
            ScratchBroker broker = new ScratchBroker();
            // Closed last, so that a signal during the removal still finishes it.
            try (OnSignal _ = new OnSignal(() -> interrupt(broker, folder));
                    folder;
                    broker) {
                folder.removeAbandoned(output::say);
                return report(
                        new Rehearsal(order, folder.path(), broker, output::say).run(store),
                        broker);
            }
        } catch (RecoveryException | VersionTooNewException e) {
            throw new CommandFailure(e.getMessage() + ": --bucket=" + bucket.url(), e);
        } catch (IOException e) {
            if (interrupted) {
                return ExitCode.FAILED;
            }
            throw new CommandFailure(
                    "cannot rehearse: --bucket="
                            + bucket.url()
                            + ", --scratch="
                            + scratch
                            + ": "
                            + e.getMessage(),
                    e);
        }
    }

    private Rehearsal.Order order() throws CommandFailure {
        if (!keep && kafkaPort != 0) {
            throw new CommandFailure("--kafka-port goes with --keep only");
        }
        if (kafkaPort < 0 || kafkaPort > PORT_MAX) {
            throw new CommandFailure(
                    "not a port: --kafka-port=" + kafkaPort + "; give 1 to " + PORT_MAX);
        }
        if (kafkaPort != 0) {
            try (ServerSocket _ =
                    new ServerSocket(kafkaPort, 1, InetAddress.ofLiteral("127.0.0.1"))) {
                // It is free.
            } catch (IOException e) {
                throw new CommandFailure(
                        "cannot listen: --kafka-port="
                                + kafkaPort
                                + ": "
                                + e.getMessage()
                                + "; give another one",
                        e);
            }
        }
        return new Rehearsal.Order(
                bucket.url(),
                bucket.keyFile().isPresent(),
                moment.moment(),
                Objects.requireNonNullElse(
                        level, keep ? RehearsalLevel.ends : RehearsalLevel.samples),
                copyJournals,
                keep ? OptionalInt.of(kafkaPort) : OptionalInt.empty(),
                ProductVersion.of(spec),
                InstantSource.system(),
                ClusterAccess::of);
    }

    private ScratchFolder scratchFolder() throws CommandFailure {
        try {
            Path existing = scratch.toAbsolutePath().normalize();
            while (!Files.exists(existing)) {
                existing = Objects.requireNonNull(existing.getParent());
            }
            Optional<Path> directory = ObjectStores.directoryOf(bucket.url());
            if (directory.isPresent()
                    && existing.toRealPath().startsWith(directory.get().toRealPath())) {
                throw new CommandFailure(
                        "scratch space would lie inside the bucket: --scratch="
                                + scratch
                                + "; give another folder");
            }
            return ScratchFolder.in(scratch);
        } catch (IOException e) {
            throw new CommandFailure(
                    "cannot make scratch space: --scratch="
                            + scratch
                            + ": "
                            + e
                            + "; give a folder that can be written to",
                    e);
        }
    }

    private int report(RehearsalView view, ScratchBroker broker) throws CommandFailure {
        if (interrupted) {
            return ExitCode.FAILED; // what failed then says nothing about the bucket
        }
        if (view.copy() == null) {
            output.print(view, view.text());
            return view.verdict() == RehearsalView.Verdict.passed
                    ? ExitCode.DONE
                    : ExitCode.BAD_NEWS;
        }
        serving = true;
        output.announce(view, view.text());
        String reason = broker.awaitStop();
        if (interrupted) {
            return ExitCode.DONE;
        }
        throw new CommandFailure("the copy's broker stopped: " + reason);
    }

    /// A copy that was kept and is told to stop has done its work.
    private void interrupt(ScratchBroker broker, ScratchFolder folder) {
        interrupted = true;
        try (folder) {
            broker.close();
        } catch (IOException e) {
            output.say("scratch space stays until the next rehearsal: " + folder.path() + ": " + e);
        }
        if (serving) {
            Runtime.getRuntime().halt(ExitCode.DONE);
        }
    }

    private static void exitWithInput() {
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException _) {
            // It has ended too.
        }
        Runtime.getRuntime().exit(ExitCode.FAILED);
    }
}
