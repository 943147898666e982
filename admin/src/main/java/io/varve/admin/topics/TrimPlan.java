// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.topics;

import io.varve.objectstore.versions.Protection;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What a trim would delete, and whether that could be undone.
///
/// @param offsets that would go. No count of records: markers of transactions and what compaction
///   removed have offsets too
/// @param partitions that were chosen, also those that would lose nothing
public record TrimPlan(
        String topic, String topicId, long offsets, List<Cut> partitions, Undo undo) {
    /// Offsets from `startOffset` to below `beforeOffset` go.
    public record Cut(int partition, long startOffset, long beforeOffset, long endOffset) {
        public long offsets() {
            return beforeOffset - startOffset;
        }
    }

    /// @param windowMs for how long the moment before can be restored: 0 when it cannot, null when
    ///   that is not known
    /// @param whole false when records of the last seconds would not come back
    public record Undo(@Nullable Long windowMs, boolean whole) {
        public boolean possible() {
            return windowMs != null && windowMs > 0;
        }

        /// In a sentence without its full stop.
        public String text() {
            if (windowMs == null) {
                return "it is not known whether this can be undone";
            }
            return windowMs == 0
                    ? "this cannot be undone, because no restore window keeps the topic's past"
                    : "this can be undone for "
                            + Protection.text(Duration.ofMillis(windowMs))
                            + ", and later records stay"
                            + (whole ? "" : ", but not for records of the last seconds");
        }
    }

    /// For [Trims#run]: exactly what this plan shows, whatever is written meanwhile.
    public Trims.Order order(boolean force) {
        return new Trims.Order(
                topicId,
                partitions.stream()
                        .filter(cut -> cut.offsets() > 0)
                        .collect(Collectors.toMap(Cut::partition, Cut::beforeOffset)),
                force);
    }
}
