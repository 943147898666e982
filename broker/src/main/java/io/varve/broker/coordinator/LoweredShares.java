// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.coordinator;

import io.varve.manifest.PartitionId;
import io.varve.manifest.generation.Cut;
import io.varve.manifest.metadata.RebuiltPartition;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordHelpers;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordSerde;
import org.apache.kafka.coordinator.share.ShareGroupOffset;
import org.apache.kafka.coordinator.share.generated.ShareSnapshotKey;
import org.apache.kafka.coordinator.share.generated.ShareSnapshotValue;
import org.apache.kafka.coordinator.share.generated.ShareUpdateKey;
import org.apache.kafka.coordinator.share.generated.ShareUpdateValue;
import org.jspecify.annotations.Nullable;

/// Share groups that were beyond a restored partition's end: they would take new records for old
/// ones that they are done with. Before a partition of `__share_group_state` is loaded for the
/// first time in the restored generation, such a group gets a new state there: it begins at the
/// restored end, or where it was if that is earlier.
///
/// The same is done at each load for groups beyond the end at which a shard was rebuilt.
///
/// As with [LoweredOffsets], only what stands below the state partition's own restored end is
/// corrected, so that doing it again does nothing. Thread-safe; blocks, for the loader's virtual
/// threads.
final class LoweredShares implements CommittedLoader.Corrections<CoordinatorRecord> {
    private final CorrectionWriter writer;
    private final InstantSource clock;
    private final Predicate<PartitionId> isMounted;
    private final Supplier<List<RebuiltPartition>> rebuilt;
    private final Map<PartitionId, Long> ends = new HashMap<>();
    private final ShareCoordinatorRecordSerde serde = new ShareCoordinatorRecordSerde();

    /// @param cut of this generation; empty when it is no restored one
    LoweredShares(
            CoordinatorLog log,
            InstantSource clock,
            Optional<Cut> cut,
            Supplier<List<RebuiltPartition>> rebuilt,
            Predicate<PartitionId> isMounted) {
        this.isMounted = isMounted;
        this.rebuilt = rebuilt;
        this.clock = clock;
        writer =
                new CorrectionWriter(
                        log,
                        Topic.SHARE_GROUP_STATE_TOPIC_NAME,
                        cut,
                        "share groups beyond the restored end were taken back");
        cut.ifPresent(
                known -> known.partitions().forEach(each -> ends.put(each.id(), each.endOffset())));
    }

    private record Key(String group, PartitionId partition) {}

    /// What is known of a share partition.
    ///
    /// @param decidedAt offset of the newest record about it
    /// @param reach end (exclusive) of the records that were delivered
    /// @param leaderEpoch the newest of the partition with the records
    private record State(
            ShareSnapshotValue snapshot, long decidedAt, long start, long reach, int leaderEpoch) {}

    @Override
    public boolean correct(
            int partition,
            int leaderEpoch,
            CoordinatorLog.Ends logEnds,
            CommittedReplay<CoordinatorRecord> replay)
            throws InterruptedException {
        boolean restored = afterRestore(partition, leaderEpoch, logEnds, replay);
        boolean lost = afterRebuilds(partition, leaderEpoch, logEnds, replay);
        return restored || lost;
    }

    private boolean afterRebuilds(
            int partition,
            int leaderEpoch,
            CoordinatorLog.Ends logEnds,
            CommittedReplay<CoordinatorRecord> replay)
            throws InterruptedException {
        Map<PartitionId, RebuiltPartition> rows = new HashMap<>();
        rebuilt.get().forEach(row -> rows.put(row.id(), row));
        if (rows.isEmpty()) {
            return false;
        }
        Newest newest = new Newest();
        replay.play(logEnds.logStart(), logEnds.highWatermark(), newest);
        List<SimpleRecord> corrections = new ArrayList<>();
        newest.states.forEach((key, state) -> {
            RebuiltPartition row = rows.get(key.partition());
            if (row != null
                    && state.leaderEpoch() < row.baseEpoch()
                    && state.reach() > row.endOffset()) {
                corrections.add(correction(key, state, Math.min(state.start(), row.endOffset())));
            }
        });
        writer.append(partition, leaderEpoch, corrections);
        return !corrections.isEmpty();
    }

