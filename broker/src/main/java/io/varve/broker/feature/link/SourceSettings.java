// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler;
import org.jspecify.annotations.Nullable;

/// The client settings that a link may have. They come over the network, so none may make the
/// broker load a class, read a file or run a config provider. Stateless.
public final class SourceSettings {

    private static final String SECURITY = "org.apache.kafka.common.security.";
    private static final String OAUTH = "OAUTHBEARER";
    private static final String TOKEN_URL = SaslConfigs.SASL_OAUTHBEARER_TOKEN_ENDPOINT_URL;
    private static final String HANDLER = SaslConfigs.SASL_LOGIN_CALLBACK_HANDLER_CLASS;
    private static final String OAUTH_HANDLER = OAuthBearerLoginCallbackHandler.class.getName();

    /// Kafka's own list of the token services that this JVM may call.
    private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";

    private static final Map<String, String> LOGIN_MODULES =
            Map.of(
                    "PLAIN",
                    SECURITY + "plain.PlainLoginModule",
                    "SCRAM-SHA-256",
                    SECURITY + "scram.ScramLoginModule",
                    "SCRAM-SHA-512",
                    SECURITY + "scram.ScramLoginModule",
                    OAUTH,
                    SECURITY + "oauthbearer.OAuthBearerLoginModule");

    private static final Set<String> ALLOWED =
            words(
                    """
                    client.id client.dns.lookup request.timeout.ms receive.buffer.bytes
                    send.buffer.bytes socket.connection.setup.timeout.ms
                    socket.connection.setup.timeout.max.ms security.protocol
                    ssl.protocol ssl.enabled.protocols ssl.cipher.suites
                    ssl.endpoint.identification.algorithm ssl.truststore.type
                    ssl.truststore.certificates ssl.keystore.type ssl.keystore.key
                    ssl.keystore.certificate.chain ssl.key.password
                    sasl.mechanism sasl.jaas.config sasl.login.callback.handler.class
                    sasl.login.connect.timeout.ms sasl.login.read.timeout.ms
                    sasl.oauthbearer.token.endpoint.url sasl.oauthbearer.scope
                    sasl.oauthbearer.client.credentials.client.id
                    sasl.oauthbearer.client.credentials.client.secret
                    sasl.oauthbearer.scope.claim.name sasl.oauthbearer.sub.claim.name
                    sasl.oauthbearer.header.urlencode\
                    """);

    /// Usual in the files of applications, and without meaning for a link.
    private static final Set<String> IGNORED =
            words(
                    """
                    bootstrap.servers group.id group.protocol acks retries linger.ms batch.size
                    compression.type enable.idempotence enable.auto.commit auto.offset.reset
                    isolation.level session.timeout.ms max.poll.records max.poll.interval.ms
                    default.api.timeout.ms retry.backoff.ms key.serializer value.serializer
                    key.deserializer value.deserializer\
                    """);

    private SourceSettings() {}

    private static Set<String> words(String text) {
        return Pattern.compile("\\s+").splitAsStream(text).collect(Collectors.toUnmodifiableSet());
    }

    /// The settings without those that have no meaning for a link. Contacts nobody.
    ///
    /// @throws InvalidConfigurationException names the setting, and never a secret
    public static Map<String, String> checked(Map<String, String> given) {
        Map<String, String> kept = new TreeMap<>(given);
        kept.keySet().removeAll(IGNORED);
        kept.keySet().forEach(SourceSettings::requireAllowed);
        requirePem(kept, "ssl.truststore.type", "ssl.truststore.certificates");
        requirePem(kept, "ssl.keystore.type", "ssl.keystore.key");
        try {
            Map<String, String> all = new HashMap<>(kept);
            all.put(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, "source:9092");
            var _ = new AdminClientConfig(all);
        } catch (ConfigException e) {
            throw new InvalidConfigurationException(
                    "client settings of the link are not valid: " + e.getMessage());
        }
        String protocol = kept.getOrDefault(AdminClientConfig.SECURITY_PROTOCOL_CONFIG, "");
        if (protocol.strip().toUpperCase(Locale.ROOT).startsWith("SASL")) {
            checkLogin(kept);
        } else if (kept.keySet().stream().anyMatch(key -> key.startsWith("sasl."))) {
            throw refused(
                    "security.protocol", "with sasl settings, give SASL_SSL or SASL_PLAINTEXT");
        }
        return kept;
    }

    private static void requireAllowed(String key) {
        if (!ALLOWED.contains(key)) {
            throw refused(
                    key,
                    key.endsWith(".location")
                            ? "a broker reads no files for a link: give the PEM text in"
                                    + " ssl.truststore.certificates, ssl.keystore.key and"
                                    + " ssl.keystore.certificate.chain"
                            : "remove it; docs/reference/links.md lists the settings of a link");
        }
    }

    private static void requirePem(Map<String, String> settings, String type, String content) {
        if (!settings.containsKey(content)) {
            settings.remove(type);
        } else if (!settings.computeIfAbsent(type, _ -> "PEM").equals("PEM")) {
            throw refused(type, "with " + content + " it must be PEM");
        }
    }

    private static void checkLogin(Map<String, String> settings) {
        String mechanism = settings.getOrDefault(SaslConfigs.SASL_MECHANISM, "").strip();
        String module = LOGIN_MODULES.get(mechanism);
        if (module == null) {
            throw refused(
                    SaslConfigs.SASL_MECHANISM,
                    "give PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER");
        }
        if (!module.equals(loginModule(settings.get(SaslConfigs.SASL_JAAS_CONFIG)))) {
            throw refused(
                    SaslConfigs.SASL_JAAS_CONFIG,
                    "for "
                            + mechanism
                            + " give one entry: "
                            + module
                            + " required OPTION=\"VALUE\" ...;");
        }
        if (mechanism.equals(OAUTH)) {
            checkTokenService(settings);
        } else if (settings.containsKey(HANDLER)) {
            throw refused(HANDLER, "remove it: only OAUTHBEARER has one");
        }
    }

    /// Kafka's parser loads no class. Its messages may quote a password, so they are dropped.
    private static String loginModule(@Nullable String jaas) {
        if (jaas == null) {
            return ""; // Kafka would take the broker's own JAAS file
        }
        try {
            return JaasContext.loadClientContext(
                            Map.of(SaslConfigs.SASL_JAAS_CONFIG, new Password(jaas)))
                    .configurationEntries()
                    .getFirst()
                    .getLoginModuleName();
        } catch (RuntimeException _) {
            return "";
        }
    }

    private static void checkTokenService(Map<String, String> settings) {
        if (!settings.computeIfAbsent(HANDLER, _ -> OAUTH_HANDLER).strip().equals(OAUTH_HANDLER)) {
            throw refused(HANDLER, "remove it, or give " + OAUTH_HANDLER);
        }
        String url = settings.getOrDefault(TOKEN_URL, "").strip();
        if (!url.startsWith("https://") && !url.startsWith("http://")) {
            throw refused(TOKEN_URL, "give the https address of the token service");
        }
        if (Arrays.stream(System.getProperty(ALLOWED_URLS, "").split(",", -1))
                .map(String::strip)
                .noneMatch(url::equals)) {
            throw refused(
                    TOKEN_URL,
                    "start every broker with -D" + ALLOWED_URLS + "=URL to allow this address");
        }
    }

    private static InvalidConfigurationException refused(String key, String advice) {
        return new InvalidConfigurationException(
                "client setting is not allowed for a link: key=" + key + "; " + advice);
    }
}
