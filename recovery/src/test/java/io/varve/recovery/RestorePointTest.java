// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.manifest.PartitionId;
import io.varve.manifest.hold.Marker;
import io.varve.manifest.hold.MarkerStore;
import io.varve.manifest.hold.NamedManifest;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.partition.ManifestStore;
import io.varve.objectstore.ForwardingObjectStore;
import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.PutMode;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.content.TopicPlan;
import io.varve.recovery.point.PointChanges;
import io.varve.recovery.point.PointDetails;
import io.varve.recovery.point.PointMaker;
import io.varve.recovery.point.PointSummary;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.restore.RecoveryPlanner;
import io.varve.recovery.snapshot.Moment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A marker names all that a restore to its tick reads, and is refused when it may come too late.
class RestorePointTest {
    private TransactionalCluster cluster;
    private BucketBuilder bucket;
    private PartitionId plain;

    @BeforeEach
    void recordsInBothTiersAndAnOpenTransaction() throws Exception {
        cluster = new TransactionalCluster(false);
        bucket = cluster.bucket;
        bucket.createTopic("plain", 2, Map.of());
        plain = bucket.id("plain", 1);
        cluster.transact(true, 1, 2);
        appendSegment();
        bucket.checkpoint(2);
        bucket.append("plain", 0, 3);
        bucket.commitOffset("g", "plain", 1, 4);
        cluster.begin(0, 1);
    }

    private void appendSegment() throws IOException {
        bucket.append("plain", 1, 5);
        bucket.append("plain", 1, 5);
        bucket.journalAll();
        bucket.segment(plain);
    }

    private interface Event {
        void happen() throws IOException;
    }