    private boolean afterRestore(
            int partition,
            int leaderEpoch,
            CoordinatorLog.Ends logEnds,
            CommittedReplay<CoordinatorRecord> replay)
            throws InterruptedException {
        return writer.correct(
                partition,
                leaderEpoch,
                restoredEnd -> {
                    Newest newest = new Newest();
                    replay.play(logEnds.logStart(), logEnds.highWatermark(), newest);
                    return corrections(newest.states, restoredEnd);
                });
    }

    private List<SimpleRecord> corrections(Map<Key, State> states, long restoredEnd) {
        List<SimpleRecord> corrections = new ArrayList<>();
        states.forEach((key, state) -> {
            Long end = ends.get(key.partition());
            if (end != null
                    && !isMounted.test(key.partition())
                    && state.decidedAt() < restoredEnd
                    && state.reach() > end) {
                corrections.add(correction(key, state, Math.min(state.start(), end)));
            }
        });
        return corrections;
    }

    private SimpleRecord correction(Key key, State state, long start) {
        ShareSnapshotValue before = state.snapshot();
        CoordinatorRecord record =
                ShareCoordinatorRecordHelpers.newShareSnapshotRecord(
                        key.group(),
                        key.partition().topicId(),
                        key.partition().partition(),
                        new ShareGroupOffset.Builder()
                                .setSnapshotEpoch(before.snapshotEpoch() + 1)
                                .setStateEpoch(before.stateEpoch())
                                .setLeaderEpoch(before.leaderEpoch())
                                .setStartOffset(start)
                                .setDeliveryCompleteCount(0)
                                .setStateBatches(List.of())
                                .setCreateTimestamp(clock.millis())
                                .setWriteTimestamp(clock.millis())
                                .build());
        return new SimpleRecord(
                clock.millis(), serde.serializeKey(record), serde.serializeValue(record));
    }

    /// The newest state of each share partition in a replay.
    private static final class Newest implements CoordinatorPlayback<CoordinatorRecord> {
        private final Map<Key, State> states = new HashMap<>();

        @Override
        public void replay(
                long offset, long producerId, short producerEpoch, CoordinatorRecord record) {
            switch (record.key()) {
                case ShareSnapshotKey key ->
                        snapshot(
                                new Key(
                                        key.groupId(),
                                        new PartitionId(key.topicId(), key.partition())),
                                record.value() == null
                                        ? null
                                        : (ShareSnapshotValue) record.value().message(),
                                offset);
                case ShareUpdateKey key when record.value() != null ->
                        update(
                                new Key(
                                        key.groupId(),
                                        new PartitionId(key.topicId(), key.partition())),
                                (ShareUpdateValue) record.value().message(),
                                offset);
                default -> {}
            }
        }

        private void snapshot(Key key, @Nullable ShareSnapshotValue value, long offset) {
            if (value == null) {
                states.remove(key);
                return;
            }
            long reach =
                    value.stateBatches().stream()
                            .mapToLong(batch -> batch.lastOffset() + 1)
                            .max()
                            .orElse(0);
            states.put(
                    key,
                    new State(
                            value,
                            offset,
                            value.startOffset(),
                            Math.max(reach, value.startOffset()),
                            value.leaderEpoch()));
        }

        private void update(Key key, ShareUpdateValue value, long offset) {
            State before = states.get(key);
            if (before == null) {
                return;
            }
            long start = value.startOffset() < 0 ? before.start() : value.startOffset();
            long reach =
                    value.stateBatches().stream()
                            .mapToLong(batch -> batch.lastOffset() + 1)
                            .max()
                            .orElse(0);
            states.put(
                    key,
                    new State(
                            before.snapshot(),
                            offset,
                            start,
                            Math.max(Math.max(reach, start), before.reach()),
                            Math.max(before.leaderEpoch(), value.leaderEpoch())));
        }

        @Override
        public void replayEndTransactionMarker(
                long producerId, short producerEpoch, TransactionResult result) {}

        @Override
        public void updateLastWrittenOffset(long offset) {}

        @Override
        public void updateLastCommittedOffset(long offset) {}
    }
}
