// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.bucket;

import io.varve.cli.shell.BucketAccess;
import io.varve.cli.shell.CommandFailure;
import io.varve.cli.shell.Confirmation;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.Folders;
import io.varve.cli.shell.Output;
import io.varve.cli.shell.ProgressLine;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.encryption.BucketEncryption;
import io.varve.manifest.encryption.KeyRing;
import io.varve.manifest.encryption.MasterKey;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.encryption.OlderObjects;
import io.varve.recovery.restore.LivingBrokers;
import io.varve.recovery.restore.RecoveryOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `varve bucket encrypt`
@Command(
        name = "encrypt",
        description = "Encrypts a bucket with a key that you keep: what is in it, and what comes.",
        footer = {
            "",
            "Makes the key when --key-file names no file. Brokers must be stopped when it begins, and",
            "need object-store.encryption-key-file from then on; they may run while older objects are",
            "encrypted. When it is interrupted, run it again.",
            "Example:",
            "  varve bucket encrypt --key-file /etc/varve/bucket.key --bucket file:///var/lib/varve/bucket"
        })
final class BucketEncrypt implements Callable<Integer> {
    @Mixin private final Output output = new Output();
    @Mixin private final BucketAccess bucket = new BucketAccess();
    @Mixin private final NewKey newKey = new NewKey();
    @Mixin private final Confirmation confirmation = new Confirmation();

    @Option(
            names = "--force",
            description =
                    "although a broker was alive a short time ago: only when you know that none runs")
    private boolean force;

    /// The answer.
    ///
    /// @param objects older ones that were encrypted now
    record View(String bucket, String keyFile, long objects, long bytes) {}

    @Override
    public Integer call() throws CommandFailure {
        Path file =
                bucket.keyFile()
                        .orElseThrow(() ->
                                new CommandFailure(
                                        "no key: give --key-file; a file that is not there is made"));
        try (ObjectStore stored = bucket.openStored()) {
            KeyRing keys;
            if (BucketEncryption.isOn(stored)) {
                keys = BucketEncryption.keys(stored, MasterKey.read(file), InstantSource.system());
            } else {
                refuseWhileAlive(stored);
                Optional<MasterKey> known = newKey.known(file);
                output.say(
                        "WHOEVER LOSES THIS KEY LOSES THE BUCKET: without "
                                + file
                                + newKey.beside()
                                + " nobody can read or restore any record, topic, user or group offset in it, neither you nor Varve's authors. Keep two copies, outside of this cluster and of the bucket.");
                if (!confirmation.granted(
                        output,
                        "encrypt "
                                + bucket.url()
                                + " with "
                                + (known.isEmpty() ? "a new key in " : "the key in ")
                                + file)) {
                    return ExitCode.DONE;
                }
                keys =
                        KeyRing.create(
                                stored,
                                known.isPresent() ? known.get() : newKey.make(file),
                                InstantSource.system());
                output.say(
                        "switched: from now on brokers need object-store.encryption-key-file="
                                + file
                                + " and can be started; older objects are encrypted meanwhile");
            }
            View view = encryptOlder(stored, keys, file);
            output.print(view, text(view));
            return ExitCode.DONE;
        } catch (RecoveryException | CorruptObjectException e) {
            throw new CommandFailure(e.getMessage() + ": --bucket=" + bucket.url(), e);
        } catch (ObjectStoreException e) {
            throw bucket.failure("cannot encrypt", e);
        } catch (IOException e) {
            throw new CommandFailure("cannot write: " + e, e);
        }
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
                    "a broker still uses the bucket");
        }
    }

    private View encryptOlder(ObjectStore stored, KeyRing keys, Path file) throws IOException {
        Path temporary = Files.createTempDirectory("varve-encrypt-");
        OlderObjects older = new OlderObjects(stored, keys, temporary, new SecureRandom());
        try (ProgressLine progress =
                ProgressLine.onTerminal(output, () -> "objects encrypted: " + older.objects())) {
            older.encrypt();
            progress.end();
            return new View(bucket.url(), file.toString(), older.objects(), older.bytes());
        } finally {
            Folders.remove(temporary);
        }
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
