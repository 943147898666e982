// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.partition;

import io.varve.manifest.PartitionId;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.pack.DirectSegment;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackSection;
import org.jspecify.annotations.Nullable;

/// A segment object that is part of a partition. Its key follows from topic, partition and these
/// parts.
///
/// @param baseOffset first offset, of the object and of what the manifest serves from it
/// @param endOffset end of what the manifest serves from it (clippedEnd is below the object's end
///   after a restore)
/// @param objectEndOffset the end that the object's own name says
/// @param generation, madeForVersion, random further parts of the key
/// @param bytes size of the whole object
/// @param indexCrc CRC32C of the pack's index, so that an object swapped with another is noticed
/// @param compacted up to its end, each key occurs once in the partition; offsets may be missing
/// @param origin null for an object of the partition itself. Of a borrowed section, `bytes` counts
///   what is served, and the parts of a key and `indexCrc` are 0
public record SegmentEntry(
        long baseOffset,
        long endOffset,
        long objectEndOffset,
        int generation,
        long madeForVersion,
        long random,
        long bytes,
        long maxTimestampMs,
        long recordCount,
        int indexCrc,
        boolean compacted,
        @Nullable SegmentOrigin origin) {

    public SegmentEntry {
        if (baseOffset < 0 || endOffset <= baseOffset || objectEndOffset < endOffset) {
            throw new IllegalArgumentException(
                    "bad segment: base="
                            + baseOffset
                            + ", end="
                            + endOffset
                            + ", objectEnd="
                            + objectEndOffset);
        }
    }

    /// An object of the partition itself.
    public SegmentEntry(
            long baseOffset,
            long endOffset,
            long objectEndOffset,
            int generation,
            long madeForVersion,
            long random,
            long bytes,
            long maxTimestampMs,
            long recordCount,
            int indexCrc,
            boolean compacted) {
        this(
                baseOffset,
                endOffset,
                objectEndOffset,
                generation,
                madeForVersion,
                random,
                bytes,
                maxTimestampMs,
                recordCount,
                indexCrc,
                compacted,
                null);
    }

    /// Offsets `[baseOffset, endOffset)` of a borrowed section.
    public static SegmentEntry of(
            SegmentOrigin.Section section,
            long baseOffset,
            long endOffset,
            long bytes,
            long maxTimestampMs,
            long recordCount) {
        return new SegmentEntry(
                baseOffset,
                endOffset,
                endOffset,
                0,
                0,
                0,
                bytes,
                maxTimestampMs,
                recordCount,
                0,
                false,
                section);
    }

    /// The whole of a segment object that was just written.
    ///
    /// @param pack the object's index
    public static SegmentEntry of(
            PackIndex pack, int generation, long madeForVersion, long random, boolean compacted) {
        PackSection section = pack.sections().getFirst();
        return new SegmentEntry(
                section.baseOffset(),
                section.endOffset(),
                section.endOffset(),
                generation,
                madeForVersion,
                random,
                pack.objectBytes(),
                section.maxTimestampMs(),
                section.recordCount(),
                pack.indexCrc(),
                compacted);
    }

    /// The direct segment that a journal's section names.
    public static SegmentEntry of(PackSection section, DirectSegment direct) {
        return new SegmentEntry(
                section.baseOffset(),
                section.endOffset(),
                section.endOffset(),
                direct.generation(),
                DirectSegment.MADE_FOR_VERSION,
                direct.random(),
                direct.bytes(),
                section.maxTimestampMs(),
                section.recordCount(),
                direct.indexCrc(),
                false);
    }

    /// The key of the object.
    public String key(String topicName, PartitionId partition) {
        return switch (origin) {
            case null -> ownKey(topicName, partition);
            case SegmentOrigin.OtherTopic lender -> ownKey(lender.topicName(), ownerOf(partition));
            case SegmentOrigin.Section section -> section.key();
        };
    }

    /// The partition under which the object's index has the records that this row serves.
    public PartitionId ownerOf(PartitionId partition) {
        return origin instanceof SegmentOrigin.OtherTopic lender
                ? new PartitionId(lender.topicId(), partition.partition())
                : partition;
    }

    /// The section that this row serves from.
    ///
    /// @param index as [ManifestStore#readIndex] gives it
    public PackSection sectionIn(PackIndex index, PartitionManifest manifest) {
        return index.sectionIn(key(manifest.topicName(), manifest.id()), ownerOf(manifest.id()));
    }

    /// Whether the object is another's: the partition must not doom it.
    public boolean isBorrowed() {
        return origin != null;
    }

    /// Whether it is a borrowed section, which is to become a segment of the partition's own.
    public boolean isSection() {
        return origin instanceof SegmentOrigin.Section;
    }

    /// This row of a partition, as another topic names it. What is borrowed already keeps its
    /// origin.
    public SegmentEntry lentBy(String topicName, PartitionId partition) {
        return with(
                endOffset,
                compacted,
                origin == null
                        ? new SegmentOrigin.OtherTopic(topicName, partition.topicId())
                        : origin);
    }

    private String ownKey(String topicName, PartitionId partition) {
        return BucketKeys.segment(
                topicName,
                partition,
                baseOffset,
                objectEndOffset,
                generation,
                madeForVersion,
                random);
    }

    /// Whether an object made anew has the records that this row tells of. Of an object that is
    /// served in part, the row counts more records than a new one holds: there it is always true.
    public boolean hasSameRecordsAs(SegmentEntry made) {
        return endOffset < objectEndOffset
                || (made.recordCount() == recordCount && made.maxTimestampMs() == maxTimestampMs);
    }

    /// What counts against `retention.bytes`. Of an object that is served in part, nobody knows how
    /// much that is, and too much would delete records early.
    public long retainedBytes() {
        return endOffset < objectEndOffset ? 0 : bytes;
    }

    /// The same object, which compaction found to have nothing to lose.
    public SegmentEntry asCompacted() {
        return with(endOffset, true, origin);
    }

    /// The same object, served up to `endOffset` only.
    public SegmentEntry clippedAt(long endOffset) {
        return with(endOffset, compacted, origin);
    }

    private SegmentEntry with(long upTo, boolean asCompacted, @Nullable SegmentOrigin from) {
        return new SegmentEntry(
                baseOffset,
                upTo,
                isSection() ? upTo : objectEndOffset,
                generation,
                madeForVersion,
                random,
                bytes,
                maxTimestampMs,
                recordCount,
                indexCrc,
                asCompacted,
                from);
    }
}
