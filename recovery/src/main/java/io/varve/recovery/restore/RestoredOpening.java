// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.restore;

import io.varve.manifest.pack.PackSection;
import io.varve.manifest.pack.PackWriter;
import io.varve.manifest.pack.SectionBuilder;
import io.varve.manifest.state.EpochStart;
import io.varve.manifest.state.PartitionLedger;
import io.varve.manifest.state.PartitionState;
import io.varve.manifest.state.ProducerState;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.content.PartitionPlan.Lost;
import io.varve.recovery.content.PartitionPlan.Origin;
import io.varve.recovery.transactions.TransactionDecisions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// A partition as its shard's first checkpoint opens it: behind its restored end come markers that
/// end the transactions that were open there, then offsets that stay unused. The same plan gives
/// the same bytes, whoever makes them and when. Immutable.
///
/// @param restored the state at the restored end
/// @param opened the state behind markers and unused offsets
/// @param markers one batch each, in order, from the restored end on
/// @param offsetGap how many offsets stay unused
/// @param lost offsets in front of the restored end that nothing holds
public record RestoredOpening(
        PartitionState restored,
        PartitionState opened,
        List<ByteBuffer> markers,
        long offsetGap,
        List<Lost> lost) {
    private static final int FIRST_COORDINATOR_EPOCH = 0;

    public RestoredOpening {
        markers = List.copyOf(markers);
        lost = List.copyOf(lost);
    }

    /// @param offsetGap wanted; internal and deleted topics get none
    /// @param decisions transactions that were to be committed are; all others are aborted
    /// @param isLinked its link goes on from the restored end: no offset stays unused, and the
    ///   source's transactions stay open
    static RestoredOpening of(
            PartitionPlan plan, long offsetGap, TransactionDecisions decisions, boolean isLinked) {
        return ending(
                plan,
                isLinked ? 0 : offsetGap,
                producer -> !isLinked || !producer.isOfSource(),
                producer -> decisions.isCommitted(plan, producer));
    }

    /// @param commits whether a producer's open transaction is committed
    public static RestoredOpening ending(
            PartitionPlan plan, long offsetGap, Predicate<ProducerState> commits) {
        return ending(plan, offsetGap, _ -> true, commits);
    }

    private static RestoredOpening ending(
            PartitionPlan plan,
            long offsetGap,
            Predicate<ProducerState> ends,
            Predicate<ProducerState> commits) {
        PartitionState state = plan.state();
        if (plan.origin() == Origin.METADATA || plan.origin() == Origin.DELETED) {
            return new RestoredOpening(state, state, List.of(), 0, plan.lost());
        }
        PartitionLedger ledger = PartitionLedger.from(state);
        List<ByteBuffer> markers = new ArrayList<>();
        for (ProducerState producer : ledger.openTransactions().stream().filter(ends).toList()) {
            markers.add(
                    marker(
                            ledger,
                            ledger.highWatermark() + markers.size(),
                            producer,
                            commits.test(producer)
                                    ? ControlRecordType.COMMIT
                                    : ControlRecordType.ABORT));
        }
        if (!markers.isEmpty()) {
            try (PackWriter scratch = PackWriter.inMemory()) {
                var _ = append(scratch, ledger, markers);
            } catch (IOException e) {
                throw new UncheckedIOException(e); // nothing here does I/O
            }
        }
        long gap = PackSection.isInternal(plan.topicName()) ? 0 : offsetGap;
        return new RestoredOpening(
                state,
                withGap(ledger.snapshot(), gap, plan.firstEpoch()),
                markers,
                gap,
                plan.lost());
    }

    /// Where the markers end.
    long markersEnd() {
        return restored.highWatermark() + markers.size();
    }

    /// Whether anything comes behind the restored end.
    boolean isExtended() {
        return !markers.isEmpty() || offsetGap > 0;
    }

    /// Writes what comes behind the restored end as a section. An empty batch is over the unused
    /// offsets: who reads up to the end would else wait there for the next record.
    void writeEnd(PackWriter writer, long timeMs) throws IOException {
        if (isExtended()) {
            SectionBuilder section = append(writer, PartitionLedger.from(restored), markers);
            Placeholders.fill(section, markersEnd() + offsetGap, restored.baseEpoch(), timeMs);
        }
    }

    private static SectionBuilder append(
            PackWriter writer, PartitionLedger ledger, List<ByteBuffer> markers)
            throws IOException {
        SectionBuilder section = writer.section(ledger);
        for (ByteBuffer marker : markers) {
            // Its timestamp is the producer's last one.
            section.append(marker.duplicate());
        }
        return section;
    }

    private static ByteBuffer marker(
            PartitionLedger ledger, long at, ProducerState producer, ControlRecordType type) {
        return MemoryRecords.withEndTransactionMarker(
                        at,
                        producer.lastTimestampMs(),
                        ledger.baseEpoch(),
                        producer.producerId(),
                        producer.producerEpoch(),
                        new EndTransactionMarker(
                                type,
                                Math.max(FIRST_COORDINATOR_EPOCH, producer.coordinatorEpoch())))
                .buffer();
    }

    /// The epoch of the new generation starts at the restored end, so that clients see where the
    /// older one ends; the first record comes behind the gap.
    private static PartitionState withGap(PartitionState state, long gap, int firstEpoch) {
        if (gap == 0) {
            return state;
        }
        List<EpochStart> epochs = new ArrayList<>(state.epochs());
        if (epochs.isEmpty() || epochs.getLast().epoch() < firstEpoch) {
            epochs.removeIf(epoch -> epoch.startOffset() >= state.highWatermark());
            epochs.add(new EpochStart(firstEpoch, state.highWatermark()));
        }
        return new PartitionState(
                state.id(),
                state.topicName(),
                state.topicRecord(),
                state.baseEpoch(),
                state.logStart(),
                state.archivedEnd(),
                state.highWatermark() + gap,
                state.manifest(),
                epochs,
                state.aborted(),
                state.producers());
    }
}
