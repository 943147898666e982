// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.content;

import io.varve.manifest.PartitionId;
import io.varve.manifest.metadata.HiddenOffsets;
import io.varve.manifest.partition.Gap;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.state.PartitionState;
import io.varve.manifest.state.ProducerState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// One partition as a restore would open it. Immutable.
///
/// @param state what its shard's first checkpoint says of it; base epoch and ends are those after
///   the restore
/// @param origin where it comes from
/// @param manifest the version that `state` names, when it could be read. At an earlier tick it may
///   be the first one of the new generation, which is not in the bucket before a run puts it
/// @param journalParts journals that hold `[archivedEnd, endOffset)`, in order; the first may begin
///   below
/// @param leftOut offsets that earlier restores left unused on purpose, sorted; nothing holds them
/// @param hidden offsets that readers do not get, although the objects have them
public record PartitionPlan(
        PartitionState state,
        Origin origin,
        Optional<PartitionManifest> manifest,
        List<JournalPart> journalParts,
        List<Gap> leftOut,
        HiddenOffsets hidden) {
    /// Why it is restored.
    public enum Origin {
        /// The cluster's metadata names it and its shard knows it.
        NAMED,
        /// Its shard knows it, no topic names it, and its topic was not deleted.
        ADOPTED,
        /// The metadata names it and nothing in the bucket speaks of it: opens at 0.
        FRESH,
        /// The metadata names it, no shard knows it, its manifest does: producers are unknown.
        REBUILT,
        /// Its topic was deleted; the new cluster closes it.
        DELETED,
        /// `__cluster_metadata`.
        METADATA
    }

    public PartitionPlan {
        journalParts = List.copyOf(journalParts);
        leftOut = List.copyOf(leftOut);
    }

    /// A partition without hidden offsets.
    public PartitionPlan(
            PartitionState state,
            Origin origin,
            Optional<PartitionManifest> manifest,
            List<JournalPart> journalParts,
            List<Gap> leftOut) {
        this(state, origin, manifest, journalParts, leftOut, HiddenOffsets.NONE);
    }

    /// The same, with these offsets hidden in place of its own.
    public PartitionPlan hiding(HiddenOffsets offsets) {
        return new PartitionPlan(state, origin, manifest, journalParts, leftOut, offsets);
    }

    /// The same, with the leader epochs of a new generation.
    public PartitionPlan withBaseEpoch(int baseEpoch) {
        PartitionState next =
                new PartitionState(
                        state.id(),
                        state.topicName(),
                        state.topicRecord(),
                        baseEpoch,
                        state.logStart(),
                        state.archivedEnd(),
                        state.highWatermark(),
                        state.manifest(),
                        state.epochs(),
                        state.aborted(),
                        state.producers());
        return new PartitionPlan(next, origin, manifest, journalParts, leftOut, hidden);
    }

    /// The same of a topic that is to be alive again: what was open in it ends with markers.
    public PartitionPlan asAlive() {
        return origin == Origin.DELETED
                ? new PartitionPlan(state, Origin.REBUILT, manifest, journalParts, leftOut, hidden)
                : this;
    }

    /// The same without the journal parts whose records are in these objects: their offsets are
    /// [#lost].
    public PartitionPlan without(Set<String> objectKeys) {
        return objectKeys.isEmpty()
                ? this
                : new PartitionPlan(
                        state,
                        origin,
                        manifest,
                        journalParts.stream()
                                .filter(part -> !objectKeys.contains(part.objectKey()))
                                .toList(),
                        leftOut,
                        hidden);
    }

    /// Offsets that nothing holds any more.
    ///
    /// @param nextKey the journal that goes on behind them; empty when none does
    public record Lost(long baseOffset, long endOffset, String nextKey) {}

    /// What is missing between the archived part and the end, in order.
    public List<Lost> lost() {
        List<Lost> lost = new ArrayList<>();
        long position = skipLeftOut(archivedEnd());
        for (JournalPart part : journalParts) {
            if (part.section().baseOffset() > position) {
                lost.add(new Lost(position, part.section().baseOffset(), part.key()));
            }
            position = skipLeftOut(Math.max(position, part.section().endOffset()));
        }
        if (position < endOffset()) {
            lost.add(new Lost(position, endOffset(), ""));
        }
        return lost;
    }

    /// For who reads on behind what is lost.
    public PartitionPlan withoutLost() {
        List<Lost> lost = lost();
        if (lost.isEmpty()) {
            return this;
        }
        List<Gap> gaps = new ArrayList<>(leftOut);
        lost.forEach(
                range -> gaps.add(new Gap(range.baseOffset(), range.endOffset(), Gap.Reason.LOST)));
        gaps.sort(Comparator.comparingLong(Gap::baseOffset));
        return new PartitionPlan(state, origin, manifest, journalParts, gaps, hidden);
    }

    /// The first offset at or behind this one that was not left unused.
    long skipLeftOut(long offset) {
        return skip(leftOut, offset);
    }

    public static long skip(List<Gap> leftOut, long offset) {
        long next = offset;
        for (Gap gap : leftOut) {
            if (gap.baseOffset() <= next && next < gap.endOffset()) {
                next = gap.endOffset();
            }
        }
        return next;
    }

    /// The highest leader epoch that anything says of this partition.
    public long epochMax() {
        // The base epoch of a partition that was never restored is below 0.
        long epoch =
                state.epochs().isEmpty()
                        ? Math.max(0, state.baseEpoch())
                        : state.epochs().getLast().epoch();
        if (manifest.isPresent() && !manifest.get().epochStarts().isEmpty()) {
            epoch = Math.max(epoch, manifest.get().epochStarts().getLast().epoch());
        }
        return epoch;
    }

    public PartitionId id() {
        return state.id();
    }

    public String topicName() {
        return state.topicName();
    }

    public long logStart() {
        return state.logStart();
    }

    /// End (exclusive) of what segment objects hold.
    public long archivedEnd() {
        return state.archivedEnd();
    }

    /// The restored end, exclusive.
    public long endOffset() {
        return state.highWatermark();
    }

    /// The restored end, or the first transaction that the source of a link has open before it. The
    /// last stable offset may stay there after a restore.
    public long sourceStableEnd() {
        return Math.max(
                logStart(),
                state.producers().stream()
                        .filter(ProducerState::isOfSource)
                        .flatMapToLong(producer -> producer.openTxnFirstOffset().stream())
                        .reduce(endOffset(), Math::min));
    }

    /// The restored end, or the first offset of the oldest transaction that is open there.
    public long stableEnd() {
        return Math.max(logStart(), firstOpenOffset());
    }

    /// As [#stableEnd], also where that transaction's first records are deleted.
    public long firstOpenOffset() {
        return state.producers().stream()
                .flatMapToLong(producer -> producer.openTxnFirstOffset().stream())
                .reduce(endOffset(), Math::min);
    }

    /// Leader epochs of the new generation are above this.
    public int firstEpoch() {
        return state.baseEpoch();
    }

    /// Bytes of the segment objects.
    public long archivedBytes() {
        return manifest.map(PartitionManifest::bytes).orElse(0L);
    }

    /// Bytes that only journals hold or name.
    public long journaledBytes() {
        return journalParts.stream().mapToLong(part -> part.section().length()).sum();
    }

    /// Producers whose sequences go on.
    public int producers() {
        return state.producers().size();
    }

    /// Transactions that were open at the restored end.
    public long openTransactions() {
        return state.producers().stream()
                .filter(producer -> producer.openTxnFirstOffset().isPresent())
                .count();
    }
}
