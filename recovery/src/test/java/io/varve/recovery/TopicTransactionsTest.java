// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.manifest.ShardId;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.metadata.RestoredRow;
import io.varve.manifest.metadata.ShardDirectories;
import io.varve.manifest.metadata.Tick;
import io.varve.manifest.pack.PackReader;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.state.BatchFacts;
import io.varve.recovery.audit.Audit;
import io.varve.recovery.audit.AuditFinding;
import io.varve.recovery.audit.AuditLevel;
import io.varve.recovery.audit.AuditOptions;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.restore.RecoveryPlanner;
import io.varve.recovery.topic.RestoredTopic;
import io.varve.recovery.topic.TopicPlanner;
import io.varve.recovery.topic.TopicRestore;
import io.varve.recovery.topic.TopicSource;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A topic that comes back by itself has whole transactions.
class TopicTransactionsTest {
    private static final List<BatchFacts.Kind> COMMIT = List.of(BatchFacts.Kind.COMMIT_MARKER);
    private static final List<BatchFacts.Kind> ABORT = List.of(BatchFacts.Kind.ABORT_MARKER);

    @TempDir private Path folder = Path.of("");

    private static void tick(TransactionalCluster cluster) throws Exception {
        cluster.bucket.journalAll();
        TreeMap<ShardId, Long> ends = new TreeMap<>();
        cluster.bucket.shards.tailMap(1).values().forEach(shard -> ends.put(shard.id, shard.index));
        cluster.bucket.metadata(
                List.of(new Tick(cluster.clock.millis(), 0, ends).record().message()));
        cluster.bucket.journal(0);
    }

    private static TopicSource source(TransactionalCluster cluster) throws Exception {
        return TopicPlanner.plan(cluster.store, List.of("orders")).getFirst();
    }

    private RestoredTopic copy(TransactionalCluster cluster) throws Exception {
        return new TopicRestore(
                        cluster.store,
                        cluster.store,
                        new TopicRestore.Settings(folder, TopicRestore.SEGMENT_BYTES, "test"),
                        cluster.clock,
                        new Random(1),
                        _ -> {})
                .run(source(cluster), "copy", new Uuid(7, 8));
    }

    /// Of partitions 1 and 2 of the copy. The indexes must agree with them.
    private List<List<BatchFacts.Kind>> markers(TransactionalCluster cluster) throws Exception {
        List<List<BatchFacts.Kind>> all = new ArrayList<>();
        for (RestoredTopic.Partition partition : copy(cluster).partitions().subList(1, 3)) {
            String key =
                    ManifestStore.read(cluster.store, "copy", partition.id(), partition.manifest())
                            .entries()
                            .getFirst()
                            .key("copy", partition.id());
            PackSection section =
                    PackReader.open(cluster.store, key).sectionIn(key, partition.id());
            List<BatchFacts.Kind> markers = new ArrayList<>();
            for (BatchHeader batch :
                    Batches.in(PackReader.readSection(cluster.store, key, section))) {
                if (batch.isControl()) {
                    markers.add(batch.facts().kind());
                }
            }
            assertThat(section.aborted())
                    .hasSize(markers.equals(ABORT) ? 1 : 0)
                    .hasSize(partition.aborted());
            all.add(markers);
        }
        return all;
    }

