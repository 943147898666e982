// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.undo;

import io.varve.recovery.snapshot.Moment;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What an undo would do, or did. Immutable.
///
/// @param from null when a stretch is taken back whose beginning has left the restore window
/// @param until null when the request has none, or takes a stretch back
/// @param notes what the operator should know
/// @param problems what was not done, a sentence each
public record UndoReport(
        UndoRequest.Kind kind,
        @Nullable Cut from,
        @Nullable Cut until,
        List<Topic> topics,
        List<String> notes,
        List<String> problems) {
    /// The tick that a time means.
    ///
    /// @param metadataEnd with `generation`, its place in the bucket
    public record Cut(long timeMs, int generation, long metadataEnd) {
        public Moment.Exact tick() {
            return new Moment.Exact(generation, metadataEnd);
        }
    }

    /// @param partitions, offsets that come back or are left out
    /// @param compacted then keys may have to be written again, which takes a client
    public record Topic(
            String topic, String topicId, int partitions, long offsets, boolean compacted) {}

    public long offsets() {
        return topics.stream().mapToLong(Topic::offsets).sum();
    }
}
