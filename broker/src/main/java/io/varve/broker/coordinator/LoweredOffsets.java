// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.coordinator;

import io.varve.manifest.generation.Cut;
import io.varve.manifest.metadata.RebuiltPartition;
import io.varve.manifest.state.SourceEpochs;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// Group offsets that lay behind a restored partition's end: before a partition of
/// `__consumer_offsets` is loaded for the first time in the restored generation, a corrective
/// commit is appended for each.
///
/// The same is done at each load for offsets beyond the end at which a shard was rebuilt.
///
/// Doing it again does nothing: only where the newest commit for a key stands below the offsets
/// partition's own restored end is it corrected, and the correction stands above. A commit that a
/// client made since then is left alone for the same reason. Thread-safe; blocks, for the loader's
/// virtual threads.
final class LoweredOffsets {
    private final CoordinatorLog log;
    private final CorrectionWriter writer;
    private final InstantSource clock;
    private final List<Cut.LoweredOffset> lowered;
    private final Supplier<List<RebuiltPartition>> rebuilt;
    private final GroupCoordinatorRecordSerde serde = new GroupCoordinatorRecordSerde();

    /// @param cut of this generation; empty when it is no restored one
    LoweredOffsets(
            CoordinatorLog log,
            InstantSource clock,
            Optional<Cut> cut,
            Supplier<List<RebuiltPartition>> rebuilt) {
        this.rebuilt = rebuilt;
        this.log = log;
        this.clock = clock;
        lowered = cut.map(Cut::loweredOffsets).orElse(List.of());
        writer =
                new CorrectionWriter(
                        log,
                        Topic.GROUP_METADATA_TOPIC_NAME,
                        cut,
                        "group offsets beyond the restored end were lowered");
    }

    /// What a commit is about.
    record Key(String group, String topic, int partition) {}

    /// The commits that lower offsets to the ends of rebuilt shards. Writes nothing.
    List<CoordinatorRecord> afterRebuilds(
            CoordinatorLog.Ends ends, CommittedReplay<CoordinatorRecord> replay)
            throws InterruptedException {
        Map<TopicPartition, RebuiltPartition> rows = new HashMap<>();
        rebuilt.get()
                .forEach(row ->
                        rows.put(new TopicPartition(row.topicName(), row.id().partition()), row));
        if (rows.isEmpty()) {
            return List.of();
        }
        NewestCommits newest =
                new NewestCommits(
                        key -> rows.containsKey(new TopicPartition(key.topic(), key.partition())));
        replay.play(ends.logStart(), ends.highWatermark(), newest);
        List<CoordinatorRecord> corrections = new ArrayList<>();
        newest.all()
                .forEach((key, commit) -> {
                    RebuiltPartition row =
                            rows.get(new TopicPartition(key.topic(), key.partition()));
                    if (row != null && isOfLostRecords(commit.value(), row)) {
                        corrections.add(commit(key, commit.value(), row.endOffset()));
                    }
                });
        return corrections;
    }

    /// Clocks decide only where the client has named no leader epoch, or that of a link's source:
    /// the link brings the lost records again, with their epochs.
    private static boolean isOfLostRecords(OffsetCommitValue commit, RebuiltPartition row) {
        boolean hasOwnEpoch =
                commit.leaderEpoch() >= 0
                        && row.baseEpoch() > 0
                        && !SourceEpochs.isOfSource(commit.leaderEpoch(), row.baseEpoch());
        return commit.offset() > row.endOffset()
                && (hasOwnEpoch
                        ? commit.leaderEpoch() < row.baseEpoch()
                        : commit.commitTimestamp() <= row.timeMs());
    }

    /// Lowers offsets to the restored ends, and waits until that is committed.
    ///
    /// @return whether anything was written
    boolean afterRestore(
            int partition,
            int leaderEpoch,
            CoordinatorLog.Ends ends,
            CommittedReplay<CoordinatorRecord> replay)
            throws InterruptedException {
        Map<Key, Cut.LoweredOffset> mine = of(partition);
        return !mine.isEmpty()
                && writer.correct(
                        partition,
                        leaderEpoch,
                        restoredEnd -> {
                            NewestCommits newest = new NewestCommits(mine::containsKey);
                            replay.play(ends.logStart(), ends.highWatermark(), newest);
                            return corrections(mine, newest, restoredEnd);
                        });
    }

    private List<SimpleRecord> corrections(
            Map<Key, Cut.LoweredOffset> mine, NewestCommits newest, long restoredEnd) {
        List<SimpleRecord> corrections = new ArrayList<>();
        mine.forEach((key, offset) ->
                newest.of(key)
                        .filter(commit ->
                                commit.decidedAt() < restoredEnd
                                        && commit.value().offset() > offset.to())
                        .ifPresent(commit ->
                                corrections.add(correction(key, commit.value(), offset.to()))));
        return corrections;
    }

    private Map<Key, Cut.LoweredOffset> of(int partition) {
        int count = log.partitionCount().orElse(0);
        Map<Key, Cut.LoweredOffset> mine = new HashMap<>();
        for (Cut.LoweredOffset offset : lowered) {
            if (count > 0 && Utils.abs(offset.group().hashCode()) % count == partition) {
                mine.put(new Key(offset.group(), offset.topicName(), offset.partition()), offset);
            }
        }
        return mine;
    }

    private static CoordinatorRecord commit(Key key, OffsetCommitValue before, long to) {
        return CoordinatorRecord.record(
                new OffsetCommitKey()
                        .setGroup(key.group())
                        .setTopic(key.topic())
                        .setPartition(key.partition()),
                new ApiMessageAndVersion(
                        before.duplicate().setOffset(to).setLeaderEpoch(-1),
                        OffsetCommitValue.HIGHEST_SUPPORTED_VERSION));
    }

    private SimpleRecord correction(Key key, OffsetCommitValue before, long to) {
        CoordinatorRecord record = commit(key, before, to);
        return new SimpleRecord(
                clock.millis(), serde.serializeKey(record), serde.serializeValue(record));
    }
}
