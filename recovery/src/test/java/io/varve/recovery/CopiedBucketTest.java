// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.manifest.PartitionId;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.memory.MemoryObjectStore;
import io.varve.recovery.Finding.Kind;
import io.varve.recovery.restore.RecoveryOptions;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.restore.RecoveryPlanner;
import io.varve.recovery.restore.RecoveryRun;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Copies of a living bucket whose folders were taken at different times.
class CopiedBucketTest {
    private TransactionalCluster cluster;
    private BucketBuilder bucket;
    private MemoryObjectStore copy;

    @BeforeEach
    void aClusterWithSegments() throws Exception {
        cluster = new TransactionalCluster(true);
        bucket = cluster.bucket;
        copy = new MemoryObjectStore(cluster.clock);
        bucket.createTopic("plain", 3, Map.of());
        live();
    }

    /// One transaction and ten plain records; then segments and checkpoints replace the journals.
    private void live() throws Exception {
        cluster.transact(true, 1, 2);
        bucket.append("plain", 1, 10);
        ClusterEvents.tick(bucket);
        for (PartitionId id :
                List.of(bucket.id("orders", 1), bucket.id("plain", 1), bucket.id("orders", 2))) {
            bucket.segment(id);
        }
        bucket.checkpoint(0);
        ClusterEvents.doomJournals(bucket, 2);
        ClusterEvents.doomJournals(bucket, 3);
    }

    private void copy(Predicate<String> keys) throws Exception {
        for (ObjectInfo object : WholeObjects.list(cluster.store, "")) {
            if (keys.test(object.key())) {
                var _ =
                        WholeObjects.putOnce(
                                copy, object.key(), WholeObjects.read(cluster.store, object.key()));
            }
        }
    }

    private static long end(RecoveryPlan plan, String topic, int partition) {
        return plan.partition(topic, partition).orElseThrow().endOffset();
    }

    @Test
    void withOlderTopicsTheJournalsGiveEverything() throws Exception {
        copy(key -> key.startsWith("topics/"));
        live();
        live();
        copy(key -> !key.startsWith("topics/"));

        Restored.matches(copy, RecoveryPlanner.plan(copy), bucket);
        var _ =
                new RecoveryRun(
                                copy,
                                RecoveryOptions.careful("test").withForce(),
                                cluster.clock,
                                _ -> {})
                        .run();
        copy.delete(
                WholeObjects.list(copy, "shards/1/2-0/").stream().map(ObjectInfo::key).toList());
        Restored.matches(copy, RecoveryPlanner.plan(copy), bucket);
    }

    @Test
    void withSegmentsOlderThanTheirManifestsTheJournalsGiveEverything() throws Exception {
        copy(key -> key.contains("/segments/"));
        live();
        copy(key -> !key.contains("/segments/"));

        Restored.matches(copy, RecoveryPlanner.plan(copy), bucket);
    }

    @Test
    void withOlderShardsPlainSegmentsComeBackAndANewTopicIsNamed() throws Exception {
        copy(key -> !key.startsWith("topics/"));
        bucket.createTopic("newer", 1, Map.of());
        bucket.append("newer", 0, 3);
        live();
        bucket.segment(bucket.id("newer", 0));
        copy(key -> key.startsWith("topics/"));

        RecoveryPlan plan = RecoveryPlanner.plan(copy);

        assertThat(plan.lost()).isEmpty();
        assertThat(end(plan, "plain", 1)).isEqualTo(20);
        assertThat(end(plan, "orders", 1)).isEqualTo(end(plan, "orders", 2)).isEqualTo(2);
        assertThat(plan.findings())
                .filteredOn(finding -> finding.kind() == Kind.UNKNOWN_TOPIC)
                .extracting(Finding::key)
                .containsExactly(BucketKeys.topicPrefix("newer", bucket.topic("newer").topicId()));
    }

    @Test
    void anUnknownTopicIsFoundAmongManyObjects() throws Exception {
        copy(key -> !key.startsWith("topics/"));
        for (String name : List.of("a", "p", "pp", "z")) {
            bucket.createTopic(name, 1, Map.of());
            for (int i = 0; i < 60; i++) {
                bucket.append(name, 0, 1);
                bucket.journalAll();
                bucket.segment(bucket.id(name, 0));
            }
        }
        copy(key -> key.startsWith("topics/"));

        assertThat(RecoveryPlanner.plan(copy).findings())
                .filteredOn(finding -> finding.kind() == Kind.UNKNOWN_TOPIC)
                .extracting(finding -> finding.key().split("/", -1)[1])
                .containsExactly("a", "p", "pp", "z");
    }

    @Test
    void withOneOlderShardAnOlderTickIsRestored() throws Exception {
        copy(key -> key.startsWith("shards/1/3-0/"));
        live();
        live();
        copy(key -> !key.startsWith("shards/1/3-0/"));

        RecoveryPlan plan = RecoveryPlanner.plan(copy);

        assertThat(plan.lost()).isEmpty();
        assertThat(end(plan, "plain", 1)).isEqualTo(30);
        assertThat(end(plan, "orders", 1)).isEqualTo(end(plan, "orders", 2)).isEqualTo(2);
        assertThat(plan.findings())
                .extracting(Finding::kind)
                .contains(Kind.INCOMPLETE_TICK, Kind.AFTER_TICK);
    }
}
