// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.copy;

import io.varve.manifest.copy.CopyLog;
import io.varve.manifest.copy.CopyState;
import io.varve.manifest.copy.CopyState.Phase;
import io.varve.manifest.encryption.BucketEncryption;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.objectstore.PutMode;
import io.varve.recovery.copy.ObjectCopier.Done;
import io.varve.recovery.copy.ObjectCopier.Job;
import io.varve.recovery.copy.ObjectCopier.There;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The bucket that is copied into, while this process has the newest entry of its log. Every new
/// object is announced there before its put. Owner: one thread.
final class CopyTarget {
    private static final int AT_ONCE = 32;

    final ObjectStore stored;
    private final long writer;
    private final ObjectCopier copier;
    private final Consumer<Done> onDone;
    private volatile CopyLog log;

    /// @param onDone called by many threads
    CopyTarget(
            ObjectStore stored,
            CopyLog log,
            long writer,
            CopySource source,
            CopyOptions options,
            Consumer<Done> onDone) {
        this.stored = stored;
        this.log = log;
        this.writer = writer;
        this.onDone = onDone;
        this.copier = new ObjectCopier(source, stored, options, this::requireNewest);
    }

    CopyState state() {
        return log.state();
    }

    boolean isFilling() {
        return state().phase() == Phase.FILLING;
    }

    boolean hides(String key) {
        return log.hides(key);
    }

    private void requireNewest() throws ObjectStoreException {
        if (log.isOvertaken()) {
            throw overtaken();
        }
    }

    private static ObjectStoreException overtaken() {
        return new ObjectStoreException.Transient("another process writes to the target", null);
    }

    /// Shuts an earlier copier out, and compares the objects that it may not have read back.
    void resume() throws ObjectStoreException {
        List<String> keys = state().keys();
        log = log.announce(writer, keys).orElseThrow(CopyTarget::overtaken);
        List<Job> jobs =
                ParallelReads.map(keys, stored::head).stream()
                        .flatMap(Optional::stream)
                        .map(object -> new Job(object.key(), object.bytes(), There.REPLACEABLE))
                        .toList();
        discard(
                run(jobs).stream()
                        .filter(done -> done.vanished() || done.problem().isPresent())
                        .map(done -> done.job().key())
                        .toList());
    }

    /// Deletes objects that are hidden.
    void discard(List<String> keys) throws ObjectStoreException {
        if (!keys.isEmpty()) {
            requireNewest();
            CopyLog.delete(stored, keys);
        }
    }

    List<Done> copy(List<Job> jobs) throws ObjectStoreException {
        announce(jobs.stream().filter(job -> job.there() == There.NOTHING).map(Job::key).toList());
        return run(jobs);
    }

    private void announce(List<String> keys) throws ObjectStoreException {
        if (!keys.isEmpty()) {
            log = log.announce(writer, keys).orElseThrow(CopyTarget::overtaken);
        }
    }

    private List<Done> run(List<Job> jobs) throws ObjectStoreException {
        AtomicReference<@Nullable ObjectStoreException> failure = new AtomicReference<>();
        return ParallelReads.map(
                AT_ONCE,
                jobs,
                job -> {
                    ObjectStoreException earlier = failure.get();
                    if (earlier != null) {
                        throw earlier; // each further call could take a minute
                    }
                    try {
                        Done done = copier.copy(job);
                        onDone.accept(done);
                        return done;
                    } catch (ObjectStoreException e) {
                        failure.set(e);
                        throw e;
                    }
                });
    }

    /// Gives a document these bytes, unless it has them.
    void replace(String key, byte[] bytes) throws ObjectStoreException {
        Optional<byte[]> there = WholeObjects.find(stored, key);
        if (there.isPresent() && Arrays.equals(there.get(), bytes)) {
            return;
        }
        if (there.isEmpty() && key.equals(BucketEncryption.KEYS)) {
            announce(List.of(key));
        }
        copier.put(key, ObjectBody.of(bytes), PutMode.OVERWRITE);
        if (!key.startsWith(CopyState.FOLDER)) {
            onDone.accept(
                    new Done(
                            new Job(key, bytes.length, There.REPLACEABLE),
                            true,
                            false,
                            Optional.empty()));
        }
    }

    /// Shows all that was copied and hides the leaving objects, in one step.
    void commit(CopyState.Reached reached, List<String> leaving) throws ObjectStoreException {
        log = log.commit(writer, reached, leaving).orElseThrow(CopyTarget::overtaken);
    }
}
