// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.bucket;

import io.varve.admin.ByteSize;
import io.varve.admin.CommandFailure;
import io.varve.cli.shell.BucketAccess;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.Folders;
import io.varve.cli.shell.OnSignal;
import io.varve.cli.shell.Output;
import io.varve.cli.shell.ProgressLine;
import io.varve.cli.shell.Shown;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.VersionTooNewException;
import io.varve.manifest.copy.CopyState;
import io.varve.manifest.encryption.BucketEncryption;
import io.varve.objectstore.BucketUrlException;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ObjectStores;
import io.varve.objectstore.TimeText;
import io.varve.recovery.Finding;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.copy.ClusterCopy;
import io.varve.recovery.copy.CopyOptions;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.restore.RecoveryPlanner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `varve bucket copy`
@Command(
        name = "copy",
        description =
                "Copies a cluster's bucket into another, once or for good; with as-of in --from, as it was at that time.",
        footer = {
            "",
            "After the first pass the target can be restored at every moment. Run it again to go on.",
            "Every object is checked and read back. The source is only read. Its deletions are followed",
            "after the restore window. Encrypted objects stay encrypted. If the target has other",
            "credentials, give them as TARGET_VARVE_OBJECT_STORE_S3_ACCESS_KEY and so on.",
            "Exit code 1 when something of the source is lost or damaged.",
            "Example:",
            "  varve bucket copy --from s3://varve/prod --to gs://varve-standby/prod --follow",
            "  varve bucket copy --from 's3://varve/prod?as-of=14:02' --to s3://varve-new/prod"
        })
final class BucketCopyCommand implements Callable<Integer> {
    /// In front of the variables that are for the target.
    private static final String TARGET = "TARGET_";

    private static final int FINDINGS_SAID_MAX = 10;
    private static final int PAUSE_DOUBLINGS_MAX = 4;

    @Mixin private final Output output = new Output();

    @Option(
            names = "--from",
            required = true,
            description = "URL of the bucket to copy",
            paramLabel = "URL")
    private String from = "";

    @Option(
            names = "--to",
            required = true,
            description = "URL of an empty bucket or prefix, or of an earlier copy",
            paramLabel = "URL")
    private String to = "";

    @Option(
            names = "--key-file",
            description = BucketAccess.KEY_FILE + "; to check what is copied",
            paramLabel = "FILE")
    private @Nullable Path keyFile;

    @Option(
            names = "--accept-loss",
            description = "copy a bucket although something of it is lost or damaged")
    private boolean acceptLoss;

    @Option(names = "--follow", description = "keep the copy up to date, until it is interrupted")
    private boolean follow;

    /// The answer; with `--follow`, one for each pass over all objects.
    ///
    /// @param from with the time in UTC
    /// @param objects, bytes of the source that the target has
    /// @param objectsPut, objectsDeleted by this run
    /// @param objectsVanished that a living cluster deleted before they were read
    /// @param copiedUntil the source's moment that the target shows
    /// @param restoredUntil of a restore from the copy; null when nothing says
    /// @param brokersMayMove all brokers have stopped, and the copy has all that they wrote
    /// @param lost findings that mean a loss
    record View(
            String from,
            String to,
            long objects,
            long bytes,
            long objectsPut,
            long objectsDeleted,
            long objectsVanished,
            String copiedUntil,
            @Nullable String restoredUntil,
            boolean brokersMayMove,
            int lost,
            List<String> warnings) {}

    private record Checked(int lost, List<String> warnings) {
        static final Checked NOTHING = new Checked(0, List.of());
    }

