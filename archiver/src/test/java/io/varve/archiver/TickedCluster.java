// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.archiver.ArchivePolicies.Policy;
import io.varve.archiver.RecordedHotTier.Stored;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.checkpoint.CheckpointStore;
import io.varve.manifest.checkpoint.JournalRef;
import io.varve.manifest.checkpoint.ShardCheckpoint;
import io.varve.manifest.generation.BrokerAlive;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.generation.ClusterIdentity;
import io.varve.manifest.generation.Cut;
import io.varve.manifest.generation.GenerationClaim;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.metadata.RestoreWindow;
import io.varve.manifest.metadata.ShardDirectories;
import io.varve.manifest.metadata.ShardRow;
import io.varve.manifest.metadata.ShardTable;
import io.varve.manifest.metadata.Tick;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.CountingObjectStore;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.memory.MemoryObjectStore;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.content.PartitionContent;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.restore.RecoveryOptions;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.restore.RecoveryPlanner;
import io.varve.recovery.restore.RecoveryReport;
import io.varve.recovery.restore.RecoveryRun;
import io.varve.recovery.snapshot.BucketSnapshot;
import io.varve.recovery.snapshot.Moment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RemoveTopicRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// A metadata shard and a data shard with a restore window, whose archivers the test steps. It
/// takes ticks, and remembers what each must restore to.
final class TickedCluster {
    static final long MINUTE_MS = 60_000;
    static final long HOUR_MS = 60 * MINUTE_MS;
    private static final String CLUSTER = "tickedCluster00000000w";
    private static final PartitionId METADATA = new PartitionId(Uuid.METADATA_TOPIC_ID, 0);

    final ManualClock clock = new ManualClock();
    final MemoryObjectStore truth = new MemoryObjectStore(clock);

    /// What the archivers asked for.
    final CountingObjectStore counted;

    final Map<PartitionId, Policy> policies = new HashMap<>();
    RestoreWindow window;

    /// Whether deletions wait for a tick, as they do in a broker.
    boolean restoresToTicks;

    SimulatedShard metadata;
    SimulatedShard data;
    private final ArchiveContext context;

    /// A partition at a tick.
    ///
    /// @param batches as they were written
    record Then(long logStart, long stableEnd, long endOffset, List<ByteBuffer> batches) {}

    record Taken(Moment.Exact place, long atMs, Map<PartitionId, Then> partitions) {}

    /// @param between what the archivers see of the bucket
    TickedCluster(
            Path temporary,
            ArchiveSettings settings,
            long windowMs,
            long seed,
            UnaryOperator<ObjectStore> between)
            throws ObjectStoreException {
        this.window = RestoreWindow.ofAll(windowMs);
        this.counted = new CountingObjectStore(between.apply(truth));
        this.context =
                new ArchiveContext(
                        counted,
                        CLUSTER,
                        "test",
                        temporary,
                        settings,
                        clock,
                        new SplittableRandom(seed));
        ClusterFiles.createIdentity(truth, new ClusterIdentity(1, CLUSTER, clock.millis()));
        ClusterFiles.claim(truth, new GenerationClaim(1, 0, "test", "founded", clock.millis()));
        found(1);
        this.metadata = shard(new RecordedHotTier(new ShardId(1, 0, 0), clock));
        this.data = shard(new RecordedHotTier(new ShardId(1, 1, 0), clock));
        metadata.tier.open(METADATA, "__cluster_metadata", "");
    }

    /// The defaults, with a grace of 20 minutes and undelete for an hour.
    static ArchiveSettings settings() {
        return ArchiveSettings.defaults()
                .withVerification(StoreVerification.BY_STORE)
                .withCleaning(
                        new ArchiveSettings.Cleaning(
                                5 * MINUTE_MS,
                                5 * MINUTE_MS,
                                10 * MINUTE_MS,
                                4 * HOUR_MS,
                                20 * MINUTE_MS,
                                HOUR_MS,
                                12 * HOUR_MS));
    }

    static Policy keeping(OptionalLong retentionMs, long segmentBytes, long segmentAgeMs) {
        return new Policy(
                retentionMs, OptionalLong.empty(), segmentBytes, segmentAgeMs, false, true);
    }

    private void found(int generation) throws ObjectStoreException {
        ClusterFiles.found(
                truth,
                generation,
                new BrokerAlive("1-test", 1, "PLAINTEXT://127.0.0.1:1", clock.millis()));
    }

