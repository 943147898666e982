// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.api;

import io.varve.broker.authorizer.StreamsTopics;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.StreamsGroupDescribeRequest;
import org.apache.kafka.common.requests.StreamsGroupDescribeResponse;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Groups of Kafka Streams (KIP-1071). Kafka's coordinator gives out the tasks; the internal topics
/// that an application lacks are created here. Thread-safe.
final class StreamsGroupsHandler {
    private static final Logger LOG = LoggerFactory.getLogger(StreamsGroupsHandler.class);
    private static final byte MISSING_TOPICS =
            StreamsGroupHeartbeatResponse.Status.MISSING_INTERNAL_TOPICS.code();

    private final GroupCoordinator groups;
    private final RemovedMembers removed;
    private final ClusterChanges changes;

    /// Topics that are being created: members ask for them with every heartbeat.
    private final Set<String> creating = ConcurrentHashMap.newKeySet();

    private final BiFunction<RequestContext, Set<String>, Set<String>> uncreatable;

    /// @param uncreatable of some topics, those that a user may not create
    StreamsGroupsHandler(
            GroupCoordinator groups,
            RemovedMembers removed,
            ClusterChanges changes,
            BiFunction<RequestContext, Set<String>, Set<String>> uncreatable) {
        this.groups = groups;
        this.removed = removed;
        this.changes = changes;
        this.uncreatable = uncreatable;
    }

    CompletableFuture<StreamsGroupHeartbeatResponse> heartbeat(
            RequestContext context, StreamsGroupHeartbeatRequest request) {
        Optional<String> unusable =
                StreamsTopics.of(request.data()).stream()
                        .filter(name -> Topic.isInternal(name) || !Topic.isValid(name))
                        .findFirst();
        if (unusable.isPresent()) {
            return CompletableFuture.completedFuture(
                    new StreamsGroupHeartbeatResponse(
                            new StreamsGroupHeartbeatResponseData()
                                    .setErrorCode(Errors.STREAMS_INVALID_TOPOLOGY.code())
                                    .setErrorMessage(
                                            "a topology cannot use this topic: topic="
                                                    + unusable.get())));
        }
        return groups.streamsGroupHeartbeat(context, request.data())
                .thenCompose(result -> {
                    StreamsGroupHeartbeatResponseData data = result.data();
                    StreamsGroupHeartbeatResponse answer =
                            new StreamsGroupHeartbeatResponse(
                                    data.setErrorCode(
                                            removed.answer(
                                                    context,
                                                    request.data().groupId(),
                                                    request.data().memberEpoch(),
                                                    data.errorCode())));
                    Set<String> forbidden =
                            uncreatable.apply(context, result.creatableTopics().keySet());
                    if (!forbidden.isEmpty()) {
                        tell(
                                result.data(),
                                "Unauthorized to CREATE on topics "
                                        + String.join(", ", forbidden)
                                        + ".");
                        return CompletableFuture.completedFuture(answer);
                    }
                    return create(result.creatableTopics())
                            .thenApply(refused -> {
                                if (!refused.isEmpty()) {
                                    tell(result.data(), "Creation failed: " + refused);
                                }
                                return answer;
                            });
                });
    }

    /// @return what the controller refused
    private CompletableFuture<List<String>> create(Map<String, CreatableTopic> topics) {
        List<CreatableTopic> wanted =
                topics.values().stream().filter(topic -> creating.add(topic.name())).toList();
        if (wanted.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        return changes.createTopics(wanted.stream().map(TopicsHandler::newTopic).toList(), false)
                .handle((results, failure) -> {
                    wanted.forEach(topic -> creating.remove(topic.name()));
                    if (failure != null) {
                        LOG.warn("internal topics were not created: topics={}", wanted, failure);
                        return List.of(); // the next heartbeat asks again
                    }
                    return results.stream()
                            .filter(result -> result.error().isFailure())
                            .filter(result -> !result.error().is(Errors.TOPIC_ALREADY_EXISTS))
                            .map(each -> each.name() + ": " + each.error().messageWithFallback())
                            .toList();
                });
    }

    /// Says why topics are still missing.
    private static void tell(StreamsGroupHeartbeatResponseData answer, String why) {
        if (answer.status() != null) {
            answer.status().stream()
                    .filter(status -> status.statusCode() == MISSING_TOPICS)
                    .forEach(status -> status.setStatusDetail(status.statusDetail() + "; " + why));
        }
    }

    CompletableFuture<StreamsGroupDescribeResponse> describe(
            RequestContext context, StreamsGroupDescribeRequest request) {
        return groups.streamsGroupDescribe(context, new ArrayList<>(request.data().groupIds()))
                .thenApply(found -> {
                    Operations.ofGroups(
                            request.data().includeAuthorizedOperations(),
                            found,
                            StreamsGroupDescribeResponseData.DescribedGroup::errorCode,
                            StreamsGroupDescribeResponseData.DescribedGroup
                                    ::setAuthorizedOperations);
                    return new StreamsGroupDescribeResponse(
                            new StreamsGroupDescribeResponseData().setGroups(found));
                });
    }
}
