// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.undo;

import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.HttpQuery;
import io.varve.broker.http.Route;
import io.varve.manifest.VersionTooNewException;
import io.varve.manifest.whole.Json;
import io.varve.recovery.RecoveryException;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;

/// The routes of the undos that leave a topic in its place. Stateless.
public final class UndoRoutes {
    public static final String PLAN_PATH = "/api/v1/broker/record-undos/plan";
    public static final String RUN_PATH = "/api/v1/broker/record-undos/run";

    private UndoRoutes() {}

    public static List<Route> of(RecordUndos undos) {
        return List.of(
                Route.post(PLAN_PATH, query -> answer(undos, query, false))
                        .with(Route.Access.USER)
                        .describe(
                                "Plans putting deleted records back, or leaving out a stretch of time; changes nothing",
                                UndoReport.class)
                        .taking(UndoRequest.class),
                Route.post(RUN_PATH, query -> answer(undos, query, true))
                        .with(Route.Access.USER)
                        .describe(
                                "Puts deleted records back, or leaves out a stretch of time; writes no keys of compacted topics",
                                UndoReport.class)
                        .taking(UndoRequest.class));
    }

    private static HttpAnswer answer(RecordUndos undos, HttpQuery query, boolean runs)
            throws InterruptedException {
        query.user().requireOnCluster(AclOperation.ALTER);
        UndoRequest request;
        try {
            request = Json.LENIENT.readValue(query.body(), UndoRequest.class);
        } catch (IOException e) {
            throw new IllegalArgumentException("not a request for an undo: " + e.getMessage(), e);
        }
        try {
            return HttpAnswer.json(200, undos.undo(request, query.user(), runs));
        } catch (RecoveryException | VersionTooNewException e) {
            return HttpAnswer.error(409, String.valueOf(e.getMessage()), "");
        } catch (IOException e) {
            return HttpAnswer.error(
                    503, String.valueOf(e.getMessage()), "run it again, it goes on where it was");
        }
    }
}