    private SimulatedShard shard(RecordedHotTier tier) {
        return new SimulatedShard(
                tier,
                context,
                new ArchivePolicies() {
                    @Override
                    public Policy of(PartitionId id) {
                        return policies.getOrDefault(
                                id, keeping(OptionalLong.empty(), 1 << 20, HOUR_MS));
                    }

                    @Override
                    public RestoreWindow window() {
                        return window;
                    }

                    @Override
                    public boolean restoresToTicks() {
                        return restoresToTicks;
                    }
                });
    }

    PartitionId createTopic(String name, Policy policy) {
        PartitionId id = new PartitionId(RecordedHotTier.topicId(name), 0);
        policies.put(id, policy);
        metadata.tier.appendMetadata(
                METADATA, new TopicRecord().setName(name).setTopicId(id.topicId()));
        metadata.tier.appendMetadata(
                METADATA,
                new PartitionRecord()
                        .setTopicId(id.topicId())
                        .setPartitionId(0)
                        .setReplicas(List.of(1))
                        .setIsr(List.of(1))
                        .setLeader(1)
                        .setDirectories(List.of(ShardDirectories.of(1))));
        return data.tier.open(name, 0);
    }

    void deleteTopic(PartitionId id) {
        metadata.tier.appendMetadata(METADATA, new RemoveTopicRecord().setTopicId(id.topicId()));
        data.tier.close(id);
    }

    /// All jobs do what is due after this time.
    void pass(long ms) {
        clock.advanceMs(ms);
        data.settle();
        metadata.settle();
    }

    /// Time passes while a topic is written to, so that journals, checkpoints and ticks go on.
    void live(long ms, PartitionId busy) {
        for (long passed = 0; passed < ms; passed += 5 * MINUTE_MS) {
            data.tier.append(busy, 1, 10);
            recordTick();
            pass(5 * MINUTE_MS);
        }
    }

    /// Takes a tick and remembers nothing.
    Moment.Exact recordTick() {
        ShardId shard = data.tier.shard;
        SortedMap<ShardId, Long> ends = new TreeMap<>(Map.of(shard, ship(data)));
        ShardRow row =
                ShardRow.born(
                        1, shard.incarnation(), List.of(new ShardRow.Replica(1, Uuid.ONE_UUID)));
        metadata.tier.appendMetadata(METADATA, ShardTable.record(row).message());
        metadata.tier.appendMetadata(
                METADATA, new Tick(clock.millis(), 0, ends).record().message());
        Moment.Exact place = new Moment.Exact(shard.generation(), ship(metadata));
        data.jobs.open().cover().tickEndsAt(ends.get(shard));
        return place;
    }

    Taken tick() {
        Moment.Exact place = recordTick();
        Map<PartitionId, Then> partitions = new TreeMap<>();
        data.tier.ledgers.forEach((id, ledger) -> {
            TreeMap<Long, Stored> all = data.tier.batches.get(id);
            partitions.put(
                    id,
                    new Then(
                            ledger.logStart(),
                            ledger.lastStableOffset(),
                            ledger.highWatermark(),
                            all
                                    .tailMap(
                                            Objects.requireNonNullElse(
                                                    all.floorKey(ledger.logStart()), 0L))
                                    .values()
                                    .stream()
                                    .filter(batch -> batch.endOffset() > ledger.logStart())
                                    .map(Stored::bytes)
                                    .toList()));
        });
        return new Taken(place, clock.millis(), partitions);
    }

    /// Steps the journaler alone.
    ///
    /// @return where the journals end
    private static long ship(SimulatedShard shard) {
        Stepper journaler = shard.jobs.stepper("journaler");
        CompletableFuture<Flushed> flushed = null;
        for (int i = 0; i < 1_000 && (flushed == null || !flushed.isDone()); i++) {
            var _ = journaler.step();
            if (flushed == null && shard.jobs.open() != null) {
                flushed = shard.jobs.open().journaler().flush(shard.tier.endIndex());
            }
        }
        assertThat(flushed).isCompleted();
        return shard.jobs.open().shadow().position().endIndex();
    }

