// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.repair;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.generation.BrokerAlive;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.generation.ClusterIdentity;
import io.varve.manifest.generation.Cut;
import io.varve.manifest.generation.GenerationClaim;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.topic.TopicDocument;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.restore.ShardPlan;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/// Brings back the small documents that say whose bucket this is, which lives the cluster had, and
/// what its topics are. Owner: the caller's thread.
final class DocumentRepair {
    private static final String FOUNDER_STARTS =
            "start the broker that opened the generation: it writes it again. If its disk is lost, a restore does without";

    private static final String WRITER = "varve bucket repair";

    private final Remains remains;
    private final InstantSource clock;

    DocumentRepair(Remains remains, InstantSource clock) {
        this.remains = remains;
        this.clock = clock;
    }

    Way identity() throws ObjectStoreException {
        Optional<ClusterIdentity> told = ClusterFiles.identityInJournals(remains.store);
        return told.isEmpty()
                ? new Way.None("no journal is left that says whose bucket this is")
                : new Way.Possible(
                        "the journals: cluster id " + told.get().clusterId(),
                        () -> {
                            remains.clear(BucketKeys.varveJson());
                            var _ = ClusterFiles.createIdentity(remains.store, told.get());
                        });
    }

    /// Who founded the cluster must be right: that broker looks for its own name at each start.
    Way claim(int generation) throws ObjectStoreException, RecoveryException {
        Optional<Cut> cut = Remains.readable(() -> ClusterFiles.cut(remains.store, generation));
        if (cut.isPresent()) {
            Cut known = cut.get();
            return claim(
                    "the generation's start",
                    new GenerationClaim(
                            generation,
                            known.fromGeneration(),
                            known.createdBy(),
                            "restore of the cluster",
                            known.createdAtMs()));
        }
        if (generation > 1) {
            return unfinished(generation);
        }
        Optional<BrokerAlive> founder =
                Remains.readable(() -> ClusterFiles.founder(remains.store, generation))
                        .or(() -> Optional.empty());
        if (founder.isEmpty()) {
            founder = onlyBroker(generation);
        }
        if (founder.isEmpty() && ClusterFiles.generations(remains.store).getLast() > generation) {
            return claim(
                    "the generation behind it: nobody asks any more who founded the cluster",
                    new GenerationClaim(1, 0, "unknown", "founded", clock.millis()));
        }
        return founder.isEmpty()
                ? new Way.None(FOUNDER_STARTS)
                : claim(
                        "the word of the broker that founded the cluster",
                        new GenerationClaim(
                                1,
                                0,
                                founder.get().peer(),
                                "founded",
                                founder.get().writtenAtMs()));
    }

    /// A claim shuts out the brokers of the generation before. If no restore went further than
    /// that, somebody has only copied or edited a file.
    private Way unfinished(int generation) throws ObjectStoreException, RecoveryException {
        RecoveryPlan plan = remains.plan();
        if (plan.source() >= generation
                || plan.shards().stream().anyMatch(ShardPlan::closed)
                || !remains.store.list(BucketKeys.shardsPrefix(generation), "", 1).isEmpty()) {
            return new Way.None("run `varve recover run --cluster` again: it finishes the restore");
        }
        GenerationClaim claim =
                new GenerationClaim(
                        generation, plan.source(), WRITER, "never restored", clock.millis());
        Cut withdrawn =
                new Cut(
                        generation,
                        plan.source(),
                        WRITER,
                        clock.millis(),
                        List.of(),
                        List.of(),
                        Cut.firstProducerIdOf(generation),
                        List.of(),
                        "nothing was restored into it");
        return new Way.Possible(
                "nothing: no restore was made there, so the generation is withdrawn",
                () -> {
                    remains.clear(BucketKeys.claim(generation));
                    var _ = ClusterFiles.claim(remains.store, claim);
                    var _ = ClusterFiles.decide(remains.store, withdrawn);
                });
    }

    private Way claim(String from, GenerationClaim claim) {
        return new Way.Possible(
                from,
                () -> {
                    remains.clear(BucketKeys.claim(claim.generation()));
                    var _ = ClusterFiles.claim(remains.store, claim);
                });
    }

    /// Of several brokers, nothing tells which one it was.
    private Optional<BrokerAlive> onlyBroker(int generation) throws ObjectStoreException {
        List<ObjectInfo> signs = ClusterFiles.aliveOf(remains.store, generation);
        return signs.size() != 1
                ? Optional.empty()
                : Remains.readable(() ->
                        Optional.of(ClusterFiles.alive(remains.store, signs.getFirst().key())));
    }

    Way founder(int generation) throws ObjectStoreException {
        Optional<BrokerAlive> founder = onlyBroker(generation);
        if (founder.isEmpty() && generation == 1) {
            founder =
                    Remains.readable(() -> ClusterFiles.claim(remains.store, 1))
                            .map(GenerationClaim::claimedBy)
                            .filter(peer -> peer.matches("[0-9]{1,9}-.+"))
                            .map(this::broker);
        }
        if (founder.isEmpty()) {
            return new Way.None(FOUNDER_STARTS);
        }
        BrokerAlive known = founder.get();
        return new Way.Possible(
                "the heartbeat of broker " + known.nodeId(),
                () -> {
                    remains.clear(BucketKeys.founder(generation));
                    var _ = ClusterFiles.found(remains.store, generation, known);
                });
    }

    private BrokerAlive broker(String peer) {
        int nodeId = Integer.parseInt(peer.substring(0, peer.indexOf('-')));
        return new BrokerAlive(peer, nodeId, "", clock.millis());
    }

    Way cut(int generation) throws ObjectStoreException {
        Optional<Cut> made = new LostCut(remains, generation, clock.millis()).make();
        return made.isEmpty()
                ? new Way.None("no checkpoint of the generation can be read")
                : new Way.Possible(
                        "the checkpoints of the generation",
                        () -> {
                            remains.clear(BucketKeys.cut(generation));
                            var _ = ClusterFiles.decide(remains.store, made.get());
                        });
    }

    Way topic(ObjectName.TopicJson name) throws ObjectStoreException, RecoveryException {
        Optional<PartitionPlan> first = remains.partition(new PartitionId(name.topicId(), 0));
        if (first.isEmpty()) {
            return new Way.None("no shard knows the topic");
        }
        try {
            TopicDocument topic = TopicDocument.fromLine(first.get().state().topicRecord());
            return new Way.Possible("the state of its shard", () -> topic.write(remains.store));
        } catch (CorruptObjectException e) {
            return new Way.None("its shard does not know the topic's settings");
        }
    }
}
