// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.metadata;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.varve.manifest.whole.Json;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;

/// Topics that are made known in one change of the metadata, with the deletion of those that they
/// replace: clients never find a name missing, and a crash leaves all or nothing. Immutable.
///
/// @param run, outcome see [RestoreOutcomes]
public record TopicsToRestore(
        String run, List<TopicToRestore> topics, List<Uuid> replaced, String outcome) {

    public TopicsToRestore {
        topics = List.copyOf(topics);
        replaced = List.copyOf(replaced);
        if (!run.matches("\\w{1,64}") || topics.isEmpty()) {
            throw new IllegalArgumentException(
                    "no topics to restore, or no name for the run: run=" + run);
        }
    }

    public byte[] toJson() {
        ObjectNode node = Json.STRICT.createObjectNode().put("run", run).put("outcome", outcome);
        ArrayNode rows = node.putArray("topics");
        topics.forEach(topic -> rows.add(topic.toNode()));
        ArrayNode ids = node.putArray("replaced");
        replaced.forEach(id -> ids.add(id.toString()));
        return node.toString().getBytes(StandardCharsets.UTF_8);
    }

    /// @throws IllegalArgumentException it is none; the message says why
    public static TopicsToRestore fromJson(byte[] json) {
        JsonNode node = TopicToRestore.parse(json);
        List<TopicToRestore> topics = new ArrayList<>();
        node.path("topics").forEach(topic -> topics.add(TopicToRestore.of(topic)));
        List<Uuid> replaced = new ArrayList<>();
        node.path("replaced").forEach(id -> replaced.add(Uuid.fromString(id.asText())));
        return new TopicsToRestore(
                node.path("run").asText(), topics, replaced, node.path("outcome").asText());
    }
}
