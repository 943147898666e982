// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.status;

import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.Route;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.metadata.TopicPolicies;
import io.varve.broker.peers.SettingsCalls;
import io.varve.manifest.metadata.RestoreWindow;
import io.varve.manifest.metadata.WindowRow;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;

/// The routes that show the restore windows and force a shorter one. Thread-safe.
public record WindowRoutes(
        ClusterMetadata metadata,
        TopicPolicies policies,
        SettingsCalls controller,
        InstantSource clock) {
    /// Answers [Windows].
    public static final String PATH = "/api/v1/restore-window";

    private static final long FORCE_LIMIT_S = 30;
    private static final Pattern TOPIC_ID = Pattern.compile("[\\w-]{22}");

    /// @param topics those whose window is not the cluster's, by name
    public record Windows(Window cluster, List<TopicWindow> topics) {}

    /// @param setMs in force from `shortenedAtMs` on
    /// @param shortenedAtMs null when no shortening is pending
    /// @param oldestMs the oldest moment that is kept; null when none is
    public record Window(
            long inForceMs, long setMs, @Nullable Long shortenedAtMs, @Nullable Long oldestMs) {}

    /// @param topic null when it is deleted
    public record TopicWindow(@Nullable String topic, String topicId, Window window) {}

    public List<Route> routes() {
        return List.of(
                Route.get(PATH, _ -> HttpAnswer.json(200, windows()))
                        .describe(
                                "The restore windows of the cluster and of topics", Windows.class),
                Route.post(PATH + "/force", _ -> force(Uuid.ZERO_UUID))
                        .describe(
                                "Apply a shorter restore window of the cluster at once",
                                Windows.class),
                Route.post(
                                "/api/v1/topics/{name}/restore-window/force",
                                query -> force(query.variables().getFirst()))
                        .describe(
                                "Apply a shorter restore window of a topic at once",
                                Windows.class));
    }

    private Windows windows() {
        RestoreWindow window = policies.window();
        long nowMs = clock.millis();
        return new Windows(
                view(window.clusterRow(), window.oldestMs(nowMs), nowMs),
                window.topics().entrySet().stream()
                        .map(row ->
                                new TopicWindow(
                                        metadata.topic(row.getKey())
                                                .map(TopicImage::name)
                                                .orElse(null),
                                        row.getKey().toString(),
                                        view(
                                                row.getValue(),
                                                window.oldestMs(row.getKey(), nowMs),
                                                nowMs)))
                        .sorted(
                                Comparator.comparing(topic ->
                                        Objects.requireNonNullElse(
                                                topic.topic(), "~" + topic.topicId())))
                        .toList());
    }

    private static Window view(WindowRow row, OptionalLong oldestMs, long nowMs) {
        return new Window(
                row.inForceMs(nowMs),
                row.ms(),
                row.isShortening(nowMs) ? row.untilMs() : null,
                oldestMs.isPresent() ? oldestMs.getAsLong() : null);
    }

    /// A deleted topic is named by its id.
    private HttpAnswer force(String name) throws InterruptedException {
        Optional<Uuid> id = metadata.topic(name).map(TopicImage::id).or(() -> asId(name));
        return id.isPresent()
                ? force(id.get())
                : HttpAnswer.error(
                        404,
                        "no such topic: topic=" + name,
                        "varve topic list shows what there is; name a deleted topic by its id");
    }

    private static Optional<Uuid> asId(String text) {
        return Optional.of(text)
                .filter(TOPIC_ID.asMatchPredicate())
                .map(Uuid::fromString)
                .filter(id -> !Uuid.RESERVED.contains(id));
    }

    private HttpAnswer force(Uuid topicId) throws InterruptedException {
        try {
            controller.forceWindow(topicId, clock.millis()).get(FORCE_LIMIT_S, TimeUnit.SECONDS);
            return HttpAnswer.json(200, windows());
        } catch (ExecutionException | TimeoutException e) {
            return HttpAnswer.error(
                    503,
                    "the controller did not force the window: error=" + e.getMessage(),
                    "varve cluster health shows why, try again");
        }
    }
}
