// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.archiver.ShardSource.HotPartition;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.checkpoint.DoomedObject;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.partition.ManifestChange;
import io.varve.manifest.partition.ManifestDelta;
import io.varve.manifest.partition.ManifestPage;
import io.varve.manifest.partition.ManifestRank;
import io.varve.manifest.partition.ManifestRebuild;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.ManifestStore.CommitResult;
import io.varve.manifest.partition.PageRef;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentRun;
import io.varve.manifest.state.PartitionState.ManifestRef;
import io.varve.objectstore.ObjectStoreException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The manifests of one shard's partitions, as this leader knows them: reads them once, commits
/// their next versions. Raft's version may lag behind; then the next commit meets the newer one.
///
/// Several jobs commit versions, each on a thread of its own. A partition belongs to one of them at
/// a time ([#claim]), so that they never race for a version. Thread-safe; the lock is not held
/// while the bucket is asked.
final class ManifestBook {
    private static final Logger LOG = LoggerFactory.getLogger(ManifestBook.class);

    /// Rows of manifests that are kept in memory; others are read again, one request each.
    static final int ROWS_KEPT_MAX = 50_000;

    /// When to ask again for a partition's manifest that another job has claimed.
    static final long BUSY_MS = 1_000;

    /// Versions that stay beside the newest.
    private static final int OLD_VERSIONS_KEPT = 1;

    /// Rows for old versions that wait at once: each stands for all older ones too.
    private static final int OLD_VERSION_ROWS = 8;

    private static final int PAGES_KEPT_MAX = 16;

    private final ArchiveContext context;
    private final ManifestRank rank;
    private final ShardShadow shadow;
    private final StoreClock storeClock;
    private final SegmentedRanges segmented;
    private final WaitingSegments waiting;
    private final Set<PartitionId> claimed = ConcurrentHashMap.newKeySet();
    private final Map<PartitionId, Standing> standings = new ConcurrentHashMap<>();
    private final ReentrantLock lock = new ReentrantLock();

    // guarded by the lock
    private final LinkedHashMap<PartitionId, PartitionManifest> kept =
            new LinkedHashMap<>(16, 0.75f, true);
    private final Map<PartitionId, Set<String>> gone = new HashMap<>();
    private final Map<PartitionId, Tried> unknown = new HashMap<>();
    private final LinkedHashMap<String, ManifestPage> pages = new LinkedHashMap<>(16, 0.75f, true);
    private long rowsKept;

    /// What is remembered of every partition whose manifest was read or written by this leader,
    /// also when the manifest itself is not kept: small, and enough to see that there is nothing to
    /// do.
    ///
    /// @param segments that it serves from
    /// @param servedBytes of these
    /// @param storedBytes the doomed ones included
    /// @param paged whether it names pages
    /// @param hasSections whether it borrows sections
    /// @param nextDeletionMs the store's time from which something doomed may go; [Long#MAX_VALUE]
    ///   when nothing waits
    record Standing(
            ManifestRef ref,
            long logStart,
            long archivedEnd,
            long segments,
            long servedBytes,
            long storedBytes,
            boolean paged,
            boolean hasSections,
            long nextDeletionMs) {
        /// What waits to be deleted is not known any more.
        private Standing readAgain() {
            return new Standing(
                    ref,
                    logStart,
                    archivedEnd,
                    segments,
                    servedBytes,
                    storedBytes,
                    paged,
                    hasSections,
                    0);
        }
    }

    /// @param atMs by our clock
    private record Tried(ManifestChange change, long atMs) {}

    ManifestBook(
            ArchiveContext context, ShardSource source, ShardShadow shadow, StoreClock storeClock) {
        this.context = context;
        this.shadow = shadow;
        this.waiting = shadow.waiting();
        this.storeClock = storeClock;
        this.segmented = new SegmentedRanges(source.shard().generation());
        this.rank =
                new ManifestRank(
                        source.shard().generation(), source.shard().incarnation(), source.term());
    }

    /// Makes a partition's manifest the caller's, who alone may commit versions until it calls
    /// [#release].
    ///
    /// @return false when another job has it: come back later
    boolean claim(PartitionId partition) {
        return claimed.add(partition);
    }

