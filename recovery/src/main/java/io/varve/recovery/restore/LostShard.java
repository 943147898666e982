// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.restore;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.checkpoint.CheckpointStore;
import io.varve.manifest.checkpoint.ShardCheckpoint;
import io.varve.manifest.checkpoint.ShardCheckpoint.ClosedPartition;
import io.varve.manifest.generation.Cut;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.whole.PutOnce;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Failure;
import io.varve.recovery.Finding;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.snapshot.BucketSnapshot;
import io.varve.recovery.snapshot.BucketSurvey;
import io.varve.recovery.snapshot.ShardSnapshot;
import io.varve.recovery.transactions.TornTransactions.Torn;
import io.varve.recovery.transactions.TransactionDecisions;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/// One data shard of a running cluster as the bucket has it, and what follows when it begins anew
/// from there (decision 0043). Reading it writes nothing, and costs as much as the plan of a
/// restore. Owner: the caller's thread.
public final class LostShard {
    private final ShardId shard;
    private final String clusterId;
    private final BucketSnapshot snapshot;
    private final BucketSnapshot.Coordinated coordinated;
    private final ShardSnapshot old;
    private final List<PartitionPlan> partitions;

    /// A transaction that is open in a partition, and how the rebuild ends it.
    public record OpenTransaction(
            String topicName,
            PartitionId partition,
            long producerId,
            short producerEpoch,
            long firstOffset,
            boolean commits) {}

    private LostShard(ShardId shard, BucketSnapshot snapshot, long epochSeen)
            throws ObjectStoreException, RecoveryException {
        this.shard = shard;
        this.snapshot = snapshot;
        clusterId = snapshot.lineage().identity().clusterId();
        coordinated = snapshot.readCoordinators();
        old =
                snapshot.shards().stream()
                        .filter(each -> each.shard().equals(shard))
                        .findFirst()
                        .orElseGet(() -> ShardSnapshot.empty(shard, Optional.empty()));
        int baseEpoch = RecoveryPlanner.firstEpoch(Math.max(epochSeen, snapshot.epochMax()));
        // A partition that the shard let go stays named here until its move is finished.
        Set<PartitionId> gone =
                old.gone().stream().map(ClosedPartition::id).collect(Collectors.toSet());
        partitions =
                Stream.concat(all(), snapshot.deleted().stream())
                        .filter(plan ->
                                snapshot.shardOf(plan.id()) == shard.shard()
                                        && !gone.contains(plan.id()))
                        .map(plan -> plan.withBaseEpoch(baseEpoch))
                        .sorted(Comparator.comparing(PartitionPlan::id))
                        .toList();
    }

    /// @param running all data shards that the cluster's metadata names
    /// @param epochSeen the highest leader epoch that a broker knows of the shard
    /// @throws RecoveryException objects of the shard are missing or damaged, or the cluster was
    ///   restored
    public static LostShard read(
            ObjectStore store, ShardId shard, Set<ShardId> running, long epochSeen)
            throws ObjectStoreException, RecoveryException {
        try {
            BucketSurvey survey = BucketSurvey.read(store);
            if (survey.lineage().source() != shard.generation()
                    || survey.lineage().unfinished().isPresent()) {
                throw new RecoveryException(
                        "the whole cluster is being restored, or was: generation="
                                + shard.generation());
            }
            LostShard lost =
                    new LostShard(
                            shard,
                            BucketSnapshot.newest(store, survey.only(running), true),
                            epochSeen);
            lost.refuseDamage();
            return lost;
        } catch (CorruptObjectException e) {
            throw RecoveryException.damaged(e);
        }
    }

    private Stream<PartitionPlan> all() {
        return snapshot.topics().stream().flatMap(topic -> topic.partitions().stream());
    }

    /// Findings about other shards do not count: those go on while they are read.
    private void refuseDamage() throws RecoveryException {
        Optional<Finding> damage =
                Stream.concat(
                                snapshot.findings().stream().filter(this::isAboutShard),
                                coordinated.findings().stream()
                                        .filter(finding ->
                                                TransactionDecisions.TOPIC.equals(finding.topic())))
                        .filter(finding ->
                                finding.isLoss()
                                        || (finding.topic() != null
                                                && !old.journals().copied().isEmpty()))
                        .findFirst();
        if (damage.isPresent()) {
            throw new RecoveryException(
                    new Failure(
                            "the bucket lacks what the shard needs",
                            "shard="
                                    + shard.shard()
                                    + ", key="
                                    + damage.get().key()
                                    + ", "
                                    + damage.get().message(),
                            "run `varve bucket repair`. If that cannot mend it, restore the whole cluster with --accept-loss"));
        }
    }

    private boolean isAboutShard(Finding finding) {
        return finding.key().startsWith(BucketKeys.shardPrefix(shard))
                || partitions.stream()
                        .anyMatch(plan ->
                                finding.key()
                                        .startsWith(
                                                BucketKeys.partitionPrefix(
                                                        plan.topicName(), plan.id())));
    }

    /// With their new base epoch, by id.
    public List<PartitionPlan> partitions() {
        return partitions;
    }

    /// Whether END is there: nothing can be added to the shard's journals.
    public boolean isClosed() {
        return old.closed();
    }

