// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.mount;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.function.Supplier;

/// Shows the mounts in which this broker has a part, as the leader of a partition or as the
/// controller. Stateless.
public final class MountMetrics {
    private MountMetrics() {}

    public static void show(MeterRegistry registry, Supplier<List<MountReport>> reports) {
        Gauge.builder(
                        "varve_mount_stale_seconds",
                        () ->
                                reports.get().stream()
                                                .mapToLong(MountReport::staleMs)
                                                .max()
                                                .orElse(0)
                                        / 1e3)
                .description(
                        "longest time since a mounted topic was compared with its writer's bucket")
                .register(registry);
        Gauge.builder(
                        "varve_mounts_failing",
                        () ->
                                reports.get().stream()
                                        .filter(report -> !report.problems().isEmpty())
                                        .count())
                .description("mounted topics that do not follow their writer")
                .register(registry);
    }
}
