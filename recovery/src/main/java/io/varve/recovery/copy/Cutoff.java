// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.copy;

import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/// The moment of the source that one pass copies. An object is put after all that it names. So the
/// objects from before a moment, listed after it, are a state that a crash could have left. Owner:
/// one thread.
final class Cutoff {
    /// For the clocks of a store's servers, and for the coarse times of files.
    private static final Duration MARGIN = Duration.ofMillis(100);

    private static final Duration FUTURE = Duration.ofSeconds(5);

    private final ObjectStore source;
    private final Instant time;
    private Instant storeTime;

    private Cutoff(ObjectStore source, Instant time) {
        this.source = source;
        this.time = time;
        this.storeTime = time;
    }

    /// Waits for the store's next whole second: some stores tell no finer times.
    static Cutoff next(ObjectStore source, CopyOptions options) throws ObjectStoreException {
        if (source.past().isPresent()) {
            return new Cutoff(source, source.past().get().time());
        }
        Instant now = source.serverTime();
        Instant time = now.truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
        options.await(Duration.between(now, time).plus(MARGIN));
        return new Cutoff(source, time);
    }

    long ms() {
        return time.toEpochMilli();
    }

    /// An object that is dated in the future was put by another clock, and counts as old.
    boolean includes(ObjectInfo object) throws ObjectStoreException {
        Instant put = object.lastModified();
        if (put.isBefore(time) || source.past().isPresent()) {
            return true;
        }
        if (put.isAfter(storeTime.plus(FUTURE))) {
            storeTime = source.serverTime();
        }
        return put.isAfter(storeTime.plus(FUTURE));
    }
}
