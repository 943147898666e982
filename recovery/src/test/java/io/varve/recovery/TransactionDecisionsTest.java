// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery;

import static io.varve.manifest.state.BatchFacts.Kind.ABORT_MARKER;
import static io.varve.manifest.state.BatchFacts.Kind.COMMIT_MARKER;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.manifest.state.BatchFacts;
import io.varve.recovery.content.PartitionContent;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.restore.RecoveryPlanner;
import io.varve.recovery.transactions.TransactionDecisions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A restore commits an open transaction only if the bucket proves that it was to be committed.
class TransactionDecisionsTest {
    private static final int LAST_EPOCH = Short.MAX_VALUE - 1;

    /// What a restore writes behind the restored end of a partition.
    private static List<BatchFacts.Kind> markers(TransactionalCluster cluster, int partition)
            throws Exception {
        long end = cluster.bucket.journaledEnds.get(cluster.bucket.id("orders", partition));
        cluster.restore();
        List<BatchFacts.Kind> markers = new ArrayList<>();
        RecoveryPlan plan = RecoveryPlanner.plan(cluster.store);
        new PartitionContent(cluster.store, plan.partition("orders", partition).orElseThrow())
                .read(end, batch -> markers.add(batch.facts().kind()));
        return markers;
    }

    /// The decision about partition 1 if all shards end now.
    private static boolean isCommittedAtCut(TransactionalCluster cluster) throws Exception {
        cluster.bucket.journalAll();
        RecoveryPlan plan = RecoveryPlanner.plan(cluster.store);
        TransactionDecisions decisions = TransactionDecisions.about(plan.partitions(), true);
        PartitionPlan coordinator = plan.partition(TransactionDecisions.TOPIC, 0).orElseThrow();
        new PartitionContent(cluster.store, coordinator)
                .read(0, decisions.sink(coordinator, List.of()));
        PartitionPlan orders = plan.partition("orders", 1).orElseThrow();
        return decisions.isCommitted(orders, orders.state().producers().getFirst());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anAbortThatTheCoordinatorsJournalLacksDoesNotBecomeTheCommitBeforeIt(boolean kip890)
            throws Exception {
        TransactionalCluster cluster = new TransactionalCluster(kip890);
        cluster.transact(true, 1);
        cluster.journalCoordinator();
        cluster.begin(1);
        cluster.journal(1);
        cluster.decide(false, 1);

        assertThat(markers(cluster, 1)).containsExactly(ABORT_MARKER);
    }

    @Test
    void aCommitUnderWayInAnotherShardProvesNothingIfTheProducerKeepsItsEpoch() throws Exception {
        TransactionalCluster cluster = new TransactionalCluster(false);
        cluster.begin(1);
        cluster.decide(true, 1);
        cluster.journalCoordinator();
        cluster.complete(true, 1);
        cluster.begin(1);
        cluster.journal(1);

        assertThat(markers(cluster, 1)).containsExactly(ABORT_MARKER);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCommitUnderWayInTheSameShardIsFinished(boolean kip890) throws Exception {
        TransactionalCluster cluster = new TransactionalCluster(kip890);
        cluster.transact(false, 0);
        cluster.begin(0);
        cluster.decide(true, 0);
        cluster.journalCoordinator();

        assertThat(markers(cluster, 0)).containsExactly(COMMIT_MARKER);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, LAST_EPOCH})
    void theEpochFindsACommitThatTheCoordinatorHasLeftBehind(int epoch) throws Exception {
        TransactionalCluster cluster = new TransactionalCluster(true, epoch);
        cluster.begin(1);
        cluster.journal(1);
        cluster.decide(true, 1);
        cluster.complete(true, 1);
        cluster.transact(false, 1);
        cluster.journalCoordinator();

        assertThat(markers(cluster, 1)).containsExactly(COMMIT_MARKER);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLaterCommitDoesNotUndoAnAbort(boolean kip890) throws Exception {
        TransactionalCluster cluster = new TransactionalCluster(kip890);
        cluster.begin(1);
        cluster.journal(1);
        cluster.decide(false, 1);
        cluster.complete(false, 1);
        cluster.begin(1);
        cluster.decide(true, 1);
        cluster.journalCoordinator();

        assertThat(markers(cluster, 1)).containsExactly(ABORT_MARKER);
    }

    @Test
    void anOpenTransactionWhoseFirstRecordsWereDeletedIsAborted() throws Exception {
        TransactionalCluster cluster = new TransactionalCluster(false);
        cluster.begin(0);
        cluster.write(0);
        cluster.bucket.moveLogStart("orders", 0, 1);
        cluster.bucket.journalAll();

        assertThat(markers(cluster, 0)).containsExactly(ABORT_MARKER);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void atACutOnlyAPreparedCommitCommits(boolean kip890) throws Exception {
        TransactionalCluster cluster = new TransactionalCluster(kip890);
        cluster.transact(true, 1);

        cluster.begin(1);
        assertThat(isCommittedAtCut(cluster)).isFalse();
        cluster.decide(false, 1);
        assertThat(isCommittedAtCut(cluster)).isFalse();
        cluster.complete(false, 1);
        cluster.begin(1);
        cluster.decide(true, 1);
        assertThat(isCommittedAtCut(cluster)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void atACutACommitThatDoesNotNameThePartitionDoesNotCount(boolean kip890) throws Exception {
        TransactionalCluster cluster = new TransactionalCluster(kip890);
        cluster.write(1);
        cluster.begin(2);
        cluster.decide(true, 2);

        assertThat(isCommittedAtCut(cluster)).isFalse();
    }

    @Test
    void atACutTheCommitOfALaterEpochDoesNotCount() throws Exception {
        TransactionalCluster cluster = new TransactionalCluster(true);
        cluster.write(1);
        cluster.transact(false, 2);
        cluster.decide(true, 1);

        assertThat(isCommittedAtCut(cluster)).isFalse();
    }

    @Test
    void atACutTheLastEpochOfAProducerIdCommits() throws Exception {
        TransactionalCluster cluster = new TransactionalCluster(true, LAST_EPOCH);
        cluster.begin(1);
        cluster.decide(true, 1);

        assertThat(isCommittedAtCut(cluster)).isTrue();
    }
}