    /// The journals hold what the shard acknowledged before this time; empty when nothing says.
    public Optional<Instant> completeUntil() {
        return old.checkpointIndex().isEmpty() && old.endIndex() == 0
                ? Optional.empty()
                : old.restoredUntil();
    }

    private boolean carries(PartitionId id) {
        return partitions.stream().anyMatch(plan -> plan.id().equals(id));
    }

    private boolean carries(TopicPartition name) {
        return partitions.stream()
                .anyMatch(plan ->
                        plan.origin() != PartitionPlan.Origin.DELETED
                                && plan.topicName().equals(name.topic())
                                && plan.id().partition() == name.partition());
    }

    /// A producer that no coordinator knows may have begun in records that the shard has lost.
    private boolean coordinates(Optional<PartitionId> coordinator) {
        return coordinator
                .map(this::carries)
                .orElseGet(() ->
                        partitions.stream()
                                .anyMatch(plan ->
                                        plan.topicName().equals(TransactionDecisions.TOPIC)));
    }

    /// Group offsets beyond the end of the shard's partitions.
    public List<Cut.LoweredOffset> lowered() {
        return coordinated.groups().stream()
                .flatMap(group ->
                        group.offsets().stream()
                                .filter(offset ->
                                        offset.isLowered()
                                                && carries(
                                                        new TopicPartition(
                                                                offset.topicName(),
                                                                offset.partition())))
                                .map(offset ->
                                        new Cut.LoweredOffset(
                                                group.group(),
                                                offset.topicName(),
                                                offset.partition(),
                                                offset.committedOffset(),
                                                offset.offset())))
                .toList();
    }

    /// Transactions that may be torn because the shard lacks their records or their decision.
    public List<Finding> torn() {
        return coordinated.torn().stream()
                .filter(torn ->
                        coordinates(torn.coordinator())
                                || torn.partitions().stream().anyMatch(this::carries))
                .map(Torn::finding)
                .toList();
    }

    /// Transactions that are open in the shard: its first checkpoint comes after their markers.
    public List<OpenTransaction> openHere() {
        return partitions.stream()
                .filter(plan -> plan.origin() != PartitionPlan.Origin.DELETED)
                .flatMap(this::open)
                .toList();
    }

    /// Transactions that are open in other shards, and that this one coordinated.
    ///
    /// @param earlier read before all shards were flushed for this one. The coordinator of a
    ///   transaction that began in between may be in another shard and not in the bucket yet
    public List<OpenTransaction> openElsewhere(LostShard earlier) {
        List<OpenTransaction> before = earlier.all().flatMap(earlier::open).toList();
        return all().filter(plan -> !carries(plan.id()))
                .flatMap(this::open)
                .filter(open -> {
                    Optional<PartitionId> coordinator =
                            coordinated.decisions().coordinatorOf(open.producerId());
                    return coordinates(coordinator)
                            && (coordinator.isPresent() || before.contains(open));
                })
                .toList();
    }

    private Stream<OpenTransaction> open(PartitionPlan plan) {
        return plan.state().producers().stream()
                .filter(producer ->
                        producer.openTxnFirstOffset().isPresent() && !producer.isOfSource())
                .map(producer ->
                        new OpenTransaction(
                                plan.topicName(),
                                plan.id(),
                                producer.producerId(),
                                producer.producerEpoch(),
                                producer.openTxnFirstOffset().getAsLong(),
                                coordinated.decisions().isCommitted(plan, producer)));
    }

    /// Puts END after the shard's journals, so that no old replica can add to them. Read the shard
    /// again afterwards: journals may have come since this was read.
    public void close(ObjectStore store, String runner, long nowMs)
            throws ObjectStoreException, RecoveryException {
        if (!old.closed()) {
            var _ = JournalCloser.close(store, clusterId, shard, old.closeIndex(), runner, nowMs);
        }
    }

    /// Writes the first checkpoint of the shard's next life, with the markers that end its open
    /// transactions. The journals must be closed.
    ///
    /// @param incarnation that no other attempt has
    public void begin(ObjectStore store, int incarnation)
            throws ObjectStoreException, RecoveryException {
        if (!old.closed()) {
            throw new RecoveryException("the shard's journals are not closed: shard=" + shard);
        }
        ShardId next = new ShardId(shard.generation(), shard.shard(), incarnation);
        List<RestoredOpening> openings =
                partitions.stream()
                        .map(plan ->
                                RestoredOpening.of(
                                        plan, 0, coordinated.decisions(), snapshot.isLinked(plan)))
                        .toList();
        EndMarkers.Written markers =
                EndMarkers.put(store, clusterId, next, openings, old.lastFrameTimeMs());
        ShardCheckpoint first =
                new ShardCheckpoint(
                        clusterId,
                        next,
                        0,
                        0,
                        old.lastFrameTimeMs(),
                        openings.stream().map(RestoredOpening::opened).toList(),
                        old.gone(),
                        Stream.concat(old.journals().refs().stream(), markers.ref().stream())
                                .toList(),
                        old.doomed(),
                        List.of());
        if (markers.theirs() || CheckpointStore.put(store, first) instanceof PutOnce.Theirs<?>) {
            throw new RecoveryException(
                    "another attempt has written this incarnation, run the command again: shard="
                            + next);
        }
    }
}
