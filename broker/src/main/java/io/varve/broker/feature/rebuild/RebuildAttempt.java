// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.rebuild;

import io.varve.broker.cluster.ShardLease;
import io.varve.broker.feature.rebuild.RebuildView.PartitionEnd;
import io.varve.broker.feature.rebuild.RebuildView.Rebuild;
import io.varve.broker.feature.rebuild.RebuildView.RefusedException;
import io.varve.broker.feature.rebuild.RebuildView.State;
import io.varve.broker.feature.rebuild.SurvivingReplicas.Survivor;
import io.varve.broker.http.AdminView.UnavailableException;
import io.varve.broker.metadata.RebuildChanges;
import io.varve.manifest.ShardId;
import io.varve.manifest.metadata.AbandonedProducer;
import io.varve.manifest.metadata.RebuiltPartition;
import io.varve.manifest.metadata.ShardRebuild;
import io.varve.manifest.metadata.ShardRow;
import io.varve.manifest.metadata.ShardRow.Replica;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.restore.LostShard;
import io.varve.recovery.restore.LostShard.OpenTransaction;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.image.MetadataImage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One attempt of the controller to bring a data shard back from the bucket (decision 0043).
///
/// ```
/// no majority --survivors saved--> closed --END--> first checkpoint --loss announced, leases over--> opened
/// ```
///
/// Until the shard is closed nothing has changed. After that only a later attempt helps, which
/// begins at the top. Owner: one thread; blocks.
final class RebuildAttempt {
    private static final Logger LOG = LoggerFactory.getLogger(RebuildAttempt.class);

    private final ShardRebuilds.Parts parts;
    private final SurvivingReplicas survivors;
    private final RebuildChanges changes;
    private final ShardRow row;
    private final ShardId shard;
    private final Optional<ShardRebuild> earlier;

    RebuildAttempt(ShardRebuilds.Parts parts, SurvivingReplicas survivors, ShardRow row) {
        this.parts = parts;
        this.survivors = survivors;
        this.row = row;
        changes = new RebuildChanges(parts.controller());
        shard = idOf(row);
        earlier = ShardRebuild.of(image().configs(), row.number());
    }

    private ShardId idOf(ShardRow any) {
        return new ShardId(parts.generation(), any.number(), any.incarnation());
    }

    private MetadataImage image() {
        return parts.view().metadata().image();
    }

    private boolean isClosed() {
        return earlier.filter(rebuild -> !rebuild.opened()).isPresent();
    }

    Rebuild plan() throws RefusedException, UnavailableException, InterruptedException {
        List<Survivor> left = survivors.look(shard);
        if (isOpened(left)) {
            return opened();
        }
        LostShard lost = read(left);
        return new RebuildReport(shard, lost, left, lost.openElsewhere(lost))
                .in(isClosed() ? State.closed : State.planned, image(), replicas());
    }

    Rebuild run() throws RefusedException, UnavailableException, InterruptedException {
        if (isOpened(survivors.look(shard))) {
            return opened();
        }
        var _ = replicas();
        List<Survivor> left = survivors.save(shard);
        LostShard first = saved(left);
        ShardRebuild attempt =
                new ShardRebuild(row.number(), RebuildChanges.nextIncarnation(image(), row), false);
        await(changes.close(row, attempt.incarnation()));
        LOG.warn(
                "shard is closed for its rebuild: shard={}, incarnation={}",
                shard,
                attempt.incarnation());

        List<Survivor> last = survivors.save(shard);
        if (progress(last) != progress(left)) {
            first = saved(last); // its majority was back for a moment
            var _ = survivors.save(shard);
        }
        LostShard lost = begin(first, last, attempt.incarnation());
        long begunNs = System.nanoTime();

        List<OpenTransaction> elsewhere = lost.openElsewhere(first);
        long nowMs = parts.clock().millis();
        List<RebuiltPartition> partitions =
                lost.partitions().stream()
                        .map(plan ->
                                new RebuiltPartition(
                                        plan.id(),
                                        plan.topicName(),
                                        plan.endOffset(),
                                        plan.firstEpoch(),
                                        nowMs))
                        .toList();
        RebuildReport report = new RebuildReport(shard, lost, last, elsewhere);
        LOG.warn(
                "what the rebuild of a shard keeps and loses: {}",
                report.in(State.closed, image(), replicas()));
        await(changes.announce(attempt, partitions, abandoned(elsewhere, nowMs), nowMs));
        TimeUnit.NANOSECONDS.sleep(ShardLease.DURATION.toNanos() - (System.nanoTime() - begunNs));
        await(changes.open(attempt, partitions, parts.clock().millis()));
        LOG.info("shard is rebuilt: shard={}, incarnation={}", shard, attempt.incarnation());
        return report.in(
                State.opened,
                image(),
                parts.view().metadata().shards().row(row.number()).orElse(row).nodes());
    }

