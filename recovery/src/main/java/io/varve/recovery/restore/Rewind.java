// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.restore;

import io.varve.recovery.content.TopicPlan;
import io.varve.recovery.snapshot.Moment;
import io.varve.recovery.snapshot.PresentEnds;
import java.util.List;
import java.util.LongSummaryStatistics;
import org.apache.kafka.common.internals.Topic;

/// What a restore to an earlier place takes back. Immutable.
///
/// @param present the generation that it ends, which need not be that of the place
/// @param offsetsMax the most offsets by which a partition goes back
/// @param offsets the same summed over all topics that come back, without the internal ones
public record Rewind(Moment.Place place, PresentEnds present, long offsetsMax, long offsets) {
    static Rewind of(Moment.Place place, PresentEnds present, List<TopicPlan> topics) {
        LongSummaryStatistics back =
                topics.stream()
                        .filter(topic -> !Topic.isInternal(topic.name()))
                        .flatMap(topic -> topic.partitions().stream())
                        .mapToLong(partition ->
                                present.offsets().getOrDefault(partition.id(), 0L)
                                        - partition.endOffset())
                        .filter(offsets -> offsets > 0)
                        .summaryStatistics();
        return new Rewind(place, present, Math.max(0, back.getMax()), back.getSum());
    }
}
