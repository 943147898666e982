// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import io.varve.broker.http.FreeText;
import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.HttpQuery;
import io.varve.broker.http.HttpUser;
import io.varve.broker.http.Route;
import io.varve.manifest.metadata.LinkRow;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// The routes about links. Reading takes Describe on the cluster, and a change takes Alter. The
/// audit log has the path of each change, and never the body with its secrets. Thread-safe.
public record LinkRoutes(LinkCalls calls, LinkReports reports) {
    /// Answers [LinkStatus.All].
    public static final String PATH = "/api/v1/links";

    private static final Duration DETACH_LIMIT = Duration.ofSeconds(20);

    /// @param from `HOST:PORT`, with commas between several
    /// @param settings of Kafka's clients, with stores as PEM text
    /// @param topics regular expressions for whole names; none means all
    /// @param groups the same for groups
    /// @param overrides topic settings that count instead of the source's
    public record NewLink(
            String from,
            @Nullable Map<String, String> settings,
            @Nullable List<String> topics,
            @Nullable List<String> groups,
            @Nullable Boolean acls,
            @Nullable Boolean followDeletes,
            @Nullable Map<String, String> overrides) {
        @Override
        public String toString() {
            return "NewLink[" + from + "]";
        }
    }

    /// What is null stays as it is.
    ///
    /// @param acceptLoss aborts the transactions whose lost markers have stopped partitions
    public record NewSource(
            @Nullable String from,
            @Nullable Map<String, String> settings,
            @Nullable Boolean acceptLoss) {
        @Override
        public String toString() {
            return "NewSource[" + from + "]";
        }
    }

    /// @param topics they stay, as ordinary topics
    /// @param notWritableYet those of them whose open transactions are still being aborted
    public record DeletedLink(String name, List<String> topics, List<String> notWritableYet) {}

    /// @param link null when the topic is not linked
    public record TopicLink(String topic, @Nullable String link) {}

    @FunctionalInterface
    private interface Work {
        Object answer(HttpQuery query) throws LinkRefusal, InterruptedException;
    }

    public List<Route> routes() {
        String one = PATH + "/{name}";
        return List.of(
                get(
                                PATH,
                                query ->
                                        new LinkStatus.All(
                                                reports.all().stream()
                                                        .map(link -> seenBy(query.user(), link))
                                                        .toList()))
                        .describe("All links, with their lag and problems", LinkStatus.All.class),
                get(one, this::status)
                        .describe("One link, with its lag and problems", LinkStatus.class),
                post(one, this::create)
                        .describe("Tries a source and creates a link to it", LinkStatus.class)
                        .taking(NewLink.class),
                post(one + "/pause", query -> run(query, new LinkCommand.Pause(name(query))))
                        .describe(
                                "Stops copying, and gives up a promotion that waits",
                                LinkStatus.class),
                post(one + "/resume", this::resume)
                        .describe(
                                "Goes on copying, perhaps with another address or login",
                                LinkStatus.class)
                        .taking(NewSource.class),
                post(
                                one + "/promote",
                                query ->
                                        run(
                                                query,
                                                new LinkCommand.Promote(
                                                        name(query),
                                                        query.parameters().get("topic"),
                                                        query.flag("force"))))
                        .describe(
                                "Begins to make linked topics writable; the link's status shows what it waits for",
                                LinkStatus.class,
                                "topic: a regular expression; without it the whole link",
                                "force: true gives up what has not arrived"),
                post(one + "/delete", this::delete)
                        .describe(
                                "Deletes a link; its topics stay and become writable",
                                DeletedLink.class,
                                "confirm: the link's name"),
                Route.get(
                                "/api/v1/topics/{name}/link",
                                query -> {
                                    query.user()
                                            .require(
                                                    AclOperation.DESCRIBE,
                                                    ResourceType.TOPIC,
                                                    name(query));
                                    return HttpAnswer.json(
                                            200,
                                            new TopicLink(
                                                    name(query),
                                                    reports.linkOf(name(query)).orElse(null)));
                                })
                        .with(Route.Access.USER)
                        .describe("The link that a topic follows", TopicLink.class));
    }

