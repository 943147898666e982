// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.manifest.checkpoint.DoomedObject;
import io.varve.manifest.generation.Ancestry;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.partition.DoomedPage;
import io.varve.manifest.partition.PageRef;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentRun;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds segment objects and pages of one partition that its manifest does not name, a listing at a
/// time; also manifest versions that a restore has left out. Listings come in the order of offsets,
/// so the manifest's pages are read one after another, each once, and only one is in memory. A
/// direct segment counts as named until the manifest has passed it. Owner: the orphan finder.
final class OrphanScan {
    /// Most orphans of one scan: their rows must fit in a manifest.
    static final int ORPHANS_MAX = 64;

    /// Why they are doomed.
    static final String REASON = "orphan";

    private static final int PAGE_KEYS = 1_000;

    private final ObjectStore store;
    private final Ancestry ancestry;
    private final long youngestMs;
    private final Retirement retirement;
    private final Deque<String> prefixes = new ArrayDeque<>();
    private final List<ObjectInfo> orphans = new ArrayList<>();
    private Names names;
    private String after = "";
    private boolean clean = true;

    /// What a manifest names.
    private static final class Names {
        private final PartitionManifest manifest;
        private final RetentionRule.Rows rowsOf;
        private final Ancestry ancestry;
        private final Set<String> doomed = new HashSet<>();
        private Optional<PageRef> around = Optional.empty();
        private @Nullable Set<String> named;

        Names(PartitionManifest manifest, RetentionRule.Rows rowsOf, Ancestry ancestry) {
            this.ancestry = ancestry;
            this.manifest = manifest;
            this.rowsOf = rowsOf;
            manifest.doomed().forEach(object -> doomed.add(object.key()));
        }

        boolean contain(String key) throws ObjectStoreException {
            if (doomed.contains(key)) {
                return true;
            }
            return switch (BucketKeys.parse(key)) {
                case ObjectName.Segment name ->
                        mayWait(name)
                                || isDoomedWithPage(name.baseOffset())
                                || namedAround(name.baseOffset()).contains(key);
                case ObjectName.Page name ->
                        manifest.pages().stream().anyMatch(page -> key.equals(keyOf(page)))
                                || manifest.doomedPages().stream()
                                        .anyMatch(gone -> key.equals(keyOf(gone.page())));
                case ObjectName.Manifest name ->
                        !ancestry.leavesOut(manifest.id(), name.generation(), name.version());
                default -> true;
            };
        }

        /// Whether it is a direct segment that a journal may still be asked for. Journals of older
        /// generations count only up to where the restore ended the partition.
        boolean mayWait(ObjectName.Segment name) {
            long neededEnd = name.endOffset();
            for (Ancestry.Start start : ancestry.startsOf(manifest.id())) {
                if (start.generation() == manifest.generation()
                        && name.generation() < start.generation()) {
                    neededEnd = Math.min(neededEnd, start.row().endOffset());
                }
            }
            return name.isDirect() && manifest.archivedEnd() < neededEnd;
        }

        private String keyOf(PageRef page) {
            return page.key(manifest.topicName(), manifest.id());
        }

        /// Objects there go with a page; what is left afterwards the next scan finds.
        private boolean isDoomedWithPage(long offset) {
            for (DoomedPage gone : manifest.doomedPages()) {
                if (gone.page().baseOffset() <= offset && offset < gone.page().endOffset()) {
                    return true;
                }
            }
            return false;
        }

        /// Keys of the run in which a segment that begins at an offset would be named.
        private Set<String> namedAround(long offset) throws ObjectStoreException {
            Optional<PageRef> at = manifest.pageAt(offset);
            Set<String> known = named;
            if (known == null || !at.equals(around)) {
                SegmentRun rows = at.isPresent() ? rowsOf.of(at.get()) : manifest.inline();
                Set<String> keys = new HashSet<>();
                rows.entries()
                        .forEach(entry -> keys.add(entry.key(manifest.topicName(), manifest.id())));
                around = at;
                named = keys;
                return keys;
            }
            return known;
        }
    }

    /// @param youngestMs store's time; what is younger may still be on its way into a manifest
    OrphanScan(
            ObjectStore store,
            PartitionManifest manifest,
            RetentionRule.Rows rowsOf,
            Ancestry ancestry,
            long youngestMs,
            Retirement retirement) {
        this.retirement = retirement;
        this.ancestry = ancestry;
        this.store = store;
        this.names = new Names(manifest, rowsOf, ancestry);
        this.youngestMs = youngestMs;
        prefixes.add(BucketKeys.segmentPrefix(manifest.topicName(), manifest.id()));
        prefixes.add(BucketKeys.pagePrefix(manifest.topicName(), manifest.id()));
        if (manifest.generation() > 1) {
            prefixes.add(BucketKeys.manifestPrefix(manifest.topicName(), manifest.id()));
        }
    }

    /// One listing.
    ///
    /// @return false when there is nothing more to look at, or enough was found
    boolean step() throws ObjectStoreException {
        List<ObjectInfo> page = store.list(prefixes.element(), after, PAGE_KEYS);
        for (ObjectInfo object : page) {
            boolean old = object.lastModified().toEpochMilli() < youngestMs;
            if (!names.contain(object.key()) && !retirement.isRetired(object.key(), old)) {
                clean = false;
                if (old) {
                    orphans.add(object);
                }
            }
            if (orphans.size() == ORPHANS_MAX) {
                return false;
            }
        }
        if (page.size() == PAGE_KEYS) {
            after = page.getLast().key();
        } else {
            after = "";
            prefixes.remove();
        }
        return !prefixes.isEmpty();
    }

    /// Whether every object was named, also the young ones.
    boolean isClean() {
        return clean;
    }

    boolean isFull() {
        return orphans.size() == ORPHANS_MAX;
    }

    /// What was found and the newest manifest does not name either.
    List<DoomedObject> orphans(
            PartitionManifest newest, RetentionRule.Rows rowsOf, long deleteAfterMs)
            throws ObjectStoreException {
        names = new Names(newest, rowsOf, ancestry);
        List<DoomedObject> still = new ArrayList<>();
        for (ObjectInfo object : orphans) {
            if (!names.contain(object.key()) && !retirement.isRetired(object.key(), false)) {
                still.add(new DoomedObject(object.key(), object.bytes(), REASON, deleteAfterMs));
            }
        }
        return still;
    }
}
