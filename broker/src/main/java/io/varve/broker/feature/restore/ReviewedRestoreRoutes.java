// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.restore;

import io.varve.broker.cluster.PlanMeter;
import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.HttpQuery;
import io.varve.broker.http.HttpUser;
import io.varve.broker.http.Route;
import io.varve.manifest.VersionTooNewException;
import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.topic.TopicRequest;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.acl.AclOperation;

/// The routes by which a user reads the plan of a restore of topics, and runs exactly that plan,
/// with the user's own rights on topics and groups. Stateless.
public final class ReviewedRestoreRoutes {
    /// Answers [Unfinished].
    public static final String PATH = "/api/v1/broker/topic-restores";

    public static final String REVIEW_PATH = PATH + "/review";
    public static final String RUN_PATH = PATH + "/run";

    /// Restores whose topics are open, and whose groups may still lack their offsets.
    public record Unfinished(Map<String, TopicRestoreView.Outcome> runs) {}

    private interface Step {
        Object of(TopicRequest request, RestoreRights rights)
                throws RecoveryException, IOException, InterruptedException;
    }

    private ReviewedRestoreRoutes() {}

    static List<Route> of(TopicRestores view, InstantSource clock) {
        return List.of(
                Route.get(PATH, query -> unfinished(view, query.user()))
                        .with(Route.Access.USER)
                        .describe("Restores of topics that were not finished", Unfinished.class),
                Route.post(
                                REVIEW_PATH,
                                query ->
                                        answer(
                                                query,
                                                (request, rights) ->
                                                        review(view, request, rights, clock)))
                        .with(Route.Access.USER)
                        .describe(
                                "Plans a restore of topics on this broker; changes nothing",
                                RestoreReview.class)
                        .taking(TopicRequest.class),
                Route.post(RUN_PATH, query -> run(view, query))
                        .with(Route.Access.USER)
                        .describe(
                                "Opens the topics of a restore, if its plan is still the same; sets no offsets of groups",
                                TopicRestoreView.Outcome.class,
                                "run: a new name for this restore, of up to 64 letters and digits",
                                "fingerprint: of the plan")
                        .taking(TopicRequest.class));
    }

    private static RestoreReview review(
            TopicRestores restores, TopicRequest request, RestoreRights rights, InstantSource clock)
            throws RecoveryException, IOException, InterruptedException {
        restores.requireAllCanBorrow();
        TopicRestoreJob job = restores.plan("review", request, rights::require, false);
        return RestoreReview.of(job.plan(), job.preview(clock.millis()));
    }

    private static HttpAnswer unfinished(TopicRestores view, HttpUser user) throws IOException {
        user.requireOnCluster(AclOperation.DESCRIBE);
        Map<String, TopicRestoreView.Outcome> runs = new TreeMap<>(view.unfinished());
        runs.values().removeIf(outcome -> !new RestoreRights(user).maySee(outcome));
        return HttpAnswer.json(200, new Unfinished(runs));
    }

    private static HttpAnswer run(TopicRestores view, HttpQuery query)
            throws IOException, InterruptedException {
        query.user().requireOnCluster(AclOperation.ALTER);
        String run = query.parameters().getOrDefault("run", "");
        String fingerprint = query.parameters().getOrDefault("fingerprint", "");
        // The outcome of another user's restore must not be told.
        if (view.unfinished().containsKey(run)) {
            return HttpAnswer.error(
                    409, "a restore of this name is not finished: run=" + run, "give a new name");
        }
        return answer(
                query,
                (request, rights) ->
                        view.run(
                                run,
                                request,
                                plan -> {
                                    rights.require(plan);
                                    if (!RestoreReview.fingerprint(plan).equals(fingerprint)) {
                                        throw new RecoveryException(
                                                new Failure(
                                                        "nothing was restored, because the topics or their groups have changed since the plan was made",
                                                        "plan again"));
                                    }
                                }));
    }

    private static HttpAnswer answer(HttpQuery query, Step step) throws InterruptedException {
        query.user().requireOnCluster(AclOperation.ALTER);
        TopicRequest request = TopicRestoreRoutes.request(query);
        RestoreRights rights = new RestoreRights(query.user());
        rights.require(request);
        try {
            return HttpAnswer.json(200, step.of(request, rights));
        } catch (PlanMeter.TooLarge e) {
            return HttpAnswer.error(
                    409,
                    String.valueOf(e.getMessage()),
                    "`varve recover run --topic` makes it on its own machine");
        } catch (RecoveryException e) {
            return HttpAnswer.error(409, e.forPages());
        } catch (VersionTooNewException e) {
            return HttpAnswer.error(409, Failure.of(e));
        } catch (IOException e) {
            return HttpAnswer.error(503, String.valueOf(e.getMessage()), "try again");
        }
    }
}
