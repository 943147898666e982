// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.bucket;

import io.varve.admin.CommandFailure;
import io.varve.cli.shell.BucketAccess;
import io.varve.cli.shell.Confirmation;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.Folders;
import io.varve.cli.shell.Output;
import io.varve.cli.shell.ProgressLine;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.copy.CopyView;
import io.varve.manifest.encryption.BucketEncryption;
import io.varve.manifest.encryption.KeyRing;
import io.varve.manifest.encryption.MasterKey;
import io.varve.manifest.encryption.SwitchFiles;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.encryption.LiveSwitch;
import io.varve.recovery.encryption.OlderObjects;
import io.varve.recovery.encryption.RollCall;
import io.varve.recovery.restore.LivingBrokers;
import io.varve.recovery.restore.RecoveryOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `varve bucket encrypt`
@Command(
        name = "encrypt",
        description = "Encrypts a bucket with a key that you keep: what is in it, and what comes.",
        footer = {
            "",
            "Makes the key when --key-file names no file. While brokers run: run it with --prepare,",
            "restart each broker with object-store.encryption-key-file, and run it again without.",
            "With all brokers stopped, one run is enough; they may start while older objects are",
            "encrypted. When it is interrupted, run it again.",
            "Example:",
            "  varve bucket encrypt --key-file /etc/varve/bucket.key --bucket file:///var/lib/varve/bucket"
        })
final class BucketEncrypt implements Callable<Integer> {
    /// Plain objects that a warning names.
    private static final int NAMED_MAX = 3;

    @Mixin private final Output output = new Output();
    @Mixin private final BucketAccess bucket = new BucketAccess();
    @Mixin private final NewKey newKey = new NewKey();
    @Mixin private final Confirmation confirmation = new Confirmation();

    @Option(
            names = "--force",
            description =
                    "although a broker was alive a short time ago: only when you know that none runs")
    private boolean force;

    @Option(
            names = "--prepare",
            description = "encrypt nothing yet: let running brokers be restarted with the key")
    private boolean prepare;

    /// The answer.
    ///
    /// @param encrypted false after `--prepare`
    /// @param objects older ones that were encrypted now
    record View(String bucket, String keyFile, boolean encrypted, long objects, long bytes) {}

    @Override
    public Integer call() throws CommandFailure {
        bucket.requireWritable();
        Path file =
                bucket.keyFile()
                        .orElseThrow(() ->
                                new CommandFailure(
                                        "no key: give --key-file; a file that is not there is made"));
        try (ObjectStore opened = bucket.openStored()) {
            ObjectStore stored = CopyView.of(opened);
            if (BucketEncryption.isOn(stored)) {
                resume(stored, MasterKey.read(file));
            } else if (prepare) {
                prepare(stored, file);
            } else {
                Optional<SwitchFiles.Notice> notice = SwitchFiles.notice(stored);
                if (notice.isPresent()) {
                    MasterKey master = MasterKey.read(file);
                    notice.get().require(master);
                    switchLive(stored, master);
                } else {
                    switchStopped(stored, file);
                }
            }
            return ExitCode.DONE;
        } catch (RecoveryException | CorruptObjectException e) {
            throw new CommandFailure(e.getMessage() + ": --bucket=" + bucket.url(), e);
        } catch (ObjectStoreException e) {
            throw bucket.failure("cannot encrypt", e);
        } catch (IOException e) {
            throw new CommandFailure("cannot write: " + e, e);
        }
    }

    private void prepare(ObjectStore stored, Path file) throws CommandFailure, IOException {
        Optional<MasterKey> known = newKey.known(file);
        if (confirmed("prepare " + bucket.url() + " for encryption", file, known.isEmpty())) {
            MasterKey master = known.isPresent() ? known.get() : newKey.make(file);
            SwitchFiles.announce(stored, master, new SecureRandom().nextLong());
            output.print(
                    new View(bucket.url(), file.toString(), false, 0, 0),
                    "prepared, nothing is encrypted yet: copy "
                            + file
                            + " to each broker, restart them one at a time with object-store.encryption-key-file, then run this again without --prepare\n");
        }
    }

