// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.shell;

import static org.apache.kafka.common.config.SaslConfigs.SASL_JAAS_CONFIG;
import static org.apache.kafka.common.config.SslConfigs.SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG;
import static org.apache.kafka.common.config.SslConfigs.SSL_KEYSTORE_KEY_CONFIG;
import static org.apache.kafka.common.config.SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG;
import static org.apache.kafka.common.config.SslConfigs.SSL_KEYSTORE_TYPE_CONFIG;
import static org.apache.kafka.common.config.SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG;
import static org.apache.kafka.common.config.SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG;
import static org.apache.kafka.common.config.SslConfigs.SSL_TRUSTSTORE_TYPE_CONFIG;

import io.varve.admin.CommandFailure;
import io.varve.objectstore.TextFile;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

/// Reads and checks the file of `--command-config`, before Kafka's clients do: their errors quote
/// values, and so parts of passwords. Errors here name the key, and have no cause that `--verbose`
/// could print. Stateless.
public final class CommandConfig {
    /// Room for certificates in the file itself.
    private static final int BYTES_MAX = 1 << 20;

    /// All public authorities together have a quarter of a MiB.
    private static final int PEM_BYTES_MAX = 4 << 20;

    private CommandConfig() {}

    static Properties read(Path file) throws CommandFailure {
        return read(file, false);
    }

    /// @param ownLogin the command has a user, so the file needs none
    static Properties read(Path file, boolean ownLogin) throws CommandFailure {
        return read("--command-config", file, ownLogin);
    }

    /// @param option that names the file, for messages
    public static Properties read(String option, Path file, boolean ownLogin)
            throws CommandFailure {
        String text;
        try {
            text = TextFile.read(file, BYTES_MAX).textOrLatin1();
        } catch (IOException e) {
            throw new CommandFailure(
                    "cannot read " + option + ": " + file + ": " + e.getMessage(), e);
        }
        try {
            Properties properties = parsed(text);
            // A provider fills in values later, inside Kafka's client.
            if (!properties.containsKey("config.providers")) {
                prepare(properties, text, ownLogin);
            }
            return properties;
        } catch (IOException e) {
            throw new CommandFailure("cannot use " + option + ": " + file + ": " + e.getMessage());
        }
    }

    private static Properties parsed(String text) throws IOException {
        Properties written = new Properties();
        try {
            written.load(new StringReader(text));
        } catch (IllegalArgumentException _) {
            throw new IOException(
                    "a \\u is not followed by four digits; write \\\\ for a backslash");
        }
        Properties properties = new Properties();
        for (String key : written.stringPropertyNames()) {
            String value = written.getProperty(key);
            properties.setProperty(
                    TextFile.stripped(key),
                    key.endsWith("password") ? value : TextFile.stripped(value));
        }
        return properties;
    }

    private static void prepare(Properties properties, String text, boolean ownLogin)
            throws IOException {
        requireValidValues(properties);
        String protocol =
                properties.getProperty("security.protocol", "PLAINTEXT").toUpperCase(Locale.ROOT);
        LibrdkafkaNames.translateMechanism(properties);
        if (protocol.startsWith("SASL_") && !ownLogin) {
            LibrdkafkaNames.translateLogin(properties, text);
            String jaas = properties.getProperty(SASL_JAAS_CONFIG);
            if (jaas != null) {
                var _ = logins(jaas);
            } else if (System.getProperty("java.security.auth.login.config") == null) {
                throw new IOException(
                        "key="
                                + SASL_JAAS_CONFIG
                                + " is missing; security.protocol asks for a login");
            }
        }
        if (protocol.endsWith("SSL")) {
            LibrdkafkaNames.translateTls(properties);
            inlinePem(properties);
            if (!properties.containsKey(SslConfigs.SSL_ENGINE_FACTORY_CLASS_CONFIG)) {
                tls(properties).close();
            }
        }
    }

    private static void requireValidValues(Properties properties) throws IOException {
        for (ConfigDef.ConfigKey key : AdminClientConfig.configDef().configKeys().values()) {
            String value = properties.getProperty(key.name);
            if (value == null || key.name.equals(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG)) {
                continue;
            }
            try {
                Object parsed = ConfigDef.parseType(key.name, value, key.type);
                if (key.validator != null) {
                    key.validator.ensureValid(key.name, parsed);
                }
            } catch (KafkaException _) {
                throw new IOException(
                        "bad value: key="
                                + key.name
                                + ", expected="
                                + key.type.name().toLowerCase(Locale.ROOT)
                                + (key.validator == null ? "" : " " + key.validator)
                                + "; write it without quotes, and comments on lines of their own");
            }
        }
    }

