// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.CorruptBatchException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Decides whether the log of the source's leader continues the copy (decision 0071). Two things
/// tell: where the source says that the copy's last leader epoch ends, and whether it still has the
/// copy's last batch. Immutable.
///
/// @param lastEpoch of the copy; -1 if it has none
/// @param last the copy's last batch; null if it is deleted
record Continuation(long endOffset, int lastEpoch, @Nullable LastBatch last) {
    /// What stays the same in a batch, unless compaction rewrites it.
    record LastBatch(
            long baseOffset,
            long endOffset,
            int records,
            long producerId,
            short attributes,
            int crc) {
        /// The first batch; null if there is none, or it has one of Kafka's old formats.
        static @Nullable LastBatch firstIn(ByteBuffer batches) {
            try {
                BatchHeader batch = BatchHeader.at(batches.slice(), 0);
                return new LastBatch(
                        batch.baseOffset(),
                        batch.endOffset(),
                        batch.recordCount(),
                        batch.producerId(),
                        batch.attributes(),
                        batch.crc());
            } catch (CorruptBatchException _) {
                return null;
            }
        }

        private boolean isWhole() {
            return records == endOffset - baseOffset;
        }
    }

    /// What one piece of evidence says.
    enum Verdict {
        CONTINUES,
        /// Nothing speaks against it.
        UNKNOWN,
        /// It continues only if the source has the same last batch.
        DOUBTFUL,
        DIFFERS
    }

    /// Judges the answer to OffsetForLeaderEpoch. Unknown values are negative.
    ///
    /// @param epoch the highest of the source's epochs up to [#lastEpoch], which ends at `epochEnd`
    Verdict byEpoch(int leaderEpoch, int epoch, long epochEnd, long sourceStart) {
        // A gap has the epoch of the batch before it, which the source may have ended sooner.
        boolean mayEndInGap = last != null && last.records() == 0;
        if (leaderEpoch >= 0 && leaderEpoch < lastEpoch) {
            return Verdict.DOUBTFUL;
        } else if (epochEnd < 0 || sourceStart >= endOffset || mayEndInGap) {
            return Verdict.UNKNOWN;
        } else if (epochEnd < endOffset) {
            return Verdict.DIFFERS;
        }
        return epoch < lastEpoch ? Verdict.DOUBTFUL : Verdict.UNKNOWN;
    }

    boolean canCompare(long sourceStart) {
        return last != null && last.records() > 0 && sourceStart < endOffset;
    }

    /// @param theirs the first batch in the answer to a fetch at the copy's last offset
    Verdict byBatch(@Nullable LastBatch theirs) {
        if (last == null
                || theirs == null
                || theirs.baseOffset() >= endOffset
                || theirs.records() == 0) {
            return Verdict.UNKNOWN;
        } else if (theirs.equals(last)) {
            return Verdict.CONTINUES;
        }
        boolean mayBeCompacted =
                !last.isWhole() || !theirs.isWhole() || theirs.attributes() != last.attributes();
        return mayBeCompacted && theirs.producerId() == last.producerId()
                ? Verdict.UNKNOWN
                : Verdict.DIFFERS;
    }
}
