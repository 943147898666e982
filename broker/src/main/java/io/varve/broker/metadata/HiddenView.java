// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.metadata;

import io.varve.manifest.PartitionId;
import io.varve.manifest.metadata.HiddenOffsets;
import io.varve.manifest.metadata.HiddenStretch;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.image.MetadataImage;

/// The hidden offsets of all partitions, parsed once for each change of their rows. Thread-safe.
final class HiddenView {
    private final Supplier<MetadataImage> image;
    private volatile Parsed parsed = new Parsed(Map.of(), Map.of());

    private record Parsed(Map<String, String> rows, Map<PartitionId, HiddenOffsets> partitions) {}

    HiddenView(Supplier<MetadataImage> image) {
        this.image = image;
    }

    @SuppressWarnings("ReferenceEquality") // images share the rows that did not change
    HiddenOffsets of(PartitionId partition) {
        Map<String, String> rows = HiddenStretch.rowsIn(image.get().configs());
        if (rows.isEmpty()) {
            return HiddenOffsets.NONE;
        }
        Parsed known = parsed;
        if (known.rows() != rows) {
            known = new Parsed(rows, HiddenStretch.byPartition(HiddenStretch.fromRows(rows)));
            parsed = known;
        }
        return known.partitions().getOrDefault(partition, HiddenOffsets.NONE);
    }
}
