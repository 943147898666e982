// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.transactions;

import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.metadata.ReadOnlyTopics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnResultCollection;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnResponse;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;
import org.apache.kafka.server.common.TransactionVersion;

/// The requests about transactions that brokers send each other, and clients too: partitions come
/// into a transaction, markers into partitions. Thread-safe; nothing blocks.
final class TransactionRequests {
    /// First version with several transactions, which is for brokers.
    private static final short BATCHED = 4;

    /// First version of all but InitProducerId whose clients know PRODUCER_FENCED.
    static final short KNOWS_FENCED = 2;

    private final ClusterMetadata metadata;
    private final TransactionCoordinator coordinator;
    private final PartitionMarkers markers;

    TransactionRequests(
            ClusterMetadata metadata,
            TransactionCoordinator coordinator,
            PartitionMarkers markers) {
        this.metadata = metadata;
        this.coordinator = coordinator;
        this.markers = markers;
    }

    CompletionStage<? extends AbstractResponse> answer(AbstractRequest request) {
        return switch (request) {
            case AddPartitionsToTxnRequest body -> addPartitions(body);
            case WriteTxnMarkersRequest body -> writeMarkers(body);
            default ->
                    CompletableFuture.completedFuture(
                            request.getErrorResponse(Errors.UNSUPPORTED_VERSION.exception()));
        };
    }

    CompletableFuture<WriteTxnMarkersResponse> writeMarkers(WriteTxnMarkersRequest request) {
        return markers.write(request);
    }

    CompletableFuture<AddPartitionsToTxnResponse> addPartitions(AddPartitionsToTxnRequest request) {
        AddPartitionsToTxnRequest all =
                request.version() < BATCHED ? request.normalizeRequest() : request;
        Map<String, List<TopicPartition>> partitions = all.partitionsByTransaction();
        List<CompletableFuture<AddPartitionsToTxnResult>> results = new ArrayList<>();
        for (AddPartitionsToTxnTransaction transaction : all.data().transactions()) {
            results.add(
                    add(
                            transaction,
                            partitions.getOrDefault(transaction.transactionalId(), List.of()),
                            request));
        }
        return CompletableFuture.allOf(results.toArray(new CompletableFuture<?>[0]))
                .thenApply(_ -> {
                    AddPartitionsToTxnResponseData data = new AddPartitionsToTxnResponseData();
                    if (request.version() < BATCHED) {
                        data.setResultsByTopicV3AndBelow(results.getFirst().join().topicResults());
                    } else {
                        AddPartitionsToTxnResultCollection answers =
                                new AddPartitionsToTxnResultCollection();
                        results.forEach(result -> answers.add(result.join()));
                        data.setResultsByTransaction(answers);
                    }
                    return new AddPartitionsToTxnResponse(data);
                });
    }

    private CompletableFuture<AddPartitionsToTxnResult> add(
            AddPartitionsToTxnTransaction transaction,
            List<TopicPartition> partitions,
            AddPartitionsToTxnRequest request) {
        String id = transaction.transactionalId();
        Map<TopicPartition, Errors> refused = refused(partitions, request.version() < BATCHED);
        if (!refused.isEmpty()) {
            return CompletableFuture.completedFuture(
                    AddPartitionsToTxnResponse.resultForTransaction(id, refused));
        }
        ProducerIdAndEpoch producer =
                new ProducerIdAndEpoch(transaction.producerId(), transaction.producerEpoch());
        if (transaction.verifyOnly()) {
            return coordinator
                    .verify(id, producer, new HashSet<>(partitions))
                    .thenApply(
                            errors -> AddPartitionsToTxnResponse.resultForTransaction(id, errors));
        }
        short version =
                TransactionVersion.transactionVersionForAddPartitionsToTxn(request).featureLevel();
        return coordinator
                .add(id, producer, new HashSet<>(partitions), version)
                .thenApply(error -> {
                    Errors told = toldTo(request.version(), KNOWS_FENCED, error);
                    Map<TopicPartition, Errors> errors = new HashMap<>();
                    partitions.forEach(partition -> errors.put(partition, told));
                    return AddPartitionsToTxnResponse.resultForTransaction(id, errors);
                });
    }

    /// One partition that a client may not write to, or that does not exist, keeps all others out.
    private Map<TopicPartition, Errors> refused(List<TopicPartition> partitions, boolean ofClient) {
        Map<TopicPartition, Errors> errors = new HashMap<>();
        boolean all = true;
        for (TopicPartition partition : partitions) {
            Errors error = Errors.OPERATION_NOT_ATTEMPTED;
            if (ofClient && Topic.isInternal(partition.topic())) {
                error = Errors.TOPIC_AUTHORIZATION_FAILED;
            } else if (metadata.placement(partition.topic(), partition.partition()).isEmpty()) {
                error = Errors.UNKNOWN_TOPIC_OR_PARTITION;
            } else if (ReadOnlyTopics.has(metadata.image(), partition.topic())) {
                error = ReadOnlyTopics.ERROR;
            }
            all &= error == Errors.OPERATION_NOT_ATTEMPTED;
            errors.put(partition, error);
        }
        return all ? Map.of() : errors;
    }

    /// Older clients know another error for a producer that was fenced.
    static Errors toldTo(short version, short firstThatKnows, Errors error) {
        return version < firstThatKnows && error == Errors.PRODUCER_FENCED
                ? Errors.INVALID_PRODUCER_EPOCH
                : error;
    }
}
