// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.pack;

import io.varve.manifest.PartitionId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Sections with only what it takes to read their records: no producers and no control facts. Those
/// of one partition share its id and name. They are less than half as large in memory, which counts
/// with a thousand partitions in an hour of journals. As thread-safe as its map.
public final class SlimSections {
    private final Map<PartitionId, Names> known;

    /// What the sections of a partition share.
    public record Names(PartitionId partition, String topicName) {}

    /// For one thread.
    public SlimSections() {
        this(new HashMap<>());
    }

    /// @param known empty; it is filled from here on
    public SlimSections(Map<PartitionId, Names> known) {
        this.known = known;
    }

    Names shared(PartitionId partition, String topicName) {
        Names names = known.get(partition);
        if (names == null || !names.topicName().equals(topicName)) {
            names = new Names(partition, topicName);
            known.put(partition, names);
        }
        return names;
    }

    /// The same index with slim sections.
    public PackIndex of(PackIndex index) {
        return new PackIndex(
                index.facts(),
                index.sections().stream().map(this::of).toList(),
                index.indexCrc(),
                index.objectBytes());
    }

    private PackSection of(PackSection section) {
        Names names = shared(section.partition(), section.topicName());
        return new PackSection(
                names.partition(),
                names.topicName(),
                section.baseOffset(),
                section.endOffset(),
                section.firstTimestampMs(),
                section.maxTimestampMs(),
                section.position(),
                section.length(),
                section.batchCount(),
                section.recordCount(),
                section.epochs(),
                section.aborted(),
                List.of(),
                List.of(),
                section.sparseIndex(),
                section.chunkBytes(),
                section.chunkCrcs(),
                section.direct(),
                section.hasOtherControl());
    }
}
