// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.archiver.ShardSource.CommandFailedException;
import io.varve.archiver.ShardSource.HotPartition;
import io.varve.manifest.PartitionId;
import io.varve.manifest.partition.ManifestDelta;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.objectstore.ObjectStoreException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets segments of a partition give way to others over the same offsets, in one manifest version:
/// readers see the old ones or the new ones. The old objects are doomed and stay for the grace.
///
/// Whoever wants that has put the new objects and seen them in the bucket before, while others
/// could write the partition's manifest. Thread-safe.
final class SegmentReplacer {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentReplacer.class);

    private final ShardSource source;
    private final ManifestBook book;

    /// @param seen the version from which the new segments were made
    /// @param removed adjacent segments, as the manifest names them
    /// @param added segments from the base of the first to the end of the last of them
    /// @param reason for people: why the old objects go
    record Replacement(
            PartitionManifest seen,
            List<SegmentEntry> removed,
            List<SegmentEntry> added,
            String reason) {}

    /// What came of it.
    sealed interface Outcome {
        /// The manifest names the new segments.
        record Replaced(PartitionManifest manifest) implements Outcome {}

        /// The old segments are not there any more: the new ones are orphans.
        record Outdated() implements Outcome {}

        /// Another job is writing the partition's manifest: try again soon.
        record Busy() implements Outcome {}
    }

    SegmentReplacer(ShardSource source, ManifestBook book) {
        this.source = source;
        this.book = book;
    }

    /// @throws ObjectStoreException try again: a version that was written all the same is
    ///   recognised
    Outcome replace(Replacement replacement) throws ObjectStoreException {
        PartitionId id = replacement.seen().id();
        if (!book.claim(id)) {
            return new Outcome.Busy();
        }
        try {
            Optional<HotPartition> hot = source.partition(id);
            return hot.isEmpty() ? new Outcome.Outdated() : replace(replacement, hot.get());
        } finally {
            book.release(id);
        }
    }

    private Outcome replace(Replacement replacement, HotPartition hot) throws ObjectStoreException {
        PartitionManifest before = book.ofThisGeneration(hot);
        PartitionManifest now = before;
        // Compaction drops what is below the log start, and must begin with the first segment.
        boolean startWentBack = before.logStart() < replacement.seen().logStart();
        if (!startWentBack && names(before, replacement.removed())) {
            now = ManifestBook.manifestOf(book.commit(before, List.of(delta(replacement))));
        }
        var _ = tellNewest(hot); // also of an earlier leader's replacement that won
        return names(now, replacement.added()) ? new Outcome.Replaced(now) : new Outcome.Outdated();
    }

    private ManifestDelta delta(Replacement replacement) throws ObjectStoreException {
        return new ManifestDelta.ReplaceSegments(
                replacement.removed(),
                replacement.added(),
                List.of(),
                replacement.reason(),
                book.deleteAfterMs());
    }

    private boolean names(PartitionManifest manifest, List<SegmentEntry> entries)
            throws ObjectStoreException {
        return book.rows(manifest, entries.getLast().baseOffset()).entries().containsAll(entries);
    }

    /// Tells the shard of a manifest version that it does not know. Until then, replicas serve the
    /// replaced segments, and from local disk what compaction removed.
    ///
    /// @return false when that failed
    boolean tellNewest(HotPartition hot) {
        ManifestBook.Standing newest = book.standing(hot).orElse(null);
        if (newest == null
                || newest.ref().equals(hot.manifest())
                || newest.archivedEnd() != hot.archivedEnd()) {
            return true; // the segmenter tells of a version with another end
        }
        try {
            source.archived(hot.id(), hot.archivedEnd(), newest.ref());
            return true;
        } catch (CommandFailedException e) {
            LOG.info("readers learn later of replaced segments: {}", e.getMessage());
            return false;
        }
    }
}
