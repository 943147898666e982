// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.metadata;

import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The offsets of one partition that readers do not get, because a stretch of time was left out.
/// Each range begins and ends between two batches. Immutable.
///
/// @param ranges end by base; they neither overlap nor touch
public record HiddenOffsets(NavigableMap<Long, Long> ranges) {
    public static final HiddenOffsets NONE = new HiddenOffsets(new TreeMap<>());

    /// Joins ranges that overlap or touch, and drops empty ones.
    public HiddenOffsets {
        TreeMap<Long, Long> joined = new TreeMap<>();
        ranges.forEach((base, end) -> {
            Map.Entry<Long, Long> last = joined.lastEntry();
            if (last != null && base <= last.getValue()) {
                joined.put(last.getKey(), Math.max(last.getValue(), end));
            } else if (base < end) {
                joined.put(base, end);
            }
        });
        ranges = Collections.unmodifiableNavigableMap(joined);
    }

    public boolean isEmpty() {
        return ranges.isEmpty();
    }

    public boolean contains(long offset) {
        return skip(offset) > offset;
    }

    /// The first offset from this one on that is not hidden.
    public long skip(long offset) {
        Map.Entry<Long, Long> range = ranges.floorEntry(offset);
        return range == null ? offset : Math.max(offset, range.getValue());
    }

    /// Where the next range after this offset begins; `Long.MAX_VALUE` when none does.
    public long nextBase(long offset) {
        return Objects.requireNonNullElse(ranges.higherKey(offset), Long.MAX_VALUE);
    }

    public long count() {
        return ranges.entrySet().stream()
                .mapToLong(range -> range.getValue() - range.getKey())
                .sum();
    }

    public HiddenOffsets with(HiddenOffsets other) {
        TreeMap<Long, Long> all = new TreeMap<>(ranges);
        other.ranges.forEach((base, end) -> all.merge(base, end, Math::max));
        return new HiddenOffsets(all);
    }

    /// What is left for a partition that a restore ends here: new records get the later offsets.
    public HiddenOffsets below(long endOffset) {
        TreeMap<Long, Long> kept = new TreeMap<>(ranges);
        kept.replaceAll((_, end) -> Math.min(end, endOffset));
        return new HiddenOffsets(kept);
    }

    /// `10-20,25-30`; the ends are exclusive.
    public String toLine() {
        return ranges.entrySet().stream()
                .map(range -> range.getKey() + "-" + range.getValue())
                .collect(Collectors.joining(","));
    }

    /// @throws IllegalArgumentException the line is not as [#toLine] writes it
    public static HiddenOffsets fromLine(String line) {
        TreeMap<Long, Long> ranges = new TreeMap<>();
        for (String range : line.split(",", -1)) {
            String[] ends = range.split("-", -1);
            if (ends.length != 2) {
                throw new IllegalArgumentException("not a range of offsets: " + range);
            }
            ranges.put(Long.valueOf(ends[0]), Long.valueOf(ends[1]));
        }
        return new HiddenOffsets(ranges);
    }
}
