// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.share;

import io.varve.broker.config.BrokerConfig;
import io.varve.broker.coordinator.HostPorts;
import io.varve.broker.coordinator.ShareParts;
import io.varve.broker.peers.Brokers;
import io.varve.broker.peers.PeerBrokers;
import io.varve.broker.peers.PeerRequests;
import io.varve.broker.peers.ShardLeaders;
import io.varve.broker.raft.PeerHandler;
import io.varve.broker.state.ShardListener;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.coordinator.group.GroupConfigManager;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// Everything about share groups on this broker but their membership, which the group coordinator
/// has.
///
/// Create it, register [#shardListeners()] with each data shard and [#onMetadata] with the metadata
/// before those start, then call [#start()] when the metadata is caught up. Thread-safe.
public final class ShareGroups implements AutoCloseable {
    /// Under which brokers ask each other.
    private static final String METHOD = "share-request";

    private static final long TIDY_MS = 1_000;

    private final ShareStates states;
    private final PartitionEnds ends;
    private final SharePartitions partitions;
    private final ShareParts parts;
    private final List<ShardListener> listeners;
    private final ScheduledExecutorService timer;
    private volatile @Nullable Future<?> tidying;

    /// @param configs of single groups; the group coordinator keeps them
    public ShareGroups(
            BrokerConfig config, HostPorts ports, SharePorts own, GroupConfigManager configs) {
        timer = own.timer();
        states = new ShareStates(config, ports);
        Brokers brokers =
                new PeerBrokers(
                        METHOD,
                        own.peers(),
                        new ShardLeaders(ports.shards(), own.peers()),
                        own.client(),
                        request -> answerPeer(request));
        ends = new PartitionEnds(ports.metadata(), ports.shards(), brokers);
        ShareClock clock = new ShareClock(own.nanoTime(), timer);
        StatePersister persister = new StatePersister(states, brokers, own.ensureTopic(), clock);
        parts = new ShareParts(persister, ends, configs);
        partitions =
                new SharePartitions(
                        ports.metadata(),
                        configs,
                        new ShareGroupConfig(config.coordinators()),
                        persister,
                        clock,
                        own.waiters());
        listeners = List.of(states.topic().shardListener(), own.waiters());
    }

    private CompletionStage<? extends AbstractResponse> answerPeer(AbstractRequest request) {
        return request instanceof ListOffsetsRequest body
                ? CompletableFuture.completedFuture(ends.answer(body))
                : answer(request);
    }

    /// Answers Kafka's requests for the share coordinator.
    public CompletionStage<? extends AbstractResponse> answer(AbstractRequest request) {
        return states.answer(request);
    }

    /// The partition of `__share_group_state` that keeps the state of a share partition.
    ///
    /// @param key `GROUP:TOPIC_ID:PARTITION`
    /// @throws IllegalArgumentException it is no such key
    /// @throws org.apache.kafka.common.errors.ApiException the broker starts
    public int partitionFor(String key) {
        return states.partitionFor(key);
    }

    /// What members fetch.
    public SharePartitions partitions() {
        return partitions;
    }

    /// For the group coordinator.
    public ShareParts parts() {
        return parts;
    }

    /// What other brokers may ask, by name.
    public Map<String, PeerHandler> handlers() {
        return Map.of(METHOD, PeerRequests.handler(this::answerPeer));
    }

    /// Begins to coordinate. Call once.
    public void start() {
        states.start();
        tidying =
                timer.scheduleWithFixedDelay(
                        partitions::tidy, TIDY_MS, TIDY_MS, TimeUnit.MILLISECONDS);
    }

    /// To be registered with the metadata: never blocks.
    public void onMetadata(MetadataDelta delta, MetadataImage image, long endOffset) {
        states.lookAgain();
    }

    /// To be registered with a data shard.
    public List<ShardListener> shardListeners() {
        return listeners;
    }

    /// Ends: what is under way goes on with the next leaders.
    @Override
    public void close() {
        Future<?> job = tidying;
        if (job != null) {
            job.cancel(false);
        }
        states.close();
    }
}