    private void switchLive(ObjectStore stored, MasterKey master)
            throws CommandFailure, IOException, RecoveryException {
        if (confirmed("encrypt " + bucket.url(), master.file(), false)) {
            KeyRing keys = live(stored, master).begin();
            output.say(
                    "switched: brokers encrypt from now on; older objects are encrypted meanwhile");
            encryptOlder(stored, master, keys);
        }
    }

    private void switchStopped(ObjectStore stored, Path file)
            throws CommandFailure, IOException, RecoveryException {
        refuseWhileAlive(stored);
        Optional<MasterKey> known = newKey.known(file);
        if (confirmed("encrypt " + bucket.url(), file, known.isEmpty())) {
            refuseWhileAlive(stored); // the question may have waited for long
            MasterKey master = known.isPresent() ? known.get() : newKey.make(file);
            KeyRing keys = KeyRing.create(stored, master, InstantSource.system());
            output.say(
                    "switched: from now on brokers need object-store.encryption-key-file="
                            + file
                            + " and can be started; older objects are encrypted meanwhile");
            encryptOlder(stored, master, keys);
        }
    }

    private void resume(ObjectStore stored, MasterKey master)
            throws CommandFailure, IOException, RecoveryException {
        KeyRing keys = BucketEncryption.keys(stored, master, InstantSource.system());
        if (prepare) {
            throw new CommandFailure(
                    "the bucket is encrypted already: --bucket="
                            + bucket.url()
                            + "; without --prepare, this finishes an interrupted run");
        }
        if (confirmation.dryRun()) {
            output.say("would: encrypt the older objects that are left in " + bucket.url());
        } else {
            encryptOlder(stored, master, keys);
        }
    }

    private boolean confirmed(String what, Path file, boolean isNew) throws CommandFailure {
        output.say(
                "WHOEVER LOSES THIS KEY LOSES THE BUCKET: without "
                        + file
                        + newKey.beside()
                        + " nobody can read or restore any record, topic, user or group offset in it, neither you nor Varve's authors. Keep two copies, outside of this cluster and of the bucket.");
        return confirmation.granted(
                output, what + " with " + (isNew ? "a new key in " : "the key in ") + file);
    }

    /// A running broker would go on writing plain objects that nobody finds.
    private void refuseWhileAlive(ObjectStore stored)
            throws ObjectStoreException, RecoveryException {
        OptionalInt generation = ClusterFiles.newestGeneration(stored);
        if (!force && generation.isPresent()) {
            LivingBrokers.refuse(
                    stored,
                    generation.getAsInt(),
                    RecoveryOptions.ALIVE_INTERVAL,
                    "a broker still uses the bucket (to keep brokers running, begin with --prepare)");
        }
    }

    private LiveSwitch live(ObjectStore stored, MasterKey master) {
        RollCall brokers =
                new RollCall(
                        stored,
                        master,
                        new SecureRandom(),
                        pause -> LockSupport.parkNanos(pause.toNanos()),
                        output::say);
        return new LiveSwitch(
                stored,
                master,
                force ? Optional.empty() : Optional.of(brokers),
                InstantSource.system());
    }

    private void encryptOlder(ObjectStore stored, MasterKey master, KeyRing keys)
            throws CommandFailure, IOException, RecoveryException {
        Path temporary = Files.createTempDirectory("varve-encrypt-");
        OlderObjects older = new OlderObjects(stored, keys, temporary, new SecureRandom());
        try (ProgressLine _ =
                ProgressLine.onTerminal(output, () -> "objects encrypted: " + older.objects())) {
            if (SwitchFiles.isAnnounced(stored)) {
                live(stored, master).finish(keys, older);
            } else {
                older.encrypt();
            }
        } finally {
            Folders.remove(temporary);
        }
        List<String> plain = older.plain(NAMED_MAX);
        if (!plain.isEmpty()) {
            output.say(
                    "warning: plain objects were written after the switch, and nobody reads them; look for a broker without the key, then delete them: for example "
                            + plain);
        }
        View view =
                new View(
                        bucket.url(),
                        master.file().toString(),
                        true,
                        older.objects(),
                        older.bytes());
        output.print(view, text(view));
    }

    private static String text(View view) {
        return "all objects of the cluster are encrypted: key="
                + view.keyFile()
                + ", older objects encrypted now="
                + view.objects()
                + ", bytes="
                + view.bytes()
                + "\n";
    }
}
