// SPDX-License-Identifier: Apache-2.0
package io.varve.console.topics;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.admin.topics.PartitionStrips.Strip;
import io.varve.broker.feature.figures.TopicFiguresView.PartitionTiers;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class StripChartTest {
    private static Strip strip(
            long diskStart,
            long bucketEnd,
            @Nullable Long oldestMs,
            @Nullable Long diskStartMs,
            @Nullable Long bucketEndMs,
            @Nullable Long newestMs) {
        return new Strip(
                0,
                1,
                new PartitionTiers(
                        0, 0, diskStart, bucketEnd, 100, 0, 0L, diskStartMs, bucketEndMs, newestMs),
                oldestMs,
                newestMs);
    }

    private static List<String> drawn(Strip strip, Strip... others) {
        return new StripChart(Stream.concat(Stream.of(strip), Stream.of(others)).toList())
                .parts(strip).stream()
                        .map(part ->
                                part.tier()
                                        + " "
                                        + Math.round(part.from())
                                        + "+"
                                        + Math.round(part.width()))
                        .toList();
    }

    @Test
    void partsAreAsWideAsTheirTimes() {
        assertThat(drawn(strip(10, 20, 0L, 600L, 900L, 1_000L)))
                .containsExactly("bucket 0+60", "both 60+30", "disk 90+10");
    }

    @Test
    void partitionsShareTheAxis() {
        assertThat(
                        drawn(
                                strip(0, 100, 200L, 200L, null, 500L),
                                strip(0, 100, 0L, 0L, null, 1_000L)))
                .containsExactly("both 20+30");
    }

    @Test
    void oneRecordThatIsOnlyOnDiskCanBeSeen() {
        assertThat(drawn(strip(0, 99, 0L, 0L, 1_000L, 1_000L)))
                .containsExactly("both 0+99", "disk 99+1");
    }

    @Test
    void withoutTimestampsPartsAreAsWideAsTheirOffsets() {
        assertThat(drawn(strip(50, 80, null, null, null, null)))
                .containsExactly("bucket 0+50", "both 50+30", "disk 80+20");
    }

    @Test
    void timestampsThatGoBackKeepThePartsInOrderAndOnTheAxis() {
        assertThat(drawn(strip(10, 20, Long.MAX_VALUE, 500L, 900L, 0L)))
                .containsExactly("bucket 0+1", "both 1+1", "disk 2+1");
    }
}
