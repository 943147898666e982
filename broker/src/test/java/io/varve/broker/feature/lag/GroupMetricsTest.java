// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.lag;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class GroupMetricsTest {
    @Test
    void theWorstGroupsOfEachKindKeepTheirSeries() {
        List<GroupRow> groups = new ArrayList<>();
        for (long i = 1; i <= 10_000; i++) {
            groups.add(row("g" + i, new Lag(1, 10 + i, 10 + i, null, true, 0)));
        }
        groups.add(row("old", new Lag(1, 1L, 1_000_000L, null, true, 0)));
        groups.add(row("threatened", new Lag(1, 1L, 1L, 5L, true, 0)));
        groups.add(row("unknown", Lag.UNKNOWN));

        MetricSnapshot records =
                new GroupMetrics(() -> groups)
                        .collect().stream()
                                .filter(metric ->
                                        metric.getMetadata()
                                                .getName()
                                                .equals("varve_group_lag_records"))
                                .findFirst()
                                .orElseThrow();

        assertThat(records.getDataPoints().stream().map(point -> point.getLabels().get("group")))
                .hasSize(GroupMetrics.GROUPS_MAX)
                .contains("g10000", "g9003", "old", "threatened")
                .doesNotContain("g1", "unknown");
    }

    private static GroupRow row(String name, Lag lag) {
        return new GroupRow(name, "Classic", "consumer", "Empty", 0, List.of("t"), 1, lag);
    }
}
