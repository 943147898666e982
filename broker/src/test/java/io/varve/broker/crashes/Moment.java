// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import java.time.Instant;

/// A point in a cluster's life. Immutable.
///
/// @param position number of puts and deletes that the bucket had seen
record Moment(int position, Instant time) {
    /// For everything that an earlier restore brought back.
    static final Moment BEGINNING = new Moment(0, Instant.MIN);

    /// For a request that was not sent, or not answered.
    static final Moment NEVER = new Moment(Integer.MAX_VALUE, Instant.MAX);
}
