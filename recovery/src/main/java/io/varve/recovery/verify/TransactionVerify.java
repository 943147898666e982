// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.verify;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.metadata.MetadataFold;
import io.varve.manifest.metadata.RestoredRow;
import io.varve.manifest.state.SourceEpochs;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Finding;
import io.varve.recovery.content.PartitionContent;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.transactions.CommitMarkers;
import io.varve.recovery.transactions.CommitMarkers.Count;
import io.varve.recovery.transactions.CoordinatorEntry;
import io.varve.recovery.transactions.CoordinatorEntry.Producer;
import io.varve.recovery.transactions.CoordinatorHistory;
import io.varve.recovery.transactions.CoordinatorHistory.Decision;
import io.varve.recovery.transactions.CoordinatorHistory.Epoch;
import io.varve.recovery.transactions.TransactionalPartitions;
import io.varve.recovery.transactions.TransactionalPartitions.Trace;
import io.varve.recovery.verify.CommittedReading.Sample;
import io.varve.recovery.verify.CommittedReading.Seen;
import io.varve.recovery.verify.Verification.Mismatch;
import io.varve.recovery.verify.Verification.What;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.image.ConfigurationsImage;

/// Checks what a `read_committed` consumer gets of transactions against the markers and the
/// coordinators' records in the bucket. It does not ask [TransactionDecisions], so it notices a
/// wrong decision of the restore. It reports only what is certain. Owner: the caller's thread.
final class TransactionVerify {
    private final ObjectStore store;
    private final ClusterView cluster;
    private final RecoveryPlan plan;
    private final boolean restored;
    private final TransactionalPartitions partitions;
    private final ConfigurationsImage configs;
    private final List<CoordinatorHistory> coordinators = new ArrayList<>();
    private final Map<TopicPartition, Read> reads = new HashMap<>();
    private final List<Mismatch> mismatches = new ArrayList<>();

    /// What was found in one partition.
    ///
    /// @param openShown by producer id, whether the consumer gets the transaction that was open at
    ///   the restored end; no entry if its records are gone
    private record Read(CommitMarkers markers, Map<Long, Boolean> openShown) {}

    private TransactionVerify(
            ObjectStore store, ClusterView cluster, RecoveryPlan plan, boolean restored) {
        this.store = store;
        this.cluster = cluster;
        this.plan = plan;
        this.restored = restored;
        this.configs =
                MetadataFold.from(plan.shards().getFirst().first().metadata()).image().configs();
        this.partitions = new TransactionalPartitions(plan.topics(), plan.source());
    }

    /// @param restored whether the cluster was restored by this plan. If not, the plan is of a
    ///   running cluster, whose open transactions go on: only the markers are checked
    /// @param transactional the partitions that have batches of transactions, and that the cluster
    ///   serves with the right records
    static List<Mismatch> verify(
            ObjectStore store,
            ClusterView cluster,
            RecoveryPlan plan,
            boolean restored,
            List<PartitionPlan> transactional)
            throws IOException {
        return new TransactionVerify(store, cluster, plan, restored).verify(transactional);
    }

    private List<Mismatch> verify(List<PartitionPlan> transactional) throws IOException {
        if (restored) {
            plan.findings().stream()
                    .filter(finding -> finding.kind() == Finding.Kind.TORN_TRANSACTION)
                    .map(finding ->
                            new Mismatch(What.TORN_TRANSACTION, "restore", finding.message()))
                    .forEach(mismatches::add);
        }
        boolean known = restored && !transactional.isEmpty() && readCoordinators();
        for (PartitionPlan partition : transactional) {
            read(partition);
        }
        if (known) {
            reads.forEach(this::checkShown);
            coordinators.forEach(coordinator -> coordinator.decisions().forEach(this::checkWhole));
        }
        return mismatches;
    }

    private boolean readCoordinators() throws ObjectStoreException {
        for (PartitionPlan partition : partitions.coordinators()) {
            CoordinatorHistory history = new CoordinatorHistory(partition);
            if (!read(partition, partition.logStart(), history)) {
                return false;
            }
            coordinators.add(history);
        }
        return true;
    }

