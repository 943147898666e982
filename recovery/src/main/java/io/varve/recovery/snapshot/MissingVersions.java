// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.ShardId;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.objectstore.encrypted.EncryptedObjectStore;
import io.varve.objectstore.versions.PastView;
import io.varve.objectstore.versions.Protection;
import io.varve.objectstore.versions.VersionRules;
import io.varve.recovery.Finding;
import io.varve.recovery.Finding.Kind;
import io.varve.recovery.Finding.Severity;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Looks for signs that a bucket that is read with `as-of` has lost versions of that time for good.
/// An object that something names is missed as in any bucket. But nothing names the newest journals
/// or the newest generation: without them, an older state would pass for the right one. Stateless.
public final class MissingVersions {
    /// Brokers give a sign of life every 45 s at most.
    private static final Duration SILENCE_MAX = Duration.ofMinutes(2);

    private MissingVersions() {}

    /// What the bucket's rules and its signs of life say. Empty for a bucket at present.
    public static List<Finding> ofBucket(ObjectStore store) throws ObjectStoreException {
        Optional<PastView> past = store.past();
        if (past.isEmpty()) {
            return List.of();
        }
        PastView view = past.get();
        List<Finding> findings = new ArrayList<>();
        Optional<Instant> alive =
                WholeObjects.list(store, BucketKeys.CLAIMS_PREFIX).stream()
                        .filter(object ->
                                BucketKeys.parse(object.key()) instanceof ObjectName.Alive)
                        .map(ObjectInfo::lastModified)
                        .max(Comparator.naturalOrder());
        if (alive.filter(view.time().minus(SILENCE_MAX)::isBefore).isEmpty()) {
            findings.add(
                    of(
                            Severity.WARNING,
                            "no broker wrote a heartbeat shortly before as-of="
                                    + view.time()
                                    + ", the last one is of "
                                    + alive.map(Instant::toString).orElse("no time that is left")
                                    + ": the cluster was stopped then, or the newest versions of that time were removed for good"));
        }
        VersionRules rules = view.rules();
        boolean locked =
                rules.lock().filter(lock -> lock.period().compareTo(view.age()) > 0).isPresent();
        if (!locked
                && rules.expiry().filter(expiry -> expiry.compareTo(view.age()) < 0).isPresent()) {
            findings.add(
                    of(
                            Severity.WARNING,
                            "as-of="
                                    + view.time()
                                    + " is older than the "
                                    + Protection.text(rules.expiry().get())
                                    + " after which a lifecycle rule removes old versions"));
        } else if (rules.versioning() == VersionRules.Versioning.SUSPENDED
                || rules.versioning() == VersionRules.Versioning.OFF) {
            findings.add(
                    of(
                            Severity.WARNING,
                            "versioning is turned off: what was written since then has no old versions"));
        } else if (!locked) {
            findings.add(
                    of(
                            Severity.INFO,
                            "no lock is known to cover as-of="
                                    + view.time()
                                    + ", and a version that was removed for good may leave no trace"));
        }
        if (view.showsDeleted()) {
            findings.add(
                    of(
                            Severity.INFO,
                            "this store does not date deletions: objects that were deleted before as-of are shown too"));
        }
        return findings;
    }

    private static Finding of(Severity severity, String message) {
        return Finding.of(Kind.MISSING_VERSION, severity, BucketKeys.CLAIMS_PREFIX, message);
    }

    /// For shards that were read to their ends. Empty for a bucket at present.
    static List<Finding> ofJournals(ObjectStore store, List<ShardHistory> shards)
            throws ObjectStoreException {
        Optional<PastView> past = store.past();
        if (past.isEmpty()) {
            return List.of();
        }
        return ParallelReads.map(
                        shards.stream()
                                .filter(shard -> !shard.closed() && shard.closable())
                                .toList(),
                        shard -> ofJournals(past.get(), shard.shard(), shard.closeIndex()))
                .stream()
                .flatMap(Optional::stream)
                .toList();
    }

    /// If a shard went on after that time, its next journal must have a version.
    ///
    /// @param endIndex where the shard's journals end at that time
    public static Optional<Finding> ofJournals(PastView view, ShardId shard, long endIndex)
            throws ObjectStoreException {
        String next = BucketKeys.journal(shard, endIndex);
        boolean wentOn = false;
        for (String folder : List.of("", EncryptedObjectStore.OBJECTS)) {
            Optional<PastView.Trace> trace =
                    view.next(
                            folder + BucketKeys.journalPrefix(shard),
                            endIndex == 0 ? "" : folder + BucketKeys.journal(shard, endIndex - 1));
            if (trace.equals(Optional.of(new PastView.Trace(folder + next, false)))) {
                return Optional.empty();
            }
            wentOn |= trace.isPresent();
        }
        return wentOn
                ? Optional.of(
                        Finding.of(
                                Kind.MISSING_VERSION,
                                Severity.LOST,
                                next,
                                "the shard's next journal was removed for good, and may be from before as-of="
                                        + view.time()
                                        + ": key="
                                        + next))
                : Optional.empty();
    }
}
