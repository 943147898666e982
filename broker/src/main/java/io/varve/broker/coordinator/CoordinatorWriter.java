// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.coordinator;

import io.varve.broker.state.TransactionGuard;
import io.varve.broker.write.AppendOutcome;
import io.varve.broker.write.AppendTicket;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What the coordinator writes, and how it hears that this is committed.
///
/// A listener belongs to one election. It goes silent for good with it: at once when told, and by
/// itself when the partition shows another leader epoch, because then a higher end may be another
/// leader's records at the offsets of ours. Thread-safe.
final class CoordinatorWriter implements PartitionWriter {
    /// Longest wait for the shard's writer to give offsets; it then counts as not appended, and the
    /// coordinator loads anew.
    static final long ASSIGN_TIMEOUT_MS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorWriter.class);

    /// One election and who listens in it.
    private record Election(int leaderEpoch, Set<Listener> listeners) {}

    private final CoordinatorLog log;
    private final Supplier<LogConfig> config;
    private final EnlistedCommits enlisted;
    private final Map<Integer, Election> elections = new ConcurrentHashMap<>();
    private volatile Runnable onLoaded = () -> {};

    CoordinatorWriter(CoordinatorLog log, Supplier<LogConfig> config, EnlistedCommits enlisted) {
        this.log = log;
        this.config = config;
        this.enlisted = enlisted;
    }

    /// From now on this partition is written under this leader epoch. Listeners of an earlier
    /// election stay silent.
    void elected(int partition, int leaderEpoch) {
        elections.put(partition, new Election(leaderEpoch, ConcurrentHashMap.newKeySet()));
    }

    /// From now on nothing is written, and nobody hears anything.
    void resigned(int partition) {
        elections.remove(partition);
    }

    /// The leader epoch of the election, or empty.
    OptionalInt electedEpoch(int partition) {
        Election election = elections.get(partition);
        return election == null ? OptionalInt.empty() : OptionalInt.of(election.leaderEpoch());
    }

    /// Whether the coordinator has loaded the partition in this election: only then does it listen.
    boolean isLoaded(int partition) {
        Election election = elections.get(partition);
        return election != null && !election.listeners().isEmpty();
    }

    /// @param action does not block
    void whenLoaded(Runnable action) {
        onLoaded = action;
    }

    /// Something may have been committed.
    void applied(String topic, int partition) {
        Election election = elections.get(partition);
        if (election == null || election.listeners().isEmpty()) {
            return;
        }
        log.ends(partition)
                .ifPresent(ends -> {
                    if (ends.leaderEpoch() != election.leaderEpoch()) {
                        elections.remove(partition, election);
                    } else {
                        TopicPartition tp = new TopicPartition(topic, partition);
                        election.listeners()
                                .forEach(listener ->
                                        listener.onHighWatermarkUpdated(tp, ends.highWatermark()));
                    }
                });
    }

    @Override
    public void registerListener(TopicPartition tp, Listener listener) {
        Election election = elections.get(tp.partition());
        if (election != null) {
            election.listeners().add(listener);
            applied(tp.topic(), tp.partition()); // what was committed between the load and now
            onLoaded.run();
        }
    }

    @Override
    public void deregisterListener(TopicPartition tp, Listener listener) {
        elections.values().forEach(election -> election.listeners().remove(listener));
    }

    @Override
    public LogConfig config(TopicPartition tp) {
        return config.get();
    }

    @Override
    public long append(
            TopicPartition tp,
            VerificationGuard guard,
            MemoryRecords records,
            short transactionVersion) {
        Election election = elections.get(tp.partition());
        if (election == null) {
            throw new NotLeaderOrFollowerException(
                    "this broker does not lead the partition: partition=" + tp);
        }
        ByteBuffer batches =
                ByteBuffer.allocate(records.sizeInBytes()); // the runtime uses its buffer again
        batches.put(records.buffer().duplicate()).flip();
        try (TransactionGuard mayBegin = enlisted.take(guard)) {
            AppendTicket ticket =
                    log.append(
                            tp.partition(),
                            batches,
                            election.leaderEpoch(),
                            transactionVersion,
                            mayBegin);
            return switch (assigned(tp, ticket)) {
                case AppendTicket.Assigned.At at -> at.endOffset();
                case AppendTicket.Assigned.NotAppended refused ->
                        throw refusal(tp, refused.outcome());
            };
        }
    }

    private static AppendTicket.Assigned assigned(TopicPartition tp, AppendTicket ticket) {
        try {
            return ticket.assigned().get(ASSIGN_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            LOG.warn(
                    "timed out waiting for offsets from the shard writer: partition={}, ms={}",
                    tp,
                    ASSIGN_TIMEOUT_MS);
            throw new NotLeaderOrFollowerException(
                    "timed out waiting for offsets: partition=" + tp);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NotLeaderOrFollowerException("interrupted: partition=" + tp);
        } catch (ExecutionException e) {
            throw new IllegalStateException("append failed: partition=" + tp, e.getCause());
        }
    }

    private static RuntimeException refusal(TopicPartition tp, AppendOutcome outcome) {
        Errors error =
                outcome instanceof AppendOutcome.Refused refused
                        ? refused.error()
                        : Errors.UNKNOWN_SERVER_ERROR;
        String message = "append refused: partition=" + tp + ", outcome=" + outcome;
        return switch (error) {
            case NOT_LEADER_OR_FOLLOWER,
                    FENCED_LEADER_EPOCH,
                    UNKNOWN_LEADER_EPOCH,
                    UNKNOWN_TOPIC_OR_PARTITION ->
                    new NotLeaderOrFollowerException(message);
            default -> error.exception(message);
        };
    }

    @Override
    public CompletableFuture<VerificationGuard> maybeStartTransactionVerification(
            TopicPartition tp,
            String transactionalId,
            long producerId,
            short producerEpoch,
            int apiVersion) {
        return enlisted.enlist(tp, transactionalId, producerId, producerEpoch, apiVersion);
    }

    @Override
    public CompletableFuture<Void> deleteRecords(TopicPartition tp, long deleteBeforeOffset) {
        return log.deleteBelow(tp.partition(), deleteBeforeOffset)
                .thenAccept(deleted -> {
                    if (!deleted) {
                        throw new NotLeaderOrFollowerException(
                                "records were not deleted: partition=" + tp);
                    }
                });
    }
}
