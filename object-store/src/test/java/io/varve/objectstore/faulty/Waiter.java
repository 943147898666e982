// SPDX-License-Identifier: Apache-2.0
package io.varve.objectstore.faulty;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Lets time pass for a delayed request: virtual time in simulation, a latch in a test.
@FunctionalInterface
public interface Waiter {
    void await(Duration time);

    /// Real time, cut short when the latch opens.
    static Waiter until(CountDownLatch latch) {
        return time -> {
            try {
                latch.await(time.toMillis(), TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        };
    }
}
