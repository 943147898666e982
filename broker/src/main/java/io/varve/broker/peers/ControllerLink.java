// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.peers;

import io.varve.broker.metadata.BrokerIdentity;
import io.varve.broker.metadata.Controller;
import io.varve.broker.metadata.NewTopic;
import io.varve.broker.metadata.ProducerIdBlock;
import io.varve.broker.metadata.Registration;
import io.varve.broker.metadata.RestoreChanges;
import io.varve.broker.metadata.ShardReport;
import io.varve.broker.metadata.TopicResult;
import io.varve.broker.metadata.TopicToRestore;
import io.varve.broker.metadata.TopicsToRestore;
import io.varve.broker.raft.PeerHandler;
import io.varve.objectstore.Causes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/// The controller, wherever it is: on this broker, or asked over the network. Answers of the typed
/// methods never fail, they carry errors. Thread-safe; nothing blocks.
public final class ControllerLink {
    private static final Duration ASK_LIMIT = Duration.ofSeconds(5);

    /// Changes wait for partitions to open, see [Controller#createTopics].
    private static final Duration CHANGE_LIMIT = Duration.ofSeconds(35);

    private final Controller local;
    private final Map<String, PeerHandler> handlers;
    private final PeerRouter router;

    /// @param local this broker's own, active or not
    public ControllerLink(Controller local, PeerRouter router) {
        this.local = local;
        this.handlers = ControllerCalls.handlers(local);
        this.router = router;
        router.serve(handlers);
    }

    /// Asks the controller, here or elsewhere.
    private CompletableFuture<byte[]> ask(String method, byte[] request, Duration limit) {
        PeerHandler handler = handlers.get(method);
        return local.active() && handler != null
                ? handler.answer(request).toCompletableFuture()
                : router.askOtherController(method, request, limit);
    }

    private static ApiError errorOf(Throwable failure) {

        return new ApiError(
                Errors.NOT_CONTROLLER, String.valueOf(Causes.unwrapped(failure).getMessage()));
    }

    public CompletableFuture<Registration> register(String clusterId, BrokerIdentity broker) {
        return ask(
                        ControllerCalls.REGISTER,
                        ControllerCalls.registration(clusterId, broker),
                        ASK_LIMIT)
                .thenApply(ControllerCalls::registered)
                .exceptionally(error -> Registration.failed(errorOf(error)));
    }

    public CompletableFuture<Registration> heartbeat(
            int nodeId, long brokerEpoch, long appliedEnd, boolean stopping) {
        return ask(
                        ControllerCalls.HEARTBEAT,
                        ControllerCalls.heartbeat(nodeId, brokerEpoch, appliedEnd, stopping),
                        ASK_LIMIT)
                .thenApply(answer -> ControllerCalls.beaten(brokerEpoch, answer))
                .exceptionally(error -> Registration.failed(errorOf(error)));
    }

    public CompletableFuture<ApiError> report(ShardReport report) {
        return ask(ControllerCalls.REPORT, ControllerCalls.report(report), ASK_LIMIT)
                .thenApply(ControllerCalls::reported)
                .exceptionally(ControllerLink::errorOf);
    }

    /// @see Controller#drain
    public CompletableFuture<ApiError> drain(int broker, boolean drained) {
        return ask(ControllerCalls.DRAIN, ControllerCalls.drain(broker, drained), ASK_LIMIT)
                .thenApply(ControllerCalls::drained)
                .exceptionally(ControllerLink::errorOf);
    }

    public CompletableFuture<ProducerIdBlock> producerIdBlock() {
        return ask(ControllerCalls.PRODUCER_IDS, ControllerCalls.producerIds(), ASK_LIMIT)
                .thenApply(ControllerCalls::granted)
                .exceptionally(error -> ProducerIdBlock.failed(errorOf(error)));
    }

    /// @see Controller#createTopics
    public CompletableFuture<List<TopicResult>> createTopics(
            List<NewTopic> topics, boolean validateOnly) {
        return ask(
                        ControllerCalls.CREATE_TOPICS,
                        ControllerCalls.newTopics(topics, validateOnly),
                        CHANGE_LIMIT)
                .thenApply(ControllerCalls::createdTopics)
                .exceptionally(error ->
                        topics.stream()
                                .map(topic -> TopicResult.failed(topic.name(), errorOf(error)))
                                .toList());
    }

    /// @see RestoreChanges#restoreTopic
    public CompletableFuture<TopicResult> restoreTopic(TopicToRestore topic, boolean validateOnly) {
        return ask(
                        validateOnly
                                ? ControllerCalls.CHECK_RESTORE
                                : ControllerCalls.RESTORE_TOPIC,
                        topic.toJson(),
                        CHANGE_LIMIT)
                .thenApply(answer -> ControllerCalls.createdTopics(answer).getFirst())
                .exceptionally(error -> TopicResult.failed(topic.name(), errorOf(error)));
    }

    /// @return the first error
    /// @see RestoreChanges#restoreTopics
    public CompletableFuture<ApiError> restoreTopics(TopicsToRestore topics, boolean validateOnly) {
        return ask(
                        validateOnly
                                ? ControllerCalls.CHECK_RESTORES
                                : ControllerCalls.RESTORE_TOPICS,
                        topics.toJson(),
                        CHANGE_LIMIT)
                .thenApply(answer ->
                        ControllerCalls.createdTopics(answer).stream()
                                .map(TopicResult::error)
                                .filter(ApiError::isFailure)
                                .findFirst()
                                .orElse(ApiError.NONE))
                .exceptionally(ControllerLink::errorOf);
    }

    /// @see RestoreChanges#finishRestore
    public CompletableFuture<ApiError> finishRestore(String run) {
        return ask(
                        ControllerCalls.FINISH_RESTORE,
                        run.getBytes(StandardCharsets.UTF_8),
                        CHANGE_LIMIT)
                .thenApply(ControllerCalls::drained)
                .exceptionally(ControllerLink::errorOf);
    }

    /// Makes `__consumer_offsets` exist, with as many replicas as asked for and brokers allow.
    ///
    /// @param configs as the group coordinator wants them
    public CompletableFuture<ApiError> ensureOffsetsTopic(Map<String, String> configs) {
        return ensure(local.internalTopics().offsets(configs));
    }

    /// Makes `__transaction_state` exist, with as many replicas as asked for and brokers allow.
    public CompletableFuture<ApiError> ensureTransactionsTopic() {
        return ensure(local.internalTopics().transactions());
    }

    /// Makes `__share_group_state` exist, with as many replicas as asked for and brokers allow.
    public CompletableFuture<ApiError> ensureSharesTopic() {
        return ensure(local.internalTopics().shares());
    }

    private CompletableFuture<ApiError> ensure(NewTopic topic) {
        if (router.view().metadata().topic(topic.name()).isPresent()) {
            return CompletableFuture.completedFuture(ApiError.NONE);
        }
        return createTopics(List.of(topic), false)
                .thenApply(results ->
                        results.getFirst().error().is(Errors.TOPIC_ALREADY_EXISTS)
                                ? ApiError.NONE
                                : results.getFirst().error());
    }
}
