// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.metadata.RestoreWindow;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.RecoveryException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.Uuid;

/// The times for which a past state of a cluster can be asked. Immutable.
///
/// The window ends when the cluster last ran: without brokers nothing is deleted. A topic with a
/// shorter window of its own may lack records at the older times.
///
/// @param from the oldest time
/// @param newestTick the time of the newest tick; every later time until now gives that tick
/// @param now the store's time
/// @param window the longest one in force
/// @param ranUntil when the cluster last ran
/// @param windows those of the cluster and its topics
public record RestorableTimes(
        Instant from,
        Instant newestTick,
        Instant now,
        Duration window,
        Instant ranUntil,
        RestoreWindow windows) {
    /// @return empty when the bucket has no tick
    /// @throws RecoveryException the bucket holds no cluster
    public static Optional<RestorableTimes> of(ObjectStore store)
            throws ObjectStoreException, RecoveryException {
        return new TickFinder(store).restorable();
    }

    /// The oldest time for topics that set no window.
    public Instant fromForCluster() {
        return orNewest(windows.oldestMs(ranUntil.toEpochMilli()));
    }

    /// The oldest time for a topic.
    public Instant fromFor(Uuid topicId) {
        return orNewest(windows.oldestMs(topicId, ranUntil.toEpochMilli()));
    }

    private Instant orNewest(OptionalLong oldestMs) {
        return Instant.ofEpochMilli(
                Math.max(
                        from.toEpochMilli(),
                        Math.min(oldestMs.orElse(Long.MAX_VALUE), newestTick.toEpochMilli())));
    }

    /// For a message.
    public String text() {
        return "any time from "
                + from
                + " until now can be restored, the newest cut is of "
                + newestTick;
    }
}
