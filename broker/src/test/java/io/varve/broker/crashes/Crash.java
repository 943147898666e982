// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import java.time.Instant;

/// What a disaster left of a cluster. Immutable.
///
/// @param left the changes of the bucket that are left
/// @param oldest all changes in front of this position are left
/// @param newest no change behind this position is left; differs from `oldest` only for a copy
record Crash(Life life, String name, BucketHistory left, int oldest, int newest) {
    boolean isCopy() {
        return oldest < newest;
    }

    /// Whether the bucket may show an effect of the call.
    boolean mayKnow(Call call) {
        return call.asked.position() < newest;
    }

    /// The time of the newest change that is left.
    Instant time() {
        return left.changes().getLast().time();
    }
}
