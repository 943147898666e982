// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;

/// Tells Ratis that an observer has arrived in its group.
///
/// Ratis 3.3.0 notes that of new voters only. An observer stays one that is being taken in, for as
/// long as the leader leads: it cannot become a voter that may vote, and when the next change of
/// members fails, the leader sends it nothing any more.
///
/// Owner: the appender's thread.
final class ObserverArrival {
    private final RaftServer.Division group;
    private final FollowerInfo follower;
    private boolean told;

    ObserverArrival(RaftServer.Division group, FollowerInfo follower) {
        this.group = group;
        this.follower = follower;
    }

    /// Members that are being taken in are not in the configuration yet.
    void tell() {
        if (told
                || group.getRaftConf().getCurrentPeers(RaftPeerRole.LISTENER).stream()
                        .noneMatch(peer -> peer.getId().equals(follower.getId()))) {
            return;
        }
        RatisInside.markCaughtUp(follower);
        told = true;
    }
}
