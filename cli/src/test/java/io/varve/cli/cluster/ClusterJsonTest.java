// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.cluster;

import static io.varve.cli.shell.JsonShape.assertShape;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.admin.cluster.Drains;
import io.varve.admin.cluster.Health;
import io.varve.admin.cluster.Moves;
import io.varve.admin.cluster.Shards;
import io.varve.broker.feature.rebuild.RebuildView;
import io.varve.broker.http.AdminView.BrokerState;
import io.varve.broker.http.AdminView.ClusterState;
import io.varve.broker.http.AdminView.DiskState;
import io.varve.broker.http.AdminView.FailingJob;
import io.varve.broker.http.AdminView.Job;
import io.varve.broker.http.AdminView.ShardState;
import io.varve.broker.http.AdminView.ShardStatus;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// What `varve cluster` says, and its JSON.
class ClusterJsonTest {
    private static final SortedMap<Integer, DiskState> ROOM =
            new TreeMap<>(Map.of(1, new DiskState(DiskState.Refused.none, 1_000, 500)));

    private static final ClusterState WHOLE =
            new ClusterState(
                    1,
                    List.of(
                            new BrokerState(1, "a:9092", "a:9192", null, true, 2, 2, false),
                            new BrokerState(2, "b:9092", "b:9192", "r1", true, 0, 2, false)),
                    List.of(
                            new ShardState(0, 1, 3, List.of(1, 2), List.of(1, 2)),
                            new ShardState(1, 1, 4, List.of(1, 2), List.of(1, 2))));

    @Test
    void aWholeClusterIsHealthy() {
        Health health =
                Health.of(
                        WHOLE,
                        List.of(),
                        ROOM,
                        List.of(archive(2_000, null), archive(90_000, null)),
                        List.of(),
                        new TreeMap<>());

        assertThat(health.healthy()).isTrue();
        assertThat(health.problems()).isEmpty();
        assertShape("cluster-health", health);
    }

    @Test
    void aBrokerThatRefusesProducersIsNotHealthy() {
        Health health =
                Health.of(
                        WHOLE,
                        List.of(),
                        new TreeMap<>(
                                Map.of(
                                        1, new DiskState(DiskState.Refused.some, 1_000, 100),
                                        2, new DiskState(DiskState.Refused.all, 1_000, 0))),
                        List.of(),
                        List.of(),
                        new TreeMap<>());

        assertThat(health.healthy()).isFalse();
        assertThat(health.diskFull()).containsExactly(1, 2);
        assertThat(health.problems())
                .last()
                .isEqualTo("disk is full, producers are refused: broker=2, left=0 B of 1000 B");
        assertShape("cluster-health", health);
    }

    private static ShardStatus archive(long lagMs, @Nullable String error) {
        return new ShardStatus(
                1,
                true,
                5,
                9,
                5,
                lagMs,
                1_000,
                List.of(),
                List.of(new Job("journaler", null, error)));
    }

    @Test
    void aBucketThatHasFailedForAMinuteIsBadNews() {
        Health health =
                Health.of(
                        WHOLE,
                        List.of(),
                        ROOM,
                        List.of(archive(90_000, "put: connection refused")),
                        List.of(),
                        new TreeMap<>());

        assertThat(health.healthy()).isFalse();
        assertThat(health.notArchived()).containsExactly(1);
        assertThat(health.problems())
                .containsExactly(
                        "the bucket does not take new records: shard=1, seconds=90, error=put: connection refused");
        assertShape("cluster-health", health);
        assertThat(
                        Health.of(
                                        WHOLE,
                                        List.of(),
                                        ROOM,
                                        List.of(archive(5_000, "put: 503")),
                                        List.of(),
                                        new TreeMap<>())
                                .healthy())
                .isTrue();
    }

    @Test
    void aJobThatHasStoppedOrKeepsFailingIsNamed() {
        Health health =
                Health.of(
                        WHOLE,
                        List.of(),
                        ROOM,
                        List.of(),
                        List.of(
                                new FailingJob("segmenter", 1, 3, true, "bad size"),
                                new FailingJob("reconcile", 2, null, false, "bug")),
                        new TreeMap<>());

        assertThat(health.healthy()).isFalse();
        assertThat(health.problems())
                .containsExactly(
                        "job has stopped, restart its broker: job=segmenter, shard=3, broker=1, error=bad size",
                        "job keeps failing: job=reconcile, broker=2, error=bug");
        assertShape("cluster-health", health);
    }

