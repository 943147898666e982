// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.coordinator;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.varve.manifest.metadata.MountRewind;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordHelpers;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.OffsetAndMetadata;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;

/// Takes groups back while their partition of `__consumer_offsets` loads: after a restore of the
/// cluster, after a rebuild of a shard, and for a reset. Their members are removed, so that they
/// join again and read the stored offsets (decision 0078).
///
/// Thread-safe; [#correct] blocks, for the loader's virtual threads.
final class GroupCorrections implements CommittedLoader.Corrections<CoordinatorRecord> {
    /// A client that was away for longer has given up its partitions by itself.
    private static final Duration RECENT = Duration.ofHours(1);

    /// Below the 30 s after which clients send a request again.
    private static final Duration RESET_TIMEOUT = Duration.ofSeconds(25);

    static final int RESETS_MAX = 10_000;

    private final LoweredOffsets lowered;
    private final CorrectionWriter writer;
    private final InstantSource clock;
    private final boolean restored;
    private final long startNs = System.nanoTime();
    private final GroupCoordinatorRecordSerde serde = new GroupCoordinatorRecordSerde();
    private final BlockingQueue<Reset> waiting = new LinkedBlockingQueue<>(RESETS_MAX);
    private final Cache<String, Boolean> recent =
            Caffeine.newBuilder().maximumSize(RESETS_MAX).expireAfterWrite(RECENT).build();

    private record Reset(
            int partition, OffsetCommitRequestData commit, CompletableFuture<Void> done) {}

    GroupCorrections(CoordinatorLog log, HostPorts ports) {
        clock = ports.clock();
        restored = ports.cut().isPresent();
        lowered =
                new LoweredOffsets(
                        log, clock, ports.cut(), () -> ports.rebuilt(MountRewind::writerEpoch));
        writer =
                new CorrectionWriter(
                        log,
                        Topic.GROUP_METADATA_TOPIC_NAME,
                        ports.cut(),
                        "members of the lost cluster were removed from their groups");
    }

    /// The next load of the partition carries it out.
    CompletableFuture<Void> add(int partition, OffsetCommitRequestData commit) {
        Reset reset = new Reset(partition, commit, new CompletableFuture<>());
        if (!waiting.offer(reset)) {
            return CompletableFuture.failedFuture(Errors.COORDINATOR_LOAD_IN_PROGRESS.exception());
        }
        return reset.done()
                .orTimeout(RESET_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(_ -> {
                    waiting.remove(reset);
                    throw Errors.NOT_COORDINATOR.exception();
                });
    }

    boolean isRecent(String group) {
        return (restored && System.nanoTime() - startNs < RECENT.toNanos())
                || recent.getIfPresent(group) != null;
    }

    @Override
    public boolean correct(
            int partition,
            int leaderEpoch,
            CoordinatorLog.Ends ends,
            CommittedReplay<CoordinatorRecord> replay)
            throws InterruptedException {
        boolean afterRestore = lowered.afterRestore(partition, leaderEpoch, ends, replay);
        // A member that has joined since the restore has a record above the restored end.
        afterRestore |=
                writer.correct(
                        partition,
                        leaderEpoch,
                        restoredEnd ->
                                serialized(
                                        removals(
                                                ends,
                                                replay,
                                                (_, storedAt) -> storedAt < restoredEnd)));

        List<CoordinatorRecord> offsets = new ArrayList<>(lowered.afterRebuilds(ends, replay));
        Set<String> groups = new HashSet<>();
        offsets.forEach(record -> groups.add(((OffsetCommitKey) record.key()).group()));
        List<Reset> resets =
                waiting.stream().filter(reset -> reset.partition() == partition).toList();
        waiting.removeIf(resets::contains);
        for (Reset reset : resets) {
            groups.add(reset.commit().groupId());
            offsets.addAll(records(reset.commit()));
        }
        if (groups.isEmpty()) {
            return afterRestore;
        }
        try {
            // Members go first: if the rest fails, it is found or asked for again.
            List<CoordinatorRecord> records =
                    new ArrayList<>(removals(ends, replay, (group, _) -> groups.contains(group)));
            records.addAll(offsets);
            groups.forEach(group -> recent.put(group, true));
            writer.append(partition, leaderEpoch, serialized(records));
        } catch (RuntimeException e) {
            resets.forEach(reset -> reset.done().completeExceptionally(e));
            throw e;
        }
        resets.forEach(reset -> reset.done().complete(null));
        return true;
    }

    private List<CoordinatorRecord> removals(
            CoordinatorLog.Ends ends,
            CommittedReplay<CoordinatorRecord> replay,
            StoredMembers.Choice choice)
            throws InterruptedException {
        StoredMembers members = new StoredMembers();
        replay.play(ends.logStart(), ends.highWatermark(), members);
        return members.removals(choice, clock.millis());
    }

    private List<CoordinatorRecord> records(OffsetCommitRequestData commit) {
        List<CoordinatorRecord> records = new ArrayList<>();
        for (var topic : commit.topics()) {
            for (var partition : topic.partitions()) {
                records.add(
                        GroupResets.DELETE.equals(partition.committedMetadata())
                                ? GroupCoordinatorRecordHelpers.newOffsetCommitTombstoneRecord(
                                        commit.groupId(), topic.name(), partition.partitionIndex())
                                : GroupCoordinatorRecordHelpers.newOffsetCommitRecord(
                                        commit.groupId(),
                                        topic.name(),
                                        partition.partitionIndex(),
                                        new OffsetAndMetadata(
                                                partition.committedOffset(),
                                                OptionalInt.empty(),
                                                "",
                                                clock.millis(),
                                                OptionalLong.empty(),
                                                topic.topicId())));
            }
        }
        return records;
    }

    private List<SimpleRecord> serialized(List<CoordinatorRecord> records) {
        return records.stream()
                .map(record ->
                        new SimpleRecord(
                                clock.millis(),
                                serde.serializeKey(record),
                                serde.serializeValue(record)))
                .toList();
    }
}
