// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.api;

import io.varve.objectstore.Causes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopicCollection;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DeleteShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DeleteShareGroupOffsetsResponse;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.ShareGroupDescribeRequest;
import org.apache.kafka.common.requests.ShareGroupDescribeResponse;
import org.apache.kafka.common.requests.ShareGroupHeartbeatRequest;
import org.apache.kafka.common.requests.ShareGroupHeartbeatResponse;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.image.TopicImage;

/// Membership and offsets of share groups (KIP-932): handed to Kafka's group coordinator. What
/// their members fetch: [ShareFetchHandler]. Thread-safe.
final class ShareGroupsHandler {
    /// Length of a UUID in its longest form.
    private static final int MEMBER_ID_MAX = 36;

    private final GroupCoordinator groups;
    private final RemovedMembers removed;
    private final Partitions partitions;

    ShareGroupsHandler(GroupCoordinator groups, RemovedMembers removed, Partitions partitions) {
        this.groups = groups;
        this.removed = removed;
        this.partitions = partitions;
    }

    static boolean isMember(String id) {
        return id != null && !id.isEmpty() && id.length() <= MEMBER_ID_MAX;
    }

    CompletableFuture<ShareGroupHeartbeatResponse> heartbeat(
            RequestContext context, ShareGroupHeartbeatRequest request) {
        return isMember(request.data().memberId())
                ? groups.shareGroupHeartbeat(context, request.data())
                        .thenApply(data ->
                                new ShareGroupHeartbeatResponse(
                                        data.setErrorCode(
                                                removed.answer(
                                                        context,
                                                        request.data().groupId(),
                                                        request.data().memberEpoch(),
                                                        data.errorCode()))))
                : CompletableFuture.failedFuture(
                        Errors.INVALID_REQUEST.exception("Invalid member id in the request."));
    }

    CompletableFuture<ShareGroupDescribeResponse> describe(
            RequestContext context, ShareGroupDescribeRequest request) {
        return groups.shareGroupDescribe(context, new ArrayList<>(request.data().groupIds()))
                .thenApply(found -> {
                    Operations.ofGroups(
                            request.data().includeAuthorizedOperations(),
                            found,
                            ShareGroupDescribeResponseData.DescribedGroup::errorCode,
                            ShareGroupDescribeResponseData.DescribedGroup::setAuthorizedOperations);
                    return new ShareGroupDescribeResponse(
                            new ShareGroupDescribeResponseData().setGroups(found));
                });
    }

    CompletableFuture<DescribeShareGroupOffsetsResponse> offsets(
            RequestContext context, DescribeShareGroupOffsetsRequest request) {
        List<CompletableFuture<DescribeShareGroupOffsetsResponseGroup>> answers =
                request.groups().stream().map(group -> offsets(context, group)).toList();
        return Answers.all(answers)
                .thenApply(found ->
                        new DescribeShareGroupOffsetsResponse(
                                new DescribeShareGroupOffsetsResponseData().setGroups(found)));
    }

    private CompletableFuture<DescribeShareGroupOffsetsResponseGroup> offsets(
            RequestContext context, DescribeShareGroupOffsetsRequestGroup group) {
        if (group.topics() != null && group.topics().isEmpty()) {
            return CompletableFuture.completedFuture(
                    new DescribeShareGroupOffsetsResponseGroup().setGroupId(group.groupId()));
        }
        return (group.topics() == null
                        ? groups.describeShareGroupAllOffsets(context, group)
                        : groups.describeShareGroupOffsets(context, group))
                .exceptionally(failure -> {
                    Errors error = Errors.forException(Causes.unwrapped(failure));
                    return new DescribeShareGroupOffsetsResponseGroup()
                            .setGroupId(group.groupId())
                            .setErrorCode(error.code())
                            .setErrorMessage(error.message());
                });
    }

    CompletableFuture<AlterShareGroupOffsetsResponse> alterOffsets(
            RequestContext context, AlterShareGroupOffsetsRequest request) {
        AlterShareGroupOffsetsResponse.Builder answer =
                new AlterShareGroupOffsetsResponse.Builder();
        AlterShareGroupOffsetsRequestTopicCollection known =
                new AlterShareGroupOffsetsRequestTopicCollection();
        Map<String, Uuid> ids = new java.util.HashMap<>();
        for (AlterShareGroupOffsetsRequestTopic topic : request.data().topics()) {
            var found = partitions.topic(topic.topicName(), Uuid.ZERO_UUID).map(TopicImage::id);
            if (found.isPresent()) {
                ids.put(topic.topicName(), found.get());
                known.add(topic.duplicate());
            } else {
                topic.partitions()
                        .forEach(partition ->
                                answer.addPartition(
                                        topic.topicName(),
                                        partition.partitionIndex(),
                                        ids,
                                        new ApiError(Errors.UNKNOWN_TOPIC_OR_PARTITION)));
            }
        }
        String group = request.data().groupId();
        return groups.alterShareGroupOffsets(
                        context,
                        group,
                        new AlterShareGroupOffsetsRequestData().setGroupId(group).setTopics(known))
                .thenApply(altered ->
                        altered.errorCode() == Errors.NONE.code()
                                ? answer.merge(altered, ids).build()
                                : request.getErrorResponse(
                                        0, altered.errorCode(), altered.errorMessage()));
    }

    CompletableFuture<DeleteShareGroupOffsetsResponse> deleteOffsets(
            RequestContext context, DeleteShareGroupOffsetsRequest request) {
        return groups.deleteShareGroupOffsets(context, request.data())
                .thenApply(deleted ->
                        deleted.errorCode() == Errors.NONE.code()
                                ? new DeleteShareGroupOffsetsResponse(deleted)
                                : request.getErrorResponse(
                                        0, deleted.errorCode(), deleted.errorMessage()));
    }
}