    /// The batches with records; a restore adds empty ones.
    List<ByteBuffer> content(PartitionPlan plan) throws ObjectStoreException {
        List<ByteBuffer> batches = new ArrayList<>();
        new PartitionContent(truth, plan)
                .read(
                        plan.logStart(),
                        batch -> batch.recordCount() == 0 || batches.add(batch.bytes()));
        return batches;
    }

    /// The bucket alone gives the tick, of all partitions.
    BucketSnapshot assertRestorable(Taken tick) throws Exception {
        BucketSnapshot snapshot = BucketSnapshot.at(truth, tick.place());
        assertThat(snapshot.findings()).as("findings at %s", tick.place()).isEmpty();
        List<PartitionPlan> plans =
                snapshot.topics().stream().flatMap(topic -> topic.partitions().stream()).toList();
        assertThat(plans)
                .extracting(PartitionPlan::id)
                .containsExactlyInAnyOrderElementsOf(tick.partitions().keySet());
        for (PartitionPlan plan : plans) {
            assertSame(plan, tick.partitions().get(plan.id()));
        }
        return snapshot;
    }

    void assertSame(PartitionPlan plan, Then then) throws ObjectStoreException {
        assertThat(List.of(plan.logStart(), plan.endOffset()))
                .as("ends of %s", plan.topicName())
                .containsExactly(then.logStart(), then.endOffset());
        assertThat(plan.archivedEnd())
                .as("segments of %s", plan.topicName())
                .isLessThanOrEqualTo(then.stableEnd());
        List<ByteBuffer> written =
                then.batches().stream()
                        .filter(batch -> BatchHeader.at(batch, batch.position()).recordCount() > 0)
                        .toList();
        if (policies.get(plan.id()).compaction() == null) {
            assertThat(content(plan)).as("batches of %s", plan.topicName()).isEqualTo(written);
        } else {
            assertThat(table(content(plan)))
                    .as("keys of %s", plan.topicName())
                    .isEqualTo(table(written));
        }
    }

    /// The offset of the newest record of each key.
    private static Map<ByteBuffer, Long> table(List<ByteBuffer> batches) {
        Map<ByteBuffer, Long> table = new HashMap<>();
        batches.forEach(batch ->
                MemoryRecords.readableRecords(batch.duplicate())
                        .records()
                        .forEach(record -> table.put(record.key(), record.offset())));
        return table;
    }

    RecoveryReport run(ObjectStore store, Taken tick, UnaryOperator<RecoveryOptions> options)
            throws ObjectStoreException, RecoveryException {
        return new RecoveryRun(
                        store,
                        options.apply(
                                RecoveryOptions.careful("test")
                                        .withForce()
                                        .withMoment(tick.place())),
                        clock,
                        _ -> {})
                .run();
    }

    /// The restored generation goes on, with nothing on its disks.
    ///
    /// @return its partitions before it began
    List<PartitionPlan> open(RecoveryReport report) throws Exception {
        RecoveryPlan restored = RecoveryPlanner.plan(truth);
        assertThat(restored.lost()).isEmpty();
        found(report.generation());
        for (Cut.ShardCut row :
                ClusterFiles.cut(truth, report.generation()).orElseThrow().shards()) {
            ShardCheckpoint first = CheckpointStore.read(truth, row.to(), 0);
            assertThat(keys(BucketKeys.SHARDS_PREFIX))
                    .containsAll(first.journals().stream().map(JournalRef::key).toList());
            RecordedHotTier tier = RecordedHotTier.restored(first, clock);
            for (PartitionId id : tier.ledgers.keySet()) {
                long bytes = 0;
                for (ByteBuffer batch : content(restored.partition(id).orElseThrow())) {
                    BatchHeader header = BatchHeader.at(batch, batch.position());
                    tier.batches
                            .get(id)
                            .put(
                                    header.baseOffset(),
                                    new Stored(batch, header.endOffset(), clock.millis(), bytes));
                    bytes += batch.remaining();
                }
            }
            if (row.to().isMetadata()) {
                metadata = shard(tier);
            } else {
                data = shard(tier);
            }
        }
        return restored.topics().stream().flatMap(topic -> topic.partitions().stream()).toList();
    }

    List<String> keys(String prefix) throws ObjectStoreException {
        return WholeObjects.list(truth, prefix).stream().map(ObjectInfo::key).toList();
    }

    long bytes(String prefix) throws ObjectStoreException {
        return WholeObjects.list(truth, prefix).stream().mapToLong(ObjectInfo::bytes).sum();
    }
}
