// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.lag;

/// What a partition's leader says of a [Position].
///
/// @param ageMs of the first record from there on; 0 when there is none
/// @param retentionLeftMs until that record may be deleted
record Standing(long startOffset, long endOffset, long ageMs, long retentionLeftMs) {
    static final long UNKNOWN = Long.MIN_VALUE;
    static final long NEVER = Long.MAX_VALUE;
    static final Standing NO_ANSWER = new Standing(UNKNOWN, UNKNOWN, UNKNOWN, UNKNOWN);

    boolean answered() {
        return endOffset != UNKNOWN;
    }

    /// @param done records after the offset that a share group is done with
    Lag lagAt(long offset, long done) {
        if (!answered()) {
            return Lag.UNKNOWN;
        }
        long records = Math.max(0, endOffset - offset - done);
        if (records == 0) {
            return Lag.NONE;
        }
        long missed = Math.clamp(startOffset - offset, 0, records);
        long left = missed > 0 ? 0 : retentionLeftMs;
        return new Lag(
                1,
                records,
                ageMs == UNKNOWN ? null : ageMs,
                left == UNKNOWN || left == NEVER ? null : left,
                left != UNKNOWN,
                missed);
    }
}
