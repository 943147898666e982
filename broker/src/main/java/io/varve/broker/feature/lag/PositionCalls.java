// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.lag;

import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.peers.Codec;
import io.varve.broker.peers.PeerCall;
import io.varve.broker.peers.PeerMessage;
import io.varve.broker.peers.PeerRouter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Asks the leaders of partitions where positions stand. Thread-safe.
///
/// ```
/// question: patient (1), then for each position: topic id (16), partition (4), offset (8)
/// answer:   for each position: the four numbers of a Standing (8 each)
/// ```
final class PositionCalls {
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(2);
    private static final int POSITIONS_PER_CALL = 50_000;

    private static final Codec<Question> QUESTION =
            Codec.binary(
                    (out, question) -> {
                        out.writeBoolean(question.patient());
                        for (Position position : question.positions()) {
                            PeerMessage.writePartition(out, position.partition());
                            out.writeLong(position.offset());
                        }
                    },
                    in ->
                            new Question(
                                    in.readBoolean(),
                                    PeerMessage.readAll(
                                            in,
                                            each ->
                                                    new Position(
                                                            PeerMessage.readPartition(each),
                                                            each.readLong()))));

    private static final Codec<List<Standing>> ANSWER =
            Codec.binary(
                    (out, standings) -> {
                        for (Standing each : standings) {
                            out.writeLong(each.startOffset());
                            out.writeLong(each.endOffset());
                            out.writeLong(each.ageMs());
                            out.writeLong(each.retentionLeftMs());
                        }
                    },
                    in ->
                            PeerMessage.readAll(
                                    in,
                                    each ->
                                            new Standing(
                                                    each.readLong(),
                                                    each.readLong(),
                                                    each.readLong(),
                                                    each.readLong())));

    private final ClusterMetadata metadata;
    private final PeerCall<Question, List<Standing>> call;

    private record Question(boolean patient, List<Position> positions) {}

    PositionCalls(LedPositions here, PeerRouter router) {
        metadata = router.view().metadata();
        call =
                router.call(
                        "group-positions",
                        QUESTION,
                        ANSWER,
                        ANSWER_LIMIT,
                        router.blocking(asked -> here.of(asked.positions(), asked.patient())));
    }

    ClusterMetadata metadata() {
        return metadata;
    }

    /// Gives one answer for each position. Blocks.
    ///
    /// @param silent these brokers are not asked; a broker that does not answer is added
    List<Standing> ask(List<Position> positions, boolean patient, Set<Integer> silent) {
        Map<Position, Standing> found =
                call.within(patient ? ANSWER_LIMIT.plus(LedPositions.PATIENCE) : ANSWER_LIMIT)
                        .toLeadersOf(
                                positions,
                                new PeerCall.ByPartition<>(
                                        Position::partition,
                                        POSITIONS_PER_CALL,
                                        some -> new Question(patient, some),
                                        answer -> answer),
                                silent);
        return positions.stream()
                .map(position -> found.getOrDefault(position, Standing.NO_ANSWER))
                .toList();
    }
}
