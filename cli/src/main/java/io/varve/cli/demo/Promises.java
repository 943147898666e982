// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.demo;

import com.fasterxml.jackson.databind.JsonNode;
import io.varve.admin.CommandFailure;
import io.varve.manifest.whole.Json;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/// What `recover run` reported, to be held against what the clients were told. Immutable.
///
/// @param restoredUntil everything that was acknowledged before it is back
/// @param lossMsMax the reported bound of the period of data loss
/// @param ends restored end by partition
/// @param complaints what the report calls lost, damaged or torn; the demo's bucket has none of it
record Promises(
        Instant restoredUntil,
        long lossMsMax,
        Map<TopicPartition, Long> ends,
        List<String> complaints) {
    Promises {
        ends = Map.copyOf(ends);
        complaints = List.copyOf(complaints);
    }

    /// @param json the output of `recover run -o json`
    static Promises parse(String json) throws CommandFailure, IOException {
        JsonNode report = Json.LENIENT.readTree(json);
        JsonNode until = report.path("restoredUntil");
        JsonNode seconds = report.path("rpo").path("seconds");
        if (!until.isTextual() || !seconds.isNumber()) {
            throw new CommandFailure("recover run does not say up to when it restored");
        }
        Map<TopicPartition, Long> ends = new HashMap<>();
        for (JsonNode topic : report.path("topics")) {
            for (JsonNode partition : topic.path("partitions")) {
                ends.put(
                        new TopicPartition(
                                topic.path("topic").asText(), partition.path("partition").asInt()),
                        partition.path("endOffset").asLong());
            }
        }
        List<String> complaints = new ArrayList<>();
        report.path("lost").forEach(found -> complaints.add(found.path("message").asText()));
        for (JsonNode note : report.path("notes")) {
            if (note.path("kind").asText().equals("torn-transaction")) {
                complaints.add(note.path("message").asText());
            }
        }
        return new Promises(
                Instant.parse(until.asText()),
                Math.round(seconds.asDouble() * 1e3),
                ends,
                complaints);
    }

    /// The promises that the restored cluster does not keep.
    ///
    /// @param restored of partitions without transactions, before anything new is written
    /// @param lostMs the period of data loss as the clients measured it
    List<String> broken(Comparison.Result restored, long lostMs) {
        List<String> broken = new ArrayList<>(complaints);
        restored.ends()
                .forEach((partition, end) -> {
                    if (!end.equals(ends.get(partition))) {
                        broken.add(
                                "end offset is not the promised one: partition="
                                        + partition
                                        + ", end="
                                        + end
                                        + ", promised="
                                        + ends.get(partition));
                    }
                });
        restored.oldestLostMs().stream()
                .mapToObj(Instant::ofEpochMilli)
                .filter(oldest -> oldest.toEpochMilli() < restoredUntil.toEpochMilli())
                .forEach(oldest ->
                        broken.add(
                                "a lost record is older than promised: acknowledged="
                                        + oldest
                                        + ", restoredUntil="
                                        + restoredUntil));
        if (lostMs > lossMsMax) {
            broken.add(
                    "more is lost than promised: lostMs=" + lostMs + ", promisedMs=" + lossMsMax);
        }
        return broken;
    }
}
