// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.mount;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// When something was last read in a writer's bucket, and why not since. Written by one thread,
/// read by any.
final class Freshness {
    private volatile long readNs;
    private volatile @Nullable String failure;

    /// @param sinceNs from when it is wanted
    Freshness(long sinceNs) {
        readNs = sinceNs;
    }

    /// @param beganNs before the first request
    void read(long beganNs) {
        readNs = beganNs;
        failure = null;
    }

    void failed(String why) {
        failure = why;
    }

    long staleMs(long nowNs) {
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(nowNs - readNs));
    }

    /// A failure that passes within the promised delay is none.
    Optional<String> problem(long nowNs) {
        return staleMs(nowNs) <= MountStatus.STALE_MS
                ? Optional.empty()
                : Optional.of(
                        Objects.requireNonNullElse(failure, "the writer's bucket does not answer"));
    }

    static String unreadable(Exception failure) {
        return "the writer's bucket cannot be read: " + failure.getMessage();
    }
}
