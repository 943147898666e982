// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.cluster;

import io.varve.admin.BrokerApi;
import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.broker.feature.status.WindowRoutes;
import io.varve.broker.feature.status.WindowRoutes.TopicWindow;
import io.varve.broker.feature.status.WindowRoutes.Windows;
import io.varve.manifest.metadata.RestoreWindow;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/// Shows and changes how long the bucket keeps what was removed. Owner: one command or one request.
public final class RestoreWindows {
    private final Cluster cluster;
    private final BrokerApi broker;
    private final @Nullable String topic;

    /// @param topic its name, or the id of a deleted one; null for the cluster's window
    public RestoreWindows(Cluster cluster, @Nullable String topic) throws CommandFailure {
        this.cluster = cluster;
        this.broker = cluster.brokers().getFirst();
        this.topic = topic;
    }

    /// Of the cluster, and of every topic that has its own.
    public Windows all() throws CommandFailure {
        return broker.get(WindowRoutes.PATH, Windows.class);
    }

    /// As [#all], without other topics.
    public Windows shown() throws CommandFailure {
        return topic == null ? all() : only(topic, all());
    }

    /// A topic without a window of its own shows the cluster's.
    private Windows only(String name, Windows all) throws CommandFailure {
        List<TopicWindow> own =
                all.topics().stream()
                        .filter(row -> name.equals(row.topic()) || name.equals(row.topicId()))
                        .toList();
        if (own.isEmpty()) {
            try (Admin admin = cluster.admin()) {
                var _ =
                        cluster.ask(
                                "cannot describe topic " + name,
                                name,
                                admin.describeTopics(List.of(name)).allTopicNames());
            }
        }
        return new Windows(all.cluster(), own);
    }

    /// A shorter window takes effect when the old one has passed.
    public void set(long ms) throws CommandFailure {
        String name = topic;
        ConfigResource resource =
                name == null
                        ? new ConfigResource(ConfigResource.Type.BROKER, "")
                        : new ConfigResource(ConfigResource.Type.TOPIC, name);
        AlterConfigOp change =
                new AlterConfigOp(
                        new ConfigEntry(RestoreWindow.KEY, Long.toString(ms)),
                        AlterConfigOp.OpType.SET);
        try (Admin admin = cluster.admin()) {
            KafkaFuture<Void> altered =
                    admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all();
            if (name == null) {
                cluster.ask("cannot set the restore window", altered);
            } else {
                cluster.ask("cannot set the restore window of " + name, name, altered);
            }
        }
    }

    /// Puts a shorter window in force now. What only the old one kept is deleted for good.
    public Windows force() throws CommandFailure {
        return broker.post(
                topic == null
                        ? WindowRoutes.PATH + "/force"
                        : "/api/v1/topics/"
                                + URLEncoder.encode(topic, StandardCharsets.UTF_8)
                                + "/restore-window/force",
                Windows.class);
    }
}
