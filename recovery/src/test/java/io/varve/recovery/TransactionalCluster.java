// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery;

import io.varve.manifest.PartitionId;
import io.varve.objectstore.memory.MemoryObjectStore;
import io.varve.recovery.restore.RecoveryOptions;
import io.varve.recovery.restore.RecoveryReport;
import io.varve.recovery.restore.RecoveryRun;
import io.varve.recovery.transactions.TransactionDecisions;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.coordinator.transaction.TransactionCoordinatorRecordSerde;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogKey;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue.PartitionsSchema;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// A bucket with one transactional producer. Partition `n` of `orders` is in shard `n
/// + 1`; the coordinator shares shard 1 with partition 0. [#OFFSETS] stands for a partition of
///   `__consumer_offsets` in shard 4.
///
/// Owner: the test's thread.
final class TransactionalCluster {
    static final long PRODUCER = 91;
    static final int OFFSETS = 3;
    private static final int COORDINATOR_SHARD = 1;

    final ManualClock clock = new ManualClock();
    final MemoryObjectStore store = new MemoryObjectStore(clock);
    final BucketBuilder bucket = new BucketBuilder(store, clock, new Random(4));
    private final TransactionCoordinatorRecordSerde serde = new TransactionCoordinatorRecordSerde();
    private final Map<Integer, Integer> sequences = new HashMap<>();
    private final boolean kip890;
    private long producerId = PRODUCER;
    private long previousProducerId = -1;
    private int epoch;

    /// How far the coordinator's clock is ahead of the others.
    long skewMs;

    TransactionalCluster(boolean kip890) throws IOException {
        this(kip890, 0);
    }

    TransactionalCluster(boolean kip890, int epoch) throws IOException {
        this.kip890 = kip890;
        this.epoch = epoch;
        bucket.found(4);
        bucket.createTopic("orders", 3, Map.of());
        bucket.createTopic(TransactionDecisions.TOPIC, 1, Map.of());
        bucket.createTopic(
                Topic.GROUP_METADATA_TOPIC_NAME, OFFSETS + 1, Map.of("cleanup.policy", "compact"));
        state(TransactionState.EMPTY);
        bucket.journalAll();
    }

    /// A whole transaction with a record in each of the partitions.
    void transact(boolean commit, int... partitions) throws IOException {
        begin(partitions);
        decide(commit, partitions);
        complete(commit, partitions);
    }

    /// Adds the partitions and writes a record to each.
    void begin(int... partitions) throws IOException {
        add(partitions);
        for (int partition : partitions) {
            write(partition);
        }
    }

    void add(int... partitions) throws IOException {
        state(TransactionState.ONGOING, partitions);
    }

    PartitionId id(int partition) {
        return bucket.id(topic(partition), partition);
    }

    long end(int partition) {
        return bucket.shardOf(id(partition)).ledger(id(partition)).highWatermark();
    }

    void write(int partition) throws IOException {
        append(
                topic(partition),
                partition,
                MemoryRecords.withTransactionalRecords(
                        Compression.NONE,
                        producerId,
                        (short) epoch,
                        partition == OFFSETS ? 0 : sequences.merge(partition, 1, Integer::sum) - 1,
                        record(partition)));
    }

    static String topic(int partition) {
        return partition == OFFSETS ? Topic.GROUP_METADATA_TOPIC_NAME : "orders";
    }

    private SimpleRecord record(int partition) {
        if (partition != OFFSETS) {
            return new SimpleRecord(clock.millis(), new byte[1]);
        }
        CoordinatorRecord commit =
                CoordinatorRecord.record(
                        new OffsetCommitKey().setGroup("g").setTopic("orders").setPartition(0),
                        new ApiMessageAndVersion(new OffsetCommitValue(), (short) 3));
        GroupCoordinatorRecordSerde groups = new GroupCoordinatorRecordSerde();
        return new SimpleRecord(
                clock.millis(), groups.serializeKey(commit), groups.serializeValue(commit));
    }

    void decide(boolean commit, int... partitions) throws IOException {
        if (kip890) {
            epoch++;
            sequences.clear();
        }
        state(
                commit ? TransactionState.PREPARE_COMMIT : TransactionState.PREPARE_ABORT,
                partitions);
    }

    /// Writes the markers and the coordinator's last record.
    void complete(boolean commit, int... partitions) throws IOException {
        for (int partition : partitions) {
            marker(commit, partition);
        }
        if (epoch == Short.MAX_VALUE) {
            previousProducerId = producerId++;
            epoch = 0;
        }
        state(commit ? TransactionState.COMPLETE_COMMIT : TransactionState.COMPLETE_ABORT);
    }

    void marker(boolean commit, int partition) throws IOException {
        ControlRecordType type = commit ? ControlRecordType.COMMIT : ControlRecordType.ABORT;
        append(
                topic(partition),
                partition,
                MemoryRecords.withEndTransactionMarker(
                        clock.millis(),
                        producerId,
                        (short) epoch,
                        new EndTransactionMarker(type, 0)));
    }

    private void state(TransactionState state, int... partitions) throws IOException {
        List<PartitionsSchema> named =
                Arrays.stream(partitions)
                        .mapToObj(partition ->
                                new PartitionsSchema()
                                        .setTopic(topic(partition))
                                        .setPartitionIds(List.of(partition)))
                        .toList();
        TransactionLogValue value =
                new TransactionLogValue()
                        .setProducerId(producerId)
                        .setPreviousProducerId(previousProducerId)
                        .setProducerEpoch((short) epoch)
                        .setTransactionStatus(state.id())
                        .setTransactionPartitions(named)
                        .setTransactionLastUpdateTimestampMs(clock.millis() + skewMs)
                        .setClientTransactionVersion((short) (kip890 ? 2 : 0));
        CoordinatorRecord record =
                CoordinatorRecord.record(
                        new TransactionLogKey().setTransactionalId("t"),
                        new ApiMessageAndVersion(value, (short) 1));
        append(
                TransactionDecisions.TOPIC,
                0,
                MemoryRecords.withRecords(
                        Compression.NONE,
                        new SimpleRecord(
                                clock.millis() + skewMs,
                                serde.serializeKey(record),
                                serde.serializeValue(record))));
    }

    private void append(String topic, int partition, MemoryRecords batch) throws IOException {
        PartitionId id = bucket.id(topic, partition);
        bucket.append(bucket.shardOf(id), id, batch.buffer());
        clock.pass(Duration.ofMillis(5));
    }

    /// Journals the shard of a partition.
    void journal(int partition) throws IOException {
        bucket.journal(partition + 1);
    }

    void journalCoordinator() throws IOException {
        bucket.journal(COORDINATOR_SHARD);
    }

    /// Leaves only the coordinator's newest record, as compaction does.
    void compactCoordinator() throws IOException {
        PartitionId id = bucket.id(TransactionDecisions.TOPIC, 0);
        journalCoordinator();
        bucket.segment(id);
        long end = bucket.shardOf(id).ledger(id).highWatermark();
        bucket.compact(id, batch -> batch.endOffset() == end);
        bucket.checkpoint(COORDINATOR_SHARD);
    }

    RecoveryReport restore() throws Exception {
        clock.pass(Duration.ofMinutes(5));
        RecoveryOptions options = RecoveryOptions.careful("test-run").withForce();
        return new RecoveryRun(store, options, clock, _ -> {}).run();
    }
}
