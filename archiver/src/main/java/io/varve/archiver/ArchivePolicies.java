// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.manifest.PartitionId;
import io.varve.manifest.metadata.HiddenOffsets;
import io.varve.manifest.metadata.RestoreWindow;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// What the topic's configuration asks of the archiver, as it is now. Thread-safe.
public interface ArchivePolicies {
    /// @return the policy of a partition's topic; a default one when the topic is not known (any
    ///   more)
    Policy of(PartitionId partition);

    /// Whether the cluster takes ticks, so that a restore may need more than the newest state.
    default boolean restoresToTicks() {
        return false;
    }

    /// Whether the bucket is a rehearsal's copy of another cluster's. Then the archiver writes what
    /// is new, and leaves the objects of the original alone.
    default boolean isOfCopy() {
        return false;
    }

    /// Whether every broker of the cluster can read a journal that names direct segments.
    default boolean allReadDirectSegments() {
        return true;
    }

    /// The offsets that readers do not get. Compaction lets none of them replace an older record.
    default HiddenOffsets hidden(PartitionId partition) {
        return HiddenOffsets.NONE;
    }

    /// How long the bucket keeps what is removed. Cheap; ask it with the broker's own clock.
    default RestoreWindow window() {
        return RestoreWindow.NONE;
    }

    /// @param retentionMs, retentionBytes over both tiers; empty = unlimited. Bytes are per
    ///   partition, as in Kafka
    /// @param segmentBytes, segmentAgeMs when a segment object is due
    /// @param paused no new segment objects; journals go on
    /// @param deletes false for topics that are only compacted: retention does not apply
    /// @param compaction null for topics that are not compacted
    record Policy(
            OptionalLong retentionMs,
            OptionalLong retentionBytes,
            long segmentBytes,
            long segmentAgeMs,
            boolean paused,
            boolean deletes,
            @Nullable Compaction compaction) {
        /// Of a topic that is not compacted.
        public Policy(
                OptionalLong retentionMs,
                OptionalLong retentionBytes,
                long segmentBytes,
                long segmentAgeMs,
                boolean paused,
                boolean deletes) {
            this(retentionMs, retentionBytes, segmentBytes, segmentAgeMs, paused, deletes, null);
        }
    }

    /// When a topic is compacted, as Kafka has it.
    ///
    /// @param deleteRetentionMs how long tombstones and transaction markers stay
    /// @param lagMinMs what has a younger record stays as it is
    /// @param lagMaxMs a record is compacted when it is this old, however little there is to do
    /// @param dirtyRatioMin compacted when more than this share of the bytes was not yet
    record Compaction(long deleteRetentionMs, long lagMinMs, long lagMaxMs, double dirtyRatioMin) {}
}
