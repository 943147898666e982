// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.mount;

import io.varve.archiver.StepResult;
import io.varve.broker.metadata.MountChanges.Mount;
import io.varve.broker.service.KeyedJobs;
import io.varve.broker.state.PartitionView;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.WrongIdentityException;
import io.varve.manifest.metadata.MountPlace;
import io.varve.manifest.metadata.MountRow;
import io.varve.manifest.metadata.RetentionLimits;
import io.varve.manifest.state.PartitionLedger;
import io.varve.manifest.state.PartitionState;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.recovery.RecoveryException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps this broker's part of the mounts of one bucket up to date: the partitions that it leads,
/// and on the controller their rows. Each shard of the writer is polled once, however many topics
/// are mounted. Owner: one thread at a time; [#report] is thread-safe.
final class BucketFollower implements KeyedJobs.Job {
    private static final long POLL_MS = 1_000;
    private static final Logger LOG = LoggerFactory.getLogger(BucketFollower.class);

    /// Between checks that the bucket is still there and still the writer's: without them, it would
    /// only seem to have no news.
    private static final Duration IDENTITY = Duration.ofSeconds(5);

    /// Stands in for the shard of a partition that the writer does not have.
    private static final ShardId NO_SHARD = new ShardId(1, Integer.MAX_VALUE, 0);

    /// A broker gives a sign of life at least every 45 seconds.
    private static final Duration SILENT = Duration.ofMinutes(2);

    private static final int PROBLEMS_MAX = 5;

    private final MountParts parts;
    private final MountRow.Bucket bucket;
    private final Map<PartitionId, LedPartition> led = new ConcurrentHashMap<>();
    private final Map<Uuid, ReadIncidents> incidents = new ConcurrentHashMap<>();
    private final Map<ShardId, WriterShard> shards = new ConcurrentHashMap<>();

    /// Of each mount's rows; empty unless this broker is the controller.
    private final Map<Uuid, Freshness> rows = new ConcurrentHashMap<>();

    private final Set<Uuid> changing = ConcurrentHashMap.newKeySet();
    private @Nullable ObjectStore store;
    private @Nullable WriterMetadata writer;
    private long identifiedNs;
    private volatile Optional<Instant> writerSeenAt = Optional.empty();

    BucketFollower(MountParts parts, MountRow.Bucket bucket) {
        this.parts = parts;
        this.bucket = bucket;
    }

    /// Reads what is new in the bucket. Blocks.
    void poll() {
        MetadataImage image = parts.metadata().image();
        Map<Uuid, Mount> mounts = new HashMap<>();
        MountRow.all(image.configs())
                .forEach((id, row) -> {
                    if (row.bucket().equals(bucket)) {
                        mounts.put(id, Mount.of(image, id).orElseThrow());
                    }
                });
        long nowNs = parts.nanos().getAsLong();
        findDuties(mounts, nowNs);
        if (led.isEmpty() && rows.isEmpty()) {
            close();
            return;
        }
        try {
            ObjectStore open = open(nowNs);
            followRecords(open, mounts, nowNs);
            if (!rows.isEmpty()) {
                followRows(open, image, mounts, nowNs);
            }
        } catch (ObjectStoreException | RuntimeException e) {
            LOG.debug("mounted bucket cannot be read: bucket={}", bucket.url(), e);
            led.values().forEach(partition -> partition.freshness.failed(Freshness.unreadable(e)));
            rows.values().forEach(row -> row.failed(Freshness.unreadable(e)));
            if (!(e instanceof ObjectStoreException.Transient)) {
                close(); // the next attempt reads the credentials and the key again
            }
        }
    }

