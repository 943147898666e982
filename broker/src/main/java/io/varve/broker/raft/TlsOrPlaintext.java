// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import io.varve.broker.config.PeerTlsMode;
import io.varve.broker.network.RefusalLog;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelFutureListener;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.handler.codec.ByteToMessageDecoder;
import org.jspecify.annotations.Nullable;

/// Decides by its first byte whether a connection of another broker gets TLS, goes on in plaintext,
/// or is refused. Owner: the connection's event loop.
final class TlsOrPlaintext extends ByteToMessageDecoder {
    /// Begins TLS; gRPC begins with `P`, a line with `V`.
    private static final byte HANDSHAKE_RECORD = 22;

    /// TLS's fatal alert `handshake_failure`. It tells the peer why it is refused.
    private static final byte[] ALERT = {21, 3, 3, 0, 2, 2, 40};

    /// As long as Netty gives a handshake.
    private static final long FIRST_BYTE_LIMIT_MS = 10_000;

    private final @Nullable PeerTls tls;
    private final RefusalLog refusals;
    private @Nullable Future<?> limit;
    private boolean refused;

    /// @param tls null for a broker without certificates
    TlsOrPlaintext(@Nullable PeerTls tls, RefusalLog refusals) {
        this.tls = tls;
        this.refusals = refusals;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        limit =
                context.executor()
                        .schedule(
                                () -> {
                                    var _ = context.close();
                                },
                                FIRST_BYTE_LIMIT_MS,
                                TimeUnit.MILLISECONDS);
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) {
        if (limit != null) {
            limit.cancel(false);
        }
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        boolean withTls = in.getByte(in.readerIndex()) == HANDSHAKE_RECORD;
        if (refused) {
            in.skipBytes(in.readableBytes());
        } else if (tls == null) {
            if (withTls) {
                refusals.say(
                        "peer connects with TLS, and this broker has no raft.tls.dir: peer={}; step 1 must be done on all brokers first; {}",
                        context.channel().remoteAddress(),
                        PeerTlsMode.STEPS);
            }
            context.pipeline().remove(this); // gRPC's answer tells a peer with TLS why it fails
        } else if (withTls) {
            context.pipeline().replace(this, null, tls.accepted(context.alloc()));
        } else if (tls.acceptsPlaintext()) {
            tls.countPlaintext(context.channel());
            context.pipeline().remove(this);
        } else {
            in.skipBytes(in.readableBytes());
            refuse(context);
        }
    }

    private void refuse(ChannelHandlerContext context) {
        refused = true;
        refusals.say(
                "peer refused, it connects in plaintext and this broker has raft.tls.mode=require: peer={}; if it is a broker, step 2 must be done on all brokers first; {}",
                context.channel().remoteAddress(),
                PeerTlsMode.STEPS);
        var _ =
                context.writeAndFlush(Unpooled.copiedBuffer(ALERT))
                        .addListener(ChannelFutureListener.CLOSE);
    }
}
