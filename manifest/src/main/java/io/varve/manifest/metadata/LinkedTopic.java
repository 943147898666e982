// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.metadata;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.varve.manifest.whole.JsonDocument;
import io.varve.manifest.whole.JsonFields;
import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.ConfigurationsImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// A topic whose records come from a link, and from nowhere else (docs/formats/links-v1.md). A
/// promoted topic has no such row. Immutable.
///
/// ```
/// FOLLOWING --promote--> PROMOTING --nothing is missing--> (no row)
/// FOLLOWING, PROMOTING --accident--> STOPPED --gone--> FOLLOWING
/// any --promote --force, or the link is deleted--> DETACHING --no open transaction--> (no row)
/// ```
///
/// @param sourceTopic its name at the source, and here
/// @param sourceId the topic's id at the source; zero where the source has no topic ids
/// @param reason why it is stopped; empty otherwise
/// @param settings as the link last wrote them; a setting that differs now was changed here
/// @param trimmed the partitions that began above offset 0 at the source when the topic was linked;
///   in the others, a later beginning is a gap
public record LinkedTopic(
        String link,
        String sourceTopic,
        Uuid sourceId,
        State state,
        String reason,
        Map<String, String> settings,
        Set<Integer> trimmed) {
    private static final ConfigRows ROWS = new ConfigRows("linked-topics");

    /// The topic is read-only in each state.
    public enum State {
        FOLLOWING,
        /// Still follows, until nothing is missing.
        PROMOTING,
        STOPPED,
        /// Follows no more; its open transactions are being aborted.
        DETACHING;

        /// Whether the leaders fetch from the source, unless the link is paused.
        public boolean fetches() {
            return this == FOLLOWING || this == PROMOTING;
        }
    }

    public LinkedTopic {
        settings = Map.copyOf(settings);
        trimmed = Set.copyOf(trimmed);
    }

    public LinkedTopic in(State next, String why) {
        return new LinkedTopic(link, sourceTopic, sourceId, next, why, settings, trimmed);
    }

    public LinkedTopic withSettings(Map<String, String> next) {
        return new LinkedTopic(link, sourceTopic, sourceId, state, reason, next, trimmed);
    }

    /// Whether this is a repartition topic of Kafka Streams. Streams deletes each record as soon as
    /// it is processed, so gaps are usual there, and lost markers do not matter.
    public boolean isPurgedByStreams() {
        return sourceTopic.endsWith("-repartition");
    }

    /// Parses nothing, so it suits the write path.
    public static boolean isLinked(ConfigurationsImage configs, Uuid topicId) {
        Map<String, String> rows = ROWS.in(configs);
        return !rows.isEmpty() && rows.containsKey(topicId.toString());
    }

    /// @param topicId in this cluster
    public static Optional<LinkedTopic> of(ConfigurationsImage configs, Uuid topicId) {
        return Optional.ofNullable(ROWS.in(configs).get(topicId.toString()))
                .map(LinkedTopic::fromJson);
    }

    /// Of all links, by the topic's id in this cluster.
    public static Map<Uuid, LinkedTopic> all(ConfigurationsImage configs) {
        Map<Uuid, LinkedTopic> topics = new HashMap<>();
        ROWS.in(configs).forEach((id, json) -> topics.put(Uuid.fromString(id), fromJson(json)));
        return topics;
    }

    /// Of one link, by the topic's id in this cluster.
    public static Map<Uuid, LinkedTopic> ofLink(ConfigurationsImage configs, String link) {
        Map<Uuid, LinkedTopic> topics = all(configs);
        topics.values().removeIf(topic -> !topic.link().equals(link));
        return topics;
    }

    public ApiMessageAndVersion record(Uuid topicId) {
        return ROWS.record(topicId.toString(), toJson());
    }

    /// The records that make the metadata forget that a topic is linked; none if it is not.
    public static List<ApiMessageAndVersion> forgotten(ConfigurationsImage configs, Uuid topicId) {
        if (!isLinked(configs, topicId)) {
            return List.of();
        }
        List<ApiMessageAndVersion> records =
                new ArrayList<>(LinkAccidents.forgotten(configs, topicId));
        records.add(ROWS.record(topicId.toString(), null));
        return records;
    }

    public String toJson() {
        ObjectNode row =
                JsonDocument.node()
                        .put("link", link)
                        .put("sourceTopic", sourceTopic)
                        .put("sourceId", sourceId.toString())
                        .put("state", state.name())
                        .put("reason", reason);
        new TreeMap<>(settings).forEach(row.putObject("settings")::put);
        BitSet bits = new BitSet();
        trimmed.forEach(bits::set);
        return JsonDocument.compact(
                row.put("trimmed", Base64.getEncoder().encodeToString(bits.toByteArray())));
    }

    /// @throws io.varve.manifest.CorruptObjectException the text is no such row
    public static LinkedTopic fromJson(String json) {
        JsonFields in = JsonDocument.parse(json, "linked topic");
        return in.finish(() ->
                new LinkedTopic(
                        in.text("link"),
                        in.text("sourceTopic"),
                        Uuid.fromString(in.text("sourceId")),
                        State.valueOf(in.text("state")),
                        in.text("reason"),
                        in.texts("settings"),
                        BitSet.valueOf(Base64.getDecoder().decode(in.text("trimmed"))).stream()
                                .boxed()
                                .collect(Collectors.toSet())));
    }
}
