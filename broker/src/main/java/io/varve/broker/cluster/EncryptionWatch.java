// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import io.varve.archiver.StepResult;
import io.varve.manifest.encryption.BrokerEncryption;
import io.varve.manifest.encryption.EncryptionStage;
import io.varve.objectstore.ObjectStoreException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The job that follows a bucket's switch to encryption, and logs each stage. Owner: one thread.
public final class EncryptionWatch {
    private static final Logger LOG = LoggerFactory.getLogger(EncryptionWatch.class);

    /// `varve bucket encrypt` waits for this broker's answer three times.
    private static final long ANNOUNCED_MS = 2_000;

    private static final long OTHERWISE_MS = 10_000;

    private final BrokerEncryption encryption;
    private final String peer;
    private EncryptionStage said = EncryptionStage.PLAIN;

    /// @param peer this broker's, as its signs of life are named
    public EncryptionWatch(BrokerEncryption encryption, String peer) {
        this.encryption = encryption;
        this.peer = peer;
    }

    public StepResult step() {
        boolean announced;
        try {
            announced = encryption.follow(peer);
        } catch (ObjectStoreException e) {
            return new StepResult.Failed("cannot follow the encryption of the bucket", e);
        }
        Optional<EncryptionStage> stage = encryption.stage();
        stage.filter(now -> now != said).ifPresent(this::say);
        if (announced || stage.isEmpty()) {
            return new StepResult.Idle(ANNOUNCED_MS);
        }
        return said == EncryptionStage.ENCRYPTED
                ? new StepResult.Stopped("the bucket is encrypted")
                : new StepResult.Idle(OTHERWISE_MS);
    }

    private void say(EncryptionStage stage) {
        said = stage;
        switch (stage) {
            case PLAIN -> {}
            case WAITING ->
                    LOG.warn(
                            "this broker has the bucket's key, but the bucket is not encrypted yet; when all brokers have it, run `varve bucket encrypt`");
            case ENCRYPTING ->
                    LOG.info(
                            "new objects are encrypted; older ones are plain until `varve bucket encrypt` has finished");
            case ENCRYPTED -> LOG.info("the bucket is encrypted, plain objects are not read");
        }
    }
}
