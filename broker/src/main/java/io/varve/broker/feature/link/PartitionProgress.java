// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import io.varve.manifest.PartitionId;
import io.varve.manifest.metadata.LinkAccidents;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How far a linked partition is, as its leader sees it. Null means unknown, never 0.
///
/// @param topicId of our topic, as Kafka prints ids
/// @param endOffset our high watermark; null when no leader answered
/// @param sourceEndOffset the source's high watermark when it was last seen
/// @param lagRecords offsets between the two ends; null when the source was not seen lately
/// @param lagMs how old the copy is: it has all that the source had this long ago
/// @param openTransactions of the source's producers, at our end
/// @param confirmed the source was asked for its end after the call began, and its log is known to
///   continue ours. Only a fresh call waits for that
/// @param accident what holds the partition up now
/// @param gaps the newest ranges that expired at the source before they were fetched
/// @param missedOffsets of all such ranges
public record PartitionProgress(
        String topicId,
        int partition,
        @Nullable Long endOffset,
        @Nullable Long sourceEndOffset,
        @Nullable Long lagRecords,
        @Nullable Long lagMs,
        int openTransactions,
        boolean confirmed,
        @Nullable Accident accident,
        List<LinkAccidents.Gap> gaps,
        long missedOffsets) {

    static PartitionProgress unknown(PartitionId id) {
        return new PartitionProgress(
                id.topicId().toString(),
                id.partition(),
                null,
                null,
                null,
                null,
                0,
                false,
                null,
                List.of(),
                0);
    }

    /// With what the metadata has on record.
    PartitionProgress with(LinkAccidents stored) {
        return new PartitionProgress(
                topicId,
                partition,
                endOffset,
                sourceEndOffset,
                lagRecords,
                lagMs,
                openTransactions,
                confirmed,
                stored.stop().map(Accident::of).orElse(accident),
                stored.gaps(),
                stored.missedOffsets());
    }

    /// Whether everything that the source had when a fresh call began is committed here, and no
    /// transaction is open.
    public boolean lacksNothing() {
        return confirmed
                && accident == null
                && openTransactions == 0
                && endOffset != null
                && endOffset.equals(sourceEndOffset);
    }
}
