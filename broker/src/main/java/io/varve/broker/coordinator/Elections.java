// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.coordinator;

import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells the coordinator which partitions it has: compares what may be written here with what it
/// was told, whenever something changed. Many changes while one comparison runs cost one more
/// comparison.
///
/// Owner of `told`: the comparing thread, at most one at a time.
final class Elections {
    private static final Logger LOG = LoggerFactory.getLogger(Elections.class);
    private static final long CLOSE_LIMIT_MS = 2_000;

    private final CoordinatorLog log;
    private final CoordinatorWriter writer;
    private final ThreadPoolExecutor thread;
    private final AtomicBoolean changed = new AtomicBoolean();
    private final AtomicBoolean comparing = new AtomicBoolean();
    private final Map<Integer, Integer> told = new HashMap<>(); // leader epoch by partition
    private final Set<Integer> toReload = ConcurrentHashMap.newKeySet();
    private final IntSupplier revision;
    private int toldRevision;
    private volatile @Nullable Elected coordinator; // set while it is told

    /// @param revision when it changes, the coordinator loads all its partitions again
    Elections(String name, CoordinatorLog log, CoordinatorWriter writer, IntSupplier revision) {
        this.revision = revision;
        this.log = log;
        this.writer = writer;
        thread =
                new ThreadPoolExecutor(
                        1,
                        1,
                        0,
                        TimeUnit.SECONDS,
                        new ArrayBlockingQueue<>(2), // one comparison runs, one waits
                        Thread.ofVirtual().name(name + "-elections").factory());
    }

    /// From now on the coordinator is told.
    void start(Elected told) {
        coordinator = told;
        writer.whenLoaded(() -> {
            if (!toReload.isEmpty()) {
                compareSoon();
            }
        });
        compareSoon();
    }

    /// Something may have changed: leadership of a shard, the topic, a partition that was opened.
    /// Never blocks.
    void compareSoon() {
        changed.set(true);
        if (coordinator != null && comparing.compareAndSet(false, true)) {
            try {
                thread.execute(this::compare);
            } catch (RejectedExecutionException e) {
                comparing.set(false); // closed
            }
        }
    }

    void reloadSoon(int partition) {
        toReload.add(partition);
        compareSoon();
    }

    private void compare() {
        try {
            for (Elected elected = coordinator;
                    elected != null && changed.getAndSet(false);
                    elected = coordinator) {
                int now = revision.getAsInt();
                if (now != toldRevision) {
                    toReload.addAll(told.keySet());
                }
                toldRevision = now;
                int count = log.partitionCount().orElse(0);
                for (int partition = 0; partition < count && coordinator != null; partition++) {
                    // Kafka's runtime would take the end of a load that is under way for that of
                    // the next one.
                    compare(
                            elected,
                            partition,
                            writer.isLoaded(partition) && toReload.remove(partition));
                }
            }
        } finally {
            comparing.set(false);
        }
        if (changed.get()) {
            compareSoon();
        }
    }

    private void compare(Elected elected, int partition, boolean reload) {
        OptionalInt writable = log.writableEpoch(partition);
        Integer before = told.get(partition);
        if (before != null && (reload || writable.isEmpty() || writable.getAsInt() != before)) {
            writer.resigned(partition);
            told.remove(partition);
            elected.onResignation(partition);
            before = null;
        }
        if (before == null && writable.isPresent()) {
            toReload.remove(partition);
            told.put(partition, writable.getAsInt());
            writer.elected(partition, writable.getAsInt());
            elected.onElection(partition, writable.getAsInt());
        }
    }

    /// The coordinator is told nothing more, once what it is being told now is over.
    void close() {
        coordinator = null;
        thread.shutdown();
        try {
            if (!thread.awaitTermination(CLOSE_LIMIT_MS, TimeUnit.MILLISECONDS)) {
                LOG.warn("coordinator is still being told its partitions");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
