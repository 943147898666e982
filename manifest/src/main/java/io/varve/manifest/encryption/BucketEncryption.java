// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.encryption;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.VersionTooNewException;
import io.varve.manifest.copy.CopyView;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.generation.ClusterIdentity;
import io.varve.manifest.generation.UnfinishedCopy;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.whole.JsonDocument;
import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.PutMode;
import io.varve.objectstore.encrypted.EncryptedObjectStore;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// Opens a bucket as everybody wants to see it, encrypted or not. Thread-safe.
public final class BucketEncryption {
    private BucketEncryption() {}

    /// The object with the bucket's wrapped keys.
    public static final String KEYS = KeysDocument.KEY;

    /// Whether the bucket has keys or encrypted objects: one that has lost its keys must not be
    /// taken for a plain or an empty one.
    public static boolean isOn(ObjectStore bucket) throws ObjectStoreException {
        if (hasKeys(bucket)) {
            return true;
        }
        if (bucket.list(EncryptedObjectStore.OBJECTS, "", 1).isEmpty()) {
            return false;
        }
        Optional<String> copied = UnfinishedCopy.sourceOf(bucket); // its keys come last
        if (copied.isPresent()) {
            throw new ObjectStoreException.Denied(UnfinishedCopy.message(copied.get()), null);
        }
        return true;
    }

    private static boolean hasKeys(ObjectStore bucket) throws ObjectStoreException {
        return !bucket.list(KEYS, "", 1).isEmpty();
    }

    /// The plain view of a bucket, encrypted or not. With a key it follows an announced switch to
    /// encryption; otherwise it stops working when the bucket is switched. A copy is shown as
    /// [CopyView] does.
    ///
    /// @param random must be hard to guess
    /// @throws ObjectStoreException.Denied the key is missing, or another one
    public static ObjectStore open(
            ObjectStore bucket, Optional<Path> keyFile, RandomGenerator random, InstantSource clock)
            throws ObjectStoreException {
        return decrypted(CopyView.of(bucket), keyFile, random, clock);
    }

    private static ObjectStore decrypted(
            ObjectStore bucket, Optional<Path> keyFile, RandomGenerator random, InstantSource clock)
            throws ObjectStoreException {
        if (!isOn(bucket)) {
            return keyFile.isPresent() && SwitchFiles.isAnnounced(bucket)
                    ? new KeyedStore(bucket, MasterKey.read(keyFile.get()), random, clock)
                    : new KeylessStore(bucket, clock);
        }
        if (keyFile.isEmpty()) {
            throw new ObjectStoreException.Denied(
                    "the bucket is encrypted, and no key is given; name its file with object-store.encryption-key-file, or --key-file of a command"
                            + (hasKeys(bucket)
                                    ? ""
                                    : "; also, " + KEYS + " is missing" + KeyRing.REMEDY),
                    null);
        }
        return KeyedStore.ofEncrypted(bucket, MasterKey.read(keyFile.get()), random, clock);
    }

    /// The same with a key that was read already.
    public static ObjectStore open(
            ObjectStore bucket, MasterKey master, RandomGenerator random, InstantSource clock)
            throws ObjectStoreException {
        return isOn(bucket)
                ? KeyedStore.ofEncrypted(bucket, master, random, clock)
                : new KeyedStore(bucket, master, random, clock);
    }

    /// As [#open], for a broker: with a key it writes plain objects only if the bucket is prepared
    /// for that key.
    static ObjectStore openForBroker(
            ObjectStore stored, Optional<Path> keyFile, RandomGenerator random, InstantSource clock)
            throws ObjectStoreException {
        ObjectStore bucket = CopyView.of(stored);
        if (keyFile.isEmpty() || isOn(bucket)) {
            return decrypted(bucket, keyFile, random, clock);
        }
        Optional<SwitchFiles.Notice> notice = SwitchFiles.notice(bucket);
        if (notice.isEmpty()) {
            throw new ObjectStoreException.Denied(
                    "object-store.encryption-key-file is set, but the bucket is not encrypted; run `varve bucket encrypt` first (with --prepare while other brokers run), or remove the key",
                    null);
        }
        MasterKey master = MasterKey.read(keyFile.get());
        notice.get().require(master);
        return new KeyedStore(bucket, master, random, clock);
    }

    /// What an object of a bucket's own listing is, whether it is encrypted or not.
    public static ObjectName nameOfStored(String key) {
        String folder = EncryptedObjectStore.OBJECTS;
        return BucketKeys.parse(key.startsWith(folder) ? key.substring(folder.length()) : key);
    }

    /// Whether two processes may put different objects under this key. The names of segments, pages
    /// and what is left of thinned journals are random.
    public static boolean isContested(String key) {
        return switch (BucketKeys.parse(key)) {
            case ObjectName.Segment _,
                    ObjectName.Page _,
                    ObjectName.Thinned _,
                    ObjectName.Unknown _ ->
                    false;
            default -> true;
        };
    }

    /// The keys of an encrypted bucket.
    ///
    /// @throws ObjectStoreException.Denied they are missing or damaged, or another master key opens
    ///   them
    public static KeyRing keys(ObjectStore bucket, MasterKey master, InstantSource clock)
            throws ObjectStoreException {
        try {
            return KeyRing.open(bucket, master, clock);
        } catch (CorruptObjectException e) {
            throw KeyRing.unusable(e);
        } catch (VersionTooNewException e) {
            throw new ObjectStoreException.Denied(String.valueOf(e.getMessage()), e);
        }
    }

    /// The encrypted objects alone.
    public static EncryptedObjectStore encrypted(
            ObjectStore bucket, KeyRing keys, RandomGenerator random) {
        return new EncryptedObjectStore(bucket, keys, CorruptObjectException::new, random);
    }

    /// Moves `varve.json` among the encrypted objects. In its place stays one of a later version,
    /// so that a Varve that knows no encryption says so and writes nothing.
    public static void moveIdentity(ObjectStore bucket, ObjectStore encrypted)
            throws ObjectStoreException {
        try {
            Optional<ClusterIdentity> identity = ClusterFiles.identity(bucket);
            if (identity.isPresent()) {
                var _ = ClusterFiles.createIdentity(encrypted, identity.get());
            }
        } catch (VersionTooNewException moved) {
            return;
        }
        byte[] later =
                JsonDocument.write(
                        "varve-cluster",
                        ClusterIdentity.FORMAT_VERSION + 1,
                        JsonDocument.node().put("encrypted", true));
        bucket.put(BucketKeys.varveJson(), ObjectBody.of(later), PutMode.OVERWRITE);
    }

    /// Whether a bucket with this `keys.json` still has plain objects.
    ///
    /// @throws CorruptObjectException the bytes are no such document
    public static boolean readsOlderObjects(byte[] keys) {
        return KeysDocument.decode(keys).olderObjects();
    }
}
