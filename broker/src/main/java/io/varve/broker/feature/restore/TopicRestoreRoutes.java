// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.restore;

import com.fasterxml.jackson.databind.JsonNode;
import io.varve.broker.cluster.PlanMeter;
import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.HttpQuery;
import io.varve.broker.http.Route;
import io.varve.broker.metadata.TopicsToRestore;
import io.varve.manifest.VersionTooNewException;
import io.varve.manifest.whole.Json;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.topic.TopicRequest;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The routes of `varve topic undelete` and `varve recover run --topic`. Stateless.
public final class TopicRestoreRoutes {

    /// Followed by the name of a run.
    public static final String PATH = "/api/v1/topic-restores/";

    private static final Logger LOG = LoggerFactory.getLogger(TopicRestoreRoutes.class);

    private TopicRestoreRoutes() {}

    record NamedRun(String run) {}

    private interface Step {
        Object of(String run) throws RecoveryException, IOException, InterruptedException;
    }

    static List<Route> of(TopicRestores view, InstantSource clock) {
        String path = PATH + "{run}";
        return List.of(
                Route.get(path, query -> answer(query, view::state))
                        .describe(
                                "What an earlier try of a topic restore did",
                                TopicRestoreView.State.class),
                Route.post(
                                path + "/plan",
                                query ->
                                        answer(
                                                query,
                                                run -> plan(view, run, request(query), clock)))
                        .describe("Plan a restore of topics", TopicRestoreView.Planning.class)
                        .taking(TopicRequest.class),
                Route.post(
                                path + "/run",
                                query ->
                                        answer(
                                                query,
                                                run -> view.run(run, request(query), _ -> {})))
                        .describe("Restore topics", TopicRestoreView.Outcome.class)
                        .taking(TopicRequest.class),
                Route.post(
                                path + "/open",
                                query ->
                                        answer(
                                                query,
                                                run -> {
                                                    view.open(
                                                            TopicsToRestore.fromJson(query.body()),
                                                            query.flag("check"));
                                                    return new NamedRun(run);
                                                }))
                        .describe(
                                "Open topics that `varve recover run` has copied into the bucket",
                                NamedRun.class,
                                "check: true to ask only whether it can be done")
                        .taking(JsonNode.class),
                Route.post(
                                path + "/finish",
                                query ->
                                        answer(
                                                query,
                                                run -> {
                                                    view.finish(run);
                                                    return new NamedRun(run);
                                                }))
                        .describe("Forget the outcome of a topic restore", NamedRun.class));
    }

    private static TopicRestoreView.Planning plan(
            TopicRestores restores, String run, TopicRequest request, InstantSource clock)
            throws RecoveryException, IOException, InterruptedException {
        try {
            TopicRestoreJob job = restores.plan(run, request, _ -> {}, true);
            job.requireWhole();
            return new TopicRestoreView.Planning(job.preview(clock.millis()));
        } catch (PlanMeter.TooLarge e) {
            LOG.warn("a restore of topics is left to its command: {}", e.getMessage());
            return new TopicRestoreView.Planning(null);
        }
    }

    static TopicRequest request(HttpQuery query) {
        try {
            return Json.LENIENT.readValue(query.body(), TopicRequest.class);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "not a request to restore topics: " + e.getMessage(), e);
        }
    }

    private static HttpAnswer answer(HttpQuery query, Step step) throws InterruptedException {
        String run = query.variables().getFirst();
        if (!run.matches("\\w{1,64}")) {
            return HttpAnswer.error(
                    400, "not the name of a run: run=" + run, "give up to 64 letters and digits");
        }
        try {
            return HttpAnswer.json(200, step.of(run));
        } catch (RecoveryException | VersionTooNewException e) {
            return HttpAnswer.error(409, String.valueOf(e.getMessage()), "");
        } catch (IOException | PlanMeter.TooLarge e) {
            return HttpAnswer.error(
                    503,
                    String.valueOf(e.getMessage()),
                    "run the command again, it goes on where it was");
        }
    }
}
