// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.manifest.PartitionId;
import io.varve.manifest.generation.Cut;
import io.varve.manifest.metadata.RebuiltPartition;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordHelpers;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordSerde;
import org.apache.kafka.coordinator.share.ShareGroupOffset;
import org.apache.kafka.coordinator.share.generated.ShareSnapshotValue;
import org.apache.kafka.server.share.persister.PersisterStateBatch;
import org.junit.jupiter.api.Test;

/// Share groups after a restore that lost the newest records.
final class LoweredSharesTest {
    private static final int EPOCH = 5;
    private static final PartitionId LOST = new PartitionId(new Uuid(1, 1), 0);
    private static final PartitionId WHOLE = new PartitionId(new Uuid(1, 1), 1);
    private static final InstantSource CLOCK = InstantSource.fixed(Instant.EPOCH);

    private final MemoryCoordinatorLog log = new MemoryCoordinatorLog(1);
    private final ShareCoordinatorRecordSerde serde = new ShareCoordinatorRecordSerde();

    private static ShareGroupOffset state(long start, PersisterStateBatch... batches) {
        return new ShareGroupOffset.Builder()
                .setStartOffset(start)
                .setStateEpoch(3)
                .setStateBatches(List.of(batches))
                .build();
    }

    private void write(CoordinatorRecord record) throws InterruptedException {
        new CorrectionWriter(log, "", Optional.empty(), "")
                .append(
                        0,
                        EPOCH,
                        List.of(
                                new SimpleRecord(
                                        0,
                                        serde.serializeKey(record),
                                        serde.serializeValue(record))));
    }

    private void snapshot(String group, PartitionId id, ShareGroupOffset state)
            throws InterruptedException {
        write(
                ShareCoordinatorRecordHelpers.newShareSnapshotRecord(
                        group, id.topicId(), id.partition(), state));
    }

    private void update(String group, PartitionId id, ShareGroupOffset state)
            throws InterruptedException {
        write(
                ShareCoordinatorRecordHelpers.newShareUpdateRecord(
                        group, id.topicId(), id.partition(), state));
    }

    private CommittedReplay<CoordinatorRecord> replay() {
        return new CommittedReplay<>(log, 0, 1 << 20, serde, _ -> false);
    }

    /// The states that were written from an offset on.
    private List<ShareSnapshotValue> snapshots(long from) throws InterruptedException {
        List<ShareSnapshotValue> found = new ArrayList<>();
        replay().play(
                        from,
                        log.ends(0).orElseThrow().highWatermark(),
                        new CoordinatorPlayback<>() {
                            @Override
                            public void replay(
                                    long offset, long id, short epoch, CoordinatorRecord record) {
                                if (offset >= from) {
                                    found.add((ShareSnapshotValue) record.value().message());
                                }
                            }

                            @Override
                            public void replayEndTransactionMarker(
                                    long id, short epoch, TransactionResult result) {}

                            @Override
                            public void updateLastWrittenOffset(long offset) {}

                            @Override
                            public void updateLastCommittedOffset(long offset) {}
                        });
        return found;
    }

    private static Cut.PartitionCut cut(PartitionId id, String topic, long end) {
        return new Cut.PartitionCut(id, topic, 1, 0, 0, end, 65_536, 0);
    }

    private LoweredShares restored(long stateEnd) {
        return new LoweredShares(
                log,
                CLOCK,
                Optional.of(
                        new Cut(
                                2,
                                1,
                                "test",
                                0,
                                List.of(),
                                List.of(
                                        cut(LOST, "orders", 60),
                                        cut(WHOLE, "orders", 200),
                                        cut(
                                                new PartitionId(new Uuid(2, 2), 0),
                                                Topic.SHARE_GROUP_STATE_TOPIC_NAME,
                                                stateEnd)),
                                1L << 41,
                                List.of(),
                                null)),
                List::of,
                _ -> false);
    }

    private boolean correct(LoweredShares lowered) throws InterruptedException {
        return lowered.correct(0, EPOCH, log.ends(0).orElseThrow(), replay());
    }

    @Test
    void groupsBeyondTheRestoredEndGoBackToItOnce() throws Exception {
        snapshot("ahead", LOST, state(0));
        update("ahead", LOST, state(100));
        snapshot("partly", LOST, state(40, new PersisterStateBatch(50, 70, (byte) 2, (short) 1)));
        snapshot("behind", LOST, state(40, new PersisterStateBatch(50, 59, (byte) 2, (short) 1)));
        snapshot("elsewhere", WHOLE, state(150));
        long stateEnd = log.ends(0).orElseThrow().highWatermark();

        assertThat(correct(restored(stateEnd))).isTrue();

        assertThat(snapshots(stateEnd))
                .extracting(ShareSnapshotValue::startOffset)
                .containsExactlyInAnyOrder(60L, 40L);
        assertThat(snapshots(stateEnd))
                .allSatisfy(state -> {
                    assertThat(state.stateBatches()).isEmpty();
                    assertThat(state.stateEpoch()).isEqualTo(3);
                });
        assertThat(correct(restored(stateEnd))).as("a second start corrects nothing").isFalse();
    }

    @Test
    void groupsThatWereBeyondTheEndOfARebuiltShardGoBackToItOnce() throws Exception {
        snapshot("ahead", LOST, state(80));
        snapshot("behind", LOST, state(40));
        snapshot("other", WHOLE, state(80));
        snapshot("went on", LOST, state(0));
        update(
                "went on",
                LOST,
                new ShareGroupOffset.Builder()
                        .setStartOffset(90)
                        .setLeaderEpoch(65_537)
                        .setStateBatches(List.of())
                        .build());
        long end = log.ends(0).orElseThrow().highWatermark();
        LoweredShares lowered =
                new LoweredShares(
                        log,
                        CLOCK,
                        Optional.empty(),
                        () -> List.of(new RebuiltPartition(LOST, "orders", 60, 65_536, 0)),
                        _ -> false);

        assertThat(correct(lowered)).isTrue();
        assertThat(correct(lowered)).isFalse();

        assertThat(snapshots(end)).extracting(ShareSnapshotValue::startOffset).containsExactly(60L);
    }
}
