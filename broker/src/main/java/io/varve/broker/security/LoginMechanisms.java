// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.security;

import io.varve.objectstore.Causes;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslServer;
import org.apache.kafka.common.security.plain.internals.PlainSaslServer;
import org.apache.kafka.common.security.plain.internals.PlainServerCallbackHandler;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslServer;
import org.jspecify.annotations.Nullable;

/// The SASL mechanisms of one listener, each with what knows its users: PLAIN those of its JAAS
/// setting, or else the cluster's; SCRAM the cluster's; OAUTHBEARER whoever has a token that a key
/// of the JWKS signed. Thread-safe.
final class LoginMechanisms implements AutoCloseable {
    private static final String PLAIN = PlainSaslServer.PLAIN_MECHANISM;
    private static final String OAUTHBEARER = OAuthBearerLoginModule.OAUTHBEARER_MECHANISM;
    private static final String JAAS_FILE = "java.security.auth.login.config";

    private final Map<String, AuthenticateCallbackHandler> handlers = new TreeMap<>();
    private final Map<String, ?> settings;

    /// @param settings of the listener, without its prefix
    /// @throws IllegalArgumentException a mechanism cannot be used: why, and what to do
    LoginMechanisms(String listener, Map<String, ?> settings, Users users) {
        this.settings = settings;
        Object enabled = settings.get(BrokerSecurityConfigs.SASL_ENABLED_MECHANISMS_CONFIG);
        for (Object each : enabled instanceof List<?> list ? list : List.of()) {
            String mechanism = each.toString();
            handlers.put(mechanism, handler(listener, mechanism, users));
        }
        if (handlers.isEmpty()) {
            throw new IllegalArgumentException("no mechanism; set sasl.enabled.mechanisms");
        }
    }

    private AuthenticateCallbackHandler handler(String listener, String mechanism, Users users) {
        String jaas = mechanism.toLowerCase(Locale.ROOT) + "." + SaslConfigs.SASL_JAAS_CONFIG;
        boolean jaasGiven = settings.containsKey(jaas) || System.getProperty(JAAS_FILE) != null;
        if (mechanism.equals(OAUTHBEARER)) {
            return tokens(
                    jaasGiven ? tokenOptions(listener, settings.containsKey(jaas)) : Map.of());
        }
        if (mechanism.equals(PLAIN) && jaasGiven) {
            var handler = new PlainServerCallbackHandler();
            handler.configure(
                    settings,
                    mechanism,
                    JaasContext.loadServerContext(new ListenerName(listener), mechanism, settings)
                            .configurationEntries());
            return handler;
        }
        if (mechanism.equals(PLAIN) || ScramMechanism.isScram(mechanism)) {
            return new UserCallbacks(users, mechanism);
        }
        throw new IllegalArgumentException(
                "unknown SASL mechanism: "
                        + mechanism
                        + "; set sasl.enabled.mechanisms to some of SCRAM-SHA-512, SCRAM-SHA-256, PLAIN, OAUTHBEARER");
    }

    /// Kafka takes unsigned tokens unless it is told otherwise; this broker never does.
    private AuthenticateCallbackHandler tokens(Map<String, ?> options) {
        Object url = ofMechanism(OAUTHBEARER, SaslConfigs.SASL_OAUTHBEARER_JWKS_ENDPOINT_URL);
        if (url == null) {
            throw new IllegalArgumentException(
                    "OAUTHBEARER needs the keys that sign its tokens; set "
                            + SaslConfigs.SASL_OAUTHBEARER_JWKS_ENDPOINT_URL);
        }
        allow(url.toString());
        try {
            return new TokenCallbacks(settings, options);
        } catch (KafkaException e) {
            String why = Causes.of(e);
            throw new IllegalArgumentException(
                    "OAUTHBEARER cannot read the keys that sign its tokens: "
                            + why
                            + (why.contains("PKIX")
                                    ? "; name the server's authority by the option ssl.truststore.location of listener.name.NAME.oauthbearer.sasl.jaas.config"
                                    : ""),
                    e);
        }
    }

    /// The options of the listener's JAAS entry. Its `ssl.*` are for the connection to the JWKS.
    ///
    /// @param own whether the listener has a setting; a JAAS file may be for other mechanisms only
    private Map<String, ?> tokenOptions(String listener, boolean own) {
        List<AppConfigurationEntry> entries;
        try {
            entries =
                    JaasContext.loadServerContext(new ListenerName(listener), OAUTHBEARER, settings)
                            .configurationEntries();
        } catch (IllegalArgumentException e) {
            if (own) {
                throw e;
            }
            return Map.of();
        }
        for (AppConfigurationEntry entry : entries) {
            if (own || entry.getLoginModuleName().equals(OAuthBearerLoginModule.class.getName())) {
                return entry.getOptions();
            }
        }
        return Map.of();
    }

    /// The mechanism's own value, or else the listener's.
    private @Nullable Object ofMechanism(String mechanism, String name) {
        Object own = settings.get(mechanism.toLowerCase(Locale.ROOT) + "." + name);
        return own == null ? settings.get(name) : own;
    }

    /// Kafka's classes ask this property too: it keeps clients from choosing addresses. Here only
    /// the broker's own settings name one.
    private static void allow(String url) {
        String name = BrokerSecurityConfigs.ALLOWED_SASL_OAUTHBEARER_URLS_CONFIG;
        Set<String> allowed =
                new LinkedHashSet<>(Arrays.asList(System.getProperty(name, "").split(",", -1)));
        allowed.remove("");
        allowed.add(url);
        System.setProperty(name, String.join(",", allowed));
    }

    Set<String> names() {
        return new HashSet<>(handlers.keySet());
    }

    /// A server for one login.
    SaslServer server(String mechanism) throws SaslException {
        AuthenticateCallbackHandler handler = handlers.get(mechanism);
        if (handler == null) {
            throw new SaslException("mechanism is not enabled: " + mechanism);
        }
        if (mechanism.equals(PLAIN)) {
            return new PlainSaslServer(handler);
        }
        if (mechanism.equals(OAUTHBEARER)) {
            return new OAuthBearerSaslServer(handler);
        }
        try {
            return new ScramSaslServer(
                    ScramMechanism.forMechanismName(mechanism), settings, handler);
        } catch (GeneralSecurityException e) {
            throw new SaslException("mechanism cannot be used: " + mechanism, e);
        }
    }

    /// `connections.max.reauth.ms`, of the mechanism if it has its own; 0 for never.
    long sessionMs(String mechanism) {
        Object value =
                ofMechanism(mechanism, BrokerSecurityConfigs.CONNECTIONS_MAX_REAUTH_MS_CONFIG);
        return value instanceof Long ms ? Math.max(0, ms) : 0;
    }

    int requestBytesMax() {
        return settings.get(BrokerSecurityConfigs.SASL_SERVER_MAX_RECEIVE_SIZE_CONFIG)
                        instanceof Integer bytes
                ? bytes
                : 0;
    }

    @Override
    public void close() {
        handlers.values().forEach(AuthenticateCallbackHandler::close);
    }
}
