// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.stock;

import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/// A client that works on a thread of its own until it is told to stop. Owner: the test's thread.
final class Background implements AutoCloseable {
    private final AtomicBoolean running = new AtomicBoolean(true);
    private final FutureTask<Boolean> task;

    interface Work {
        void run(BooleanSupplier goOn) throws Exception;
    }

    Background(Work work) {
        task =
                new FutureTask<>(() -> {
                    work.run(running::get);
                    return true;
                });
        Thread.ofPlatform().daemon().start(task);
    }

    /// Returns when the work has ended in order, and throws its failure.
    void finish() throws Exception {
        running.set(false);
        task.get(2, TimeUnit.MINUTES);
    }

    @Override
    public void close() {
        running.set(false);
        task.cancel(true);
    }
}
