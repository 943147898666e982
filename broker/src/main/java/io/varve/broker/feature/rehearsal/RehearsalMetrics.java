// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.rehearsal;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.varve.manifest.metadata.LastRehearsal;
import java.time.InstantSource;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.apache.kafka.image.MetadataImage;

/// Shows the last scheduled rehearsal. It is in the metadata, so all brokers show the same.
/// Thread-safe.
public final class RehearsalMetrics {
    private final MeterRegistry registry;
    private final Supplier<MetadataImage> image;

    private RehearsalMetrics(MeterRegistry registry, Supplier<MetadataImage> image) {
        this.registry = registry;
        this.image = image;
    }

    public static void show(
            MeterRegistry registry, Supplier<MetadataImage> image, InstantSource clock) {
        var metrics = new RehearsalMetrics(registry, image);
        metrics.ofEnded(
                "varve_rehearsal_passed",
                last -> last.passed() ? 1 : 0,
                "1 when the last rehearsal passed");
        metrics.ofEnded(
                "varve_rehearsal_age_seconds",
                last -> Math.max(0, clock.millis() - last.endedMs()) / 1e3,
                "time since the last rehearsal ended");
        metrics.ofEnded(
                "varve_rehearsal_rpo_seconds",
                last -> seconds(last.rpoMs()),
                "RPO of the last rehearsal");
        metrics.ofEnded(
                "varve_rehearsal_rto_seconds",
                last -> seconds(last.rtoMs()),
                "RTO of the last rehearsal");
        metrics.gauge(
                "varve_rehearsal_last_success_timestamp_seconds",
                last -> last.passedMs() / 1e3,
                "when a rehearsal last passed; 0: never");
    }

    private static double seconds(OptionalLong ms) {
        return ms.isPresent() ? ms.getAsLong() / 1e3 : Double.NaN;
    }

    private void ofEnded(String name, ToDoubleFunction<LastRehearsal> value, String description) {
        gauge(
                name,
                last -> last.endedMs() == 0 ? Double.NaN : value.applyAsDouble(last),
                description);
    }

    private void gauge(String name, ToDoubleFunction<LastRehearsal> value, String description) {
        Gauge.builder(name, () -> value.applyAsDouble(LastRehearsal.of(image.get().configs())))
                .description(description)
                .register(registry);
    }
}
