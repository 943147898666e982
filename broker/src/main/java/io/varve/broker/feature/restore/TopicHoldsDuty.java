// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.restore;

import io.varve.archiver.StepResult;
import io.varve.broker.config.BrokerConfig;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.VersionTooNewException;
import io.varve.manifest.metadata.PutBackRow;
import io.varve.manifest.metadata.RestoreWindow;
import io.varve.manifest.metadata.RestoredRow;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.topic.ForgottenTopics;
import io.varve.recovery.topic.TopicHolds;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;

/// Has the controller look after the holds of restored topics, and what those have outlasted. A
/// cluster without restored topics costs two listings each time. Owner: one thread.
public final class TopicHoldsDuty {
    private static final Duration INTERVAL_MIN = Duration.ofSeconds(1);
    private static final Duration INTERVAL_MAX = Duration.ofHours(1);

    private final ObjectStore store;
    private final TopicHolds holds;
    private final Duration remembered;
    private final ClusterMetadata metadata;
    private final BooleanSupplier isController;
    private final InstantSource clock;
    private final long intervalMs;
    private long nextMs;

    /// @param archive nothing is deleted before its grace period, so it is not worth looking more
    ///   often
    public TopicHoldsDuty(
            ObjectStore store,
            int generation,
            ClusterMetadata metadata,
            BooleanSupplier isController,
            InstantSource clock,
            BrokerConfig.Archive archive) {
        long graceMs = archive.deleteGraceMs();
        this.store = store;
        this.holds = new TopicHolds(store, generation);
        this.remembered =
                Duration.ofMillis(archive.topicUndeleteMs()).multipliedBy(2).plusMillis(graceMs);
        this.metadata = metadata;
        this.isController = isController;
        this.clock = clock;
        this.intervalMs = Math.clamp(graceMs, INTERVAL_MIN.toMillis(), INTERVAL_MAX.toMillis());
        this.nextMs = clock.millis() + intervalMs;
    }

    public StepResult step() {
        long nowMs = clock.millis();
        if (nowMs < nextMs || !isController.getAsBoolean()) {
            return new StepResult.Idle(Math.min(intervalMs, Duration.ofMinutes(1).toMillis()));
        }
        nextMs = nowMs + intervalMs;
        MetadataImage image = metadata.image();
        Map<Uuid, String> restored = new HashMap<>();
        image.topics()
                .topicsById()
                .forEach((id, topic) -> {
                    if (RestoredRow.of(image.configs(), new PartitionId(id, 0)).isPresent()
                            || PutBackRow.isIn(image.configs(), id)) {
                        restored.put(id, topic.name());
                    }
                });
        try {
            Duration window = Duration.ofMillis(RestoreWindow.of(image).longestMs(nowMs));
            List<String> damaged = holds.tend(restored, window);
            ForgottenTopics.remove(
                    store, remembered.plus(window), id -> image.topics().getTopic(id) != null);
            return damaged.isEmpty()
                    ? new StepResult.Finished()
                    : new StepResult.Failed(
                            "holds of restored topics stay as they are",
                            new CorruptObjectException(String.join("; ", damaged)));
        } catch (ObjectStoreException | CorruptObjectException | VersionTooNewException e) {
            return new StepResult.Failed("cannot look at the holds of restored topics", e);
        }
    }
}
