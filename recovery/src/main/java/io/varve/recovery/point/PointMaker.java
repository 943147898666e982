// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.point;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.ShardId;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.hold.MarkerCodec;
import io.varve.manifest.hold.MarkerStore;
import io.varve.manifest.hold.RestorePoint;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.whole.PutOnce;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Makes a restore point of a running cluster. Owner: one thread at a time.
public final class PointMaker {
    /// Every broker holds all markers in memory.
    public static final int POINTS_MAX = 100;

    /// An attempt fails when the archive deletes faster than a marker is made.
    static final int ATTEMPTS_MAX = 12;

    private static final DateTimeFormatter NAME_BY_TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HHmmss.SSS'Z'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    private final ObjectStore store;
    private final ShardId metadataShard;
    private final TickSource ticks;

    /// The cluster's controller.
    @FunctionalInterface
    public interface TickSource {
        /// Takes a tick, and returns when it is in the bucket.
        ///
        /// @return why there is none
        Optional<String> takeNow() throws InterruptedException;
    }

    public PointMaker(ObjectStore store, ShardId metadataShard, TickSource ticks) {
        this.store = store;
        this.metadataShard = metadataShard;
        this.ticks = ticks;
    }

    /// Returns when the point is in the bucket and safe from deletion. It holds all that was
    /// acknowledged before the call.
    ///
    /// @param name null: the time of its tick
    /// @param lifetime null: it stays until it is dropped
    /// @throws IllegalArgumentException the name is not allowed
    /// @throws RecoveryException no point was made: why
    public PointSummary create(@Nullable String name, @Nullable Duration lifetime)
            throws ObjectStoreException, RecoveryException, InterruptedException {
        requireRoom(name);
        for (int attempt = 1; ; attempt++) {
            try {
                return PointSummary.of(attempt(name, lifetime));
            } catch (CorruptObjectException | ObjectStoreException.NotFound | Overtaken e) {
                if (attempt == ATTEMPTS_MAX) {
                    throw new RecoveryException(
                            new Failure(
                                    "no restore point was made: " + e.getMessage(),
                                    "run it again, and `varve audit` if this stays"));
                }
            }
        }
    }

    /// An attempt came too late; the next tick may do.
    private static final class Overtaken extends Exception {
        private static final long serialVersionUID = 1L;

        Overtaken(String why) {
            super(why);
        }
    }

    private void requireRoom(@Nullable String name) throws ObjectStoreException, RecoveryException {
        if (name != null) {
            RestorePoint.checkName(name);
        }
        List<ObjectName.RestorePoint> all = MarkerStore.pointNames(store);
        for (ObjectName.RestorePoint other : all) {
            // A bucket in a directory may not tell cases apart.
            if (other.name().equalsIgnoreCase(name)) {
                throw exists(other);
            }
        }
        if (all.size() >= POINTS_MAX) {
            throw new RecoveryException(
                    new Failure(
                            "too many restore points",
                            "limit=" + POINTS_MAX,
                            "drop one, `varve restore-point list` shows them"));
        }
    }

    private RecoveryException exists(ObjectName.RestorePoint other) throws ObjectStoreException {
        return new RecoveryException(
                new Failure(
                        "restore point exists: "
                                + other.name()
                                + PointSummary.read(store, other)
                                        .map(PointSummary::time)
                                        .map(time -> ", of " + time)
                                        .orElse(""),
                        "choose another name, or drop that one first"));
    }

    private RestorePoint attempt(@Nullable String name, @Nullable Duration lifetime)
            throws ObjectStoreException, RecoveryException, InterruptedException, Overtaken {
        Set<ObjectName.Trash> trashBefore = LateDeletions.trash(store);
        Optional<String> noTick = ticks.takeNow();
        if (noTick.isPresent()) {
            throw new RecoveryException(
                    new Failure(
                            "no restore point was made, because the cluster cannot take a cut: "
                                    + noTick.get(),
                            "`varve cluster health` shows why"));
        }
        TickObjects.Found found = new TickObjects(store, metadataShard).find();
        long timeMs = found.tick().timeMs();
        RestorePoint point =
                new RestorePoint(
                        name == null ? NAME_BY_TIME.format(Instant.ofEpochMilli(timeMs)) : name,
                        RestorePoint.ONLY,
                        timeMs,
                        metadataShard.generation(),
                        found.shards(),
                        found.partitions(),
                        PointChanges.expiry(store, lifetime));
        if (WholeObjects.putOnce(store, point.key(), MarkerCodec.encode(point))
                instanceof PutOnce.Theirs) {
            if (name == null) {
                throw new Overtaken("another point has this cut's time as its name");
            }
            throw exists(new ObjectName.RestorePoint(point.tick(), name));
        }
        boolean safe = false;
        try {
            requireSafe(
                    point,
                    intent ->
                            !trashBefore.contains(intent)
                                    || found.deletedTopics().contains(intent.topicId()));
            safe = true;
            return point;
        } finally {
            if (!safe) {
                PointChanges.delete(store, point.key());
            }
        }
    }

    private void requireSafe(RestorePoint point, Predicate<ObjectName.Trash> deleted)
            throws ObjectStoreException, RecoveryException, Overtaken {
        Optional<String> late = new LateDeletions(store, point).find(deleted);
        if (late.isPresent()) {
            throw new Overtaken(
                    "objects are deleted sooner than it can name them (is archive.delete.grace.ms very short?): key="
                            + late.get());
        }
        if (ClusterFiles.newestGeneration(store).orElse(0) > point.generation()) {
            throw new RecoveryException(
                    "no restore point was made: a restore has begun a later generation of this cluster");
        }
    }
}
