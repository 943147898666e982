// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.transactions;

import io.varve.broker.config.BrokerConfig;
import io.varve.broker.coordinator.CoordinatorTopic;
import io.varve.broker.coordinator.Enlistment;
import io.varve.broker.coordinator.HostPorts;
import io.varve.broker.peers.Brokers;
import io.varve.broker.peers.PeerBrokers;
import io.varve.broker.peers.PeerRequests;
import io.varve.broker.peers.ShardLeaders;
import io.varve.broker.raft.PeerHandler;
import io.varve.broker.state.ShardListener;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Everything about transactions on this broker.
///
/// Create it, register [#shardListener()] with each data shard and [#onMetadata] with the metadata
/// before those start, then call [#start()] when the metadata is caught up. Thread-safe.
public final class Transactions implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Transactions.class);
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(10);

    /// Shorter than a rebuild waits before it opens its shard: the markers come before its first
    /// tick.
    private static final Duration ABANDONED_INTERVAL = Duration.ofSeconds(4);

    /// A forced promotion waits for it.
    private static final Duration ENDED_LINKS_INTERVAL = Duration.ofSeconds(1);

    /// Under which brokers ask each other.
    private static final String METHOD = "transaction-request";

    private final CoordinatorTopic<TransactionRecord> topic;
    private final TransactionCoordinator coordinator;
    private final TransactionRequests requests;
    private final AbandonedTransactions abandoned;
    private final EndedLinks endedLinks;
    private final Enlistments enlistments;
    private final TransactionGate gate;
    private final TransactionSettings settings;
    private final ScheduledExecutorService timer;
    private final InstantSource clock;
    private volatile List<Future<?>> jobs = List.of();

    public Transactions(BrokerConfig config, HostPorts ports, TransactionPorts own) {
        settings = TransactionSettings.of(config.coordinators(), own.generation());
        timer = own.timer();
        clock = ports.clock();
        topic =
                CoordinatorTopic.of(
                        Topic.TRANSACTION_STATE_TOPIC_NAME,
                        config,
                        ports,
                        new TransactionRecordSerde(),
                        settings.loadBytes());
        Brokers brokers =
                new PeerBrokers(
                        METHOD,
                        own.peers(),
                        new ShardLeaders(ports.shards(), own.peers()),
                        own.client(),
                        request -> requests().answer(request));
        coordinator =
                new TransactionCoordinator(
                        settings,
                        topic,
                        brokers,
                        new RebuiltShards(ports.metadata()),
                        own.producerIds(),
                        own.archiveAcks(),
                        timer,
                        ports.clock());
        PartitionMarkers markers =
                new PartitionMarkers(
                        ports.metadata(),
                        ports.shards(),
                        ports.policies(),
                        own.offsets(),
                        ports.clock());
        requests = new TransactionRequests(ports.metadata(), coordinator, markers);
        abandoned = new AbandonedTransactions(ports.metadata(), ports.shards(), markers);
        endedLinks = new EndedLinks(ports.metadata(), ports.shards(), ports.clock());
        enlistments = new Enlistments(coordinator::partitionFor, brokers);
        gate = new TransactionGate(enlistments, settings.verify());
    }

    private TransactionRequests requests() {
        return requests;
    }

    /// For clients' requests.
    public ClientTransactions clients() {
        return new ClientTransactions(coordinator, requests, clock);
    }

    /// For the batches of transactions.
    public TransactionGate gate() {
        return gate;
    }

    /// For group offsets that are committed in a transaction.
    public Enlistment enlistment() {
        return enlistments;
    }

    /// What other brokers may ask, by name.
    public Map<String, PeerHandler> handlers() {
        return Map.of(METHOD, PeerRequests.handler(requests::answer));
    }

    /// Begins to coordinate. Call once.
    public void start() {
        topic.start(coordinator);
        jobs =
                List.of(
                        repeat(coordinator::sweep, settings.sweepInterval()),
                        repeat(abandoned::end, ABANDONED_INTERVAL),
                        repeat(endedLinks::abortOpen, ENDED_LINKS_INTERVAL),
                        repeat(coordinator::expire, settings.expiryInterval()));
    }

    private Future<?> repeat(Runnable job, Duration interval) {
        return timer.scheduleWithFixedDelay(
                job, interval.toMillis(), interval.toMillis(), TimeUnit.MILLISECONDS);
    }

    /// To be registered with the metadata: never blocks.
    public void onMetadata(MetadataDelta delta, MetadataImage image, long endOffset) {
        topic.lookAgain();
    }

    /// To be registered with a data shard.
    public ShardListener shardListener() {
        return topic.shardListener();
    }

    /// Ends: what is under way goes on with the next coordinator.
    @Override
    public void close() {
        jobs.forEach(job -> job.cancel(false));
        topic.close();
        Thread stopping = Thread.ofVirtual().name("transactions-stop").start(coordinator::close);
        try {
            if (!stopping.join(CLOSE_LIMIT)) {
                LOG.warn("transaction coordinator did not stop in time: limit={}", CLOSE_LIMIT);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
