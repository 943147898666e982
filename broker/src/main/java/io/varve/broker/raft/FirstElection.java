// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/// Says how long a peer that has just opened a group waits before it stands for election. Ratis
/// knows only one time for all groups of a server.
///
/// Stateless.
final class FirstElection {
    /// In which the others open the group too; none of them stands as early.
    private static final long OTHERS_OPEN_MS = 200;

    private FirstElection() {}

    /// - The only voter leads at once: there is nobody to wait for.
    /// - One of several waits a part of a second, which gives a new group its leader soon. The
    ///   answers of the others must have time to arrive.
    /// - The one that is to lead a new group stands before the others. If it gets no votes, they
    ///   elect somebody.
    /// - One that joins does not stand before it has heard of a leader.
    ///
    /// Call before the leader hears that this peer runs.
    ///
    /// @param first whether the group is new, and this peer is to lead it
    static void begin(RaftServer.Division division, boolean first) {
        RaftConfiguration members = division.getRaftConf();
        RaftPeerId self = division.getId();
        if (members.getPeer(self) == null) {
            return;
        }
        if (isOnly(self, members.getCurrentPeers()) && members.getPreviousPeers().isEmpty()) {
            lead(division);
        } else if (first) {
            CompletableFuture.delayedExecutor(OTHERS_OPEN_MS, TimeUnit.MILLISECONDS)
                    .execute(() -> lead(division));
        }
    }

    private static boolean isOnly(RaftPeerId self, Collection<RaftPeer> voters) {
        return voters.size() == 1 && voters.iterator().next().getId().equals(self);
    }

    private static void lead(RaftServer.Division division) {
        synchronized (division) { // as Ratis does when the waiting time is over
            DivisionInfo now = division.getInfo();
            if (now.isAlive() && now.isFollower() && now.getLeaderId() == null) {
                RatisInside.stand(division);
            }
        }
    }
}