    private static Route get(String path, Work work) {
        return Route.get(path, endpoint(AclOperation.DESCRIBE, work)).with(Route.Access.USER);
    }

    private static Route post(String path, Work work) {
        return Route.post(path, endpoint(AclOperation.ALTER, work)).with(Route.Access.USER);
    }

    private static Route.Endpoint endpoint(AclOperation right, Work work) {
        return query -> {
            query.user().requireOnCluster(right);
            try {
                return HttpAnswer.json(200, work.answer(query));
            } catch (LinkRefusal e) {
                return HttpAnswer.error(e.status(), e.failure());
            }
        };
    }

    private static String name(HttpQuery query) {
        return query.variables().getFirst();
    }

    private LinkStatus status(HttpQuery query) throws LinkRefusal {
        return seenBy(query.user(), reports.of(name(query)));
    }

    private LinkStatus run(HttpQuery query, LinkCommand command)
            throws LinkRefusal, InterruptedException {
        calls.run(command);
        return status(query);
    }

    private LinkStatus create(HttpQuery query) throws LinkRefusal, InterruptedException {
        NewLink wish = query.json(NewLink.class);
        var options =
                new LinkRow.Options(
                        Objects.requireNonNullElse(wish.topics(), List.of()),
                        Objects.requireNonNullElse(wish.groups(), List.of()),
                        Boolean.TRUE.equals(wish.acls()),
                        Boolean.TRUE.equals(wish.followDeletes()),
                        Objects.requireNonNullElse(wish.overrides(), Map.of()));
        return run(
                query,
                new LinkCommand.Create(
                        name(query),
                        Objects.requireNonNullElse(wish.from(), ""),
                        Objects.requireNonNullElse(wish.settings(), Map.of()),
                        options));
    }

    private LinkStatus resume(HttpQuery query) throws LinkRefusal, InterruptedException {
        NewSource wish =
                query.body().length == 0
                        ? new NewSource(null, null, null)
                        : query.json(NewSource.class);
        return run(
                query,
                new LinkCommand.Resume(
                        name(query),
                        wish.from(),
                        wish.settings(),
                        Boolean.TRUE.equals(wish.acceptLoss())));
    }

    private DeletedLink delete(HttpQuery query) throws LinkRefusal, InterruptedException {
        String name = name(query);
        if (!name.equals(query.parameters().get("confirm"))) {
            throw new IllegalArgumentException(
                    "nothing was changed, because the name was not confirmed; give confirm="
                            + name);
        }
        List<String> topics = reports.readOnlyTopics(name);
        calls.run(new LinkCommand.Delete(name));
        reports.awaitWritable(name, DETACH_LIMIT);
        return new DeletedLink(
                name,
                visible(query.user(), topics),
                visible(query.user(), reports.readOnlyTopics(name)));
    }

    private static List<String> visible(HttpUser user, List<String> topics) {
        return topics.stream().filter(topic -> maySee(user, topic)).toList();
    }

    private static boolean maySee(HttpUser user, String topic) {
        return user.may(AclOperation.DESCRIBE, ResourceType.TOPIC, topic);
    }

    /// Without the topics and groups that the user may not describe.
    private static LinkStatus seenBy(HttpUser user, LinkStatus link) {
        UnaryOperator<List<String>> texts =
                lines ->
                        lines.stream().map(line -> FreeText.seenBy(user, line)).distinct().toList();
        return new LinkStatus(
                link.name(),
                link.state(),
                link.source(),
                link.sourceClusterId(),
                link.options(),
                link.secrets(),
                link.lagRecords(),
                link.lagMs(),
                link.groups(),
                link.problems().stream()
                        .map(problem ->
                                problem.topic() != null && maySee(user, problem.topic())
                                        ? problem
                                        : new LinkStatus.Problem(
                                                problem.kind(),
                                                null,
                                                problem.topic() == null
                                                        ? FreeText.seenBy(user, problem.message())
                                                        : FreeText.HIDDEN))
                        .distinct()
                        .toList(),
                texts.apply(link.notes()),
                texts.apply(link.waitingFor()),
                link.topics().stream().filter(topic -> maySee(user, topic.topic())).toList(),
                visible(user, link.promotedTopics()));
    }
}