    private boolean read(PartitionPlan partition, long fromOffset, PartitionContent.BatchSink sink)
            throws ObjectStoreException {
        try {
            new PartitionContent(store, partition).read(fromOffset, sink);
            return true;
        } catch (CorruptObjectException | ObjectStoreException.NotFound e) {
            String subject = partition.topicName() + "-" + partition.id().partition();
            mismatches.add(
                    new Mismatch(
                            What.UNREADABLE,
                            subject,
                            "transactions cannot be checked: partition="
                                    + subject
                                    + ", "
                                    + e.getMessage()));
            return false;
        }
    }

    private Optional<CoordinatorHistory> coordinatorOf(long producerId) {
        return coordinators.stream().filter(each -> each.newest(producerId).isPresent()).findAny();
    }

    private Optional<Epoch> epochOf(Producer writer) {
        return coordinatorOf(writer.id()).flatMap(each -> each.epoch(writer));
    }

    /// Whether the coordinator's records end before this epoch.
    private boolean isAfterCoordinator(Producer writer) {
        return coordinatorOf(writer.id())
                .flatMap(each -> each.newest(writer.id()))
                .filter(newest ->
                        writer.epoch()
                                > CoordinatorHistory.firstUnfinishedEpoch(writer.id(), newest))
                .isPresent();
    }

    private void read(PartitionPlan partition) throws IOException {
        TopicPartition name = new TopicPartition(partition.topicName(), partition.id().partition());
        long start = cluster.startOffset(name.topic(), name.partition());
        long from = Math.max(start, partition.logStart());
        long stable =
                Math.min(
                        partition.endOffset(),
                        cluster.stableOffset(name.topic(), name.partition()));
        if (restored && stable < partition.sourceStableEnd()) {
            add(
                    name,
                    "a restored transaction is still open: partition="
                            + name
                            + ", offset="
                            + stable);
        }
        if (from >= stable) {
            return;
        }
        CommittedReading reading =
                new CommittedReading(
                        cluster.committedRecords(name.topic(), name.partition(), from, stable),
                        from,
                        stable);
        // A link's source has the same producer ids; the partition knows those of this cluster.
        boolean mayBeCopied =
                SourceEpochs.isOfSource((int) partition.epochMax(), partition.firstEpoch());
        CommitMarkers markers =
                new CommitMarkers(
                        partition,
                        writer ->
                                (!mayBeCopied || partitions.trace(writer.id(), name).isPresent())
                                        && partitions.isOfThisGeneration(writer.id())
                                        && (epochOf(writer).isPresent()
                                                || isAfterCoordinator(writer)));
        if (read(partition, from, batch -> markers.take(batch) && reading.take(batch))) {
            checkMarkers(name, reading);
            // Coordinators count commits by name. A restored topic has those of another name, or
            // lacks some of its own.
            if (RestoredRow.of(configs, partition.id()).isEmpty()) {
                reads.put(name, new Read(markers, openShown(name, partition, reading)));
            }
        }
    }

    private void checkMarkers(TopicPartition name, CommittedReading reading) throws IOException {
        reading.abortedAndShown()
                .ifPresent(sample -> add(name, "an aborted record is visible" + at(name, sample)));
        Optional<Sample> hidden = reading.committedAndHidden();
        if (hidden.isPresent() && exists(name, hidden.get().offset())) {
            add(name, "a committed record is not visible" + at(name, hidden.get()));
        }
    }

    private static String at(TopicPartition name, Sample sample) {
        return ": partition="
                + name
                + ", offset="
                + sample.offset()
                + ", producerId="
                + sample.producerId();
    }

    private Map<Long, Boolean> openShown(
            TopicPartition name, PartitionPlan partition, CommittedReading reading)
            throws IOException {
        Map<Long, Boolean> shown = new HashMap<>();
        for (var producer : partition.state().producers()) {
            Seen seen = reading.seenOfOpen(producer.producerId());
            if (seen.shown().isPresent()) {
                shown.put(producer.producerId(), true);
            } else if (seen.hidden().isPresent() && exists(name, seen.hidden().getAsLong())) {
                shown.put(producer.producerId(), false);
            }
        }
        return shown;
    }

    /// Asked after the record was missed, so that compaction and retention are not taken for a
    /// fault.
    private boolean exists(TopicPartition name, long offset) throws IOException {
        return cluster.startOffset(name.topic(), name.partition()) <= offset
                && cluster.records(name.topic(), name.partition(), offset, offset + 1).hasNext();
    }

