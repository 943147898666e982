// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.api;

import io.varve.broker.coordinator.GroupResets;
import io.varve.objectstore.Causes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopicCollection;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetCommitResponse;
import org.apache.kafka.common.requests.OffsetDeleteRequest;
import org.apache.kafka.common.requests.OffsetDeleteResponse;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitResponse;
import org.apache.kafka.common.utils.BufferSupplier;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.image.TopicImage;

/// Committed offsets of groups. Topics' ids become names (and names ids) at this door, and what
/// does not exist is answered here: the coordinator knows topics by both and trusts them.
/// Thread-safe.
final class GroupOffsetsHandler {
    /// First version of TxnOffsetCommit whose clients wait for a coordinator that is loading.
    private static final short KNOWS_LOADING = 2;

    private final GroupCoordinator groups;
    private final GroupResets resets;
    private final RemovedMembers removed;
    private final Partitions partitions;

    GroupOffsetsHandler(
            GroupCoordinator groups,
            GroupResets resets,
            RemovedMembers removed,
            Partitions partitions) {
        this.resets = resets;
        this.removed = removed;
        this.groups = groups;
        this.partitions = partitions;
    }

    CompletableFuture<OffsetCommitResponse> commit(
            RequestContext context, OffsetCommitRequest request) {
        boolean byId = OffsetCommitResponse.useTopicIds(request.version());
        OffsetCommitResponse.Builder answer = OffsetCommitResponse.newBuilder(byId);
        List<OffsetCommitRequestTopic> known = new ArrayList<>();
        for (OffsetCommitRequestTopic topic : request.data().topics()) {
            Optional<TopicImage> image =
                    partitions.topic(topic.name(), byId ? topic.topicId() : Uuid.ZERO_UUID);
            if (image.isEmpty()) {
                Errors error = byId ? Errors.UNKNOWN_TOPIC_ID : Errors.UNKNOWN_TOPIC_OR_PARTITION;
                if (byId
                        && !request.data().memberId().isEmpty()
                        && (resets.isRecent(request.data().groupId())
                                || partitions.wasRestored(topic.topicId()))) {
                    // The topic was replaced. A member would repeat this commit until it times out.
                    error = Errors.UNKNOWN_MEMBER_ID;
                }
                answer.addPartitions(
                        topic.topicId(),
                        topic.name(),
                        topic.partitions(),
                        OffsetCommitRequestPartition::partitionIndex,
                        error);
                continue;
            }
            List<OffsetCommitRequestPartition> there =
                    existing(
                            image,
                            topic.partitions(),
                            OffsetCommitRequestPartition::partitionIndex,
                            missing ->
                                    answer.addPartition(
                                            image.get().id(),
                                            image.get().name(),
                                            missing,
                                            Errors.UNKNOWN_TOPIC_OR_PARTITION));
            if (!there.isEmpty()) {
                known.add(
                        topic.duplicate()
                                .setName(image.get().name())
                                .setTopicId(image.get().id())
                                .setPartitions(there));
            }
        }
        if (known.isEmpty()) {
            return CompletableFuture.completedFuture(answer.build());
        }
        OffsetCommitRequestData data = request.data().duplicate().setTopics(known);
        return store(context, data).thenApply(committed -> answer.merge(committed).build());
    }

    private CompletableFuture<OffsetCommitResponseData> store(
            RequestContext context, OffsetCommitRequestData commit) {
        if (GroupResets.isAskedBy(commit)) {
            return resets.reset(commit)
                    .handle((_, failure) ->
                            OffsetCommitRequest.getErrorResponse(
                                    commit,
                                    failure == null
                                            ? Errors.NONE
                                            : Errors.forException(Causes.unwrapped(failure))));
        }
        if (!removed.mayCommit(context, commit.groupId())) {
            return CompletableFuture.completedFuture(
                    OffsetCommitRequest.getErrorResponse(commit, Errors.UNKNOWN_MEMBER_ID));
        }
        return groups.commitOffsets(context, commit, BufferSupplier.NO_CACHING)
                .thenApply(committed -> {
                    for (var topic : committed.topics()) {
                        for (var partition : topic.partitions()) {
                            partition.setErrorCode(
                                    removed.answer(
                                            context,
                                            commit.groupId(),
                                            commit.generationIdOrMemberEpoch(),
                                            partition.errorCode()));
                        }
                    }
                    return committed;
                });
    }

