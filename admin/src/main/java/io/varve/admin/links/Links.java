// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.links;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.varve.admin.BrokerApi;
import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.admin.cluster.Attempt;
import io.varve.broker.feature.link.LinkRoutes;
import io.varve.broker.feature.link.LinkStatus;
import io.varve.manifest.whole.Json;
import io.varve.recovery.Failure;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The links of a running cluster. Any broker answers for all. Owner: one thread.
public final class Links {
    private static final Duration TOPIC_LIMIT = Duration.ofSeconds(2);

    private final Cluster cluster;

    public Links(Cluster cluster) {
        this.cluster = cluster;
    }

    public LinkStatus.All list() throws CommandFailure {
        return broker().find(LinkRoutes.PATH, LinkStatus.All.class)
                .orElseThrow(() ->
                        new CommandFailure(
                                CommandFailure.Kind.CONFLICT,
                                new Failure(
                                        "the broker is of a version without links",
                                        "upgrade all brokers")));
    }

    public LinkStatus status(String name) throws CommandFailure {
        return broker().get(path(name), LinkStatus.class);
    }

    /// The controller tries the source first, and changes nothing if that fails.
    public LinkStatus create(String name, LinkRoutes.NewLink link) throws CommandFailure {
        var _ = list();
        return post(path(name), link);
    }

    public LinkStatus pause(String name) throws CommandFailure {
        return post(path(name) + "/pause", Map.of());
    }

    public LinkStatus resume(String name, LinkRoutes.NewSource source) throws CommandFailure {
        return post(path(name) + "/resume", source);
    }

    /// Only begins it; [#waitingFor] tells when it has ended.
    ///
    /// @param topics a regular expression; null for the whole link
    public LinkStatus promote(String name, @Nullable String topics, boolean force)
            throws CommandFailure {
        return post(
                path(name)
                        + "/promote?force="
                        + force
                        + (topics == null ? "" : "&topic=" + encoded(topics)),
                Map.of());
    }

    /// What keeps these topics from being writable; empty when they are.
    ///
    /// @throws CommandFailure the promotion was given up, or a topic has stopped
    public static List<String> waitingFor(LinkStatus link, @Nullable String topics)
            throws CommandFailure {
        List<LinkStatus.Topic> left =
                link.topics().stream()
                        .filter(topic -> topics == null || topic.topic().matches(topics))
                        .toList();
        for (LinkStatus.Topic topic : left) {
            if (topic.state() != LinkStatus.State.promoting) {
                throw new CommandFailure(
                        CommandFailure.Kind.CONFLICT,
                        new Failure(
                                "not promoted: topic "
                                        + topic.topic()
                                        + " is "
                                        + topic.state()
                                        + " now",
                                "see `varve link status " + link.name() + "`"));
            }
        }
        if (topics == null ? link.state() == LinkStatus.State.promoted : left.isEmpty()) {
            return List.of();
        }
        return link.waitingFor().isEmpty() ? List.of("a look at the source") : link.waitingFor();
    }

    /// The topics stay, and become writable.
    public LinkRoutes.DeletedLink delete(String name) throws CommandFailure {
        return broker().post(
                        path(name) + "/delete?confirm=" + encoded(name),
                        LinkRoutes.DeletedLink.class);
    }

    /// The link that a topic follows. Also empty when no broker's HTTP listener is reached soon:
    /// whoever describes a topic may reach only Kafka's.
    public Optional<String> of(String topic) {
        return Attempt.begin(
                        TOPIC_LIMIT,
                        () ->
                                broker().get(
                                                "/api/v1/topics/" + encoded(topic) + "/link",
                                                LinkRoutes.TopicLink.class))
                .find()
                .map(LinkRoutes.TopicLink::link);
    }

    private LinkStatus post(String path, Object body) throws CommandFailure {
        return broker().send(
                        "POST", path, Json.LENIENT.valueToTree(body).toString().getBytes(UTF_8))
                .as(LinkStatus.class);
    }

    private BrokerApi broker() throws CommandFailure {
        return cluster.brokers().getFirst();
    }

    private static String path(String name) {
        return LinkRoutes.PATH + "/" + encoded(name);
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20");
    }
}
