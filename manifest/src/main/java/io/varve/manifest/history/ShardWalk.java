// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.history;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.checkpoint.ShardCheckpoint;
import io.varve.manifest.checkpoint.ShardCheckpoint.ClosedPartition;
import io.varve.manifest.history.Break.Reason;
import io.varve.manifest.pack.ControlFact;
import io.varve.manifest.pack.PackFacts;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.pack.SectionFold;
import io.varve.manifest.state.PartitionLedger;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A walk over a shard's history: begins with a checkpoint, or with nothing, and goes on with the
/// index of each journal behind it. The archiver, a restore and the audit walk in the same way, so
/// they come to the same state.
///
/// ```
/// ShardWalk walk = ShardWalk.from(checkpoint);
/// for (PackIndex journal : behind) {
///     Optional<Break> wrong = walk.breakBefore(journal);
///     if (wrong.isPresent()) { report(wrong.get()); break; }
///     walk.take(journal, timeMs);
/// }
/// walk.partitions();
/// ```
///
/// Owner: the caller's thread.
public final class ShardWalk {
    private final TreeMap<PartitionId, PartitionLedger> partitions = new TreeMap<>();
    private final TreeMap<PartitionId, ClosedPartition> closed = new TreeMap<>();
    private long endIndex;
    private long lastTerm;
    private long startsKeptFrom = Long.MAX_VALUE;

    /// Partitions that were met behind the last leap; null before the first one.
    private @Nullable Set<PartitionId> metAgain;

    /// A shard without any checkpoint: nothing happened yet.
    public ShardWalk() {}

    public static ShardWalk from(ShardCheckpoint checkpoint) {
        ShardWalk walk = new ShardWalk();
        checkpoint
                .partitions()
                .forEach(state -> walk.partitions.put(state.id(), PartitionLedger.from(state)));
        checkpoint.closed().forEach(gone -> walk.closed.put(gone.id(), gone));
        walk.endIndex = checkpoint.endIndex();
        walk.lastTerm = checkpoint.lastTerm();
        return walk;
    }

    /// Journals from this index on move no log start, so that the walk keeps what was deleted
    /// since.
    public void keepStartsFrom(long index) {
        startsKeptFrom = index;
    }

    /// Goes on behind journals that are lost. What they did to a partition is not known: its next
    /// section tells where it is by then, and offsets in between have no journal.
    public void leap(long toIndex) {
        endIndex = toIndex;
        metAgain = new HashSet<>();
    }

    /// Whether lost journals may have changed a partition, and nothing behind them told of it yet.
    private boolean isUncertain(PartitionId partition) {
        return metAgain != null && !metAgain.contains(partition);
    }

    /// Whether a journal of this shard is the next one.
    ///
    /// @return empty when it is
    public Optional<Break> breakBefore(PackIndex journal) {
        PackFacts facts = journal.facts();
        if (facts.firstIndex() != endIndex) {
            return Optional.of(new Break.Hole(endIndex, facts.firstIndex()));
        }
        if (facts.lastTerm() < lastTerm) {
            return Optional.of(new Break.OlderTerm(facts.lastTerm(), lastTerm));
        }
        return journal.sections().stream().flatMap(section -> misfit(section).stream()).findFirst();
    }

    private Optional<Break> misfit(PackSection section) {
        PartitionLedger ledger = partitions.get(section.partition());
        boolean uncertain = isUncertain(section.partition());
        if (ledger == null) {
            return section.facts().isEmpty() && !uncertain
                    ? misfit(section, Reason.NEVER_OPENED, "partition was never opened")
                    : startBehindEnd(section);
        }
        long end = ledger.highWatermark();
        if (section.baseOffset() < end || (section.baseOffset() > end && !uncertain)) {
            return misfit(
                    section,
                    section.baseOffset() < end ? Reason.OVERLAP : Reason.GAP,
                    "baseOffset=" + section.baseOffset() + ", endBefore=" + end);
        }
        int epoch = section.epochs().isEmpty() ? -1 : section.epochs().getFirst().epoch();
        int epochBefore = ledger.latestEpoch().orElse(0);
        if (epoch >= 0 && epoch < epochBefore) {
            return misfit(
                    section,
                    Reason.OLDER_EPOCH,
                    "leader epoch goes back: epoch=" + epoch + ", before=" + epochBefore);
        }
        return startBehindEnd(section);
    }

    private static Optional<Break> startBehindEnd(PackSection section) {
        for (ControlFact fact : section.facts()) {
            if (fact instanceof ControlFact.LogStartMoved moved
                    && moved.logStart() > section.endOffset()) {
                return misfit(
                        section,
                        Reason.START_BEHIND_END,
                        "log start is above the end: logStart=" + moved.logStart());
            }
        }
        return Optional.empty();
    }

    private static Optional<Break> misfit(PackSection section, Reason reason, String text) {
        return Optional.of(new Break.Misfit(section, reason, text));
    }

    /// Goes on over a journal that [#breakBefore] has nothing against.
    ///
    /// @param timeMs when its closed partitions were closed, about
    /// @throws CorruptObjectException a section contradicts itself: the walk is over, and what it
    ///   has is not to be used for that partition
    public void take(PackIndex journal, long timeMs) {
        for (PackSection section : journal.sections()) {
            take(section, timeMs);
        }
        endIndex = journal.facts().endIndex();
        lastTerm = journal.facts().lastTerm();
    }

    private void take(PackSection section, long timeMs) {
        PartitionId id = section.partition();
        @Nullable PartitionLedger before =
                isUncertain(id) ? behindLeap(section) : partitions.get(id);
        Optional<PartitionLedger> next =
                SectionFold.fold(before, section, endIndex < startsKeptFrom);
        if (metAgain != null) {
            metAgain.add(id);
        }
        if (next.isPresent()) {
            partitions.put(id, next.get());
        } else {
            partitions.remove(id);
            boolean moved =
                    section.facts().getLast() instanceof ControlFact.Closed gone && gone.moved();
            closed.put(
                    id,
                    moved
                            ? ClosedPartition.moved(id, section.topicName())
                            : new ClosedPartition(id, section.topicName(), timeMs));
        }
    }

    private @Nullable PartitionLedger behindLeap(PackSection section) {
        if (!section.facts().isEmpty()
                && section.facts().getFirst() instanceof ControlFact.Opened) {
            return null;
        }
        PartitionLedger known = partitions.get(section.partition());
        PartitionLedger ledger =
                known != null
                        ? known
                        : PartitionLedger.open(section.partition(), section.topicName(), "", 0, 0);
        ledger.appendFolded(
                ledger.highWatermark(), section.baseOffset(), List.of(), List.of(), List.of());
        return ledger;
    }

    /// The partitions that are open where the walk is. A view; the ledgers may be changed.
    public SortedMap<PartitionId, PartitionLedger> partitions() {
        return Collections.unmodifiableSortedMap(partitions);
    }

    /// The partitions that were closed, as long as they are remembered. A view, from which they may
    /// be removed.
    public SortedMap<PartitionId, ClosedPartition> closed() {
        return closed;
    }

    /// End (exclusive) of the Raft entries behind us.
    public long endIndex() {
        return endIndex;
    }

    /// Term of the last of them.
    public long lastTerm() {
        return lastTerm;
    }
}
