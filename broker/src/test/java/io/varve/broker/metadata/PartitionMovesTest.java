// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.broker.metadata.ShardSplits.Outcome;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.metadata.PartitionMove;
import io.varve.manifest.metadata.ShardRow;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Partitions that go to other brokers, as the controller drives them: whatever a split answers, a
/// partition is in one shard, and the controller after this one goes on.
class PartitionMovesTest extends ControllerWorld {
    private static final int GENERATION = 3;

    private record Asked(int from, ShardId to, List<PartitionId> partitions) {}

    private final List<Asked> asked = new ArrayList<>();
    private final Deque<CompletableFuture<Outcome>> answers = new ArrayDeque<>();

    @SuppressWarnings("NullAway.Init")
    private Controller controller;

    @SuppressWarnings("NullAway.Init")
    private PartitionMoves moves;

    @BeforeEach
    void threeBrokersWithATopicOnTheFirst() {
        controller = started(1);
        for (int node = 1; node <= 3; node++) {
            join(controller.registerBroker(broker(node, node)));
            unfence(controller, node);
        }
        for (int shard = 3; shard <= 20; shard++) {
            shards.open.put(shard, new TreeMap<>());
        }
        create(controller, new NewTopic("t", 12, (short) 1, Map.of(), Map.of()));
        moves = moves(controller);
    }

    private PartitionMoves moves(Controller by) {
        return new PartitionMoves(
                by,
                metadata,
                (from, to, partitions) -> {
                    asked.add(new Asked(from, to, partitions));
                    CompletableFuture<Outcome> next = answers.poll();
                    return next == null
                            ? CompletableFuture.completedFuture(left(partitions))
                            : next;
                },
                GENERATION,
                nanos::get);
    }

    private static Outcome left(List<PartitionId> partitions) {
        Map<PartitionId, Integer> epochs = new HashMap<>();
        partitions.forEach(id -> epochs.put(id, 7));
        return new Outcome.Moved(epochs);
    }

    @Test
    void partitionsOfAShardThatGoToTheSameBrokersGetOneNewShard() {
        List<Integer> same = partitionsIn(shardOf(0));
        create(controller, new NewTopic("other", 12, (short) 1, Map.of(), Map.of()));
        assertThat(same).hasSizeGreaterThan(1);

        assertThat(errors(reassign(same, List.of(3, 2)))).containsOnly(Errors.NONE);
        assertThat(PartitionMove.of(metadata.image().configs())).hasSameSizeAs(same);
        moves.drive();
        awaitNoMoves();

        assertThat(asked).hasSize(1);
        ShardRow row = metadata.shards().row(shardOf(0)).orElseThrow();
        assertThat(row.nodes()).containsExactly(3, 2);
        assertThat(row.incarnation())
                .as("manifests of the new shard count more than the old one's")
                .isEqualTo(1);
        assertThat(same).allMatch(partition -> shardOf(partition) == row.number());
        assertThat(metadata.topic("t").orElseThrow().partitions().get(0).leaderEpoch).isEqualTo(7);
    }

    @Test
    void aShardWhosePartitionsAllGoToTheSameBrokersMovesAsItIs() {
        int shard = shardOf(0);
        join(
                controller.report(
                        new ShardReport(
                                shard,
                                metadata.shards().row(shard).orElseThrow().nodes().getFirst(),
                                1,
                                metadata.shards().row(shard).orElseThrow().nodes())));

        reassign(partitionsIn(shard), List.of(3, 2));
        moves.drive();
        assertThat(PartitionMove.of(metadata.image().configs()))
                .as("the new replicas are not there yet")
                .isNotEmpty();
        join(controller.report(new ShardReport(shard, 3, 2, List.of(3, 2))));
        moves.drive();
        awaitNoMoves();

        assertThat(asked).isEmpty();
        assertThat(ShardPlans.wantedReplicas(metadata.image()))
                .as("the shard neither grows nor shrinks again")
                .containsEntry(shard, 2);
        assertThat(shardOf(0)).isEqualTo(shard);
        assertThat(metadata.shards().row(shard).orElseThrow().nodes()).containsExactly(3, 2);
    }

