// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.manifest.PartitionId;
import io.varve.manifest.state.BatchFacts;
import io.varve.objectstore.memory.MemoryObjectStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.transaction.TransactionCoordinatorRecordSerde;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogKey;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue.PartitionsSchema;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A restore ends what was open as its coordinator had decided.
class TransactionDecisionsTest {
    private static final long PRODUCER = 91;

    private final ManualClock clock = new ManualClock();
    private final MemoryObjectStore store = new MemoryObjectStore(clock);
    private final BucketBuilder cluster = new BucketBuilder(store, clock, new Random(4));
    private final TransactionCoordinatorRecordSerde serde = new TransactionCoordinatorRecordSerde();
    private long startMs;

    @BeforeEach
    void live() throws Exception {
        cluster.found(1);
        cluster.createTopic("orders", 2, Map.of());
        cluster.createTopic(TransactionDecisions.TOPIC, 1, Map.of());
    }

    private void begin() throws Exception {
        clock.pass(Duration.ofMillis(5));
        startMs = clock.millis();
        state(TransactionState.ONGOING, 0, 0, List.of(0));
        clock.pass(Duration.ofMillis(5));
    }

    /// A record as the coordinator writes it.
    private void state(TransactionState state, int epoch, int version, List<Integer> partitions)
            throws Exception {
        clock.pass(Duration.ofMillis(5));
        CoordinatorRecord record =
                CoordinatorRecord.record(
                        new TransactionLogKey().setTransactionalId("t"),
                        new ApiMessageAndVersion(
                                new TransactionLogValue()
                                        .setProducerId(PRODUCER)
                                        .setProducerEpoch((short) epoch)
                                        .setTransactionStatus(state.id())
                                        .setTransactionPartitions(
                                                partitions.isEmpty()
                                                        ? List.of()
                                                        : List.of(
                                                                new PartitionsSchema()
                                                                        .setTopic("orders")
                                                                        .setPartitionIds(
                                                                                partitions)))
                                        .setTransactionStartTimestampMs(startMs)
                                        .setTransactionLastUpdateTimestampMs(clock.millis())
                                        .setClientTransactionVersion((short) version),
                                (short) 1));
        append(
                TransactionDecisions.TOPIC,
                MemoryRecords.withRecords(
                        Compression.NONE,
                        new SimpleRecord(
                                clock.millis(),
                                serde.serializeKey(record),
                                serde.serializeValue(record))));
    }

    private void append(String topic, MemoryRecords batch) throws Exception {
        PartitionId id = cluster.id(topic, 0);
        cluster.append(cluster.shardOf(id), id, batch.buffer());
    }

    private void marker(ControlRecordType type) throws Exception {
        append(
                "orders",
                MemoryRecords.withEndTransactionMarker(
                        clock.millis(), PRODUCER, (short) 0, new EndTransactionMarker(type, 0)));
    }

    /// What the restore writes behind the restored end.
    private List<BatchFacts.Kind> markersOfTheRestore() throws Exception {
        cluster.journalAll();
        long end = cluster.journaledEnds.get(cluster.id("orders", 0));
        clock.pass(Duration.ofMinutes(5));
        var _ =
                new RecoveryRun(
                                store,
                                RecoveryOptions.careful("test-run").withForce(),
                                clock,
                                step -> {})
                        .run();
        List<BatchFacts.Kind> markers = new ArrayList<>();
        new PartitionContent(
                        store, RecoveryPlanner.plan(store).partition("orders", 0).orElseThrow())
                .read(
                        end,
                        batch -> {
                            markers.add(batch.facts().kind());
                            return true;
                        });
        return markers;
    }

    @Test
    void anOpenTransactionWhoseFirstRecordsWereDeletedIsAborted() throws Exception {
        begin();
        cluster.appendTransactional("orders", 0, 2, PRODUCER, 0);
        cluster.appendTransactional("orders", 0, 2, PRODUCER, 2);
        cluster.moveLogStart("orders", 0, 2);

        assertThat(markersOfTheRestore()).containsExactly(BatchFacts.Kind.ABORT_MARKER);
    }

    @Test
    void whatWasToBeCommittedIsCommitted() throws Exception {
        begin();
        cluster.appendTransactional("orders", 0, 2, PRODUCER, 0);
        state(TransactionState.PREPARE_COMMIT, 1, 2, List.of(0));

        assertThat(markersOfTheRestore()).containsExactly(BatchFacts.Kind.COMMIT_MARKER);
    }

    @Test
    void whatWasToBeAbortedOrWasNotDecidedIsAborted() throws Exception {
        begin();
        cluster.appendTransactional("orders", 0, 2, PRODUCER, 0);

        assertThat(markersOfTheRestore()).containsExactly(BatchFacts.Kind.ABORT_MARKER);
    }

    /// The partition's shard was journaled before the marker came, that of the coordinator later.
    @Test
    void whatIsCompleteCountsToo() throws Exception {
        begin();
        cluster.appendTransactional("orders", 0, 2, PRODUCER, 0);
        state(TransactionState.PREPARE_COMMIT, 0, 0, List.of(0));
        state(TransactionState.COMPLETE_COMMIT, 0, 0, List.of());

        assertThat(markersOfTheRestore()).containsExactly(BatchFacts.Kind.COMMIT_MARKER);
    }

    @Test
    void aProducerThatKeepsItsEpochIsJudgedByTheTransactionThatWasUnderWay() throws Exception {
        begin();
        cluster.appendTransactional("orders", 0, 1, PRODUCER, 0);
        state(TransactionState.PREPARE_COMMIT, 0, 0, List.of(0));
        marker(ControlRecordType.COMMIT);
        state(TransactionState.COMPLETE_COMMIT, 0, 0, List.of());
        begin();
        cluster.appendTransactional("orders", 0, 1, PRODUCER, 1);
        state(TransactionState.PREPARE_ABORT, 0, 0, List.of(0));
        state(TransactionState.COMPLETE_ABORT, 0, 0, List.of());
        begin();

        assertThat(markersOfTheRestore()).containsExactly(BatchFacts.Kind.ABORT_MARKER);
    }

    @Test
    void theNextTransactionDoesNotUndoTheDecisionAboutTheLast() throws Exception {
        begin();
        cluster.appendTransactional("orders", 0, 1, PRODUCER, 0);
        state(TransactionState.PREPARE_COMMIT, 0, 0, List.of(0));
        state(TransactionState.COMPLETE_COMMIT, 0, 0, List.of());
        begin();

        assertThat(markersOfTheRestore()).containsExactly(BatchFacts.Kind.COMMIT_MARKER);
    }
}
