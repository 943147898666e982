// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.rehearsal;

import io.varve.admin.CommandFailure;
import io.varve.broker.cluster.BrokerExit;
import io.varve.broker.cluster.BrokerStartException;
import io.varve.broker.config.BrokerConfig;
import io.varve.broker.server.Broker;
import io.varve.objectstore.ObjectStore;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// The broker of a rehearsal. It runs in the command's own process, so it cannot outlive it.
/// Thread-safe.
public final class ScratchBroker implements AutoCloseable {
    private static final Duration READY_LIMIT = Duration.ofMinutes(15);

    private final CompletableFuture<String> stopped = new CompletableFuture<>();
    private @Nullable Broker broker; // under this

    /// Work with the broker's clients.
    interface Work {
        void run() throws IOException, CommandFailure, InterruptedException;
    }

    /// Returns when the broker serves.
    ///
    /// @throws IOException it does not: why
    Broker start(BrokerConfig config, String version, ObjectStore copy) throws IOException {
        Broker started = open(config, version, copy);
        whileRunning(() -> {
            if (!started.awaitReady(READY_LIMIT)) {
                throw new IOException(
                        "the broker does not become ready: minutes=" + READY_LIMIT.toMinutes());
            }
        });
        return started;
    }

    /// [#close] waits for this: a broker that starts would make its folders again.
    private synchronized Broker open(BrokerConfig config, String version, ObjectStore copy)
            throws IOException {
        if (stopped.isDone()) {
            throw new IOException("interrupted");
        }
        try {
            broker = Broker.startCopy(config, version, new Exit(stopped), copy);
            return broker;
        } catch (BrokerStartException e) {
            throw new IOException("the broker does not start: " + e.getMessage(), e);
        }
    }

    /// Returns when the work is done. Clients would wait for minutes for a broker that has stopped,
    /// so the work has a thread of its own, and is left behind then.
    ///
    /// @throws IOException the work failed, or the broker stopped
    void whileRunning(Work work) throws IOException {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        Thread.ofPlatform()
                .daemon()
                .name("rehearsal")
                .uncaughtExceptionHandler((_, error) -> done.completeExceptionally(error))
                .start(() -> {
                    try {
                        work.run();
                        done.complete(true);
                    } catch (IOException | CommandFailure | InterruptedException e) {
                        done.completeExceptionally(e);
                    }
                });
        try {
            CompletableFuture.anyOf(stopped, done).join();
        } catch (CompletionException e) {
            throw switch (e.getCause()) {
                case IOException failed -> failed;
                case CommandFailure failed -> new IOException(failed.getMessage(), failed);
                case null, default -> new IOException(e.getMessage(), e);
            };
        }
        if (stopped.isDone()) {
            throw new IOException("the broker stopped: " + stopped.join());
        }
    }

    /// Waits until the broker stops.
    ///
    /// @return why
    public String awaitStop() {
        return stopped.join();
    }

    @Override
    public synchronized void close() {
        stopped.complete("closed");
        if (broker != null) {
            broker.close();
        }
    }

    /// The process goes on, to report and to remove its scratch space.
    private record Exit(CompletableFuture<String> stopped) implements BrokerExit {
        @Override
        public void halt(String fact, Throwable cause) {
            stopped.complete(fact + ": " + cause);
            throw new IllegalStateException(fact, cause);
        }

        @Override
        public void stop(String reason) {
            stopped.complete(reason);
        }
    }
}
