// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.content;

import io.varve.manifest.PartitionId;
import io.varve.manifest.metadata.HiddenOffsets;
import io.varve.manifest.metadata.HiddenStretch;
import io.varve.manifest.metadata.MountRow;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.ConfigurationsImage;

/// A topic as a restore would bring it back. Immutable.
///
/// @param configs its own settings
/// @param adopted no metadata named it: it was found in a shard
/// @param partitions by number
public record TopicPlan(
        String name,
        Uuid id,
        SortedMap<String, String> configs,
        boolean adopted,
        List<PartitionPlan> partitions) {
    public TopicPlan {
        configs = Collections.unmodifiableSortedMap(new TreeMap<>(configs));
        partitions = List.copyOf(partitions);
    }

    public TopicPlan(
            String name,
            Uuid id,
            Map<String, String> configs,
            boolean adopted,
            List<PartitionPlan> partitions) {
        this(name, id, new TreeMap<>(configs), adopted, partitions);
    }

    /// The same, with what these stretches hide of it.
    public TopicPlan hiding(Map<PartitionId, HiddenOffsets> hidden) {
        return hidden.isEmpty()
                ? this
                : new TopicPlan(
                        name,
                        id,
                        configs,
                        adopted,
                        partitions.stream()
                                .map(plan ->
                                        plan.hiding(
                                                hidden.getOrDefault(plan.id(), HiddenOffsets.NONE)))
                                .toList());
    }

    /// Its left-out stretches as the topic gets them that is restored from this plan.
    ///
    /// @param configs the metadata that the plan was made of
    public List<HiddenStretch> stretchesFor(Uuid restoredId, ConfigurationsImage configs) {
        Map<Integer, Long> ends = new HashMap<>();
        partitions.forEach(plan -> ends.put(plan.id().partition(), plan.endOffset()));
        return HiddenStretch.of(configs, id).stream()
                .map(stretch ->
                        stretch.inTopic(restoredId, number -> ends.getOrDefault(number, 0L)))
                .toList();
    }

    /// Whether its records are, or were, in another cluster's bucket. Its partitions here are
    /// empty.
    public boolean isMounted() {
        return configs.containsKey(MountRow.MARK);
    }

    /// What to say of a mounted topic.
    public String mountNote() {
        return MountRow.note(name, configs);
    }
}
