// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.copy;

import io.varve.manifest.copy.CopyState;
import io.varve.manifest.copy.GoneObjects;
import io.varve.manifest.encryption.BucketEncryption;
import io.varve.manifest.encryption.SwitchFiles;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.whole.JsonDocument;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.copy.ObjectCopier.Job;
import io.varve.recovery.copy.ObjectCopier.There;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Brings a copy to one moment of its source by the listings of both. It has a page of each in
/// memory. Owner: one thread.
final class FullPass {
    /// An interrupted run compares its last batch again.
    private static final int BATCH_OBJECTS = 1_000;

    private static final long BATCH_BYTES = 2L << 30;
    private static final int PROBLEMS_MAX = 10;

    /// Encryption adds less than a thousandth.
    private static final long STORED_BYTES_MAX = ObjectStore.MAX_OBJECT_BYTES * 1_001 / 1_000;

    private final CopySource source;
    private final CopyTarget target;
    private final CopyOptions options;
    private final Map<String, Long> stopped;
    private final Cutoff cutoff;
    private final Deletions deletions;
    private final List<Job> batch = new ArrayList<>();
    private final List<Job> cuts = new ArrayList<>();
    private final List<String> abandoned = new ArrayList<>();

    /// They open the bucket, so they change only after the commit.
    private final Map<String, byte[]> lastDocuments = new TreeMap<>();

    private long batchBytes;
    private int generation;
    private boolean vanished;

    final JournalPass journals;
    final List<String> problems = new ArrayList<>();
    long objects;
    long bytes;
    long deleted;

    /// Whether the source was written to meanwhile.
    boolean sawLater;

    /// The time that went into objects, and not into listings or checks.
    Duration copying = Duration.ZERO;

    /// A state that the copy can be given.
    record Draft(RestoreCheck check, Set<String> leaving) {}

    FullPass(CopySource source, CopyTarget target, CopyOptions options)
            throws ObjectStoreException {
        this.source = source;
        this.target = target;
        this.options = options;
        stopped = source.stopped();
        cutoff = Cutoff.next(source.stored(), options);
        deletions =
                new Deletions(
                        GoneObjects.read(target.stored), target.stored.serverTime().toEpochMilli());
        journals = new JournalPass(source, target, options);
        generation = target.state().reached().generation();
    }

    /// Puts what the target lacks. It stays hidden until [#commit].
    void copy() throws ObjectStoreException, RecoveryException {
        Listing from = new Listing(source.stored());
        Listing to = new Listing(target.stored);
        while (from.peek().isPresent() || to.peek().isPresent()) {
            int order =
                    from.peek().isEmpty()
                            ? 1
                            : to.peek().isEmpty()
                                    ? -1
                                    : from.peek().get().key().compareTo(to.peek().get().key());
            if (order > 0) {
                gone(to.next().orElseThrow().key());
            } else {
                compare(from.next().orElseThrow(), order == 0 ? to.next().orElseThrow() : null);
            }
            if (batch.size() + abandoned.size() >= BATCH_OBJECTS || batchBytes >= BATCH_BYTES) {
                flush();
            }
        }
        flush();
        // Cuts come late: the audit takes a manifest that is younger than a cut for a late write.
        batch.addAll(cuts);
        flush();
        readDocuments();
    }

    private void gone(String key) {
        ObjectName name = BucketEncryption.nameOfStored(key);
        // During a switch, the encrypted object may be too young for this pass.
        if (target.hides(key) && !source.isSwitching()) {
            abandoned.add(key);
        } else if (!(name instanceof ObjectName.Unknown || name instanceof ObjectName.Identity)
                || key.equals(SwitchFiles.NOTICE)) {
            deletions.add(key);
        }
    }

    private void compare(ObjectInfo object, @Nullable ObjectInfo copy)
            throws ObjectStoreException, RecoveryException {
        String key = object.key();
        if (object.bytes() > STORED_BYTES_MAX) {
            throw new RecoveryException(
                    new Failure(
                            "an object is too large to be Varve's",
                            "key=" + key + ", bytes=" + object.bytes(),
                            "move it out of the prefix"));
        }
        if (copy == null && !cutoff.includes(object)) {
            sawLater = true;
            return;
        }
        objects++;
        bytes += object.bytes();
        ObjectName name = BucketEncryption.nameOfStored(key);
        journals.note(object, name);
        if (name instanceof ObjectName.Claim claim) {
            generation = Math.max(generation, claim.generation());
        }
        if (key.equals(BucketKeys.varveJson()) || key.equals(BucketEncryption.KEYS)) {
            return;
        }
        There there =
                copy == null ? There.NOTHING : mayChange(name) ? There.REPLACEABLE : There.FINAL;
        if (copy == null
                || copy.bytes() != object.bytes()
                || (object.lastModified().toEpochMilli() >= target.state().reached().listedMs()
                        && (there == There.REPLACEABLE
                                || object.lastModified().isAfter(copy.lastModified())))) {
            (name instanceof ObjectName.CutOf ? cuts : batch)
                    .add(new Job(key, object.bytes(), there));
            batchBytes += object.bytes();
        }
    }

    private static boolean mayChange(ObjectName name) {
        return switch (name) {
            case ObjectName.TopicJson _,
                    ObjectName.RestorePoint _,
                    ObjectName.Hold _,
                    ObjectName.Trash _,
                    ObjectName.AuditFile _,
                    ObjectName.Unknown _ ->
                    true;
            default -> false;
        };
    }

