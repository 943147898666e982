// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.copy;

import io.varve.manifest.copy.CopyState;
import io.varve.manifest.encryption.BucketEncryption;
import io.varve.manifest.key.ObjectName;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectKeys;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.encrypted.EncryptedObjectStore;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/// The objects of a bucket that belong into a copy, in the order of their keys, one page in memory
/// at a time. Owner: one thread.
final class Listing {
    private final ObjectStore bucket;
    private final Deque<ObjectInfo> page = new ArrayDeque<>();
    private String after = "";
    private boolean ended;

    /// @param bucket as it is stored
    Listing(ObjectStore bucket) {
        this.bucket = bucket;
    }

    /// Signs of life stay behind: in the copy they would be new, and tell of brokers that run.
    static boolean belongs(ObjectInfo object) {
        String key = object.key();
        boolean reservation = object.bytes() == 0 && BucketEncryption.isContested(key);
        return !(BucketEncryption.nameOfStored(key) instanceof ObjectName.Alive)
                && !reservation
                && !key.startsWith(CopyState.FOLDER)
                && !key.startsWith(EncryptedObjectStore.FOLDER + "switch/")
                && !key.equals(EncryptedObjectStore.FOLDER + "run")
                && !key.startsWith("probe/")
                && !key.startsWith(EncryptedObjectStore.OBJECTS + "probe/");
    }

    Optional<ObjectInfo> peek() throws ObjectStoreException {
        while (page.isEmpty() && !ended) {
            List<ObjectInfo> listed = bucket.list("", after, ObjectKeys.LIST_KEYS_MAX);
            listed.stream().filter(Listing::belongs).forEach(page::add);
            ended = listed.size() < ObjectKeys.LIST_KEYS_MAX;
            after = ended ? after : listed.getLast().key();
        }
        return Optional.ofNullable(page.peek());
    }

    /// Empty at the end.
    Optional<ObjectInfo> next() throws ObjectStoreException {
        return peek().map(_ -> page.remove());
    }
}
