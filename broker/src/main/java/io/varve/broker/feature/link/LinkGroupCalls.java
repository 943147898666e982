// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import io.varve.broker.api.ForwardedUser;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.peers.Brokers;
import io.varve.broker.peers.ControllerLink;
import io.varve.broker.peers.PeerBrokers;
import io.varve.broker.peers.PeerRequests;
import io.varve.broker.peers.PeerRouter;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetCommitResponse;
import org.apache.kafka.common.requests.OffsetDeleteRequest;
import org.apache.kafka.common.requests.OffsetDeleteResponse;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.utils.BufferSupplier;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.group.GroupCoordinator;

/// Reads and commits the offsets of groups at their coordinators, for a link. No user's rights or
/// quotas count. Thread-safe; only [#createTopic] blocks.
public final class LinkGroupCalls {
    private static final String METHOD = "link-groups";
    private static final Duration LIMIT = Duration.ofSeconds(10);

    /// The last ones that name topics.
    private static final short FETCH_VERSION = 9;

    private static final short COMMIT_VERSION = 9;
    private static final short LIST_VERSION = 5;

    private final GroupCoordinator coordinator;
    private final ClusterMetadata metadata;
    private final ControllerLink controller;
    private final PeerBrokers brokers;

    public LinkGroupCalls(
            GroupCoordinator coordinator, PeerRouter router, ControllerLink controller) {
        this.coordinator = coordinator;
        this.metadata = router.view().metadata();
        this.controller = controller;
        brokers =
                new PeerBrokers(
                        METHOD, router.view(), router.leaders(), router.client(), this::answer);
        router.serve(Map.of(METHOD, PeerRequests.handler(this::answer)));
    }

    private CompletableFuture<? extends AbstractResponse> answer(AbstractRequest request) {
        RequestContext context = ForwardedUser.read(ByteBuffer.allocate(0), request);
        return switch (request) {
            case OffsetCommitRequest commit ->
                    coordinator
                            .commitOffsets(
                                    context, withIds(commit.data()), BufferSupplier.NO_CACHING)
                            .thenApply(OffsetCommitResponse::new);
            case OffsetFetchRequest fetch ->
                    coordinator
                            .fetchOffsets(context, fetch.groups().getFirst(), false)
                            .thenApply(group ->
                                    new OffsetFetchResponse.Builder(group).build(FETCH_VERSION));
            case OffsetDeleteRequest delete ->
                    coordinator
                            .deleteOffsets(context, delete.data(), BufferSupplier.NO_CACHING)
                            .thenApply(OffsetDeleteResponse::new);
            case ListGroupsRequest list ->
                    coordinator.listGroups(context, list.data()).thenApply(ListGroupsResponse::new);
            default ->
                    CompletableFuture.failedFuture(
                            new IllegalArgumentException(
                                    "not a request about groups: " + request.apiKey()));
        };
    }

    /// The coordinator stores the id, and forgets the offsets when that topic is deleted.
    private OffsetCommitRequestData withIds(OffsetCommitRequestData commit) {
        commit.topics()
                .forEach(topic ->
                        metadata.topic(topic.name())
                                .ifPresent(known -> topic.setTopicId(known.id())));
        return commit;
    }

    /// Makes the topic of the offsets, which the first consumer would make otherwise.
    void createTopic() {
        Properties configs = coordinator.groupMetadataTopicConfigs();
        var _ =
                controller
                        .ensureOffsetsTopic(
                                configs.stringPropertyNames().stream()
                                        .collect(
                                                Collectors.toMap(
                                                        name -> name, configs::getProperty)))
                        .join();
    }

    private int partitions() {
        return metadata.topic(Topic.GROUP_METADATA_TOPIC_NAME)
                .map(topic -> topic.partitions().size())
                .orElse(1);
    }

