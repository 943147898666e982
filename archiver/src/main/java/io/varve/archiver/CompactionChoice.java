// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.archiver.ArchivePolicies.Compaction;
import io.varve.archiver.ArchivePolicies.Policy;
import io.varve.archiver.ShardSource.HotPartition;
import io.varve.manifest.PartitionId;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.partition.SegmentRun;
import io.varve.manifest.state.PartitionState.ManifestRef;
import io.varve.objectstore.ObjectStoreException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Says whether a partition is to be compacted now, by Kafka's rules for its cleaner. What was
/// compacted is marked in the manifest: everything up to the first segment without the mark holds
/// each key once. Remembers what it saw, so a partition that does not change costs no request.
/// Owner: the compactor.
final class CompactionChoice {
    private static final long NEVER_MS = Long.MAX_VALUE;

    private final ArchiveContext context;
    private final ManifestBook book;
    private final Map<PartitionId, Looked> looked = new HashMap<>();

    /// What there is to do in one partition.
    ///
    /// @param dirtyStart everything in front was compacted
    /// @param dirtyEnd what is behind is too young, or not archived
    /// @param dirtyRecords between the two
    record Due(
            HotPartition hot,
            Policy policy,
            Compaction rules,
            PartitionManifest manifest,
            long dirtyStart,
            long dirtyEnd,
            long dirtyRecords) {}

    private record Looked(ManifestRef manifest, Compaction rules, long againAtMs) {}

    CompactionChoice(ArchiveContext context, ManifestBook book) {
        this.context = context;
        this.book = book;
    }

    /// Whether something may have changed since the last look.
    boolean isNews(HotPartition hot, Compaction rules) {
        Looked last = looked.get(hot.id());
        return hot.manifest().exists()
                && (last == null
                        || !last.manifest().equals(hot.manifest())
                        || !last.rules().equals(rules)
                        || last.againAtMs() <= context.clock().millis());
    }

    /// Until the partition's next manifest version.
    void leaveAlone(HotPartition hot, Compaction rules) {
        looked.put(hot.id(), new Looked(hot.manifest(), rules, NEVER_MS));
    }

    void forgetOthers(Set<PartitionId> open) {
        looked.keySet().retainAll(open);
    }

    Optional<Due> due(HotPartition hot, Policy policy, Compaction rules)
            throws ObjectStoreException {
        PartitionManifest manifest = book.current(hot).orElse(null);
        if (manifest == null) {
            return Optional.empty();
        }
        long now = context.clock().millis();
        Dirt dirt = new Dirt(manifest, Math.min(manifest.archivedEnd(), hot.archivedEnd()));
        dirt.measure(now - rules.lagMinMs());
        long overdueAtMs =
                rules.lagMaxMs() == Long.MAX_VALUE || dirt.first == null
                        ? NEVER_MS
                        : firstTimestampMs(manifest, dirt.first) + rules.lagMaxMs();
        long cleanBytes = manifest.bytes() - dirt.allBytes;
        double ratio = (double) dirt.bytes / Math.max(1, cleanBytes + dirt.bytes);
        if (dirt.bytes > 0 && (ratio > rules.dirtyRatioMin() || overdueAtMs <= now)) {
            return Optional.of(
                    new Due(hot, policy, rules, manifest, dirt.start, dirt.end, dirt.records));
        }
        long ripeAtMs = dirt.youngMs == NEVER_MS ? NEVER_MS : dirt.youngMs + rules.lagMinMs() + 1;
        long againAtMs = Math.min(ripeAtMs, overdueAtMs <= now ? NEVER_MS : overdueAtMs);
        looked.put(hot.id(), new Looked(hot.manifest(), rules, againAtMs));
        return Optional.empty();
    }

    private long firstTimestampMs(PartitionManifest manifest, SegmentEntry entry)
            throws ObjectStoreException {
        return ManifestStore.openSegment(context.store(), manifest, entry)
                .section()
                .firstTimestampMs();
    }

    /// What was not compacted yet.
    private final class Dirt {
        private final PartitionManifest manifest;
        private final long archivedEnd;
        private long start;
        private long end;
        private long bytes;
        private long allBytes;
        private long records;
        private long youngMs = NEVER_MS;
        private @Nullable SegmentEntry first;

        Dirt(PartitionManifest manifest, long archivedEnd) {
            this.manifest = manifest;
            this.archivedEnd = archivedEnd;
        }

        /// @param youngestMs the first segment with a later record ends what may be compacted
        void measure(long youngestMs) throws ObjectStoreException {
            start =
                    manifest.compactedEnd(page -> Optional.of(book.page(manifest, page).rows()))
                            .orElseThrow();
            end = start;
            for (long at = start; at < archivedEnd; ) {
                SegmentRun run = book.rows(manifest, at);
                for (SegmentEntry entry : run.entriesIn(at, archivedEnd)) {
                    take(entry, youngestMs);
                }
                at = run.endOffset();
            }
        }

        private void take(SegmentEntry entry, long youngestMs) {
            allBytes += entry.bytes();
            if (youngMs == NEVER_MS && entry.maxTimestampMs() > youngestMs) {
                youngMs = entry.maxTimestampMs();
            }
            if (youngMs == NEVER_MS && entry.endOffset() <= archivedEnd) {
                first = first == null ? entry : first;
                bytes += entry.bytes();
                records += entry.recordCount();
                end = entry.endOffset();
            }
        }
    }
}
