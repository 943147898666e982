// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import io.varve.broker.metadata.ShardSplits;
import io.varve.broker.peers.Codec;
import io.varve.broker.peers.PeerCall;
import io.varve.broker.peers.PeerMessage;
import io.varve.broker.peers.PeerRouter;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ProbeResult.Outcome;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/// Splits shards that this broker leads, and has others split theirs. Thread-safe.
public final class ShardSplitting implements ShardSplits {

    /// Longer than a split may take.
    private static final Duration SPLIT_LIMIT = Duration.ofSeconds(150);

    private final String clusterId;
    private final ObjectStore store;
    private final ShardRuntimes runtimes;
    private final Supplier<CompletableFuture<Optional<Integer>>> olderBroker;
    private final PeerCall<Split, Outcome> split;
    private final Executor background;
    private final Set<Integer> underWay = ConcurrentHashMap.newKeySet();

    private record Split(int from, ShardId to, List<PartitionId> partitions) {}

    /// @param background runs what blocks
    public ShardSplitting(
            String clusterId,
            ObjectStore store,
            ShardRuntimes runtimes,
            PeerRouter router,
            Executor background) {
        this.clusterId = clusterId;
        this.store = store;
        this.runtimes = runtimes;
        this.background = background;
        olderBroker = router.probe("shard-split-known");
        split =
                router.call(
                        "shard-split",
                        Codec.binary(ShardSplitting::write, ShardSplitting::read),
                        new Codec<>(ShardSplitting::answer, ShardSplitting::outcome),
                        SPLIT_LIMIT,
                        asked -> splitHere(asked.from(), asked.to(), asked.partitions()));
    }

    @Override
    public CompletableFuture<Outcome> split(int from, ShardId to, List<PartitionId> partitions) {
        // An older version would begin the new shard without its partitions.
        return olderBroker
                .get()
                .thenCompose(older ->
                        older.isPresent()
                                ? CompletableFuture.completedFuture(
                                        new Outcome.Refused(
                                                "a broker does not answer, or runs an older version: broker="
                                                        + older.get()))
                                : split.toLeader(from, new Split(from, to, partitions)));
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

    private static void write(DataOutputStream out, Split split) throws IOException {
        out.writeInt(split.from());
        out.writeInt(split.to().generation());
        out.writeInt(split.to().shard());
        out.writeInt(split.to().incarnation());
        out.writeInt(split.partitions().size());
        for (PartitionId id : split.partitions()) {
            PeerMessage.writePartition(out, id);
        }
    }

    private static Split read(DataInputStream in) throws IOException {
        int from = in.readInt();
        ShardId to = new ShardId(in.readInt(), in.readInt(), in.readInt());
        List<PartitionId> partitions = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            partitions.add(PeerMessage.readPartition(in));
        }
        return new Split(from, to, partitions);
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
