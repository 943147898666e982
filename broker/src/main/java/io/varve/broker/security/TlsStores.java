// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.security;

import static org.apache.kafka.common.config.SslConfigs.SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG;
import static org.apache.kafka.common.config.SslConfigs.SSL_KEYSTORE_KEY_CONFIG;
import static org.apache.kafka.common.config.SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG;
import static org.apache.kafka.common.config.SslConfigs.SSL_KEYSTORE_PASSWORD_CONFIG;
import static org.apache.kafka.common.config.SslConfigs.SSL_KEYSTORE_TYPE_CONFIG;
import static org.apache.kafka.common.config.SslConfigs.SSL_KEY_PASSWORD_CONFIG;
import static org.apache.kafka.common.config.SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG;
import static org.apache.kafka.common.config.SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG;
import static org.apache.kafka.common.config.SslConfigs.SSL_TRUSTSTORE_PASSWORD_CONFIG;
import static org.apache.kafka.common.config.SslConfigs.SSL_TRUSTSTORE_TYPE_CONFIG;

import io.varve.objectstore.Causes;
import io.varve.objectstore.TextFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.jspecify.annotations.Nullable;

/// The keys and authorities that Kafka's `ssl.*` settings name, as they were read at one moment.
/// Immutable.
///
/// @param engines makes engines that use them
record TlsStores(
        DefaultSslEngineFactory engines, List<KeyChain> keys, List<X509Certificate> trusted) {
    private static final String PEM = "PEM";

    /// Java's own list of all public authorities has a quarter of a MiB.
    private static final int FILE_BYTES_MAX = 16 << 20;

    /// @param settings parsed, without a listener's prefix
    /// @throws IllegalArgumentException they cannot be read: why
    static TlsStores read(Map<String, ?> settings) {
        Map<String, Object> readable = new HashMap<>(settings);
        inlineKey(readable);
        inlineTrust(readable);
        DefaultSslEngineFactory engines = new DefaultSslEngineFactory();
        try {
            engines.configure(readable);
            Object password = readable.get(SSL_KEY_PASSWORD_CONFIG);
            String secret =
                    text(password == null ? readable.get(SSL_KEYSTORE_PASSWORD_CONFIG) : password);
            return new TlsStores(
                    engines, keys(engines.keystore(), secret), trusted(engines.truststore()));
        } catch (KafkaException | GeneralSecurityException e) {
            throw new IllegalArgumentException(wrongPassword(e, settings).orElse(Causes.of(e)), e);
        }
    }

    /// Leaves settings that contradict each other as they are: Kafka's classes name them.
    private static void inlineKey(Map<String, Object> settings) {
        Object file = settings.get(SSL_KEYSTORE_LOCATION_CONFIG);
        Object key = settings.get(SSL_KEYSTORE_KEY_CONFIG);
        Object chain = settings.get(SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG);
        boolean oneSource =
                file == null ? key != null && chain != null : key == null && chain == null;
        if (!PEM.equals(settings.get(SSL_KEYSTORE_TYPE_CONFIG)) || !oneSource) {
            return;
        }
        String content = file == null ? null : content(settings, SSL_KEYSTORE_LOCATION_CONFIG);
        Password password = (Password) settings.remove(SSL_KEY_PASSWORD_CONFIG);
        settings.put(
                SSL_KEYSTORE_KEY_CONFIG,
                new Password(Pem.key(content == null ? text(key) : content, password)));
        List<X509Certificate> certificates = Pem.chain(content == null ? text(chain) : content);
        Optional<String> broken = KeyChain.brokenLink(certificates);
        if (broken.isPresent()) {
            throw new IllegalArgumentException(broken.get());
        }
        settings.put(
                SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG,
                new Password(Pem.write(certificates.stream().distinct().toList())));
        settings.remove(SSL_KEYSTORE_LOCATION_CONFIG);
    }

    private static void inlineTrust(Map<String, Object> settings) {
        Object file = settings.get(SSL_TRUSTSTORE_LOCATION_CONFIG);
        Object given = settings.get(SSL_TRUSTSTORE_CERTIFICATES_CONFIG);
        if (!PEM.equals(settings.get(SSL_TRUSTSTORE_TYPE_CONFIG))
                || (file == null) == (given == null)) {
            return;
        }
        String text =
                file == null ? text(given) : content(settings, SSL_TRUSTSTORE_LOCATION_CONFIG);
        try {
            settings.put(
                    SSL_TRUSTSTORE_CERTIFICATES_CONFIG,
                    new Password(Pem.write(Pem.certificates(text))));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "trusted authorities cannot be read"
                            + (file == null ? "" : ": file=" + file)
                            + ": "
                            + e.getMessage(),
                    e);
        }
        settings.remove(SSL_TRUSTSTORE_LOCATION_CONFIG);
    }

    private static String text(@Nullable Object secret) {
        return secret instanceof Password password ? password.value() : "";
    }

    /// The file that a setting names: its text if it has a byte-order mark, otherwise a character
    /// for each byte. Empty without the setting.
    ///
    /// @throws IllegalArgumentException it cannot be read
    static String content(Map<String, ?> settings, String key) {
        Object file = settings.get(key);
        try {
            return file == null ? "" : content(Path.of(file.toString()));
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "file cannot be read: " + key + "=" + file + ": " + e.getMessage(), e);
        }
    }

    /// @throws IOException with the reason alone as its message
    static String content(Path file) throws IOException {
        byte[] bytes = TextFile.bytes(file, FILE_BYTES_MAX);
        return TextFile.markedAs(bytes).isPresent()
                ? TextFile.of(bytes).text()
                : new String(bytes, StandardCharsets.ISO_8859_1);
    }

    /// Java reports the password of a store inside an [IOException], that of a key without one.
    private static Optional<String> wrongPassword(Throwable failure, Map<String, ?> settings) {
        String key = SSL_KEY_PASSWORD_CONFIG + " does not open the private key";
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnrecoverableKeyException) {
                return Optional.of("wrong password: " + key);
            }
            if (cause instanceof IOException) {
                boolean ofKeys =
                        String.valueOf(failure.getMessage())
                                .contains(" " + settings.get(SSL_KEYSTORE_LOCATION_CONFIG) + " ");
                key =
                        ofKeys
                                ? SSL_KEYSTORE_PASSWORD_CONFIG + " does not open the key store"
                                : SSL_TRUSTSTORE_PASSWORD_CONFIG
                                        + " does not open "
                                        + settings.get(SSL_TRUSTSTORE_LOCATION_CONFIG);
            }
        }
        return Optional.empty();
    }

    private static List<KeyChain> keys(@Nullable KeyStore store, String password)
            throws GeneralSecurityException {
        if (store == null) {
            return List.of();
        }
        List<KeyChain> keys = new ArrayList<>();
        for (String alias : new TreeSet<>(Collections.list(store.aliases()))) {
            Certificate[] chain = store.getCertificateChain(alias);
            if (chain != null
                    && store.getKey(alias, password.toCharArray()) instanceof PrivateKey key) {
                keys.add(
                        new KeyChain(
                                key,
                                Arrays.stream(chain).map(X509Certificate.class::cast).toList()));
            }
        }
        return List.copyOf(keys);
    }

    private static List<X509Certificate> trusted(@Nullable KeyStore store)
            throws GeneralSecurityException {
        if (store == null) {
            return List.of();
        }
        List<X509Certificate> trusted = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            if (store.getCertificate(alias) instanceof X509Certificate certificate) {
                trusted.add(certificate);
            }
        }
        return List.copyOf(trusted);
    }

    /// Of every certificate in them.
    List<CertificateEnd> ends(String listener) {
        Stream<X509Certificate> issuers =
                keys.stream().flatMap(key -> key.certificates().stream().skip(1));
        return Stream.concat(
                        keys.stream().map(key -> CertificateEnd.of(listener, false, key.own())),
                        Stream.concat(issuers, trusted.stream())
                                .distinct()
                                .map(certificate -> CertificateEnd.of(listener, true, certificate)))
                .toList();
    }
}
