// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.shell;

import io.varve.admin.CommandFailure;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.VersionTooNewException;
import io.varve.manifest.encryption.BucketEncryption;
import io.varve.objectstore.BucketSettings;
import io.varve.objectstore.BucketUrlException;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ObjectStores;
import io.varve.objectstore.RequestMeter;
import io.varve.objectstore.StoreAccess;
import io.varve.objectstore.StorePrices;
import io.varve.objectstore.governed.GovernedBucket;
import io.varve.objectstore.governed.GovernorLimits;
import io.varve.objectstore.governed.Priority;
import io.varve.objectstore.governed.StoreGovernor;
import io.varve.recovery.RecoveryException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The option of commands that work on a bucket; none of them makes one. Credentials, proxy and the
/// other `object-store.*` settings are taken from the environment, as a broker takes them
/// (`VARVE_OBJECT_STORE_AZURE_ACCOUNT_KEY`); without, each SDK looks where it always does.
public final class BucketAccess {
    /// The help of `--key-file`.
    public static final String KEY_FILE =
            "file with the key of an encrypted bucket (or VARVE_OBJECT_STORE_ENCRYPTION_KEY_FILE)";

    @Option(
            names = "--bucket",
            required = true,
            description = "URL of the bucket",
            paramLabel = "URL")
    private String url = "";

    @Option(names = "--key-file", description = KEY_FILE, paramLabel = "FILE")
    private @Nullable Path keyFile;

    private final Map<String, String> environment;

    public BucketAccess() {
        this(System.getenv());
    }

    BucketAccess(Map<String, String> environment) {
        this.environment = environment;
    }

    /// What options, variables and profile say together.
    void take(Map<ProfileKey, String> values) {
        url = values.getOrDefault(ProfileKey.BUCKET, "");
        keyFile = Optional.ofNullable(values.get(ProfileKey.KEY_FILE)).map(Path::of).orElse(null);
    }

    /// Access with another key, for a command that names its bucket or its key in its own way.
    ///
    /// @param file null: the same key
    public BucketAccess withKeyFile(@Nullable Path file) {
        BucketAccess other = new BucketAccess(environment);
        other.url = url;
        other.keyFile = file == null ? keyFile : file;
        return other;
    }

    /// Access to a bucket that a command names by an option of its own.
    ///
    /// @param file its key; null: as the environment says
    public static BucketAccess to(
            String url, @Nullable Path file, Map<String, String> environment) {
        BucketAccess access = new BucketAccess(environment);
        access.url = url;
        access.keyFile = file;
        return access;
    }

    /// For a command that is about to change the bucket: says so before it looks at anything.
    public void requireWritable() throws CommandFailure {
        try {
            ObjectStores.checkUrl(url);
        } catch (BucketUrlException e) {
            throw new CommandFailure("--bucket: " + e.getMessage(), e);
        }
    }

    /// For a command that goes on when the bucket cannot be opened: a mistyped URL ends it.
    public void requireValidUrl() throws CommandFailure {
        try {
            var _ = ObjectStores.directoryOf(url);
        } catch (BucketUrlException e) {
            throw new CommandFailure("--bucket: " + e.getMessage(), e);
        }
    }

    public String url() {
        return url;
    }

    /// Opens the bucket, which must be there. Calls keep to the limits that the environment gives.
    public ObjectStore open() throws CommandFailure {
        return open("--bucket", url);
    }

    /// Opens another bucket in the same way, which must be there.
    ///
    /// @param option that names it, for messages
    public ObjectStore open(String option, String otherUrl) throws CommandFailure {
        return decrypted(
                option, otherUrl, openStored(option, otherUrl, ObjectStores::openExisting));
    }

    /// Opens the bucket so that nothing can be written to it, whatever the credentials allow.
    public ObjectStore openUnwritable() throws CommandFailure {
        return openUnwritable(url);
    }

