// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.DeleteResult;
import io.varve.objectstore.ForwardingObjectStore;
import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.PutMode;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A bucket in memory that records each put and delete. Thread-safe.
final class RecordingBucket extends ForwardingObjectStore {
    private final Object lock = new Object();
    private final List<BucketHistory.Change> changes;
    private boolean ended;
    private volatile Stall stall = new Stall("", CompletableFuture.completedFuture(true));

    private record Stall(String keyPart, CompletableFuture<Boolean> over) {}

    /// Continues a history.
    RecordingBucket(BucketHistory before) throws ObjectStoreException {
        super(before.bucket());
        changes = new ArrayList<>(before.changes());
    }

    @Override
    public ObjectInfo put(String key, ObjectBody body, PutMode mode) throws ObjectStoreException {
        Stall now = stall;
        if (key.contains(now.keyPart())) {
            now.over().join();
        }
        synchronized (lock) {
            ObjectInfo stored = super.put(key, body, mode);
            record(key, ByteBuffer.wrap(WholeObjects.read(this, key)), stored.lastModified());
            return stored;
        }
    }

    @Override
    public Map<String, DeleteResult> delete(Collection<String> keys) throws ObjectStoreException {
        synchronized (lock) {
            for (String key : keys) {
                if (head(key).isPresent()) {
                    record(key, null, Instant.now());
                }
            }
            return super.delete(keys);
        }
    }

    private void record(String key, @Nullable ByteBuffer content, Instant time) {
        if (!ended) {
            changes.add(new BucketHistory.Change(key, content, time));
        }
    }

    /// Puts of keys that contain `keyPart` wait for so long, as on a slow connection.
    void stall(String keyPart, Duration time) {
        CompletableFuture<Boolean> over =
                new CompletableFuture<Boolean>()
                        .completeOnTimeout(true, time.toMillis(), TimeUnit.MILLISECONDS);
        stall = new Stall(keyPart, over);
        over.join();
    }

    Moment now() {
        synchronized (lock) {
            return new Moment(ended ? Integer.MAX_VALUE : changes.size(), Instant.now());
        }
    }

    BucketHistory history() {
        synchronized (lock) {
            return new BucketHistory(changes);
        }
    }

    /// The disaster. Whatever brokers write from now on, such as at their stop, is not history.
    BucketHistory end() {
        synchronized (lock) {
            ended = true;
            return history();
        }
    }
}
