// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.transactions;

import io.varve.broker.peers.Brokers;
import io.varve.broker.peers.Brokers.Leader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ends transactions that are decided: has a marker written to each of their partitions, as often
/// as it takes, and then has that stored. Whoever is the coordinator next begins anew: a second
/// marker does no harm.
///
/// One ending at a time for each transactional id, and only while the coordinator knows the
/// transaction as decided: a late marker could end the next transaction of a producer that keeps
/// its epoch. Thread-safe; nothing blocks.
final class Endings {
    private static final Logger LOG = LoggerFactory.getLogger(Endings.class);
    private static final Duration ASK_LIMIT = Duration.ofSeconds(30);
    private static final long FIRST_PAUSE_MS = 20;
    private static final long PAUSE_MAX_MS = 1_000;

    /// A decided transaction.
    ///
    /// @param partition of `__transaction_state`
    /// @param coordinatorEpoch of whoever coordinates that partition
    /// @param archived false if the decision must be in the bucket, and did not get there in time
    record Ending(
            int partition,
            int coordinatorEpoch,
            String transactionalId,
            Transaction decided,
            CompletableFuture<Boolean> archived) {}

    /// Owner: one attempt at a time.
    private static final class Running {
        final Ending ending;
        final Set<TopicPartition> left;
        long pauseMs = FIRST_PAUSE_MS;

        /// What came meanwhile: the same once more, or the id's next transaction.
        volatile @Nullable Ending following;

        Running(Ending ending) {
            this.ending = ending;
            this.left = new HashSet<>(ending.decided().partitions());
        }
    }

    private final Map<String, Running> running = new ConcurrentHashMap<>();
    private final Brokers brokers;
    private final ScheduledExecutorService timer;
    private final Coordinator coordinator;

    /// What the coordinator knows and stores. Futures do not fail.
    interface Coordinator {
        /// Whether the transaction is decided and not completed; empty when that is not known now.
        CompletableFuture<Optional<Boolean>> isEnding(Ending ending);

        /// Stores that all markers are written.
        ///
        /// @return false: to be tried again
        CompletableFuture<Boolean> complete(Ending ending);
    }

    Endings(Brokers brokers, ScheduledExecutorService timer, Coordinator coordinator) {
        this.brokers = brokers;
        this.timer = timer;
        this.coordinator = coordinator;
    }

    /// Begins, at once or after the one that is under way.
    void end(Ending ending) {
        Running fresh = new Running(ending);
        Running now =
                running.compute(
                        ending.transactionalId(),
                        (_, before) -> {
                            if (before == null) {
                                return fresh;
                            }
                            before.following = ending;
                            return before;
                        });
        if (now == fresh) {
            begin(fresh);
        }
    }

    private void begin(Running each) {
        CompletableFuture<?> _ =
                coordinator
                        .isEnding(each.ending)
                        .thenAccept(ending -> {
                            if (ending.isEmpty()) {
                                later(each, this::begin);
                            } else if (ending.get()) {
                                attempt(each);
                            } else {
                                over(each);
                            }
                        });
    }

    /// Goes on with what came meanwhile.
    private void over(Running each) {
        List<Running> next = new ArrayList<>(1);
        running.computeIfPresent(
                each.ending.transactionalId(),
                (_, now) -> {
                    Ending following = each.following;
                    if (now != each) {
                        return now;
                    } else if (following == null) {
                        return null;
                    }
                    next.add(new Running(following));
                    return next.getFirst();
                });
        next.forEach(this::begin);
    }

    /// Another broker coordinates the partition: what is left is its business.
    void resigned(int partition) {
        running.values().removeIf(each -> each.ending.partition() == partition);
    }

    private boolean isOver(Running each) {
        return running.get(each.ending.transactionalId()) != each;
    }

