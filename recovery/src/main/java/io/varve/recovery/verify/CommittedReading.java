// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.verify;

import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.state.BatchFacts;
import io.varve.recovery.content.PartitionContent;
import io.varve.recovery.verify.ClusterView.RecordView;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;

/// Follows a `read_committed` consumer through one partition, beside the bucket's batches, and
/// notes which records of transactions it gets. Owner: one thread.
final class CommittedReading implements PartitionContent.BatchSink {
    private final Iterator<RecordView> consumed;
    private final long fromOffset;
    private final long stableOffset;
    private final Map<Long, Seen> open = new HashMap<>();
    private long nextOffset = Long.MIN_VALUE;
    private @Nullable Sample abortedAndShown;
    private @Nullable Sample committedAndHidden;

    /// A record of a transaction.
    record Sample(long producerId, long offset) {}

    /// The first record of a transaction that the consumer got, and the last one that it did not.
    record Seen(OptionalLong shown, OptionalLong hidden) {
        static final Seen NOTHING = new Seen(OptionalLong.empty(), OptionalLong.empty());

        private Seen with(long offset, boolean got) {
            return got
                    ? new Seen(OptionalLong.of(shown.orElse(offset)), hidden)
                    : new Seen(shown, OptionalLong.of(offset));
        }
    }

    /// @param consumed the consumer's records in `[fromOffset, stableOffset)`
    CommittedReading(Iterator<RecordView> consumed, long fromOffset, long stableOffset) {
        this.consumed = consumed;
        this.fromOffset = fromOffset;
        this.stableOffset = stableOffset;
    }

    @Override
    public boolean take(BatchHeader batch) {
        if (!batch.isTransactional() || batch.recordCount() == 0) {
            return true;
        }
        long producerId = batch.producerId();
        if (batch.isControl()) {
            end(producerId, batch.facts().kind() == BatchFacts.Kind.COMMIT_MARKER);
            return true;
        }
        for (Record record : Batches.checkedRecords(batch)) {
            long offset = record.offset();
            if (offset >= fromOffset && offset < stableOffset) {
                open.put(producerId, seenOfOpen(producerId).with(offset, gets(offset)));
            }
        }
        return true;
    }

    private boolean gets(long offset) {
        while (nextOffset < offset) {
            nextOffset = consumed.hasNext() ? consumed.next().offset() : Long.MAX_VALUE;
        }
        return nextOffset == offset;
    }

    private void end(long producerId, boolean commit) {
        Seen seen = seenOfOpen(producerId);
        open.remove(producerId);
        if (commit && seen.hidden().isPresent()) {
            committedAndHidden = new Sample(producerId, seen.hidden().getAsLong());
        } else if (!commit && seen.shown().isPresent()) {
            abortedAndShown = new Sample(producerId, seen.shown().getAsLong());
        }
    }

    /// Of the producer's transaction that has no marker so far.
    Seen seenOfOpen(long producerId) {
        return open.getOrDefault(producerId, Seen.NOTHING);
    }

    /// The newest one.
    Optional<Sample> abortedAndShown() {
        return Optional.ofNullable(abortedAndShown);
    }

    /// The newest one: compaction or retention may have removed it, but they take it last.
    Optional<Sample> committedAndHidden() {
        return Optional.ofNullable(committedAndHidden);
    }
}