    void release(PartitionId partition) {
        claimed.remove(partition);
    }

    /// The newest version known: from memory, else read. Empty when the partition has none.
    Optional<PartitionManifest> current(HotPartition hot) throws ObjectStoreException {
        PartitionManifest known = locked(() -> kept.get(hot.id()));
        if (known != null && !isNewer(hot.manifest(), known.ref())) {
            return Optional.of(known);
        }
        if (!hot.manifest().exists()) {
            return Optional.empty();
        }
        PartitionManifest read = read(hot);
        keep(read);
        return Optional.of(read);
    }

    /// What is remembered of a partition's manifest; empty before this leader has read it, and when
    /// Raft knows of a newer one.
    Optional<Standing> standing(HotPartition hot) {
        return standing(hot.id(), hot.manifest());
    }

    /// @param newest the version that Raft knows
    Optional<Standing> standing(PartitionId partition, ManifestRef newest) {
        return Optional.ofNullable(standings.get(partition))
                .filter(standing -> !isNewer(newest, standing.ref()));
    }

    private PartitionManifest read(HotPartition hot) throws ObjectStoreException {
        ManifestRef ref = standing(hot).map(Standing::ref).orElse(hot.manifest());
        try {
            return ManifestStore.read(context.store(), hot.topicName(), hot.id(), ref);
        } catch (ObjectStoreException.NotFound e) {
            // old versions go after a grace; a version that nobody told Raft about took its place
            return ManifestStore.newest(
                            context.store(), hot.topicName(), hot.id(), rank.generation())
                    .filter(newest -> isNewer(newest.ref(), ref))
                    .orElseThrow(() -> e);
        }
    }

    /// Where the newest version known is.
    String newestKey(HotPartition hot) {
        ManifestRef ref = standing(hot).map(Standing::ref).orElse(hot.manifest());
        return BucketKeys.manifest(hot.topicName(), hot.id(), ref.generation(), ref.version());
    }

    /// Whether the newest version known names pages. Read when this leader has not seen it yet.
    boolean hasPages(HotPartition hot) throws ObjectStoreException {
        Optional<Standing> standing = standing(hot);
        return standing.isPresent()
                ? standing.get().paged()
                : current(hot).filter(manifest -> !manifest.pages().isEmpty()).isPresent();
    }

    /// Whether the newest version known is in the bucket, whole.
    boolean isInBucket(HotPartition hot) throws ObjectStoreException {
        ManifestRef ref = standing(hot).map(Standing::ref).orElse(hot.manifest());
        try {
            var _ = ManifestStore.read(context.store(), hot.topicName(), hot.id(), ref);
            return true;
        } catch (ObjectStoreException.NotFound | CorruptObjectException e) {
            return false;
        }
    }

    /// Puts the newest version known into the bucket, which has lost it: from memory, else made of
    /// an older one and of the segments themselves. The caller has claimed the partition.
    ///
    /// @throws CorruptObjectException the segments that are there do not hold all offsets
    void bringBack(HotPartition hot) throws ObjectStoreException {
        ManifestRef ref = standing(hot).map(Standing::ref).orElse(hot.manifest());
        PartitionManifest known = locked(() -> kept.get(hot.id()));
        ManifestChange change =
                known != null && known.ref().equals(ref)
                        ? ManifestChange.of(known)
                        : ManifestRebuild.of(
                                        context.store(),
                                        new ManifestRebuild.Wanted(
                                                hot.topicName(),
                                                hot.id(),
                                                ref,
                                                hot.logStart(),
                                                hot.archivedEnd(),
                                                shadow.journaledEnd(hot.id()).orElse(0),
                                                shadow.fork(hot.id())
                                                        .map(ledger -> ledger.snapshot().epochs())
                                                        .orElse(List.of()),
                                                false),
                                        context.random())
                                .orElseThrow(() ->
                                        new CorruptObjectException(
                                                "manifest is gone, and the segments that are there do not hold all offsets: object="
                                                        + newestKey(hot)));
        ManifestRebuild.write(context.store(), change);
        keep(change.manifest());
        LOG.warn("a manifest was gone from the bucket and is there again: key={}", newestKey(hot));
    }

