// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.lag;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The lag of the groups that this broker coordinates, as of the latest sample. A value that is not
/// known has no series. Thread-safe.
public final class GroupMetrics implements MultiCollector {
    static final int GROUPS_MAX = 1_000;

    private final Supplier<List<GroupRow>> groups;

    public GroupMetrics(Supplier<List<GroupRow>> groups) {
        this.groups = groups;
    }

    @Override
    public MetricSnapshots collect() {
        List<GroupRow> all =
                groups.get().stream().filter(row -> row.lag().partitions() > 0).toList();
        Collection<GroupRow> shown = worst(all);
        return new MetricSnapshots(
                gauge(
                        "varve_group_lag_records",
                        "records that a group has not read",
                        shown,
                        lag -> scaled(lag.records(), 1)),
                gauge(
                        "varve_group_lag_seconds",
                        "age of the oldest record that a group has not read",
                        shown,
                        lag -> scaled(lag.timeMs(), 1e3)),
                gauge(
                        "varve_group_retention_left_seconds",
                        "time until retention may delete a record that a group has not read",
                        shown,
                        lag ->
                                lag.retentionKnown() && lag.retentionLeftMs() == null
                                        ? Double.POSITIVE_INFINITY
                                        : scaled(lag.retentionLeftMs(), 1e3)),
                count(
                        "varve_groups_left_out",
                        "groups that have no series, because others lag more",
                        all.size() - shown.size()),
                count(
                        "varve_groups_lag_unknown",
                        "groups whose lag in records is not known",
                        all.stream().filter(row -> row.lag().records() == null).count()));
    }

    /// Takes by turns the worst by retention, by time and by records.
    private static Collection<GroupRow> worst(List<GroupRow> all) {
        if (all.size() <= GROUPS_MAX) {
            return all;
        }
        List<List<GroupRow>> orders =
                Stream.of(GroupOrder.RETENTION, GroupOrder.TIME, GroupOrder.RECORDS)
                        .map(order -> all.stream().sorted(order.comparator(false)).toList())
                        .toList();
        Map<String, GroupRow> chosen = new HashMap<>();
        for (int i = 0; chosen.size() < GROUPS_MAX && i < orders.size() * all.size(); i++) {
            GroupRow row = orders.get(i % orders.size()).get(i / orders.size());
            boolean byRetention = i % orders.size() == 0;
            if (!byRetention || row.lag().retentionLeftMs() != null) {
                chosen.put(row.group(), row);
            }
        }
        return chosen.values();
    }

    private static double scaled(@Nullable Long value, double unit) {
        return value == null ? Double.NaN : value / unit;
    }

    private static GaugeSnapshot gauge(
            String name, String help, Collection<GroupRow> rows, ToDoubleFunction<Lag> value) {
        GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(name).help(help);
        for (GroupRow row : rows) {
            double found = value.applyAsDouble(row.lag());
            if (!Double.isNaN(found)) {
                gauge.dataPoint(
                        GaugeSnapshot.GaugeDataPointSnapshot.builder()
                                .labels(Labels.of("group", row.group()))
                                .value(found)
                                .build());
            }
        }
        return gauge.build();
    }

    private static GaugeSnapshot count(String name, String help, long count) {
        return GaugeSnapshot.builder()
                .name(name)
                .help(help)
                .dataPoint(
                        GaugeSnapshot.GaugeDataPointSnapshot.builder()
                                .value((double) count)
                                .build())
                .build();
    }
}
