// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import static io.varve.archiver.TickedCluster.HOUR_MS;
import static io.varve.archiver.TickedCluster.MINUTE_MS;
import static io.varve.archiver.TickedCluster.keeping;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.archiver.ArchivePolicies.Policy;
import io.varve.manifest.PartitionId;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import java.nio.file.Path;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Goal: the price of the window at 10 MB/s into one shard, for docs/reference/cost.md. Method: the
/// real archiver in virtual time, with a window and without. Records, journals and segments are
/// [#SCALE] times smaller, so there are as many objects and requests as at full size. Record bytes
/// are scaled up again; indexes, manifests and checkpoints count as they are.
@Tag("long")
class WindowAtFullLoadTest {
    private static final int SCALE = 2_048;
    private static final long BYTES_PER_S = 10_000_000;
    private static final int PARTITIONS = 16;
    private static final long TICK_MS = 5_000;

    /// Each fills a journal, as 16 MiB do three times between two ticks.
    private static final int FRAMES_PER_TICK = 3;

    private static final long WINDOW_MS = Long.getLong("window.hours", 2) * HOUR_MS;

    /// Until retention, the grace and the window have each passed once.
    private static final long WARM_MS = WINDOW_MS + 2 * HOUR_MS + 20 * MINUTE_MS;

    private static final long MEASURED_MS = HOUR_MS;

    @TempDir Path temporary;

    /// @param bytes in the bucket at full size, on average
    private record Price(double bytes, long requests) {}

    @ParameterizedTest
    @CsvSource({"true, 1.1", "false, 0.1"})
    void theWindowCostsWhatItKeepsAndFewRequests(boolean retention, double timesMax)
            throws Exception {
        Price with = price(WINDOW_MS, retention);
        Price without = price(0, retention);

        double times = (with.bytes() - without.bytes()) / (BYTES_PER_S * WINDOW_MS / 1_000.0);
        System.out.println(
                "retention="
                        + retention
                        + ", bytes/written="
                        + times
                        + ", requests in an hour="
                        + with.requests()
                        + ", without a window="
                        + without.requests());
        assertThat(times).isBetween(timesMax - 0.2, timesMax);
        assertThat((double) with.requests()).isLessThan(1.1 * without.requests());
    }

    private Price price(long windowMs, boolean retention) throws Exception {
        int batchBytes =
                (int) (BYTES_PER_S * TICK_MS / 1_000 / FRAMES_PER_TICK / PARTITIONS / SCALE);
        ArchiveSettings settings =
                ArchiveSettings.defaults()
                        .withVerification(StoreVerification.BY_STORE)
                        .withJournals(
                                new ArchiveSettings.Journals(
                                        TICK_MS, PARTITIONS * batchBytes, 1_000));
        TickedCluster cluster = new TickedCluster(temporary, settings, windowMs, 1, store -> store);
        Policy policy =
                keeping(
                        retention ? OptionalLong.of(HOUR_MS) : OptionalLong.empty(),
                        (128 << 20) / SCALE,
                        HOUR_MS);
        List<PartitionId> partitions =
                IntStream.range(0, PARTITIONS)
                        .mapToObj(number -> cluster.createTopic("topic-" + number, policy))
                        .toList();

        RecordedHotTier tier = cluster.data.tier;
        int valueBytes =
                2 * batchBytes
                        - tier.data(partitions.getFirst(), 1, batchBytes).bytes().remaining();
        long requestsBefore = 0;
        DoubleSummaryStatistics bytes = new DoubleSummaryStatistics();
        for (long ms = 0; ms < WARM_MS + MEASURED_MS; ms += TICK_MS) {
            for (int frame = 0; frame < FRAMES_PER_TICK; frame++) {
                tier.commit(
                        partitions.stream()
                                .map(id -> tier.data(id, 1, valueBytes))
                                .toArray(CommittedFrame.Slice[]::new));
            }
            cluster.recordTick();
            cluster.pass(TICK_MS);
            if (ms == WARM_MS) {
                requestsBefore = cluster.counted.counts().requests();
            } else if (ms > WARM_MS && ms % (3 * MINUTE_MS) == 0) {
                bytes.accept(fullSize(cluster, batchBytes));
            }
        }
        System.out.println(
                "windowMs=" + windowMs + ", since the start: " + cluster.counted.counts());
        return new Price(bytes.getAverage(), cluster.counted.counts().requests() - requestsBefore);
    }

    /// Each offset is one batch. A journal of the data shard counts as one frame.
    private static double fullSize(TickedCluster cluster, int batchBytes) throws Exception {
        double bytes = 0;
        for (ObjectInfo object : WholeObjects.list(cluster.truth, "")) {
            long batches =
                    switch (BucketKeys.parse(object.key())) {
                        case ObjectName.Segment name when name.topicName().startsWith("topic-") ->
                                name.endOffset() - name.baseOffset();
                        case ObjectName.Journal name when !name.shard().isMetadata() -> PARTITIONS;
                        default -> 0;
                    };
            bytes += object.bytes() + (double) batches * batchBytes * (SCALE - 1);
        }
        return bytes;
    }
}
