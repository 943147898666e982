// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.metadata;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.image.ConfigurationsImage;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.config.ConfigSynonym;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;

/// The settings of a cluster's brokers, as its metadata keeps them (decision 0038). Immutable.
///
/// @param brokers by node id; those of the lost cluster until a broker of a restored one has
///   reported its own. Empty when only versions that archive no settings wrote the metadata
public record ClusterSettings(MetadataImage image, SortedMap<Integer, BrokerSettings> brokers) {
    private static final ConfigRows RUNNING = new ConfigRows("broker-settings");
    private static final ConfigRows LOST = new ConfigRows("lost-broker-settings");
    private static final ConfigRows INHERITED = new ConfigRows("inherited-topic-defaults");

    public ClusterSettings {
        brokers = Collections.unmodifiableSortedMap(new TreeMap<>(brokers));
    }

    public static ClusterSettings of(MetadataImage image) {
        SortedMap<Integer, BrokerSettings> running = read(RUNNING, image.configs());
        running.keySet().retainAll(image.cluster().brokers().keySet());
        return new ClusterSettings(
                image, running.isEmpty() ? read(LOST, image.configs()) : running);
    }

    private static SortedMap<Integer, BrokerSettings> read(
            ConfigRows from, ConfigurationsImage configs) {
        Map<String, String> rows = from.in(configs);
        SortedMap<Integer, BrokerSettings> brokers = new TreeMap<>();
        for (String key : rows.keySet()) {
            brokers.computeIfAbsent(
                    Integer.parseInt(key.substring(0, key.indexOf('.'))),
                    broker -> BrokerSettings.fromRows(BrokerSettings.under(broker + ".", rows)));
        }
        return brokers;
    }

    /// The brokers of this generation that have reported their settings.
    public static Set<Integer> reported(ConfigurationsImage configs) {
        return read(RUNNING, configs).keySet();
    }

    /// The records that make the metadata hold a broker's settings; none when it holds them.
    public static List<ApiMessageAndVersion> changes(
            ConfigurationsImage configs, int broker, BrokerSettings settings) {
        String prefix = broker + ".";
        Map<String, String> before = BrokerSettings.under(prefix, RUNNING.in(configs));
        Map<String, String> after = settings.rows();
        SortedSet<String> keys = new TreeSet<>(before.keySet());
        keys.addAll(after.keySet());
        return keys.stream()
                .filter(key -> !Objects.equals(before.get(key), after.get(key)))
                .map(key -> RUNNING.record(prefix + key, after.get(key)))
                .toList();
    }

    /// By topic key: the defaults that a restored cluster has from the lost one.
    public static Map<String, String> inherited(ConfigurationsImage configs) {
        return INHERITED.in(configs);
    }

    /// Whether [#restoredRecords] replace this record.
    public static boolean isRecord(ConfigRecord record) {
        return RUNNING.has(record) || LOST.has(record) || INHERITED.has(record);
    }

    /// What the first metadata of the next generation holds of these settings.
    public List<ApiMessageAndVersion> restoredRecords() {
        Map<String, String> lost = new HashMap<>();
        brokers.forEach((broker, settings) ->
                settings.rows().forEach((key, value) -> lost.put(broker + "." + key, value)));
        List<ApiMessageAndVersion> records = new ArrayList<>(LOST.records(lost));
        // Dynamic configs of the whole cluster come back as they are. Those of one broker are
        // inherited, because the new brokers may have other ids.
        records.addAll(INHERITED.records(merged(Map.of(), Map.of())));
        return records;
    }

    /// Whether the cluster checked rights. Without settings, ACLs are the only sign of it.
    public boolean hadAuthorizer() {
        return brokers.isEmpty()
                ? !image.acls().isEmpty()
                : brokers.values().stream().anyMatch(BrokerSettings::hasAuthorizer);
    }

    /// A topic's configs with their defaults, by topic key. Where brokers differ, the value that
    /// keeps most records counts. Without settings of brokers, only what is in the metadata.
    ///
    /// @param own the topic's own configs
    /// @param newFile by topic key: defaults that replace those of the brokers' files
    public SortedMap<String, String> topicConfigs(
            Map<String, String> own, Map<String, String> newFile) {
        Map<String, String> cluster = dynamic("");
        SortedMap<String, String> values =
                brokers.isEmpty()
                        ? withDynamic(newFile, Set.of(), Map.of(), cluster)
                        : merged(newFile, cluster);
        values.putAll(own);
        return values;
    }

    private SortedMap<String, String> merged(
            Map<String, String> newFile, Map<String, String> cluster) {
        SortedMap<String, String> merged = new TreeMap<>();
        brokers.forEach((broker, settings) -> {
            Map<String, String> defaults = new HashMap<>(settings.topicDefaults());
            defaults.putAll(newFile);
            withDynamic(
                            defaults,
                            settings.given().keySet(),
                            dynamic(String.valueOf(broker)),
                            cluster)
                    .forEach((key, value) ->
                            merged.merge(
                                    key,
                                    value,
                                    (one, other) -> RetentionLimits.keepingMore(key, one, other)));
        });
        return merged;
    }

    private Map<String, String> dynamic(String broker) {
        return image.configs()
                .configMapForResource(new ConfigResource(ConfigResource.Type.BROKER, broker));
    }

    /// In a broker's order: the first synonym that is set anywhere wins.
    private static SortedMap<String, String> withDynamic(
            Map<String, String> defaults,
            Set<String> inFile,
            Map<String, String> own,
            Map<String, String> cluster) {
        SortedMap<String, String> values = new TreeMap<>(defaults);
        ServerTopicConfigSynonyms.ALL_TOPIC_CONFIG_SYNONYMS.forEach((key, synonyms) -> {
            for (ConfigSynonym synonym : synonyms) {
                String text = (own.containsKey(synonym.name()) ? own : cluster).get(synonym.name());
                if (text != null) {
                    values.put(
                            key,
                            RetentionLimits.plain(key, synonym.converter().apply(text.strip())));
                }
                if (text != null || inFile.contains(synonym.name())) {
                    break;
                }
            }
        });
        return values;
    }
}
