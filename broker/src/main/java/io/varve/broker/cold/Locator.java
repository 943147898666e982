// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cold;

import io.varve.broker.state.PartitionView;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.pack.DirectSegment;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.partition.SegmentRun;
import io.varve.manifest.state.EpochStart;
import io.varve.objectstore.ObjectStoreException;
import java.util.Objects;
import java.util.Optional;

/// Finds the section that holds an offset: below archivedEnd by the manifest, above it by the
/// shard's journals. Stateless.
final class Locator {
    private Locator() {}

    /// @param archivedEnd border between the two; the view's own, or higher when a newer manifest
    ///   was read
    /// @return empty when the source does not have what it takes
    /// @throws ObjectStoreException.NotFound nothing in the bucket names the offset
    static Optional<Place> locate(
            ColdSource source, PartitionView partition, long archivedEnd, long offset)
            throws ObjectStoreException {
        return offset < archivedEnd
                ? inSegments(source, partition, archivedEnd, offset)
                : inJournals(source, partition, offset);
    }

    private static Optional<Place> inSegments(
            ColdSource source, PartitionView partition, long archivedEnd, long offset)
            throws ObjectStoreException {
        Optional<PartitionManifest> found = source.manifest(partition);
        if (found.isEmpty()) {
            return Optional.empty();
        }
        PartitionManifest manifest = found.get();
        if (offset < manifest.logStart()) {
            throw new ObjectStoreException.NotFound(
                    "offset is before the first one in the bucket: partition="
                            + partition.id()
                            + ", offset="
                            + offset
                            + ", logStart="
                            + manifest.logStart(),
                    null);
        }
        Optional<SegmentRun> rows = source.rows(partition, manifest, offset);
        if (rows.isEmpty()) {
            return Optional.empty();
        }
        Optional<SegmentEntry> entry = rows.get().entryAtOrAfter(offset);
        if (entry.isEmpty() || entry.get().baseOffset() >= archivedEnd) {
            if (offset >= manifest.archivedEnd()) {
                throw new CorruptObjectException(
                        "manifest ends below archivedEnd: partition="
                                + partition.id()
                                + ", manifest="
                                + manifest.ref()
                                + ", manifestEnd="
                                + manifest.archivedEnd()
                                + ", archivedEnd="
                                + archivedEnd
                                + ", offset="
                                + offset);
            }
            return Optional.of(new Place.Hole(Math.min(rows.get().endOffset(), archivedEnd)));
        }
        PackRef pack = PackRef.of(manifest, entry.get()).readBy(partition);
        Optional<PackIndex> index = source.pack(pack);
        return index.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new Place.InSection(
                                pack,
                                section(pack, index.get(), partition.id()),
                                Math.max(offset, entry.get().baseOffset()),
                                Math.min(entry.get().endOffset(), archivedEnd),
                                true));
    }

    /// Up to where compaction went, if that is beyond an offset; else 0. Reads no page before the
    /// offset.
    ///
    /// @return empty when the source does not have what it takes
    static Optional<Long> compactedEnd(
            ColdSource source, PartitionView partition, long archivedEnd, long offset)
            throws ObjectStoreException {
        PartitionManifest manifest = source.manifest(partition).orElse(null);
        if (manifest == null) {
            return Optional.empty();
        }
        long end = offset;
        while (end < archivedEnd) {
            Optional<SegmentRun> rows = source.rows(partition, manifest, end);
            if (rows.isEmpty()) {
                return Optional.empty();
            } else if (rows.get().compactedEnd() <= end) {
                break;
            }
            end = rows.get().compactedEnd();
        }
        return Optional.of(end > offset ? Math.min(end, archivedEnd) : 0);
    }

    private static Optional<Place> inJournals(
            ColdSource source, PartitionView partition, long offset) throws ObjectStoreException {
        int generation = partition.shard().generation();
        long olderEnd = olderEnd(partition);
        Optional<JournalIndex> found =
                source.journals(
                        partition,
                        offset,
                        journals ->
                                journals.pieceAt(partition.storedId(), offset, generation, olderEnd)
                                        .isPresent());
        if (found.isEmpty()) {
            return Optional.empty();
        }
        JournalIndex journals = found.get();
        Optional<JournalPieces.Piece> piece =
                journals.pieceAt(partition.storedId(), offset, generation, olderEnd);
        if (piece.isEmpty()) {
            journals.checkReadable();
            return Optional.of(
                    new Place.Hole(holeEnd(journals, partition, offset, generation, olderEnd)));
        }
        PackRef pack = piece.get().pack().readBy(partition);
        Optional<PackIndex> index = source.journal(partition, pack);
        if (index.isEmpty()) {
            return Optional.empty();
        }
        PackSection section = section(pack, index.get(), partition.id());
        DirectSegment direct = section.direct();
        return Optional.of(
                new Place.InSection(
                        direct == null
                                ? pack
                                : new PackRef(
                                                section.objectKey(pack.key()),
                                                direct.bytes(),
                                                direct.indexCrc())
                                        .readBy(partition),
                        section,
                        offset,
                        Math.min(piece.get().endOffset(), partition.highWatermark()),
                        false));
    }

    /// Offsets are dense but for those that a restore left out: between the restored end and the
    /// first offset of the new generation.
    private static long holeEnd(
            JournalIndex journals,
            PartitionView partition,
            long offset,
            int generation,
            long olderEnd)
            throws ObjectStoreException {
        long next =
                journals.nextBase(partition.storedId(), offset, generation)
                        .orElse(partition.hotStart());
        boolean leftOut =
                offset >= olderEnd
                        && next > offset
                        && journals.pieceAt(partition.storedId(), next - 1, generation, olderEnd)
                                .isEmpty();
        // A mount has no local disk on which the records could go on.
        if (!leftOut || partition instanceof ForeignPartition) {
            throw new ObjectStoreException.NotFound(
                    "no journal contains the offset: partition="
                            + partition.id()
                            + ", offset="
                            + offset
                            + ", archivedEnd="
                            + partition.archivedEnd()
                            + ", hotStart="
                            + partition.hotStart()
                            + ", shard="
                            + partition.shard(),
                    null);
        }
        return next;
    }

    /// Where what older generations wrote ends: the start of the first epoch of this one. There is
    /// no such place in the first generation.
    private static long olderEnd(PartitionView partition) {
        if (partition.shard().generation() == 1) {
            return Long.MAX_VALUE;
        }
        int firstEpoch = partition.state().baseEpoch();
        for (EpochStart epoch : partition.epochs()) {
            if (epoch.epoch() >= firstEpoch) {
                return epoch.startOffset();
            }
        }
        return partition.highWatermark();
    }

    static PackSection section(PackRef pack, PackIndex index, PartitionId partition) {
        return index.section(Objects.requireNonNullElse(pack.owner(), partition))
                .filter(PackSection::hasRecords)
                .orElseThrow(() ->
                        new CorruptObjectException(
                                "object does not contain the partition: object="
                                        + pack.key()
                                        + ", partition="
                                        + partition));
    }
}
