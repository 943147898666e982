// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.coordinator;

import java.time.InstantSource;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Time;

/// The broker's clock for Kafka's coordinators. Thread-safe.
record BrokerTime(InstantSource clock) implements Time {
    @Override
    public long milliseconds() {
        return clock.millis();
    }

    @Override
    public long nanoseconds() {
        return System.nanoTime();
    }

    @Override
    public void sleep(long ms) {
        Time.SYSTEM.sleep(ms);
    }

    @Override
    public void waitObject(Object monitor, Supplier<Boolean> condition, long deadlineMs)
            throws InterruptedException {
        Time.SYSTEM.waitObject(
                monitor, condition, Time.SYSTEM.milliseconds() + deadlineMs - milliseconds());
    }
}
