// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cold;

import io.varve.broker.state.PartitionView;
import io.varve.manifest.PartitionId;

/// A partition whose records are all in another cluster's bucket. [#id] and [#topicName] are this
/// cluster's; [#state] and [#shard] are the writer's. Thread-safe.
public interface ForeignPartition extends PartitionView {
    ForeignShard objects();

    @Override
    default PartitionId storedId() {
        return state().id();
    }

    /// The partition as it is now, for a read whose offsets and transactions must agree. The same
    /// object until the partition changes.
    ForeignPartition pinned();

    /// A reader has asked for an offset that the writer has deleted.
    void overtaken(long offset, long logStart);

    /// A read has met an object that is missing or damaged.
    void unreadable(String message);
}
