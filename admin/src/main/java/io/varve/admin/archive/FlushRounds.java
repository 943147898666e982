// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.archive;

import io.varve.admin.BrokerApi;
import io.varve.admin.CommandFailure;
import io.varve.broker.http.AdminView.Flushed;
import io.varve.broker.http.AdminView.FlushedPartition;
import io.varve.recovery.Failure;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Asks all brokers to flush what they lead, again until every partition was flushed by somebody:
/// leadership may move between two questions, and does shortly after a topic is made.
///
/// Owner: one thread.
public final class FlushRounds {
    private static final Duration AGAIN_AFTER = Duration.ofMillis(500);

    private final Brokers brokers;
    private final Duration limit;

    /// One broker's answer to the request.
    @FunctionalInterface
    public interface Broker {
        Flushed flush() throws CommandFailure;

        /// @param query what is to be flushed, and how
        static Broker at(BrokerApi http, String query) {
            return () -> http.post("/api/v1/archive/flush" + query, Flushed.class);
        }
    }

    /// The brokers that the cluster has now.
    @FunctionalInterface
    public interface Brokers {
        List<Broker> now() throws CommandFailure;
    }

    /// @param limit after which no further round begins
    public FlushRounds(Brokers brokers, Duration limit) {
        this.brokers = brokers;
        this.limit = limit;
    }

    /// @return what was flushed, by topic and partition
    /// @throws CommandFailure in the last round a broker refused, or a partition had no leader
    public Flushed flush(Collection<TopicPartition> wanted) throws CommandFailure {
        long endNs = System.nanoTime() + limit.toNanos();
        Map<TopicPartition, FlushedPartition> flushed = new HashMap<>();
        while (true) {
            try {
                String noTick = round(flushed);
                requireAll(wanted, flushed);
                return new Flushed(
                        flushed.values().stream()
                                .sorted(
                                        Comparator.comparing(FlushedPartition::topic)
                                                .thenComparingInt(FlushedPartition::partition))
                                .toList(),
                        noTick);
            } catch (CommandFailure e) {
                if (System.nanoTime() - endNs >= 0 || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
            LockSupport.parkNanos(AGAIN_AFTER.toNanos());
        }
    }

    /// @return why a broker could not have a tick taken; null when all could
    private @Nullable String round(Map<TopicPartition, FlushedPartition> flushed)
            throws CommandFailure {
        String noTick = null;
        for (Broker broker : brokers.now()) {
            Flushed answer = broker.flush();
            noTick = answer.noTick() == null ? noTick : answer.noTick();
            for (FlushedPartition partition : answer.partitions()) {
                flushed.merge(
                        new TopicPartition(partition.topic(), partition.partition()),
                        partition,
                        (old, now) -> old.endOffset() > now.endOffset() ? old : now);
            }
        }
        return noTick;
    }

    private static void requireAll(
            Collection<TopicPartition> wanted, Map<TopicPartition, FlushedPartition> flushed)
            throws CommandFailure {
        Set<TopicPartition> missing = new HashSet<>(wanted);
        missing.removeAll(flushed.keySet());
        if (!missing.isEmpty()) {
            throw new CommandFailure(
                    new Failure(
                            "not everything was flushed, a shard has no leader or changed it",
                            "partitions=" + missing.size() + ", first=" + missing.iterator().next(),
                            "run it again"));
        }
    }
}
