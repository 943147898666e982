// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.shell;

import io.varve.admin.CommandFailure;
import io.varve.objectstore.TextFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Reads the file of `--from-config` for brokers that have none of the files that it names: key
/// stores and trust stores become PEM text. Stateless.
public final class SourceConfig {
    private static final String OPTION = "--from-config";
    private static final int STORE_BYTES_MAX = 4 << 20;

    /// librdkafka's, which have been translated by now.
    private static final Pattern TRANSLATED =
            Pattern.compile(
                    "sasl\\.(username|password|mechanisms)|ssl\\.(ca|key|certificate)\\.(location|pem)|enable\\.ssl\\.certificate\\.verification");

    private SourceConfig() {}

    /// @param ignored is told the keys that mean nothing to a link
    public static Map<String, String> read(Path file, Consumer<String> ignored)
            throws CommandFailure {
        Properties properties = CommandConfig.read(OPTION, file, false);
        Map<String, String> settings = new TreeMap<>();
        properties
                .stringPropertyNames()
                .forEach(key -> settings.put(key, properties.getProperty(key)));
        settings.keySet().removeIf(TRANSLATED.asMatchPredicate());
        for (String key : List.copyOf(settings.keySet())) {
            if (!key.matches(
                            "(ssl|sasl|security|config|client|socket)\\..*|request\\.timeout\\.ms|(send|receive)\\.buffer\\.bytes")
                    || key.equals("client.rack")) {
                settings.remove(key);
                // A line that is no setting may be the second half of a password.
                ignored.accept(
                        key.matches("[a-z]+(\\.[a-z]+)+|acks|retries")
                                ? key
                                : "a line that is no setting");
            }
        }
        if (!settings.getOrDefault("security.protocol", "")
                .toUpperCase(Locale.ROOT)
                .endsWith("SSL")) {
            settings.keySet().removeIf(key -> key.startsWith("ssl."));
        }
        try {
            inlineTrustStore(settings);
            inlineKeyStore(settings);
        } catch (IOException | GeneralSecurityException e) {
            throw new CommandFailure("cannot use " + OPTION + ": " + file + ": " + e.getMessage());
        }
        return settings;
    }

    private static void inlineTrustStore(Map<String, String> settings)
            throws IOException, GeneralSecurityException {
        Optional<KeyStore> store = take(settings, "ssl.truststore");
        if (store.isPresent()) {
            StringBuilder text = new StringBuilder();
            for (String alias : Collections.list(store.get().aliases())) {
                Certificate certificate = store.get().getCertificate(alias);
                if (certificate != null) {
                    text.append(pem("CERTIFICATE", certificate.getEncoded()));
                }
            }
            if (text.isEmpty()) {
                throw new IOException(
                        "the trust store shows no certificate; check ssl.truststore.location and ssl.truststore.password");
            }
            settings.put("ssl.truststore.certificates", text.toString());
        }
    }

    private static void inlineKeyStore(Map<String, String> settings)
            throws IOException, GeneralSecurityException {
        String password =
                settings.getOrDefault(
                        "ssl.key.password", settings.getOrDefault("ssl.keystore.password", ""));
        Optional<KeyStore> found = take(settings, "ssl.keystore");
        if (found.isEmpty()) {
            // Of a PEM file with both, the chain is stored in clear text.
            settings.computeIfPresent(
                    "ssl.keystore.certificate.chain",
                    (_, text) ->
                            text.replaceAll(
                                    "(?s)-+BEGIN [A-Z ]*PRIVATE KEY-+.*?-+END [A-Z ]*PRIVATE KEY-+",
                                    ""));
            return;
        }
        KeyStore store = found.get();
        List<String> keys = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            if (store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
                keys.add(alias);
            }
        }
        if (keys.size() > 1) {
            throw new IOException(
                    "the key store has several private keys: aliases="
                            + keys
                            + "; give a store with the one for the source");
        }
        settings.remove("ssl.key.password");
        for (String alias : keys) {
            StringBuilder chain = new StringBuilder();
            for (Certificate certificate : store.getCertificateChain(alias)) {
                chain.append(pem("CERTIFICATE", certificate.getEncoded()));
            }
            settings.put("ssl.keystore.certificate.chain", chain.toString());
            settings.put(
                    "ssl.keystore.key",
                    pem("PRIVATE KEY", store.getKey(alias, password.toCharArray()).getEncoded()));
        }
    }

    /// Loads the store that the keys with this prefix name, and removes those keys.
    private static Optional<KeyStore> take(Map<String, String> settings, String prefix)
            throws IOException, GeneralSecurityException {
        String location = settings.remove(prefix + ".location");
        String password = settings.remove(prefix + ".password");
        if (location == null) {
            return Optional.empty();
        }
        KeyStore store =
                KeyStore.getInstance(
                        Objects.requireNonNullElse(settings.put(prefix + ".type", "PEM"), "JKS"));
        store.load(
                new ByteArrayInputStream(TextFile.bytes(Path.of(location), STORE_BYTES_MAX)),
                password == null ? null : password.toCharArray());
        return Optional.of(store);
    }

    private static String pem(String label, byte[] der) {
        return "-----BEGIN "
                + label
                + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der)
                + "\n-----END "
                + label
                + "-----\n";
    }
}