    /// Assignors of groups look there for the racks of a partition.
    @Test
    void recordsOfPartitionsNameTheBrokersThatTheirShardMovedTo() {
        int shard = shardOf(0);
        int from = metadata.shards().row(shard).orElseThrow().nodes().getFirst();
        int to = from % 3 + 1;
        join(controller.report(new ShardReport(shard, from, 1, List.of(from))));

        reassign(partitionsIn(shard), List.of(to));

        assertThat(shardOf(0)).isEqualTo(shard);
        assertThat(metadata.topic("t").orElseThrow().partitions().get(0).replicas)
                .containsExactly(to);
    }

    @Test
    void shardsThatStayEmptyGoButForThoseThatNewPartitionsWant() {
        for (int partition = 0; partition < 4; partition++) {
            reassign(List.of(partition), List.of(3));
            moves.drive();
            awaitNoMoves();
        }
        int first = shardOf(0);
        int last = shardOf(3);
        for (int shard : List.of(first, shardOf(1), shardOf(2), last)) {
            join(controller.report(new ShardReport(shard, 3, 1, List.of(3))));
        }
        delete(controller, new TopicToDelete.ByName("t"));
        tend();
        assertThat(metadata.isGone(last)).isFalse();

        nanos.addAndGet(Duration.ofDays(8).toNanos());
        tend();

        assertThat(metadata.isGone(last)).isTrue();
        assertThat(metadata.isGone(last + 1)).as("there never was one").isFalse();
        assertThat(metadata.shards().rows().values())
                .filteredOn(row -> row.nodes().equals(List.of(3)))
                .as("shards.per.broker")
                .hasSize(2);
        create(controller, manual(Map.of(0, List.of(3, 1))));
        assertThat(metadata.shards().row(last)).as("numbers do not come back").isEmpty();
    }

    private void tend() {
        controller.tend();
        join(controller.registerBroker(broker(1, 1))); // comes behind what tend asked for
    }

    @Test
    void whatWasRefusedIsTriedAgainUnderAnotherName() {
        int before = shardOf(0);
        answers.add(
                CompletableFuture.completedFuture(new Outcome.Refused("a transaction is open")));
        reassign(List.of(0), List.of(3));

        moves.drive();
        Awaitility.await()
                .until(() ->
                        PartitionMove.of(metadata.image().configs()).values().stream()
                                .noneMatch(PartitionMove::begun));
        assertThat(shardOf(0)).isEqualTo(before);
        later();
        moves.drive();
        awaitNoMoves();

        assertThat(asked).extracting(each -> each.to().incarnation()).containsExactly(1, 2);
        assertThat(metadata.shards().row(shardOf(0)).orElseThrow().nodes()).containsExactly(3);
    }

    @Test
    void aMoveWhoseOutcomeIsUnknownIsNeitherCancelledNorForgottenByTheNextController() {
        answers.add(CompletableFuture.failedFuture(new IllegalStateException("leader is gone")));
        reassign(List.of(0), List.of(3));
        moves.drive();
        Awaitility.await().until(() -> asked.size() == 1);

        assertThat(errors(reassign(List.of(0), null)))
                .containsOnly(Errors.REASSIGNMENT_IN_PROGRESS);
        assertThat(delete(controller, new TopicToDelete.ByName("t")))
                .as("its only state may be that of the new shard")
                .isEqualTo(Errors.REASSIGNMENT_IN_PROGRESS);
        Awaitility.await()
                .until(() -> {
                    later();
                    moves(controller).drive();
                    return PartitionMove.of(metadata.image().configs()).isEmpty();
                });

        assertThat(asked).extracting(Asked::to).containsOnly(asked.getFirst().to());
    }

