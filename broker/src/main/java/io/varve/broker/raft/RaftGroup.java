// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/// This broker's replica of a shard's Raft group, as the shard uses it; simulations play it.
/// Nothing is known and nothing happens before the group is open.
public interface RaftGroup {
    /// Who hands a frame to Raft.
    interface Submitter {
        /// The frame is in the leader's log: it may commit from now on, whatever else happens.
        /// Called in [#submit], before the frame goes to any disk.
        void logged(LogPosition position);

        /// Leadership was lost while the frame was pending: it may commit or not.
        void lost(String why);
    }

    /// Appends a frame to the leader's log and starts replicating it. One thread, whose call order
    /// is the log's order. Neither buffer is copied: they must not change any more. What applying
    /// the frame did, [ReplicatedLog#apply] knows.
    ///
    /// @return why the frame is not in the log and never will be; empty when it was logged
    Optional<String> submit(ByteBuffer table, ByteBuffer body, Submitter submitter);

    /// This broker's part in the group now.
    RaftRole role();

    /// Gives up leadership, if it is held. A group of one elects itself again, in a new term.
    void stepDown();

    /// Hands leadership to a member that has the whole log; for the leader.
    ///
    /// @return fails when the other did not take over in time
    CompletableFuture<Void> transferTo(RaftPeerName next, Duration limit);

    /// Whether a ready leader here heard a majority of its group within `limit`.
    boolean heardMajorityWithin(Duration limit);

    /// Lets go of log entries up to `lastIndex`, inclusive. Never above the shown snapshot.
    void purge(long lastIndex);

    /// First index that Raft's log still holds here.
    OptionalLong logStart();

    /// Term of an entry that Raft's log holds here.
    OptionalLong termAt(long index);
}
