// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.copy;

import io.varve.manifest.copy.CopyState.Phase;
import io.varve.manifest.generation.UnfinishedCopy;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.objectstore.ByteRange;
import io.varve.objectstore.DeleteResult;
import io.varve.objectstore.FilteredPage;
import io.varve.objectstore.ForwardingObjectStore;
import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectSlice;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.PutMode;
import io.varve.objectstore.encrypted.EncryptedObjectStore;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// A copy as of its last whole pass (decision 0073). The first write to the cluster's objects ends
/// the copy.
///
/// A copier's last put may arrive after that. So the view that ends a copy goes on hiding those
/// keys, unless it puts them itself. Thread-safe.
public final class CopyView extends ForwardingObjectStore {
    private final ObjectStore bucket;
    private final Set<String> putHere = Collections.synchronizedSet(new HashSet<>());
    private volatile CopyLog log;
    private volatile boolean ended;

    private interface Look<T> {
        T with(Predicate<ObjectInfo> shown) throws ObjectStoreException;
    }

    private CopyView(ObjectStore bucket, CopyLog log) {
        super(bucket);
        this.bucket = bucket;
        this.log = log;
    }

    /// @param bucket as it is stored; is returned if it never was a copy
    /// @throws ObjectStoreException.Denied no pass of the copy is whole yet
    public static ObjectStore of(ObjectStore bucket) throws ObjectStoreException {
        CopyLog log = CopyLog.of(bucket).orElse(null);
        if (log != null && log.state().phase() == Phase.FILLING) {
            throw new ObjectStoreException.Denied(
                    UnfinishedCopy.message(log.state().origin().source()), null);
        }
        return log == null ? bucket : new CopyView(bucket, log);
    }

    public boolean isFollowing() {
        return log.state().phase() == Phase.FOLLOWING;
    }

    private CopyLog refreshed() throws ObjectStoreException {
        CopyLog known = log;
        if (ended || (known.state().phase() == Phase.ENDED && !known.state().hidesObjects())) {
            return known;
        }
        CopyLog newest = known.newest();
        synchronized (this) {
            if (!ended && newest.state().number() > log.state().number()) {
                log = newest;
            }
            return log;
        }
    }

    private boolean hides(CopyLog by, String key) {
        return by.hides(key) && !putHere.contains(key);
    }

    /// An answer counts if no entry came while it was made.
    private <T> T steady(Look<T> look) throws ObjectStoreException {
        for (int tries = 0; tries < CopyLog.TRIES_MAX; tries++) {
            CopyLog before = log;
            T answer = look.with(object -> !hides(before, object.key()));
            if (refreshed().state().number() == before.state().number()) {
                return answer;
            }
        }
        throw tooBusy();
    }

    private static ObjectStoreException tooBusy() {
        return new ObjectStoreException.Transient(
                "the copy changes faster than it can be read; stop `varve bucket copy`, or try again",
                null);
    }

    @Override
    public List<ObjectInfo> list(String prefix, String startAfter, int maxKeys)
            throws ObjectStoreException {
        return steady(shown -> FilteredPage.of(bucket, prefix, startAfter, maxKeys, shown));
    }

    @Override
    public Optional<ObjectInfo> head(String key) throws ObjectStoreException {
        return steady(shown -> bucket.head(key).filter(shown));
    }

    @Override
    public ObjectSlice get(String key, ByteRange range) throws ObjectStoreException {
        if (hides(log, key) && hides(refreshed(), key)) {
            throw new ObjectStoreException.NotFound("no such object: key=" + key, null);
        }
        return bucket.get(key, range);
    }

    @Override
    public ObjectInfo put(String key, ObjectBody body, PutMode mode) throws ObjectStoreException {
        if (!isOfTheCluster(key)) {
            return bucket.put(key, body, mode);
        }
        end();
        boolean late = log.hides(key) && putHere.add(key);
        return bucket.put(
                key,
                body,
                late && nameOf(key) instanceof ObjectName.Journal ? PutMode.OVERWRITE : mode);
    }

    @Override
    public Map<String, DeleteResult> delete(Collection<String> keys) throws ObjectStoreException {
        if (keys.stream().anyMatch(CopyView::isOfTheCluster)) {
            end();
        }
        return bucket.delete(keys);
    }

    @Override
    public Predicate<String> goneAtSource() throws ObjectStoreException {
        GoneObjects gone = GoneObjects.read(bucket);
        return key ->
                gone.deadlineMs(key).isPresent()
                        || gone.deadlineMs(EncryptedObjectStore.OBJECTS + key).isPresent();
    }

    private static ObjectName nameOf(String key) {
        String folder = EncryptedObjectStore.OBJECTS;
        return BucketKeys.parse(key.startsWith(folder) ? key.substring(folder.length()) : key);
    }

    /// Probes, reports and renewed keys leave the copy going.
    private static boolean isOfTheCluster(String key) {
        ObjectName name = nameOf(key);
        return !(name instanceof ObjectName.Unknown || name instanceof ObjectName.AuditFile);
    }

    private synchronized void end() throws ObjectStoreException {
        for (int tries = 0; !ended; tries++) {
            if (tries == CopyLog.TRIES_MAX) {
                throw tooBusy();
            }
            ended = refreshed().end();
        }
    }
}
