// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.share;

import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.read.FetchWaiters;
import io.varve.broker.state.PartitionView;
import io.varve.manifest.PartitionId;
import io.varve.manifest.metadata.RestoredRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.coordinator.group.GroupConfigManager;
import org.apache.kafka.coordinator.group.ShareGroupAutoOffsetResetStrategy;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.apache.kafka.server.share.acknowledge.ShareAcknowledgementBatch;
import org.apache.kafka.server.share.context.ShareFetchContext;
import org.apache.kafka.server.share.session.ShareSessionKey;
import org.jspecify.annotations.Nullable;

/// The partitions that members of share groups fetch from this broker. Thread-safe; nothing blocks.
public final class SharePartitions {
    private final ClusterMetadata metadata;
    private final GroupConfigManager groups;
    private final ShareGroupConfig defaults;
    private final ShareStore store;
    private final ShareClock clock;
    private final FetchWaiters waiters;
    private final ShareSessions sessions;
    private final Map<ShareKey, SharePartition> partitions = new ConcurrentHashMap<>();

    /// @param groups configs of single groups
    /// @param waiters for fetches that find nothing; told of every shard
    SharePartitions(
            ClusterMetadata metadata,
            GroupConfigManager groups,
            ShareGroupConfig defaults,
            ShareStore store,
            ShareClock clock,
            FetchWaiters waiters) {
        this.metadata = metadata;
        this.groups = groups;
        this.defaults = defaults;
        this.store = store;
        this.clock = clock;
        this.waiters = waiters;
        this.sessions = new ShareSessions(defaults.shareGroupMaxShareSessions());
    }

    /// How a group takes records now.
    public ShareLimits limits(String group) {
        Optional<GroupConfig> own = groups.groupConfig(group);
        return new ShareLimits(
                own.map(GroupConfig::sharePartitionMaxRecordLocks)
                        .orElse(defaults.shareGroupPartitionMaxRecordLocks()),
                own.map(GroupConfig::shareDeliveryCountLimit)
                        .orElse(defaults.shareGroupDeliveryCountLimit()),
                Duration.ofMillis(
                        own.map(GroupConfig::shareRecordLockDurationMs)
                                .orElse(defaults.shareGroupRecordLockDurationMs())),
                own.map(GroupConfig::shareRenewAcknowledgeEnable)
                        .orElse(GroupConfig.SHARE_RENEW_ACKNOWLEDGE_ENABLE_DEFAULT),
                own.map(GroupConfig::shareIsolationLevel)
                                .orElseGet(GroupConfig::defaultShareIsolationLevel)
                        == IsolationLevel.READ_COMMITTED);
    }

    /// @see ShareSessions#next
    public ShareFetchContext session(
            ShareSessionKey member,
            int epoch,
            List<TopicIdPartition> added,
            List<TopicIdPartition> forgotten,
            boolean acknowledges,
            BooleanSupplier isConnected) {
        return sessions.next(member, epoch, added, forgotten, acknowledges, isConnected);
    }

    /// @see ShareSessions#acknowledge
    public void session(ShareSessionKey member, int epoch) {
        sessions.acknowledge(member, epoch);
    }

    /// A partition that this broker leads, as a group takes it. It is loaded first, and woken
    /// fetches find it then; one that is lost is not given a second time.
    ///
    /// @param firstOffset where a group begins that was never here
    public SharePartition open(
            String group,
            PartitionView view,
            Function<ShareGroupAutoOffsetResetStrategy, CompletableFuture<Long>> firstOffset) {
        ShareKey key = new ShareKey(group, view.id());
        SharePartition known = partitions.get(key);
        if (known != null) {
            if (known.lost().isPresent()) {
                partitions.remove(key, known);
            }
            return known;
        }
        SharePartition opened =
                new SharePartition(
                        key, view, store, () -> limits(group), clock, () -> wake(view.id()));
        known = partitions.putIfAbsent(key, opened);
        if (known != null) {
            return known;
        }
        opened.load(() ->
                RestoredRow.shareStart(metadata.image().configs(), view.id(), group)
                        .map(CompletableFuture::completedFuture)
                        .orElseGet(() ->
                                firstOffset.apply(
                                        groups.groupConfig(group)
                                                .map(GroupConfig::shareAutoOffsetReset)
                                                .orElseGet(
                                                        GroupConfig
                                                                ::defaultShareAutoOffsetReset))));
        return opened;
    }

    private void wake(PartitionId partition) {
        waiters.onApplied(Set.of(partition));
    }

    /// Completes when one of the partitions may have something new.
    public CompletableFuture<Boolean> park(Set<PartitionId> awaited, Duration atMost) {
        return waiters.park(awaited, atMost);
    }

    /// Takes what a member says about records.
    ///
    /// @return for each partition, once it is stored; does not fail
    public CompletableFuture<Map<TopicIdPartition, ApiError>> acknowledge(
            ShareSessionKey member, Map<TopicIdPartition, List<ShareAcknowledgementBatch>> said) {
        Map<TopicIdPartition, CompletableFuture<ApiError>> answers = new HashMap<>();
        said.forEach((id, batches) -> {
            SharePartition known = find(member.groupId(), id);
            answers.put(
                    id,
                    known == null
                            ? CompletableFuture.completedFuture(
                                    new ApiError(Errors.UNKNOWN_TOPIC_OR_PARTITION))
                            : known.acknowledge(member.memberId(), batches)
                                    .handle((_, failure) ->
                                            failure == null
                                                    ? ApiError.NONE
                                                    : ApiError.fromThrowable(failure)));
        });
        return StatePersister.all(List.copyOf(answers.values()))
                .thenApply(_ ->
                        answers.entrySet().stream()
                                .collect(
                                        Collectors.toMap(
                                                Map.Entry::getKey,
                                                each -> each.getValue().join())));
    }

    private @Nullable SharePartition find(String group, TopicIdPartition id) {
        return partitions.get(new ShareKey(group, new PartitionId(id.topicId(), id.partition())));
    }

    /// A member leaves, and gives back what it has.
    public void leave(ShareSessionKey member) {
        List<CompletableFuture<Void>> released = new ArrayList<>();
        for (TopicIdPartition id : sessions.end(member)) {
            SharePartition known = find(member.groupId(), id);
            if (known != null) {
                released.add(known.release(member.memberId()));
            }
        }
        CompletableFuture<?> _ =
                StatePersister.all(released).whenComplete((_, _) -> forgetUnused());
    }

    /// Operators may set where a group is while nobody fetches: the next member loads that.
    private void forgetUnused() {
        Set<String> fetching = sessions.groups();
        partitions
                .entrySet()
                .removeIf(each ->
                        each.getValue().lost().isPresent()
                                || (!fetching.contains(each.getKey().group())
                                        && each.getValue().isIdle()));
    }

    /// Lets go of members whose connection is closed, and of partitions that nobody fetches or that
    /// others lead. To be called from time to time.
    void tidy() {
        sessions.left().forEach(this::leave);
        forgetUnused();
    }
}
