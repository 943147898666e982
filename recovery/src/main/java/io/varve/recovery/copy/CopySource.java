// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.copy;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.VersionTooNewException;
import io.varve.manifest.checkpoint.CheckpointCodec;
import io.varve.manifest.copy.CopyView;
import io.varve.manifest.encryption.BucketEncryption;
import io.varve.manifest.encryption.KeyRing;
import io.varve.manifest.encryption.MasterKey;
import io.varve.manifest.generation.BrokerAlive;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.generation.ClusterIdentity;
import io.varve.manifest.generation.UnfinishedCopy;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.pack.PackVerification;
import io.varve.manifest.whole.JsonDocument;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ByteRange;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.encrypted.EncryptedObjectStore;
import io.varve.recovery.RecoveryException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The bucket that is copied, as one full pass finds it. Thread-safe.
///
/// @param stored without the hidden objects, if it is a copy itself
/// @param master empty when it is plain, or no key is given
/// @param keys opened by `master`
/// @param isCopy its times are those of a copier, and in no order
record CopySource(
        ObjectStore stored,
        boolean isCopy,
        boolean encrypted,
        Optional<MasterKey> master,
        Optional<KeyRing> keys,
        InstantSource clock) {
    /// A broker that was silent for so long before the others stopped is dead, as for a restore.
    private static final Duration SILENCE = Duration.ofSeconds(90);

    /// @throws RecoveryException it holds no cluster
    static CopySource open(ObjectStore bucket, CopyOptions options)
            throws ObjectStoreException, RecoveryException {
        ObjectStore stored = CopyView.of(bucket);
        boolean encrypted = BucketEncryption.isOn(stored);
        MasterKey master =
                encrypted && options.keyFile().isPresent()
                        ? MasterKey.read(options.keyFile().get())
                        : null;
        CopySource source =
                new CopySource(
                        stored,
                        stored instanceof CopyView view && view.isFollowing(),
                        encrypted,
                        Optional.ofNullable(master),
                        master == null
                                ? Optional.empty()
                                : Optional.of(
                                        BucketEncryption.keys(stored, master, options.clock())),
                        options.clock());
        String remedy =
                stored.past().isPresent()
                        ? "; check the prefix, or give an earlier as-of"
                        : "; check the URL, or run `varve bucket repair`";
        try {
            if (source.identityIn(stored).isEmpty()) {
                throw new RecoveryException(
                        "the source holds no cluster: missing=varve.json" + remedy);
            }
        } catch (CorruptObjectException e) {
            throw new RecoveryException("the source is damaged: " + e.getMessage() + remedy);
        } catch (UnfinishedCopy.Refusal e) {
            throw new RecoveryException("cannot copy from here: " + e.getMessage());
        }
        return source;
    }

    boolean isReadable() {
        return !encrypted || keys.isPresent();
    }

    /// Whether it has both plain and encrypted objects.
    boolean isSwitching() {
        return keys.filter(KeyRing::readsOlderObjects).isPresent();
    }

    /// The key under which a new object is stored.
    String storedKey(String key) {
        return encrypted ? EncryptedObjectStore.OBJECTS + key : key;
    }

    /// The encrypted objects of this bucket or its copy, by the source's keys.
    ObjectStore decrypting(ObjectStore bucket) {
        return keys.isEmpty()
                ? bucket
                : BucketEncryption.encrypted(bucket, keys.get(), new SecureRandom());
    }

    /// A copy as its restore opens it: by its own `keys.json`.
    ObjectStore opened(ObjectStore copy) throws ObjectStoreException {
        return master.isEmpty()
                ? copy
                : BucketEncryption.open(copy, master.get(), new SecureRandom(), clock);
    }

    /// The cluster's id in this bucket or its copy. Without the key, the encrypted bytes stand for
    /// it.
    Optional<String> identityIn(ObjectStore bucket) throws ObjectStoreException {
        Optional<String> id =
                isReadable()
                        ? ClusterFiles.identity(decrypting(bucket)).map(ClusterIdentity::clusterId)
                        : WholeObjects.find(bucket, storedKey(BucketKeys.varveJson()))
                                .map(HexFormat.of()::formatHex);
        try {
            return id.isEmpty() && encrypted
                    ? ClusterFiles.identity(bucket).map(ClusterIdentity::clusterId)
                    : id;
        } catch (VersionTooNewException _) {
            return Optional.empty(); // the mark of an encrypted bucket
        }
    }

    /// When each broker stopped; empty unless all have stopped in order.
    Map<String, Long> stopped() throws ObjectStoreException {
        if (!isReadable() || isSwitching()) {
            return Map.of();
        }
        ObjectStore plain = decrypting(stored);
        List<ObjectInfo> signs = List.of();
        for (int lived = ClusterFiles.newestGeneration(plain).orElse(0);
                lived > 0 && signs.isEmpty();
                lived--) {
            signs =
                    ClusterFiles.aliveOf(plain, lived).stream()
                            .sorted(Comparator.comparing(ObjectInfo::lastModified).reversed())
                            .toList();
        }
        Map<String, Long> stopped = new HashMap<>();
        try {
            for (ObjectInfo object : signs) {
                BrokerAlive sign = ClusterFiles.alive(plain, object.key());
                if (sign.hasStopped()) {
                    stopped.put(sign.peer(), sign.writtenAtMs());
                } else if (object.lastModified()
                        .plus(SILENCE)
                        .isAfter(signs.getFirst().lastModified())) {
                    return Map.of();
                }
            }
            return stopped;
        } catch (ObjectStoreException.NotFound | CorruptObjectException _) {
            return Map.of();
        }
    }

    /// Reads an object whole, and checks its own checksums.
    ///
    /// @param key as it is stored
    /// @return the damage
    Optional<String> damageOf(ObjectStore bucket, String key) throws ObjectStoreException {
        boolean sealed = key.startsWith(EncryptedObjectStore.OBJECTS);
        if (sealed && keys.isEmpty()) {
            return Optional.empty();
        }
        ObjectStore store = sealed ? decrypting(bucket) : bucket;
        ObjectName name = BucketEncryption.nameOfStored(key);
        try {
            switch (name) {
                case ObjectName.Journal _, ObjectName.RollUp _, ObjectName.Segment _ -> {
                    var pack =
                            new PackVerification(
                                    store,
                                    name.key(),
                                    store.get(name.key(), ByteRange.tail(1)).objectBytes());
                    while (pack.step() == null) {
                        // the next piece
                    }
                }
                case ObjectName.Checkpoint _ ->
                        CheckpointCodec.decode(
                                ByteBuffer.wrap(WholeObjects.read(store, name.key())), key);
                case ObjectName.Thinned _,
                        ObjectName.Trash _,
                        ObjectName.AuditFile _,
                        ObjectName.Unknown _ -> {}
                default -> JsonDocument.checkSum(WholeObjects.read(store, name.key()), key);
            }
            return Optional.empty();
        } catch (CorruptObjectException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
