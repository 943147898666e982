// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.coordinator;

import com.yammer.metrics.core.MetricsRegistry;
import java.time.InstantSource;
import java.util.Optional;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.GroupCoordinatorService;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorMetrics;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorRuntimeMetrics;
import org.apache.kafka.server.authorizer.Authorizer;

/// Builds Kafka's group coordinator. Stateless.
final class KafkaCoordinator {
    private KafkaCoordinator() {}

    /// @param config Kafka's `group.*` and `offsets.*` keys
    /// @param metrics Kafka's own registry; closed by whoever made it
    /// @param authorizer decides which topics a subscription by pattern may match
    static GroupCoordinatorService build(
            int nodeId,
            InstantSource clock,
            GroupCoordinatorConfig config,
            PartitionWriter writer,
            CoordinatorLoader<CoordinatorRecord> loader,
            Metrics metrics,
            Optional<Plugin<Authorizer>> authorizer,
            ShareParts shares) {
        return new GroupCoordinatorService.Builder(nodeId, config)
                .withTime(new BrokerTime(clock))
                .withTimer(new SleepingTimer("group-timer"))
                .withLoader(loader)
                .withWriter(writer)
                .withCoordinatorRuntimeMetrics(new GroupCoordinatorRuntimeMetrics(metrics))
                .withGroupCoordinatorMetrics(
                        new GroupCoordinatorMetrics(new MetricsRegistry(), metrics))
                .withGroupConfigManager(shares.configs())
                .withPersister(shares.states())
                .withAuthorizerPlugin(authorizer)
                .withPartitionMetadataClient(shares.ends())
                .build();
    }
}
