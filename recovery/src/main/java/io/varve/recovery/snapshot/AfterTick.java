// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.PartitionId;
import io.varve.manifest.checkpoint.ShardCheckpoint;
import io.varve.manifest.pack.ControlFact;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.pack.SectionFold;
import io.varve.manifest.state.PartitionLedger;
import io.varve.manifest.state.PartitionState;
import io.varve.manifest.state.ProducerState;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.internals.Topic;

/// What a restore takes from the journals of one shard that come after the tick.
///
/// Plain records depend on nothing that a restore could lack, so they come back. Transactions and
/// the coordinators' records may depend on other shards, so a partition stops before the first
/// section that has any. Log starts stay as they were: a group that goes back to the tick reads
/// those records again.
///
/// Owner: the thread that reads the shard.
final class AfterTick {
    private final Map<PartitionId, PartitionLedger> ledgers = new TreeMap<>();
    private final Map<PartitionId, Long> stopped = new TreeMap<>();
    private final Set<String> journals = new HashSet<>();

    /// @param atTick the shard's partitions at the tick; copied
    AfterTick(Map<PartitionId, PartitionLedger> atTick) {
        atTick.forEach((id, ledger) -> ledgers.put(id, PartitionLedger.from(ledger.snapshot())));
    }

    /// Whether records of these producers in this topic are plain ones.
    static boolean isPlain(String topicName, List<ProducerState> producers) {
        // Only a marker gives a producer a coordinator epoch.
        return !Topic.isInternal(topicName)
                && producers.stream()
                        .allMatch(producer ->
                                producer.coordinatorEpoch() < 0
                                        && !producer.isOfSource()
                                        && producer.openTxnFirstOffset().isEmpty());
    }

    static boolean isPlain(PackSection section) {
        return section.aborted().isEmpty() && isPlain(section.topicName(), section.producers());
    }

    /// Takes the next journal, which is known to follow on the last one, or on lost ones.
    void take(String key, PackIndex journal) {
        journals.add(key);
        for (PackSection section : journal.sections()) {
            PartitionLedger ledger =
                    ledgers.computeIfAbsent(section.partition(), _ -> opened(section));
            if (section.hasRecords()) {
                append(ledger, section);
            }
            section.facts().forEach(fact -> apply(ledger, fact));
        }
    }

    /// Goes on with the incarnation that a rebuild made. A partition that begins there behind its
    /// end here stops: the markers of transactions lie in between.
    ///
    /// @param named journals that only this checkpoint names
    void resume(ShardCheckpoint first, Collection<String> named) {
        journals.addAll(named);
        for (PartitionState state : first.partitions()) {
            PartitionLedger ledger = ledgers.get(state.id());
            if (ledger == null) {
                if (state.archivedEnd() == state.highWatermark()
                        && isPlain(state.topicName(), state.producers())) {
                    ledgers.put(state.id(), PartitionLedger.from(state));
                }
            } else if (state.highWatermark() > Math.max(ledger.highWatermark(), state.logStart())) {
                stopped.put(state.id(), state.highWatermark());
            }
        }
    }

    /// The journal that opened the partition may be lost.
    private static PartitionLedger opened(PackSection section) {
        return section.facts().stream().anyMatch(ControlFact.Opened.class::isInstance)
                ? SectionFold.open(section)
                : PartitionLedger.open(section.partition(), section.topicName(), "", 0, 0);
    }

    private void append(PartitionLedger ledger, PackSection section) {
        if (stopped.containsKey(ledger.id()) || !isPlain(section)) {
            stopped.put(ledger.id(), section.endOffset());
            return;
        }
        ledger.appendFolded(
                ledger.highWatermark(), section.baseOffset(), List.of(), List.of(), List.of());
        ledger.appendFolded(
                section.baseOffset(),
                section.endOffset(),
                section.epochs(),
                List.of(),
                section.producers());
    }

    /// A partition that moved away stays, for the case that its new shard cannot be used.
    private void apply(PartitionLedger ledger, ControlFact fact) {
        if (fact instanceof ControlFact.TopicChanged changed) {
            ledger.topicChanged(changed.topicRecord());
        } else if (fact instanceof ControlFact.Closed closed && !closed.moved()) {
            ledgers.remove(ledger.id());
            stopped.remove(ledger.id());
        }
    }

    /// The partitions as a restore opens them.
    Map<PartitionId, PartitionLedger> ledgers() {
        return ledgers;
    }

    /// Partitions that end before the journals do, each with its end in the journals.
    Map<PartitionId, Long> stopped() {
        return stopped;
    }

    /// Whether a journal comes after the tick.
    boolean has(String key) {
        return journals.contains(key);
    }
}
