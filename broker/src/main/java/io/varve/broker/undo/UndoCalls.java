// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.undo;

import io.varve.archiver.PutBacks;
import io.varve.archiver.ShardSource.CommandFailedException;
import io.varve.broker.cluster.ShardRuntimes;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.metadata.UndoChanges;
import io.varve.broker.peers.ControllerLink;
import io.varve.broker.peers.PeerJson;
import io.varve.broker.peers.PeerView;
import io.varve.broker.peers.ShardLeaders;
import io.varve.broker.raft.PeerClient;
import io.varve.broker.raft.PeerHandler;
import io.varve.broker.security.Causes;
import io.varve.manifest.PartitionId;
import io.varve.manifest.partition.ManifestCodec;
import io.varve.manifest.partition.ManifestDelta;
import io.varve.manifest.partition.ManifestRank;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentRun;
import io.varve.recovery.RecoveryException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;

/// What an undo asks of the controller and of the partitions' leaders, both ways. Thread-safe; the
/// questions block.
public final class UndoCalls {
    private static final String CHANGE = "undo-change";
    private static final String PUT_BACK = "undo-put-back";
    private static final Duration LIMIT = Duration.ofSeconds(35);

    private final UndoChanges changes;
    private final ControllerLink link;
    private final ShardRuntimes runtimes;
    private final ShardLeaders leaders;
    private final PeerClient peers;

    private record Refusal(short code, @Nullable String message) {}

    public UndoCalls(
            UndoChanges changes,
            ControllerLink link,
            ShardRuntimes runtimes,
            ShardLeaders leaders,
            PeerClient peers) {
        this.changes = changes;
        this.link = link;
        this.runtimes = runtimes;
        this.leaders = leaders;
        this.peers = peers;
    }

    public Map<String, PeerHandler> handlers() {
        return Map.of(
                CHANGE,
                this::changeHere,
                PUT_BACK,
                request ->
                        CompletableFuture.supplyAsync(
                                () -> putBackHere(request).name().getBytes(StandardCharsets.UTF_8),
                                Thread::startVirtualThread));
    }

    /// A broker that is not the controller fails the call, so that the asker tries the next.
    private CompletableFuture<byte[]> changeHere(byte[] request) {
        return changes.apply(PeerJson.read(request, UndoChanges.Change.class))
                .thenApply(error -> {
                    if (error.is(Errors.NOT_CONTROLLER) || error.is(Errors.REQUEST_TIMED_OUT)) {
                        throw error.exception();
                    }
                    return PeerJson.write(new Refusal(error.error().code(), error.message()));
                });
    }

    /// Returns when all live brokers know the change.
    ///
    /// @throws IOException the outcome is unknown
    void change(UndoChanges.Change change) throws RecoveryException, IOException {
        byte[] request = PeerJson.write(change);
        Refusal answer;
        try {
            answer =
                    PeerJson.read(
                            (changes.controller().active()
                                            ? changeHere(request)
                                            : link.askOther(CHANGE, request, LIMIT))
                                    .join(),
                            Refusal.class);
        } catch (CompletionException e) {
            throw new IOException("the controller did not confirm the change: " + Causes.of(e), e);
        }
        if (answer.code() != Errors.NONE.code()) {
            throw new RecoveryException(
                    new ApiError(answer.code(), answer.message()).messageWithFallback());
        }
    }

    /// One attempt. The rows go as a manifest that is never stored.
    ///
    /// @throws IOException the outcome is unknown; asking again is safe
    PutBacks.Outcome putBack(String topicName, PartitionId id, ManifestDelta.PutBack back)
            throws IOException {
        SegmentRun rows = back.rows();
        byte[] request =
                ManifestCodec.encode(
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
                                back.epochs()));
        PeerView view = leaders.peers();
        TopicImage topic =
                view.metadata()
                        .topic(id.topicId())
                        .orElseThrow(() -> new IOException("the topic was deleted"));
        int shard =
                ClusterMetadata.shardOf(
                                Objects.requireNonNull(topic.partitions().get(id.partition())))
                        .orElse(-1);
        int leader =
                leaders.of(shard)
                        .orElseThrow(
                                () -> new IOException("its shard has no leader: shard=" + shard));
        try {
            if (leader == view.nodeId()) {
                return putBackHere(request);
            }
            String address =
                    view.address(leader)
                            .orElseThrow(() ->
                                    new IOException("its leader has no address: broker=" + leader))
                            .toString();
            return PutBacks.Outcome.valueOf(
                    new String(
                            peers.ask(address, PUT_BACK, request, LIMIT).join(),
                            StandardCharsets.UTF_8));
        } catch (CompletionException e) {
            throw new IOException(Causes.of(e), e);
        }
    }

    private PutBacks.Outcome putBackHere(byte[] request) {
        PartitionManifest rows = ManifestCodec.decode(request, PUT_BACK);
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