    private static void unchecked(Event event) {
        try {
            event.happen();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private PointMaker maker(ObjectStore store, Event tick) {
        return new PointMaker(
                store,
                bucket.shard(0).id,
                () -> {
                    unchecked(tick);
                    return Optional.empty();
                });
    }

    private PointMaker maker() {
        return maker(cluster.store, () -> ClusterEvents.tick(bucket));
    }

    /// A store on which something happens just before each marker arrives.
    private ObjectStore before(Event marker) {
        return new ForwardingObjectStore(cluster.store) {
            @Override
            public ObjectInfo put(String key, ObjectBody body, PutMode mode)
                    throws ObjectStoreException {
                unchecked(marker);
                return super.put(key, body, mode);
            }
        };
    }

    private Map<String, Object> restored(String point) throws Exception {
        RecoveryPlan plan = RecoveryPlanner.plan(cluster.store, new Moment.Point(point), 0);
        assertThat(plan.findings()).isEmpty();
        Map<String, Object> all = new TreeMap<>(Map.of("groups", plan.groups()));
        for (TopicPlan topic : plan.topics()) {
            for (PartitionPlan partition : topic.partitions()) {
                all.put(
                        topic.name() + "-" + partition.id().partition(),
                        Restored.content(cluster.store, partition));
            }
        }
        return all;
    }

    /// Leaves of shards and topics only what markers keep.
    private void deleteAllElse() throws Exception {
        Set<String> going = new HashSet<>(Restored.objects(cluster.store).keySet());
        going.removeIf(key ->
                !key.startsWith(BucketKeys.SHARDS_PREFIX)
                        && !key.startsWith(BucketKeys.TOPICS_PREFIX));
        for (Marker marker : MarkerStore.all(cluster.store)) {
            marker.keys().forEach(going::remove);
            for (NamedManifest named : marker.partitions()) {
                going.remove(named.key());
                ManifestStore.read(cluster.store, named.topicName(), named.id(), named.manifest())
                        .entries()
                        .forEach(entry -> going.remove(entry.key(named.topicName(), named.id())));
            }
        }
        cluster.store.delete(going);
    }

    private List<String> names() throws Exception {
        return PointSummary.readAll(cluster.store).points().stream()
                .map(PointSummary::name)
                .toList();
    }

    @Test
    void whatAMarkerNamesIsEnoughForItsRestore() throws Exception {
        maker().create("p", null);
        Map<String, Object> then = restored("p");
        appendSegment();
        bucket.moveLogStart("plain", 1, 15);
        bucket.removeTopicInMetadata("orders");
        ClusterEvents.tick(bucket);
        deleteAllElse();

        assertThat(restored("p")).isEqualTo(then);
        assertThat((List<?>) then.get("plain-1")).hasSize(2);
        assertThat(PointDetails.read(cluster.store, "p").problems()).isEmpty();
    }

    @Test
    void aManifestThatAnIdleShardsCheckpointNamesNeedNotExist() throws Exception {
        String old =
                BucketKeys.manifest(
                        "plain",
                        plain,
                        1,
                        bucket.shardOf(plain).ledger(plain).manifest().version());
        bucket.compact(plain, batch -> batch.baseOffset() > 0);
        cluster.store.delete(List.of(old));

        maker().create("p", null);
        deleteAllElse();

        assertThat((List<?>) restored("p").get("plain-1")).hasSize(1);
    }

    @Test
    void aCheckpointThatIsWrittenLaterAtTheSameIndexIsNotUsed() throws Exception {
        maker().create("p", null);
        Map<String, Object> then = restored("p");

        bucket.compact(plain, batch -> batch.baseOffset() > 0);
        bucket.checkpoint(2);

        assertThat(restored("p")).isEqualTo(then);
    }

    @Test
    void aPartitionBetweenTwoShardsIsKept() throws Exception {
        ClusterEvents.beginMove(bucket, plain);
        ClusterEvents.endMove(bucket, plain);
        bucket.shards.pollLastEntry(); // the controller has not heard of it

        maker().create("p", null);
        deleteAllElse();

        assertThat((List<?>) restored("p").get("plain-1")).hasSize(2);
    }

    @Test
    void aMarkerThatACollectorMayHaveMissedIsTakenBack() throws Exception {
        ObjectStore slow =
                before(() -> {
                    bucket.compact(plain, _ -> true);
                    cluster.clock.pass(Duration.ofHours(1));
                });

        assertThatThrownBy(() -> maker(slow, () -> ClusterEvents.tick(bucket)).create("p", null))
                .isInstanceOf(RecoveryException.class)
                .hasMessageContaining("deleted sooner");
        assertThat(names()).isEmpty();
    }

    @Test
    void objectsThatAreDoomedMeanwhileAndNotDueAreKept() throws Exception {
        maker(
                        before(() -> bucket.compact(plain, batch -> batch.baseOffset() > 0)),
                        () -> ClusterEvents.tick(bucket))
                .create("p", null);
        deleteAllElse();

        assertThat((List<?>) restored("p").get("plain-1")).hasSize(2);
    }

    @Test
    void ofTwoThatWantOneNameAtOnceTheSecondIsRefused() throws Exception {
        ObjectStore overtaken =
                before(() ->
                        assertThatCode(() -> maker().create("p", Duration.ofDays(1)))
                                .doesNotThrowAnyException());

        assertThatThrownBy(
                        () -> maker(overtaken, () -> ClusterEvents.tick(bucket)).create("p", null))
                .hasMessageStartingWith("restore point exists: p, of ");
        assertThatThrownBy(() -> maker().create("P", null))
                .hasMessageStartingWith("restore point exists: p");
        assertThat(PointSummary.readAll(cluster.store).points())
                .singleElement()
                .extracting(PointSummary::expiresAt)
                .isNotNull();
    }

    @ParameterizedTest
    @CsvSource({
        "'before upgrade', before-upgrade",
        "../a/b, a-b",
        "'J\u00fcrgen ', Jurgen",
        "'', before-upgrade",
        "v1.2+rc, v1.2-rc"
    })
    void aNameThatIsNoKeyIsRefusedWithOneThatIs(String name, String proposed) throws Exception {
        assertThatThrownBy(() -> maker().create(name, null))
                .hasMessageEndingWith("such as " + proposed);
        assertThat(maker().create(proposed, null).name()).isEqualTo(proposed);
    }

    @Test
    void withoutATickNothingIsWritten() throws Exception {
        assertThatThrownBy(() ->
                        new PointMaker(
                                        cluster.store,
                                        bucket.shard(0).id,
                                        () -> Optional.of("no leader"))
                                .create("p", null))
                .hasMessageContaining("no leader");
        assertThatThrownBy(() -> maker(cluster.store, () -> {}).create("p", null))
                .hasMessageContaining("no new cut");
        assertThat(names()).isEmpty();
    }

    @Test
    void theirNumberIsLimited() throws Exception {
        for (int i = 0; i < PointMaker.POINTS_MAX; i++) {
            cluster.store.put(
                    BucketKeys.restorePoint(0, "p" + i),
                    ObjectBody.of(new byte[1]),
                    PutMode.IF_ABSENT);
        }

        assertThatThrownBy(() -> maker().create(null, null)).hasMessageContaining("too many");
        assertThat(PointChanges.drop(cluster.store, "p7", false).problem()).isNotNull();
        assertThat(maker().create(null, null).name()).endsWith("Z");
    }

    @Test
    void onlyPointsWhoseTimeIsOverAreDropped() throws Exception {
        for (String name : List.of("short", "prolonged", "kept")) {
            maker().create(name, Duration.ofHours(1));
        }
        PointChanges.keep(cluster.store, "prolonged", Duration.ofHours(5));
        PointChanges.keep(cluster.store, "kept", null);
        cluster.clock.pass(Duration.ofHours(2));

        assertThatThrownBy(() -> PointChanges.keep(cluster.store, "short", null))
                .hasMessageContaining("has expired");
        assertThat(PointChanges.dropExpired(cluster.store).next().orElseThrow().toHours())
                .isEqualTo(3);
        assertThat(names()).containsExactly("prolonged", "kept");
    }
}
