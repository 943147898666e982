// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.key.BucketKeys;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Corrects times of the controller's clock by those of the store (decision 0080). Nothing is
/// stored before it happens, so a time after the store's came from a clock that was ahead. The
/// store counts only if another clock has agreed with it: a broker's at its last sign of life, or
/// that of the generation's claim. Owner: the caller's thread.
public final class StoreWitness {
    /// Clocks that differ by less are not told apart.
    public static final Duration SKEW_MAX = Duration.ofSeconds(30);

    private final ObjectStore store;
    private final int generation;
    private @Nullable Boolean trusted;

    StoreWitness(ObjectStore store, int generation) {
        this.store = store;
        this.generation = generation;
    }

    /// @param storedAt the store's time of the object that has the time
    Instant corrected(Instant time, Instant storedAt) throws ObjectStoreException {
        if (!time.isAfter(storedAt.plus(SKEW_MAX))) {
            return time;
        }
        if (trusted == null) {
            trusted = isConfirmed();
        }
        return trusted ? storedAt : time;
    }

    private boolean isConfirmed() throws ObjectStoreException {
        try {
            for (ObjectInfo sign : ClusterFiles.aliveOf(store, generation)) {
                if (agree(
                        sign.lastModified(),
                        Instant.ofEpochMilli(
                                ClusterFiles.alive(store, sign.key()).writtenAtMs()))) {
                    return true;
                }
            }
            Optional<ObjectInfo> stored = store.head(BucketKeys.claim(generation));
            return stored.isPresent()
                    && ClusterFiles.claim(store, generation)
                            .filter(claim ->
                                    agree(
                                            stored.get().lastModified(),
                                            Instant.ofEpochMilli(claim.claimedAtMs())))
                            .isPresent();
        } catch (ObjectStoreException.NotFound | CorruptObjectException _) {
            return false;
        }
    }

    static boolean agree(Instant one, Instant other) {
        return Duration.between(one, other).abs().compareTo(SKEW_MAX) <= 0;
    }
}
