// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.archiver.ShardSource.HotPartition;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.checkpoint.ShardCheckpoint.ClosedPartition;
import io.varve.manifest.metadata.RestoreWindow;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.partition.ManifestStore;
import io.varve.objectstore.ObjectStoreException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Which sections of a doomed journal only that journal has, although their topic's restore window
/// may need them. In doubt a section is needed. A direct one is not: its segment stays for the
/// window. One for each round. Owner: the thinner.
final class NeededSections {
    private final ArchiveContext context;
    private final ShardSource source;
    private final ManifestBook book;
    private final RestoreWindow window;
    private final long nowMs;
    private final Map<PartitionId, Long> deletedAtMs = new HashMap<>();

    /// Of partitions that have left the shard.
    private final SegmentedRanges ofLeft;

    private final Set<PartitionId> seen = new HashSet<>();

    /// @param nowMs the earlier of our clock and the store's
    NeededSections(
            ArchiveContext context,
            ShardSource source,
            ManifestBook book,
            List<ClosedPartition> closed,
            RestoreWindow window,
            long nowMs) {
        this.context = context;
        this.source = source;
        this.book = book;
        this.window = window;
        this.nowMs = nowMs;
        this.ofLeft = new SegmentedRanges(source.shard().generation());
        closed.stream()
                .filter(gone -> !gone.moved())
                .forEach(gone -> deletedAtMs.put(gone.id(), gone.closedAtMs()));
    }

    /// In the order of their bytes.
    List<PackSection> among(PackIndex journal) throws ObjectStoreException {
        List<PackSection> needed = new ArrayList<>();
        for (PackSection section : journal.sections()) {
            if (section.hasRecords()
                    && !section.isDirect()
                    && isInWindow(section.partition())
                    && !wasSegmented(section)) {
                needed.add(section);
            }
        }
        return needed;
    }

    private boolean isInWindow(PartitionId id) {
        long windowMs = window.topicMs(id.topicId(), nowMs);
        return windowMs > 0
                && nowMs - deletedAtMs.getOrDefault(id, nowMs)
                        <= windowMs + context.settings().cleaning().graceMs();
    }

    private boolean wasSegmented(PackSection section) throws ObjectStoreException {
        PartitionId id = section.partition();
        Optional<HotPartition> hot = source.partition(id);
        try {
            if (hot.isPresent()) {
                return book.wasSegmented(hot.get(), section);
            }
            if (!seen.contains(id)) {
                ManifestStore.newest(
                                context.store(),
                                section.topicName(),
                                id,
                                source.shard().generation())
                        .ifPresent(ofLeft::see);
                seen.add(id);
            }
            return ofLeft.holds(section);
        } catch (ObjectStoreException.NotFound | CorruptObjectException _) {
            seen.add(id);
            return false;
        }
    }
}
