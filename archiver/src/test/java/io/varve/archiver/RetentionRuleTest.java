// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.manifest.PartitionId;
import io.varve.manifest.partition.ManifestDelta;
import io.varve.manifest.partition.ManifestRank;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class RetentionRuleTest {
    private static final ManifestRank RANK = new ManifestRank(1, 0, 1);

    private static ManifestDelta add(SegmentEntry entry) {
        return new ManifestDelta.AddSegment(entry, List.of());
    }

    private static SegmentEntry segment(long baseOffset, long endOffset, long bytes) {
        return new SegmentEntry(
                baseOffset,
                endOffset,
                endOffset,
                1,
                2,
                baseOffset,
                bytes,
                0,
                endOffset - baseOffset,
                0,
                false);
    }

    private static long logStart(SegmentEntry last) throws Exception {
        PartitionManifest manifest =
                PartitionManifest.first("t", new PartitionId(Uuid.randomUuid(), 0), RANK, 0)
                        .apply(RANK, List.of(add(segment(0, 90, 900)), add(last)));
        var policy =
                new ArchivePolicies.Policy(
                        OptionalLong.empty(), OptionalLong.of(3_000), 1, 1, false, true);
        return new RetentionRule(policy, 0, false)
                .of(
                        manifest,
                        0,
                        _ -> {
                            throw new AssertionError("there is no page");
                        },
                        _ -> 0)
                .logStart();
    }

    @Test
    void aFloodThatARestoreHasCutOffDeletesNothing() throws Exception {
        SegmentEntry flood = segment(90, 110, 50_000);

        assertThat(logStart(flood)).isEqualTo(90);
        assertThat(logStart(flood.clippedAt(100))).isZero();
    }
}
