// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.manifest.PartitionId;
import io.varve.manifest.checkpoint.DoomedObject;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.partition.PartitionManifest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// The offsets that segments of this generation hold or once held, as far as the manifests that one
/// leader has seen tell. Records that were deleted before their first segment are not among them.
/// What it forgets only costs a copy ([ThinningRound]). Thread-safe.
final class SegmentedRanges {
    /// Of one partition; the oldest is forgotten.
    static final int RANGES_MAX = 16;

    private final int generation;
    private final Map<PartitionId, List<Range>> ranges = new ConcurrentHashMap<>();

    private record Range(long baseOffset, long endOffset) {}

    SegmentedRanges(int generation) {
        this.generation = generation;
    }

    void see(PartitionManifest manifest) {
        if (manifest.generation() != generation) {
            return;
        }
        List<Range> seen =
                new ArrayList<>(List.of(new Range(manifest.logStart(), manifest.archivedEnd())));
        manifest.entries().stream()
                .limit(1)
                .forEach(first -> seen.add(new Range(first.baseOffset(), first.endOffset())));
        for (DoomedObject object : manifest.doomed()) {
            if (!object.reason().equals(OrphanScan.REASON)
                    && BucketKeys.parse(object.key()) instanceof ObjectName.Segment name
                    && name.generation() == generation) {
                seen.add(new Range(name.baseOffset(), name.endOffset()));
            }
        }
        // Records that were put back may have been deleted before their first segment.
        seen.replaceAll(range ->
                new Range(Math.max(range.baseOffset(), manifest.putBackEnd()), range.endOffset()));
        ranges.compute(
                manifest.id(),
                (_, known) ->
                        joined(
                                known == null
                                        ? seen
                                        : Stream.concat(known.stream(), seen.stream()).toList()));
    }

    private static List<Range> joined(List<Range> all) {
        List<Range> joined = new ArrayList<>();
        for (Range next :
                all.stream().sorted(Comparator.comparingLong(Range::baseOffset)).toList()) {
            if (!joined.isEmpty() && next.baseOffset() <= joined.getLast().endOffset()) {
                Range last = joined.removeLast();
                joined.add(
                        new Range(last.baseOffset(), Math.max(last.endOffset(), next.endOffset())));
            } else if (next.endOffset() > next.baseOffset()) {
                joined.add(next);
            }
        }
        return List.copyOf(joined.subList(Math.max(0, joined.size() - RANGES_MAX), joined.size()));
    }

    boolean holds(PackSection section) {
        return ranges.getOrDefault(section.partition(), List.of()).stream()
                .anyMatch(range ->
                        range.baseOffset() <= section.baseOffset()
                                && section.endOffset() <= range.endOffset());
    }

    void retain(Set<PartitionId> open) {
        ranges.keySet().retainAll(open);
    }
}