    private Brokers.Leader leaderOf(int partition) {
        return brokers.leaderOf(new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, partition));
    }

    private CompletableFuture<AbstractResponse> ask(
            Brokers.Leader leader, AbstractRequest request) {
        return leader instanceof Brokers.Leader.Node node
                ? brokers.ask(node.id(), request, LIMIT)
                        .orTimeout(LIMIT.toMillis(), TimeUnit.MILLISECONDS)
                : CompletableFuture.failedFuture(Errors.COORDINATOR_NOT_AVAILABLE.exception());
    }

    private CompletableFuture<AbstractResponse> ask(String group, AbstractRequest request) {
        return ask(leaderOf(Utils.abs(group.hashCode()) % partitions()), request);
    }

    /// The groups in which a member has ever been, with whether one is now.
    CompletableFuture<Map<String, Boolean>> joined() {
        var request = new ListGroupsRequest(new ListGroupsRequestData(), LIST_VERSION);
        Map<String, Boolean> joined = new ConcurrentHashMap<>();
        return CompletableFuture.allOf(
                        IntStream.range(0, partitions())
                                .mapToObj(this::leaderOf)
                                .distinct()
                                .map(leader ->
                                        ask(leader, request)
                                                .thenAccept(response -> {
                                                    ListGroupsResponseData listed =
                                                            ((ListGroupsResponse) response).data();
                                                    Errors.forCode(listed.errorCode()).maybeThrow();
                                                    listed.groups().stream()
                                                            .filter(group ->
                                                                    !group.protocolType().isEmpty())
                                                            .forEach(group ->
                                                                    joined.put(
                                                                            group.groupId(),
                                                                            FollowedGroups
                                                                                    .hasMembers(
                                                                                            GroupState
                                                                                                    .parse(
                                                                                                            group
                                                                                                                    .groupState()))));
                                                }))
                                .toArray(CompletableFuture[]::new))
                .thenApply(_ -> joined);
    }

    CompletableFuture<Map<TopicPartition, OffsetAndMetadata>> offsets(String group) {
        var data =
                new OffsetFetchRequestData()
                        .setGroups(
                                List.of(
                                        new OffsetFetchRequestData.OffsetFetchRequestGroup()
                                                .setGroupId(group)
                                                .setTopics(null)));
        return ask(
                        group,
                        OffsetFetchRequest.Builder.forTopicNames(data, false).build(FETCH_VERSION))
                .thenApply(response -> {
                    var found = ((OffsetFetchResponse) response).data().groups().getFirst();
                    Errors.forCode(found.errorCode()).maybeThrow();
                    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
                    found.topics()
                            .forEach(topic ->
                                    topic.partitions().stream()
                                            .filter(each -> each.committedOffset() >= 0)
                                            .forEach(each ->
                                                    offsets.put(
                                                            new TopicPartition(
                                                                    topic.name(),
                                                                    each.partitionIndex()),
                                                            new OffsetAndMetadata(
                                                                    each.committedOffset(),
                                                                    Optional.of(
                                                                                    each
                                                                                            .committedLeaderEpoch())
                                                                            .filter(epoch ->
                                                                                    epoch >= 0),
                                                                    each.metadata()))));
                    return offsets;
                });
    }

    /// The coordinator refuses it while the group has members.
    ///
    /// @return the first error
    CompletableFuture<Errors> commit(String group, Map<TopicPartition, OffsetAndMetadata> offsets) {
        Map<String, OffsetCommitRequestTopic> topics = new HashMap<>();
        offsets.forEach((partition, offset) ->
                topics.computeIfAbsent(
                                partition.topic(),
                                name -> new OffsetCommitRequestTopic().setName(name))
                        .partitions()
                        .add(
                                new OffsetCommitRequestPartition()
                                        .setPartitionIndex(partition.partition())
                                        .setCommittedOffset(offset.offset())
                                        .setCommittedLeaderEpoch(offset.leaderEpoch().orElse(-1))
                                        .setCommittedMetadata(offset.metadata())));
        var data =
                new OffsetCommitRequestData()
                        .setGroupId(group)
                        .setTopics(List.copyOf(topics.values()));
        return ask(group, new OffsetCommitRequest(data, COMMIT_VERSION))
                .thenApply(response ->
                        response.errorCounts().keySet().stream()
                                .filter(error -> error != Errors.NONE)
                                .findFirst()
                                .orElse(Errors.NONE));
    }

    /// A group that does not exist here has nothing to delete.
    CompletableFuture<Void> delete(String group, Set<TopicPartition> partitions) {
        var data = new OffsetDeleteRequestData().setGroupId(group);
        partitions.stream()
                .collect(Collectors.groupingBy(TopicPartition::topic))
                .forEach((topic, own) ->
                        data.topics()
                                .add(
                                        new OffsetDeleteRequestData.OffsetDeleteRequestTopic()
                                                .setName(topic)
                                                .setPartitions(
                                                        own.stream()
                                                                .map(each ->
                                                                        new OffsetDeleteRequestData
                                                                                        .OffsetDeleteRequestPartition()
                                                                                .setPartitionIndex(
                                                                                        each
                                                                                                .partition()))
                                                                .toList())));
        return ask(group, new OffsetDeleteRequest.Builder(data).build())
                .thenAccept(response ->
                        response.errorCounts().keySet().stream()
                                .filter(error -> error != Errors.GROUP_ID_NOT_FOUND)
                                .forEach(Errors::maybeThrow));
    }
}
