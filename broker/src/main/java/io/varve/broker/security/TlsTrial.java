// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.security;

import io.varve.objectstore.Causes;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManagerFactory;

/// Tries keys and certificates by a handshake in memory, before any connection depends on them.
/// Stateless.
final class TlsTrial {
    private TlsTrial() {}

    /// As a client that trusts the end of the listener's chain. A store may hold a key that is no
    /// longer valid beside the one that is served.
    ///
    /// @throws IllegalArgumentException no client could connect: why
    static void ofListener(TlsStores stores) {
        if (stores.keys().isEmpty()) {
            throw new IllegalArgumentException("the key store has no private key");
        }
        List<KeyChain> sound =
                stores.keys().stream().filter(key -> key.problem().isEmpty()).toList();
        if (sound.isEmpty()) {
            throw new IllegalArgumentException(firstProblem(stores).orElseThrow());
        }
        try {
            connect(stores, sound, "");
        } catch (SSLException e) {
            throw new IllegalArgumentException(
                    firstProblem(stores).orElse("no client could connect: " + Causes.of(e)), e);
        }
    }

    private static Optional<String> firstProblem(TlsStores stores) {
        return stores.keys().stream().flatMap(key -> key.problem().stream()).findFirst();
    }

    /// Whether a client that checks names accepts the certificate for this host.
    static boolean names(TlsStores stores, String host) {
        try {
            connect(stores, stores.keys(), host);
            return true;
        } catch (SSLException _) {
            return false;
        }
    }

    /// As another broker with the same authorities: both sides check a certificate.
    ///
    /// @param host at which other brokers reach this one; empty: not checked
    /// @throws IllegalArgumentException no broker could connect: why
    static void betweenBrokers(TlsStores stores, String host) {
        ofListener(stores);
        String subject = KeyChain.subject(stores.keys().getFirst().own());
        SSLEngine server = stores.engines().createServerSslEngine("", 0);
        server.setNeedClientAuth(true);
        try {
            Handshake.between(stores.engines().createClientSslEngine("", 0, ""), server);
        } catch (SSLException e) {
            String why = Causes.of(e);
            throw new IllegalArgumentException(
                    why.contains("PKIX") || why.contains("Empty client certificate")
                            ? "broken chain: no authority of ca.crt has signed tls.crt: subject="
                                    + subject
                                    + "; add the authority to ca.crt, or the intermediate certificates to tls.crt"
                            : "no other broker could connect: subject=" + subject + ": " + why,
                    e);
        }
        if (!host.isEmpty() && !names(stores, host)) {
            throw new IllegalArgumentException(
                    "certificate is not for the address at which other brokers reach this one: subject="
                            + subject
                            + ", host="
                            + host);
        }
    }

    private static void connect(TlsStores stores, List<KeyChain> trusted, String host)
            throws SSLException {
        SSLEngine server = stores.engines().createServerSslEngine("", 0);
        server.setNeedClientAuth(false);
        SSLEngine client = trusting(trusted).createSSLEngine(host, 0);
        client.setUseClientMode(true);
        SSLParameters parameters = client.getSSLParameters();
        parameters.setProtocols(server.getEnabledProtocols());
        parameters.setCipherSuites(client.getSupportedCipherSuites());
        parameters.setEndpointIdentificationAlgorithm(host.isEmpty() ? "" : "HTTPS");
        client.setSSLParameters(parameters);
        Handshake.between(client, server);
    }

    private static SSLContext trusting(List<KeyChain> chains) {
        try {
            KeyStore anchors = KeyStore.getInstance("PKCS12");
            anchors.load(null, null);
            for (KeyChain chain : chains) {
                anchors.setCertificateEntry(
                        "anchor" + anchors.size(), chain.certificates().getLast());
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(anchors);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("every JVM has TLS and PKCS12", e);
        }
    }
}