    /// The version of this generation that changes build on; commits the generation's first one
    /// when there is none yet.
    PartitionManifest ofThisGeneration(HotPartition hot) throws ObjectStoreException {
        Optional<PartitionManifest> current = current(hot);
        if (current.isPresent() && current.get().generation() == rank.generation()) {
            return current.get();
        }
        ManifestChange first =
                current.isPresent()
                        ? ManifestChange.continued(
                                context.store(),
                                current.get(),
                                rank,
                                hot.archivedEnd(),
                                context.random(),
                                deleteAfterMs())
                        : ManifestChange.of(
                                PartitionManifest.first(
                                        hot.topicName(), hot.id(), rank, hot.archivedEnd()));
        return manifestOf(commit(first));
    }

    /// Commits the next version: these changes, and with them what is due anyway (old versions,
    /// objects that are gone, direct segments below the log start). The caller has claimed the
    /// partition.
    CommitResult commit(PartitionManifest before, List<ManifestDelta> deltas)
            throws ObjectStoreException {
        List<ManifestDelta> all = new ArrayList<>();
        if (!deltas.isEmpty() && deltas.getFirst() instanceof ManifestDelta.MoveLogStart move) {
            all.addAll(waiting.deletedRows(before, move.logStart()));
        }
        all.addAll(deltas);
        oldVersion(before).ifPresent(old -> all.add(new ManifestDelta.Doom(List.of(old))));
        Set<String> dropped = goneOf(before.id());
        dropped.retainAll(doomedKeys(before));
        if (!dropped.isEmpty()) {
            all.add(new ManifestDelta.DropDoomed(dropped));
        }
        CommitResult result = commit(next(before, all));
        if (result instanceof CommitResult.Committed(PartitionManifest after)
                && after.borrowed() < before.borrowed()) {
            // Borrowed objects are held for as long as any version names them, and the one before
            // the
            // newest always stays. So one more follows, which dooms all that name them.
            var older = new ManifestDelta.Doom(List.of(versionsUpTo(before, before.version())));
            return commit(next(after, List.of(older)));
        }
        return result;
    }

    private ManifestChange next(PartitionManifest before, List<ManifestDelta> deltas)
            throws ObjectStoreException {
        return ManifestChange.next(
                context.store(), before, rank, deltas, context.random(), deleteAfterMs());
    }

    private DoomedObject versionsUpTo(PartitionManifest of, long version)
            throws ObjectStoreException {
        String key = BucketKeys.manifest(of.topicName(), of.id(), of.generation(), version);
        return new DoomedObject(key, 0, "old manifest versions up to this", deleteAfterMs());
    }

    /// The version that is not needed any more. Its row stands for all older ones of its generation
    /// too, so a new one comes only when the last is some time ago.
    private Optional<DoomedObject> oldVersion(PartitionManifest before)
            throws ObjectStoreException {
        long old = before.version() - OLD_VERSIONS_KEPT;
        if (old < 1) {
            return Optional.empty();
        }
        String prefix =
                BucketKeys.manifestPrefix(before.topicName(), before.id(), before.generation());
        long newestMs =
                before.doomed().stream()
                        .filter(object -> object.key().startsWith(prefix))
                        .mapToLong(DoomedObject::deleteAfterMs)
                        .max()
                        .orElse(Long.MIN_VALUE);
        long deleteAfterMs = deleteAfterMs();
        long spacingMs = context.settings().cleaning().graceMs() / OLD_VERSION_ROWS;
        if (newestMs != Long.MIN_VALUE && deleteAfterMs - newestMs < Math.max(1, spacingMs)) {
            return Optional.empty();
        }
        return Optional.of(versionsUpTo(before, old))
                .filter(row -> !doomedKeys(before).contains(row.key()));
    }

