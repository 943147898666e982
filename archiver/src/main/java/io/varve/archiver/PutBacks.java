// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.archiver.ShardSource.CommandFailedException;
import io.varve.archiver.ShardSource.HotPartition;
import io.varve.manifest.PartitionId;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.pack.ControlFact;
import io.varve.manifest.partition.ManifestDelta;
import io.varve.manifest.partition.ManifestStore.CommitResult;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// Puts deleted records back in front of a partition: first in its manifest, then in its shard. If
/// the second step never comes, retention takes the first one back (decision 0081). Thread-safe;
/// each call blocks.
public final class PutBacks {
    /// Enough for the header of the first batch.
    private static final int PEEK_BYTES = 4 << 10;

    /// A leader that cannot commit for so long has stepped down.
    private static final int TRIES_MAX = 100;

    private static final Duration AGAIN_AFTER = Duration.ofMillis(100);

    private final ShardSource source;
    private final ManifestBook book;
    private final Consumer<PartitionId> askForSegment;

    /// What came of one attempt.
    public enum Outcome {
        DONE,
        /// Another job has the partition, or a segment must be written first: ask again soon.
        BUSY,
        /// The partition does not begin where the rows end.
        MOVED,
        /// Compaction may have dropped the tombstones of the old records.
        COMPACTED
    }

    PutBacks(ShardSource source, ManifestBook book, Consumer<PartitionId> askForSegment) {
        this.source = source;
        this.book = book;
        this.askForSegment = askForSegment;
    }

    /// @param back a hold must keep its objects
    /// @throws CommandFailedException the leadership has ended; the next leader tells the outcome
    public Outcome attempt(PartitionId id, ManifestDelta.PutBack back)
            throws IOException, CommandFailedException {
        if (!source.isLeader() || !book.claim(id)) {
            return Outcome.BUSY;
        }
        try {
            HotPartition hot = source.partition(id).orElse(null);
            if (hot == null) {
                return Outcome.BUSY; // it is moving to another shard
            }
            if (hot.logStart() != back.rows().endOffset()) {
                return hot.logStart() <= back.rows().baseOffset() ? Outcome.DONE : Outcome.MOVED;
            }
            return attempt(hot, back);
        } finally {
            book.release(id);
        }
    }

    private Outcome attempt(HotPartition hot, ManifestDelta.PutBack back)
            throws IOException, CommandFailedException {
        PartitionManifest before = book.ofThisGeneration(hot);
        boolean hasRows = before.archivedEnd() > hot.logStart();
        if (before.archivedEnd() > hot.archivedEnd() || (!hasRows && !beginsWithBatch(hot))) {
            askForSegment.accept(hot.id());
            return Outcome.BUSY;
        }
        if (hasRows
                && book.rows(before, hot.logStart())
                        .entryAtOrAfter(hot.logStart())
                        .filter(SegmentEntry::compacted)
                        .isPresent()) {
            return Outcome.COMPACTED;
        }
        List<ManifestDelta> deltas = new ArrayList<>();
        if (before.logStart() < hot.logStart()) {
            deltas.add(
                    new ManifestDelta.MoveLogStart(
                            hot.logStart(), RetentionStepper.REASON, book.deleteAfterMs()));
        }
        deltas.add(back);
        if (!(book.commit(before, deltas) instanceof CommitResult.Committed ours)) {
            return Outcome.BUSY;
        }
        var fact =
                new ControlFact.PutBack(
                        back.rows().baseOffset(), ours.manifest().ref(), back.epochs());
        return tell(hot, fact) ? Outcome.DONE : Outcome.BUSY;
    }

    /// The next segment must begin where the rows end, and a segment begins with a whole batch.
    private boolean beginsWithBatch(HotPartition hot) throws IOException {
        if (hot.logStart() == hot.highWatermark()) {
            return true;
        }
        ByteBuffer first =
                source.readHot(hot.id(), hot.logStart(), hot.highWatermark(), PEEK_BYTES);
        return first.hasRemaining()
                && BatchHeader.at(first, first.position()).baseOffset() == hot.logStart();
    }

    /// The partition stays claimed until the outcome is known. Otherwise retention could drop the
    /// rows just before a late command makes the shard serve them.
    private boolean tell(HotPartition hot, ControlFact.PutBack fact) throws CommandFailedException {
        for (int tries = 1; ; tries++) {
            try {
                return source.putBack(hot.id(), hot.logStart(), fact);
            } catch (CommandFailedException e) {
                if (!source.isLeader() || tries == TRIES_MAX) {
                    throw e;
                }
                LockSupport.parkNanos(AGAIN_AFTER.toNanos());
            }
        }
    }
}
