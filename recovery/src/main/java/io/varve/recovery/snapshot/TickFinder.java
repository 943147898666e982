// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.hold.MarkerCodec;
import io.varve.manifest.hold.MarkerStore;
import io.varve.manifest.hold.RestorePoint;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.metadata.RestoreWindow;
import io.varve.manifest.metadata.Tick;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Finds the tick of a time or of a restore point, in whichever generation lived then. Writes
/// nothing. Owner: the caller's thread.
public final class TickFinder {
    /// Some stores count whole seconds, and no two clocks agree.
    private static final Duration CLOCK_SLACK = Duration.ofSeconds(2);

    /// For a bucket of a version without windows. Its grace period keeps less, and plans show that.
    private static final Duration UNKNOWN_WINDOW = Duration.ofDays(1);

    private final ObjectStore store;
    private final Map<Integer, TickLog> logs = new HashMap<>();

    /// The ticks that times have led to. A checkpoint may give the same tick at another place.
    private final Map<Moment.Exact, Tick> found = new HashMap<>();

    public TickFinder(ObjectStore store) {
        this.store = store;
    }

    /// @throws RecoveryException there is no such tick, and the message says what there is
    public Moment.Exact find(Moment.Past moment) throws ObjectStoreException, RecoveryException {
        return switch (moment) {
            case Moment.Exact exact -> exact;
            case Moment.End end -> lastOf(end.generation());
            case Moment.At(Instant time) -> at(time);
            case Moment.Point(String name) -> point(name);
            case Moment.Before record -> before(record);
        };
    }

    /// When the tick at a place began, by the controller's clock.
    public long timeMsOf(Moment.Exact place) throws ObjectStoreException, RecoveryException {
        Tick known = found.get(place);
        return (known != null ? known : BucketSnapshot.outline(store, place).tick().orElseThrow())
                .timeMs();
    }

    /// The tick at a place, if its generation has no later one.
    Optional<Tick> ifLast(Moment.Exact place) throws ObjectStoreException, RecoveryException {
        return log(Lineage.read(store), place.generation())
                .newest()
                .flatMap(TickLog.Stretch::last)
                .filter(last -> last.tick().equals(found.get(place)))
                .map(TickLog.Found::tick);
    }

    /// The last tick of a generation that has ended.
    ///
    /// @throws RecoveryException the bucket has none
    public Moment.Exact lastOf(int generation) throws ObjectStoreException, RecoveryException {
        return log(Lineage.read(store), generation)
                .newest()
                .flatMap(TickLog.Stretch::last)
                .map(TickLog.Found::place)
                .orElseThrow(() ->
                        new RecoveryException(
                                "the bucket has no cut of a generation: generation=" + generation));
    }

    /// A generation's tick at a time, or else its first one after that; empty when the bucket has
    /// none.
    public Optional<Moment.Exact> firstOf(int generation, Instant from)
            throws ObjectStoreException, RecoveryException {
        TickLog log = log(Lineage.read(store), generation);
        return (log.tellsOf(from) ? log.before(from) : log.from(from)).map(TickLog.Found::place);
    }

    /// A generation's first tick that was taken at or after a time; empty when the bucket has none.
    public Optional<Moment.Exact> takenFrom(int generation, long timeMs)
            throws ObjectStoreException, RecoveryException {
        return log(Lineage.read(store), generation)
                .from(Instant.ofEpochMilli(timeMs), found -> found.tick().timeMs() >= timeMs)
                .map(TickLog.Found::place);
    }

    private Moment.Exact at(Instant time) throws ObjectStoreException, RecoveryException {
        Lineage lineage = Lineage.read(store);
        List<Integer> lived = lineage.lived(store);
        RestorableTimes times =
                window(lineage, lived)
                        .orElseThrow(() ->
                                new RecoveryException(
                                        "the bucket has no cut, so only its newest state can be restored: an earlier version wrote it, or the cluster never ran"));
        if (time.isAfter(times.now().plus(CLOCK_SLACK))) {
            throw refused("this time is in the future", time, ", now=" + times.now());
        }
        if (time.isBefore(times.from()) && !time.equals(times.newestTick())) {
            throw refused(
                    "this time is before the restore window",
                    time,
                    ", restore.window.ms=" + times.window().toMillis());
        }
        for (int generation : lived.reversed()) {
            TickLog.Found meant = log(lineage, generation).meantBy(time).orElse(null);
            if (meant != null) {
                found.put(meant.place(), meant.tick());
                return meant.place();
            }
            if (ClusterFiles.cut(store, generation)
                            .filter(cut -> cut.createdAtMs() <= time.toEpochMilli())
                            .isPresent()
                    && !log(lineage, generation).hasItsStart()) {
                break; // an older generation's last tick would hide all that this one did
            }
        }
        throw refused("the bucket has no cut as old as this time", time, "");
    }

    private Moment.Exact before(Moment.Before record)
            throws ObjectStoreException, RecoveryException {
        Lineage lineage = Lineage.read(store);
        List<Integer> lived = lineage.lived(store);
        Optional<RestorableTimes> times = window(lineage, lived);
        Optional<TickLog.Found> meant =
                times.isPresent() && lived.contains(record.generation())
                        ? log(lineage, record.generation())
                                .beforeOffset(record.metadataOffset(), times.get().from())
                        : Optional.empty();
        if (meant.isEmpty()) {
            throw new RecoveryException(
                    new Failure(
                            "the restore window has no such cut",
                            "cut=" + record.name(),
                            "`varve recover list` shows what can be restored"));
        }
        found.put(meant.get().place(), meant.get().tick());
        return meant.get().place();
    }

