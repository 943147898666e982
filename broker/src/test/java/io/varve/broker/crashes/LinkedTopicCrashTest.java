// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import static io.varve.broker.crashes.CopiedPartition.ID;
import static io.varve.broker.crashes.CopiedPartition.NAME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.broker.feature.restore.TopicRestoreRoutes;
import io.varve.broker.metadata.LinkedRows;
import io.varve.broker.server.RunningBroker;
import io.varve.broker.shard.MadeUpSource;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.metadata.LinkedTopic;
import io.varve.manifest.state.ProducerState;
import io.varve.manifest.whole.Json;
import io.varve.objectstore.ObjectStore;
import io.varve.recovery.Finding;
import io.varve.recovery.audit.Audit;
import io.varve.recovery.audit.AuditFinding;
import io.varve.recovery.audit.AuditLevel;
import io.varve.recovery.audit.AuditOptions;
import io.varve.recovery.content.PartitionContent;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.restore.RecoveryOptions;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.restore.RecoveryPlanner;
import io.varve.recovery.restore.RestoredOpening;
import io.varve.recovery.snapshot.Moment;
import io.varve.recovery.topic.TopicRequest;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Goal: a linked partition is a prefix of its source, byte for byte, wherever it is read from and
/// whenever its cluster is lost. Method: a made-up source is appended in the place of a link. As in
/// [EveryMomentIsACrashTest], every prefix of the bucket's changes is then planned and read.
///
/// `-Dsim.seed=N` repeats the source, `-Dlinked.seeds=N` asks for more of them.
class LinkedTopicCrashTest {
    private static final long FIRST_SEED =
            Long.getLong("sim.seed", System.nanoTime() & 0xffff_ffffL);
    private static final long OFFSET_GAP = 1_000;
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "archive.interval.ms",
                    "3600000",
                    "archive.direct.bytes",
                    "200",
                    "shards.per.broker",
                    "1",
                    "offsets.topic.num.partitions",
                    "1",
                    "transaction.state.log.num.partitions",
                    "1");

    @TempDir private Path folder = Path.of("");

    static LongStream seeds() {
        return LongStream.range(FIRST_SEED, FIRST_SEED + Integer.getInteger("linked.seeds", 1));
    }

    @ParameterizedTest(name = "sim.seed={0}")
    @MethodSource("seeds")
    void aLinkGoesOnFromWhereverItsClusterWasLost(long seed) throws Exception {
        System.out.println("LinkedTopicCrashTest: seed=" + seed);
        RandomGenerator random = new SplittableRandom(seed).split();
        MadeUpSource source = new MadeUpSource(seed, 120);
        RecordingBucket bucket = new RecordingBucket(new BucketHistory(List.of()));
        int first;
        int half;
        BucketHistory history;
        try (RunningBroker broker =
                RunningBroker.start(folder.resolve("first"), SETTINGS, bucket)) {
            CopiedPartition copy = new CopiedPartition(source, () -> List.of(broker), random);
            copy.create(1);
            first = flushed(copy, bucket);
            assertThat(copy.follow(3)).isTrue();
            half = flushed(copy, bucket);
            while (copy.follow(3)) {
                copy.flush(random.nextInt(3) == 0);
            }
            copy.flush(false);
            assertThat(copy.view().logStart()).isEqualTo(source.start());
            copy.checkServed();
            refusesClients(copy);
            history = bucket.end();
            assertThat(broker.ends).isEmpty();
        }
        assertThat(checkEach(history, first, source)).isEqualTo(source.end());

        RecordingBucket second =
                new RecordingBucket(history.prefix(random.nextInt(half, history.size() + 1)));
        Rehearsal.restore(
                second, RecoveryOptions.careful("test").withForce().withOffsetGap(OFFSET_GAP));
        first = second.now().position();
        try (RunningBroker broker =
                RunningBroker.start(folder.resolve("second"), SETTINGS, second)) {
            CopiedPartition copy = new CopiedPartition(source, () -> List.of(broker), random);
            copy.checkServed();
            copy.followToTheEnd();
            copy.flush(true);
            copy.checkServed();
            history = second.history();
            promoteByForce(copy, source);
            copy.flush(true);
            assertThat(badFindings(second.end().bucket())).isEmpty();
            assertThat(broker.ends).isEmpty();
        }
        assertThat(checkEach(history, first, source)).isEqualTo(source.end());
    }

    private static int flushed(CopiedPartition copy, RecordingBucket bucket) {
        copy.flush(false);
        return bucket.now().position();
    }

    @Tag("long")
    @ParameterizedTest(name = "sim.seed={0}")
    @MethodSource("seeds")
    void aCopyOutlivesRestartsMovesARewindAndCompaction(long seed) throws Exception {
        System.out.println("LinkedTopicCrashTest: seed=" + seed);
        RandomGenerator random = new SplittableRandom(seed).split();
        MadeUpSource source = new MadeUpSource(seed, 400);
        RecordingBucket bucket = new RecordingBucket(new BucketHistory(List.of()));
        int first;
        long endThen;
        BucketHistory history;
        try (Cluster cluster = new Cluster(folder, bucket, Optional.empty(), Duration.ofHours(1))) {
            cluster.start();
            CopiedPartition copy = new CopiedPartition(source, cluster::brokers, random);
            copy.create(3);
            first = flushed(copy, bucket);
            for (int broker : Cluster.BROKERS) {
                assertThat(copy.follow(3)).isTrue();
                cluster.stop(broker);
                assertThat(copy.follow(3)).isTrue();
                cluster.start();
                copy.checkServed();
            }
            copy.flush(false);
            endThen = copy.view().highWatermark();
            Instant then = Instant.now();
            move(copy);
            copy.checkServed();
            copy.followToTheEnd();
            copy.flush(true);
            copy.checkServed();
            history = bucket.history();
            assertThat(check(history.bucket(), new Moment.At(then), source)).isEqualTo(endThen);

            restoreAsOrdinaryTopic(cluster, copy, source);
            compact(copy, source);
            assertThat(badFindings(bucket.end().bucket())).isEmpty();
            assertThat(cluster.ends()).isEmpty();
        }
        assertThat(checkEach(history, first, source)).isEqualTo(source.end());
    }

    private static void move(CopiedPartition copy) {
        try (Admin admin = Admin.create(copy.client())) {
            Operator.until(
                    "the partition is asked to move",
                    () -> {
                        admin.alterPartitionReassignments(
                                        Map.of(
                                                NAME,
                                                Optional.of(
                                                        new NewPartitionReassignment(
                                                                List.of(2, 3)))))
                                .all()
                                .get();
                        return true;
                    });
            Operator.until(
                    "it has moved",
                    () ->
                            replicasOf(admin).equals(List.of(2, 3))
                                    && admin.listPartitionReassignments()
                                            .reassignments()
                                            .get()
                                            .isEmpty());
        }
    }

    private static List<Integer> replicasOf(Admin admin) throws Exception {
        var topics = admin.describeTopics(List.of(NAME.topic())).allTopicNames().get();
        return topics.get(NAME.topic()).partitions().getFirst().replicas().stream()
                .map(Node::id)
                .toList();
    }

    private static void restoreAsOrdinaryTopic(
            Cluster cluster, CopiedPartition copy, MadeUpSource source) throws Exception {
        TopicRequest wanted =
                new TopicRequest(
                        new TopicRequest.Choice(List.of(NAME.topic()), false),
                        null,
                        null,
                        new TopicRequest.Naming("restored", false),
                        false,
                        0);
        HttpRequest request =
                HttpRequest.newBuilder(
                                URI.create(
                                        "http://"
                                                + cluster.http().getFirst()
                                                + TopicRestoreRoutes.PATH
                                                + "test/run"))
                        .POST(
                                HttpRequest.BodyPublishers.ofByteArray(
                                        Json.LENIENT.writeValueAsBytes(wanted)))
                        .build();
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpResponse<String> answer = http.send(request, HttpResponse.BodyHandlers.ofString());
            assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        }
        takesOwnTransaction(copy, new TopicPartition("restored", 0), source);
    }

    /// Fewer records are left, among them the newest of each key.
    private static void compact(CopiedPartition copy, MadeUpSource source) throws Exception {
        Set<Long> stable = source.committed(source.end()).headSet(source.stableEnd(source.end()));
        Map<ByteBuffer, Long> newest = new HashMap<>();
        for (BatchHeader batch : source.between(0, source.end())) {
            Batches.checkedRecords(batch)
                    .forEach(record -> {
                        if (stable.contains(record.offset())) {
                            newest.put(record.key(), record.offset());
                        }
                    });
        }
        try (Admin admin = Admin.create(copy.client())) {
            admin.incrementalAlterConfigs(
                            Map.of(
                                    new ConfigResource(ConfigResource.Type.TOPIC, NAME.topic()),
                                    List.of(
                                            new AlterConfigOp(
                                                    new ConfigEntry("cleanup.policy", "compact"),
                                                    AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
        }
        Operator.until("it is compacted", () -> copy.consume(NAME).size() < stable.size());
        assertThat(copy.consume(NAME)).isSorted().containsAll(newest.values()).isSubsetOf(stable);
    }

    private static void refusesClients(CopiedPartition copy) {
        try (Admin admin = Admin.create(copy.client());
                KafkaProducer<String, String> producer =
                        new KafkaProducer<>(
                                copy.client(), new StringSerializer(), new StringSerializer())) {
            for (Future<?> told :
                    List.of(
                            producer.send(new ProducerRecord<>(NAME.topic(), "value")),
                            admin.createPartitions(
                                            Map.of(NAME.topic(), NewPartitions.increaseTo(2)))
                                    .all())) {
                assertThatThrownBy(told::get)
                        .hasCauseInstanceOf(PolicyViolationException.class)
                        .hasMessageContaining("varve link promote prod");
            }
            assertThatThrownBy(
                            admin.deleteRecords(Map.of(NAME, RecordsToDelete.beforeOffset(-1)))
                                            .all()
                                    ::get)
                    .hasCauseInstanceOf(PolicyViolationException.class);
            ProducerState open = copy.view().sourceTransactions().getFirst();
            assertThatThrownBy(
                            admin.abortTransaction(
                                                    new AbortTransactionSpec(
                                                            NAME,
                                                            open.producerId(),
                                                            open.producerEpoch(),
                                                            0))
                                            .all()
                                    ::get)
                    .hasCauseInstanceOf(PolicyViolationException.class);
        }
    }

    private static void promoteByForce(CopiedPartition copy, MadeUpSource source) throws Exception {
        int open = copy.view().sourceTransactions().size();
        LinkedRows.set(copy.controller(), NAME.topic(), ID.topicId(), LinkedTopic.State.DETACHING);
        Operator.until("no transaction is open", () -> copy.view().sourceTransactions().isEmpty());
        LinkedRows.promote(copy.controller(), ID.topicId());
        assertThat(copy.view().highWatermark()).isEqualTo(source.end() + open);
        takesOwnTransaction(copy, NAME, source);
    }

    private static void takesOwnTransaction(
            CopiedPartition copy, TopicPartition partition, MadeUpSource source) throws Exception {
        Map<String, Object> settings = new HashMap<>(copy.client());
        settings.put("transactional.id", "own");
        NavigableSet<Long> expected = source.committed(source.end());
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            expected.add(
                    producer.send(new ProducerRecord<>(partition.topic(), "key", "own"))
                            .get()
                            .offset());
            producer.commitTransaction();
        }
        Operator.until(
                "the commit is there", () -> copy.consume(partition).contains(expected.getLast()));
        assertThat(copy.consume(partition)).containsExactlyElementsOf(expected);
    }

    /// @return the restored end of the whole history
    private static long checkEach(BucketHistory history, int first, MadeUpSource source)
            throws Exception {
        long end = 0;
        for (int position = first; position <= history.size(); position++) {
            ObjectStore left = history.prefix(position).bucket();
            end = check(left, Moment.NEWEST_TICK, source);
            assertThat(badFindings(left)).as("position %s", position).isEmpty();
        }
        return end;
    }

    /// @return the restored end
    private static long check(ObjectStore bucket, Moment moment, MadeUpSource source)
            throws Exception {
        RecoveryPlan plan = RecoveryPlanner.plan(bucket, moment, OFFSET_GAP);
        assertThat(plan.lost()).isEmpty();
        assertThat(plan.findings())
                .noneMatch(finding -> finding.kind() == Finding.Kind.TORN_TRANSACTION);
        PartitionPlan partition =
                plan.topics().stream()
                        .filter(topic -> topic.id().equals(ID.topicId()))
                        .findAny()
                        .orElseThrow()
                        .partitions()
                        .getFirst();
        RestoredOpening opening =
                plan.shards().stream()
                        .flatMap(shard -> shard.openings().stream())
                        .filter(each -> each.opened().id().equals(ID))
                        .findAny()
                        .orElseThrow();
        assertThat(opening.opened()).as("nothing is added").isEqualTo(opening.restored());
        assertThat(partition.firstEpoch()).isGreaterThan(LinkedRows.BASE_EPOCH);
        assertThat(partition.sourceStableEnd()).isEqualTo(source.stableEnd(partition.endOffset()));
        List<BatchHeader> batches = new ArrayList<>();
        new PartitionContent(bucket, partition)
                .read(partition.logStart(), batch -> batch.isGap() || batches.add(batch));
        CopiedPartition.assertSame(batches, source.between(0, partition.endOffset()));
        return partition.endOffset();
    }

    private static List<AuditFinding> badFindings(ObjectStore store) throws Exception {
        return Audit.run(store, AuditOptions.of(AuditLevel.BYTES)).findings().stream()
                .filter(AuditFinding::isBad)
                .toList();
    }
}
