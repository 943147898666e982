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
import io.varve.manifest.history.JournalCursor;
import io.varve.manifest.history.ShardWalk;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.state.PartitionLedger;
import io.varve.manifest.state.PartitionState;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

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

    private final ObjectStore store;
    private final String clusterId;
    private final ShardId shard;
    private final Listener listener;

    private ShardWalk walk = new ShardWalk();
    private String checkpointKey = "";
    private OptionalLong surveyedNs = OptionalLong.empty();
    private boolean ended;

    ShardFollower(ObjectStore store, String clusterId, ShardId shard, Listener listener) {
        this.store = store;
        this.clusterId = clusterId;
        this.shard = shard;
        this.listener = listener;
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
        var cursor =
                JournalCursor.over(
                        store, shard, clusterId, walk.endIndex(), Long.MAX_VALUE, JOURNALS_AT_ONCE);
        for (var read = cursor.nextWhole();
                read != null;
                read = ended ? null : cursor.nextWhole()) {
            take(read);
        }
    }

    private void take(JournalCursor.Whole read) throws ObjectStoreException {
        String key = read.object().key();
        PackIndex index = read.contents().index();
        if (read.facts().firstIndex() > walk.endIndex()) {
            throw new ObjectStoreException.NotFound(
                    "a journal is missing: key=" + BucketKeys.journal(shard, walk.endIndex()),
                    null);
        }
        if (read instanceof JournalCursor.End) {
            ended = true;
            return;
        }
        Break wrong = walk.breakBefore(index).orElse(null);
        if (wrong != null) {
            throw new CorruptObjectException(
                    "journal does not continue the one before it: key="
                            + key
                            + ", "
                            + wrong.text());
        }
        listener.journal(read.ref(), index, List.copyOf(read.contents().metadata().values()));
        walk.take(index, read.object().lastModified().toEpochMilli());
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
