// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.faults;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.varve.cli.faults.client.RecordingProducer;
import io.varve.cli.faults.history.History;
import io.varve.cli.faults.history.LossChecks.Promise;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/// The end of every run: all brokers die under load, and nothing is flushed first. Stateless.
final class Disaster {
    /// None of those of [Clients].
    private static final int PRODUCER = 9;

    private static final int RECORDS_PER_SECOND = 120;
    private static final Duration PROGRESS = Duration.ofSeconds(30);

    private Disaster() {}

    static void strike(Stage stage) {
        try (RecordingProducer _ =
                RecordingProducer.start(
                        stage.brokers().bootstrap(),
                        PRODUCER,
                        stage.records(),
                        stage.partitions(),
                        stage.history(),
                        RECORDS_PER_SECOND)) {
            if (stage.awaitProgress(PROGRESS.multipliedBy(Trial.PATIENCE)).isEmpty()) {
                stage.complain("no load before the disaster, in " + PROGRESS);
            }
            stage.pass(stage.between(1, 3));
            stage.brokers().ids().forEach(stage.brokers()::kill);
        }
    }

    /// @param json the output of `recover plan`
    static Promise promise(String json, String topic, History history) throws IOException {
        JsonNode plan = new ObjectMapper().readTree(json);
        JsonNode until = plan.path("restoredUntil");
        JsonNode seconds = plan.path("rpo").path("seconds");
        if (!until.isTextual() || !seconds.isNumber()) {
            throw new AssertionError("the plan does not say what is lost: " + json);
        }
        Map<TopicPartition, Long> ends = new HashMap<>();
        for (JsonNode planned : plan.path("topics")) {
            if (planned.path("topic").asText().equals(topic)) {
                for (JsonNode partition : planned.path("partitions")) {
                    ends.put(
                            new TopicPartition(topic, partition.path("partition").asInt()),
                            partition.path("endOffset").asLong());
                }
            }
        }
        return new Promise(
                history.nsAt(Instant.parse(until.asText())),
                Duration.ofMillis(Math.round(1_000 * seconds.asDouble())),
                ends);
    }
}
