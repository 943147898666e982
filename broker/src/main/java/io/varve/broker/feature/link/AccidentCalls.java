// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import io.varve.broker.metadata.Controller;
import io.varve.broker.peers.Codec;
import io.varve.broker.peers.PeerCall;
import io.varve.broker.peers.PeerRouter;
import io.varve.manifest.PartitionId;
import io.varve.manifest.metadata.LinkAccidents;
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
final class AccidentCalls {
    /// One call, and so one batch of the metadata, has at most so many.
    static final int PARTITIONS_MAX = 100;

    private static final Duration LIMIT = Duration.ofSeconds(10);

    private final PeerCall<Map<PartitionId, LinkAccidents>, Boolean> call;

    AccidentCalls(Controller controller, PeerRouter router) {
        call =
                router.change(
                        "link-accidents",
                        Codec.TEXT.map(AccidentCalls::toLines, AccidentCalls::fromLines),
                        LIMIT,
                        news -> controller.linkedTopics().record(news));
    }

    /// Fails unless they are on record. May be repeated.
    CompletableFuture<Boolean> report(Map<PartitionId, LinkAccidents> news) {
        return call.toController(news);
    }

    private static String toLines(Map<PartitionId, LinkAccidents> news) {
        return news.entrySet().stream()
                .map(each ->
                        each.getKey().topicId()
                                + " "
                                + each.getKey().partition()
                                + " "
                                + each.getValue().toJson())
                .collect(Collectors.joining("\n"));
    }

    private static Map<PartitionId, LinkAccidents> fromLines(String lines) {
        return lines.lines()
                .map(line -> line.split(" ", 3))
                .collect(
                        Collectors.toMap(
                                words ->
                                        new PartitionId(
                                                Uuid.fromString(words[0]),
                                                Integer.parseInt(words[1])),
                                words -> LinkAccidents.fromJson(words[2])));
    }
}