    @Test
    void whatIsMissingIsNamedOneByOne() {
        Health health =
                Health.of(
                        new ClusterState(
                                -1,
                                List.of(
                                        new BrokerState(
                                                1, "a:9092", "a:9192", null, true, 0, 2, false),
                                        new BrokerState(
                                                2, "b:9092", "b:9192", null, false, 0, 2, false)),
                                List.of(
                                        new ShardState(0, -1, 3, List.of(1, 2), List.of(1)),
                                        new ShardState(1, 1, 4, List.of(1), List.of(1)))),
                        List.of("broker=1: connection refused: a:9092"),
                        ROOM,
                        List.of(),
                        List.of(),
                        new TreeMap<>());

        assertThat(health.healthy()).isFalse();
        assertThat(health.brokersAlive()).isZero();
        assertThat(health.leaderless()).containsExactly(0);
        assertThat(health.underReplicated()).containsExactly(0);
        assertThat(health.problems()).hasSize(5);
        assertShape("cluster-health", health);
    }

    @Test
    void aShardWithoutAMajorityInSyncNamesItsRemedy() {
        List<Integer> three = List.of(1, 2, 3);
        List<ShardState> shards =
                List.of(
                        new ShardState(0, -1, 3, three, List.of(1)),
                        new ShardState(1, -1, 3, three, List.of(1)),
                        new ShardState(2, 1, 3, three, List.of(1)),
                        new ShardState(3, -1, 3, three, List.of(1, 2)));

        List<String> problems =
                Health.of(
                                new ClusterState(1, WHOLE.brokers(), shards),
                                List.of(),
                                ROOM,
                                List.of(),
                                List.of(),
                                new TreeMap<>())
                        .problems();

        assertThat(String.join("\n", problems))
                .contains("restore the whole cluster", "rebuild-shard 1", "rebuild-shard 2")
                .doesNotContain("rebuild-shard 0", "rebuild-shard 3");
    }

    @Test
    void aRebuildNamesEachKindOfLoss() {
        RebuildView.Rebuild plan =
                new RebuildView.Rebuild(
                        3,
                        RebuildView.State.planned,
                        List.of(1, 4),
                        List.of(1),
                        "2026-01-02T03:04:05Z",
                        List.of(new RebuildView.PartitionEnd("orders", 0, 20, 10)),
                        List.of(new RebuildView.LoweredOffset("g", "orders", 0, 30, 20)),
                        List.of(new RebuildView.EndedTransaction("orders", 0, 7, 18, false)),
                        List.of("transaction may be torn"));

        assertThat(ClusterRebuildShard.text(plan))
                .contains(
                        "before 2026-01-02T03:04:05Z",
                        "group=g",
                        "is aborted: topic=orders",
                        "warning: transaction may be torn")
                .containsPattern("orders +0 +20 +10");
        assertShape("cluster-rebuild-shard", plan);
        assertShape(
                "cluster-rebuild-shard",
                Shards.finished(plan, new RebuildView.Finished(1, "no answer")));
    }

    @Test
    void aBrokerThatIsBeingDrainedIsNamedAndNoProblem() {
        BrokerState leaving = new BrokerState(2, "b:9092", "b:9192", null, true, 0, 1, true);
        Health health =
                Health.of(
                        new ClusterState(
                                1, List.of(WHOLE.brokers().getFirst(), leaving), WHOLE.shards()),
                        List.of(),
                        ROOM,
                        List.of(),
                        List.of(),
                        new TreeMap<>());

        assertThat(health.healthy()).isTrue();
        assertThat(health.draining()).containsExactly(2);
    }

    @Test
    void brokersAndShardsHaveTheirShapes() {
        assertShape(
                "cluster-brokers",
                Map.of("controllerId", WHOLE.controllerId(), "brokers", WHOLE.brokers()));
        assertShape("cluster-shards", Map.of("shards", WHOLE.shards()));
        assertShape("cluster-move-leader", Map.of("shard", 1, "leader", 2));
        assertShape(
                "cluster-balance",
                new MoveRun.Moved(
                        List.of(new Moves.Move("t", 0, List.of(1, 2), List.of(3, 2))), true));
        assertShape(
                "cluster-drain",
                new Drains.Drain(2, true, List.of(3), false, List.of("shard 3: it has no leader")));
        assertShape("cluster-replace", new ClusterReplace.Replaced(2, List.of(0, 3), List.of()));
    }
}
