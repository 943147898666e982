// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.Epoll;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.EpollEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;

/// Makes the thread that writes a shard's log. It is an event loop, and also carries the shard's
/// lines between brokers: a follower reads a frame, writes it, flushes and answers without waking
/// another thread. Stateless.
public final class LogThreads {
    private LogThreads() {}

    /// Of the same kind as gRPC's loops, from which it takes connections over.
    public static ExecutorService create(ThreadFactory threads) {
        EventLoopGroup one =
                Epoll.isAvailable()
                        ? new EpollEventLoopGroup(1, threads)
                        : new NioEventLoopGroup(1, threads);
        return one.next();
    }
}
