// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import io.varve.broker.config.PeerTlsMode;
import io.varve.broker.security.PeerCertificates;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
import org.jspecify.annotations.Nullable;

/// Mutual TLS for everything that brokers say to each other: Ratis's messages, lines, and other
/// questions. Both sides show a certificate, and the one that is connected to must have the address
/// in it. While TLS is being switched on, the [PeerTlsMode] leaves some connections in plaintext.
/// Thread-safe.
public final class PeerTls {
    private final GrpcTlsConfig config;
    private final SslContext server;
    private final SslContext client;
    private final PeerTlsMode mode;
    private final AtomicInteger plaintextConnections = new AtomicInteger();

    /// TLS only.
    public PeerTls(PeerCertificates certificates) {
        this(certificates, PeerTlsMode.REQUIRE);
    }

    public PeerTls(PeerCertificates certificates, PeerTlsMode mode) {
        this.mode = mode;
        config = new GrpcTlsConfig(certificates.keys(), certificates.trust(), true);
        server = GrpcUtil.buildSslContextForServer(config);
        client = GrpcUtil.buildSslContextForClient(config);
    }

    /// What a broker's own connections to others use; null for plaintext.
    static @Nullable PeerTls outgoing(@Nullable PeerTls tls) {
        return tls == null || tls.mode == PeerTlsMode.ALLOW ? null : tls;
    }

    public boolean acceptsPlaintext() {
        return mode != PeerTlsMode.REQUIRE;
    }

    /// Connections in plaintext that were accepted and are open.
    public int plaintextConnections() {
        return plaintextConnections.get();
    }

    void countPlaintext(Channel accepted) {
        plaintextConnections.incrementAndGet();
        var _ = accepted.closeFuture().addListener(_ -> plaintextConnections.decrementAndGet());
    }

    /// For Ratis's own connections.
    GrpcTlsConfig config() {
        return config;
    }

    /// For connections of gRPC.
    SslContext client() {
        return client;
    }

    SslHandler accepted(ByteBufAllocator allocator) {
        return server.newHandler(allocator);
    }

    SslHandler connecting(ByteBufAllocator allocator, String host, int port) {
        SslHandler handler = client.newHandler(allocator, host, port);
        SSLEngine engine = handler.engine();
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(parameters);
        return handler;
    }
}