    /// A partition may show no more transactions of an epoch than the coordinator has committed.
    private void checkShown(TopicPartition name, Read read) {
        Set<Producer> writers = new LinkedHashSet<>(read.markers().writers());
        for (long producerId : read.openShown().keySet()) {
            partitions.trace(producerId, name).map(Trace::writer).ifPresent(writers::add);
        }
        for (Producer writer : writers) {
            boolean openShown = isOpenShown(name, writer).orElse(false);
            Optional<Count> count = read.markers().of(writer);
            int shown = count.map(Count::commits).orElse(0) + (openShown ? 1 : 0);
            Optional<Integer> committed =
                    isAfterCoordinator(writer)
                            ? Optional.of(0)
                            : epochOf(writer)
                                    .filter(Epoch::isWhole)
                                    .map(each -> each.commits(name));
            boolean counted = committed.isPresent() && count.filter(Count::isWhole).isPresent();
            if (shown > committed.orElse(shown)
                    || (openShown && !counted && !isBeingCommitted(writer, name))) {
                add(
                        name,
                        "a transaction is visible that its coordinator's records do not commit: "
                                + describe(writer)
                                + ", partition="
                                + name);
            }
        }
    }

    /// Empty if the epoch has no open transaction in the partition, or its records are gone.
    private Optional<Boolean> isOpenShown(TopicPartition name, Producer writer) {
        return partitions
                .trace(writer.id(), name)
                .filter(trace -> trace.isOpen() && trace.writer().equals(writer))
                .map(_ -> reads.get(name))
                .map(read -> read.openShown().get(writer.id()));
    }

    private boolean isBeingCommitted(Producer writer, TopicPartition name) {
        return epochOf(writer).filter(Epoch::isOneCommit).isPresent()
                || coordinatorOf(writer.id())
                        .flatMap(each -> each.newest(writer.id()))
                        .filter(newest ->
                                newest.state() == TransactionState.PREPARE_COMMIT
                                        && newest.writer().equals(writer)
                                        && newest.partitions().contains(name))
                        .isPresent();
    }

    /// A commit must be visible in all of its partitions, or in none.
    private void checkWhole(Decision decision) {
        CoordinatorEntry entry = decision.entry();
        if (!entry.commits()) {
            return;
        }
        Set<String> with = new TreeSet<>();
        Set<String> without = new TreeSet<>();
        for (TopicPartition name : entry.partitions()) {
            partitions
                    .trace(entry.writer().id(), name)
                    .flatMap(trace -> shows(trace, decision))
                    .ifPresent(shows -> (shows ? with : without).add(name.toString()));
        }
        if (!with.isEmpty() && !without.isEmpty()) {
            mismatches.add(
                    new Mismatch(
                            What.TRANSACTION,
                            entry.transactionalId(),
                            "a committed transaction is torn: "
                                    + describe(entry.writer())
                                    + ", coordinatorOffset="
                                    + entry.offset()
                                    + ", visibleIn="
                                    + with
                                    + ", missingIn="
                                    + without));
        }
    }

    /// Whether a partition shows a commit; empty if that is not certain.
    private Optional<Boolean> shows(Trace trace, Decision decision) {
        Producer writer = decision.entry().writer();
        if (!trace.writer().equals(writer)) {
            return Optional.of(trace.writer().epoch() > writer.epoch());
        }
        Optional<Boolean> open =
                trace.isOpen() ? isOpenShown(trace.partition(), writer) : Optional.of(false);
        if (decision.entry().endsEpoch()) {
            return open;
        }
        int number = decision.commits().getOrDefault(trace.partition(), 0);
        return Optional.ofNullable(reads.get(trace.partition()))
                .flatMap(read -> read.markers().of(writer))
                .filter(count -> count.isWhole() && decision.epoch().isWhole())
                .flatMap(count -> {
                    if (count.commits() >= number) {
                        return Optional.of(true);
                    } else if (count.commits() + count.emptyCommits() >= number) {
                        return Optional.empty();
                    }
                    return count.commits() + count.emptyCommits() + 1 == number
                            ? open
                            : Optional.of(false);
                });
    }

    private String describe(Producer writer) {
        return "transactionalId="
                + coordinatorOf(writer.id())
                        .flatMap(each -> each.newest(writer.id()))
                        .map(CoordinatorEntry::transactionalId)
                        .orElse("unknown")
                + ", producerId="
                + writer.id()
                + ", producerEpoch="
                + writer.epoch();
    }

    private void add(TopicPartition name, String message) {
        mismatches.add(new Mismatch(What.TRANSACTION, name.toString(), message));
    }
}