    /// The rows of a page that this manifest names; from memory, else read.
    ManifestPage page(PartitionManifest manifest, PageRef ref) throws ObjectStoreException {
        String key = ref.key(manifest.topicName(), manifest.id());
        ManifestPage known = locked(() -> pages.get(key));
        if (known != null) {
            return known;
        }
        ManifestPage read =
                ManifestStore.readPage(context.store(), manifest.topicName(), manifest.id(), ref);
        lock.lock();
        try {
            pages.put(key, read);
            if (pages.size() > PAGES_KEPT_MAX) {
                pages.remove(pages.keySet().iterator().next());
            }
        } finally {
            lock.unlock();
        }
        return read;
    }

    /// The run that tells about an offset.
    SegmentRun rows(PartitionManifest manifest, long offset) throws ObjectStoreException {
        Optional<PageRef> page = manifest.pageAt(offset);
        return page.isPresent() ? page(manifest, page.get()).rows() : manifest.inline();
    }

    private CommitResult commit(ManifestChange next) throws ObjectStoreException {
        PartitionId id = next.manifest().id();
        Tried tried = locked(() -> unknown.get(id));
        Optional<PartitionManifest> there = tried == null ? Optional.empty() : outcome(tried);
        locked(() -> unknown.remove(id));
        if (there.isPresent()) {
            keep(there.get());
            return new CommitResult.Superseded(there.get());
        }
        try {
            CommitResult result = ManifestStore.commit(context.store(), next);
            keep(manifestOf(result));
            return result;
        } catch (ObjectStoreException.Transient e) {
            Tried lost = new Tried(next, context.clock().millis());
            locked(() -> unknown.put(id, lost));
            throw e;
        }
    }

    /// Finds out what became of a commit whose outcome is unknown, by trying the same commit again.
    /// An old one would shorten the grace of doomed objects; then the bucket's content decides.
    ///
    /// @return empty when it is not there, and should not come any more
    private Optional<PartitionManifest> outcome(Tried tried) throws ObjectStoreException {
        if (context.clock().millis() - tried.atMs() <= ArchiveSettings.Cleaning.PUT_SLACK_MS) {
            return Optional.of(manifestOf(ManifestStore.commit(context.store(), tried.change())));
        }
        PartitionManifest wanted = tried.change().manifest();
        return ManifestStore.newest(
                        context.store(), wanted.topicName(), wanted.id(), rank.generation())
                .filter(newest -> !isNewer(wanted.ref(), newest.ref()));
    }

    /// The newest version after a commit, ours or not.
    static PartitionManifest manifestOf(CommitResult result) {
        return switch (result) {
            case CommitResult.Committed ours -> ours.manifest();
            case CommitResult.Superseded theirs -> theirs.theirs();
        };
    }

    /// A reader of an old version may come behind the writer of a newer one.
    private void keep(PartitionManifest manifest) {
        segmented.see(manifest);
        if (manifest.generation() == rank.generation()) {
            waiting.passed(manifest.id(), manifest.archivedEnd());
        }
        lock.lock();
        try {
            Standing known = standings.get(manifest.id());
            if (known != null && isNewer(known.ref(), manifest.ref())) {
                return;
            }
            standings.put(manifest.id(), standing(manifest));
            rowsKept += rows(manifest) - rows(kept.put(manifest.id(), manifest));
            Iterator<PartitionManifest> oldest = kept.values().iterator();
            while (rowsKept > ROWS_KEPT_MAX && kept.size() > 1) {
                rowsKept -= rows(oldest.next());
                oldest.remove();
            }
        } finally {
            lock.unlock();
        }
    }

    private static long rows(@Nullable PartitionManifest manifest) {
        return manifest == null
                ? 0
                : 1L
                        + manifest.pages().size()
                        + manifest.entries().size()
                        + manifest.gaps().size()
                        + manifest.doomed().size()
                        + manifest.doomedPages().size()
                        + manifest.epochStarts().size();
    }

