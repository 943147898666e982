// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.shard;

import io.varve.broker.log.ShardLog;
import io.varve.broker.raft.LogPosition;
import io.varve.broker.raft.ReplicatedLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Writes a shard's frames in order on one thread, and flushes them.
///
/// A frame of up to 1 MiB with none behind it is flushed on that thread, which saves two
/// hand-overs. Larger ones are flushed on another, while the next are written. Nobody interrupts
/// these threads: that would close the file. Thread-safe.
final class LogWrites {
    private static final int FLUSHED_AT_ONCE_BYTES_MAX = 1 << 20;

    /// @param count of all writes up to this one
    /// @param frame the last frame among them
    private record Written(long count, @Nullable LogPosition frame, boolean small) {}

    private final ShardLog log;
    private final ExecutorService logThread;
    private final ExecutorService flushThread;
    private final Consumer<LogPosition> onFlushed;
    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicLong flushedCount = new AtomicLong();
    private volatile Written written = new Written(0, null, true);
    private volatile CompletableFuture<Void> lastWrite = CompletableFuture.allOf();

    /// Final: what follows a write that failed must not count.
    private volatile @Nullable Exception failure;

    /// @param onFlushed told of the last frame that a flush has covered
    LogWrites(
            ShardLog log,
            ExecutorService logThread,
            ExecutorService flushThread,
            Consumer<LogPosition> onFlushed) {
        this.log = log;
        this.logThread = logThread;
        this.flushThread = flushThread;
        this.onFlushed = onFlushed;
    }

    Executor thread() {
        return logThread;
    }

    /// @param append puts the frame into the log
    /// @return completes when it is written
    CompletableFuture<Void> write(LogPosition frame, int bytes, ReplicatedLog.DiskWork append) {
        waiting.incrementAndGet();
        return inOrder(() -> {
            if (written.count() - flushedCount.get() >= ReplicatedLog.UNFLUSHED_FRAMES_MAX) {
                flushNow();
            }
            append.run();
            written = new Written(written.count() + 1, frame, bytes <= FLUSHED_AT_ONCE_BYTES_MAX);
            if (waiting.decrementAndGet() == 0 && written.small()) {
                flushNow();
            }
        });
    }

    /// @see ReplicatedLog#afterFlush
    void afterFlush(ReplicatedLog.DiskWork work) {
        var _ =
                inOrder(() -> {
                    flushNow();
                    work.run();
                });
    }

    private CompletableFuture<Void> inOrder(ReplicatedLog.DiskWork work) {
        CompletableFuture<Void> done = on(logThread, work);
        lastWrite = done;
        return done;
    }

    /// @see ReplicatedLog#flush
    CompletableFuture<Void> flush() {
        return lastWrite.thenCompose(_ -> {
            long count = written.count();
            if (flushedCount.get() >= count) {
                return CompletableFuture.allOf();
            }
            // Behind a small frame more are waiting, and the last of them flushes all.
            return on(
                    written.small() ? logThread : flushThread,
                    () -> {
                        if (flushedCount.get() < count) {
                            flushNow();
                        }
                    });
        });
    }

    private void flushNow() throws IOException {
        Written covered = written;
        log.flush();
        flushedCount.accumulateAndGet(covered.count(), Math::max);
        LogPosition frame = covered.frame();
        if (frame != null) {
            onFlushed.accept(frame);
        }
    }

    /// Completes when this frame is written, if its write was called.
    CompletableFuture<Void> whenWritten(long term, long index) {
        return log.find(term, index).isPresent()
                ? CompletableFuture.allOf()
                : on(logThread, () -> {});
    }

    private CompletableFuture<Void> on(Executor thread, ReplicatedLog.DiskWork work) {
        return CompletableFuture.runAsync(
                () -> {
                    Exception earlier = failure;
                    if (earlier != null) {
                        throw new CompletionException(earlier);
                    }
                    try {
                        work.run();
                    } catch (IOException e) {
                        failure = e;
                        throw new UncheckedIOException(e);
                    } catch (RuntimeException e) {
                        failure = e;
                        throw e;
                    }
                },
                thread);
    }

    /// Takes no more work.
    void stop() {
        logThread.shutdown();
        flushThread.shutdown();
    }

    /// @return false when the disk is still busy after so long
    boolean awaitStopped(long timeoutMs) throws InterruptedException {
        return logThread.awaitTermination(timeoutMs, TimeUnit.MILLISECONDS)
                && flushThread.awaitTermination(timeoutMs, TimeUnit.MILLISECONDS);
    }
}
