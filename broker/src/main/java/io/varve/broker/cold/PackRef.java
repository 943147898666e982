// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cold;

import io.varve.broker.state.PartitionView;
import io.varve.manifest.PartitionId;
import io.varve.manifest.checkpoint.JournalRef;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.partition.SegmentOrigin;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A pack in the bucket, as whoever names it knows it.
///
/// @param bytes size of the object
/// @param indexCrc checksum of its index; null when the name does not tell it (journals)
/// @param owner under which the index has the records; null for the reader's own partition
/// @param known of a borrowed section: the index, which is not read
/// @param foreign null in the broker's own bucket
record PackRef(
        String key,
        long bytes,
        @Nullable Integer indexCrc,
        @Nullable PartitionId owner,
        @Nullable PackIndex known,
        @Nullable ForeignShard foreign) {

    PackRef(String key, long bytes, @Nullable Integer indexCrc) {
        this(key, bytes, indexCrc, null, null, null);
    }

    static PackRef of(PartitionManifest manifest, SegmentEntry entry) {
        return new PackRef(
                entry.key(manifest.topicName(), manifest.id()),
                entry.bytes(),
                entry.indexCrc(),
                entry.isBorrowed() ? entry.ownerOf(manifest.id()) : null,
                entry.origin() instanceof SegmentOrigin.Section section
                        ? section.asIndex(manifest.topicName(), manifest.id(), entry)
                        : null,
                null);
    }

    static PackRef of(JournalRef journal, @Nullable ForeignShard foreign) {
        return new PackRef(journal.key(), journal.bytes(), null, null, null, foreign);
    }

    /// Small enough to be fetched whole.
    boolean isSmall() {
        return known == null && bytes <= ColdLimits.WHOLE_OBJECT_BYTES_MAX;
    }

    /// The same in the bucket that has a partition's records.
    PackRef readBy(PartitionView partition) {
        return partition instanceof ForeignPartition mounted
                ? new PackRef(
                        key,
                        bytes,
                        indexCrc,
                        Objects.requireNonNullElse(owner, mounted.storedId()),
                        known,
                        mounted.objects())
                : this;
    }

    /// Tells it from the objects of all other buckets.
    String cacheKey() {
        return foreign == null ? key : foreign.cachePrefix + key;
    }
}
