// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import io.varve.broker.config.HostPort;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.peers.PeerView;
import io.varve.broker.raft.PeerClient;
import io.varve.broker.raft.PeerHandler;
import io.varve.broker.raft.RaftGroupHandle;
import io.varve.broker.raft.RaftMembers;
import io.varve.broker.raft.RaftPeerName;
import io.varve.manifest.ShardId;
import io.varve.manifest.metadata.ShardRow;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives up the replicas that the metadata places on other brokers now: each when the shard's
/// leader says that its group goes on without it, or the shard was deleted. Raft ends the group of
/// a replica that was taken out, and may take one that has just come for such a one: what belongs
/// here is started again. Every broker keeps the metadata. Owner: one thread.
public final class ShardLeaving {
    private static final Logger LOG = LoggerFactory.getLogger(ShardLeaving.class);
    private static final String GONE = "shard-goes-on-without";
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(2);
    private static final byte[] YES = {1};
    private static final byte[] NO = {0};

    /// The metadata's group of a broker that was unregistered ends each time.
    private static final int ENDS_WITHOUT_NEWS_MAX = 3;

    private final RaftPeerName self;
    private final ClusterMetadata metadata;
    private final ShardSet shards;
    private final PeerView view;
    private final PeerClient peers;
    private final Closer closer;
    private final BrokerExit exit;
    private long newsAtEnd = -1;
    private int endsWithoutNews;

    /// Ends a shard here, with all that runs beside it.
    @FunctionalInterface
    public interface Closer {
        void close(ShardId id) throws IOException;
    }

    /// @param closer also deletes the shard's files
    public ShardLeaving(
            DirectoryIdentity identity,
            ClusterMetadata metadata,
            ShardSet shards,
            PeerView view,
            PeerClient peers,
            Closer closer,
            BrokerExit exit) {
        this.self = new RaftPeerName(identity.nodeId(), identity.peerBits());
        this.metadata = metadata;
        this.shards = shards;
        this.view = view;
        this.peers = peers;
        this.closer = closer;
        this.exit = exit;
    }

    /// What other brokers may ask this one: whether it leads a shard whose group has no such peer
    /// any more, and is not to get it back.
    public static Map<String, PeerHandler> handler(ShardSet shards, ClusterMetadata metadata) {
        return Map.of(
                GONE,
                request -> {
                    ByteBuffer in = ByteBuffer.wrap(request);
                    int shard = in.getInt();
                    RaftPeerName peer =
                            RaftPeerName.parse(StandardCharsets.UTF_8.decode(in).toString());
                    boolean placed =
                            metadata.shards()
                                    .row(shard)
                                    .map(row -> row.replica(peer.nodeId()).isPresent())
                                    .orElse(true);
                    return CompletableFuture.completedFuture(
                            !placed && shards.goesOnWithout(shard, peer) ? YES : NO);
                });
    }

    /// Starts the metadata's group again when Raft has ended it. Halts the broker when that does
    /// not help: then the others go on without it.
    void keepMetadata() {
        ShardSet.Opened opened = shards.metadata();
        if (!endedAlone(opened)) {
            return;
        }
        long news = metadata.appliedEnd();
        endsWithoutNews = news > newsAtEnd ? 1 : endsWithoutNews + 1;
        newsAtEnd = news;
        if (endsWithoutNews <= ENDS_WITHOUT_NEWS_MAX) {
            startAgain(opened);
        } else {
            exit.halt(
                    "raft group of the metadata ends by itself; a broker that was unregistered comes back with an empty data directory",
                    new IllegalStateException("ended " + endsWithoutNews + " times"));
        }
    }

    /// Gives up the replicas of shards that were rebuilt without them. Incarnations only grow, so
    /// the metadata need not be current.
    void dropReplaced() {
        for (ShardSet.Opened opened : List.copyOf(shards.shards().values())) {
            ShardId id = opened.shard().id();
            if (metadata.shards()
                    .row(id.shard())
                    .filter(row ->
                            new ShardId(id.generation(), id.shard(), row.incarnation())
                                    .replaces(id))
                    .isPresent()) {
                close(id);
            }
        }
    }

    /// Gives up what can be given up now; the rest is for the next call.
    void leave() {
        for (ShardSet.Opened opened : List.copyOf(shards.shards().values())) {
            ShardId id = opened.shard().id();
            Optional<ShardRow> row = metadata.shards().row(id.shard());
            boolean placed = row.flatMap(each -> each.replica(self.nodeId())).isPresent();
            if (id.isMetadata()) {
                continue;
            }
            if (placed) {
                if (endedAlone(opened)) {
                    startAgain(opened);
                }
            } else if (row.map(this::goesOnWithout).orElseGet(() -> metadata.isGone(id.shard()))) {
                close(id);
            }
        }
    }

    private boolean endedAlone(ShardSet.Opened opened) {
        return !shards.closing() && opened.shard().raft().map(RaftGroupHandle::ended).orElse(false);
    }

    private void startAgain(ShardSet.Opened opened) {
        ShardId id = opened.shard().id();
        LOG.warn("raft group ended by itself, starting it again: shard={}", id);
        try {
            shards.startAgain(opened);
        } catch (IOException | RuntimeException e) {
            if (!shards.closing()) {
                exit.halt("raft group ended by itself and cannot be opened again: shard=" + id, e);
            }
        }
    }

    private boolean goesOnWithout(ShardRow row) {
        Optional<HostPort> leader =
                row.knownLeader().isPresent() && row.leader() != self.nodeId()
                        ? view.address(row.leader())
                        : Optional.empty();
        if (leader.isEmpty()) {
            return false;
        }
        byte[] name = self.toString().getBytes(StandardCharsets.UTF_8);
        byte[] question =
                ByteBuffer.allocate(Integer.BYTES + name.length)
                        .putInt(row.number())
                        .put(name)
                        .array();
        return peers.ask(leader.get().toString(), GONE, question, ANSWER_LIMIT)
                .handle((answer, error) -> error == null && Arrays.equals(answer, YES))
                .join();
    }

    private void close(ShardId id) {
        try {
            closer.close(id);
            LOG.info("shard left this broker, its files are deleted: shard={}", id);
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot give up a shard, next attempt in 2 s: shard={}", id, e);
        }
    }

    /// @param group of a shard that this broker leads for sure
    static boolean without(RaftGroupHandle group, RaftPeerName peer) {
        Optional<RaftMembers> members = group.settledMembers();
        return members.isPresent() && !members.get().has(peer);
    }
}
