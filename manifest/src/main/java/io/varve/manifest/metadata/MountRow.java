// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.metadata;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.varve.manifest.whole.JsonDocument;
import io.varve.manifest.whole.JsonFields;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.ConfigurationsImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// A topic whose records are in another cluster's bucket (docs/formats/mounts-v1.md). Immutable.
///
/// @param topic its name at the writer
/// @param topicIds its id at the writer, then ids that it had before restores
/// @param stopped why it cannot be read; empty while it follows
public record MountRow(Bucket bucket, String topic, List<Uuid> topicIds, String stopped) {
    /// A config of the topic that clients neither see nor set: the URL of the writer's bucket. It
    /// goes wherever the topic's configs go, so it also marks a topic that was unmounted.
    public static final String MARK = "mount.bucket";

    private static final ConfigRows ROWS = new ConfigRows("mounts");

    /// The writer's bucket. The files are on the brokers, so the row has no secret.
    ///
    /// @param clusterId of the writer
    /// @param configFile with `object-store.*` keys; empty for the broker's own
    /// @param keyFile of an encrypted bucket; empty for that of the settings
    public record Bucket(String url, String clusterId, String configFile, String keyFile) {}

    public MountRow {
        topicIds = List.copyOf(topicIds);
        if (topicIds.isEmpty()) {
            throw new IllegalArgumentException("mount without a topic id: topic=" + topic);
        }
    }

    /// The topic's id at the writer.
    public Uuid topicId() {
        return topicIds.getFirst();
    }

    /// What a reader of this cluster's bucket says of a topic with the [#MARK].
    public static String note(String name, Map<String, String> configs) {
        return "a mounted topic has no records in this bucket: topic="
                + name
                + ", mountedFrom="
                + configs.get(MARK);
    }

    /// Parses nothing, so it suits the paths of requests.
    ///
    /// @param id in this cluster
    public static boolean isMounted(ConfigurationsImage configs, Uuid id) {
        Map<String, String> rows = ROWS.in(configs);
        return !rows.isEmpty() && rows.containsKey(id.toString());
    }

    public static Optional<MountRow> of(ConfigurationsImage configs, Uuid id) {
        return isMounted(configs, id)
                ? Optional.ofNullable(ROWS.in(configs).get(id.toString())).map(MountRow::fromJson)
                : Optional.empty();
    }

    /// By the topic's id in this cluster.
    public static Map<Uuid, MountRow> all(ConfigurationsImage configs) {
        return ROWS.in(configs).entrySet().stream()
                .collect(
                        Collectors.toMap(
                                row -> Uuid.fromString(row.getKey()),
                                row -> fromJson(row.getValue())));
    }

    public ApiMessageAndVersion record(Uuid id) {
        ObjectNode row =
                JsonDocument.node()
                        .put("bucket", bucket.url())
                        .put("clusterId", bucket.clusterId())
                        .put("configFile", bucket.configFile())
                        .put("keyFile", bucket.keyFile())
                        .put("topic", topic)
                        .put("stopped", stopped);
        ArrayNode ids = row.putArray("topicIds");
        topicIds.forEach(each -> ids.addObject().put("id", each.toString()));
        return ROWS.record(id.toString(), JsonDocument.compact(row));
    }

    /// The records that make the metadata forget a mount; none for another topic.
    public static List<ApiMessageAndVersion> forgotten(ConfigurationsImage configs, Uuid id) {
        return isMounted(configs, id)
                ? Stream.concat(
                                Stream.concat(
                                        MountPlace.forgotten(configs, id),
                                        MountRewind.forgotten(configs, id)),
                                Stream.of(ROWS.record(id.toString(), null)))
                        .toList()
                : List.of();
    }

    private static MountRow fromJson(String json) {
        JsonFields in = JsonDocument.parse(json, "mount");
        return in.finish(() ->
                new MountRow(
                        new Bucket(
                                in.text("bucket"),
                                in.text("clusterId"),
                                in.text("configFile"),
                                in.text("keyFile")),
                        in.text("topic"),
                        in.list("topicIds", each -> each.uuid("id")),
                        in.text("stopped")));
    }
}
