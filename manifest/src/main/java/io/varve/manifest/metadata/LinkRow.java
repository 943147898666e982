// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.metadata;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.varve.manifest.whole.JsonDocument;
import io.varve.manifest.whole.JsonFields;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.image.ConfigurationsImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// A link: another Kafka cluster, the source, whose topics this cluster follows
/// (docs/formats/links-v1.md). Immutable.
///
/// @param paused nothing is read from the source
/// @param promoted the whole link is promoted, or about to be: it takes no further topics
public record LinkRow(
        String name, Source source, Options options, boolean paused, boolean promoted) {
    private static final ConfigRows ROWS = new ConfigRows("links");

    /// A value of the metadata has at most 32,767 bytes; a trust store can be larger.
    private static final int PART_CHARS = 8_000;

    /// Where the source is, and how to log in there.
    ///
    /// @param bootstrap `HOST:PORT`, separated by commas
    /// @param clusterId what the source said when the link was created
    /// @param settings of Kafka's clients, those that are no secret
    public record Source(
            String bootstrap,
            String clusterId,
            Map<String, String> settings,
            Optional<Sealed> secrets) {
        public Source {
            settings = Map.copyOf(settings);
        }
    }

    /// Client settings that are encrypted with a key of their own, which is not in the bucket.
    ///
    /// @param text in Base64
    /// @param wrappedKeys that key, encrypted with each key that the operator keeps, by its setting
    public record Sealed(String keyId, String text, Map<String, String> wrappedKeys) {
        public Sealed {
            wrappedKeys = Map.copyOf(wrappedKeys);
        }
    }

    /// What follows.
    ///
    /// @param topics regular expressions for whole names; none: all topics
    /// @param groups the same for groups
    /// @param overrides topic settings that count instead of the source's
    public record Options(
            List<String> topics,
            List<String> groups,
            boolean acls,
            boolean followDeletes,
            Map<String, String> overrides) {
        public Options {
            topics = List.copyOf(topics);
            groups = List.copyOf(groups);
            overrides = Map.copyOf(overrides);
        }
    }

    public LinkRow withSource(Source next) {
        return new LinkRow(name, next, options, paused, promoted);
    }

    public LinkRow withPaused(boolean next) {
        return new LinkRow(name, source, options, next, promoted);
    }

    public LinkRow withPromoted(boolean next) {
        return new LinkRow(name, source, options, paused, next);
    }

    public static Optional<LinkRow> of(ConfigurationsImage configs, String name) {
        List<String> parts = parts(configs, name);
        return parts.isEmpty()
                ? Optional.empty()
                : Optional.of(fromJson(name, String.join("", parts)));
    }

    /// By name.
    public static List<LinkRow> all(ConfigurationsImage configs) {
        return names(configs).stream().flatMap(name -> of(configs, name).stream()).toList();
    }

    public static List<String> names(ConfigurationsImage configs) {
        return ROWS.in(configs).keySet().stream()
                .filter(key -> key.endsWith("/0"))
                .map(key -> key.substring(0, key.length() - 2))
                .sorted()
                .toList();
    }

    private static List<String> parts(ConfigurationsImage configs, String name) {
        Map<String, String> rows = ROWS.in(configs);
        List<String> parts = new ArrayList<>();
        for (String part = rows.get(name + "/0");
                part != null;
                part = rows.get(name + "/" + parts.size())) {
            parts.add(part);
        }
        return parts;
    }

    /// The records that make the metadata hold this row, instead of the one of its name.
    public List<ApiMessageAndVersion> records(ConfigurationsImage configs) {
        int[] text = toJson().codePoints().toArray();
        List<ApiMessageAndVersion> records = new ArrayList<>();
        for (int at = 0; at < text.length; at += PART_CHARS) {
            records.add(
                    ROWS.record(
                            name + "/" + records.size(),
                            new String(text, at, Math.min(PART_CHARS, text.length - at))));
        }
        List<ApiMessageAndVersion> before = forgotten(configs, name);
        records.addAll(before.subList(Math.min(records.size(), before.size()), before.size()));
        return records;
    }

    /// The records that make the metadata forget a link.
    public static List<ApiMessageAndVersion> forgotten(ConfigurationsImage configs, String name) {
        return IntStream.range(0, parts(configs, name).size())
                .mapToObj(part -> ROWS.record(name + "/" + part, null))
                .toList();
    }

    public String toJson() {
        ObjectNode row =
                JsonDocument.node()
                        .put("bootstrap", source.bootstrap())
                        .put("clusterId", source.clusterId());
        new TreeMap<>(source.settings()).forEach(row.putObject("settings")::put);
        source.secrets()
                .ifPresent(sealed -> {
                    ObjectNode secrets =
                            row.putObject("secrets")
                                    .put("keyId", sealed.keyId())
                                    .put("text", sealed.text());
                    new TreeMap<>(sealed.wrappedKeys())
                            .forEach(secrets.putObject("wrappedKeys")::put);
                });
        ArrayNode topics = row.putArray("topics");
        options.topics().forEach(pattern -> topics.addObject().put("pattern", pattern));
        ArrayNode groups = row.putArray("groups");
        options.groups().forEach(pattern -> groups.addObject().put("pattern", pattern));
        row.put("acls", options.acls()).put("followDeletes", options.followDeletes());
        new TreeMap<>(options.overrides()).forEach(row.putObject("overrides")::put);
        return JsonDocument.compact(row.put("paused", paused).put("promoted", promoted));
    }

    /// @throws io.varve.manifest.CorruptObjectException the text is no such row
    public static LinkRow fromJson(String name, String json) {
        JsonFields in = JsonDocument.parse(json, "link " + name);
        return in.finish(() ->
                new LinkRow(
                        name,
                        new Source(
                                in.text("bootstrap"),
                                in.text("clusterId"),
                                in.texts("settings"),
                                in.optionalInner(
                                        "secrets",
                                        sealed ->
                                                new Sealed(
                                                        sealed.text("keyId"),
                                                        sealed.text("text"),
                                                        sealed.texts("wrappedKeys")))),
                        new Options(
                                in.list("topics", each -> each.text("pattern")),
                                in.list("groups", each -> each.text("pattern")),
                                in.flag("acls"),
                                in.flag("followDeletes"),
                                in.texts("overrides")),
                        in.flag("paused"),
                        in.flag("promoted")));
    }
}