    private void flush() throws ObjectStoreException {
        Instant began = options.clock().instant();
        target.discard(abandoned);
        for (ObjectCopier.Done done : target.copy(batch)) {
            vanished |= done.vanished();
            done.problem().ifPresent(this::problem);
            if (!done.put() && done.job().there() == There.NOTHING) {
                objects--;
                bytes -= done.job().bytes();
            }
        }
        abandoned.clear();
        batch.clear();
        batchBytes = 0;
        copying = copying.plus(Duration.between(began, options.clock().instant()));
    }

    private void problem(String text) {
        if (problems.size() < PROBLEMS_MAX) {
            problems.add(text);
        }
    }

    /// New keys must be there before the objects that they open. The end of a switch to encryption
    /// hides the plain objects, so it must come after the encrypted ones.
    private void readDocuments() throws ObjectStoreException {
        byte[] identity = WholeObjects.read(source.stored(), BucketKeys.varveJson());
        JsonDocument.checkSum(identity, BucketKeys.varveJson());
        lastDocuments.put(BucketKeys.varveJson(), identity);
        if (source.encrypted()) {
            byte[] keys = WholeObjects.read(source.stored(), BucketEncryption.KEYS);
            if (!BucketEncryption.readsOlderObjects(keys)
                    && WholeObjects.find(target.stored, BucketEncryption.KEYS)
                            .filter(BucketEncryption::readsOlderObjects)
                            .isPresent()) {
                lastDocuments.put(BucketEncryption.KEYS, keys);
            } else {
                target.replace(BucketEncryption.KEYS, keys);
            }
        }
    }

    /// Whether a switch to encryption began, ended or moved `varve.json` during the pass. Its
    /// listing then says little.
    boolean isOutdated() throws ObjectStoreException, RecoveryException {
        String identity = source.storedKey(BucketKeys.varveJson());
        CopySource now = CopySource.open(source.stored(), options);
        return now.encrypted() != source.encrypted()
                || now.isSwitching() != source.isSwitching()
                || (source.encrypted()
                        && target.stored.head(identity).isEmpty()
                        && source.stored().head(identity).isPresent());
    }

    /// Plans a restore of what the commit would show.
    Draft draft() throws ObjectStoreException {
        if (!source.isReadable()) {
            return new Draft(
                    RestoreCheck.unplanned(
                            vanished
                                    ? List.of(
                                            "objects were deleted during the pass, and only --key-file can show that none is needed: time="
                                                    + cutoff.ms())
                                    : List.of()),
                    Set.of());
        }
        RestoreCheck all = without(Set.of());
        if (!all.isAcceptedIn(target.state())) {
            // After a long break, old journals may end where the source's no longer begin.
            RestoreCheck fewer =
                    deletions.ofShards().isEmpty() ? all : without(deletions.ofShards());
            boolean whole =
                    fewer.losses().isEmpty()
                            && fewer.restoredUntil()
                                    .filter(until ->
                                            until.toEpochMilli()
                                                    > target.state().reached().untilMs())
                                    .isPresent();
            return whole ? new Draft(fewer, deletions.ofShards()) : new Draft(all, Set.of());
        }
        if (deletions.due().isEmpty()) {
            return new Draft(all, Set.of());
        }
        RestoreCheck rest = without(deletions.due());
        if (Set.copyOf(all.losses()).containsAll(rest.losses())
                && rest.missing() <= all.missing()
                && rest.reach().equals(all.reach())
                && !all.reach().isEmpty()) {
            return new Draft(rest, deletions.due());
        }
        problem(
                "the source lacks objects that a restore needs, so the copy deletes nothing; run `varve audit` on the source"
                        + (rest.losses().isEmpty() ? "" : ": " + rest.losses().getFirst()));
        return new Draft(all, Set.of());
    }

    private RestoreCheck without(Set<String> leaving) throws ObjectStoreException {
        Map<String, DraftStore.Content> documents = new HashMap<>();
        lastDocuments.forEach((key, content) ->
                documents.put(key, DraftStore.Content.of(key, ByteBuffer.wrap(content))));
        ObjectStore draft = new DraftStore(target.stored, leaving::contains, documents);
        return RestoreCheck.of(options.planned().apply(source.opened(draft)), cutoff.ms());
    }

    void commit(Draft draft) throws ObjectStoreException {
        if (source.isReadable()) {
            target.replace(
                    GoneObjects.KEY,
                    deletions
                            .noted(
                                    target.stored.serverTime().toEpochMilli(),
                                    draft.check().windowMs())
                            .encode());
        }
        var reached =
                new CopyState.Reached(
                        cutoff.ms(), cutoff.ms(), generation, draft.check().lossSums(), Map.of());
        List<String> leaving = List.copyOf(draft.leaving());
        target.commit(reached, leaving);
        for (Map.Entry<String, byte[]> document : lastDocuments.entrySet()) {
            target.replace(document.getKey(), document.getValue());
        }
        target.discard(leaving);
        deleted = leaving.size();
        boolean still =
                !stopped.isEmpty()
                        && !sawLater
                        && (problems.isEmpty() || options.acceptLoss())
                        && stopped.equals(source.stopped());
        if (still || !leaving.isEmpty()) {
            target.commit(reached.with(cutoff.ms(), still ? stopped : Map.of()), List.of());
        }
    }
}
