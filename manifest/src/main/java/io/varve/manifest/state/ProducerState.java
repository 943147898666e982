// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.state;

import java.util.List;
import java.util.OptionalLong;

/// What a partition remembers of one producer. Immutable.
///
/// @param batches the last batches of this epoch, oldest first, at most [#BATCHES_MAX]
/// @param coordinatorEpoch epoch of the transaction coordinator that wrote the last marker, or -1
///   as in Kafka
/// @param lastTimestampMs the leader's time at the last batch or marker (not the batch's own: Kafka
///   forgets producers that write old CreateTimes)
/// @param openTxnFirstOffset first offset of the open transaction
public record ProducerState(
        long producerId,
        short producerEpoch,
        int coordinatorEpoch,
        long lastTimestampMs,
        OptionalLong openTxnFirstOffset,
        List<ProducerBatch> batches) {
    /// As in Kafka (ProducerStateEntry.NUM_BATCHES_TO_RETAIN).
    public static final int BATCHES_MAX = 5;

    /// In place of the coordinator's epoch: a link copied this producer's batches.
    public static final int OF_SOURCE = -2;

    public ProducerState {
        batches = List.copyOf(batches);
        if (batches.size() > BATCHES_MAX) {
            throw new IllegalArgumentException(
                    "too many batches: producerId=" + producerId + ", n=" + batches.size());
        }
    }

    /// A producer of a link's source without an open transaction. Nothing is known of it, so a
    /// producer of this cluster may have the same id. It is a state all the same, because the index
    /// of a journal can replace a producer and cannot remove one.
    public static ProducerState forgotten(long producerId, long timeMs) {
        return new ProducerState(
                producerId, (short) -1, OF_SOURCE, timeMs, OptionalLong.empty(), List.of());
    }

    /// Whether it wrote to the source of a link, not to this cluster.
    public boolean isOfSource() {
        return coordinatorEpoch == OF_SOURCE;
    }

    /// Whether it wrote nothing for so long that a partition forgets it. A transaction that is open
    /// is never forgotten.
    public boolean isExpired(long nowMs, long maxAgeMs) {
        return openTxnFirstOffset.isEmpty() && nowMs - lastTimestampMs >= maxAgeMs;
    }
}
