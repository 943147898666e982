// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.status;

import io.varve.archiver.Flushed;
import io.varve.archiver.JobStatus;
import io.varve.archiver.ShardArchiver;
import io.varve.archiver.ShardArchiver.PartitionArchive;
import io.varve.broker.cluster.AppliedWait;
import io.varve.broker.cluster.BrokerDrains;
import io.varve.broker.cluster.ClusterStates;
import io.varve.broker.cluster.LeaderDuties;
import io.varve.broker.cluster.ShardArchiving.Running;
import io.varve.broker.cluster.ShardRuntime;
import io.varve.broker.cluster.Ticks;
import io.varve.broker.cold.ForeignPartition;
import io.varve.broker.http.AdminView;
import io.varve.broker.http.AdminView.ArchiveStatus;
import io.varve.broker.http.AdminView.CarriedShards;
import io.varve.broker.http.AdminView.ClusterInfo;
import io.varve.broker.http.AdminView.ClusterState;
import io.varve.broker.http.AdminView.FailingJob;
import io.varve.broker.http.AdminView.FlushedPartition;
import io.varve.broker.http.AdminView.Job;
import io.varve.broker.http.AdminView.PartitionStorage;
import io.varve.broker.http.AdminView.RestoreRefusedException;
import io.varve.broker.http.AdminView.ShardStatus;
import io.varve.broker.http.AdminView.TopicStorage;
import io.varve.broker.http.AdminView.UnavailableException;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.metadata.TopicResult;
import io.varve.broker.metadata.TopicToRestore;
import io.varve.broker.peers.ControllerLink;
import io.varve.broker.service.BrokerContext;
import io.varve.broker.service.Jobs;
import io.varve.broker.state.Leadership;
import io.varve.broker.state.PartitionView;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.metadata.RestoredRow;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.governed.Priority;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;

/// What the admin API shows of this broker. Thread-safe; [#flush] and [#storage] block on the
/// bucket.
final class BrokerAdmin implements AdminView {
    private static final Duration MOVE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration TICK_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RESTORE_TIMEOUT = Duration.ofSeconds(60);

    private final Supplier<ClusterInfo> cluster;
    private final ClusterStates states;
    private final LeaderDuties duties;
    private final ClusterMetadata metadata;
    private final List<ShardRuntime> shards;
    private final ObjectStore store;
    private final ControllerLink controller;
    private final BrokerDrains drains;
    private final Supplier<List<FailingJob>> failing;
    private final Ticks ticks;

    BrokerAdmin(BrokerContext broker, StatusService.Core core) {
        cluster = broker::info;
        states = core.states();
        duties = core.duties();
        metadata = broker.metadata();
        shards = broker.shards().all();
        store = broker.bucket(Priority.READ);
        controller = broker.controllerLink();
        drains =
                new BrokerDrains(
                        controller, broker.peers().view(), broker.peers().client(), states);
        failing = () -> FailingJobs.of(broker.identity().nodeId(), shards, broker.jobs());
        ticks = broker.ticks();
    }

