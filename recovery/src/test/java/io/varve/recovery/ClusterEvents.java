// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery;

import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.checkpoint.ShardCheckpoint;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.metadata.ShardRow;
import io.varve.manifest.metadata.ShardTable;
import io.varve.manifest.metadata.Tick;
import io.varve.manifest.metadata.WindowRow;
import io.varve.manifest.pack.ControlFact;
import io.varve.manifest.pack.PackReader;
import io.varve.manifest.pack.PackedIndex;
import io.varve.manifest.state.PartitionLedger;
import io.varve.manifest.state.PartitionState;
import io.varve.manifest.thinned.KeptIndexes;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ParallelReads;
import io.varve.objectstore.PutMode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/// What involves several shards in the life of a [BucketBuilder]. Stateless.
final class ClusterEvents {
    private ClusterEvents() {}

    /// Ships all shards and records their ends, as the controller does.
    static void tick(BucketBuilder bucket) throws IOException {
        bucket.journalAll();
        SortedMap<ShardId, Long> ends = new TreeMap<>();
        List<ApiMessage> records = new ArrayList<>();
        for (BucketBuilder.Shard shard : bucket.shards.tailMap(1).values()) {
            ends.put(shard.id, shard.journaledIndex);
            ShardRow row =
                    ShardRow.born(
                            shard.id.shard(),
                            shard.id.incarnation(),
                            List.of(new ShardRow.Replica(1, Uuid.ONE_UUID)));
            records.add(ShardTable.record(row).message());
        }
        records.add(new Tick(bucket.clock.millis(), 1, ends).record().message());
        bucket.metadata(records);
        bucket.journal(0);
    }

    /// Records a tick with the journals that are in the bucket, and no other metadata.
    static void tickBegunAt(BucketBuilder bucket, long timeMs) throws IOException {
        SortedMap<ShardId, Long> ends = new TreeMap<>();
        bucket.shards
                .tailMap(1)
                .values()
                .forEach(shard -> ends.put(shard.id, shard.journaledIndex));
        bucket.metadata(
                List.of(
                        new Tick(timeMs, bucket.clock.millis() - timeMs + 1, ends)
                                .record()
                                .message()));
        bucket.journal(0);
    }

    /// Gives the cluster a restore window that has always been in force.
    static void window(BucketBuilder bucket, Duration window) throws IOException {
        setting(
                bucket,
                ConfigResource.Type.UNKNOWN,
                "restore-windows",
                "cluster",
                WindowRow.of(window.toMillis()).toLine());
        setting(bucket, ConfigResource.Type.UNKNOWN, "restore-windows", "since", "0");
    }

    /// @param value null removes it
    static void setting(
            BucketBuilder bucket,
            ConfigResource.Type type,
            String resource,
            String name,
            @Nullable String value)
            throws IOException {
        bucket.metadata(
                List.of(
                        new ConfigRecord()
                                .setResourceType(type.id())
                                .setResourceName(resource)
                                .setName(name)
                                .setValue(value)));
    }

    /// The first half of a move: a new shard has the partition in its first checkpoint.
    static void beginMove(BucketBuilder bucket, PartitionId id) throws IOException {
        bucket.journalAll();
        bucket.segment(id);
        PartitionState state = bucket.shardOf(id).ledger(id).snapshot();
        BucketBuilder.Shard to =
                new BucketBuilder.Shard(
                        new ShardId(bucket.generation, bucket.shards.lastKey() + 1, 1));
        to.ledgers.put(
                id,
                PartitionLedger.from(
                        new PartitionState(
                                id,
                                state.topicName(),
                                state.topicRecord(),
                                state.baseEpoch() + 2,
                                state.logStart(),
                                state.archivedEnd(),
                                state.highWatermark(),
                                state.manifest(),
                                state.epochs(),
                                List.of(),
                                state.producers())));
        bucket.shards.put(to.id.shard(), to);
        bucket.checkpoint(to.id.shard());
    }

    /// The second half: the old shard lets the partition go.
    static void endMove(BucketBuilder bucket, PartitionId id) throws IOException {
        BucketBuilder.Shard from = bucket.shardOf(id);
        PartitionLedger ledger = from.ledger(id);
        from.section(id)
                .fact(new ControlFact.Closed(ledger.highWatermark(), ControlFact.Closed.MOVED));
        from.ledgers.remove(id);
        from.closed.add(ShardCheckpoint.ClosedPartition.moved(id, ledger.topicName()));
        from.index++;
        bucket.journal(from.id.shard());
    }

    /// Deletes all journals of a shard and keeps their indexes, as the thinner does.
    static void thin(BucketBuilder bucket, int number) throws IOException {
        BucketBuilder.Shard shard = bucket.shard(number);
        List<String> keys =
                WholeObjects.list(bucket.store, BucketKeys.journalPrefix(shard.id)).stream()
                        .map(ObjectInfo::key)
                        .toList();
        List<PackedIndex> indexes =
                ParallelReads.map(keys, key -> PackedIndex.of(PackReader.open(bucket.store, key)));
        var name = new ObjectName.Thinned(shard.id, 0, shard.journaledIndex, 1, null);
        bucket.store.put(name.key(), KeptIndexes.body(name, indexes), PutMode.IF_ABSENT);
        doomJournals(bucket, number);
        bucket.store.delete(keys);
    }

    /// As a checkpoint does when segments hold all that a shard's journals have.
    static void doomJournals(BucketBuilder bucket, int number) throws IOException {
        bucket.shard(number).journals.clear();
        bucket.checkpoint(number);
    }
}
