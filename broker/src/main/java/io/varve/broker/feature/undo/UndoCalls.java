// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.undo;

import io.varve.archiver.PutBacks;
import io.varve.archiver.ShardSource.CommandFailedException;
import io.varve.broker.cluster.ShardRuntimes;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.metadata.UndoChanges;
import io.varve.broker.peers.Codec;
import io.varve.broker.peers.PeerCall;
import io.varve.broker.peers.PeerRouter;
import io.varve.manifest.PartitionId;
import io.varve.manifest.partition.ManifestCodec;
import io.varve.manifest.partition.ManifestDelta;
import io.varve.manifest.partition.ManifestRank;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentRun;
import io.varve.objectstore.Causes;
import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/// Takes the steps of an undo to the controller and to the partitions' leaders. Thread-safe;
/// blocks.
final class UndoCalls {
    private static final String PUT_BACK = "undo-put-back";
    private static final Duration LIMIT = Duration.ofSeconds(35);

    private final ClusterMetadata metadata;
    private final ShardRuntimes runtimes;
    private final PeerCall<UndoChanges.Change, Refusal> change;
    private final PeerCall<PartitionManifest, PutBacks.Outcome> putBack;

    private record Refusal(short code, @Nullable String message) {}

    UndoCalls(UndoChanges changes, ShardRuntimes runtimes, PeerRouter router) {
        this.metadata = router.view().metadata();
        this.runtimes = runtimes;
        change =
                router.call(
                        "undo-change",
                        Codec.json(UndoChanges.Change.class),
                        Codec.json(Refusal.class),
                        LIMIT,
                        asked -> changes.apply(asked).thenApply(UndoCalls::refusal));
        putBack =
                router.call(
                        PUT_BACK,
                        new Codec<>(
                                ManifestCodec::encode,
                                bytes -> ManifestCodec.decode(bytes, PUT_BACK)),
                        Codec.TEXT.map(PutBacks.Outcome::name, PutBacks.Outcome::valueOf),
                        LIMIT,
                        router.blocking(this::putBackHere));
    }

    /// A broker that is not the controller fails the call, so that the asker tries the next.
    private static Refusal refusal(ApiError error) {
        if (error.is(Errors.NOT_CONTROLLER) || error.is(Errors.REQUEST_TIMED_OUT)) {
            throw error.exception();
        }
        return new Refusal(error.error().code(), error.message());
    }

    /// Returns when all live brokers know the change.
    ///
    /// @throws IOException the outcome is unknown
    void change(UndoChanges.Change asked) throws RecoveryException, IOException {
        Refusal answer;
        try {
            answer = change.toController(asked).join();
        } catch (CompletionException e) {
            throw new IOException("the controller did not confirm the change: " + Causes.of(e), e);
        }
        if (answer.code() != Errors.NONE.code()) {
            throw new RecoveryException(
                    Failure.received(
                            new ApiError(answer.code(), answer.message()).messageWithFallback()));
        }
    }

    /// Makes one attempt. The rows go as a manifest that is never stored.
    ///
    /// @throws IOException the outcome is unknown; asking again is safe
    PutBacks.Outcome putBack(String topicName, PartitionId id, ManifestDelta.PutBack back)
            throws IOException {
        SegmentRun rows = back.rows();
        var request =
                new PartitionManifest(
                        topicName,
                        id,
                        1,
                        1,
                        new ManifestRank(1, 0, 0),
                        null,
                        rows.baseOffset(),
                        rows.endOffset(),
                        List.of(),
                        rows.entries(),
                        rows.gaps(),
                        List.of(),
                        List.of(),
                        back.epochs());
        int shard =
                metadata.placement(id)
                        .orElseThrow(() -> new IOException("the topic was deleted"))
                        .shard();
        try {
            return putBack.toLeader(shard, request).join();
        } catch (CompletionException e) {
            throw new IOException(Causes.of(e), e);
        }
    }

    private PutBacks.Outcome putBackHere(PartitionManifest rows) {
        Optional<PutBacks> led =
                runtimes.all().stream()
                        .filter(runtime -> runtime.shard().partition(rows.id()).isPresent())
                        .flatMap(runtime -> runtime.archiving().running().stream())
                        .flatMap(running -> running.archiver().putBacks().stream())
                        .findFirst();
        try {
            return led.isEmpty()
                    ? PutBacks.Outcome.BUSY
                    : led.get()
                            .attempt(
                                    rows.id(),
                                    new ManifestDelta.PutBack(rows.inline(), rows.epochStarts()));
        } catch (IOException | CommandFailedException e) {
            throw new CompletionException(e);
        }
    }
}