    @Override
    public void restore(String topic, byte[] json, boolean checkOnly)
            throws RestoreRefusedException, InterruptedException {
        TopicToRestore wanted = TopicToRestore.fromJson(json);
        if (!wanted.name().equals(topic)) {
            throw new IllegalArgumentException(
                    "topic is another one than the path says: topic=" + wanted.name());
        }
        if (!checkOnly) {
            checkManifests(wanted);
        }
        TopicResult result;
        try {
            result =
                    controller
                            .restoreTopic(wanted, checkOnly)
                            .get(RESTORE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new RestoreRefusedException(
                    "the controller did not answer, ask again: topic=" + topic + ", error=" + e);
        }
        if (result.error().isFailure()) {
            throw new RestoreRefusedException(
                    result.error().messageWithFallback()
                            + ": topic="
                            + topic
                            + ", error="
                            + result.error().error());
        }
    }

    /// What is opened must be there: once it is open nothing asks again.
    private void checkManifests(TopicToRestore topic) throws RestoreRefusedException {
        for (int number = 0; number < topic.partitions().size(); number++) {
            RestoredRow row = topic.partitions().get(number);
            if (!row.manifest().exists()) {
                continue;
            }
            PartitionId id = new PartitionId(topic.id(), number);
            try {
                PartitionManifest manifest =
                        ManifestStore.read(store, topic.name(), id, row.manifest());
                if (manifest.logStart() != row.logStart()
                        || manifest.archivedEnd() != row.endOffset()) {
                    throw new RestoreRefusedException(
                            "manifest says something else: partition="
                                    + id
                                    + ", logStart="
                                    + manifest.logStart()
                                    + ", archivedEnd="
                                    + manifest.archivedEnd());
                }
            } catch (ObjectStoreException | CorruptObjectException e) {
                throw new RestoreRefusedException(
                        "manifest cannot be read in this cluster's bucket: partition="
                                + id
                                + ", "
                                + e.getMessage());
            }
        }
    }

    @Override
    public ClusterState state() {
        return states.now();
    }

    @Override
    public void moveLeader(int shard, int toNode)
            throws UnavailableException, InterruptedException {
        try {
            duties.move(shard, toNode).get(MOVE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IllegalArgumentException refused) {
                throw refused;
            }
            throw new UnavailableException(
                    "leadership was not handed over: shard=" + shard + ", why=" + e.getCause());
        } catch (TimeoutException e) {
            throw new UnavailableException(
                    "leadership was not handed over in time: shard=" + shard);
        }
    }

    @Override
    public void drain(int broker, boolean drained)
            throws UnavailableException, InterruptedException {
        drains.drain(broker, drained);
    }

    @Override
    public CarriedShards carried(int broker) {
        return drains.carried(broker);
    }

    /// Each broker speaks for the shards that it leads; a command asks all brokers.
    private List<ShardRuntime> led() {
        return shards.stream()
                .filter(runtime -> runtime.shard().leadership() instanceof Leadership.Ready)
                .toList();
    }

    @Override
    public ClusterInfo cluster() {
        return cluster.get();
    }

    @Override
    public Optional<TopicStorage> storage(String topic) {
        Optional<TopicImage> image = metadata.topic(topic);
        if (image.isEmpty()) {
            return Optional.empty();
        }
        List<PartitionStorage> partitions = new ArrayList<>();
        for (ShardRuntime shard : led()) {
            Optional<ShardArchiver.ArchiveStatus> status =
                    shard.archiving().running().map(running -> running.archiver().status());
            Map<PartitionId, PartitionArchive> archives =
                    status.map(ShardArchiver.ArchiveStatus::partitions).orElse(List.of()).stream()
                            .collect(Collectors.toMap(PartitionArchive::id, archive -> archive));
            for (PartitionView local : shard.shard().partitions()) {
                PartitionView view = metadata.mounted().served(local).orElse(null);
                if (view != null && view.id().topicId().equals(image.get().id())) {
                    partitions.add(
                            storage(
                                    view,
                                    Optional.ofNullable(archives.get(view.id())),
                                    status.map(ShardArchiver.ArchiveStatus::lagMs).orElse(0L)));
                }
            }
        }
        partitions.sort(Comparator.comparingInt(PartitionStorage::partition));
        return Optional.of(new TopicStorage(topic, partitions));
    }

    private PartitionStorage storage(
            PartitionView view, Optional<PartitionArchive> archive, long shardLagMs) {
        long highWatermark = view.highWatermark();
        long journaledEnd =
                view instanceof ForeignPartition
                        ? highWatermark
                        : archive.map(PartitionArchive::journaledEnd).orElse(view.archivedEnd());
        long lagRecords = Math.max(0, highWatermark - journaledEnd);
        return new PartitionStorage(
                view.id().partition(),
                view.shard().shard(),
                view.logStart(),
                view.localStart(),
                view.archivedEnd(),
                journaledEnd,
                highWatermark,
                view.localBytes(),
                coldBytes(view),
                lagRecords == 0 ? 0 : shardLagMs,
                lagRecords);
    }

    private long coldBytes(PartitionView view) {
        if (!view.manifest().exists() || view instanceof ForeignPartition) {
            return 0;
        }
        try {
            PartitionManifest manifest =
                    ManifestStore.read(store, view.topicName(), view.id(), view.manifest());
            return manifest.bytes();
        } catch (ObjectStoreException | CorruptObjectException e) {
            throw new IllegalStateException(
                    "manifest cannot be read: partition=" + view.id() + ", " + e.getMessage(), e);
        }
    }

    @Override
    public ArchiveStatus archive() {
        return new ArchiveStatus(shards.stream().map(BrokerAdmin::status).toList());
    }

    @Override
    public Jobs jobs() {
        return new Jobs(failing.get());
    }

    static ShardStatus status(ShardRuntime shard) {
        Optional<ShardArchiver.ArchiveStatus> status =
                shard.archiving().running().map(running -> running.archiver().status());
        return new ShardStatus(
                shard.shard().id().shard(),
                status.isPresent(),
                status.map(ShardArchiver.ArchiveStatus::journaledEndIndex).orElse(0L),
                shard.shard().appliedEndIndex(),
                shard.shard().floorEnd(),
                status.map(ShardArchiver.ArchiveStatus::lagMs).orElse(0L),
                status.map(ShardArchiver.ArchiveStatus::lagBytes).orElse(0L),
                shard.archiving()
                        .running()
                        .map(running -> running.archiver().damagedSegments())
                        .orElse(List.of()),
                status.map(ShardArchiver.ArchiveStatus::jobs).orElse(List.of()).stream()
                        .map(BrokerAdmin::job)
                        .toList());
    }

    private static Job job(JobStatus job) {
        String success =
                job.lastSuccessMs() == 0
                        ? null
                        : Instant.ofEpochMilli(job.lastSuccessMs()).toString();
        return new Job(
                job.name(), success, job.stopped() == null ? job.lastError() : job.stopped());
    }

    @Override
    public Flushed flush(@Nullable String topic, boolean segments)
            throws UnavailableException, InterruptedException {
        if (topic != null && metadata.topic(topic).isEmpty()) {
            throw new IllegalArgumentException("no such topic: topic=" + topic);
        }
        long deadlineNs = System.nanoTime() + FLUSH_TIMEOUT.toNanos();
        List<ShardRuntime> led = led();
        Map<PartitionId, Long> ends = new HashMap<>();
        for (ShardRuntime shard : led) {
            ends.putAll(journaledEnds(shard, deadlineNs));
        }
        String noTick = led.isEmpty() ? null : ticks.takeNow(TICK_TIMEOUT).orElse(null);
        List<FlushedPartition> flushed = new ArrayList<>();
        for (ShardRuntime shard : led) {
            List<PartitionView> wanted = wanted(shard, topic);
            if (segments) {
                archive(shard, wanted, ends);
            }
            for (PartitionView view : wanted) {
                long end = ends.getOrDefault(view.id(), view.archivedEnd());
                flushed.add(new FlushedPartition(view.topicName(), view.id().partition(), end));
            }
        }
        flushed.sort(
                Comparator.comparing(FlushedPartition::topic)
                        .thenComparingInt(FlushedPartition::partition));
        return new Flushed(flushed, noTick);
    }

    private List<PartitionView> wanted(ShardRuntime shard, @Nullable String topic) {
        return shard.shard().partitions().stream()
                .filter(view ->
                        !view.shard().isMetadata()
                                && (topic == null || view.topicName().equals(topic)))
                .toList();
    }

    private static Map<PartitionId, Long> journaledEnds(ShardRuntime shard, long deadlineNs)
            throws UnavailableException, InterruptedException {
        Running running = running(shard);
        CompletableFuture<io.varve.archiver.Flushed> flushed =
                running.archiver().flush(running.source().appliedEndIndex());
        try {
            return flushed.get(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS)
                    .journaledEnds();
        } catch (ExecutionException e) {
            throw new UnavailableException(
                    "flush was broken off: shard="
                            + shard.shard().id()
                            + ", error="
                            + e.getCause());
        } catch (TimeoutException e) {
            throw new UnavailableException(
                    "bucket did not take everything in "
                            + FLUSH_TIMEOUT.toSeconds()
                            + " s: shard="
                            + shard.shard().id());
        }
    }

    private static Running running(ShardRuntime shard) throws UnavailableException {
        return shard.archiving()
                .running()
                .orElseThrow(() ->
                        new UnavailableException(
                                "this broker does not lead the shard now: shard="
                                        + shard.shard().id()));
    }

    /// Waits as long as segments keep coming: a thousand of them take minutes in a far bucket.
    ///
    /// @param journaledEnds later records wait for their own journal, and so get no segment now
    private static void archive(
            ShardRuntime shard, List<PartitionView> views, Map<PartitionId, Long> journaledEnds)
            throws UnavailableException, InterruptedException {
        Map<PartitionView, Long> targets = new HashMap<>();
        views.forEach(view ->
                targets.put(
                        view,
                        Math.min(
                                view.lastStableOffset(),
                                journaledEnds.getOrDefault(view.id(), 0L))));
        Running running = running(shard);
        running.archiver().archiveNow(views.stream().map(PartitionView::id).toList());
        long left = offsetsLeft(targets);
        while (left > 0) {
            long before = left;
            // Another leader was not asked, and takes its time.
            boolean inTime =
                    AppliedWait.until(
                            shard.shard(),
                            () -> offsetsLeft(targets) < before || !running.source().isLeader(),
                            FLUSH_TIMEOUT);
            left = offsetsLeft(targets);
            if (left >= before) {
                throw new UnavailableException(
                        (inTime
                                        ? "leadership moved while segments were written: shard="
                                        : "segments were not written in time: shard=")
                                + shard.shard().id());
            }
        }
    }

    private static long offsetsLeft(Map<PartitionView, Long> archivedEnds) {
        return archivedEnds.entrySet().stream()
                .filter(target -> !target.getKey().closed())
                .mapToLong(target -> Math.max(0, target.getValue() - target.getKey().archivedEnd()))
                .sum();
    }
}