    private void findDuties(Map<Uuid, Mount> mounts, long nowNs) {
        Map<PartitionId, LedPartition> over = new HashMap<>(led);
        mounts.forEach((topicId, mount) -> {
            for (int number = 0; number < mount.places().size(); number++) {
                PartitionId id = new PartitionId(topicId, number);
                MountPlace place = mount.places().get(number);
                parts.led(id)
                        .filter(_ -> !place.stopped())
                        .ifPresent(local -> {
                            LedPartition before = over.get(id);
                            if (before != null && before.isCurrent(local, place)) {
                                over.remove(id);
                            } else {
                                led.put(
                                        id,
                                        new LedPartition(
                                                parts,
                                                local,
                                                mount.row(),
                                                place,
                                                incidentsOf(local)));
                            }
                        });
            }
        });
        over.forEach(led::remove);
        over.values().forEach(LedPartition::withdraw);
        parts.advanced().accept(over.keySet());
        incidents.keySet().retainAll(mounts.keySet());

        Set<Uuid> controlled = parts.controller().active() ? mounts.keySet() : Set.of();
        rows.keySet().retainAll(controlled);
        for (Uuid id : controlled) {
            if (rows.putIfAbsent(id, new Freshness(nowNs)) == null) {
                writer = null; // the new rows may be of a later generation than it knows
            }
        }
    }

    private ReadIncidents incidentsOf(PartitionView local) {
        return incidents.computeIfAbsent(
                local.id().topicId(), _ -> new ReadIncidents(local.topicName(), parts.nanos()));
    }

    private ObjectStore open(long nowNs) throws ObjectStoreException {
        if (store == null) {
            store = parts.buckets().open(bucket);
            identifiedNs = nowNs - IDENTITY.toNanos();
        }
        if (nowNs - identifiedNs >= IDENTITY.toNanos()) {
            String found = WriterBuckets.clusterOf(store);
            if (!found.equals(bucket.clusterId())) {
                throw new WrongIdentityException(
                        "it holds another cluster now: clusterId="
                                + found
                                + ", mounted="
                                + bucket.clusterId()
                                + "; unmount its topics");
            }
            identifiedNs = nowNs;
        }
        return store;
    }

    private void followRecords(ObjectStore open, Map<Uuid, Mount> mounts, long nowNs)
            throws ObjectStoreException {
        Set<Uuid> compacted =
                mounts.entrySet().stream()
                        .filter(mount -> RetentionLimits.of(mount.getValue().configs()).compacts())
                        .map(Map.Entry::getKey)
                        .collect(Collectors.toSet());
        Map<ShardId, List<LedPartition>> byShard =
                led.values().stream()
                        .collect(
                                Collectors.groupingBy(partition ->
                                        Objects.requireNonNullElse(
                                                partition.place.shard(), NO_SHARD)));
        shards.keySet().retainAll(byShard.keySet());
        ParallelReads.map(
                byShard.entrySet(),
                each -> {
                    try {
                        followShard(open, each.getKey(), each.getValue(), compacted, nowNs);
                    } catch (ObjectStoreException | RuntimeException e) {
                        each.getValue()
                                .forEach(partition ->
                                        partition.freshness.failed(Freshness.unreadable(e)));
                    }
                    return each;
                });
    }

    private void followShard(
            ObjectStore open,
            ShardId id,
            List<LedPartition> partitions,
            Set<Uuid> compacted,
            long nowNs)
            throws ObjectStoreException {
        WriterShard shard =
                shards.computeIfAbsent(
                        id, _ -> new WriterShard(open, bucket.clusterId(), id, parts.cold()));
        if (!id.equals(NO_SHARD)) {
            shard.poll(
                    nowNs,
                    partitions.stream()
                            .filter(partition -> compacted.contains(partition.id().topicId()))
                            .map(partition -> partition.stored)
                            .collect(Collectors.toSet()));
        }
        Set<PartitionId> advanced = new HashSet<>();
        for (LedPartition partition : partitions) {
            Optional<PartitionState> state =
                    id.equals(NO_SHARD)
                            ? Optional.of(
                                    PartitionLedger.open(
                                                    partition.stored,
                                                    partition.topicName(),
                                                    "",
                                                    0,
                                                    0)
                                            .snapshot())
                            : shard.state(partition.stored);
            if (state.isEmpty()) {
                partition.freshness.failed(
                        "the writer's shard has not archived a partition: shard="
                                + id
                                + "; see `varve archive status` at the writer");
            } else if (partition.serve(state.get(), id, shard.objects(), nowNs)) {
                advanced.add(partition.id());
            }
        }
        parts.advanced().accept(advanced);
    }

