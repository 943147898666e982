// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.checkpoint.JournalRef;
import io.varve.manifest.history.JournalCursor.Contents;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.pack.PackTails;
import io.varve.manifest.pack.SlimSections;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Reads the indexes of one shard's journals: from their tails, or from what was kept of thinned
/// ones. Thread-safe.
final class JournalOpener {
    /// Of the sections that come with the indexes; those behind it are fetched again.
    private static final long FETCHED_BYTES_MAX = 32 << 20;

    private final PackTails tails;
    private final List<ObjectInfo> listed;
    private final @Nullable ThinnedJournals thinned;
    private final AtomicLong fetchedBytes = new AtomicLong();

    /// @param listed the shard's journals, by key
    /// @param thinned null when the state that is read needs no thinned journal
    JournalOpener(ObjectStore store, List<ObjectInfo> listed, @Nullable ThinnedJournals thinned) {
        this.tails = new PackTails(store);
        this.listed = listed;
        this.thinned = thinned;
    }

    /// @see ThinnedJournals#with
    List<ObjectInfo> withThinned(List<ObjectInfo> left, long fromIndex, long untilIndex)
            throws ObjectStoreException {
        return thinned == null ? left : thinned.with(left, fromIndex, untilIndex);
    }

    /// Reads a journal that a checkpoint names. A replaced leader may have put another one of the
    /// same size under its key, after it was thinned.
    Contents open(JournalRef ref, @Nullable SlimSections sections) throws ObjectStoreException {
        Contents found = open(ref.key(), ref.bytes(), sections, false);
        return found.index().facts().endIndex() != ref.endIndex()
                ? kept(ref.key(), ref.bytes(), sections).orElse(found)
                : found;
    }

    /// @param sections null for whole ones
    /// @param withMetadata whether to read the records too
    Contents open(
            String key, long objectBytes, @Nullable SlimSections sections, boolean withMetadata)
            throws ObjectStoreException {
        Optional<Contents> kept =
                thinned == null || isListed(key, objectBytes)
                        ? Optional.empty()
                        : kept(key, objectBytes, sections);
        return kept.isPresent() ? kept.get() : read(key, objectBytes, sections, withMetadata);
    }

    private Contents read(
            String key, long objectBytes, @Nullable SlimSections sections, boolean withMetadata)
            throws ObjectStoreException {
        try {
            PackTails.Tail tail = tails.open(key, sections);
            long bytes = tail.internal().values().stream().mapToLong(ByteBuffer::remaining).sum();
            return new Contents(
                    tail.index(),
                    fetchedBytes.addAndGet(bytes) <= FETCHED_BYTES_MAX ? tail.internal() : Map.of(),
                    withMetadata ? batches(key, tail) : Map.of(),
                    false);
        } catch (ObjectStoreException.NotFound e) {
            // It may have been thinned since the listing.
            return kept(key, objectBytes, sections).orElseThrow(() -> e);
        }
    }

    private Optional<Contents> kept(String key, long objectBytes, @Nullable SlimSections sections)
            throws ObjectStoreException {
        return thinned == null
                ? Optional.empty()
                : thinned.indexOf(key, objectBytes)
                        .map(index ->
                                new Contents(index.open(key, sections), Map.of(), Map.of(), true));
    }

    private boolean isListed(String key, long objectBytes) {
        int at =
                Collections.binarySearch(
                        listed,
                        new ObjectInfo(key, 0, Instant.EPOCH),
                        Comparator.comparing(ObjectInfo::key));
        return at >= 0 && listed.get(at).bytes() == objectBytes;
    }

    /// Damage is met again, and told, when the section's turn comes.
    private Map<PackSection, ByteBuffer> batches(String key, PackTails.Tail tail)
            throws ObjectStoreException {
        Map<PackSection, ByteBuffer> batches = new HashMap<>();
        for (PackSection section : tail.index().sections()) {
            try {
                batches.put(section, tails.readSection(key, tail, section));
            } catch (CorruptObjectException e) {
                return batches;
            }
        }
        return batches;
    }
}
