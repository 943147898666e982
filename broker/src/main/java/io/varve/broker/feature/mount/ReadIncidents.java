// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.mount;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What the readers of one mount have met lately. The answer to a fetch has only an error code, so
/// the words go to the log and the mount's status. Thread-safe.
final class ReadIncidents {
    private static final Logger LOG = LoggerFactory.getLogger(ReadIncidents.class);
    private static final Duration OVERTAKEN_SHOWN = Duration.ofHours(1);
    private static final Duration UNREADABLE_SHOWN = Duration.ofMinutes(1);
    private static final Duration LOG_PAUSE = Duration.ofSeconds(10);

    private record Incident(String message, long atNs) {}

    private final String topic;
    private final LongSupplier nanos;
    private volatile @Nullable Incident overtaken;
    private volatile @Nullable Incident unreadable;

    ReadIncidents(String topic, LongSupplier nanos) {
        this.topic = topic;
        this.nanos = nanos;
    }

    void overtaken(int partition, long offset, long logStart) {
        if (within(LOG_PAUSE, overtaken).isEmpty()) {
            String message = MountStatus.overtaken(topic, partition, offset, logStart);
            overtaken = new Incident(message, nanos.getAsLong());
            LOG.warn("{}", message);
        }
    }

    void unreadable(String error) {
        unreadable =
                new Incident(
                        "records cannot be read: "
                                + error
                                + "; run `varve audit` on the writer's bucket",
                        nanos.getAsLong());
    }

    Optional<String> note() {
        return within(OVERTAKEN_SHOWN, overtaken);
    }

    Optional<String> problem() {
        return within(UNREADABLE_SHOWN, unreadable);
    }

    private Optional<String> within(Duration time, @Nullable Incident incident) {
        return Optional.ofNullable(incident)
                .filter(last -> nanos.getAsLong() - last.atNs() < time.toNanos())
                .map(Incident::message);
    }
}
