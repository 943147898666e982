// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.manifest.PartitionId;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.state.PartitionLedger;
import io.varve.manifest.state.PartitionState;
import io.varve.objectstore.memory.MemoryObjectStore;
import io.varve.recovery.restore.RecoveryOptions;
import io.varve.recovery.restore.RecoveryRun;
import io.varve.recovery.verify.ClusterView;
import io.varve.recovery.verify.RecoveryVerify;
import io.varve.recovery.verify.Verification;
import io.varve.recovery.verify.Verification.Mismatch;
import io.varve.recovery.verify.Verification.What;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.common.record.internal.Record;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RecoveryVerifyTest {
    private static final Map<String, String> COMPACT = Map.of("cleanup.policy", "compact");

    private final ManualClock clock = new ManualClock();
    private final MemoryObjectStore store = new MemoryObjectStore(clock);
    private final BucketBuilder truth = new BucketBuilder(store, clock, new Random(9));
    private final RecordedCluster cluster = new RecordedCluster();

    @BeforeEach
    void restored() throws Exception {
        truth.found(1);
        truth.createTopic("orders", 2, Map.of("retention.ms", "9"));
        truth.createTopic("__consumer_offsets", 1, Map.of());
        for (int i = 0; i < 4; i++) {
            truth.append("orders", i % 2, 3);
        }
        truth.commitOffset("readers", "orders", 0, 4);
        truth.journalAll();
        truth.segment(truth.id("orders", 0));
        new RecoveryRun(store, RecoveryOptions.careful("test").withForce(), clock, step -> {})
                .run();
        truth.topics.forEach((name, topic) -> {
            cluster.topics.put(
                    name, new ClusterView.TopicView(topic.partitions(), topic.configs()));
            for (int partition = 0; partition < topic.partitions(); partition++) {
                cluster.records.put(name + "-" + partition, records(truth.id(name, partition)));
            }
        });
        cluster.committed = 4;
    }

    private List<ClusterView.RecordView> records(PartitionId id) {
        List<ClusterView.RecordView> records = new ArrayList<>();
        for (byte[] batch : truth.survivors(id)) {
            for (Record record : Batches.records(ByteBuffer.wrap(batch)).records()) {
                records.add(
                        new ClusterView.RecordView(
                                record.offset(),
                                record.timestamp(),
                                record.key(),
                                record.value(),
                                List.of()));
            }
        }
        return records;
    }

    private List<What> mismatches() throws Exception {
        return RecoveryVerify.verify(store, cluster).mismatches().stream()
                .map(Mismatch::what)
                .toList();
    }

    @Test
    void restoredClusterMatchesRecordByRecord() throws Exception {
        Verification verification = RecoveryVerify.verify(store, cluster);

        assertThat(verification.mismatches()).isEmpty();
        assertThat(verification.generation()).isEqualTo(2);
        assertThat(verification.partitions()).isEqualTo(3);
        assertThat(verification.records()).isEqualTo(13);
    }

    @Test
    void whatTheRestoreWasMadeFromMayBeCollectedMeanwhile() throws Exception {
        java.util.Set<String> named = new java.util.HashSet<>();
        for (var row :
                io.varve.manifest.generation.ClusterFiles.cut(store, 2).orElseThrow().shards()) {
            io.varve.manifest.checkpoint.CheckpointStore.read(store, row.to(), 0)
                    .journals()
                    .forEach(ref -> named.add(ref.key()));
        }
        for (String key : Restored.objects(store).keySet()) {
            if (key.startsWith("shards/1/") && !named.contains(key)) {
                store.delete(List.of(key));
            }
        }

        Verification verification = RecoveryVerify.verify(store, cluster);

        assertThat(verification.mismatches()).isEmpty();
        assertThat(verification.partitions()).isEqualTo(3);
        assertThat(verification.records()).isEqualTo(13);
    }

    @Test
    void clusterThatWentOnMatches() throws Exception {
        cluster.extraEnd = 100;
        cluster.committed = 6;

        assertThat(mismatches()).isEmpty();
    }

    /// The restore's own objects are collected, so the bucket agrees with the wrong cluster.
    @Test
    void aPartitionThatBeganAgainAtZeroIsNamedThoughItIsLongerNow() throws Exception {
        PartitionId id = truth.id("orders", 1);
        truth.openRestored(ClusterFiles.cut(store, 2).orElseThrow());
        PartitionState before = truth.shardOf(id).ledger(id).snapshot();
        truth.shardOf(id)
                .ledgers
                .put(
                        id,
                        PartitionLedger.open(
                                id, "orders", before.topicRecord(), before.baseEpoch(), 0));
        truth.batches.remove(id);
        truth.append("orders", 1, 9);
        truth.checkpoint(1);
        cluster.records.put("orders-1", records(id));
        assertThat(mismatches()).containsExactly(What.RECORD);

        for (int shard : truth.shards.keySet()) {
            for (PartitionId each : List.copyOf(truth.shard(shard).ledgers.keySet())) {
                truth.segment(each);
            }
            truth.shard(shard).journals.removeIf(ref -> ref.key().startsWith("shards/1/"));
            truth.createTopic("later-" + shard, 1, Map.of());
        }
        truth.checkpoint(0);
        truth.checkpoint(1);
        store.delete(
                Restored.objects(store).keySet().stream()
                        .filter(key -> key.startsWith("shards/1/"))
                        .toList());

        assertThat(RecoveryVerify.verify(store, cluster).mismatches())
                .filteredOn(mismatch -> mismatch.subject().startsWith("orders"))
                .extracting(Mismatch::message)
                .containsExactly(
                        "partition went on below the restored end: partition=orders-1, offset=0, expected=6");
    }

    @Test
    void restoredRecordsMayBeGoneOnlyWhenTheOldRetentionIsOver() throws Exception {
        cluster.start = 3;
        assertThat(mismatches()).containsExactly(What.START_OFFSET, What.START_OFFSET);

        cluster.nowMs = clock.millis();
        assertThat(mismatches()).isEmpty();
    }

    @Test
    void changedRecordIsNamedByItsOffset() throws Exception {
        List<ClusterView.RecordView> records = cluster.recordsOf("orders-1");
        ClusterView.RecordView third = records.get(2);
        records.set(
                2,
                new ClusterView.RecordView(
                        third.offset(), third.timestampMs(), third.key(), null, third.headers()));

        List<Mismatch> mismatches = RecoveryVerify.verify(store, cluster).mismatches();

        assertThat(mismatches).hasSize(1);
        assertThat(mismatches.getFirst().what()).isEqualTo(What.RECORD);
        assertThat(mismatches.getFirst().message()).contains("orders-1", "offset=2");
    }

    @Test
    void aCompactedTopicMatchesWhateverCompactionLeftOnEitherSide() throws Exception {
        truth.openRestored(ClusterFiles.cut(store, 2).orElseThrow());
        PartitionId users = new PartitionId(truth.createTopic("users", 1, COMPACT), 0);
        for (int i = 0; i < 6; i++) {
            truth.append("users", 0, 2);
        }
        truth.journalAll();
        truth.segment(users);
        cluster.topics.put("users", new ClusterView.TopicView(1, COMPACT));
        cluster.records.put("users-0", records(users));
        cluster.recordsOf("users-0").remove(9);
        cluster.extraEnd = 1;
        truth.compact(users, batch -> batch.baseOffset() % 4 == 0);
        new RecoveryRun(store, RecoveryOptions.careful("again").withForce(), clock, step -> {})
                .run();

        assertThat(mismatches()).isEmpty();

        ClusterView.RecordView first = cluster.recordsOf("users-0").getFirst();
        cluster.recordsOf("users-0")
                .set(
                        0,
                        new ClusterView.RecordView(
                                first.offset(), 1, first.key(), first.value(), first.headers()));
        assertThat(mismatches()).containsExactly(What.RECORD);
    }

    @Test
    void missingTopicsConfigsEndsAndOffsetsAreNamed() throws Exception {
        cluster.topics.put("orders", new ClusterView.TopicView(2, Map.of()));
        cluster.recordsOf("orders-0").removeLast();
        cluster.committed = 1;
        cluster.topics.remove("__consumer_offsets");

        assertThat(mismatches())
                .containsExactlyInAnyOrder(
                        What.TOPIC, What.CONFIG, What.END_OFFSET, What.GROUP_OFFSET);
    }

    /// A cluster that holds what it is given.
    private static final class RecordedCluster implements ClusterView {
        final Map<String, TopicView> topics = new HashMap<>();
        final Map<String, List<RecordView>> records = new HashMap<>();
        long committed;
        long extraEnd;
        long start;
        long nowMs;

        List<RecordView> recordsOf(String partition) {
            return Optional.ofNullable(records.get(partition)).orElseThrow();
        }

        @Override
        public long nowMs() {
            return nowMs;
        }

        @Override
        public Map<String, TopicView> topics() {
            return topics;
        }

        @Override
        public long startOffset(String topic, int partition) {
            return topic.equals("orders") ? start : 0;
        }

        @Override
        public long endOffset(String topic, int partition) {
            return recordsOf(topic + "-" + partition).size() + extraEnd;
        }

        @Override
        public Optional<Long> committedOffset(String group, String topic, int partition)
                throws IOException {
            return Optional.of(committed);
        }

        @Override
        public Iterator<RecordView> records(
                String topic, int partition, long fromOffset, long endOffset) {
            return recordsOf(topic + "-" + partition).stream()
                    .filter(record -> record.offset() >= fromOffset && record.offset() < endOffset)
                    .iterator();
        }

        @Override
        public long stableOffset(String topic, int partition) {
            return endOffset(topic, partition);
        }

        @Override
        public Iterator<RecordView> committedRecords(
                String topic, int partition, long fromOffset, long endOffset) {
            return records(topic, partition, fromOffset, endOffset);
        }
    }
}
