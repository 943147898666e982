// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.lag;

import io.varve.broker.api.ForwardedUser;
import io.varve.broker.feature.lag.ReadGroup.Offsets;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.jspecify.annotations.Nullable;

/// Questions to Kafka's coordinator on this broker. An answer that does not come is null, so no
/// future fails. Thread-safe; nothing blocks.
record GroupQuestions(GroupCoordinator coordinator) {
    private static final long ANSWER_MS = 5_000;
    private static final RequestContext CONTEXT =
            ForwardedUser.context(
                    new RequestHeader(
                            ApiKeys.DESCRIBE_GROUPS,
                            ApiKeys.DESCRIBE_GROUPS.latestVersion(),
                            "varve-lag",
                            0),
                    KafkaPrincipal.ANONYMOUS,
                    InetAddress.getLoopbackAddress(),
                    new ListenerName("LAG"));

    /// Null also while a partition is being loaded.
    CompletableFuture<@Nullable List<ListedGroup>> list() {
        return answer(
                coordinator.listGroups(CONTEXT, new ListGroupsRequestData()),
                found -> found.errorCode() == 0 ? found.groups() : null);
    }

    /// Whether the coordinator has loaded a partition. It lists groups without an error before it
    /// is told of one.
    CompletableFuture<Boolean> hasLoaded(int partition) {
        String name =
                IntStream.iterate(0, i -> i + 1)
                        .mapToObj(i -> "probe-" + i)
                        .limit(1_000_000)
                        .filter(each -> coordinator.partitionFor(each) == partition)
                        .findFirst()
                        .orElse("");
        return committed(name).thenApply(Objects::nonNull);
    }

    static boolean isShare(ListedGroup group) {
        return GroupType.parse(group.groupType()) == GroupType.SHARE;
    }

    CompletableFuture<ReadGroup> read(ListedGroup group) {
        return members(group)
                .thenCombine(
                        isShare(group) ? shared(group.groupId()) : committed(group.groupId()),
                        (members, offsets) -> new ReadGroup(group, members, offsets));
    }

    private CompletableFuture<@Nullable Integer> members(ListedGroup group) {
        if (GroupState.parse(group.groupState()) == GroupState.EMPTY) {
            return CompletableFuture.<@Nullable Integer>completedFuture(0);
        }
        List<String> name = new ArrayList<>(List.of(group.groupId()));
        return switch (GroupType.parse(group.groupType())) {
            case CONSUMER ->
                    answer(
                            coordinator.consumerGroupDescribe(CONTEXT, name),
                            found ->
                                    count(
                                            found.getFirst().errorCode(),
                                            found.getFirst().members()));
            case SHARE ->
                    answer(
                            coordinator.shareGroupDescribe(CONTEXT, name),
                            found ->
                                    count(
                                            found.getFirst().errorCode(),
                                            found.getFirst().members()));
            case STREAMS ->
                    answer(
                            coordinator.streamsGroupDescribe(CONTEXT, name),
                            found ->
                                    count(
                                            found.getFirst().errorCode(),
                                            found.getFirst().members()));
            case CLASSIC, UNKNOWN ->
                    answer(
                            coordinator.describeGroups(CONTEXT, name),
                            found ->
                                    count(
                                            found.getFirst().errorCode(),
                                            found.getFirst().members()));
        };
    }

    private static @Nullable Integer count(short error, List<?> members) {
        return error == 0 ? members.size() : null;
    }

    private CompletableFuture<@Nullable List<Offsets>> committed(String group) {
        return answer(
                coordinator.fetchOffsets(
                        CONTEXT,
                        new OffsetFetchRequestGroup().setGroupId(group).setTopics(null),
                        false),
                found ->
                        found.errorCode() != 0
                                ? null
                                : found.topics().stream()
                                        .map(topic -> {
                                            var with =
                                                    topic.partitions().stream()
                                                            .filter(each ->
                                                                    each.committedOffset() >= 0)
                                                            .toList();
                                            return new Offsets(
                                                    topic.name(),
                                                    with.stream()
                                                            .mapToInt(each -> each.partitionIndex())
                                                            .toArray(),
                                                    with.stream()
                                                            .mapToLong(
                                                                    each -> each.committedOffset())
                                                            .toArray(),
                                                    null);
                                        })
                                        .toList());
    }

    private CompletableFuture<@Nullable List<Offsets>> shared(String group) {
        return answer(
                coordinator.describeShareGroupAllOffsets(
                        CONTEXT,
                        new DescribeShareGroupOffsetsRequestGroup()
                                .setGroupId(group)
                                .setTopics(null)),
                found ->
                        found.errorCode() != 0
                                ? null
                                : found.topics().stream()
                                        .map(topic -> {
                                            var with =
                                                    topic.partitions().stream()
                                                            .filter(each ->
                                                                    each.errorCode() != 0
                                                                            || each.startOffset()
                                                                                    >= 0)
                                                            .toList();
                                            return new Offsets(
                                                    topic.topicName(),
                                                    with.stream()
                                                            .mapToInt(each -> each.partitionIndex())
                                                            .toArray(),
                                                    with.stream()
                                                            .mapToLong(each ->
                                                                    Math.max(0, each.startOffset()))
                                                            .toArray(),
                                                    with.stream()
                                                            .mapToLong(each ->
                                                                    each.errorCode() == 0
                                                                            ? each.lag()
                                                                            : -1)
                                                            .toArray());
                                        })
                                        .toList());
    }

    private static <A, T> CompletableFuture<@Nullable T> answer(
            CompletableFuture<A> asked, Function<A, @Nullable T> taken) {
        return asked.copy()
                .orTimeout(ANSWER_MS, TimeUnit.MILLISECONDS)
                .<@Nullable T>handle(
                        (found, failure) -> failure == null ? taken.apply(found) : null);
    }
}
