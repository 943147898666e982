// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.lag;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.manifest.PartitionId;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

final class SizeRetentionTest {
    private static final PartitionId ID = new PartitionId(Uuid.randomUuid(), 0);

    private final SizeRetention sizes = new SizeRetention();

    @Test
    void theTimeLeftFollowsFromTheGrowthOnceThatIsKnown() {
        assertThat(sizes.leftMs(ID, 100, 100, 10, 10_000, 0)).isEqualTo(Standing.UNKNOWN);
        assertThat(sizes.leftMs(ID, 100, 100, 10, 10_000, 5_000)).isEqualTo(Standing.NEVER);
        assertThat(sizes.leftMs(ID, 200, 200, 10, 10_000, 10_000))
                .as("room for 800 records, at 10 a second")
                .isEqualTo(80_000);
        assertThat(sizes.leftMs(ID, 1_000, 1_000, 10, 10_000, 20_000)).isZero();
    }
}
