// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.mount;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.WrongIdentityException;
import io.varve.manifest.checkpoint.CheckpointStore;
import io.varve.manifest.checkpoint.JournalRef;
import io.varve.manifest.checkpoint.ShardCheckpoint;
import io.varve.manifest.history.Break;
import io.varve.manifest.history.ShardWalk;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.pack.PackFacts;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackKind;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.pack.PackTails;
import io.varve.manifest.state.PartitionLedger;
import io.varve.manifest.state.PartitionState;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Gatherers;

/// Follows one life of a writer's shard: its newest checkpoint, then the index of each journal. The
/// name of the next journal is known, so a poll that finds nothing costs one HEAD request. Owner:
/// one thread at a time.
final class ShardFollower {
    /// Between listings, which find new checkpoints and missing journals.
    static final Duration SURVEY = Duration.ofSeconds(30);

    private static final int JOURNALS_AT_ONCE = 16;

    /// Hears what is read, in order.
    interface Listener {
        /// @param isStart the journals before it were not read
        void checkpoint(ShardCheckpoint checkpoint, boolean isStart);

        /// @param metadata the batches of a metadata shard's journal
        void journal(JournalRef journal, PackIndex index, List<ByteBuffer> metadata);
    }

    private record Read(ObjectInfo object, PackIndex index, List<ByteBuffer> metadata) {}

    private final ObjectStore store;
    private final String clusterId;
    private final ShardId shard;
    private final Listener listener;
    private final PackTails tails;
    private ShardWalk walk = new ShardWalk();
    private String checkpointKey = "";
    private OptionalLong surveyedNs = OptionalLong.empty();
    private boolean ended;

    ShardFollower(ObjectStore store, String clusterId, ShardId shard, Listener listener) {
        this.store = store;
        this.clusterId = clusterId;
        this.shard = shard;
        this.listener = listener;
        this.tails = new PackTails(store);
    }

    /// Reads all that the bucket has now.
    ///
    /// @throws CorruptObjectException an object is damaged or does not fit. The next checkpoint of
    ///   the writer gets a follower past it
    void poll(long nowNs) throws ObjectStoreException {
        OptionalLong before = surveyedNs;
        boolean survey = before.isEmpty() || nowNs - before.getAsLong() >= SURVEY.toNanos();
        surveyedNs = OptionalLong.empty(); // stays so after a failure
        if (survey) {
            readCheckpoint();
        }
        if (!ended
                && (survey || store.head(BucketKeys.journal(shard, walk.endIndex())).isPresent())) {
            readJournals();
        }
        surveyedNs = survey ? OptionalLong.of(nowNs) : before;
    }

    Optional<PartitionLedger> partition(PartitionId id) {
        return Optional.ofNullable(walk.partitions().get(id));
    }

    private void readCheckpoint() throws ObjectStoreException {
        if (store.list(BucketKeys.checkpointPrefix(shard), checkpointKey, 1).isEmpty()) {
            return;
        }
        ShardCheckpoint checkpoint =
                CheckpointStore.newestUsable(store, shard, Long.MAX_VALUE)
                        .checkpoint()
                        .orElse(null);
        if (checkpoint == null) {
            return;
        }
        String key = BucketKeys.checkpoint(shard, checkpoint.endIndex());
        requireOwn(key, checkpoint.clusterId(), checkpoint.shard());
        boolean isStart = walk.endIndex() == 0 || checkpoint.endIndex() > walk.endIndex();
        listener.checkpoint(checkpoint, isStart);
        if (isStart) {
            walk = ShardWalk.from(checkpoint);
        }
        // Journals do not say what segments hold.
        for (PartitionState state : checkpoint.partitions()) {
            partition(state.id())
                    .ifPresent(ledger -> {
                        ledger.archived(state.archivedEnd(), state.manifest());
                        ledger.forgetAbortedBelow(state.archivedEnd());
                        ledger.expireProducers(checkpoint.lastFrameTimeMs(), 1);
                    });
        }
        walk.closed().clear();
        checkpointKey = key;
    }

    private void readJournals() throws ObjectStoreException {
        List<ObjectInfo> listed = new ArrayList<>();
        WholeObjects.walk(
                store,
                BucketKeys.journalPrefix(shard),
                walk.endIndex() == 0 ? "" : BucketKeys.journal(shard, walk.endIndex() - 1),
                listed::add);
        listed.removeIf(object -> !(BucketKeys.parse(object.key()) instanceof ObjectName.Journal));
        for (List<ObjectInfo> some :
                listed.stream().gather(Gatherers.windowFixed(JOURNALS_AT_ONCE)).toList()) {
            for (Read read : ParallelReads.map(some, this::read)) {
                if (!ended) {
                    take(read);
                }
            }
        }
    }

    private Read read(ObjectInfo object) throws ObjectStoreException {
        PackTails.Tail tail = tails.open(object.key(), null);
        List<ByteBuffer> metadata = new ArrayList<>();
        for (PackSection section : tail.index().sections()) {
            if (shard.isMetadata() && section.hasRecords()) {
                metadata.add(tails.readSection(object.key(), tail, section));
            }
        }
        return new Read(object, tail.index(), metadata);
    }

    private void take(Read read) throws ObjectStoreException {
        String key = read.object().key();
        PackFacts facts = read.index().facts();
        requireOwn(key, facts.clusterId(), facts.shard());
        if (facts.firstIndex() > walk.endIndex()) {
            throw new ObjectStoreException.NotFound(
                    "a journal is missing: key=" + BucketKeys.journal(shard, walk.endIndex()),
                    null);
        }
        if (facts.kind() == PackKind.END) {
            ended = true;
            return;
        }
        Break wrong = walk.breakBefore(read.index()).orElse(null);
        if (wrong != null) {
            throw new CorruptObjectException(
                    "journal does not continue the one before it: key="
                            + key
                            + ", "
                            + wrong.text());
        }
        listener.journal(
                new JournalRef(
                        key, facts.firstIndex(), facts.endIndex(), read.index().objectBytes()),
                read.index(),
                read.metadata());
        walk.take(read.index(), read.object().lastModified().toEpochMilli());
    }

    private void requireOwn(String key, String ofCluster, ShardId ofShard) {
        if (!ofCluster.equals(clusterId) || !ofShard.equals(shard)) {
            throw new WrongIdentityException(
                    "object of another cluster or shard: key="
                            + key
                            + ", clusterId="
                            + ofCluster
                            + ", shard="
                            + ofShard);
        }
    }
}
