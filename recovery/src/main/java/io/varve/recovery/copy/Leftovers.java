// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.copy;

import io.varve.manifest.ShardId;
import io.varve.manifest.copy.CopyLog;
import io.varve.manifest.copy.GoneObjects;
import io.varve.manifest.encryption.BucketEncryption;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.retired.KeyHashes;
import io.varve.manifest.retired.RetiredList;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.encrypted.EncryptedObjectStore;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Hands the objects that were still waiting for their deletion to the cluster that has taken a
/// copy over. Nothing names them, so most would stay for ever. Stateless.
public final class Leftovers {
    /// Of one list of retired objects.
    private static final int ROWS_MAX = 500;

    private Leftovers() {}

    /// Retires them, so they go after the restore window. Safe to repeat.
    ///
    /// @param stored, plain the cluster's bucket as it is stored, and decrypted
    /// @return false when the cluster needs some of them: try again later
    public static boolean retire(
            ObjectStore stored, ObjectStore plain, int generation, CopyOptions options)
            throws ObjectStoreException {
        ObjectInfo list = stored.head(GoneObjects.KEY).orElse(null);
        if (list == null) {
            return true;
        }
        GoneObjects gone = GoneObjects.read(stored);
        if (gone.size() > 0) {
            String folder = BucketEncryption.isOn(stored) ? EncryptedObjectStore.OBJECTS : "";
            Predicate<String> isGone = key -> gone.deadlineMs(folder + key).isPresent();
            long nowMs = stored.serverTime().toEpochMilli();
            RestoreCheck with = RestoreCheck.of(options.planned().apply(plain), nowMs);
            RestoreCheck without =
                    RestoreCheck.of(
                            options.planned().apply(new DraftStore(plain, isGone, Map.of())),
                            nowMs);
            if (!with.losses().isEmpty()
                    || !without.losses().isEmpty()
                    || without.missing() > with.missing()) {
                return false;
            }
            Map<String, Long> rows = new HashMap<>();
            boolean hidesPlain =
                    !folder.isEmpty()
                            && !BucketEncryption.readsOlderObjects(
                                    WholeObjects.read(stored, BucketEncryption.KEYS));
            Listing all = new Listing(stored);
            for (Optional<ObjectInfo> next = all.next(); next.isPresent(); next = all.next()) {
                options.await(Duration.ZERO);
                ObjectInfo object = next.get();
                // The cluster may have put the key again.
                if (gone.deadlineMs(object.key()).isEmpty()
                        || object.lastModified().isAfter(list.lastModified())) {
                    continue;
                }
                String key = BucketEncryption.nameOfStored(object.key()).key();
                if (!object.key().startsWith(folder)) {
                    CopyLog.delete(stored, hidesPlain ? List.of(object.key()) : List.of());
                } else if (Stream.of(
                                BucketKeys.SHARDS_PREFIX,
                                BucketKeys.TOPICS_PREFIX,
                                BucketKeys.TRASH_PREFIX)
                        .anyMatch(key::startsWith)) {
                    rows.put(key, object.bytes());
                }
                if (rows.size() == ROWS_MAX) {
                    put(plain, generation, nowMs, rows);
                }
            }
            put(plain, generation, nowMs, rows);
        }
        CopyLog.delete(stored, List.of(GoneObjects.KEY));
        return true;
    }

    private static void put(ObjectStore plain, int generation, long nowMs, Map<String, Long> rows)
            throws ObjectStoreException {
        RetiredList.of(
                        generation,
                        ShardId.METADATA_SHARD,
                        nowMs,
                        KeyHashes.hash(rows.toString()),
                        rows)
                .put(plain);
        rows.clear();
    }
}
