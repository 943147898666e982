// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.transactions;

import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.state.BatchFacts;
import io.varve.manifest.state.EpochStart;
import io.varve.manifest.state.SourceEpochs;
import io.varve.recovery.content.PartitionContent;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.transactions.CoordinatorEntry.Producer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// Counts the transactions that markers commit in one partition, by producer and epoch. A producer
/// that keeps its epoch has no other number for its transactions. Takes batches in order, from any
/// offset on. Owner: one thread at a time.
public final class CommitMarkers implements PartitionContent.BatchSink {
    private final Predicate<Producer> wanted;
    private final boolean internal;
    private final int lastEpoch;
    private final Map<Producer, Count> counts = new HashMap<>();
    private final Map<Long, Producer> open = new HashMap<>();

    /// Producer ids that have written since the last gap.
    private final Set<Long> seen = new HashSet<>();

    private long readEnd;
    private int gaps;

    /// The markers of one epoch.
    public final class Count {
        private final boolean fromStart;
        private final int gapsAtFirst = gaps;
        private int commits;
        private int emptyCommits;

        private Count(boolean fromStart) {
            this.fromStart = fromStart;
        }

        /// Commit markers that end records.
        public int commits() {
            return commits;
        }

        /// Commit markers that end nothing: repeated ones, or of a transaction without records.
        public int emptyCommits() {
            return emptyCommits;
        }

        /// Whether every batch of the epoch was read.
        public boolean isWhole() {
            return fromStart && gapsAtFirst == gaps;
        }
    }

    public CommitMarkers(PartitionPlan plan, Predicate<Producer> wanted) {
        this.wanted = wanted;
        List<EpochStart> epochs = plan.state().epochs();
        this.lastEpoch = epochs.isEmpty() ? 0 : epochs.getLast().epoch();
        this.internal = PackSection.isInternal(plan.topicName());
    }

    @Override
    public boolean take(BatchHeader batch) {
        // Before a promotion, the same producer id was somebody else's.
        boolean isLeftOut =
                batch.recordCount() == 0
                        || SourceEpochs.isOfSource(batch.partitionLeaderEpoch(), lastEpoch);
        if (batch.baseOffset() != readEnd || isLeftOut) {
            gaps++;
            seen.clear();
        }
        readEnd = batch.endOffset();
        if (!batch.isTransactional() || isLeftOut) {
            return true;
        }
        Producer producer = new Producer(batch.producerId(), batch.producerEpoch());
        if (batch.isControl()) {
            end(producer, batch.facts().kind() == BatchFacts.Kind.COMMIT_MARKER);
        } else {
            open.put(producer.id(), producer);
            if (wanted.test(producer) && !counts.containsKey(producer)) {
                // The group coordinator gives each of its batches sequence 0.
                boolean first = internal ? gaps == 0 : batch.baseSequence() == 0;
                counts.put(producer, new Count(first || seen.contains(producer.id())));
            }
        }
        seen.add(producer.id());
        return true;
    }

    private void end(Producer marker, boolean commit) {
        Producer writer = open.remove(marker.id());
        Count count = counts.get(writer == null ? marker : writer);
        if (count != null && commit && writer == null) {
            count.emptyCommits++;
        } else if (count != null && commit) {
            count.commits++;
        }
    }

    /// Empty if the epoch is not wanted, or none of its records were read.
    public Optional<Count> of(Producer writer) {
        return Optional.ofNullable(counts.get(writer));
    }

    /// The epochs that have a count.
    public Set<Producer> writers() {
        return counts.keySet();
    }
}
