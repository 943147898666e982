// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/// Ratis's gRPC transport, with a [FollowerAppender] for each follower. Ratis makes an instance by
/// the class's name.
final class RaftTransport implements RpcType {
    private static final String BODIES = BodySender.class.getName();

    /// Gives the transport what it sends bodies with.
    static void setBodies(Parameters parameters, BodySender bodies) {
        parameters.put(BODIES, bodies, BodySender.class);
    }

    @Override
    public String name() {
        return RaftTransport.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        BodySender bodies = parameters.getNonNull(BODIES, BodySender.class);
        return new GrpcFactory(parameters) {
            @Override
            public LogAppender newLogAppender(
                    RaftServer.Division server, LeaderState state, FollowerInfo follower) {
                return new FollowerAppender(server, state, follower, bodies);
            }
        };
    }
}