    @Override
    public Integer call() throws CommandFailure {
        requireTwoBuckets();
        BucketAccess sourceAccess = BucketAccess.to(from, keyFile, System.getenv());
        try (ObjectStore source = sourceAccess.openStoredUnwritable("--from");
                ObjectStore target =
                        BucketAccess.to(to, null, ofTarget(System.getenv()))
                                .openStored("--to", to)) {
            if (follow && source.past().isPresent()) {
                throw new CommandFailure(
                        "a bucket with as-of never changes; leave out --follow or as-of");
            }
            Optional<Path> key = sourceAccess.keyFile();
            Checked past = source.past().isPresent() ? check(source, key) : Checked.NOTHING;
            Path temporary = Files.createTempDirectory("varve-copy-");
            CountDownLatch stop = new CountDownLatch(1);
            var options =
                    CopyOptions.of(
                            temporary,
                            key,
                            acceptLoss,
                            InstantSource.system(),
                            CopyOptions.Pause.until(stop));
            try (OnSignal _ = new OnSignal(() -> interrupt(stop, temporary))) {
                ClusterCopy copy = new ClusterCopy(source, target, options);
                return follow ? follow(copy, target, options.pause()) : once(copy, target, past);
            } finally {
                interrupt(stop, temporary);
            }
        } catch (RecoveryException | VersionTooNewException | CorruptObjectException e) {
            throw new CommandFailure(e.getMessage() + ": --from=" + from + ", --to=" + to, e);
        } catch (IOException e) {
            throw new CommandFailure(
                    "cannot copy; run it again, it goes on where it was: --from="
                            + from
                            + ", --to="
                            + to
                            + ": "
                            + e.getMessage(),
                    e);
        }
    }

    private void requireTwoBuckets() throws CommandFailure {
        String option = "--to";
        try {
            ObjectStores.checkUrl(to);
            option = "--from";
            if (ObjectStores.overlap(from, to)) {
                throw new CommandFailure(
                        "--from and --to are the same bucket, or one lies inside the other; name a fresh bucket or prefix");
            }
        } catch (BucketUrlException e) {
            throw new CommandFailure(option + ": " + e.getMessage(), e);
        }
    }

    /// The variables that begin with [#TARGET], if there are any: credentials are never mixed.
    static Map<String, String> ofTarget(Map<String, String> environment) {
        Map<String, String> own = new HashMap<>();
        environment.forEach((name, value) -> {
            if (name.startsWith(TARGET + "VARVE_")) {
                own.put(name.substring(TARGET.length()), value);
            }
        });
        return own.isEmpty() ? environment : own;
    }

    private synchronized void interrupt(CountDownLatch stop, Path temporary) {
        stop.countDown();
        try {
            Folders.remove(temporary);
        } catch (NoSuchFileException _) {
            // removed already
        } catch (IOException e) {
            output.say("warning: cannot remove a temporary folder: " + temporary);
        }
    }

    private ProgressLine progressOf(ClusterCopy copy) {
        return ProgressLine.onTerminal(
                output,
                () ->
                        "put "
                                + copy.progress().put()
                                + " objects, "
                                + ByteSize.text(copy.progress().bytesPut()));
    }

    private int once(ClusterCopy copy, ObjectStore target, Checked past)
            throws ObjectStoreException, RecoveryException {
        ClusterCopy.Whole whole;
        try (ProgressLine _ = progressOf(copy)) {
            whole = copy.once();
        }
        View view = view(copy, target, whole, past);
        output.print(view, text(view) + advice(view));
        return view.lost() == 0 && whole.problems().isEmpty() ? ExitCode.DONE : ExitCode.BAD_NEWS;
    }

    /// A wrong URL, key or right ends it at the start. Later it outlasts every failure but a target
    /// that is refused.
    private int follow(ClusterCopy copy, ObjectStore target, CopyOptions.Pause pause)
            throws ObjectStoreException, RecoveryException {
        ClusterCopy.Outcome last = null;
        int failures = 0;
        do {
            ClusterCopy.Outcome outcome;
            try (ProgressLine _ = progressOf(copy)) {
                outcome = copy.step();
                failures = 0;
            } catch (ObjectStoreException | RecoveryException e) {
                if (last == null && !(e instanceof ObjectStoreException.Transient)) {
                    throw e;
                }
                if (!pause.goOnAfter(Duration.ZERO)) {
                    break;
                }
                failures = Math.min(failures + 1, PAUSE_DOUBLINGS_MAX);
                output.say("warning: the copy falls behind, trying again: " + e.getMessage());
                continue;
            }
            boolean isNews = !outcome.equals(last);
            switch (outcome) {
                case ClusterCopy.Whole whole -> {
                    View view = view(copy, target, whole, Checked.NOTHING);
                    output.out()
                            .print(
                                    output.json()
                                            ? Output.toJsonLine(view) + "\n"
                                            : Shown.lines(
                                                    text(view)
                                                            + (last == null ? advice(view) : "")));
                    output.out().flush();
                }
                case ClusterCopy.Standby _ when isNews ->
                        output.say(
                                "another process copies into the target; this one goes on when that stops");
                case ClusterCopy.Standby _, ClusterCopy.Journals _ -> {}
                case ClusterCopy.Refused(String why) -> throw new RecoveryException(why);
            }
            last = outcome;
        } while (pause.goOnAfter(ClusterCopy.PAUSE.multipliedBy(1L << failures)));
        return ExitCode.DONE;
    }

