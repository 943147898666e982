// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.api;

import io.varve.broker.network.Request;
import io.varve.broker.shard.Shard;
import io.varve.broker.state.PartitionView;
import io.varve.broker.transactions.TransactionGate;
import io.varve.broker.transactions.TransactionGate.Pass;
import io.varve.broker.write.AppendOutcome;
import io.varve.broker.write.AppendRequest;
import io.varve.broker.write.AppendTicket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;
import org.jspecify.annotations.Nullable;

/// What one produce request has for each shard, and how long its client is not read after it. The
/// batches of a request go to a shard's writer together: they share a frame. Those of a transaction
/// pass the gate before. Owner: the request's event loop.
final class ProduceIntake {
    /// First version whose clients know TRANSACTION_ABORTABLE.
    private static final short KNOWS_ABORTABLE = 11;

    private static final short TRANSACTIONS_V2 = 2;

    /// @param appended takes the answer when the batch is in the log
    /// @param written runs when the writer is done with the batch
    private record Admitted(
            Shard shard,
            AppendRequest append,
            CompletableFuture<PartitionProduceResponse> answer,
            Consumer<PartitionProduceResponse> appended,
            Runnable written) {
        Admitted after(Pass pass, boolean newProtocol) {
            AppendRequest guarded =
                    new AppendRequest(
                            append.id(),
                            append.batches(),
                            append.acks(),
                            append.origin(),
                            append.rules(),
                            append.expectedLeaderEpoch(),
                            newProtocol ? TRANSACTIONS_V2 : 0,
                            pass.guard());
            return new Admitted(shard, guarded, answer, appended, pass::close);
        }
    }

    private final TransactionGate gate;
    private final ProduceRequest body;
    private final HeldAnswers.OfRequest held;
    private final TopicTraffic traffic;
    private final List<Admitted> admitted = new ArrayList<>();
    private final Map<TopicPartition, Admitted> transactional = new LinkedHashMap<>();
    private final Map<TopicPartition, PartitionView> views = new HashMap<>();
    private @Nullable ProducerIdAndEpoch producer;
    private int pauseMs;

    ProduceIntake(
            TransactionGate gate,
            ProduceRequest body,
            HeldAnswers.OfRequest held,
            TopicTraffic traffic) {
        this.held = held;
        this.traffic = traffic;
        this.gate = gate;
        this.body = body;
    }

    void pauseAtLeast(Duration pause) {
        pauseMs = Math.max(pauseMs, Math.toIntExact(pause.toMillis()));
    }

    int pauseMs() {
        return pauseMs;
    }

    /// @param batch the one that the append holds
    CompletableFuture<PartitionProduceResponse> admit(
            PartitionPlace.Here here, AppendRequest append, RecordBatch batch) {
        CompletableFuture<PartitionProduceResponse> answer = new CompletableFuture<>();
        Consumer<PartitionProduceResponse> appended = answer::complete;
        if (held.isWanted(here.view(), append.acks())) {
            if (!held.admit()) {
                return CompletableFuture.completedFuture(
                        ProduceHandler.error(
                                append.id().partition(),
                                Errors.REQUEST_TIMED_OUT,
                                "not appended: too many requests wait for the bucket (archive.before.ack); see `varve cluster health`"));
            }
            boolean inTransaction = batch.isTransactional();
            appended = response -> held.hold(here.view(), inTransaction, response, answer);
        }
        Admitted each = new Admitted(here.shard(), append, answer, appended, () -> {});
        if (!batch.isTransactional()) {
            admitted.add(each);
            return answer;
        }
        ProducerIdAndEpoch sender =
                new ProducerIdAndEpoch(batch.producerId(), batch.producerEpoch());
        producer = producer == null ? sender : producer;
        TopicPartition partition =
                new TopicPartition(here.view().topicName(), here.view().id().partition());
        if (producer.equals(sender) && transactional.putIfAbsent(partition, each) == null) {
            views.put(partition, here.view());
        } else {
            answer.complete(
                    ProduceHandler.error(
                            partition.partition(),
                            Errors.INVALID_PRODUCER_ID_MAPPING,
                            "a request must have one producer and one batch per partition"));
        }
        return answer;
    }