    private RecoveryException refused(String fact, Instant time, String values)
            throws ObjectStoreException, RecoveryException {
        List<String> points =
                MarkerStore.pointNames(store).stream().map(ObjectName.RestorePoint::name).toList();
        return new RecoveryException(
                new Failure(
                        fact,
                        "time=" + time + values,
                        restorable().map(RestorableTimes::text).orElse("no time can be restored")
                                + (points.isEmpty()
                                        ? ""
                                        : "; restore points: " + String.join(", ", points))));
    }

    Optional<RestorableTimes> restorable() throws ObjectStoreException, RecoveryException {
        Lineage lineage = Lineage.read(store);
        List<Integer> lived = lineage.lived(store);
        RestorableTimes times = window(lineage, lived).orElse(null);
        if (times == null) {
            return Optional.empty();
        }
        for (int generation : lived.reversed()) {
            if (log(lineage, generation).tellsOf(times.from())) {
                return Optional.of(times);
            }
        }
        for (int generation : lived) {
            Optional<TickLog.Found> first = log(lineage, generation).from(times.from());
            if (first.isPresent()) {
                return Optional.of(
                        new RestorableTimes(
                                first.get().completeAt(),
                                times.newestTick(),
                                times.now(),
                                times.window(),
                                times.ranUntil(),
                                times.windows()));
            }
        }
        return Optional.empty();
    }

    /// The times by the settings alone, whether or not the cluster is that old.
    private Optional<RestorableTimes> window(Lineage lineage, List<Integer> lived)
            throws ObjectStoreException {
        for (int generation : lived.reversed()) {
            TickLog.Stretch end = log(lineage, generation).newest().orElse(null);
            TickLog.Found newest = end == null ? null : end.last().orElse(null);
            if (end != null && newest != null) {
                Instant now = store.serverTime();
                long ranUntilMs =
                        Math.max(newest.completeAt().toEpochMilli(), lastSignOfLifeMs(generation));
                RestoreWindow kept = RestoreWindow.of(end.image());
                if (kept.cluster().isEmpty()) {
                    kept = RestoreWindow.ofAll(UNKNOWN_WINDOW.toMillis());
                }
                Duration window = Duration.ofMillis(kept.longestMs(ranUntilMs));
                long fromMs =
                        Math.min(
                                kept.oldestOfAnyMs(ranUntilMs).orElse(Long.MAX_VALUE),
                                newest.completeAt().toEpochMilli());
                return Optional.of(
                        new RestorableTimes(
                                Instant.ofEpochMilli(fromMs),
                                Instant.ofEpochMilli(
                                        Math.min(
                                                newest.tick().timeMs(),
                                                newest.completeAt().toEpochMilli())),
                                now,
                                window,
                                Instant.ofEpochMilli(ranUntilMs),
                                RestoreWindow.of(end.image())));
            }
        }
        return Optional.empty();
    }

    /// By the broker's clock too: in a copy, the store's time is that of the copying.
    private long lastSignOfLifeMs(int generation) throws ObjectStoreException {
        long newestMs = 0;
        for (ObjectInfo sign : ClusterFiles.aliveOf(store, generation)) {
            long signMs = sign.lastModified().toEpochMilli();
            try {
                signMs = Math.min(signMs, ClusterFiles.alive(store, sign.key()).writtenAtMs());
            } catch (ObjectStoreException.NotFound | CorruptObjectException _) {
                // the store's time alone
            }
            newestMs = Math.max(newestMs, signMs);
        }
        return newestMs;
    }

    private TickLog log(Lineage lineage, int generation) throws ObjectStoreException {
        TickLog log = logs.get(generation);
        if (log == null) {
            log = TickLog.of(store, lineage.identity().clusterId(), generation);
            logs.put(generation, log);
        }
        return log;
    }

    private Moment.Exact point(String name) throws ObjectStoreException, RecoveryException {
        List<ObjectName.RestorePoint> points = MarkerStore.pointNames(store);
        ObjectName.RestorePoint named =
                points.stream().filter(point -> point.name().equals(name)).findFirst().orElse(null);
        if (named == null) {
            throw new RecoveryException(
                    new Failure(
                            "the bucket has no such restore point",
                            "name="
                                    + name
                                    + ", points="
                                    + points.stream().map(ObjectName.RestorePoint::name).toList(),
                            restorable()
                                    .map(RestorableTimes::text)
                                    .orElse("no time can be restored")));
        }
        RestorePoint point =
                MarkerCodec.restorePoint(WholeObjects.read(store, named.key()), named.key());
        return point.shards().stream()
                .filter(row -> row.shard().isMetadata())
                .map(row -> new Moment.Exact(point.generation(), row.endIndex()))
                .findFirst()
                .orElseThrow(() ->
                        new RecoveryException(
                                "restore point does not name the metadata shard: key="
                                        + named.key()));
    }
}
