// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.audit;

import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Finding.Kind;
import io.varve.recovery.Finding.Severity;
import io.varve.recovery.content.StoredSizes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// One look at a bucket: what it may read with, by which time it judges, and what it found. A
/// finding of a first look counts only when a second one, which begins later, finds the same: a
/// cluster that writes meanwhile makes none. Thread-safe.
final class AuditPass {
    /// Brokers look every day for what older generations left.
    private static final Duration SEARCHED_WITHIN = Duration.ofDays(2);

    /// More are counted only.
    private static final int KEPT_MAX = 50_000;

    /// Packs that are read whole at once.
    private static final int WHOLE_AT_ONCE = 4;

    private final ObjectStore store;
    private final AuditOptions options;
    private final StoredSizes sizes;
    private final long nowMs;
    private final @Nullable Set<String> again;
    private final Semaphore freeMiB;
    private final ReentrantLock lock = new ReentrantLock();
    private final List<AuditFinding> findings = new ArrayList<>();
    private final SortedMap<String, Long> more = new TreeMap<>();
    private long objects;
    private long bytes;

    private AuditPass(
            ObjectStore store, AuditOptions options, long nowMs, @Nullable Set<String> again) {
        this.store = store;
        this.options = options;
        this.sizes = new StoredSizes(store);
        this.nowMs = nowMs;
        this.again = again;
        this.freeMiB = new Semaphore(options.packsMiB());
    }

    static AuditPass first(ObjectStore store, AuditOptions options) throws ObjectStoreException {
        return new AuditPass(store, options, store.serverTime().toEpochMilli(), null);
    }

    /// @param keys of what the first look found: only these are read whole again
    AuditPass second(Set<String> keys) throws ObjectStoreException {
        return new AuditPass(store, options, store.serverTime().toEpochMilli(), Set.copyOf(keys));
    }

    ObjectStore store() {
        return store;
    }

    /// For borrowed objects, which the listing of a partition does not show.
    StoredSizes sizes() {
        return sizes;
    }

    AuditOptions options() {
        return options;
    }

    /// The store's time when this look began.
    long nowMs() {
        return nowMs;
    }

    boolean opensPacks() {
        return options.level().includes(AuditLevel.INDEXES);
    }

    /// Whether every byte of this object is read in this look.
    boolean readsWhole(String key) {
        return options.level().includes(AuditLevel.BYTES) && (again == null || again.contains(key));
    }

    /// Waits for the memory to read a pack whole. A large pack is read in parts.
    ///
    /// @return gives the memory back
    Runnable reserveFor(long packBytes) {
        int mib =
                Math.clamp(
                        Math.ceilDiv(packBytes, 1 << 20),
                        options.packsMiB() / WHOLE_AT_ONCE,
                        PackAudit.AT_ONCE_BYTES >> 20);
        freeMiB.acquireUninterruptibly(mib);
        return () -> freeMiB.release(mib);
    }

    /// Whether something is older than the grace: what is on its way into a manifest or a
    /// checkpoint is younger.
    boolean isOld(long atMs) {
        return nowMs - atMs > options.grace().toMillis();
    }

    /// Whether the restored cluster has lived long enough to collect what an older generation left.
    boolean outlivedSearch(long atMs, Lives lives) {
        long sinceMs = Math.max(atMs, lives.cutAtMs().getOrDefault(lives.current(), 0L));
        return Math.min(nowMs, lives.livedUntilMs()) - sinceMs
                > SEARCHED_WITHIN.plus(options.grace()).toMillis();
    }

    /// Whether brokers lived long enough behind a time to have done what was due then.
    boolean isOverdue(long dueMs, Lives lives) {
        return Math.min(nowMs, lives.livedUntilMs()) - options.overdueAfter().toMillis() > dueMs;
    }

    /// An object that belongs to what is audited.
    void saw(ObjectInfo object) {
        lock.lock();
        try {
            objects++;
            bytes += object.bytes();
            options.progress().seen(objects, object.key());
            if (again == null) {
                options.tables().object(object);
            }
        } finally {
            lock.unlock();
        }
    }

    /// A segment that a manifest serves from.
    ///
    /// @param atMs the store's time of its object; empty when that is missing
    void serves(PartitionListing listing, SegmentEntry entry, OptionalLong atMs) {
        if (again == null) {
            options.tables()
                    .segment(
                            new ServedSegment(
                                    listing.topicName(),
                                    listing.id(),
                                    entry,
                                    atMs,
                                    atMs.isPresent() ? options.level() : AuditLevel.NAMES));
        }
    }

    void add(AuditFinding finding) {
        lock.lock();
        try {
            if (findings.size() < KEPT_MAX) {
                findings.add(finding);
            } else {
                more.merge(finding.kind().label(), 1L, Long::sum);
            }
        } finally {
            lock.unlock();
        }
    }

    void addAll(List<AuditFinding> found) {
        found.forEach(this::add);
    }

    /// An object that is nobody's.
    void foreign(ObjectInfo object) {
        String key = object.key();
        boolean probe = key.startsWith("probe/");
        boolean marker =
                key.startsWith(BucketKeys.HOLDS_PREFIX)
                        || key.startsWith(BucketKeys.RESTORE_POINTS_PREFIX);
        AuditFinding finding =
                AuditFinding.of(
                                Kind.FOREIGN_OBJECT,
                                probe ? Severity.INFO : Severity.WARNING,
                                key,
                                probe
                                        ? "left by a broker that checked the store at its start"
                                        : marker
                                                ? "neither a restore point nor a hold: while it exists, brokers delete nothing"
                                                : "not one of Varve's objects")
                        .bytes(object.bytes());
        add(
                probe
                        ? finding
                        : finding.remedy(
                                marker
                                        ? "move it away, so that brokers delete again"
                                        : "Varve ignores it: delete it when nobody needs it"));
    }

    /// Whether this look may be about an object with that key.
    boolean covers(ObjectName name) {
        return switch (name) {
            case ObjectName.TopicJson topic -> options.covers(topic.topicName());
            case ObjectName.Segment segment -> options.covers(segment.topicName());
            case ObjectName.Page page -> options.covers(page.topicName());
            case ObjectName.Manifest manifest -> options.covers(manifest.topicName());
            default -> options.wholeBucket();
        };
    }

    List<AuditFinding> findings() {
        lock.lock();
        try {
            return List.copyOf(findings);
        } finally {
            lock.unlock();
        }
    }

    /// Counts by kind of what was found and not kept.
    SortedMap<String, Long> more() {
        lock.lock();
        try {
            return new TreeMap<>(more);
        } finally {
            lock.unlock();
        }
    }

    long objects() {
        lock.lock();
        try {
            return objects;
        } finally {
            lock.unlock();
        }
    }

    long bytes() {
        lock.lock();
        try {
            return bytes;
        } finally {
            lock.unlock();
        }
    }
}