    private void attempt(Running each) {
        if (isOver(each)) {
            return;
        }
        Map<Integer, List<TopicPartition>> byNode = new HashMap<>();
        for (TopicPartition partition : List.copyOf(each.left)) {
            switch (brokers.leaderOf(partition)) {
                case Leader.Node(int id) ->
                        byNode.computeIfAbsent(id, _ -> new ArrayList<>()).add(partition);
                case Leader.NoPartition _ -> each.left.remove(partition); // deleted since then
                case Leader.Unknown _ -> {}
            }
        }
        List<CompletableFuture<Map<TopicPartition, Errors>>> asked = new ArrayList<>();
        byNode.forEach((node, partitions) -> asked.add(ask(node, each.ending, partitions)));
        CompletableFuture<?> _ =
                CompletableFuture.allOf(asked.toArray(new CompletableFuture<?>[0]))
                        .thenRun(() -> {
                            asked.forEach(answer ->
                                    answer.join()
                                            .forEach((partition, error) ->
                                                    answered(each, partition, error)));
                            next(each);
                        });
    }

    private CompletableFuture<Map<TopicPartition, Errors>> ask(
            int node, Ending ending, List<TopicPartition> partitions) {
        return brokers.ask(node, request(ending, partitions), ASK_LIMIT)
                .handle((answer, failure) -> {
                    if (failure != null) {
                        LOG.debug(
                                "markers are not written yet: transactionalId={}, node={}",
                                ending.transactionalId(),
                                node,
                                failure);
                        return Map.of();
                    }
                    return ((WriteTxnMarkersResponse) answer)
                            .errorsByProducerId()
                            .getOrDefault(ending.decided().producerId(), Map.of());
                });
    }

    private static WriteTxnMarkersRequest request(Ending ending, List<TopicPartition> partitions) {
        Map<String, List<Integer>> topics = new HashMap<>();
        partitions.forEach(partition ->
                topics.computeIfAbsent(partition.topic(), _ -> new ArrayList<>())
                        .add(partition.partition()));
        Transaction decided = ending.decided();
        WritableTxnMarker marker =
                new WritableTxnMarker()
                        .setProducerId(decided.producerId())
                        .setProducerEpoch(decided.producerEpoch())
                        .setCoordinatorEpoch(ending.coordinatorEpoch())
                        .setTransactionResult(decided.result() == TransactionResult.COMMIT)
                        .setTransactionVersion((byte) decided.clientVersion());
        topics.forEach((topic, indexes) ->
                marker.topics()
                        .add(
                                new WritableTxnMarkerTopic()
                                        .setName(topic)
                                        .setPartitionIndexes(indexes)));
        return new WriteTxnMarkersRequest.Builder(
                        new WriteTxnMarkersRequestData().setMarkers(List.of(marker)))
                .build();
    }

    private void answered(Running each, TopicPartition partition, Errors error) {
        switch (error) {
            case NONE, UNSUPPORTED_FOR_MESSAGE_FORMAT -> each.left.remove(partition);
            // The topic was deleted, and a read-only one has its name now.
            case POLICY_VIOLATION -> each.left.remove(partition);
            case INVALID_PRODUCER_EPOCH -> {
                // The partition has seen a later epoch: this transaction is over there.
                LOG.info(
                        "transaction has ended already: transactionalId={}, partition={}",
                        each.ending.transactionalId(),
                        partition);
                each.left.remove(partition);
            }
            case TRANSACTION_COORDINATOR_FENCED -> {
                LOG.info(
                        "another broker coordinates: transactionalId={}, partition={}",
                        each.ending.transactionalId(),
                        partition);
                over(each);
            }
            default ->
                    LOG.debug(
                            "marker is not written yet: transactionalId={}, partition={}, error={}",
                            each.ending.transactionalId(),
                            partition,
                            error);
        }
    }

    private void next(Running each) {
        if (isOver(each)) {
            return;
        }
        if (!each.left.isEmpty()) {
            later(each, this::attempt);
            return;
        }
        CompletableFuture<?> _ =
                coordinator
                        .complete(each.ending)
                        .thenAccept(stored -> {
                            if (stored) {
                                over(each);
                            } else {
                                later(each, this::attempt);
                            }
                        });
    }

    private void later(Running each, Consumer<Running> step) {
        if (isOver(each)) {
            return;
        }
        try {
            Future<?> _ =
                    timer.schedule(() -> step.accept(each), each.pauseMs, TimeUnit.MILLISECONDS);
            each.pauseMs = Math.min(PAUSE_MAX_MS, each.pauseMs * 2);
        } catch (RejectedExecutionException e) {
            running.remove(each.ending.transactionalId(), each); // this broker stops
        }
    }
}
