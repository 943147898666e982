// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.archiver.ArchivePolicies.Compaction;
import io.varve.archiver.ArchivePolicies.Policy;
import io.varve.manifest.PartitionId;
import io.varve.manifest.partition.SegmentEntry;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Retention goes by the time of writing where timestamps are missing or far ahead.
class OddTimestampsTest {
    private static final long HOUR_MS = 3_600_000;
    private static final long DAY_MS = 24 * HOUR_MS;

    @TempDir Path temporary;
    private ShardWorld world;
    private PartitionId orders;

    @BeforeEach
    void open() {
        world = new ShardWorld(temporary);
        orders = world.tier.open("orders", 0);
    }

    private static Policy keeping(OptionalLong ms, long segmentBytes) {
        return new Policy(ms, OptionalLong.empty(), segmentBytes, HOUR_MS, false, true);
    }

    private void append(long timestampMs) {
        world.tier.append(orders, new SimpleRecord(timestampMs, new byte[1], new byte[1]));
    }

    private void segment(Stamp stamp) {
        append(stamp.at(world.clock.millis()));
        world.segment(orders);
    }

    private long logStart() {
        return world.tier.ledgers.get(orders).logStart();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    @Tag("every-run")
    void aQuietPartitionKeepsAWeek(Stamp stamp) {
        world.policy = keeping(OptionalLong.of(7 * DAY_MS), 1 << 20);
        int hours = 9 * 24;

        for (int hour = 0; hour < hours; hour++) {
            segment(stamp);
            world.passMs(HOUR_MS - ShardWorld.INTERVAL_MS);
        }

        assertThat(hours - logStart()).isBetween(7L * 24 - 1, 8L * 24);
    }

    @ParameterizedTest
    @EnumSource
    void mergingDoesNotMakeRecordsYounger(Stamp stamp) throws Exception {
        world.policy =
                new Policy(
                        OptionalLong.empty(), OptionalLong.empty(), 1 << 20, HOUR_MS, true, true);
        IntStream.range(0, MergeRule.SEGMENTS_MIN).forEach(_ -> segment(stamp));
        world.passMs(2 * DAY_MS);
        world.policy = keeping(OptionalLong.empty(), 1 << 20);
        world.passMs(HOUR_MS);
        assertThat(world.manifest(orders).orElseThrow().entries()).hasSize(1);

        world.policy = keeping(OptionalLong.of(DAY_MS), 1 << 20);
        world.passMs(HOUR_MS);

        assertThat(logStart()).isEqualTo(MergeRule.SEGMENTS_MIN);
    }

    @ParameterizedTest
    @EnumSource
    void compactionDoesNotMakeRecordsYounger(Stamp stamp) throws Exception {
        segment(stamp);
        segment(stamp);
        world.passMs(20 * HOUR_MS);
        world.policy =
                new Policy(
                        OptionalLong.of(DAY_MS),
                        OptionalLong.empty(),
                        1 << 20,
                        HOUR_MS,
                        false,
                        true,
                        new Compaction(DAY_MS, 0, Long.MAX_VALUE, 0));
        world.passMs(HOUR_MS);
        assertThat(world.manifest(orders).orElseThrow().entries())
                .singleElement()
                .matches(SegmentEntry::compacted);

        world.passMs(4 * HOUR_MS);

        assertThat(logStart()).isEqualTo(2);
    }

    @Test
    void aTimestampLessThanAnHourAheadCountsAsInKafka() {
        world.policy = keeping(OptionalLong.of(60_000), 1 << 20);
        append(world.clock.millis() + HOUR_MS / 2);
        world.segment(orders);

        world.passMs(HOUR_MS / 2 - 60_000);
        assertThat(logStart()).isZero();
        world.passMs(HOUR_MS / 6);
        assertThat(logStart()).isEqualTo(1);
    }

    @Test
    void anOldPageKeepsItsYoungSegmentsWithoutATimestamp() throws Exception {
        world.policy = keeping(OptionalLong.empty(), 1);
        append(world.clock.millis() - 2 * DAY_MS);
        IntStream.range(0, 400).forEach(_ -> append(-1));
        world.segment(orders);
        assertThat(world.manifest(orders).orElseThrow().pages()).isNotEmpty();

        world.policy = keeping(OptionalLong.of(DAY_MS), 1);
        world.passMs(HOUR_MS);

        assertThat(logStart()).isEqualTo(1);
    }
}
