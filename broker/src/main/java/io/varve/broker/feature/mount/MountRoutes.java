// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.mount;

import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.HttpQuery;
import io.varve.broker.http.Route;
import io.varve.recovery.Failure;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// The routes about mounts. A change takes Alter on the cluster, because brokers then read a bucket
/// with their credentials. Thread-safe.
public record MountRoutes(MountCalls calls) {
    /// Answers [MountStatus.All].
    public static final String PATH = "/api/v1/mounts";

    private static final int TEXT_LENGTH_MAX = 1_000;

    /// @param topic its name at the writer; null for the name of the mount
    /// @param bucketConfig, keyFile absolute paths of files that every broker has
    public record NewMount(
            String bucket,
            @Nullable String topic,
            @Nullable String bucketConfig,
            @Nullable String keyFile) {}

    public record Unmounted(String topic, boolean done) {}

    public List<Route> routes() {
        return Stream.of(
                        Route.get(
                                        PATH,
                                        query ->
                                                HttpAnswer.json(
                                                        200,
                                                        new MountStatus.All(
                                                                calls.statuses(name ->
                                                                        query.user()
                                                                                .may(
                                                                                        AclOperation
                                                                                                .DESCRIBE,
                                                                                        ResourceType
                                                                                                .TOPIC,
                                                                                        name)))))
                                .describe(
                                        "The mounted topics that the user may describe",
                                        MountStatus.All.class),
                        Route.get(
                                        PATH + "/{name}",
                                        query -> status(named(query, AclOperation.DESCRIBE)))
                                .describe(
                                        "A mounted topic, with its staleness and problems",
                                        MountStatus.class),
                        Route.post(PATH + "/{name}", this::mount)
                                .describe(
                                        "Mounts a topic of another cluster's bucket",
                                        MountStatus.class)
                                .taking(NewMount.class),
                        Route.post(PATH + "/{name}/delete", this::unmount)
                                .describe(
                                        "Unmounts a topic; the offsets of groups in it are deleted",
                                        Unmounted.class,
                                        "confirm: the topic's name"))
                .map(route -> route.with(Route.Access.USER))
                .toList();
    }

    private static String named(HttpQuery query, AclOperation right) {
        String name = query.variables().getFirst();
        query.user().require(right, ResourceType.TOPIC, name);
        return name;
    }

    private HttpAnswer status(String name) {
        return calls.statuses(name::equals).stream()
                .findFirst()
                .map(status -> HttpAnswer.json(200, status))
                .orElseGet(() -> refusal(MountCommands.Outcome.notMounted(name)));
    }

    private HttpAnswer mount(HttpQuery query) {
        query.user().requireOnCluster(AclOperation.ALTER);
        String name =
                named(
                        query,
                        query.user().mayOnCluster(AclOperation.CREATE)
                                ? AclOperation.DESCRIBE
                                : AclOperation.CREATE);
        NewMount body = query.json(NewMount.class);
        String topic = Objects.requireNonNullElse(body.topic(), name);
        if (Topic.isInternal(name) || Topic.isInternal(topic)) {
            throw new IllegalArgumentException(
                    "internal topics take no part in mounts: topic=" + topic + ", as=" + name);
        }
        MountCommands.Outcome outcome =
                calls.mount(
                        new MountCommands.Wish(
                                name,
                                topic,
                                text(body.bucket()),
                                file(body.bucketConfig()),
                                file(body.keyFile())));
        return outcome.done() ? status(name) : refusal(outcome);
    }

    private static String text(@Nullable String given) {
        if (given != null && given.length() > TEXT_LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "a URL or a path is too long: limit=" + TEXT_LENGTH_MAX);
        }
        return given == null ? "" : given.strip();
    }

    private static String file(@Nullable String given) {
        String path = text(given);
        if (!path.isEmpty() && !Path.of(path).isAbsolute()) {
            throw new IllegalArgumentException(
                    "a file has no absolute path; give its path on the brokers");
        }
        return path;
    }

    private HttpAnswer unmount(HttpQuery query) {
        query.user().requireOnCluster(AclOperation.ALTER);
        String name = named(query, AclOperation.DESCRIBE);
        if (!name.equals(query.parameters().get("confirm"))) {
            throw new IllegalArgumentException(
                    "nothing was unmounted, because the name was not confirmed; give confirm="
                            + name);
        }
        MountCommands.Outcome outcome = calls.unmount(name);
        return outcome.done() ? HttpAnswer.json(200, new Unmounted(name, true)) : refusal(outcome);
    }

    private static HttpAnswer refusal(MountCommands.Outcome outcome) {
        return HttpAnswer.error(outcome.status(), Failure.received(outcome.message()));
    }
}
