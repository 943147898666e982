// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

final class HiddenStretchTest {
    private static final Uuid TOPIC = new Uuid(1, 2);
    private static final HiddenStretch STRETCH =
            new HiddenStretch(
                    TOPIC,
                    new HiddenStretch.Times(1_767_225_600_000L, 1_767_225_660_000L),
                    Map.of(
                            0,
                            HiddenOffsets.fromLine("10-20,25-30"),
                            1,
                            HiddenOffsets.NONE,
                            2,
                            HiddenOffsets.fromLine("0-7")));

    @Test
    void itsRowsAreWrittenAndReadAsEver() throws IOException {
        Map<String, String> rows = HiddenStretch.toRows(List.of(STRETCH));

        assertThat(rows.entrySet().stream().map(row -> row.getKey() + "\t" + row.getValue()))
                .containsExactlyElementsOf(
                        Files.readAllLines(Path.of("src/test/resources/golden/v1/left-out.txt")));
        assertThat(HiddenStretch.fromRows(rows)).containsExactly(STRETCH);
    }

    @Test
    void aRestoredTopicHidesNoOffsetThatNewRecordsGet() {
        assertThat(STRETCH.inTopic(new Uuid(3, 4), number -> number == 0 ? 15 : 0).partitions())
                .isEqualTo(Map.of(0, HiddenOffsets.fromLine("10-15")));
    }

    @Test
    void joinedRangesHideWhatAnyOfThemHides() {
        Random random = new Random(43);
        for (int round = 0; round < 200; round++) {
            BitSet model = new BitSet();
            HiddenOffsets hidden = HiddenOffsets.NONE;
            for (int i = 0; i < 6; i++) {
                int base = random.nextInt(50);
                int end = base + random.nextInt(10);
                model.set(base, end);
                hidden = hidden.with(HiddenOffsets.fromLine(base + "-" + end));
            }
            assertThat(hidden.count()).isEqualTo(model.cardinality());
            for (int offset = 0; offset < 60; offset++) {
                assertThat(hidden.skip(offset))
                        .as("%s at %s", hidden, offset)
                        .isEqualTo(model.nextClearBit(offset));
            }
        }
    }
}