    private static View view(
            ClusterCopy copy, ObjectStore target, ClusterCopy.Whole whole, Checked past) {
        CopyState state = copy.state().orElseThrow();
        List<String> warnings = new ArrayList<>(past.warnings());
        whole.losses().stream()
                .limit(past.lost() > 0 ? 0 : FINDINGS_SAID_MAX)
                .forEach(warnings::add);
        warnings.addAll(whole.problems());
        if (!whole.checked()) {
            warnings.add(
                    "the source is encrypted: without --key-file, damage is not noticed, nothing is deleted, and brokers cannot move to the copy");
        }
        return new View(
                state.origin().source(),
                target.url(),
                whole.objects(),
                whole.bytes(),
                copy.progress().put(),
                whole.deleted(),
                copy.progress().vanished(),
                Instant.ofEpochMilli(state.reached().untilMs()).toString(),
                whole.restoredUntil().map(Instant::toString).orElse(null),
                !state.reached().stopped().isEmpty(),
                Math.max(past.lost(), whole.losses().size()),
                warnings);
    }

    /// Only the source shows that versions are missing: the copy has no history.
    private Checked check(ObjectStore source, Optional<Path> key)
            throws ObjectStoreException, RecoveryException {
        if (key.isEmpty() && BucketEncryption.isOn(source)) {
            throw new RecoveryException(
                    "the source is encrypted: give --key-file, so that it can be checked for versions that are gone");
        }
        RecoveryPlan plan =
                RecoveryPlanner.plan(
                        BucketEncryption.open(
                                source, key, new SecureRandom(), InstantSource.system()));
        if (!plan.lost().isEmpty() && !acceptLoss) {
            throw new RecoveryException(
                    "not everything of that time is there: findings="
                            + plan.lost().size()
                            + ", first="
                            + line(plan.lost().getFirst())
                            + "; give an earlier as-of, or --accept-loss. `varve recover plan --cluster` lists them all");
        }
        return new Checked(
                plan.lost().size(),
                plan.findings().stream()
                        .filter(finding ->
                                finding.isLoss() || finding.kind() == Finding.Kind.MISSING_VERSION)
                        .sorted(Comparator.comparing(Finding::severity))
                        .limit(FINDINGS_SAID_MAX)
                        .map(BucketCopyCommand::line)
                        .toList());
    }

    private static String line(Finding finding) {
        return finding.kind().label() + ": " + finding.message();
    }

    private static String text(View view) {
        StringBuilder text = new StringBuilder();
        view.warnings().forEach(warning -> text.append("warning: ").append(warning).append('\n'));
        text.append("copied and read back: objects=")
                .append(view.objects())
                .append(", ")
                .append(ByteSize.text(view.bytes()))
                .append(", put by this run=")
                .append(view.objectsPut())
                .append(", deleted=")
                .append(view.objectsDeleted())
                .append('\n');
        if (view.restoredUntil() != null) {
            text.append("a restore is complete until ")
                    .append(
                            TimeText.show(
                                    Instant.parse(view.restoredUntil()), ZoneId.systemDefault()))
                    .append('\n');
        }
        if (view.brokersMayMove()) {
            text.append(
                    "all brokers have stopped, and the copy lacks nothing: they may start with it as archive.bucket\n");
        }
        return text.toString();
    }

    private static String advice(View view) {
        return "brokers of the source do not notice a restore in the copy: stop them first\nnext: varve recover plan --cluster --bucket '"
                + view.to()
                + "'\n";
    }
}
