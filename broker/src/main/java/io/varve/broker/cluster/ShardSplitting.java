// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import io.varve.broker.config.HostPort;
import io.varve.broker.metadata.ShardSplits;
import io.varve.broker.peers.PeerMessage;
import io.varve.broker.peers.PeerView;
import io.varve.broker.peers.ShardLeaders;
import io.varve.broker.raft.PeerClient;
import io.varve.broker.raft.PeerHandler;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ProbeResult.Outcome;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/// Splits shards that this broker leads, and has others split theirs. Thread-safe.
public final class ShardSplitting implements ShardSplits {
    private static final String SPLIT = "shard-split";
    private static final String KNOWN = "shard-split-known";

    /// Longer than a split may take.
    private static final Duration SPLIT_LIMIT = Duration.ofSeconds(150);

    private final String clusterId;
    private final ObjectStore store;
    private final ShardRuntimes runtimes;
    private final ShardLeaders leaders;
    private final PeerView view;
    private final PeerClient peers;
    private final Executor background;
    private final Set<Integer> underWay = ConcurrentHashMap.newKeySet();

    /// @param background runs what blocks
    public ShardSplitting(
            String clusterId,
            ObjectStore store,
            ShardRuntimes runtimes,
            ShardLeaders leaders,
            PeerView view,
            PeerClient peers,
            Executor background) {
        this.clusterId = clusterId;
        this.store = store;
        this.runtimes = runtimes;
        this.leaders = leaders;
        this.view = view;
        this.peers = peers;
        this.background = background;
    }

    /// What other brokers may ask this one.
    public Map<String, PeerHandler> handlers() {
        return Map.of(
                SPLIT,
                request ->
                        PeerMessage.read(request, this::splitAsked)
                                .thenApply(ShardSplitting::answer),
                KNOWN,
                _ -> CompletableFuture.completedFuture(new byte[0]));
    }

    @Override
    public CompletableFuture<Outcome> split(int from, ShardId to, List<PartitionId> partitions) {
        // An older version would begin the new shard without its partitions.
        return OlderBrokers.first(view, peers, KNOWN)
                .thenCompose(older ->
                        older.isPresent()
                                ? CompletableFuture.completedFuture(
                                        new Outcome.Refused(
                                                "a broker does not answer, or runs an older version: broker="
                                                        + older.get()))
                                : splitAnywhere(from, to, partitions));
    }

    private CompletableFuture<Outcome> splitAnywhere(
            int from, ShardId to, List<PartitionId> partitions) {
        OptionalInt leader = leaders.of(from);
        if (leader.isPresent() && leader.getAsInt() == view.nodeId()) {
            return splitHere(from, to, partitions);
        }
        Optional<HostPort> address =
                leader.isPresent() ? view.address(leader.getAsInt()) : Optional.empty();
        return address.map(at ->
                        peers.ask(at.toString(), SPLIT, question(from, to, partitions), SPLIT_LIMIT)
                                .thenApply(ShardSplitting::outcome))
                .orElseGet(() ->
                        CompletableFuture.failedFuture(
                                new IllegalStateException(
                                        "shard has no known leader: shard=" + from)));
    }

    private CompletableFuture<Outcome> splitHere(
            int from, ShardId to, List<PartitionId> partitions) {
        Optional<ShardRuntime> runtime =
                runtimes.all().stream().filter(each -> each.id().shard() == from).findFirst();
        if (runtime.isEmpty() || !underWay.add(from)) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException(
                            "shard is not here, or is being split already: shard=" + from));
        }
        return CompletableFuture.supplyAsync(
                        () -> {
                            try {
                                return new ShardSplit(
                                                clusterId, store, runtime.get(), to, partitions)
                                        .run();
                            } catch (ObjectStoreException e) {
                                throw new CompletionException(e);
                            } catch (InterruptedException e) {
                                Thread.currentThread().interrupt();
                                throw new CompletionException(e);
                            }
                        },
                        background)
                .whenComplete((_, _) -> underWay.remove(from));
    }

    private static byte[] question(int from, ShardId to, List<PartitionId> partitions) {
        return PeerMessage.write(out -> {
            out.writeInt(from);
            out.writeInt(to.generation());
            out.writeInt(to.shard());
            out.writeInt(to.incarnation());
            out.writeInt(partitions.size());
            for (PartitionId id : partitions) {
                PeerMessage.writePartition(out, id);
            }
        });
    }

    private CompletableFuture<Outcome> splitAsked(DataInputStream in) throws IOException {
        int from = in.readInt();
        ShardId to = new ShardId(in.readInt(), in.readInt(), in.readInt());
        List<PartitionId> partitions = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            partitions.add(PeerMessage.readPartition(in));
        }
        return splitHere(from, to, partitions);
    }

    private static byte[] answer(Outcome outcome) {
        return PeerMessage.write(out -> {
            switch (outcome) {
                case Outcome.Moved(Map<PartitionId, Integer> baseEpochs) -> {
                    out.writeBoolean(true);
                    out.writeInt(baseEpochs.size());
                    for (var partition : baseEpochs.entrySet()) {
                        PeerMessage.writePartition(out, partition.getKey());
                        out.writeInt(partition.getValue());
                    }
                }
                case Outcome.Refused(String why) -> {
                    out.writeBoolean(false);
                    out.writeUTF(why);
                }
            }
        });
    }

    private static Outcome outcome(byte[] answer) {
        return PeerMessage.read(
                answer,
                in -> {
                    if (!in.readBoolean()) {
                        return new Outcome.Refused(in.readUTF());
                    }
                    Map<PartitionId, Integer> baseEpochs = new HashMap<>();
                    for (int left = in.readInt(); left > 0; left--) {
                        baseEpochs.put(PeerMessage.readPartition(in), in.readInt());
                    }
                    return new Outcome.Moved(baseEpochs);
                });
    }
}