    /// The value of `sasl.jaas.config` for a user and a password.
    static String jaas(String mechanism, String user, String password) {
        return (mechanism.equals("PLAIN") ? PlainLoginModule.class : ScramLoginModule.class)
                        .getName()
                + " required username="
                + quoted(user)
                + " password="
                + quoted(password)
                + ";";
    }

    private static String quoted(String text) {
        return '"'
                + text.replace("\\", "\\\\")
                        .replace("\"", "\\\"")
                        .replace("\n", "\\n")
                        .replace("\r", "\\r")
                + '"';
    }

    /// Replaces the trust store by the authorities of a PEM file.
    static void trust(Properties properties, String caFile) throws CommandFailure {
        try {
            properties.keySet().removeIf(key -> key.toString().startsWith("ssl.truststore."));
            properties.setProperty(SSL_TRUSTSTORE_TYPE_CONFIG, "PEM");
            properties.setProperty(SSL_TRUSTSTORE_CERTIFICATES_CONFIG, pem(Path.of(caFile)));
            tls(properties).close();
        } catch (IOException e) {
            throw new CommandFailure("cannot use --ca-file: " + caFile + ": " + e.getMessage());
        }
    }

    private static String pem(Path file) throws IOException {
        String text = TextFile.read(file, PEM_BYTES_MAX).text();
        if (!text.contains("-BEGIN")) {
            throw new IOException("not in PEM form");
        }
        return String.join("\n", text.lines().map(TextFile::stripped).toList());
    }

    /// The entries of `sasl.jaas.config`.
    static List<AppConfigurationEntry> logins(String jaas) throws IOException {
        try {
            return JaasContext.loadClientContext(Map.of(SASL_JAAS_CONFIG, new Password(jaas)))
                    .configurationEntries();
        } catch (IllegalArgumentException | KafkaException _) {
            throw new IOException(
                    "bad value: key="
                            + SASL_JAAS_CONFIG
                            + (jaas.endsWith(";") ? "" : ", it does not end with a semicolon")
                            + "; write it in one line, with straight double quotes:"
                            + " MODULE required username=\"NAME\" password=\"PASSWORD\";");
        }
    }

    /// Kafka's clients read PEM files only as UTF-8, and of any size.
    private static void inlinePem(Properties properties) throws IOException {
        if ("PEM".equals(properties.getProperty(SSL_TRUSTSTORE_TYPE_CONFIG))
                && properties.containsKey(SSL_TRUSTSTORE_LOCATION_CONFIG)) {
            properties.putIfAbsent(
                    SSL_TRUSTSTORE_CERTIFICATES_CONFIG,
                    takePem(properties, SSL_TRUSTSTORE_LOCATION_CONFIG));
        }
        if ("PEM".equals(properties.getProperty(SSL_KEYSTORE_TYPE_CONFIG))
                && properties.containsKey(SSL_KEYSTORE_LOCATION_CONFIG)) {
            String both = takePem(properties, SSL_KEYSTORE_LOCATION_CONFIG);
            properties.putIfAbsent(SSL_KEYSTORE_KEY_CONFIG, both);
            properties.putIfAbsent(SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG, both);
        }
    }

    /// Removes a key that names a PEM file.
    ///
    /// @return the text of that file
    static String takePem(Properties properties, String key) throws IOException {
        try {
            return pem(Path.of(String.valueOf(properties.remove(key))));
        } catch (InvalidPathException _) {
            throw new IOException("not a path: key=" + key);
        } catch (IOException e) {
            throw new IOException("cannot read the file of key=" + key + ": " + e.getMessage(), e);
        }
    }

    /// TLS as the keys `ssl.*` describe it.
    static DefaultSslEngineFactory tls(Properties properties) throws IOException {
        DefaultSslEngineFactory factory = new DefaultSslEngineFactory();
        try {
            ConfigDef definition = new ConfigDef();
            SslConfigs.addClientSslSupport(definition);
            factory.configure(definition.parse(properties));
            return factory;
        } catch (KafkaException e) {
            Throwable cause = e.getCause();
            throw new IOException(
                    "ssl.truststore.* or ssl.keystore.* cannot be used: "
                            + e.getMessage()
                            + (cause == null ? "" : ": " + cause.getMessage())
                            + "; check the location, the password and the type (PEM, PKCS12, JKS)",
                    e);
        }
    }
}
