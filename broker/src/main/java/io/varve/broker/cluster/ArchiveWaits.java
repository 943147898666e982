// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.metadata.TopicPolicies;
import io.varve.broker.peers.PeerRouter;
import io.varve.broker.shard.ArchiveAcks;
import io.varve.broker.state.Leadership;
import io.varve.broker.state.PartitionView;
import io.varve.manifest.ShardId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;

/// Decides what the bucket must have before an answer, and waits for it (decision 0053).
///
/// | answer to | waits for |
/// |---|---|
/// | a plain batch, if the partition had no transaction since the last tick | the topic's metadata and a journal |
/// | any other plain batch | a tick |
/// | a batch of a transaction | a journal |
/// | a commit | a tick |
///
/// Thread-safe; nothing blocks.
public final class ArchiveWaits implements ArchiveAcks {
    /// A shard is asked for at most 20 journals a second, however near the bucket is.
    private static final Duration JOURNAL_SPACING = Duration.ofMillis(50);

    /// The controller joins demands and spaces its ticks. A demand does not wait for the answer to
    /// the one before: it would miss the next tick.
    private static final Duration DEMAND_SPACING = Duration.ofMillis(10);

    private static final int DEMANDS_IN_FLIGHT_MAX = 32;
    private static final Duration DEMAND_LIMIT = Duration.ofMinutes(1);

    /// Measures waits.
    public interface Meter {
        /// @param kind `records` or `commit`
        /// @return to be run when the wait has ended
        Runnable begin(String kind);
    }

    private final ClusterMetadata metadata;
    private final TopicPolicies policies;
    private final ShardRuntimes runtimes;
    private final ScheduledExecutorService timer;
    private final Meter meter;
    private final ShippedMetadata shipped;
    private final SharedRequests tickRequests;
    private final SharedRequests metadataRequests;
    private final Map<ShardId, Journals> journals = new ConcurrentHashMap<>();

    private record Journals(ShardRuntime shard, SharedRequests requests) {}

    public ArchiveWaits(
            ClusterMetadata metadata,
            TopicPolicies policies,
            ShardRuntimes runtimes,
            Ticks ticks,
            PeerRouter router,
            ScheduledExecutorService timer,
            Meter meter) {
        this.metadata = metadata;
        this.policies = policies;
        this.runtimes = runtimes;
        this.timer = timer;
        this.meter = meter;
        shipped = new ShippedMetadata(metadata, runtimes, router);
        tickRequests =
                new SharedRequests(
                        () -> ticks.ask(DEMAND_LIMIT),
                        DEMAND_SPACING,
                        DEMANDS_IN_FLIGHT_MAX,
                        timer);
        metadataRequests = new SharedRequests(shipped::catchUp, DEMAND_SPACING, 1, timer);
    }

    @Override
    public boolean isWantedBy(String topic) {
        return policies.policy(topic).archiveBeforeAck();
    }

    @Override
    public CompletableFuture<Errors> commit() {
        Wait wait = new Wait(meter.begin("commit"));
        awaitTick(wait);
        return wait.done;
    }

    private void awaitTick(Wait wait) {
        wait.endAfter(tickRequests, () -> true, () -> awaitTick(wait));
    }

    @Override
    public CompletableFuture<Errors> records(PartitionView partition, boolean transactional) {
        Wait wait = new Wait(meter.begin("records"));
        awaitRecords(wait, partition, transactional);
        return wait.done;
    }

    private void awaitRecords(Wait wait, PartitionView partition, boolean transactional) {
        Runnable again = () -> awaitRecords(wait, partition, transactional);
        Journals own = journalsOf(partition.shard()).orElse(null);
        if (own == null || !(own.shard().shard().leadership() instanceof Leadership.Ready)) {
            wait.done.complete(Errors.NOT_LEADER_OR_FOLLOWER);
        } else if (metadata.topic(partition.id().topicId()).isEmpty()) {
            wait.done.complete(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        } else if (transactional) {
            wait.endAfter(own.requests(), () -> true, again);
        } else if (!isPlainSinceTick(own.shard(), partition)) {
            wait.endAfter(tickRequests, () -> true, again);
        } else if (!shipped.has(partition)) {
            wait.endAfter(metadataRequests, () -> false, again);
        } else {
            // A restore leaves out a whole section, also if a transaction comes later in it.
            wait.endAfter(own.requests(), () -> isPlainSinceTick(own.shard(), partition), again);
        }
    }

    /// Whether a restore takes the partition to the end of its journals.
    private static boolean isPlainSinceTick(ShardRuntime shard, PartitionView partition) {
        OptionalLong tickEnd =
                shard.archiving()
                        .running()
                        .map(running -> running.archiver().tickEnd())
                        .orElse(OptionalLong.empty());
        return !Topic.isInternal(partition.topicName())
                && tickEnd.isPresent()
                && tickEnd.getAsLong() >= partition.plainFromIndex();
    }

    private Optional<Journals> journalsOf(ShardId id) {
        List<ShardRuntime> here = runtimes.all();
        journals.values().removeIf(each -> !here.contains(each.shard()));
        return here.stream()
                .filter(shard -> shard.id().equals(id))
                .findFirst()
                .map(shard ->
                        journals.computeIfAbsent(
                                id,
                                _ ->
                                        new Journals(
                                                shard,
                                                new SharedRequests(
                                                        () -> flush(shard),
                                                        JOURNAL_SPACING,
                                                        1,
                                                        timer))));
    }

    private static CompletableFuture<?> flush(ShardRuntime shard) {
        return shard.archiving()
                .running()
                .map(running -> running.archiver().flush(running.source().appliedEndIndex()))
                .orElseGet(() ->
                        CompletableFuture.failedFuture(
                                new IllegalStateException(
                                        "not archived here: shard=" + shard.id())));
    }

    /// One answer that is held back. It is in one queue at a time, and in none once it is done.
    private static final class Wait {
        final CompletableFuture<Errors> done = new CompletableFuture<>();
        private volatile Runnable leave = () -> {};

        Wait(Runnable ended) {
            var _ =
                    done.whenComplete((_, _) -> {
                        leave.run();
                        ended.run();
                    });
        }

        /// Ends with the next request, if that succeeds and is enough.
        void endAfter(SharedRequests requests, BooleanSupplier enough, Runnable otherwise) {
            SharedRequests.Waiter waiter =
                    success -> {
                        if (success && enough.getAsBoolean()) {
                            done.complete(Errors.NONE);
                        } else if (!done.isDone()) {
                            otherwise.run();
                        }
                    };
            leave = () -> requests.leave(waiter);
            requests.join(waiter);
            if (done.isDone()) {
                requests.leave(waiter);
            }
        }
    }
}
