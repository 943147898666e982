// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.restore;

import io.varve.manifest.metadata.ClusterSettings;
import io.varve.manifest.metadata.HiddenStretch;
import io.varve.manifest.metadata.MetadataFold;
import io.varve.manifest.metadata.MetadataRecords;
import io.varve.manifest.metadata.RestoredOffsets;
import io.varve.manifest.metadata.RetentionGuard;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.recovery.content.TopicPlan;
import io.varve.recovery.retention.RetentionGuards;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// What a restore writes into the new generation's metadata about the lost cluster's settings
/// (decision 0038). Stateless.
public final class RestoredSettings {

    private RestoredSettings() {}

    /// The settings that the cluster of a plan would begin with.
    public static ClusterSettings of(RecoveryPlan plan) {
        return ClusterSettings.of(
                MetadataFold.from(plan.shards().getFirst().first().metadata()).image());
    }

    /// Whether [#records] replace this record of the lost cluster.
    static boolean replaces(ConfigRecord record) {
        return ClusterSettings.isRecord(record)
                || RetentionGuard.isRecord(record)
                || HiddenStretch.isRecord(record)
                || RestoredOffsets.isRecord(record);
    }

    /// @param lost the metadata of the lost cluster
    static List<byte[]> records(ObjectStore store, MetadataImage lost, List<TopicPlan> topics)
            throws ObjectStoreException {
        ClusterSettings settings = ClusterSettings.of(lost);
        List<ApiMessageAndVersion> records = new ArrayList<>(settings.restoredRecords());
        ParallelReads.map(
                        topics,
                        topic ->
                                RetentionGuards.of(store, settings, topic)
                                        .map(guard -> guard.record(topic.id())))
                .forEach(record -> record.ifPresent(records::add));
        if (topics.stream()
                .anyMatch(topic -> topic.name().equals(Topic.GROUP_METADATA_TOPIC_NAME))) {
            records.add(RestoredOffsets.unopened());
        }
        Map<Uuid, TopicPlan> alive = new HashMap<>();
        topics.forEach(topic -> alive.put(topic.id(), topic));
        for (Uuid id :
                HiddenStretch.all(lost.configs()).stream()
                        .map(HiddenStretch::topicId)
                        .distinct()
                        .toList()) {
            TopicPlan topic = alive.get(id);
            records.addAll(
                    HiddenStretch.records(
                            topic == null
                                    ? HiddenStretch.of(lost.configs(), id)
                                    : topic.stretchesFor(id, lost.configs())));
        }
        return records.stream().map(MetadataRecords::serialize).toList();
    }
}
