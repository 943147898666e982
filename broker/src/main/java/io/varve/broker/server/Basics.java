// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import io.varve.broker.cluster.BrokerExit;
import io.varve.broker.cluster.SteadyClock;
import io.varve.broker.config.BrokerConfig;
import io.varve.broker.memory.MemoryBudget;
import io.varve.broker.metrics.BrokerMetrics;
import io.varve.broker.service.DelayTimer;
import io.varve.broker.service.Jobs;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What every part of a broker is given: settings, clock, threads, metrics and memory. Also keeps
/// the order in which the parts are closed. Built by the starting thread; then thread-safe.
final class Basics {
    private static final Logger LOG = LoggerFactory.getLogger(Broker.class);

    final BrokerConfig config;
    final String version;
    final BrokerExit exit;
    final Surroundings surroundings;
    final int nodeId;
    final MemoryBudget memory;
    final SteadyClock clock;
    final ExecutorService background = Executors.newVirtualThreadPerTaskExecutor();
    final BrokerMetrics metrics;
    final Jobs jobs;
    final DelayTimer timer;
    final CountDownLatch ready = new CountDownLatch(1);
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    Basics(BrokerConfig config, String version, BrokerExit exit, Surroundings surroundings) {
        this.config = config;
        this.version = version;
        this.exit = exit;
        this.surroundings = surroundings;
        clock = new SteadyClock(surroundings.clock(), System::nanoTime);
        metrics = new BrokerMetrics(clock);
        jobs = new Jobs(clock);
        timer = new DelayTimer(jobs.record("timer"));
        nodeId = config.node().nodeId();
        memory = MemoryBudget.ofThisProcess(config.network().queuedBytesMax());
        opened.push(background::shutdownNow);
        opened.push(timer);
        opened.push(metrics);
    }

    /// The part is closed before all that were kept earlier.
    <T extends AutoCloseable> T keep(T part) {
        opened.push(part);
        return part;
    }

    /// Why the broker does not serve yet; empty when it does.
    Optional<String> notReady() {
        return ready.getCount() == 0
                ? Optional.empty()
                : Optional.of("not registered with a controller yet, or a shard has no leader");
    }

    /// Ends the process in an orderly way.
    void stop(String reason) {
        LOG.error("stopping: {}", reason);
        exit.stop(reason);
    }

    void closeAll() {
        while (!opened.isEmpty()) {
            AutoCloseable part = opened.pop();
            try {
                part.close();
            } catch (Exception e) {
                LOG.warn("closing failed: part={}", part, e);
            }
        }
    }
}
