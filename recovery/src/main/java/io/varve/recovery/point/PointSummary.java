// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.point;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.VersionTooNewException;
import io.varve.manifest.hold.MarkerStore;
import io.varve.manifest.hold.RestorePoint;
import io.varve.manifest.key.ObjectName;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A restore point as lists show it. Immutable.
///
/// @param time of its tick, ISO 8601; null when the marker cannot be read
/// @param expiresAt null when it stays until it is dropped
/// @param problem why the marker cannot be read; null when it can
public record PointSummary(
        String name,
        @Nullable String time,
        @Nullable Integer generation,
        @Nullable String expiresAt,
        @Nullable String problem) {
    /// All of a bucket.
    public record All(List<PointSummary> points) {}

    static PointSummary of(RestorePoint point) {
        return new PointSummary(
                point.name(),
                Instant.ofEpochMilli(point.timeMs()).toString(),
                point.generation(),
                point.expiresAtMs().isPresent()
                        ? Instant.ofEpochMilli(point.expiresAtMs().getAsLong()).toString()
                        : null,
                null);
    }

    /// Oldest first, with those that cannot be read in front. One marker is in memory at a time.
    public static All readAll(ObjectStore store) throws ObjectStoreException {
        List<PointSummary> points = new ArrayList<>();
        for (ObjectName.RestorePoint name : MarkerStore.pointNames(store)) {
            read(store, name).ifPresent(points::add);
        }
        points.sort(
                Comparator.comparing(
                        point -> point.time == null ? Instant.MIN : Instant.parse(point.time)));
        return new All(points);
    }

    static Optional<PointSummary> read(ObjectStore store, ObjectName.RestorePoint name)
            throws ObjectStoreException {
        try {
            return MarkerStore.point(store, name).map(PointSummary::of);
        } catch (CorruptObjectException | VersionTooNewException e) {
            return Optional.of(
                    new PointSummary(
                            name.name(), null, null, null, String.valueOf(e.getMessage())));
        }
    }

    /// @throws RecoveryException there is none of this name; names those that exist
    static ObjectName.RestorePoint keyOf(ObjectStore store, String name)
            throws ObjectStoreException, RecoveryException {
        List<ObjectName.RestorePoint> all = MarkerStore.pointNames(store);
        return all.stream()
                .filter(point -> point.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new RecoveryException(
                                new Failure(
                                        "no such restore point: " + name,
                                        all.isEmpty()
                                                ? "there is none"
                                                : "there are "
                                                        + all.stream()
                                                                .map(ObjectName.RestorePoint::name)
                                                                .collect(
                                                                        Collectors.joining(
                                                                                ", ")))));
    }
}
