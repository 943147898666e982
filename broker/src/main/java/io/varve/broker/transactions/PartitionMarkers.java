// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.transactions;

import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.metadata.PartitionPlacement;
import io.varve.broker.metadata.ReadOnlyTopics;
import io.varve.broker.metadata.TopicPolicies;
import io.varve.broker.shard.Shard;
import io.varve.broker.state.Leadership;
import io.varve.broker.state.TransactionGuard;
import io.varve.broker.write.Acks;
import io.varve.broker.write.AppendOutcome;
import io.varve.broker.write.AppendRequest;
import io.varve.broker.write.AppendTicket;
import io.varve.broker.write.Origin;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;

/// Writes markers into the partitions that this broker leads. Those of `__consumer_offsets` go
/// through the group coordinator, which must hear of them. Thread-safe; nothing blocks.
final class PartitionMarkers {
    private final ClusterMetadata metadata;
    private final Map<Integer, Shard> shards;
    private final TopicPolicies policies;
    private final OffsetMarkers offsets;
    private final InstantSource clock;

    PartitionMarkers(
            ClusterMetadata metadata,
            Map<Integer, Shard> shards,
            TopicPolicies policies,
            OffsetMarkers offsets,
            InstantSource clock) {
        this.metadata = metadata;
        this.shards = shards;
        this.policies = policies;
        this.offsets = offsets;
        this.clock = clock;
    }

    CompletableFuture<WriteTxnMarkersResponse> write(WriteTxnMarkersRequest request) {
        List<CompletableFuture<Void>> writing = new ArrayList<>();
        Map<Long, Map<TopicPartition, Errors>> errors = new HashMap<>();
        for (TxnMarkerEntry marker : request.markers()) {
            Map<TopicPartition, CompletableFuture<Errors>> written = write(marker);
            written.forEach((partition, error) ->
                    writing.add(
                            error.thenAccept(what -> {
                                synchronized (errors) {
                                    errors.computeIfAbsent(
                                                    marker.producerId(), _ -> new HashMap<>())
                                            .put(partition, what);
                                }
                            })));
        }
        return CompletableFuture.allOf(writing.toArray(new CompletableFuture<?>[0]))
                .thenApply(_ -> new WriteTxnMarkersResponse(errors));
    }

    private Map<TopicPartition, CompletableFuture<Errors>> write(TxnMarkerEntry marker) {
        Map<TopicPartition, CompletableFuture<Errors>> written = new HashMap<>();
        Map<Shard, Map<TopicPartition, AppendRequest>> appends = new LinkedHashMap<>();
        for (TopicPartition partition : marker.partitions()) {
            if (partition.topic().equals(Topic.GROUP_METADATA_TOPIC_NAME)) {
                written.put(partition, writeToOffsets(marker, partition));
                continue;
            }
            Optional<PartitionPlacement> placement =
                    metadata.placement(partition.topic(), partition.partition());
            Shard shard = placement.isEmpty() ? null : shards.get(placement.get().shard());
            if (placement.isEmpty()) {
                written.put(
                        partition,
                        CompletableFuture.completedFuture(Errors.UNKNOWN_TOPIC_OR_PARTITION));
            } else if (shard == null || !(shard.leadership() instanceof Leadership.Ready)) {
                written.put(
                        partition,
                        CompletableFuture.completedFuture(Errors.NOT_LEADER_OR_FOLLOWER));
            } else if (isReadOnly(shard, placement.get(), marker.producerId())) {
                written.put(partition, CompletableFuture.completedFuture(ReadOnlyTopics.ERROR));
            } else {
                appends.computeIfAbsent(shard, _ -> new LinkedHashMap<>())
                        .put(partition, append(marker, placement.get()));
            }
        }
        appends.forEach((shard, requests) -> {
            List<AppendTicket> tickets = shard.append(List.copyOf(requests.values()));
            int i = 0;
            for (TopicPartition partition : requests.keySet()) {
                written.put(partition, tickets.get(i++).done().thenApply(PartitionMarkers::error));
            }
        });
        return written;
    }

    /// A transaction of this cluster in the partition shows that this broker has not heard of a
    /// promotion yet. It needs its marker.
    private boolean isReadOnly(Shard shard, PartitionPlacement placement, long producerId) {
        return ReadOnlyTopics.has(metadata.image(), placement.topicName())
                && shard.partition(placement.id()).stream()
                        .flatMap(partition -> partition.producers().stream())
                        .noneMatch(producer ->
                                producer.producerId() == producerId && !producer.isOfSource());
    }

    private AppendRequest append(TxnMarkerEntry marker, PartitionPlacement placement) {
        ControlRecordType type =
                marker.transactionResult() == TransactionResult.COMMIT
                        ? ControlRecordType.COMMIT
                        : ControlRecordType.ABORT;
        MemoryRecords records =
                MemoryRecords.withEndTransactionMarker(
                        clock.millis(),
                        marker.producerId(),
                        marker.producerEpoch(),
                        new EndTransactionMarker(type, marker.coordinatorEpoch()));
        return new AppendRequest(
                placement.id(),
                records.buffer(),
                Acks.ALL,
                Origin.COORDINATOR,
                policies.rules(placement.topicName()),
                AppendRequest.ANY_EPOCH,
                marker.transactionVersion(),
                TransactionGuard.NONE);
    }

    private static Errors error(AppendOutcome outcome) {
        return outcome instanceof AppendOutcome.Refused refused ? refused.error() : Errors.NONE;
    }

    private CompletableFuture<Errors> writeToOffsets(
            TxnMarkerEntry marker, TopicPartition partition) {
        return offsets.complete(
                        partition,
                        marker.producerId(),
                        marker.producerEpoch(),
                        marker.coordinatorEpoch(),
                        marker.transactionResult(),
                        marker.transactionVersion())
                .handle((_, failure) -> {
                    if (failure == null) {
                        return Errors.NONE;
                    }
                    return switch (Errors.forException(failure)) {
                        // who writes markers looks for leaders, not for coordinators
                        case COORDINATOR_NOT_AVAILABLE,
                                COORDINATOR_LOAD_IN_PROGRESS,
                                NOT_COORDINATOR ->
                                Errors.NOT_LEADER_OR_FOLLOWER;
                        case Errors other -> other;
                    };
                });
    }

    /// The group coordinator's way to end a transaction in a partition of `__consumer_offsets`.
    @FunctionalInterface
    public interface OffsetMarkers {
        CompletableFuture<Void> complete(
                TopicPartition partition,
                long producerId,
                short producerEpoch,
                int coordinatorEpoch,
                TransactionResult result,
                short transactionVersion);
    }
}
