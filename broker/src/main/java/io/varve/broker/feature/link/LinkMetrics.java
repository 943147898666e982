// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The lag and the problems of links, which the controller reports. A value that is not known has
/// no series. Thread-safe.
public final class LinkMetrics implements MultiCollector {
    private volatile List<LinkReports.Health> links = List.of();

    public void set(List<LinkReports.Health> newest) {
        links = newest;
    }

    @Override
    public MetricSnapshots collect() {
        var records =
                GaugeSnapshot.builder()
                        .name("varve_link_lag_records")
                        .help("offsets of the source that have not arrived");
        var seconds =
                GaugeSnapshot.builder()
                        .name("varve_link_lag_seconds")
                        .help("age of the copy of the partition that is furthest back");
        var paused =
                GaugeSnapshot.builder()
                        .name("varve_link_paused")
                        .help("1 while the link is paused");
        var problems =
                GaugeSnapshot.builder()
                        .name("varve_link_problems")
                        .help("kinds of problems that the link has");
        for (LinkReports.Health health : links) {
            LinkStatus link = health.status();
            Labels labels = Labels.of("link", link.name());
            add(records, labels, link.lagRecords(), 1);
            add(seconds, labels, link.lagMs(), 1e3);
            add(paused, labels, link.state() == LinkStatus.State.paused ? 1L : 0L, 1);
            add(problems, labels, (long) health.problems().size(), 1);
        }
        return new MetricSnapshots(
                records.build(), seconds.build(), paused.build(), problems.build());
    }

    private static void add(
            GaugeSnapshot.Builder gauge, Labels labels, @Nullable Long value, double unit) {
        if (value != null) {
            gauge.dataPoint(
                    GaugeSnapshot.GaugeDataPointSnapshot.builder()
                            .labels(labels)
                            .value(value / unit)
                            .build());
        }
    }
}