    /// The rows were read before the bucket, and change only if they are still the same. So they
    /// never go back to an older state of the writer.
    private void followRows(
            ObjectStore open, MetadataImage image, Map<Uuid, Mount> mounts, long nowNs) {
        if (writer == null) {
            writer = new WriterMetadata(open, bucket.clusterId());
        }
        try {
            WriterState state = writer.poll(nowNs);
            writerSeenAt = writer.seenAt();
            rows.forEach((id, freshness) -> {
                Mount before = Objects.requireNonNull(mounts.get(id));
                Mount after = state.follow(before, bucket);
                if (after.equals(before)) {
                    freshness.read(nowNs);
                } else if (changing.add(id)) {
                    change(image.topics().getTopic(id), before, after, state, freshness);
                }
            });
        } catch (ObjectStoreException | RecoveryException | RuntimeException e) {
            rows.values().forEach(row -> row.failed(Freshness.unreadable(e)));
        }
    }

    private void change(
            TopicImage topic, Mount before, Mount after, WriterState state, Freshness freshness) {
        LOG.info(
                "mounted topic has changed at its writer: topic={}, writerTopicId={}, partitions={}, stopped={}",
                topic.name(),
                after.row().topicId(),
                after.places().size(),
                after.row().stopped());
        freshness.failed(
                "a change at the writer is not in the metadata yet; see `varve cluster health`");
        var _ =
                parts.controller()
                        .mounts()
                        .replace(topic, before, after, state.wentBack(before, after))
                        .whenComplete((_, _) -> changing.remove(topic.id()));
    }

    /// Empty when this broker has no part in the mount.
    Optional<MountReport> report(TopicImage topic, MountRow row) {
        long nowNs = parts.nanos().getAsLong();
        List<LedPartition> partitions =
                topic.partitions().keySet().stream()
                        .flatMap(number ->
                                Stream.ofNullable(led.get(new PartitionId(topic.id(), number))))
                        .toList();
        List<Freshness> all =
                Stream.concat(
                                Stream.ofNullable(rows.get(topic.id())),
                                partitions.stream().map(partition -> partition.freshness))
                        .toList();
        if (all.isEmpty()) {
            return Optional.empty();
        }
        Optional<Instant> seenAt = rows.isEmpty() ? Optional.empty() : writerSeenAt;
        Optional<ReadIncidents> met = Optional.ofNullable(incidents.get(topic.id()));
        List<String> problems =
                !row.stopped().isEmpty()
                        ? List.of(row.stopped())
                        : Stream.concat(
                                        all.stream().flatMap(each -> each.problem(nowNs).stream()),
                                        met.flatMap(ReadIncidents::problem).stream())
                                .distinct()
                                .limit(PROBLEMS_MAX)
                                .toList();
        return Optional.of(
                new MountReport(
                        topic.name(),
                        all.stream().mapToLong(each -> each.staleMs(nowNs)).max().orElseThrow(),
                        seenAt.map(Instant::toString).orElse(null),
                        partitions.stream()
                                .flatMap(partition -> partition.readable().stream())
                                .toList(),
                        problems,
                        Stream.of(met.flatMap(ReadIncidents::note), seenAt.flatMap(this::silence))
                                .flatMap(Optional::stream)
                                .toList()));
    }

    private Optional<String> silence(Instant seenAt) {
        return seenAt.plus(SILENT).isBefore(parts.buckets().clock().instant())
                ? Optional.of(
                        "the writer is down, or does not write to this bucket: lastSignOfLife="
                                + seenAt)
                : Optional.empty();
    }

    /// Serves nothing until the next poll.
    @Override
    public StepResult step() {
        poll();
        return new StepResult.Idle(POLL_MS);
    }

    @Override
    public void close() {
        led.values().forEach(LedPartition::withdraw);
        shards.clear();
        writer = null;
        if (store != null) {
            store.close();
            store = null;
        }
    }
}
