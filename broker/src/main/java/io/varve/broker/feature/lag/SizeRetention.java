// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.lag;

import io.varve.manifest.PartitionId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Estimates when `retention.bytes` reaches a record: from the size of the records on local disk,
/// and the partition's growth in the last five to ten minutes. Thread-safe.
final class SizeRetention {
    private static final long WINDOW_MS = 300_000;
    private static final long WINDOW_MIN_MS = 5_000;

    private record Mark(long endOffset, long timeMs) {}

    private record Marks(Mark older, Mark newer) {}

    private final Map<PartitionId, Marks> marks = new ConcurrentHashMap<>();

    /// To be called for every look at the partition, also when nothing lags.
    ///
    /// @param recordBytes the usual size of a record; NaN when it is not known
    /// @return as [Standing#retentionLeftMs]
    long leftMs(
            PartitionId partition,
            long endOffset,
            long unread,
            double recordBytes,
            long limitBytes,
            long nowMs) {
        Mark now = new Mark(endOffset, nowMs);
        Mark since =
                marks.merge(
                                partition,
                                new Marks(now, now),
                                (known, _) ->
                                        nowMs - known.newer().timeMs() < WINDOW_MS
                                                ? known
                                                : new Marks(known.newer(), now))
                        .older();
        double room = limitBytes / recordBytes - unread;
        if (room <= 0) {
            return 0;
        } else if (nowMs - since.timeMs() < WINDOW_MIN_MS) {
            return Standing.UNKNOWN;
        } else if (endOffset <= since.endOffset()) {
            return Standing.NEVER;
        }
        return Double.isNaN(room)
                ? Standing.UNKNOWN
                : (long) (room * (nowMs - since.timeMs()) / (endOffset - since.endOffset()));
    }

    /// Forgets partitions that nobody asks for.
    void tidy(long nowMs) {
        marks.values().removeIf(known -> nowMs - known.newer().timeMs() > 2 * WINDOW_MS);
    }
}
