// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.link;

import io.varve.broker.metadata.Controller;
import io.varve.broker.peers.ControllerLink;
import io.varve.broker.raft.PeerHandler;
import io.varve.manifest.PartitionId;
import io.varve.manifest.metadata.LinkAccidents;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/// Takes the accidents that leaders notice to the controller, which puts them on record.
/// Thread-safe; nothing blocks.
///
/// ```
/// question: a line for each partition: TOPIC_ID PARTITION JSON of LinkAccidents
/// answer:   empty, when they are committed
/// ```
public record AccidentCalls(Controller controller, ControllerLink link) {
    /// In one call, and so in one batch of the metadata.
    static final int PARTITIONS_MAX = 100;

    private static final String METHOD = "link-accidents";
    private static final Duration LIMIT = Duration.ofSeconds(10);

    /// Fails unless they are on record. May be repeated.
    CompletableFuture<byte[]> report(Map<PartitionId, LinkAccidents> news) {
        if (controller.active()) {
            return record(news);
        }
        String lines =
                news.entrySet().stream()
                        .map(each ->
                                each.getKey().topicId()
                                        + " "
                                        + each.getKey().partition()
                                        + " "
                                        + each.getValue().toJson())
                        .collect(Collectors.joining("\n"));
        return link.askOther(METHOD, lines.getBytes(StandardCharsets.UTF_8), LIMIT);
    }

    /// What other brokers may ask, by name.
    public Map<String, PeerHandler> handlers() {
        return Map.of(
                METHOD,
                question ->
                        record(
                                new String(question, StandardCharsets.UTF_8)
                                        .lines()
                                        .map(line -> line.split(" ", 3))
                                        .collect(
                                                Collectors.toMap(
                                                        words ->
                                                                new PartitionId(
                                                                        Uuid.fromString(words[0]),
                                                                        Integer.parseInt(words[1])),
                                                        words ->
                                                                LinkAccidents.fromJson(
                                                                        words[2])))));
    }

    private CompletableFuture<byte[]> record(Map<PartitionId, LinkAccidents> news) {
        return controller
                .linkedTopics()
                .record(news)
                .thenApply(error -> {
                    if (error.isFailure()) {
                        throw error.exception();
                    }
                    return new byte[0];
                });
    }
}