    /// Until the next look, clients would be sent to the old shard, under a leader epoch that the
    /// new one does not reach: they would believe in it for good.
    @Test
    void aPartitionThatMovesWhileShardsTellWhatTheyHaveStaysInItsNewShard() {
        int before = shardOf(0);
        reassign(List.of(0), List.of(3));
        PartitionMove move =
                PartitionMove.of(metadata.image().configs()).values().iterator().next();
        Map<PartitionId, String> arrived = shards.open.remove(move.to());
        CompletableFuture<Void> last = new CompletableFuture<>();
        shards.slow.put(before == 1 ? 2 : 1, last);

        CompletableFuture<Boolean> looking = controller.reconcile();
        String record = shards.open.get(before).remove(move.id());
        moves.drive();
        awaitNoMoves();
        arrived.put(move.id(), record);
        shards.open.put(move.to(), arrived);
        last.complete(null);
        join(looking);

        assertThat(shardOf(0)).isEqualTo(move.to()).isNotEqualTo(before);
    }

    @Test
    void aMoveThatHasNotBegunIsCancelledAndItsShardsNumberNeverComesBack() {
        reassign(List.of(0), List.of(3));
        int number = PartitionMove.of(metadata.image().configs()).values().iterator().next().to();

        assertThat(errors(reassign(List.of(0), null))).containsOnly(Errors.NONE);
        assertThat(errors(reassign(List.of(0), null)))
                .containsOnly(Errors.NO_REASSIGNMENT_IN_PROGRESS);
        moves.drive();
        reassign(List.of(0), List.of(2));

        assertThat(asked).isEmpty();
        assertThat(PartitionMove.of(metadata.image().configs()).values())
                .allMatch(move -> move.to() > number);
    }

    @Test
    void whatCannotBeIsRefusedInKafkasWords() {
        assertThat(errors(reassign(List.of(77), List.of(1))))
                .containsOnly(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(errors(reassign(List.of(0), List.of(1, 1))))
                .containsOnly(Errors.INVALID_REPLICA_ASSIGNMENT);
        assertThat(errors(reassign(List.of(0), List.of(9))))
                .containsOnly(Errors.INVALID_REPLICA_ASSIGNMENT);
        assertThat(errors(reassign(List.of(0), List.of())))
                .containsOnly(Errors.INVALID_REPLICA_ASSIGNMENT);
        int here = metadata.shards().row(shardOf(0)).orElseThrow().nodes().getFirst();
        assertThat(errors(reassign(List.of(0), List.of(here)))).containsOnly(Errors.NONE);
        assertThat(PartitionMove.of(metadata.image().configs())).isEmpty();
    }

    private void later() {
        nanos.addAndGet(java.time.Duration.ofSeconds(4).toNanos());
    }

    private void awaitNoMoves() {
        Awaitility.await().until(() -> PartitionMove.of(metadata.image().configs()).isEmpty());
    }

    private int shardOf(int partition) {
        return metadata.placement("t", partition).orElseThrow().shard();
    }

    private List<Integer> partitionsIn(int shard) {
        return java.util.stream.IntStream.range(0, 12)
                .filter(partition -> shardOf(partition) == shard)
                .boxed()
                .toList();
    }

    private AlterPartitionReassignmentsResponseData reassign(
            List<Integer> partitions, @Nullable List<Integer> replicas) {
        ReassignableTopic topic = new ReassignableTopic().setName("t");
        partitions.forEach(partition ->
                topic.partitions()
                        .add(
                                new ReassignablePartition()
                                        .setPartitionIndex(partition)
                                        .setReplicas(replicas)));
        return join(
                PartitionMoves.alter(
                        controller,
                        new AlterPartitionReassignmentsRequestData().setTopics(List.of(topic))));
    }

    private static List<Errors> errors(AlterPartitionReassignmentsResponseData answer) {
        return answer.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(partition -> Errors.forCode(partition.errorCode()))
                .toList();
    }
}
