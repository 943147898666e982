// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.status;

import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.Route;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.metadata.TopicPolicies;
import io.varve.broker.peers.SettingsCalls;
import io.varve.manifest.metadata.ClusterSettings;
import io.varve.manifest.metadata.RetentionGuard;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;

/// The routes about retention holds of restored topics. Thread-safe.
public record RetentionRoutes(
        ClusterMetadata metadata,
        TopicPolicies policies,
        SettingsCalls controller,
        InstantSource clock) {
    /// Answers a [RetentionState].
    public static final String PATH = "/api/v1/retention";

    private static final long RELEASE_LIMIT_S = 30;

    /// Retention as one broker applies it.
    ///
    /// @param held by topic name: why the topic is on hold on this broker
    /// @param topicDefaults by topic key: what a topic that sets nothing gets
    /// @param olderBrokers live brokers that have reported no settings: their version knows no
    ///   holds
    public record RetentionState(
            Map<String, List<String>> held,
            Map<String, String> topicDefaults,
            List<Integer> olderBrokers) {}

    public List<Route> routes() {
        return List.of(
                Route.get(PATH, _ -> HttpAnswer.json(200, state()))
                        .describe(
                                "Restored topics whose retention is on hold", RetentionState.class),
                Route.post(
                                "/api/v1/topics/{name}/retention/resume",
                                query -> release(query.variables().getFirst()))
                        .describe(
                                "End the hold on a topic's retention",
                                AdminRoutes.NamedTopic.class));
    }

    public RetentionState state() {
        MetadataImage image = metadata.image();
        Map<String, List<String>> held = new TreeMap<>();
        RetentionGuard.all(image.configs())
                .forEach((id, guard) -> {
                    TopicImage topic = image.topics().getTopic(id);
                    if (topic != null) {
                        held.put(
                                topic.name(),
                                policies.objections(image, topic, guard, clock.millis()));
                    }
                });
        held.values().removeIf(List::isEmpty);
        Set<Integer> reported = ClusterSettings.reported(image.configs());
        return new RetentionState(
                held,
                policies.defaults(),
                image.cluster().brokers().values().stream()
                        .filter(broker -> !broker.fenced() && !reported.contains(broker.id()))
                        .map(BrokerRegistration::id)
                        .sorted()
                        .toList());
    }

    private HttpAnswer release(String name) throws InterruptedException {
        Optional<TopicImage> topic = metadata.topic(name);
        if (topic.isEmpty()) {
            return HttpAnswer.error(
                    404, "no such topic: topic=" + name, "varve topic list shows what there is");
        }
        try {
            controller.release(topic.get().id()).get(RELEASE_LIMIT_S, TimeUnit.SECONDS);
            return HttpAnswer.json(200, new AdminRoutes.NamedTopic(name));
        } catch (ExecutionException | TimeoutException e) {
            return HttpAnswer.error(
                    503,
                    "the controller did not end the hold: topic="
                            + name
                            + ", error="
                            + e.getMessage(),
                    "varve cluster health shows why, try again");
        }
    }
}
