// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.lag;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The past lag of each group in each topic, in memory: the last 60 samples, and every 30th of
/// those before, 72 times. With a sample every 10 s that is six hours.
///
/// A series that was always 0 takes no room; at most [#SERIES_MAX] others are kept, of 1 KiB each.
/// Thread-safe.
final class LagHistory {
    static final int SERIES_MAX = 16_384;

    private static final int FINE = 60;
    private static final int COARSE = 72;
    private static final int EVERY = 30;

    private final ReentrantLock lock = new ReentrantLock();
    private final long[] timesMs = new long[FINE + COARSE];
    private Map<String, List<Series>> groups = new HashMap<>();
    private long tick = -1;

    private static final class Series {
        final String topic;
        final long firstTick;

        /// Up to here, values found no room.
        long lostTick = -1;

        /// Records and milliseconds by turns; NaN where they are not known. Null while all are 0.
        float @Nullable [] values;

        Series(String topic, long firstTick) {
            this.topic = topic;
            this.firstTick = firstTick;
        }

        float at(long tick, int index) {
            return tick <= lostTick ? Float.NaN : values == null ? 0 : values[index];
        }
    }

    /// Groups and topics that are not in the sample are forgotten.
    void add(long timeMs, List<SampledGroup> sample) {
        lock.lock();
        try {
            tick++;
            timesMs[fine(tick)] = timeMs;
            if (tick % EVERY == 0) {
                timesMs[coarse(tick)] = timeMs;
            }
            long room =
                    SERIES_MAX
                            - groups.values().stream()
                                    .flatMap(List::stream)
                                    .filter(series -> series.values != null)
                                    .count();
            Map<String, List<Series>> next = HashMap.newHashMap(sample.size());
            for (SampledGroup group : sample) {
                List<Series> before = groups.getOrDefault(group.name(), List.of());
                List<SampledGroup.InTopic> topics = group.topics();
                List<Series> all = topics == null ? before : matched(before, topics);
                for (int i = 0; i < all.size(); i++) {
                    room -=
                            note(
                                    all.get(i),
                                    topics == null ? Lag.UNKNOWN : topics.get(i).lag(),
                                    room > 0);
                }
                next.put(group.name(), all);
            }
            groups = next;
        } finally {
            lock.unlock();
        }
    }

    /// Both lists are sorted by topic.
    private List<Series> matched(List<Series> before, List<SampledGroup.InTopic> topics) {
        List<Series> all = new ArrayList<>(topics.size());
        int at = 0;
        for (SampledGroup.InTopic each : topics) {
            while (at < before.size() && before.get(at).topic.compareTo(each.topic()) < 0) {
                at++;
            }
            all.add(
                    at < before.size() && before.get(at).topic.equals(each.topic())
                            ? before.get(at)
                            : new Series(each.topic(), tick));
        }
        return all;
    }

    /// @return 1 when the series has taken room
    private int note(Series series, Lag lag, boolean hasRoom) {
        float records = lag.records() == null ? Float.NaN : lag.records().floatValue();
        float timeMs = lag.timeMs() == null ? Float.NaN : lag.timeMs().floatValue();
        boolean grows = series.values == null;
        if (grows && records == 0) {
            return 0;
        } else if (grows && !hasRoom) {
            series.lostTick = tick;
            return 0;
        }
        float[] values = series.values == null ? new float[2 * timesMs.length] : series.values;
        series.values = values;
        for (int slot : new int[] {fine(tick), tick % EVERY == 0 ? coarse(tick) : fine(tick)}) {
            values[2 * slot] = records;
            values[2 * slot + 1] = timeMs;
        }
        return grows ? 1 : 0;
    }

    /// Oldest first.
    ///
    /// @param visible the topics that count
    List<LagPoint> of(String group, Predicate<String> visible) {
        lock.lock();
        try {
            List<Series> counted =
                    groups.getOrDefault(group, List.of()).stream()
                            .filter(series -> visible.test(series.topic))
                            .toList();
            List<LagPoint> points = new ArrayList<>();
            long fineFrom = Math.max(0, tick - FINE + 1);
            for (long at = Math.max(0, tick / EVERY - COARSE + 1) * EVERY;
                    at < fineFrom;
                    at += EVERY) {
                point(counted, at, coarse(at)).ifPresent(points::add);
            }
            for (long at = fineFrom; at <= tick; at++) {
                point(counted, at, fine(at)).ifPresent(points::add);
            }
            return points;
        } finally {
            lock.unlock();
        }
    }

    private Optional<LagPoint> point(List<Series> counted, long at, int slot) {
        List<Series> begun = counted.stream().filter(series -> series.firstTick <= at).toList();
        double records = begun.stream().mapToDouble(series -> series.at(at, 2 * slot)).sum();
        double timeMs =
                begun.stream().mapToDouble(series -> series.at(at, 2 * slot + 1)).max().orElse(0);
        return begun.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new LagPoint(
                                Instant.ofEpochMilli(timesMs[slot]).toString(),
                                known(records),
                                known(timeMs)));
    }

    private static @Nullable Long known(double value) {
        return Double.isNaN(value) ? null : Math.round(value);
    }

    private static int fine(long tick) {
        return (int) (tick % FINE);
    }

    private static int coarse(long tick) {
        return FINE + (int) (tick / EVERY % COARSE);
    }
}
