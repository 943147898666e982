// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.archiver.ArchivePolicies.Compaction;
import io.varve.archiver.ArchivePolicies.Policy;
import io.varve.manifest.PartitionId;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.objectstore.ObjectStore;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Goal: with Kafka's default `segment.bytes`, every object fits into one put. The limit is small
/// here; `bin/real-sizes` has the real one.
class PutLimitTest {
    private static final int PUT_BYTES_MAX = 32 << 10;
    private static final long KAFKAS_SEGMENT_BYTES = 1 << 30;
    private static final long HOUR_MS = 3_600_000;

    @TempDir Path temporary;

    private ShardWorld world() {
        ArchiveSettings defaults = ArchiveSettings.defaults();
        ArchiveSettings.Segments segments = defaults.segments();
        ShardWorld world =
                new ShardWorld(
                        temporary,
                        defaults.withSegments(
                                new ArchiveSettings.Segments(
                                        PUT_BYTES_MAX,
                                        segments.checkMs(),
                                        segments.retryMs(),
                                        segments.reserveBytes(),
                                        segments.keyBytesMax())));
        world.policy =
                new Policy(
                        OptionalLong.empty(),
                        OptionalLong.empty(),
                        KAFKAS_SEGMENT_BYTES,
                        HOUR_MS,
                        false,
                        true);
        return world;
    }

    private static List<SegmentEntry> segmentsThatFit(ShardWorld world, PartitionId id)
            throws Exception {
        List<SegmentEntry> segments = world.all(world.manifest(id).orElseThrow());
        assertThat(segments)
                .allSatisfy(entry -> assertThat(entry.bytes()).isLessThanOrEqualTo(PUT_BYTES_MAX));
        assertThat(segments.getLast().endOffset())
                .isEqualTo(world.tier.ledgers.get(id).highWatermark());
        return segments;
    }

    @ParameterizedTest
    @CsvSource({
        "large,disk",
        "tiny,disk",
        "producers,disk",
        "aborted,disk",
        "large,journals",
        "aborted,journals"
    })
    void aFullSegmentFitsWithItsIndex(String traffic, String source) throws Exception {
        ShardWorld world = world();
        PartitionId id = world.tier.open("orders", 0);
        for (int i = 0; i < 1_000; i++) {
            switch (traffic) {
                case "large" -> world.tier.append(id, 1, 1_000);
                case "tiny" -> world.tier.append(id, 1, 1);
                case "producers" -> {
                    world.tier.appendTransactional(id, i, 0, 1);
                    world.tier.endTransaction(id, i, true);
                }
                default -> {
                    world.tier.appendTransactional(id, 7, i, 1);
                    world.tier.endTransaction(id, 7, false);
                }
            }
        }
        if (source.equals("journals")) {
            world.tier.freeBelow(id, world.tier.ledgers.get(id).highWatermark());
        }

        world.segment(id);

        assertThat(segmentsThatFit(world, id).getFirst().bytes())
                .isGreaterThan(PUT_BYTES_MAX * 3 / 4);
        world.assertBucketHoldsEverything();
    }

    @Test
    void mergedSegmentsFit() throws Exception {
        ShardWorld world = world();
        PartitionId id = world.tier.open("orders", 0);
        for (int i = 0; i < 40; i++) {
            world.tier.append(id, 1, 3_000);
            world.segment(id);
        }

        world.passMs(HOUR_MS);

        assertThat(segmentsThatFit(world, id)).isNotEmpty();
        world.assertBucketHoldsEverything();
    }

    /// Compaction dates a batch of tombstones, which makes the timestamp of each record longer.
    @Test
    void aSegmentThatCompactionMakesLargerIsSplit() throws Exception {
        ShardWorld world = world();
        PartitionId id = world.tier.open("users", 0);
        for (int batch = 0; batch < 100; batch++) {
            SimpleRecord[] tombstones = new SimpleRecord[50];
            for (int i = 0; i < tombstones.length; i++) {
                tombstones[i] =
                        new SimpleRecord(
                                world.clock.millis(), (batch + "." + i).getBytes(UTF_8), null);
            }
            world.tier.append(id, tombstones);
        }
        world.segment(id);
        int before = world.all(world.manifest(id).orElseThrow()).size();

        world.policy =
                new Policy(
                        OptionalLong.empty(),
                        OptionalLong.empty(),
                        KAFKAS_SEGMENT_BYTES,
                        HOUR_MS,
                        false,
                        false,
                        new Compaction(24 * HOUR_MS, 0, Long.MAX_VALUE, 0));
        world.passMs(HOUR_MS);

        assertThat(segmentsThatFit(world, id))
                .allMatch(SegmentEntry::compacted)
                .hasSizeGreaterThan(before);
        assertThat(Batches.in(world.readFromBucket(id)))
                .extracting(BatchHeader::recordCount)
                .hasSize(100)
                .containsOnly(50);
    }

    @Test
    void aJournalLeavesRoomForAnIndexTwiceAsLargeAsItsRecords() {
        ArchiveSettings.Journals largest = new ArchiveSettings.Journals(5_000, 512 << 20, 250);

        assertThat(3L * largest.bytes()).isLessThan(ObjectStore.MAX_OBJECT_BYTES);
    }
}
