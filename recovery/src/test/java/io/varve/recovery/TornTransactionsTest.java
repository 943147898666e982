// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery;

import static io.varve.recovery.TransactionalCluster.OFFSETS;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.manifest.generation.ClusterFiles;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.restore.RecoveryPlanner;
import io.varve.recovery.restore.RecoveryReport;
import io.varve.recovery.restore.RestoredOpening;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The plan of a bucket without cuts lists the transactions that may be torn.
class TornTransactionsTest {
    private static final int HISTORIES = 150;
    private static final long HOUR_MS = Duration.ofHours(1).toMillis();

    private static List<String> listed(TransactionalCluster cluster) throws Exception {
        return RecoveryPlanner.plan(cluster.store).findings().stream()
                .filter(finding -> finding.kind() == Finding.Kind.TORN_TRANSACTION)
                .map(Finding::message)
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"true,0", "false,0", "true,1", "false,1", "true,-1", "false,-1"})
    void aCommitThatAPartitionLacksIsListedWhateverTheClocksSay(boolean kip890, int skewHours)
            throws Exception {
        TransactionalCluster cluster = new TransactionalCluster(kip890);
        cluster.skewMs = skewHours * HOUR_MS;
        cluster.transact(true, 1, OFFSETS);
        cluster.bucket.journalAll();
        assertThat(listed(cluster)).isEmpty();

        cluster.transact(true, 1, OFFSETS);
        cluster.journal(1);
        cluster.journalCoordinator();

        assertThat(listed(cluster))
                .singleElement()
                .asString()
                .contains(
                        "transactionalId=t, producerId=91, producerEpoch=" + (kip890 ? 1 : 0),
                        "partitions=[__consumer_offsets-3, orders-1]",
                        "committed in [orders-1]; absent from [__consumer_offsets-3]");
    }

    @Test
    void aCommitThatTheRestoreFinishesMayLackItsLastRecords() throws Exception {
        TransactionalCluster cluster = new TransactionalCluster(true);
        cluster.begin(1);
        cluster.journal(1);
        cluster.write(1);
        cluster.decide(true, 1);
        cluster.journalCoordinator();

        assertThat(listed(cluster)).singleElement().asString().contains("missing in [orders-1]");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void markersThatTheCoordinatorDoesNotKnowAreListed(boolean kip890) throws Exception {
        TransactionalCluster cluster = new TransactionalCluster(kip890);
        cluster.transact(true, 1, 2);
        cluster.journal(1);

        assertThat(listed(cluster))
                .singleElement()
                .asString()
                .contains("producerEpoch=0, partitions=[orders-1]", "do not know");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTransactionThatIsLostWholeIsNotListed(boolean kip890) throws Exception {
        TransactionalCluster cluster = new TransactionalCluster(kip890);
        cluster.transact(true, 1, 2);
        cluster.bucket.journalAll();
        cluster.transact(true, 1, 2);
        cluster.journalCoordinator();

        assertThat(listed(cluster)).isEmpty();
    }

    @Test
    void commitsAreCountedBackIntoSegments() throws Exception {
        TransactionalCluster cluster = new TransactionalCluster(false);
        cluster.skewMs = HOUR_MS;
        cluster.transact(true, 1, 2);
        cluster.bucket.journalAll();
        cluster.bucket.segment(cluster.bucket.id("orders", 1));
        cluster.bucket.checkpoint(2);
        cluster.transact(true, 1, 2);
        cluster.bucket.journalAll();

        assertThat(listed(cluster)).isEmpty();
    }

    @Test
    void timesAreComparedOnlyWhereCompactionPreventsACount() throws Exception {
        TransactionalCluster cluster = new TransactionalCluster(false);
        cluster.transact(true, 1, 2);
        cluster.compactCoordinator();
        cluster.transact(true, 1, 2);
        cluster.bucket.journalAll();
        assertThat(listed(cluster)).isEmpty();

        cluster.transact(true, 1, 2);
        cluster.journal(1);
        assertThat(listed(cluster)).singleElement().asString().contains("cannot be matched");
        cluster.journalCoordinator();
        assertThat(listed(cluster)).singleElement().asString().contains("[orders-1, orders-2]");
    }

    @Test
    void theRunReportsThemOnceAndALaterRestoreDoesNot() throws Exception {
        TransactionalCluster cluster = new TransactionalCluster(true);
        cluster.transact(true, 1, 2);
        cluster.journal(1);

        RecoveryReport report = cluster.restore();
        cluster.bucket.openRestored(ClusterFiles.cut(cluster.store, 2).orElseThrow());

        assertThat(report.notes())
                .filteredOn(note -> note.kind() == Finding.Kind.TORN_TRANSACTION)
                .extracting(Finding::severity)
                .containsExactly(Finding.Severity.WARNING);
        assertThat(listed(cluster)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("long")
    @Tag("every-run")
    void noTornTransactionIsMissedWhereverTheShardsEnd(boolean kip890) throws Exception {
        long first = Long.getLong("sim.seed", new Random().nextLong());
        int torn = 0;
        for (long seed = first; seed != first + HISTORIES; seed++) {
            RandomHistory history = new RandomHistory(kip890, new Random(seed));
            List<String> listed = listed(history.cluster);
            for (int number : history.torn()) {
                torn++;
                String epoch = "producerEpoch=" + (kip890 ? number : 0) + ",";
                assertThat(listed).as("-Dsim.seed=%d", seed).anyMatch(each -> each.contains(epoch));
            }
            history.cluster.bucket.journalAll();
            assertThat(listed(history.cluster)).as("flushed, -Dsim.seed=%d", seed).isEmpty();
        }
        assertThat(torn).isPositive();
    }

    /// Transactions over random partitions, between whose steps random shards are journaled.
    private static final class RandomHistory {
        private static final int TRANSACTIONS = 6;

        private final TransactionalCluster cluster;
        private final Random random;
        private final List<Written> written = new ArrayList<>();

        private record Written(int transaction, int partition, long offset, boolean committed) {}

        RandomHistory(boolean kip890, Random random) throws Exception {
            this.cluster = new TransactionalCluster(kip890);
            this.random = random;
            cluster.skewMs = random.nextLong(-HOUR_MS, HOUR_MS);
            for (int number = 0; number < TRANSACTIONS; number++) {
                transact(number, random.nextInt(4) > 0);
            }
        }

        private void transact(int number, boolean commit) throws Exception {
            int mask = random.nextInt(1, 16);
            int[] partitions = IntStream.range(0, 4).filter(i -> (mask >> i & 1) == 1).toArray();
            cluster.add(partitions);
            for (int partition : partitions) {
                for (int batches = random.nextInt(1, 4); batches > 0; batches--) {
                    written.add(new Written(number, partition, cluster.end(partition), commit));
                    cluster.write(partition);
                    maybeJournal();
                }
            }
            cluster.decide(commit, partitions);
            for (int partition : partitions) {
                maybeJournal();
                cluster.marker(commit, partition);
            }
            maybeJournal();
            cluster.complete(commit);
        }

        private void maybeJournal() throws Exception {
            if (random.nextInt(6) == 0) {
                cluster.journal(random.nextInt(4));
            }
        }

        /// The transactions of which a restore shows some records and not all.
        Set<Integer> torn() throws Exception {
            RecoveryPlan plan = RecoveryPlanner.plan(cluster.store);
            Map<Integer, Set<Boolean>> shown = new HashMap<>();
            for (Written each : written) {
                boolean visible = isVisible(plan, each);
                assertThat(visible && !each.committed()).as("aborted and visible").isFalse();
                shown.computeIfAbsent(each.transaction(), _ -> new HashSet<>()).add(visible);
            }
            shown.values().removeIf(answers -> answers.size() == 1);
            return shown.keySet();
        }

        private boolean isVisible(RecoveryPlan plan, Written record) {
            var id = cluster.id(record.partition());
            RestoredOpening opening =
                    plan.shards().stream()
                            .flatMap(shard -> shard.openings().stream())
                            .filter(each -> each.restored().id().equals(id))
                            .findFirst()
                            .orElseThrow();
            return record.offset() < opening.restored().highWatermark()
                    && opening.opened().aborted().stream()
                            .noneMatch(aborted ->
                                    aborted.firstOffset() <= record.offset()
                                            && record.offset() < aborted.markerOffset());
        }
    }
}