    /// The same for the URL that a broker gave.
    public ObjectStore openUnwritable(String otherUrl) throws CommandFailure {
        return decrypted(
                "--bucket",
                otherUrl,
                openStored("--bucket", otherUrl, ObjectStores::openUnwritable));
    }

    private ObjectStore decrypted(String option, String otherUrl, ObjectStore stored)
            throws CommandFailure {
        try {
            return BucketEncryption.open(
                    stored, keyFile(), new SecureRandom(), InstantSource.system());
        } catch (ObjectStoreException e) {
            stored.close();
            throw cannotOpen(option, otherUrl, e);
        }
    }

    private static CommandFailure cannotOpen(String option, String url, ObjectStoreException e) {
        return new CommandFailure(
                "cannot open the bucket: " + option + "=" + url + ": " + e.getMessage(), e);
    }

    /// The file with the bucket's key; empty when none is given.
    public Optional<Path> keyFile() throws CommandFailure {
        return keyFile == null ? settings().encryptionKeyFile() : Optional.of(keyFile);
    }

    /// Opens the bucket as its store keeps it: where it is encrypted, so are the objects.
    public ObjectStore openStored() throws CommandFailure {
        return openStored("--bucket", url, ObjectStores::openExisting);
    }

    /// The same for a bucket that another option names.
    public ObjectStore openStored(String option, String otherUrl) throws CommandFailure {
        return openStored(option, otherUrl, ObjectStores::openExisting);
    }

    /// As [#openStored()], so that nothing can be written to it.
    public ObjectStore openStoredUnwritable(String option) throws CommandFailure {
        return openStored(option, url, ObjectStores::openUnwritable);
    }

    private interface Opening {
        ObjectStore open(String url, StoreAccess access) throws ObjectStoreException;
    }

    private ObjectStore openStored(String option, String otherUrl, Opening opening)
            throws CommandFailure {
        BucketSettings settings = settings();
        StoreGovernor governor =
                new StoreGovernor(GovernorLimits.of(otherUrl, settings.rates()), System::nanoTime);
        try {
            ObjectStore store = opening.open(otherUrl, StoreAccess.of(settings, governor));
            return new GovernedBucket(store, governor, new RequestMeter()).allAs(Priority.READ);
        } catch (BucketUrlException e) {
            throw new CommandFailure(option + ": " + e.getMessage(), e);
        } catch (ObjectStoreException e) {
            throw cannotOpen(option, otherUrl, e);
        }
    }

    /// How the bucket is reached, as the environment says.
    public BucketSettings settings() throws CommandFailure {
        try {
            return BucketSettings.ofEnvironment(environment);
        } catch (BucketUrlException e) {
            throw new CommandFailure("environment: " + e.getMessage(), e);
        }
    }

    /// What this bucket's store charges.
    public StorePrices prices() throws CommandFailure {
        return StorePrices.ofBucket(url, settings().prices());
    }

    /// A question to a bucket.
    @FunctionalInterface
    public interface Question<T> {
        T ask(ObjectStore store) throws ObjectStoreException, RecoveryException;
    }

    /// Opens the bucket, asks it, and closes it.
    ///
    /// @param what could not be done if the store fails
    public <T> T read(String what, Question<T> question) throws CommandFailure {
        try (ObjectStore store = open()) {
            return question.ask(store);
        } catch (RecoveryException | VersionTooNewException e) {
            throw new CommandFailure(e.getMessage() + ": --bucket=" + url, e);
        } catch (CorruptObjectException e) {
            throw new CommandFailure(
                    RecoveryException.damaged(e).getMessage() + ": --bucket=" + url, e);
        } catch (ObjectStoreException e) {
            throw failure(what, e);
        }
    }

    /// A failure of the store as one line.
    public CommandFailure failure(String what, ObjectStoreException e) {
        return new CommandFailure(what + ": --bucket=" + url + ": " + e.getMessage(), e);
    }
}
