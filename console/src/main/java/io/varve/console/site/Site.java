// SPDX-License-Identifier: Apache-2.0
package io.varve.console.site;

import io.varve.admin.CommandFailure;
import io.varve.admin.inside.InnerCluster;
import io.varve.admin.inside.InnerClusters;
import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.HttpQuery;
import io.varve.broker.http.HttpUser;
import io.varve.broker.http.LoginForms;
import io.varve.broker.http.Route;
import io.varve.broker.service.BrokerContext;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.governed.Priority;
import io.varve.recovery.Failure;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.AuthorizationException;

/// Makes the console's routes of handlers: gives each request its [Visit], and turns a failure into
/// an error page or a JSON error. Thread-safe.
public final class Site implements AutoCloseable {
    private final Optional<BrokerContext> broker;
    private final Optional<InnerClusters> clusters;
    private final ObjectStore bucket;
    private final InstantSource clock;
    private final Jobs jobs;
    private final List<Runnable> onClose = new CopyOnWriteArrayList<>();

    /// Answers one request; may block.
    @FunctionalInterface
    public interface Handler<T> {
        T answer(Visit visit) throws CommandFailure, IOException, InterruptedException;
    }

    private Site(Optional<BrokerContext> broker, ObjectStore bucket, InstantSource clock) {
        this.broker = broker;
        this.clusters = broker.map(each -> new InnerClusters(each.asUser(), clock));
        this.bucket = bucket;
        this.clock = clock;
        this.jobs = new Jobs(clock);
    }

    public static Site ofBroker(BrokerContext broker) {
        return new Site(Optional.of(broker), broker.bucket(Priority.READ), broker.clock());
    }

    /// For the day on which there is no broker.
    public static Site ofBucket(ObjectStore bucket, InstantSource clock) {
        return new Site(Optional.empty(), bucket, clock);
    }

    /// Empty for a console of a bucket alone.
    public Optional<BrokerContext> broker() {
        return broker;
    }

    /// It knows no users: check the right before reading it for one.
    public ObjectStore bucket() {
        return bucket;
    }

    public InstantSource clock() {
        return clock;
    }

    public Jobs jobs() {
        return jobs;
    }

    /// The cluster as a user, for work that outlives its request. The caller closes it.
    public InnerCluster open(HttpUser user) throws CommandFailure, InterruptedException {
        if (clusters.isEmpty()) {
            throw new CommandFailure(
                    CommandFailure.Kind.CONFLICT,
                    new Failure(
                            "this console has only the bucket",
                            "use the console of a broker for this"));
        }
        return clusters.get().open(user);
    }

    /// A page, or a part of one.
    public Route page(String path, Handler<HttpAnswer> handler) {
        return Route.get(path, query -> answer(query, handler, Site::errorPage))
                .with(Route.Access.PAGE);
    }

    /// What a form is sent to. The listener has checked its token.
    public Route form(String path, Handler<HttpAnswer> handler) {
        return Route.post(path, query -> answer(query, handler, Site::errorPage))
                .with(Route.Access.PAGE);
    }

    /// A JSON route that reads.
    ///
    /// @param handler gives a record, or an [HttpAnswer] of its own
    public Route get(String path, Handler<Object> handler) {
        return Route.get(path, json(handler)).with(Route.Access.USER);
    }

    /// As [#get], for one that changes something.
    public Route post(String path, Handler<Object> handler) {
        return Route.post(path, json(handler)).with(Route.Access.USER);
    }

    private Route.Endpoint json(Handler<Object> handler) {
        return query ->
                answer(
                        query,
                        visit -> {
                            Object result = handler.answer(visit);
                            return result instanceof HttpAnswer own
                                    ? own
                                    : HttpAnswer.json(200, result);
                        },
                        (_, problem) ->
                                HttpAnswer.error(
                                        problem.status(), problem.message(), problem.remedy()));
    }

    private HttpAnswer answer(
            HttpQuery query,
            Handler<HttpAnswer> handler,
            BiFunction<Visit, Problem, HttpAnswer> failed)
            throws InterruptedException {
        try (Visit visit = new Visit(this, query)) {
            try {
                return handler.answer(visit);
            } catch (CommandFailure
                    | IOException
                    | AuthorizationException
                    | IllegalArgumentException e) {
                return failed.apply(visit, Problem.of(e));
            }
        }
    }

    private static HttpAnswer errorPage(Visit visit, Problem problem) {
        return visit.render(problem.status(), visit.isPart() ? "parts/failure" : "error", problem);
    }

    /// The files, the login, the jobs, and the page for paths that do not exist.
    public List<Route> ownRoutes() {
        return Stream.concat(JobRoutes.of(this).stream(), frameRoutes().stream()).toList();
    }

    private List<Route> frameRoutes() {
        return List.of(
                Assets.route(),
                Assets.openApi(),
                page(
                                LoginForms.LOGIN,
                                visit ->
                                        visit.render(
                                                "login",
                                                new LoginPage(
                                                        visit.parameter("next").orElse("/"),
                                                        visit.parameter("why").orElse(""))))
                        .with(Route.Access.OPEN),
                page(
                        Route.ANY_PATH,
                        _ -> {
                            throw new CommandFailure(
                                    CommandFailure.Kind.NOT_FOUND,
                                    new Failure(
                                            "there is no page at this address",
                                            "choose one from the menu"));
                        }));
    }

    /// @param why see [LoginForms#LOGIN]
    public record LoginPage(String next, String why) {}

    /// Runs this when the console ends, to stop background work.
    public void onClose(Runnable stop) {
        onClose.add(stop);
    }

    @Override
    public void close() {
        jobs.close();
        onClose.forEach(Runnable::run);
    }
}
