// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.security;

import io.varve.objectstore.Causes;
import java.security.GeneralSecurityException;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.security.auth.x500.X500Principal;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// TLS of one listener, as Kafka's `ssl.*` settings describe it. New connections use the newest
/// files that passed a [TlsTrial]. Thread-safe.
final class TlsEngines {
    private static final Logger LOG = LoggerFactory.getLogger(TlsEngines.class);

    private final String listener;
    private volatile Tried current;
    private String lastFailure = "";

    /// @param files what the key store and the trust store held just before they were read
    private record Tried(Map<String, ?> settings, List<String> files, TlsStores stores) {}

    /// @param settings of the listener, without its prefix
    /// @throws IllegalArgumentException they cannot be used: why
    TlsEngines(String listener, Map<String, ?> settings) {
        this.listener = listener;
        current = tried(settings);
    }

    private static List<String> files(Map<String, ?> settings) {
        return List.of(
                TlsStores.content(settings, SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG),
                TlsStores.content(settings, SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG));
    }

    private static Tried tried(Map<String, ?> settings) {
        require(settings);
        List<String> files = files(settings);
        try {
            TlsStores stores = TlsStores.read(settings);
            requireProtocol(stores.engines().createServerSslEngine("", 0));
            requireAuthority(settings, stores);
            TlsTrial.ofListener(stores);
            return new Tried(new HashMap<>(settings), files, stores);
        } catch (IllegalArgumentException | GeneralSecurityException e) {
            Object file = settings.get(SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG);
            throw new IllegalArgumentException(
                    e.getMessage() + (file == null ? "" : " (ssl.keystore.location=" + file + ")"),
                    e);
        }
    }

    /// Without its password a PKCS12 file looks empty.
    private static void requireAuthority(Map<String, ?> settings, TlsStores stores) {
        Object file = settings.get(SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG);
        if (file != null
                && stores.trusted().isEmpty()
                && !"none".equals(settings.get(BrokerSecurityConfigs.SSL_CLIENT_AUTH_CONFIG))) {
            throw new IllegalArgumentException(
                    "the trust store has no certificate, or needs ssl.truststore.password: file="
                            + file);
        }
    }

    /// An unknown cipher suite has failed by now. With protocols that Java has turned off, every
    /// client would fail.
    private static void requireProtocol(SSLEngine engine) throws GeneralSecurityException {
        SSLContext java = SSLContext.getInstance("TLS");
        java.init(null, new TrustManager[0], null);
        List<String> usable = List.of(java.getDefaultSSLParameters().getProtocols());
        List<String> enabled = List.of(engine.getEnabledProtocols());
        if (Collections.disjoint(enabled, usable)) {
            throw new IllegalArgumentException(
                    "this Java has turned off ssl.enabled.protocols="
                            + String.join(",", enabled)
                            + "; set some of "
                            + String.join(",", usable));
        }
    }

    /// Without them Kafka's classes would serve without a certificate, or trust every public
    /// authority.
    private static void require(Map<String, ?> settings) {
        if (settings.get(SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG) == null
                && settings.get(SslConfigs.SSL_KEYSTORE_KEY_CONFIG) == null) {
            throw new IllegalArgumentException(
                    "no certificate; set ssl.keystore.location and ssl.keystore.type");
        }
        Object auth = settings.get(BrokerSecurityConfigs.SSL_CLIENT_AUTH_CONFIG);
        if (!"none".equals(auth)
                && settings.get(SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG) == null
                && settings.get(SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG) == null
                && System.getProperty("javax.net.ssl.trustStore") == null) {
            throw new IllegalArgumentException(
                    "ssl.client.auth="
                            + auth
                            + " needs the authorities that sign clients' certificates; set ssl.truststore.location and ssl.truststore.type");
        }
    }

    SSLEngine engine(String clientHost, int clientPort) {
        return current.stores().engines().createServerSslEngine(clientHost, clientPort);
    }

    List<CertificateEnd> ends() {
        return current.stores().ends(listener);
    }

    boolean names(String host) {
        return TlsTrial.names(current.stores(), host);
    }

    /// Uses files that have changed. Those that cannot be used are named once and tried again at
    /// each call; meanwhile the old ones stay in use.
    synchronized void renew() {
        try {
            Tried now = current;
            if (!files(now.settings()).equals(now.files())) {
                prepare(now.settings()).run();
            }
            lastFailure = "";
        } catch (IllegalArgumentException e) {
            String failure = String.valueOf(e.getMessage());
            if (!failure.equals(lastFailure)) {
                LOG.warn(
                        "new certificate cannot be used, the old one stays: listener={}, why={}",
                        listener,
                        failure);
                lastFailure = failure;
            }
        }
    }

    /// Reads and tries what these settings name, and changes nothing.
    ///
    /// @return puts it to use
    /// @throws IllegalArgumentException it cannot take the place of what is in use: why
    Runnable prepare(Map<String, ?> settings) {
        Tried next = tried(settings);
        TlsStores before = current.stores();
        if (!Boolean.TRUE.equals(settings.get(BrokerSecurityConfigs.SSL_ALLOW_DN_CHANGES_CONFIG))) {
            requireKept(
                    "subject",
                    subjects(before),
                    subjects(next.stores()),
                    BrokerSecurityConfigs.SSL_ALLOW_DN_CHANGES_CONFIG);
        }
        if (!Boolean.TRUE.equals(
                settings.get(BrokerSecurityConfigs.SSL_ALLOW_SAN_CHANGES_CONFIG))) {
            requireKept(
                    "host",
                    hosts(before),
                    hosts(next.stores()),
                    BrokerSecurityConfigs.SSL_ALLOW_SAN_CHANGES_CONFIG);
        }
        return () -> {
            current = next;
            LOG.info(
                    "new certificate in use: listener={}, end={}",
                    listener,
                    next.stores().keys().getFirst().own().getNotAfter().toInstant());
        };
    }

    private static void requireKept(
            String what, Set<String> before, Set<String> after, String key) {
        if (!after.containsAll(before)) {
            throw new IllegalArgumentException(
                    "new certificate lacks a "
                            + what
                            + " of the old one: old="
                            + before
                            + ", new="
                            + after
                            + "; restart the broker, or run it with "
                            + key
                            + "=true");
        }
    }

    private static Set<String> subjects(TlsStores stores) {
        return stores.keys().stream()
                .map(key -> key.own().getSubjectX500Principal().getName(X500Principal.CANONICAL))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> hosts(TlsStores stores) {
        Set<String> hosts = new TreeSet<>();
        for (KeyChain key : stores.keys()) {
            try {
                Collection<List<?>> names = key.own().getSubjectAlternativeNames();
                if (names != null) {
                    names.stream()
                            .filter(name -> name.get(1) instanceof String)
                            .forEach(name -> hosts.add(String.valueOf(name.get(1))));
                }
            } catch (GeneralSecurityException e) {
                throw new IllegalArgumentException("certificate is damaged: " + Causes.of(e), e);
            }
        }
        return hosts;
    }
}