    /// Offsets that count when the transaction is committed.
    CompletableFuture<TxnOffsetCommitResponse> commit(
            RequestContext context, TxnOffsetCommitRequest request) {
        TxnOffsetCommitResponse.Builder answer = new TxnOffsetCommitResponse.Builder();
        List<TxnOffsetCommitRequestTopic> known = new ArrayList<>();
        for (TxnOffsetCommitRequestTopic topic : request.data().topics()) {
            Optional<TopicImage> image = partitions.topic(topic.name(), Uuid.ZERO_UUID);
            List<TxnOffsetCommitRequestPartition> there =
                    existing(
                            image,
                            topic.partitions(),
                            TxnOffsetCommitRequestPartition::partitionIndex,
                            missing ->
                                    answer.addPartition(
                                            topic.name(),
                                            missing,
                                            Errors.UNKNOWN_TOPIC_OR_PARTITION));
            if (!there.isEmpty()) {
                known.add(
                        new TxnOffsetCommitRequestTopic()
                                .setName(topic.name())
                                .setPartitions(there));
            }
        }
        if (known.isEmpty()) {
            return CompletableFuture.completedFuture(answer.build());
        }
        TxnOffsetCommitRequestData data = request.data().duplicate().setTopics(known);
        return groups.commitTransactionalOffsets(context, data, BufferSupplier.NO_CACHING)
                .thenApply(committed -> {
                    if (request.version() < KNOWS_LOADING) {
                        committed
                                .topics()
                                .forEach(topic -> topic.partitions().forEach(this::toldAsMissing));
                    }
                    return answer.merge(committed).build();
                });
    }

    /// The asked partitions that are there.
    ///
    /// @param missing takes the numbers of the others
    private static <P> List<P> existing(
            Optional<TopicImage> topic,
            List<P> asked,
            ToIntFunction<P> index,
            IntConsumer missing) {
        List<P> there = new ArrayList<>();
        for (P partition : asked) {
            int number = index.applyAsInt(partition);
            if (topic.isPresent() && topic.get().partitions().containsKey(number)) {
                there.add(partition);
            } else {
                missing.accept(number);
            }
        }
        return there;
    }

    /// Producers before Kafka 2.0 fail for good when the coordinator is loading.
    private void toldAsMissing(TxnOffsetCommitResponsePartition partition) {
        if (partition.errorCode() == Errors.COORDINATOR_LOAD_IN_PROGRESS.code()) {
            partition.setErrorCode(Errors.COORDINATOR_NOT_AVAILABLE.code());
        }
    }

    CompletableFuture<OffsetFetchResponse> fetch(
            RequestContext context, OffsetFetchRequest request) {
        boolean byId = OffsetFetchRequest.useTopicIds(request.version());
        List<CompletableFuture<OffsetFetchResponseGroup>> answers =
                request.groups().stream()
                        .map(group -> fetch(context, group, request.requireStable(), byId))
                        .toList();
        return Answers.all(answers)
                .thenApply(
                        found -> new OffsetFetchResponse.Builder(found).build(request.version()));
    }