    /// Under the lock.
    private Standing standing(PartitionManifest manifest) {
        Set<String> done = gone.getOrDefault(manifest.id(), Set.of());
        long nextMs = Long.MAX_VALUE;
        for (DoomedObject object : allDoomed(manifest)) {
            if (!done.contains(object.key())) {
                nextMs = Math.min(nextMs, object.deleteAfterMs());
            }
        }
        long served = manifest.bytes();
        long doomed =
                manifest.doomed().stream().mapToLong(DoomedObject::bytes).sum()
                        + manifest.doomedPages().stream()
                                .mapToLong(page -> page.page().segmentBytes())
                                .sum();
        return new Standing(
                manifest.ref(),
                manifest.logStart(),
                manifest.archivedEnd(),
                manifest.segments(),
                served,
                served + doomed,
                !manifest.pages().isEmpty(),
                manifest.sections() > 0,
                nextMs);
    }

    private static List<DoomedObject> allDoomed(PartitionManifest manifest) {
        List<DoomedObject> doomed = new ArrayList<>(manifest.doomed());
        doomed.addAll(DoomedPages.asObjects(manifest));
        return doomed;
    }

    /// Bytes of all segments that manifests name, the doomed ones included, of partitions whose
    /// manifest was read or written by this leader: all of them after the collector's first round.
    /// Any thread.
    long storedBytes() {
        return standings.values().stream().mapToLong(Standing::storedBytes).sum();
    }

    /// Segments that all manifests serve from, as far as they are known. Any thread.
    long segments() {
        return standings.values().stream().mapToLong(Standing::segments).sum();
    }

    /// When what is doomed now may go.
    long deleteAfterMs() throws ObjectStoreException {
        return storeClock.now().storeMs() + context.settings().cleaning().graceMs();
    }

    /// Doomed objects that were deleted: dropped with the next version.
    void markGone(PartitionId partition, Collection<String> keys) {
        lock.lock();
        try {
            gone.computeIfAbsent(partition, id -> new HashSet<>()).addAll(keys);
            PartitionManifest manifest = kept.get(partition);
            if (manifest == null) {
                standings.computeIfPresent(partition, (id, known) -> known.readAgain());
            } else {
                standings.put(partition, standing(manifest));
            }
        } finally {
            lock.unlock();
        }
    }

    /// Doomed objects that are gone but still named so.
    Set<String> goneOf(PartitionId partition) {
        lock.lock();
        try {
            return new HashSet<>(gone.getOrDefault(partition, Set.of()));
        } finally {
            lock.unlock();
        }
    }

    /// Forgets gone keys that the manifest does not name any more, and partitions that left.
    void tidy(Set<PartitionId> open) {
        lock.lock();
        try {
            gone.keySet().retainAll(open);
            gone.forEach((id, keys) -> {
                PartitionManifest manifest = kept.get(id);
                if (manifest != null) {
                    keys.retainAll(doomedKeys(manifest));
                }
            });
            gone.values().removeIf(Set::isEmpty);
            kept.keySet().retainAll(open);
            rowsKept = kept.values().stream().mapToLong(ManifestBook::rows).sum();
            standings.keySet().retainAll(open);
            segmented.retain(open);
            waiting.retain(open);
            unknown.keySet().retainAll(open);
        } finally {
            lock.unlock();
        }
    }

    private static Set<String> doomedKeys(PartitionManifest manifest) {
        Set<String> keys = new HashSet<>();
        allDoomed(manifest).forEach(object -> keys.add(object.key()));
        return keys;
    }

    /// Whether the next version would doom direct segments that no version has named.
    boolean hasDeletedDirect(HotPartition hot) {
        return waiting.anyEndsBy(hot.id(), hot.logStart());
    }

    /// Whether segments hold or once held all records of a journal's section. In doubt, false.
    boolean wasSegmented(HotPartition hot, PackSection section) throws ObjectStoreException {
        if (standing(hot).isEmpty()) {
            var _ = current(hot);
        }
        return segmented.holds(section);
    }

    ManifestRank rank() {
        return rank;
    }

    static boolean isNewer(ManifestRef one, ManifestRef other) {
        return one.generation() > other.generation()
                || (one.generation() == other.generation() && one.version() > other.version());
    }

    private <T> @Nullable T locked(Supplier<@Nullable T> access) {
        lock.lock();
        try {
            return access.get();
        } finally {
            lock.unlock();
        }
    }
}
