// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/// Ratis's gRPC transport, with a [FollowerAppender] for each follower. Ratis makes an instance by
/// the class's name.
final class RaftTransport implements RpcType {
    private static final String LINES = Lines.class.getName();

    /// Gives the transport what it sends entries with.
    static void setLines(Parameters parameters, Lines lines) {
        parameters.put(LINES, lines, Lines.class);
    }

    @Override
    public String name() {
        return RaftTransport.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        Lines lines = parameters.getNonNull(LINES, Lines.class);
        // For each leadership, the members that have an appender.
        Map<LeaderState, Set<RaftPeerId>> served = Collections.synchronizedMap(new WeakHashMap<>());
        return new GrpcFactory(parameters) {
            @Override
            public LogAppender newLogAppender(
                    RaftServer.Division server, LeaderState state, FollowerInfo follower) {
                boolean first =
                        served.computeIfAbsent(state, _ -> ConcurrentHashMap.newKeySet())
                                .add(follower.getId());
                // Ratis counts the answers to the second one.
                return first
                                && !follower.getId().equals(server.getId())
                                && IdleAppender.hasBothRoles(server.getRaftConf(), follower.getId())
                        ? new IdleAppender(server, state, follower)
                        : new FollowerAppender(server, state, follower, lines);
            }
        };
    }
}
