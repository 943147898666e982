// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.lag;

import org.jspecify.annotations.Nullable;

/// How far a group is behind in some partitions. A value that is not known for one of them is null.
///
/// @param partitions those in which the group has an offset
/// @param records from the group's offsets to the ends, as Kafka's tools count
/// @param timeMs age of the oldest record that it has not read, by that record's timestamp
/// @param retentionLeftMs until retention may delete such a record, if the group reads no more.
///   Null also where retention never will
/// @param retentionKnown tells those two cases apart
/// @param missedRecords of `records`, those that were deleted before the group read them
public record Lag(
        int partitions,
        @Nullable Long records,
        @Nullable Long timeMs,
        @Nullable Long retentionLeftMs,
        boolean retentionKnown,
        long missedRecords) {
    /// Of a group without offsets: where it will begin is up to its members.
    public static final Lag NO_OFFSETS = new Lag(0, null, null, null, true, 0);

    /// Of one partition whose leader does not answer.
    public static final Lag UNKNOWN = new Lag(1, null, null, null, false, 0);

    /// Of one partition that is read to its end.
    public static final Lag NONE = new Lag(1, 0L, 0L, null, true, 0);

    /// Records add up; of the times, the worse one counts.
    public Lag plus(Lag other) {
        if (partitions == 0 || other.partitions == 0) {
            return partitions == 0 ? other : this;
        }
        long missed = missedRecords + other.missedRecords;
        boolean known = missed > 0 || (retentionKnown && other.retentionKnown);
        Long left =
                retentionLeftMs == null
                                || (other.retentionLeftMs != null
                                        && other.retentionLeftMs < retentionLeftMs)
                        ? other.retentionLeftMs
                        : retentionLeftMs;
        return new Lag(
                partitions + other.partitions,
                records == null || other.records == null ? null : records + other.records,
                timeMs == null || other.timeMs == null ? null : Math.max(timeMs, other.timeMs),
                known ? left : null,
                known,
                missed);
    }
}
