// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.peers.Codec;
import io.varve.broker.peers.PeerCall;
import io.varve.broker.peers.PeerMessage;
import io.varve.broker.peers.PeerRouter;
import io.varve.manifest.PartitionId;
import io.varve.manifest.metadata.LinkAccidents;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.apache.kafka.image.ConfigurationsImage;

/// Asks the leaders of linked partitions how far they are. Thread-safe.
///
/// ```
/// question: fresh (1), then for each partition: topic id (16), partition (4)
/// answer:   a JSON array of PartitionProgress, in the same order
/// ```
final class ProgressCalls {
    /// A leader waits so long for the source in a fresh call.
    static final Duration FRESH_LIMIT = Duration.ofSeconds(3);

    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(2);

    /// With a message each, so many fit into one answer between brokers.
    private static final int PARTITIONS_PER_CALL = 2_000;

    private static final Codec<Question> QUESTION =
            Codec.binary(
                    (out, question) -> {
                        out.writeBoolean(question.fresh());
                        for (PartitionId id : question.partitions()) {
                            PeerMessage.writePartition(out, id);
                        }
                    },
                    in ->
                            new Question(
                                    in.readBoolean(),
                                    PeerMessage.readAll(in, PeerMessage::readPartition)));

    private final ClusterMetadata metadata;
    private final PeerCall<Question, PartitionProgress[]> call;

    private record Question(boolean fresh, List<PartitionId> partitions) {}

    ProgressCalls(LinkFetchers here, PeerRouter router) {
        metadata = router.view().metadata();
        call =
                router.call(
                        "link-progress",
                        QUESTION,
                        Codec.json(PartitionProgress[].class),
                        ANSWER_LIMIT,
                        router.blocking(asked ->
                                here.progressOf(asked.partitions(), asked.fresh())
                                        .toArray(PartitionProgress[]::new)));
    }

    /// Gives one answer for each partition, in their order. Blocks for at most five seconds.
    ///
    /// @param fresh whether the leaders ask the source first
    List<PartitionProgress> of(List<PartitionId> partitions, boolean fresh) {
        Map<PartitionId, PartitionProgress> found =
                call.within(fresh ? ANSWER_LIMIT.plus(FRESH_LIMIT) : ANSWER_LIMIT)
                        .toLeadersOf(
                                partitions,
                                new PeerCall.ByPartition<>(
                                        id -> id,
                                        PARTITIONS_PER_CALL,
                                        some -> new Question(fresh, some),
                                        answer -> List.of(answer)),
                                new HashSet<>());
        ConfigurationsImage configs = metadata.image().configs();
        return partitions.stream()
                .map(id ->
                        found.getOrDefault(id, PartitionProgress.unknown(id))
                                .with(LinkAccidents.of(configs, id)))
                .toList();
    }
}