    /// Whether an earlier attempt has placed new replicas, and only has to be finished.
    ///
    /// @throws RefusedException the shard needs no rebuild
    private boolean isOpened(List<Survivor> left) throws RefusedException {
        List<Integer> majority = SurvivingReplicas.majority(left);
        if (isClosed()) {
            return false;
        }
        if (earlier.isPresent()) {
            // New replicas that have not opened the shard yet are not lost.
            return !majority.isEmpty()
                    || (!row.led()
                            && row.nodes().stream()
                                    .allMatch(node -> parts.view().aliveAt(node).isPresent()));
        }
        Optional<Survivor> leader = left.stream().filter(Survivor::leads).findFirst();
        if (leader.isPresent()) {
            throw new RefusedException(
                    "the shard has a leader, so it needs no rebuild: shard="
                            + row.number()
                            + ", leader="
                            + leader.get().nodeId());
        }
        if (!majority.isEmpty()) {
            throw new RefusedException(
                    "the shard has a majority that can elect a leader: shard="
                            + row.number()
                            + ", brokers="
                            + majority
                            + "; if none is elected, look at their logs and their connections");
        }
        return false;
    }

    private Rebuild opened() {
        List<PartitionEnd> partitions =
                RebuiltPartition.all(image().configs()).stream()
                        .filter(each ->
                                parts.view()
                                        .metadata()
                                        .placement(each.id())
                                        .filter(place -> place.shard() == row.number())
                                        .isPresent())
                        .map(each ->
                                new PartitionEnd(
                                        each.topicName(),
                                        each.id().partition(),
                                        each.endOffset(),
                                        0))
                        .sorted(
                                Comparator.comparing(PartitionEnd::topic)
                                        .thenComparingInt(PartitionEnd::partition))
                        .toList();
        return new Rebuild(
                row.number(),
                State.opened,
                row.nodes(),
                List.of(),
                null,
                partitions,
                List.of(),
                List.of(),
                List.of(
                        "an earlier run has rebuilt the shard; what it lost is in the log of the broker that was the controller"));
    }

    private List<Integer> replicas() throws RefusedException {
        List<Integer> replicas =
                RebuildChanges.replicas(image(), row).stream().map(Replica::nodeId).toList();
        if (replicas.isEmpty()) {
            throw new RefusedException(
                    "all live brokers are drained; add one, or use `varve cluster undrain`");
        }
        return replicas;
    }

    private static long progress(List<Survivor> left) {
        return left.stream().mapToLong(Survivor::appliedEndIndex).max().orElse(0);
    }

    /// The shard in the bucket, which must hold what the survivors know.
    private LostShard saved(List<Survivor> left) throws RefusedException, UnavailableException {
        LostShard lost = read(left);
        for (PartitionPlan plan : lost.partitions()) {
            for (Survivor survivor : left) {
                if (!lost.isClosed() && survivor.endOf(plan.id()) > plan.endOffset()) {
                    throw new RefusedException(
                            "a replica could not put its records into the bucket: broker="
                                    + survivor.nodeId()
                                    + ", topic="
                                    + plan.topicName()
                                    + ", partition="
                                    + plan.id().partition()
                                    + ", end="
                                    + survivor.endOf(plan.id())
                                    + ", in the bucket="
                                    + plan.endOffset()
                                    + "; its log says why. Mend that, or stop the broker to give those records up");
                }
            }
        }
        return lost;
    }

    private LostShard read(List<Survivor> left) throws RefusedException, UnavailableException {
        long term = left.stream().mapToLong(Survivor::term).reduce(row.term(), Math::max);
        int baseEpoch =
                image().topics().topicsById().values().stream()
                        .flatMap(topic -> topic.partitions().values().stream())
                        .mapToInt(partition -> partition.leaderEpoch)
                        .reduce(0, Math::max);
        Set<ShardId> running =
                parts.view().metadata().shards().rows().values().stream()
                        .map(this::idOf)
                        .collect(Collectors.toSet());
        return inBucket(() -> LostShard.read(parts.store(), shard, running, baseEpoch + term));
    }

    /// Closes the journals and writes the first checkpoint.
    private LostShard begin(LostShard open, List<Survivor> left, int incarnation)
            throws RefusedException, UnavailableException {
        var _ =
                inBucket(() -> {
                    open.close(
                            parts.store(), "varve cluster rebuild-shard", parts.clock().millis());
                    return open;
                });
        LostShard closed = read(left);
        return inBucket(() -> {
            closed.begin(parts.store(), incarnation);
            return closed;
        });
    }

    private interface BucketWork {
        LostShard done() throws ObjectStoreException, RecoveryException;
    }

    private static LostShard inBucket(BucketWork work)
            throws RefusedException, UnavailableException {
        try {
            return work.done();
        } catch (RecoveryException e) {
            throw new RefusedException(String.valueOf(e.getMessage()));
        } catch (ObjectStoreException e) {
            throw new UnavailableException("the bucket failed: " + e.getMessage());
        }
    }

    private static List<AbandonedProducer> abandoned(List<OpenTransaction> open, long nowMs) {
        return open.stream()
                .collect(Collectors.groupingBy(OpenTransaction::producerId))
                .entrySet()
                .stream()
                .map(producer ->
                        new AbandonedProducer(
                                producer.getKey(),
                                producer.getValue().stream()
                                        .filter(OpenTransaction::commits)
                                        .mapToInt(OpenTransaction::producerEpoch)
                                        .findFirst(),
                                nowMs))
                .toList();
    }

    /// @param change has a time limit of its own
    static void await(CompletableFuture<ApiError> change) throws UnavailableException {
        ApiError error = change.join();
        if (error.isFailure()) {
            throw new UnavailableException(
                    "the rebuild was broken off: " + error.messageWithFallback());
        }
    }
}
