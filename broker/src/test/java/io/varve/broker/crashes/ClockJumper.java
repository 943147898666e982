// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/// Sets the clock of one broker's machine ahead or back for up to three seconds, again and again.
record ClockJumper(Cluster cluster) implements Workload.Client {
    @Override
    public void run(RandomGenerator random) throws InterruptedException {
        AtomicLong errorMs =
                cluster.clockErrorMs(Cluster.BROKERS.get(random.nextInt(Cluster.BROKERS.size())));
        errorMs.set(
                (random.nextBoolean() ? 1 : -1)
                        * random.nextLong(30_000, Duration.ofDays(2).toMillis()));
        try {
            Workload.pause(random, 3_000);
        } finally {
            errorMs.set(0);
        }
        Workload.pause(random, 1_000);
    }
}