    /// Partition 1 has the marker, partition 2 has not.
    private static TransactionalCluster halfCommitted(boolean kip890) throws Exception {
        TransactionalCluster cluster = new TransactionalCluster(kip890);
        cluster.begin(1, 2);
        cluster.decide(true, 1, 2);
        cluster.marker(true, 1);
        return cluster;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCommitThatIsUnderWayAtTheTickIsFinished(boolean kip890) throws Exception {
        TransactionalCluster cluster = halfCommitted(kip890);
        tick(cluster);

        assertThat(source(cluster).findings()).isEmpty();
        assertThat(markers(cluster)).containsExactly(COMMIT, COMMIT);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCommitAfterTheTickIsAbortedInAllPartitions(boolean kip890) throws Exception {
        TransactionalCluster cluster = new TransactionalCluster(kip890);
        cluster.begin(1, 2);
        tick(cluster);
        cluster.decide(true, 1, 2);
        cluster.complete(true, 1, 2);
        cluster.journalCoordinator();
        cluster.journal(1);

        assertThat(markers(cluster)).containsExactly(ABORT, ABORT);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void withoutATickACommitIsFinishedOrListed(boolean kip890) throws Exception {
        TransactionalCluster cluster = halfCommitted(kip890);
        cluster.bucket.journalAll();

        assertThat(markers(cluster)).containsExactly(COMMIT, kip890 ? COMMIT : ABORT);
        if (!kip890) {
            assertThat(source(cluster).findings())
                    .extracting(Finding::kind)
                    .containsExactly(Finding.Kind.TORN_TRANSACTION);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCommitThatADeletionInterruptedIsFinishedOrListed(boolean kip890) throws Exception {
        TransactionalCluster cluster = halfCommitted(kip890);
        cluster.bucket.removeTopicInMetadata("orders");
        cluster.bucket.closePartitions("orders");
        tick(cluster);

        assertThat(markers(cluster)).containsExactly(COMMIT, kip890 ? COMMIT : ABORT);
        assertThat(source(cluster).findings())
                .filteredOn(finding -> finding.kind() == Finding.Kind.TORN_TRANSACTION)
                .hasSize(kip890 ? 0 : 1);
    }

    @Test
    void whatARestoreLeftOutAfterTheTickIsNoDamageAndIsNotUndeleted() throws Exception {
        TransactionalCluster cluster = new TransactionalCluster(true);
        BucketBuilder bucket = cluster.bucket;
        cluster.transact(true, 1, 2);
        tick(cluster);
        cluster.transact(true, 1, 2);
        bucket.journalAll();
        bucket.segment(cluster.id(1));
        cluster.restore();
        bucket.openRestored(ClusterFiles.cut(cluster.store, 2).orElseThrow());
        assertThat(Audit.run(cluster.store, AuditOptions.of(AuditLevel.BYTES)).findings())
                .filteredOn(AuditFinding::isBad)
                .allMatch(finding -> finding.key().endsWith("/topic.json"));
        bucket.append("orders", 1, 5);
        bucket.removeTopicInMetadata("orders");
        bucket.closePartitions("orders");
        tick(cluster);

        assertThat(source(cluster).topic().partitions())
                .extracting(PartitionPlan::endOffset)
                .containsExactly(0L, 7L, 2L);
        assertThat(markers(cluster)).containsExactly(COMMIT, COMMIT);
    }

    @Test
    void aCopyThatOnlyTheMetadataKnowsYetIsNoLoss() throws Exception {
        TransactionalCluster cluster = halfCommitted(true);
        tick(cluster);
        RestoredTopic copy = copy(cluster);
        cluster.bucket.metadata(List.of(new TopicRecord().setName("copy").setTopicId(copy.id())));
        for (RestoredTopic.Partition each : copy.partitions()) {
            cluster.bucket.metadata(
                    List.of(
                            new PartitionRecord()
                                    .setTopicId(copy.id())
                                    .setPartitionId(each.id().partition())
                                    .setReplicas(List.of(1))
                                    .setIsr(List.of(1))
                                    .setLeader(1)
                                    .setDirectories(List.of(ShardDirectories.of(1))),
                            new RestoredRow(
                                            each.baseEpoch(),
                                            each.logStart(),
                                            each.endOffset(),
                                            each.manifest(),
                                            each.epochs())
                                    .record(each.id())
                                    .message()));
        }
        cluster.bucket.journal(0);

        cluster.restore();

        RecoveryPlan restored = RecoveryPlanner.plan(cluster.store);
        assertThat(restored.lost()).isEmpty();
        assertThat(Restored.content(cluster.store, restored.partition("copy", 2).orElseThrow()))
                .hasSize(2);
    }
}
