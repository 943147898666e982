// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.status;

import com.fasterxml.jackson.databind.JsonNode;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.varve.broker.http.AdminView;
import io.varve.broker.http.AdminView.RestoreRefusedException;
import io.varve.broker.http.AdminView.UnavailableException;
import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.HttpQuery;
import io.varve.broker.http.HttpUser;
import io.varve.broker.http.Route;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;

/// The routes that every broker has: metrics, health, and `/api/v1`.
public final class AdminRoutes {
    private static final Pattern NAMING = Pattern.compile("^varve_(topic|group)_");

    private AdminRoutes() {}

    record NewLeader(int shard, int leader) {}

    record NamedTopic(String topic) {}

    /// @param notReady why the broker cannot serve now; empty when it can
    /// @param disk how full it is, and what follows
    public static List<Route> of(
            AdminView view,
            PrometheusMeterRegistry metrics,
            Supplier<Optional<String>> notReady,
            Supplier<AdminView.DiskState> disk) {
        return List.of(
                Route.get(
                        "/metrics",
                        query ->
                                HttpAnswer.text(
                                        200,
                                        "text/plain; version=0.0.4; charset=utf-8",
                                        readable(metrics.scrape(), query.user()))),
                Route.get("/health/live", query -> HttpAnswer.json(200, Map.of("live", true))),
                Route.get("/health/ready", query -> ready(notReady.get())),
                Route.get("/api/v1/cluster", query -> HttpAnswer.json(200, view.cluster()))
                        .describe("Which cluster and broker this is", AdminView.ClusterInfo.class),
                Route.get("/api/v1/cluster/state", query -> HttpAnswer.json(200, view.state()))
                        .describe("Brokers and shards", AdminView.ClusterState.class),
                Route.get("/api/v1/disk", query -> HttpAnswer.json(200, disk.get()))
                        .describe("How full this broker's disk is", AdminView.DiskState.class),
                Route.get("/api/v1/jobs", query -> HttpAnswer.json(200, view.jobs()))
                        .describe("This broker's background jobs that fail", AdminView.Jobs.class),
                Route.post("/api/v1/shards/{shard}/leader", query -> moveLeader(view, query))
                        .describe(
                                "Hand over a shard that this broker leads",
                                NewLeader.class,
                                "to: id of the new leader"),
                Route.get("/api/v1/brokers/{broker}/shards", query -> carried(view, query))
                        .describe(
                                "The shards that a broker carries", AdminView.CarriedShards.class),
                Route.post("/api/v1/brokers/{broker}/drain", query -> drain(view, query, true))
                        .describe("Move all shards off a broker", AdminView.CarriedShards.class),
                Route.post("/api/v1/brokers/{broker}/undrain", query -> drain(view, query, false))
                        .describe("Let a broker carry shards again", AdminView.CarriedShards.class),
                Route.get(
                                "/api/v1/topics/{name}/storage",
                                query -> storage(view, query.variables().getFirst()))
                        .describe(
                                "Offsets in each tier, of the partitions that this broker leads",
                                AdminView.TopicStorage.class),
                Route.get("/api/v1/archive/status", query -> HttpAnswer.json(200, view.archive()))
                        .describe(
                                "How far this broker's shards are in the bucket",
                                AdminView.ArchiveStatus.class),
                Route.post("/api/v1/archive/flush", query -> flush(view, query))
                        .describe(
                                "Put all acknowledged records of the shards that this broker leads into the bucket",
                                AdminView.Flushed.class,
                                "topic: only this topic",
                                "segments: true to write segment objects too"),
                Route.post("/api/v1/topics/{name}/restore", query -> restore(view, query))
                        .describe(
                                "Open a topic that `varve recover run` has copied into the bucket",
                                NamedTopic.class,
                                "check: true to ask only whether it can be done")
                        .taking(JsonNode.class));
    }

    /// Series that name a topic or a group take Describe on the cluster. Clients' own are among
    /// them: a client's id has its group in it.
    public static String readable(String metrics, HttpUser user) {
        return user.mayOnCluster(AclOperation.DESCRIBE)
                ? metrics
                : metrics.lines()
                        .filter(NAMING.asPredicate().negate())
                        .collect(Collectors.joining("\n", "", "\n"));
    }

    private static HttpAnswer ready(Optional<String> reason) {
        return reason.isEmpty()
                ? HttpAnswer.json(200, Map.of("ready", true))
                : HttpAnswer.json(503, Map.of("ready", false, "reason", reason.get()));
    }

    private static HttpAnswer storage(AdminView view, String topic) {
        return view.storage(topic)
                .map(storage -> HttpAnswer.json(200, storage))
                .orElseGet(() ->
                        HttpAnswer.error(
                                404,
                                "no such topic: topic=" + topic,
                                "varve topic list shows what there is"));
    }

    private static HttpAnswer moveLeader(AdminView view, HttpQuery query)
            throws InterruptedException {
        try {
            int shard = Integer.parseInt(query.variables().getFirst());
            int to = Integer.parseInt(String.valueOf(query.parameters().get("to")));
            view.moveLeader(shard, to);
            return HttpAnswer.json(200, new NewLeader(shard, to));
        } catch (IllegalArgumentException e) {
            return HttpAnswer.error(
                    400,
                    String.valueOf(e.getMessage()),
                    "varve cluster shards shows leaders and replicas");
        } catch (UnavailableException e) {
            return HttpAnswer.error(
                    503,
                    String.valueOf(e.getMessage()),
                    "varve cluster health shows why, try again");
        }
    }

    private static HttpAnswer drain(AdminView view, HttpQuery query, boolean drained)
            throws InterruptedException {
        try {
            int broker = Integer.parseInt(query.variables().getFirst());
            view.drain(broker, drained);
            return carried(view, query);
        } catch (IllegalArgumentException e) {
            return noSuchBroker(e);
        } catch (UnavailableException e) {
            return HttpAnswer.error(
                    503,
                    String.valueOf(e.getMessage()),
                    "varve cluster health shows why, try again");
        }
    }

    private static HttpAnswer carried(AdminView view, HttpQuery query) {
        try {
            return HttpAnswer.json(
                    200, view.carried(Integer.parseInt(query.variables().getFirst())));
        } catch (IllegalArgumentException e) {
            return noSuchBroker(e);
        }
    }

    private static HttpAnswer noSuchBroker(IllegalArgumentException why) {
        return HttpAnswer.error(
                400, String.valueOf(why.getMessage()), "varve cluster brokers shows what there is");
    }

    private static HttpAnswer restore(AdminView view, HttpQuery query) throws InterruptedException {
        String topic = query.variables().getFirst();
        try {
            view.restore(topic, query.body(), query.flag("check"));
            return HttpAnswer.json(200, new NamedTopic(topic));
        } catch (RestoreRefusedException e) {
            return HttpAnswer.error(409, String.valueOf(e.getMessage()), "");
        }
    }

    private static HttpAnswer flush(AdminView view, HttpQuery query) throws InterruptedException {
        try {
            return HttpAnswer.json(
                    200, view.flush(query.parameters().get("topic"), query.flag("segments")));
        } catch (UnavailableException e) {
            return HttpAnswer.error(
                    503,
                    String.valueOf(e.getMessage()),
                    "varve archive status shows which job fails and why");
        }
    }
}