    private CompletableFuture<OffsetFetchResponseGroup> fetch(
            RequestContext context,
            OffsetFetchRequestGroup group,
            boolean requireStable,
            boolean byId) {
        if (OffsetFetchRequest.requestAllOffsets(group)) {
            return groups.fetchOffsets(context, group, requireStable)
                    .thenApply(found -> byId ? withIds(found) : found)
                    .exceptionally(failure -> failed(context, group, failure));
        }
        List<OffsetFetchRequestTopics> known = new ArrayList<>();
        List<OffsetFetchResponseTopics> unknown = new ArrayList<>();
        for (OffsetFetchRequestTopics topic : group.topics()) {
            if (!byId) {
                known.add(topic);
                continue;
            }
            Optional<TopicImage> image = partitions.topic(null, topic.topicId());
            if (image.isPresent()) {
                known.add(topic.duplicate().setName(image.get().name()));
            } else {
                unknown.add(unknown(topic));
            }
        }
        return groups.fetchOffsets(context, group.duplicate().setTopics(known), requireStable)
                .thenApply(found -> {
                    OffsetFetchResponseGroup answer = byId ? withIds(found) : found;
                    if (answer.errorCode() == Errors.NONE.code()) {
                        removed.hasReadOffsets(context, group.groupId());
                    }
                    if (answer.errorCode() == Errors.NONE.code() && !unknown.isEmpty()) {
                        List<OffsetFetchResponseTopics> topics = new ArrayList<>(answer.topics());
                        topics.addAll(unknown);
                        answer.setTopics(topics);
                    }
                    return answer;
                })
                .exceptionally(failure -> failed(context, group, failure))
                .thenApply(answer ->
                        answer.setErrorCode(
                                removed.answerFetch(
                                        group.groupId(), group.memberEpoch(), answer.errorCode())));
    }

    /// Below version 2 a group has no error of its own: each partition says it.
    private static OffsetFetchResponseGroup failed(
            RequestContext context, OffsetFetchRequestGroup group, Throwable failure) {
        return OffsetFetchResponse.groupError(
                group, Errors.forException(Causes.unwrapped(failure)), context.apiVersion());
    }

    private static OffsetFetchResponseTopics unknown(OffsetFetchRequestTopics topic) {
        return new OffsetFetchResponseTopics()
                .setTopicId(topic.topicId())
                .setPartitions(
                        topic.partitionIndexes().stream()
                                .map(index ->
                                        new OffsetFetchResponsePartitions()
                                                .setPartitionIndex(index)
                                                .setErrorCode(Errors.UNKNOWN_TOPIC_ID.code())
                                                .setCommittedOffset(
                                                        OffsetFetchResponse.INVALID_OFFSET)
                                                .setMetadata(OffsetFetchResponse.NO_METADATA))
                                .toList());
    }

    /// With the topics' ids; a topic that no longer exists is left out, for its id is not known any
    /// more.
    private OffsetFetchResponseGroup withIds(OffsetFetchResponseGroup found) {
        List<OffsetFetchResponseTopics> topics = new ArrayList<>();
        for (OffsetFetchResponseTopics topic : found.topics()) {
            partitions
                    .topic(topic.name(), Uuid.ZERO_UUID)
                    .ifPresent(image -> topics.add(topic.setTopicId(image.id())));
        }
        return found.setTopics(topics);
    }

    CompletableFuture<OffsetDeleteResponse> delete(
            RequestContext context, OffsetDeleteRequest request) {
        OffsetDeleteResponse.Builder answer = new OffsetDeleteResponse.Builder();
        OffsetDeleteRequestTopicCollection known = new OffsetDeleteRequestTopicCollection();
        for (OffsetDeleteRequestTopic topic : request.data().topics()) {
            Optional<TopicImage> image = partitions.topic(topic.name(), Uuid.ZERO_UUID);
            List<OffsetDeleteRequestPartition> there =
                    existing(
                            image,
                            topic.partitions(),
                            OffsetDeleteRequestPartition::partitionIndex,
                            missing ->
                                    answer.addPartition(
                                            topic.name(),
                                            missing,
                                            Errors.UNKNOWN_TOPIC_OR_PARTITION));
            if (!there.isEmpty()) {
                known.add(
                        new OffsetDeleteRequestTopic().setName(topic.name()).setPartitions(there));
            }
        }
        OffsetDeleteRequestData data = request.data().duplicate().setTopics(known);
        return groups.deleteOffsets(context, data, BufferSupplier.NO_CACHING)
                .thenApply(deleted -> answer.merge(deleted).build());
    }
}
