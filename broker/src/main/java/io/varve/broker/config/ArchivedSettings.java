// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.config;

import io.varve.manifest.metadata.BrokerSettings;
import io.varve.objectstore.BucketSettings;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// Translates between a broker's configuration and what the bucket keeps of it. Stateless.
public final class ArchivedSettings {
    /// A metadata record takes 32,767 bytes for a value. A longer one is left out like a secret.
    private static final int VALUE_BYTES_MAX = 32_000;

    private static final Pattern STORE_CREDENTIAL =
            Pattern.compile("object-store\\.(s3|azure)\\..+");

    /// A URL with a user or a query may carry credentials.
    private static final Pattern URL_WITH_MORE = Pattern.compile("://.*[@?]", Pattern.DOTALL);

    private ArchivedSettings() {}

    /// Leaves out `archive.bucket`, which every reader of the bucket knows, and Kafka's keys that
    /// Varve does not use: nothing tells which of those are secret.
    ///
    /// @param inherited by topic key: the defaults that a restore brought
    public static BrokerSettings of(BrokerConfig config, Map<String, String> inherited) {
        SortedMap<String, String> given = new TreeMap<>();
        SortedSet<String> secrets = new TreeSet<>();
        ConfigValues values = config.values();
        values.all()
                .forEach((name, value) -> {
                    if (value.given() && value.key().status() == KeyStatus.WORKS) {
                        given.put(name, value.shown());
                    }
                });
        values.ofListeners().forEach((name, setting) -> given.put(name, setting.text()));
        values.bucketSettings()
                .forEach((name, text) -> given.put(BucketSettings.PREFIX + name, text));
        given.remove(BrokerKeys.ARCHIVE_BUCKET);
        given.remove(BrokerKeys.RECOVER_OPEN);
        // The restored cluster may live in that copy.
        given.remove(BrokerKeys.COPY_BUCKET);
        given.remove(BrokerKeys.COPY_SETTINGS);
        given.forEach((name, text) -> {
            if (isSecret(name, text)) {
                secrets.add(name);
            }
        });
        given.keySet().removeAll(secrets);
        return new BrokerSettings(
                given,
                secrets,
                new TopicConfigs(config)
                        .defaults(new DynamicDefaults(Map.of(), Map.of(), inherited)));
    }

    static boolean isSecret(String name, String text) {
        return BrokerKeys.all().values().stream()
                        .anyMatch(key ->
                                key.sensitive()
                                        && (name.equals(key.name())
                                                || name.endsWith("." + key.name())))
                || STORE_CREDENTIAL.matcher(name).matches()
                || URL_WITH_MORE.matcher(text).find()
                || text.getBytes(StandardCharsets.UTF_8).length > VALUE_BYTES_MAX;
    }

    /// By topic key: the defaults that this configuration sets itself.
    public static Map<String, String> namedDefaults(BrokerConfig config) {
        BrokerSettings settings = of(config, Map.of());
        Map<String, String> named = new TreeMap<>(settings.topicDefaults());
        named.keySet().removeIf(key -> !isNamed(key, settings));
        return named;
    }

    /// By broker key: the topic defaults that a broker had from a restore, not from its file.
    public static SortedMap<String, String> inheritedKeys(BrokerSettings settings) {
        SortedMap<String, String> keys = new TreeMap<>();
        settings.topicDefaults()
                .forEach((key, value) ->
                        TopicKeys.defaultsFrom(key).stream()
                                .findFirst()
                                .flatMap(synonym -> BrokerKeys.find(synonym.name()))
                                .filter(from ->
                                        !isNamed(key, settings)
                                                && !from.defaultText().equals(Optional.of(value)))
                                .ifPresent(from -> keys.put(from.name(), value)));
        return keys;
    }

    private static boolean isNamed(String topicKey, BrokerSettings settings) {
        return TopicKeys.defaultsFrom(topicKey).stream()
                .anyMatch(from -> settings.given().containsKey(from.name()));
    }
}
