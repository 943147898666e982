// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import io.varve.broker.network.RefusalLog;
import io.varve.objectstore.Causes;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelPipeline;
import org.apache.ratis.thirdparty.io.netty.handler.codec.ByteToMessageDecoder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslCloseCompletionEvent;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandshakeCompletionEvent;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;
import org.jspecify.annotations.Nullable;

/// Lets gRPC's listener serve lines too ([LineProtocol]): their first bytes tell them apart.
///
/// [TlsOrPlaintext] stands in front of [FirstBytes], for both protocols alike.
///
/// Thread-safe.
final class SharedListener implements InternalProtocolNegotiator.ProtocolNegotiator {
    /// For the rest of a greeting.
    private static final long GREETING_LIMIT_MS = 10_000;

    private final InternalProtocolNegotiator.ProtocolNegotiator grpc =
            InternalProtocolNegotiators.serverPlaintext();
    private final Lines lines;
    private final @Nullable PeerTls tls;
    private final RefusalLog refusals = new RefusalLog(System::nanoTime);

    /// @param tls null for plaintext
    SharedListener(Lines lines, @Nullable PeerTls tls) {
        this.tls = tls;
        this.lines = lines;
    }

    @Override
    public AsciiString scheme() {
        return grpc.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler handler) {
        return new FirstBytes(handler);
    }

    /// Called when gRPC's server has stopped.
    @Override
    public void close() {
        grpc.close();
    }

    /// Stands before gRPC's handlers until it knows whose connection this is.
    private final class FirstBytes extends ByteToMessageDecoder {
        private final GrpcHttp2ConnectionHandler http2;
        private Object begin = "";

        FirstBytes(GrpcHttp2ConnectionHandler http2) {
            this.http2 = http2;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            context.pipeline().addBefore(context.name(), null, new TlsOrPlaintext(tls, refusals));
        }

        /// gRPC starts its side with an event, which is kept for later. A peer whose handshake
        /// fails has been read no further.
        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof SslHandshakeCompletionEvent done) {
                if (!done.isSuccess()) {
                    refuse(context, done.cause());
                }
            } else if (!(event instanceof SslCloseCompletionEvent)) {
                begin = event;
            }
        }

        private void refuse(ChannelHandlerContext context, Throwable why) {
            refusals.say(
                    "peer refused, it shows no valid certificate of a broker: peer={}, why={}",
                    context.channel().remoteAddress(),
                    Causes.of(why));
            var _ = context.close();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            var _ = context.close(); // an event has told why
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            if (in.readableBytes() < LineProtocol.HELLO_BYTES) {
                return;
            }
            if (LineProtocol.skipHello(in)) {
                takeOver(context);
            } else {
                context.pipeline().addAfter(context.name(), null, grpc.newHandler(http2));
                context.fireUserEventTriggered(begin);
            }
            context.pipeline().remove(this); // what it has read goes on to the next handler
        }

        private void takeOver(ChannelHandlerContext context) {
            ChannelPipeline pipeline = context.pipeline();
            while (pipeline.last() != this) {
                pipeline.removeLast();
            }
            http2.notifyUnused();
            pipeline.addLast(new Greeted());
        }
    }

    /// Reads the rest of a leader's greeting. The leader sends nothing more until it is answered.
    private final class Greeted extends ByteToMessageDecoder {
        private @Nullable Future<?> limit;

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            limit =
                    context.executor()
                            .schedule(
                                    () -> LineConnection.abort(context.channel()),
                                    GREETING_LIMIT_MS,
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
            LineProtocol.Greeting.decode(in)
                    .ifPresent(greeting -> {
                        context.pipeline().remove(this);
                        lines.accept(context.channel(), greeting);
                    });
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            LineConnection.abort(context.channel());
        }
    }
}
