// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import io.varve.broker.cluster.ShardSet;
import io.varve.broker.cluster.SteadyClock;
import io.varve.broker.service.Jobs;
import io.varve.broker.service.Service;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.governed.Priority;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds the broker's clock against the store's when the machine's clock jumps.
final class ClockService implements Service, SteadyClock.Witness {
    private static final Logger LOG = LoggerFactory.getLogger(ClockService.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /// Asking for the time is paid like a put, and a wrong clock may stay for days.
    private static final Duration ASKED_EVERY = Duration.ofSeconds(10);

    private final SteadyClock clock;
    private final ObjectStore store;
    private final LongSupplier reachedMs;
    private boolean startReviewed;
    private long nextQuestionNs = System.nanoTime();

    ClockService(BrokerParts parts) {
        clock = parts.basics().clock;
        ShardSet shards = parts.storage().shards;
        reachedMs = () -> shards.metadata().shard().lastFrameTimeMs();
        store = parts.storage().store(Priority.JOURNAL);
    }

    @Override
    public void start(Jobs jobs) {
        jobs.repeat(
                "clock",
                INTERVAL,
                () -> {
                    startReviewed = startReviewed || clock.reviewStart(this, reachedMs.getAsLong());
                    clock.review(this);
                    return true;
                });
    }

    @Override
    public Optional<Instant> time() {
        if (System.nanoTime() - nextQuestionNs < 0) {
            return Optional.empty();
        }
        nextQuestionNs = System.nanoTime() + ASKED_EVERY.toNanos();
        try {
            return Optional.of(store.serverTime());
        } catch (ObjectStoreException e) {
            LOG.warn("the store does not tell its time: {}", e.getMessage());
            return Optional.empty();
        }
    }

    @Override
    public boolean isIndependent() {
        return !store.url().startsWith("file:");
    }
}
