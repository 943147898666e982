// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.rehearsal;

import io.varve.broker.http.FreeText;
import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.HttpUser;
import io.varve.broker.http.Route;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/// The routes that tell of rehearsals, and start one on this broker. Stateless.
public final class RehearsalRoutes {
    /// Answers [State]; a POST starts a rehearsal first.
    public static final String PATH = "/api/v1/broker/rehearsals";

    /// @param running on this broker; null when none does
    /// @param obstacle why this broker cannot run one; null when it can
    /// @param nextScheduled by `rehearse.cron`, ISO 8601; null when that is off
    /// @param past of the whole cluster, newest first
    public record State(
            @Nullable Running running,
            @Nullable String obstacle,
            @Nullable String nextScheduled,
            List<Past> past) {}

    /// @param step what it has said last
    public record Running(int broker, String startedAt, String step) {}

    /// @param broker, partitions, records null for a rehearsal of an earlier version
    /// @param why it failed; empty if it passed
    public record Past(
            String startedAt,
            String endedAt,
            @Nullable Integer broker,
            boolean scheduled,
            boolean passed,
            @Nullable Long rpoMs,
            @Nullable Long rtoMs,
            @Nullable Long partitions,
            @Nullable Long records,
            String why) {}

    private RehearsalRoutes() {}

    static List<Route> of(RehearsalRuns rehearsals) {
        return List.of(
                Route.get(
                                PATH,
                                query -> {
                                    query.user().requireOnCluster(AclOperation.DESCRIBE);
                                    return answer(rehearsals.state(), query.user());
                                })
                        .with(Route.Access.USER)
                        .describe(
                                "Past rehearsals, and the one that runs on this broker",
                                State.class),
                Route.post(
                                PATH,
                                query -> {
                                    query.user().requireOnCluster(AclOperation.ALTER);
                                    return rehearsals
                                            .startNow()
                                            .map(why ->
                                                    HttpAnswer.error(
                                                            409,
                                                            "cannot rehearse here: " + why,
                                                            ""))
                                            .orElseGet(
                                                    () -> answer(rehearsals.state(), query.user()));
                                })
                        .with(Route.Access.USER)
                        .describe(
                                "Starts a rehearsal on this broker, unless one runs here",
                                State.class));
    }

    private static HttpAnswer answer(State all, HttpUser user) {
        Running running = all.running();
        return HttpAnswer.json(
                200,
                new State(
                        running == null
                                ? null
                                : new Running(
                                        running.broker(),
                                        running.startedAt(),
                                        FreeText.seenBy(user, running.step())),
                        all.obstacle(),
                        all.nextScheduled(),
                        all.past().stream()
                                .map(each ->
                                        new Past(
                                                each.startedAt(),
                                                each.endedAt(),
                                                each.broker(),
                                                each.scheduled(),
                                                each.passed(),
                                                each.rpoMs(),
                                                each.rtoMs(),
                                                each.partitions(),
                                                each.records(),
                                                FreeText.seenBy(user, each.why())))
                                .toList()));
    }
}
