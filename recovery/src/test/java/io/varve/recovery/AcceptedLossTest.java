// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.manifest.PartitionId;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.memory.MemoryObjectStore;
import io.varve.recovery.audit.Audit;
import io.varve.recovery.audit.AuditLevel;
import io.varve.recovery.audit.AuditOptions;
import io.varve.recovery.content.PartitionContent;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.restore.RecoveryOptions;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.restore.RecoveryPlanner;
import io.varve.recovery.restore.RecoveryReport;
import io.varve.recovery.restore.RecoveryRun;
import io.varve.recovery.snapshot.GroupPlan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;

/// Objects are gone that nothing can bring back, and the loss is accepted: everything else comes
/// back, and readers pass over what is lost.
class AcceptedLossTest {
    private final ManualClock clock = new ManualClock();
    private final MemoryObjectStore store = new MemoryObjectStore(clock);
    private final BucketBuilder cluster = new BucketBuilder(store, clock, new Random(7));

    private void live() throws IOException {
        cluster.found(1);
        cluster.createTopic("orders", 2, Map.of());
        cluster.createTopic("__consumer_offsets", 1, Map.of());
        for (int i = 0; i < 5; i++) {
            cluster.append("orders", 0, 3);
            cluster.append("orders", 1, 2);
            cluster.journalAll();
        }
    }

    private PartitionId orders() {
        return cluster.id("orders", 0);
    }

    private RecoveryPlan plan() throws Exception {
        return RecoveryPlanner.plan(store);
    }

    private void remove(String key) {
        assertThat(store.head(key)).isPresent();
        store.delete(List.of(key));
    }

    private String journal(int shard, int number) {
        return cluster.shard(shard).journals.get(number).key();
    }

    private RecoveryReport acceptLoss() throws Exception {
        return new RecoveryRun(
                        store,
                        RecoveryOptions.careful("test").withForce().withAcceptLoss(),
                        clock,
                        step -> {})
                .run();
    }

    /// Offsets of all batches, and how many records each has.
    private List<String> batches(String topic, int partition) throws Exception {
        List<String> batches = new ArrayList<>();
        new PartitionContent(store, plan().partition(topic, partition).orElseThrow())
                .read(
                        0,
                        batch -> {
                            batches.add(
                                    batch.baseOffset()
                                            + "-"
                                            + batch.lastOffset()
                                            + (batch.isControl() ? " marker" : "")
                                            + ": "
                                            + batch.recordCount());
                            return true;
                        });
        return batches;
    }

    @Test
    void anEmptyBatchStandsForWhatIsLostSoThatReadersGoOnBehindIt() throws Exception {
        live();
        remove(journal(1, 3));

        RecoveryReport report = acceptLoss();

        assertThat(report.isWhole()).isFalse();
        assertThat(report.lost().getFirst().kind().label()).isEqualTo("journal-hole");
        assertThat(plan().lost()).isEmpty();
        assertThat(batches("orders", 0))
                .containsExactly("0-2: 3", "3-5: 3", "6-8: 3", "9-11: 0", "12-14: 3");
    }

    /// Two segments and a tail in journals; nothing else holds what is in the segments.
    private void archive() throws Exception {
        live();
        cluster.segment(orders());
        cluster.append("orders", 0, 3);
        cluster.journalAll();
        cluster.segment(orders());
        cluster.append("orders", 0, 3);
        cluster.journalAll();
        cluster.checkpoint(1);
    }

    private void auditFindsNoDamage() throws Exception {
        assertThat(Audit.run(store, AuditOptions.of(AuditLevel.BYTES)).findings())
                .extracting(finding -> finding.severity())
                .doesNotContain(Finding.Severity.LOST, Finding.Severity.CORRUPT);
    }

    @Test
    void aLostSegmentIsPassedOverToo() throws Exception {
        archive();
        ObjectInfo first =
                WholeObjects.list(store, BucketKeys.segmentPrefix("orders", orders())).getFirst();
        remove(first.key());
        assertThat(plan().lost()).extracting(Finding::key).containsExactly(first.key());

        acceptLoss();

        assertThat(plan().lost()).isEmpty();
        assertThat(batches("orders", 0)).containsExactly("15-17: 3", "18-20: 3");
        assertThat(plan().findings())
                .as("later plans still tell of it")
                .anyMatch(finding ->
                        finding.kind() == Finding.Kind.GAP
                                && Long.valueOf(15).equals(finding.endOffset()));
        auditFindsNoDamage();
    }

    @Test
    void groupsAreKnownFromWhatIsLeftOfTheirTopic() throws Exception {
        live();
        PartitionId groups = cluster.id("__consumer_offsets", 0);
        cluster.commitOffset("old", "orders", 0, 1);
        cluster.journalAll();
        cluster.segment(groups);
        cluster.commitOffset("new", "orders", 0, 2);
        cluster.journalAll();
        remove(
                WholeObjects.list(store, BucketKeys.segmentPrefix("__consumer_offsets", groups))
                        .getFirst()
                        .key());

        assertThat(plan().groups()).extracting(GroupPlan::group).containsExactly("new");
        assertThat(plan().lost()).hasSize(1);
    }

    @Test
    void ofAPartitionThatLostItsArchiveComesBackWhatJournalsHold() throws Exception {
        archive();
        for (ObjectInfo object :
                WholeObjects.list(store, BucketKeys.partitionPrefix("orders", orders()))) {
            remove(object.key());
        }

        acceptLoss();

        assertThat(plan().lost()).isEmpty();
        assertThat(batches("orders", 0)).endsWith("18-20: 3");
        auditFindsNoDamage();
    }

    @Test
    void theFirstJournalMayBeMissingToo() throws Exception {
        live();
        cluster.journalAll();
        remove(journal(1, 0));

        acceptLoss();

        assertThat(plan().lost()).isEmpty();
        assertThat(plan().partition("orders", 1).orElseThrow().origin())
                .isEqualTo(PartitionPlan.Origin.NAMED);
        assertThat(batches("orders", 1))
                .containsExactly("0-1: 0", "2-3: 2", "4-5: 2", "6-7: 2", "8-9: 2");
    }

    @Test
    void ofAnAbortedTransactionThatLostItsMarkerOnlyTheMarkerComesBack() throws Exception {
        live();
        cluster.appendTransactional("orders", 0, 2, 91, 0);
        cluster.journalAll();
        cluster.append("orders", 0, 3);
        cluster.append(
                cluster.shard(1),
                orders(),
                MemoryRecords.withEndTransactionMarker(
                                0,
                                clock.millis(),
                                0,
                                91,
                                (short) 0,
                                new EndTransactionMarker(ControlRecordType.ABORT, 0))
                        .buffer());
        cluster.journalAll();
        cluster.append("orders", 0, 3);
        cluster.journalAll();
        cluster.checkpoint(1);
        remove(journal(1, 6));

        acceptLoss();

        assertThat(batches("orders", 0))
                .endsWith("15-16: 2", "17-19: 0", "20-20 marker: 1", "21-23: 3");
    }
}
