// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.rebuild;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The answers of the routes that rebuild a data shard.
public interface RebuildView {

    /// How far a rebuild is.
    enum State {
        planned,
        /// An earlier run has closed the old replicas.
        closed,
        /// The new replicas are placed.
        opened,
        done
    }

    /// @param replicas brokers that carry the shard afterwards
    /// @param survivors brokers that still have a replica; what they know to be committed is kept
    /// @param completeUntil what was acknowledged before this time is kept; null when nothing says
    /// @param transactions those that are open and that the rebuild ends
    /// @param warnings what else users may notice, a sentence each
    record Rebuild(
            int shard,
            State state,
            List<Integer> replicas,
            List<Integer> survivors,
            @Nullable String completeUntil,
            List<PartitionEnd> partitions,
            List<LoweredOffset> loweredOffsets,
            List<EndedTransaction> transactions,
            List<String> warnings) {}

    /// @param endOffset where it ends afterwards, before any markers
    /// @param knownLost offsets after that which a group or a replica has seen; more may be lost
    record PartitionEnd(String topic, int partition, long endOffset, long knownLost) {}

    record LoweredOffset(String group, String topic, int partition, long from, long to) {}

    /// @param committed false when it is aborted
    record EndedTransaction(
            String topic, int partition, long producerId, long firstOffset, boolean committed) {}

    /// @param noTick why no tick was taken; null when one was
    record Finished(int leader, @Nullable String noTick) {}

    /// The shard must not or cannot be rebuilt: why, and what to do.
    final class RefusedException extends Exception {
        private static final long serialVersionUID = 1L;

        public RefusedException(String message) {
            super(message);
        }
    }
}
