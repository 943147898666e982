// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.archive;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.varve.recovery.Finding.Severity;
import io.varve.recovery.audit.AuditSummary;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Supplier;

/// Shows the last audit whose report is in the bucket. Stateless.
public final class AuditMetrics {
    private AuditMetrics() {}

    /// @param last empty while there is none
    public static void show(
            MeterRegistry registry, Supplier<Optional<AuditSummary>> last, InstantSource clock) {
        Gauge.builder(
                        "varve_audit_age_seconds",
                        () -> last.get().map(audit -> ageSeconds(audit, clock)).orElse(Double.NaN))
                .description("time since the last audit ended")
                .register(registry);
        for (Severity severity : Severity.values()) {
            Gauge.builder(
                            "varve_audit_findings",
                            () ->
                                    last.get()
                                            .map(audit -> (double) audit.count(severity))
                                            .orElse(Double.NaN))
                    .tag("severity", severity.label())
                    .description("findings of the last audit")
                    .register(registry);
        }
    }

    private static double ageSeconds(AuditSummary audit, InstantSource clock) {
        return Math.max(0, clock.millis() - Instant.parse(audit.finishedAt()).toEpochMilli()) / 1e3;
    }
}
