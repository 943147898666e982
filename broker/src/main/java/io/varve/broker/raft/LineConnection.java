// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import io.varve.broker.config.HostPort;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.netty.bootstrap.Bootstrap;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelFuture;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoop;
import org.apache.ratis.thirdparty.io.netty.channel.WriteBufferWaterMark;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.Epoll;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.EpollChannelOption;
import org.apache.ratis.thirdparty.io.netty.handler.codec.ByteToMessageDecoder;
import org.apache.ratis.util.NettyUtils;
import org.jspecify.annotations.Nullable;

/// The leader's end of a connection for a line ([LineProtocol]): greets, and passes on what the
/// follower answers. Owner: the group's log thread.
final class LineConnection extends ByteToMessageDecoder {
    private static final int CONNECT_LIMIT_MS = 3_000;

    /// A firewall may forget a connection that is quiet for some minutes.
    private static final int KEEP_ALIVE_S = 15;

    /// What waits in this process for the socket: above the second, no more is sent.
    private static final WriteBufferWaterMark WAITING_BYTES =
            new WriteBufferWaterMark(512 << 10, 1 << 20);

    private final HostPort address;
    private final @Nullable PeerTls tls;
    private final LineProtocol.Greeting greeting;
    private final LeaderLine line;
    private boolean accepted;

    /// @param tls null for plaintext
    LineConnection(
            HostPort address,
            @Nullable PeerTls tls,
            LineProtocol.Greeting greeting,
            LeaderLine line) {
        this.address = address;
        this.tls = tls;
        this.greeting = greeting;
        this.line = line;
    }

    /// Looks the name up, which may take seconds, and connects. In any case the line hears of the
    /// end.
    ///
    /// @param attempt the follower may listen at only one of its name's addresses
    void open(EventLoop loop, int attempt) {
        try {
            InetAddress[] all = InetAddress.getAllByName(address.host());
            Bootstrap bootstrap =
                    new Bootstrap()
                            .group(loop)
                            .channel(NettyUtils.getSocketChannelClass(loop.parent()))
                            .option(ChannelOption.TCP_NODELAY, true)
                            .option(ChannelOption.SO_KEEPALIVE, true)
                            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_LIMIT_MS)
                            .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WAITING_BYTES)
                            .handler(this);
            if (Epoll.isAvailable()) {
                bootstrap.option(EpollChannelOption.TCP_KEEPIDLE, KEEP_ALIVE_S);
            }
            var _ =
                    bootstrap
                            .connect(all[Math.floorMod(attempt, all.length)], address.port())
                            .addListener((ChannelFuture made) -> tellEnd(made));
        } catch (UnknownHostException | RejectedExecutionException _) {
            line.closed(); // entries go through gRPC, which reports the name
        }
    }

    private void tellEnd(ChannelFuture made) {
        if (made.isSuccess()) {
            var _ = made.channel().closeFuture().addListener(_ -> line.closed());
        } else {
            line.closed();
        }
    }

    /// Past the handler of TLS, which would wait to say goodbye. Any thread.
    static void abort(Channel channel) {
        ChannelHandlerContext first = channel.pipeline().firstContext();
        var _ = first == null ? channel.close() : first.close();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        PeerTls wanted = tls;
        if (wanted != null) {
            context.pipeline()
                    .addBefore(
                            context.name(),
                            null,
                            wanted.connecting(context.alloc(), address.host(), address.port()));
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        var _ = context.writeAndFlush(greeting.encode());
        var _ =
                context.executor()
                        .schedule(
                                () -> {
                                    if (!accepted) {
                                        abort(context.channel());
                                    }
                                },
                                CONNECT_LIMIT_MS,
                                TimeUnit.MILLISECONDS);
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (!accepted && in.readableBytes() >= LineProtocol.HELLO_BYTES) {
            accepted = LineProtocol.skipHello(in);
            if (accepted) {
                line.accepted(context.channel());
            } else {
                in.skipBytes(in.readableBytes());
                line.refused();
                abort(context.channel());
            }
        }
        while (accepted && in.readableBytes() >= LineProtocol.ANSWER_BYTES) {
            line.answered(in.readLong(), in.readLong());
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (context.channel().isWritable()) {
            line.sendSoon();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        line.failed(cause);
        abort(context.channel());
    }
}
