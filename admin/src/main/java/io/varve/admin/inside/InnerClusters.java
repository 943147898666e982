// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.inside;

import io.varve.admin.CommandFailure;
import io.varve.broker.http.HttpUser;
import io.varve.broker.http.InnerCalls;
import io.varve.recovery.Failure;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Opens the cluster for the requests of a broker's users. Their quotas hold from one request to
/// the next. Thread-safe.
public final class InnerClusters {
    /// Each has a thread, and holds the answers of one page.
    private static final int OPEN_MAX = 64;

    private static final Duration TURN_LIMIT = Duration.ofSeconds(10);

    private final InnerCalls calls;
    private final InstantSource clock;
    private final Semaphore turns = new Semaphore(OPEN_MAX, true);
    private final Throttles throttles;

    public InnerClusters(InnerCalls calls, InstantSource clock) {
        this.calls = calls;
        this.clock = clock;
        throttles = new Throttles(clock);
    }

    /// The caller closes it.
    ///
    /// @throws CommandFailure too many requests are under way
    public InnerCluster open(HttpUser user) throws CommandFailure, InterruptedException {
        if (!turns.tryAcquire(TURN_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new CommandFailure(
                    CommandFailure.Kind.UNAVAILABLE,
                    new Failure(
                            "the console of this broker is busy",
                            "requests=" + OPEN_MAX,
                            "try again, or use another broker"));
        }
        return new InnerCluster(calls, user, throttles, clock, turns::release);
    }
}
