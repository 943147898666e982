// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.point;

import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.HttpQuery;
import io.varve.broker.http.Route;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.ShardId;
import io.varve.manifest.VersionTooNewException;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.TimeText;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.history.PastOffsets;
import io.varve.recovery.point.PointChanges;
import io.varve.recovery.point.PointDetails;
import io.varve.recovery.point.PointMaker;
import io.varve.recovery.point.PointSummary;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The routes of `varve restore-point` and `varve group seek --as-of`. Any broker answers them, one
/// request at a time: each holds the state of all partitions. Thread-safe.
public final class RestorePointRoutes {
    /// Answers [PointSummary.All]; a POST makes a point, with the parameters `name` and
    /// `expires-in-ms`.
    public static final String PATH = "/api/v1/restore-points";

    /// Answers [PastOffsets] for the parameters `group` and `time`. A POST, because it takes a
    /// tick, and because the right to describe the cluster is none to see groups.
    public static final String PAST_OFFSETS_PATH = "/api/v1/groups/past-offsets";

    private static final Duration TURN_LIMIT = Duration.ofMinutes(2);
    private static final Duration LIFETIME_MAX = Duration.ofDays(100 * 365);

    private final ObjectStore store;
    private final PointMaker maker;
    private final PointMaker.TickSource ticks;
    private final Runnable expiryChanged;
    private final Semaphore turn = new Semaphore(1, true);

    public RestorePointRoutes(
            ObjectStore store,
            ShardId metadataShard,
            PointMaker.TickSource ticks,
            Runnable expiryChanged) {
        this.store = store;
        this.maker = new PointMaker(store, metadataShard, ticks);
        this.ticks = ticks;
        this.expiryChanged = expiryChanged;
    }

    private interface Work {
        Object answer(HttpQuery query)
                throws ObjectStoreException, RecoveryException, InterruptedException;
    }

    public List<Route> routes() {
        return List.of(
                TickRoute.of(ticks),
                Route.get(PATH, inTurn(_ -> PointSummary.readAll(store)))
                        .describe("All restore points", PointSummary.All.class),
                Route.get(
                                PATH + "/{name}",
                                inTurn(query ->
                                        PointDetails.read(store, query.variables().getFirst())))
                        .describe("What a restore point holds", PointDetails.class),
                Route.post(
                                PATH,
                                inTurn(query ->
                                        noted(
                                                maker.create(
                                                        query.parameters().get("name"),
                                                        lifetime(query)))))
                        .describe(
                                "Make a restore point",
                                PointSummary.class,
                                "name: without it, one is made up",
                                "expires-in-ms: how long it is kept; without it, for ever"),
                Route.post(
                                PATH + "/{name}/keep",
                                inTurn(query ->
                                        noted(
                                                PointChanges.keep(
                                                        store,
                                                        query.variables().getFirst(),
                                                        lifetime(query)))))
                        .describe(
                                "Change how long a restore point is kept",
                                PointSummary.class,
                                "expires-in-ms: how long it is kept; without it, for ever"),
                Route.post(
                                PATH + "/{name}/drop",
                                inTurn(query ->
                                        PointChanges.drop(
                                                store,
                                                query.variables().getFirst(),
                                                query.flag("check"))))
                        .describe(
                                "Drop a restore point",
                                PointSummary.class,
                                "check: true to change nothing"),
                Route.post(PAST_OFFSETS_PATH, inTurn(this::pastOffsets))
                        .describe(
                                "A group's offsets at an earlier time",
                                PastOffsets.class,
                                "group: its name",
                                "time: as for `varve group seek --as-of`"));
    }

    private PastOffsets pastOffsets(HttpQuery query)
            throws ObjectStoreException, RecoveryException, InterruptedException {
        String group = query.parameters().get("group");
        String time = query.parameters().get("time");
        if (group == null || time == null) {
            throw new IllegalArgumentException("give the parameters group and time");
        }
        Instant asOf = TimeText.parse(time, store.serverTime(), ZoneOffset.UTC);
        var _ = ticks.takeNow(); // without it, the answer says how far the bucket goes
        return PastOffsets.read(store, group, asOf);
    }

    private PointSummary noted(PointSummary point) {
        if (point.expiresAt() != null) {
            expiryChanged.run();
        }
        return point;
    }

    private static @Nullable Duration lifetime(HttpQuery query) {
        String text = query.parameters().get("expires-in-ms");
        if (text == null) {
            return null;
        }
        if (!text.matches("[1-9][0-9]{0,17}") || Long.parseLong(text) > LIFETIME_MAX.toMillis()) {
            throw new IllegalArgumentException(
                    "not a time from 1 ms to 100 years: expires-in-ms=" + text);
        }
        return Duration.ofMillis(Long.parseLong(text));
    }

    private Route.Endpoint inTurn(Work work) {
        return query -> {
            if (!turn.tryAcquire(TURN_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
                return HttpAnswer.error(
                        503, "broker is busy with restore points or past offsets", "try again");
            }
            try {
                return HttpAnswer.json(200, work.answer(query));
            } catch (RecoveryException | CorruptObjectException | VersionTooNewException e) {
                return HttpAnswer.error(409, String.valueOf(e.getMessage()), "");
            } catch (ObjectStoreException e) {
                return HttpAnswer.error(
                        503,
                        "the bucket failed: " + e.getMessage(),
                        "`varve restore-point list` shows what there is; try again");
            } finally {
                turn.release();
            }
        };
    }
}
