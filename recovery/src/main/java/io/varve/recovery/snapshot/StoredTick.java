// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.metadata.Tick;
import java.time.Instant;

/// A tick as it was found in the bucket. Immutable.
///
/// @param storedAt the store's time of the first object that has it
record StoredTick(Tick tick, Instant storedAt) {
    /// Everything that was acknowledged before this time is part of the tick. The earlier of what
    /// the controller's clock and the store's say, since either may be wrong.
    Instant time() {
        Instant byController = Instant.ofEpochMilli(tick.timeMs());
        Instant byStore = storedAt.minusMillis(tick.tookMs());
        return byStore.isBefore(byController) ? byStore : byController;
    }
}
