// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.manifest.PartitionId;
import io.varve.manifest.pack.DirectSegment;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.partition.Gap;
import io.varve.manifest.partition.ManifestDelta;
import io.varve.manifest.partition.ManifestDelta.AddSegment;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/// The direct segments of this generation that a shard's journals name and no manifest has passed
/// yet. One that is not known here is written again, and then found as an orphan. Thread-safe.
final class WaitingSegments {
    private final int generation;

    /// By end offset.
    private final Map<PartitionId, NavigableMap<Long, AddSegment>> waiting =
            new ConcurrentHashMap<>();

    WaitingSegments(int generation) {
        this.generation = generation;
    }

    /// Takes note of a section of a journal that is in the bucket.
    void see(PackSection section) {
        DirectSegment direct = section.direct();
        if (direct != null && direct.generation() == generation) {
            waiting.computeIfAbsent(section.partition(), _ -> new ConcurrentSkipListMap<>())
                    .put(
                            section.endOffset(),
                            new AddSegment(SegmentEntry.of(section, direct), section.epochs()));
        }
    }

    private NavigableMap<Long, AddSegment> of(PartitionId partition) {
        return waiting.getOrDefault(partition, Collections.emptyNavigableMap());
    }

    Optional<SegmentEntry> endingAt(PartitionId partition, long endOffset) {
        return Optional.ofNullable(of(partition).get(endOffset)).map(AddSegment::entry);
    }

    /// The first one that a manifest could name which ends at `fromOffset` now.
    ///
    /// @param mayBeginBefore the manifest has no rows, so its first may hold deleted records too
    /// @param endOffset it ends there or before
    Optional<AddSegment> next(
            PartitionId partition, long fromOffset, boolean mayBeginBefore, long endOffset) {
        return of(partition).tailMap(fromOffset, false).values().stream()
                .filter(add -> mayBeginBefore || add.entry().baseOffset() >= fromOffset)
                .findFirst()
                .filter(add -> add.entry().endOffset() <= endOffset);
    }

    boolean anyEndsBy(PartitionId partition, long offset) {
        return of(partition).floorKey(offset) != null;
    }

    /// Rows for those whose records were deleted before their adoption. A version that adds these
    /// and then moves the log start dooms them like any other segment.
    List<ManifestDelta> deletedRows(PartitionManifest before, long logStart) {
        List<ManifestDelta> rows = new ArrayList<>();
        long end = before.archivedEnd();
        Optional<AddSegment> next = next(before.id(), end, end == before.logStart(), logStart);
        while (next.isPresent()) {
            SegmentEntry entry = next.get().entry();
            if (entry.baseOffset() > end) {
                rows.add(
                        new ManifestDelta.AddGap(
                                new Gap(end, entry.baseOffset(), Gap.Reason.DELETED)));
            }
            rows.add(next.get());
            end = entry.endOffset();
            next = next(before.id(), end, false, logStart);
        }
        return rows;
    }

    /// Forgets those that end at or below an offset.
    void passed(PartitionId partition, long offset) {
        NavigableMap<Long, AddSegment> known = waiting.get(partition);
        if (known != null) {
            known.headMap(offset, true).clear();
        }
    }

    /// Forgets one that the bucket does not have.
    void lost(PartitionId partition, SegmentEntry entry) {
        NavigableMap<Long, AddSegment> known = waiting.get(partition);
        if (known != null) {
            known.remove(entry.endOffset());
        }
    }

    void retain(Set<PartitionId> open) {
        waiting.keySet().retainAll(open);
    }

    long bytes() {
        return waiting.values().stream()
                .flatMap(known -> known.values().stream())
                .mapToLong(add -> add.entry().bytes())
                .sum();
    }
}
