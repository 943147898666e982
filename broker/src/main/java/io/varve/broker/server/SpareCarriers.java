// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import java.lang.management.ManagementFactory;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.jspecify.annotations.Nullable;

/// Adds carrier threads while no virtual thread gets to run.
///
/// In Java 25 a virtual thread keeps its carrier while it waits for a class to be loaded or
/// initialized. If all carriers wait for a lock that an unmounted virtual thread holds, the process
/// stands still for ever. See docs/decisions/0035-stuck-virtual-threads-get-more-carriers.md.
///
/// It does not log and uses only classes of the JDK: the lock may be the logger's or the class
/// path's. Owner: its own platform thread.
public final class SpareCarriers {
    /// Much longer than a virtual thread waits for a carrier on a busy machine.
    private static final int CHECK_SECONDS = 3;

    private static final int SPARES = 16;

    /// The most threads that the JDK's scheduler makes by default.
    private static final int CARRIERS_MAX = 256;

    private static final int QUEUED_MAX = 100_000;

    private static final AtomicBoolean WATCHING = new AtomicBoolean();

    private @Nullable Thread probe;
    private int added;

    private SpareCarriers() {}

    /// Checks every few seconds, until the process ends. Idempotent.
    public static void watch() {
        if (WATCHING.compareAndSet(false, true)) {
            var _ =
                    Executors.newSingleThreadScheduledExecutor(
                                    Thread.ofPlatform().daemon().name("spare-carriers").factory())
                            .scheduleWithFixedDelay(
                                    new SpareCarriers()::check,
                                    CHECK_SECONDS,
                                    CHECK_SECONDS,
                                    TimeUnit.SECONDS);
        }
    }

    private void check() {
        if (probe != null && probe.isAlive()) {
            addSparesFor(probe);
            return;
        }
        if (added > 0) {
            scheduler().setParallelism(scheduler().getParallelism() - added);
            added = 0;
        }
        probe = Thread.startVirtualThread(() -> {});
    }

    private void addSparesFor(Thread waiting) {
        VirtualThreadSchedulerMXBean scheduler = scheduler();
        if (scheduler.getParallelism() + SPARES <= CARRIERS_MAX) {
            scheduler.setParallelism(scheduler.getParallelism() + SPARES);
            added += SPARES;
        }
        // The scheduler starts a carrier only when one of its queues was empty or becomes full.
        while (waiting.isAlive() && scheduler.getQueuedVirtualThreadCount() < QUEUED_MAX) {
            Thread.startVirtualThread(() -> {});
        }
    }

    /// Not kept: a start without trouble need not load it.
    private static VirtualThreadSchedulerMXBean scheduler() {
        return ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
    }
}
