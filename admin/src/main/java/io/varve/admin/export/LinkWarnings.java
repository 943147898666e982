// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.export;

import io.varve.manifest.metadata.LinkAccidents;
import io.varve.manifest.metadata.LinkRow;
import io.varve.manifest.metadata.LinkedTopic;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.content.TopicPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.apache.kafka.image.ConfigurationsImage;

/// What the export of a linked topic may lack, although the bucket is whole. Stateless.
final class LinkWarnings {
    private LinkWarnings() {}

    /// Empty for a topic that is not linked.
    static List<String> of(ConfigurationsImage configs, TopicPlan topic) {
        LinkedTopic row = LinkedTopic.of(configs, topic.id()).orElse(null);
        if (row == null) {
            return List.of();
        }
        List<String> warnings = new ArrayList<>();
        warnings.add(
                "linked partitions end where the link had got to, each at another moment, so a transaction may be exported in part: link="
                        + row.link());
        LinkRow.of(configs, row.link())
                .ifPresent(link -> {
                    if (link.paused()) {
                        warnings.add(
                                "the link was paused, and later records of its source are missing: link="
                                        + link.name());
                    }
                    if (!link.options().overrides().isEmpty()) {
                        warnings.add(
                                "linked topics have settings that are not their source's: link="
                                        + link.name()
                                        + ", settings="
                                        + new TreeMap<>(link.options().overrides()));
                    }
                });
        if (row.state() == LinkedTopic.State.STOPPED) {
            warnings.add(
                    "the link had stopped copying: topic="
                            + topic.name()
                            + ", problem="
                            + row.reason().split(":", 2)[0]);
        }
        for (PartitionPlan partition : topic.partitions()) {
            String where = "topic=" + topic.name() + ", partition=" + partition.id().partition();
            LinkAccidents accidents = LinkAccidents.of(configs, partition.id());
            accidents
                    .stop()
                    .ifPresent(stop ->
                            warnings.add(
                                    "the link had stopped copying: "
                                            + where
                                            + ", problem="
                                            + stop.kind()));
            if (accidents.missedOffsets() > 0) {
                warnings.add(
                        "records expired at the source before the link fetched them: "
                                + where
                                + ", offsets="
                                + accidents.missedOffsets());
            }
        }
        return warnings;
    }
}
