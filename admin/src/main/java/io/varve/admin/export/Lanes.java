// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.export;

import io.varve.admin.CommandFailure;
import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// Works on several partitions at once, and stops at the first failure. Stateless.
final class Lanes {
    private Lanes() {}

    /// One thread's work: it takes items until the queue is empty.
    @FunctionalInterface
    interface Lane<T> {
        void drain(Queue<T> items) throws CommandFailure, IOException, RecoveryException;
    }

    /// A lane that writes Parquet holds a row group and is bound by the processor. One that writes
    /// to Kafka waits for answers.
    static int countFor(long heapBytes, boolean parquet) {
        return parquet
                ? Math.clamp(heapBytes / (256 << 20), 1, 4)
                : Math.clamp(heapBytes / (48 << 20), 1, 8);
    }

    static <T> void run(int lanes, List<T> items, Lane<T> lane)
            throws CommandFailure, IOException, RecoveryException {
        Queue<T> queue = new ConcurrentLinkedQueue<>(items);
        int count = Math.min(lanes, items.size());
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            CompletionService<Boolean> ended = new ExecutorCompletionService<>(threads);
            for (int i = 0; i < count; i++) {
                var _ =
                        ended.submit(() -> {
                            lane.drain(queue);
                            return true;
                        });
            }
            try {
                for (int i = 0; i < count; i++) {
                    ended.take().get();
                }
            } finally {
                queue.clear();
                threads.shutdownNow();
            }
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case CommandFailure failure -> throw failure;
                case IOException failure -> throw failure;
                case RecoveryException failure -> throw failure;
                case RuntimeException failure -> throw failure;
                case OutOfMemoryError failure ->
                        throw new CommandFailure(
                                new Failure(
                                        "the export ran out of memory: " + failure.getMessage(),
                                        "run it again with a larger heap, such as VARVE_JVM_OPTS=-Xmx2g"),
                                failure);
                case null, default ->
                        throw new CommandFailure("the export failed: " + e.getCause(), e);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure("interrupted", e);
        }
    }
}
