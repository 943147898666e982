// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.coordinator;

import io.varve.broker.metadata.ClusterMetadata;
import io.varve.manifest.metadata.RestoredOffsets;
import java.time.InstantSource;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;

/// Kafka's settings of the group coordinator, with one difference: after a restore, no offset
/// expires until the cluster has run for `offsets.retention.minutes`. Otherwise a bucket that lay
/// for a week would lose its groups at the first check. Thread-safe.
final class RestoredGroupConfig extends GroupCoordinatorConfig {
    private final ClusterMetadata metadata;
    private final InstantSource clock;

    RestoredGroupConfig(AbstractConfig config, ClusterMetadata metadata, InstantSource clock) {
        super(config);
        this.metadata = metadata;
        this.clock = clock;
    }

    /// The coordinator asks at every check.
    @Override
    public long offsetsRetentionMs() {
        long retentionMs = super.offsetsRetentionMs();
        return RestoredOffsets.areKept(metadata.image().configs(), retentionMs, clock.millis())
                ? Long.MAX_VALUE
                : retentionMs;
    }
}
