// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.ShardId;
import io.varve.manifest.history.JournalCursor;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackReader;
import io.varve.manifest.pack.PackedIndex;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The indexes of a shard's journals in order, also of thinned ones. Owner: the caller's thread.
public final class ShardIndexes {
    private final ObjectStore store;
    private final ShardId shard;

    public ShardIndexes(ObjectStore store, ShardId shard) {
        this.store = store;
        this.shard = shard;
    }

    /// Gives those that begin in `[fromIndex, untilIndex)`.
    ///
    /// @param untilIndex [Long#MAX_VALUE] for all that follow
    /// @return false when it stopped at one that is gone or damaged
    public boolean forEach(long fromIndex, long untilIndex, Consumer<PackIndex> sink)
            throws ObjectStoreException {
        // Not a field: it keeps what it has read.
        ThinnedJournals thinned = new ThinnedJournals(store, shard, List.of());
        List<ObjectInfo> journals =
                thinned.with(
                        JournalCursor.list(store, shard, fromIndex, untilIndex),
                        fromIndex,
                        untilIndex);
        long next = fromIndex;
        var cursor =
                new JournalCursor(
                        shard,
                        null,
                        journals,
                        ParallelReads.AT_ONCE_MAX,
                        journal -> read(thinned, journal));
        for (var step = cursor.next(); step != null; step = cursor.next()) {
            if (!(step instanceof JournalCursor.Whole read) || read.facts().firstIndex() != next) {
                return false;
            }
            sink.accept(read.contents().index());
            next = read.facts().endIndex();
        }
        return next == untilIndex || untilIndex == Long.MAX_VALUE;
    }

    private JournalCursor.Contents read(ThinnedJournals thinned, ObjectInfo journal)
            throws ObjectStoreException {
        Optional<PackedIndex> kept = thinned.indexOf(journal.key(), journal.bytes());
        return new JournalCursor.Contents(
                kept.isPresent()
                        ? kept.get().open(journal.key(), null)
                        : PackReader.open(store, journal.key()));
    }
}
