// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.network;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.varve.broker.security.ListenerSecurity;
import io.varve.objectstore.Causes;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.KafkaException;

/// Stands behind the TLS of a connection: learns from the client's certificate who it is, and says
/// in one line why a handshake failed. Owner: the connection's event loop.
final class TlsGate extends ChannelInboundHandlerAdapter {
    /// Alerts that a client sends about the certificate that it was shown.
    private static final Pattern DISTRUST =
            Pattern.compile("(?i)alert.*(unknown_ca|certificate_unknown|bad_certificate)");

    private final ListenerSecurity security;
    private final Caller caller;
    private final InetSocketAddress client;
    private final NetworkCounters counters;

    TlsGate(
            ListenerSecurity security,
            Caller caller,
            InetSocketAddress client,
            NetworkCounters counters) {
        this.security = security;
        this.caller = caller;
        this.client = client;
        this.counters = counters;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslCloseCompletionEvent end && end.isSuccess()) {
            // Some clients wait for this answer before they close. The socket stays open, so that
            // requests that came before the end are still taken.
            ChannelFuture _ = context.pipeline().get(SslHandler.class).closeOutbound();
        }
        if (!(event instanceof SslHandshakeCompletionEvent done)) {
            context.fireUserEventTriggered(event);
            return;
        }
        Throwable failure = done.cause();
        if (failure instanceof ClosedChannelException) {
            ChannelFuture _ = context.close(); // a load balancer looks whether somebody listens
        } else if (failure != null) {
            refuse(context, failure);
        } else if (caller.login() == null) {
            try {
                SslHandler tls = context.pipeline().get(SslHandler.class);
                caller.is(security.principal(tls.engine().getSession(), client.getAddress()));
            } catch (KafkaException e) {
                refuse(context, e);
            }
        }
    }

    private void refuse(ChannelHandlerContext context, Throwable failure) {
        counters.refusedHandshake();
        counters.refusals().say("TLS handshake failed: client={}, why={}", client, reason(failure));
        ChannelFuture _ = context.close();
    }

    static String reason(Throwable failure) {
        if (failure instanceof NotSslRecordException) {
            return "client does not speak TLS";
        }
        String why = Causes.of(failure);
        return DISTRUST.matcher(why).find()
                ? "client does not trust this broker's certificate; give it the authority that signed it: "
                        + why
                : why;
    }

    /// Of a failed handshake the event has told; of what comes later the client's leaving tells.
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        if (failure instanceof SSLException
                || (failure instanceof DecoderException
                        && failure.getCause() instanceof SSLException)) {
            ChannelFuture _ = context.close();
        } else {
            context.fireExceptionCaught(failure);
        }
    }
}
