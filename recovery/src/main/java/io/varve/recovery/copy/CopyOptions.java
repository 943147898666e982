// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.copy;

import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/// How a bucket is copied. Immutable.
///
/// @param temporary a directory for large objects on their way
/// @param keyFile of an encrypted source; without it, nothing is checked or deleted
/// @param acceptLoss go on although the source has lost something
/// @param heapBytes for the objects on their way
/// @param planned put around the target while a restore is planned in it
public record CopyOptions(
        Path temporary,
        Optional<Path> keyFile,
        boolean acceptLoss,
        long heapBytes,
        UnaryOperator<ObjectStore> planned,
        InstantSource clock,
        Pause pause) {
    /// Lets time pass.
    @FunctionalInterface
    public interface Pause {
        /// @return false when the copy is to stop; asked with zero before each object
        boolean goOnAfter(Duration time);

        /// Real time, until the latch is opened or the thread is interrupted.
        static Pause until(CountDownLatch stop) {
            return time -> {
                try {
                    return !stop.await(time.toNanos(), TimeUnit.NANOSECONDS);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return false;
                }
            };
        }
    }

    /// For a process that does nothing else.
    public static CopyOptions of(
            Path temporary,
            Optional<Path> keyFile,
            boolean acceptLoss,
            InstantSource clock,
            Pause pause) {
        return new CopyOptions(
                temporary,
                keyFile,
                acceptLoss,
                Runtime.getRuntime().maxMemory() / 2,
                UnaryOperator.identity(),
                clock,
                pause);
    }

    void await(Duration time) throws ObjectStoreException {
        if (!pause.goOnAfter(time)) {
            throw new ObjectStoreException.Transient("the copy was stopped", null);
        }
    }
}