    void submit(Request request) {
        // The writer reads the receive buffer until it has assigned offsets; the answer may come
        // before that.
        admitted.forEach(_ -> request.retain());
        append(request, admitted);
        if (producer != null) {
            transactional.values().forEach(_ -> request.retain());
            gate.enter(
                    new TransactionGate.Sender(
                            body.transactionalId(),
                            producer,
                            ProduceRequest.isTransactionV2Requested(body.version())),
                    views,
                    passes -> append(request, passed(request, passes)));
        }
    }

    private List<Admitted> passed(Request request, Map<TopicPartition, Pass> passes) {
        boolean newProtocol = ProduceRequest.isTransactionV2Requested(body.version());
        List<Admitted> passed = new ArrayList<>();
        passes.forEach((partition, pass) -> {
            Admitted each = transactional.get(partition);
            if (each == null || pass.error() != Errors.NONE) {
                pass.close();
            }
            if (each != null && pass.error() != Errors.NONE) {
                request.release();
                each.answer().complete(refusal(partition, pass.error()));
            } else if (each != null) {
                passed.add(each.after(pass, newProtocol));
            }
        });
        return passed;
    }

    /// What a producer is told when the transaction's coordinator does not vouch for a partition.
    private PartitionProduceResponse refusal(TopicPartition partition, Errors error) {
        boolean newProtocol = ProduceRequest.isTransactionV2Requested(body.version());
        Errors told =
                switch (error) {
                    case PRODUCER_FENCED -> Errors.INVALID_PRODUCER_EPOCH;
                    case TRANSACTION_ABORTABLE ->
                            body.version() >= KNOWS_ABORTABLE ? error : Errors.INVALID_TXN_STATE;
                    case CONCURRENT_TRANSACTIONS ->
                            newProtocol ? error : Errors.NOT_ENOUGH_REPLICAS;
                    // Every client sends again after this one, without looking for the leader.
                    case NETWORK_EXCEPTION,
                            COORDINATOR_NOT_AVAILABLE,
                            COORDINATOR_LOAD_IN_PROGRESS,
                            NOT_COORDINATOR ->
                            Errors.NOT_ENOUGH_REPLICAS;
                    default -> error;
                };
        return ProduceHandler.error(
                partition.partition(),
                told,
                "partition is not known to be in the transaction: error=" + error);
    }

    private void append(Request request, List<Admitted> appends) {
        Map<Shard, List<Admitted>> byShard = new LinkedHashMap<>();
        appends.forEach(
                each -> byShard.computeIfAbsent(each.shard(), _ -> new ArrayList<>()).add(each));
        byShard.forEach((shard, together) -> {
            List<AppendRequest> requests = new ArrayList<>(together.size());
            for (Admitted each : together) {
                requests.add(each.append());
            }
            List<AppendTicket> tickets = shard.append(requests);
            for (int i = 0; i < tickets.size(); i++) {
                AppendTicket ticket = tickets.get(i);
                Admitted each = together.get(i);
                int index = each.append().id().partition();
                int bytes = each.append().batches().remaining();
                CompletableFuture<?> _ =
                        ticket.assigned().whenComplete((_, _) -> request.release());
                CompletableFuture<?> _ =
                        ticket.done()
                                .thenAccept(outcome -> {
                                    each.written().run();
                                    if (outcome instanceof AppendOutcome.Appended appended) {
                                        traffic.written(
                                                each.append().id().topicId(),
                                                appended.endOffset() - appended.baseOffset(),
                                                bytes);
                                    }
                                    PartitionProduceResponse response =
                                            ProduceHandler.response(index, outcome);
                                    if (outcome instanceof AppendOutcome.Refused) {
                                        each.answer().complete(response);
                                    } else {
                                        each.appended()
                                                .accept(response); // a duplicate may still lack the
                                        // bucket
                                    }
                                });
            }
        });
    }
}
