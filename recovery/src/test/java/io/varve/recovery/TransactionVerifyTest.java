// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery;

import static io.varve.recovery.TransactionalCluster.OFFSETS;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.manifest.batch.Batches;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.state.PartitionState;
import io.varve.recovery.content.PartitionContent;
import io.varve.recovery.content.TopicPlan;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.restore.RecoveryPlanner;
import io.varve.recovery.verify.ClusterView;
import io.varve.recovery.verify.RecoveryVerify;
import io.varve.recovery.verify.Verification.Mismatch;
import io.varve.recovery.verify.Verification.What;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.internals.Topic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `recover verify` holds what a read_committed consumer gets against markers and coordinators.
class TransactionVerifyTest {
    private static Served restored(TransactionalCluster cluster) throws Exception {
        var _ = cluster.restore();
        return new Served(cluster);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void wholeTransactionsMatchAlsoWhenTheClusterHasGoneOn(boolean kip890) throws Exception {
        TransactionalCluster cluster = new TransactionalCluster(kip890);
        cluster.transact(true, 1, 2, OFFSETS);
        cluster.transact(false, 1, 2);
        cluster.transact(true, 0, 2, OFFSETS);
        cluster.begin(0);
        cluster.decide(true, 0);
        cluster.bucket.journalAll();
        assertThat(new Served(cluster).mismatches()).as("before any restore").isEmpty();
        Served served = restored(cluster);
        assertThat(served.mismatches()).isEmpty();

        cluster.bucket.openRestored(ClusterFiles.cut(cluster.store, 2).orElseThrow());
        cluster.transact(true, 1, 2);
        cluster.journal(1);
        Served later = new Served(cluster);
        later.compacted.add(Topic.GROUP_METADATA_TOPIC_NAME + "-3@0");

        assertThat(later.mismatches()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTransactionThatOnlySomePartitionsShowIsNamed(boolean kip890) throws Exception {
        TransactionalCluster cluster = new TransactionalCluster(kip890);
        cluster.transact(true, 1, 2, OFFSETS);
        cluster.bucket.journalAll();
        cluster.transact(true, 1, 2, OFFSETS);
        cluster.journal(1);
        cluster.journalCoordinator();

        List<Mismatch> mismatches = restored(cluster).mismatches();

        assertThat(mismatches)
                .extracting(Mismatch::what)
                .containsExactly(What.TORN_TRANSACTION, What.TRANSACTION);
        assertThat(mismatches.getLast().message())
                .endsWith("visibleIn=[orders-1], missingIn=[__consumer_offsets-3, orders-2]");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anUndecidedTransactionThatARestoreCommittedIsNamed(boolean compacted) throws Exception {
        TransactionalCluster cluster = new TransactionalCluster(false);
        cluster.transact(true, 1);
        cluster.journalCoordinator();
        if (compacted) {
            cluster.compactCoordinator();
        }
        cluster.begin(1);
        cluster.journal(1);
        Served served = restored(cluster);
        assertThat(served.mismatches()).extracting(Mismatch::what).doesNotContain(What.TRANSACTION);

        served.reversed.add("orders-1@2");

        assertThat(served.mismatches())
                .filteredOn(mismatch -> mismatch.what() == What.TRANSACTION)
                .extracting(Mismatch::message)
                .containsExactly(
                        "a transaction is visible that its coordinator's records do not commit:"
                                + " transactionalId=t, producerId=91, producerEpoch=0, partition=orders-1");
    }

    @Test
    void aCommitThatTheRestoreFinishedInOnlyOnePartitionIsNamed() throws Exception {
        TransactionalCluster cluster = new TransactionalCluster(true);
        cluster.begin(0, 1);
        cluster.decide(true, 0, 1);
        cluster.marker(true, 1);
        cluster.bucket.journalAll();
        Served served = restored(cluster);
        assertThat(served.mismatches()).isEmpty();

        served.reversed.add("orders-0@0");

        assertThat(served.mismatches())
                .singleElement()
                .extracting(Mismatch::message)
                .asString()
                .endsWith("visibleIn=[orders-1], missingIn=[orders-0]");
    }

    @Test
    void recordsThatContradictTheirMarkersAreNamed() throws Exception {
        TransactionalCluster cluster = new TransactionalCluster(true);
        cluster.transact(true, 1);
        cluster.transact(false, 1);
        cluster.bucket.journalAll();
        Served served = restored(cluster);

        served.reversed.addAll(List.of("orders-1@0", "orders-1@2"));

        assertThat(served.mismatches())
                .extracting(Mismatch::message)
                .containsExactly(
                        "an aborted record is visible: partition=orders-1, offset=2, producerId=91",
                        "a committed record is not visible: partition=orders-1, offset=0, producerId=91");
    }

    /// A cluster that serves what its bucket holds, but for the records that a test names.
    private static final class Served implements ClusterView {
        /// Records, as `topic-partition@offset`, that read_committed treats the wrong way.
        final Set<String> reversed = new HashSet<>();

        /// Records that no consumer gets.
        final Set<String> compacted = new HashSet<>();

        private final TransactionalCluster cluster;
        private final RecoveryPlan plan;

        Served(TransactionalCluster cluster) throws Exception {
            this.cluster = cluster;
            this.plan = RecoveryPlanner.plan(cluster.store);
        }

        List<Mismatch> mismatches() throws Exception {
            return RecoveryVerify.verify(cluster.store, this).mismatches();
        }

        private PartitionState state(String topic, int partition) {
            return plan.partition(topic, partition).orElseThrow().state();
        }

        @Override
        public long nowMs() {
            return 0;
        }

        @Override
        public Map<String, TopicView> topics() {
            Map<String, TopicView> topics = new HashMap<>();
            for (TopicPlan topic : plan.topics()) {
                topics.put(topic.name(), new TopicView(topic.partitions().size(), topic.configs()));
            }
            return topics;
        }

        @Override
        public long startOffset(String topic, int partition) {
            return 0;
        }

        @Override
        public long endOffset(String topic, int partition) {
            return state(topic, partition).highWatermark();
        }

        @Override
        public long stableOffset(String topic, int partition) {
            return state(topic, partition).producers().stream()
                    .flatMapToLong(producer -> producer.openTxnFirstOffset().stream())
                    .reduce(endOffset(topic, partition), Math::min);
        }

        @Override
        public Optional<Long> committedOffset(String group, String topic, int partition) {
            return Optional.of(0L);
        }

        @Override
        public Iterator<RecordView> records(String topic, int partition, long from, long end)
                throws IOException {
            List<RecordView> records = new ArrayList<>();
            new PartitionContent(cluster.store, plan.partition(topic, partition).orElseThrow())
                    .read(
                            from,
                            batch -> {
                                for (var each : Batches.records(batch.bytes()).records()) {
                                    if (!batch.isControl() && each.offset() < end) {
                                        records.add(
                                                new RecordView(
                                                        each.offset(),
                                                        each.timestamp(),
                                                        each.key(),
                                                        each.value(),
                                                        List.of()));
                                    }
                                }
                                return true;
                            });
            records.removeIf(
                    each -> compacted.contains(topic + "-" + partition + "@" + each.offset()));
            return records.iterator();
        }

        @Override
        public Iterator<RecordView> committedRecords(
                String topic, int partition, long from, long end) throws IOException {
            List<RecordView> records = new ArrayList<>();
            records(topic, partition, from, end).forEachRemaining(records::add);
            records.removeIf(each ->
                    isAborted(state(topic, partition), each.offset())
                            != reversed.contains(topic + "-" + partition + "@" + each.offset()));
            return records.iterator();
        }

        private static boolean isAborted(PartitionState state, long offset) {
            return state.aborted().stream()
                    .anyMatch(each -> each.firstOffset() <= offset && offset < each.markerOffset());
        }
    }
}
