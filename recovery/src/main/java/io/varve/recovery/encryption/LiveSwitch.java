// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.encryption;

import io.varve.manifest.encryption.BucketEncryption;
import io.varve.manifest.encryption.EncryptionStage;
import io.varve.manifest.encryption.KeyRing;
import io.varve.manifest.encryption.MasterKey;
import io.varve.manifest.encryption.SwitchFiles;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/// Switches a prepared bucket to encryption while its brokers run (decision 0047). May be
/// interrupted anywhere and run again. Owner: one thread.
public final class LiveSwitch {
    /// A broker that runs has answered by then.
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(15);

    /// A broker that has died counts as stopped by then.
    private static final Duration DEATH_LIMIT = Duration.ofMinutes(2);

    private final ObjectStore bucket;
    private final MasterKey master;
    private final Optional<RollCall> brokers;
    private final InstantSource clock;

    /// @param bucket as it is stored, with a notice of the switch
    /// @param brokers empty when none runs, whatever the signs of life say
    public LiveSwitch(
            ObjectStore bucket, MasterKey master, Optional<RollCall> brokers, InstantSource clock) {
        this.bucket = bucket;
        this.master = master;
        this.brokers = brokers;
        this.clock = clock;
    }

    /// Makes the bucket an encrypted one, if every living broker has the key.
    ///
    /// @throws RecoveryException one has not; nothing is encrypted then
    public KeyRing begin() throws ObjectStoreException, RecoveryException {
        List<String> missing = await(EncryptionStage.WAITING, ANSWER_LIMIT);
        if (!missing.isEmpty()) {
            throw new RecoveryException(
                    new Failure(
                            "nothing was encrypted, because not every broker has shown that it has the key",
                            "brokers="
                                    + missing
                                    + " (node.id and a random name); restart each with this version and object-store.encryption-key-file, then run this again",
                            "a stopped broker counts for 90 s"));
        }
        return KeyRing.create(bucket, master, clock);
    }

    /// Encrypts the older objects when no broker adds to them any more, and ends the switch.
    ///
    /// @throws RecoveryException a living broker does not encrypt
    public void finish(KeyRing keys, OlderObjects older)
            throws ObjectStoreException, RecoveryException {
        if (keys.readsOlderObjects()) {
            List<String> missing = await(EncryptionStage.ENCRYPTING, DEATH_LIMIT);
            if (!missing.isEmpty()) {
                throw new RecoveryException(
                        new Failure(
                                "the bucket is switched, but not every broker encrypts",
                                "brokers=" + missing + " (node.id and a random name)",
                                "restart each with object-store.encryption-key-file, then run this again"));
            }
            older.encrypt();
        }
        // Only for tidiness: a broker that is late removes its own reservations.
        var _ = await(EncryptionStage.ENCRYPTED, ANSWER_LIMIT);
        older.removeLeftovers();
        SwitchFiles.remove(bucket);
    }

    private List<String> await(EncryptionStage stage, Duration limit) throws ObjectStoreException {
        if (brokers.isEmpty()) {
            return List.of();
        }
        ObjectStore view = BucketEncryption.open(bucket, master, new SecureRandom(), clock);
        return brokers.get().await(view, stage, limit);
    }
}
