// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.metadata;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.varve.manifest.metadata.HiddenStretch;
import io.varve.manifest.metadata.RestoredRow;
import io.varve.manifest.metadata.RetentionGuard;
import io.varve.manifest.whole.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/// A topic whose records are in the bucket already, and that is to be made known. Immutable.
///
/// As JSON: `{"name", "topicId", "generation", "replicationFactor", "configs": {}, "partitions":
/// ["baseEpoch=… …", …], "retentionGuard": "oldest=… …"}`; partitions and the guard, which may be
/// missing, are told as [RestoredRow#toLine()] and [RetentionGuard#toLine()] do.
///
/// @param generation for which its manifests were written
/// @param replicationFactor -1: the broker's default
/// @param partitions how each one opens, by number
/// @param from the topic that it is restored from, as `fromTopicId`; older versions name none
/// @param shareStarts where share groups begin, by group and partition
/// @param hidden what is left out of it, as `leftOut`
public record TopicToRestore(
        String name,
        Uuid id,
        int generation,
        short replicationFactor,
        Map<String, String> configs,
        List<RestoredRow> partitions,
        Optional<RetentionGuard> guard,
        Optional<Uuid> from,
        Map<String, Map<Integer, Long>> shareStarts,
        List<HiddenStretch> hidden) {

    private static final TypeReference<Map<String, Map<Integer, Long>>> SHARE_STARTS =
            new TypeReference<>() {};

    public TopicToRestore {
        configs = java.util.Collections.unmodifiableMap(new TreeMap<>(configs));
        partitions = List.copyOf(partitions);
        if (partitions.isEmpty()) {
            throw new IllegalArgumentException("no partitions: topic=" + name);
        }
    }

    /// One whose origin is not known.
    public TopicToRestore(
            String name,
            Uuid id,
            int generation,
            short replicationFactor,
            Map<String, String> configs,
            List<RestoredRow> partitions,
            Optional<RetentionGuard> guard) {
        this(
                name,
                id,
                generation,
                replicationFactor,
                configs,
                partitions,
                guard,
                Optional.empty(),
                Map.of(),
                List.of());
    }

    NewTopic asNewTopic() {
        return new NewTopic(name, partitions.size(), replicationFactor, Map.of(), configs);
    }

    public byte[] toJson() {
        return toNode().toString().getBytes(StandardCharsets.UTF_8);
    }

    ObjectNode toNode() {
        ObjectNode node =
                Json.STRICT
                        .createObjectNode()
                        .put("name", name)
                        .put("topicId", id.toString())
                        .put("generation", generation)
                        .put("replicationFactor", replicationFactor);
        ObjectNode own = node.putObject("configs");
        configs.forEach(own::put);
        ArrayNode rows = node.putArray("partitions");
        partitions.forEach(row -> rows.add(row.toLine()));
        guard.ifPresent(known -> node.put("retentionGuard", known.toLine()));
        from.ifPresent(known -> node.put("fromTopicId", known.toString()));
        if (!shareStarts.isEmpty()) {
            node.set("shareStarts", Json.STRICT.valueToTree(shareStarts));
        }
        if (!hidden.isEmpty()) {
            node.set("leftOut", Json.STRICT.valueToTree(HiddenStretch.toRows(hidden)));
        }
        return node;
    }

    /// @throws IllegalArgumentException it is none; the message says why
    public static TopicToRestore fromJson(byte[] json) {
        return of(parse(json));
    }

    static JsonNode parse(byte[] json) {
        try {
            return Json.STRICT.readTree(json);
        } catch (IOException e) {
            throw new IllegalArgumentException("no JSON: " + e.getMessage(), e);
        }
    }

    static TopicToRestore of(JsonNode node) {
        Map<String, String> configs = new TreeMap<>();
        node.path("configs")
                .properties()
                .forEach(config -> configs.put(config.getKey(), config.getValue().asText()));
        List<RestoredRow> partitions = new ArrayList<>();
        node.path("partitions").forEach(row -> partitions.add(RestoredRow.fromLine(row.asText())));
        Map<String, String> hidden = new TreeMap<>();
        node.path("leftOut")
                .properties()
                .forEach(row -> hidden.put(row.getKey(), row.getValue().asText()));
        if (!node.path("name").isTextual() || !node.path("topicId").isTextual()) {
            throw new IllegalArgumentException("topic to restore has no name or no topicId");
        }
        return new TopicToRestore(
                node.path("name").asText(),
                Uuid.fromString(node.path("topicId").asText()),
                node.path("generation").asInt(),
                (short) node.path("replicationFactor").asInt(-1),
                configs,
                partitions,
                Optional.ofNullable(node.path("retentionGuard").textValue())
                        .map(RetentionGuard::fromLine),
                Optional.ofNullable(node.path("fromTopicId").textValue()).map(Uuid::fromString),
                node.has("shareStarts")
                        ? Json.STRICT.convertValue(node.get("shareStarts"), SHARE_STARTS)
                        : Map.of(),
                HiddenStretch.fromRows(hidden));
    }
}
