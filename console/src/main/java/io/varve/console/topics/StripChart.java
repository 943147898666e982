// SPDX-License-Identifier: Apache-2.0
package io.varve.console.topics;

import io.varve.admin.topics.PartitionStrips.Strip;
import io.varve.broker.feature.figures.TopicFiguresView.PartitionTiers;
import io.varve.console.site.Show;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Draws partitions as strips on one axis of time, each in the parts that the tiers have.
/// Immutable.
public final class StripChart {
    /// Of the axis: a part of one record can still be seen.
    private static final double PERCENT_MIN = 1;

    /// Of the axis, left of all known times, for records whose time is not known.
    private static final double UNKNOWN_PERCENT = 25;

    private final List<Strip> strips;
    private final LongSummaryStatistics times;
    private final boolean beginsEarlier;

    /// @param tier as its class in the styles ends
    /// @param from, width in percent of the axis
    public record Part(String tier, double from, double width, String text) {}

    private record Span(
            String tier, String place, long baseOffset, long endOffset, @Nullable Long fromMs) {}

    StripChart(List<Strip> strips) {
        this.strips = strips;
        List<Strip> filled = strips.stream().filter(Strip::hasOffsets).toList();
        times =
                filled.stream()
                        .flatMap(strip ->
                                Stream.concat(
                                        spans(strip).stream().map(Span::fromMs),
                                        Stream.of(strip.newestMs())))
                        .filter(Objects::nonNull)
                        .mapToLong(Long::longValue)
                        .summaryStatistics();
        beginsEarlier = filled.stream().anyMatch(strip -> strip.oldestMs() == null);
    }

    public List<Strip> strips() {
        return strips;
    }

    public String start() {
        return times.getCount() == 0
                ? ""
                : beginsEarlier ? "earlier" : Show.time(Instant.ofEpochMilli(times.getMin()));
    }

    public String end() {
        return times.getCount() == 0 ? "" : Show.time(Instant.ofEpochMilli(times.getMax()));
    }

    /// Oldest first; none for a partition without records.
    public List<Part> parts(Strip strip) {
        List<Span> spans = spans(strip);
        Deque<Part> parts = new ArrayDeque<>();
        // From the right, so that timestamps which go back, and tiny parts, move their older
        // neighbours.
        double right = Math.max(spans.size() * PERCENT_MIN, place(strip.newestMs()).orElse(100));
        for (int index = spans.size() - 1; index >= 0; index--) {
            Span span = spans.get(index);
            double share =
                    100.0
                            * (span.baseOffset() - spans.getFirst().baseOffset())
                            / (spans.getLast().endOffset() - spans.getFirst().baseOffset());
            double left =
                    Math.max(
                            index * PERCENT_MIN,
                            Math.min(place(span.fromMs()).orElse(share), right - PERCENT_MIN));
            parts.addFirst(
                    new Part(
                            span.tier(),
                            left,
                            right - left,
                            span.place()
                                    + ": offsets "
                                    + Show.count(span.baseOffset())
                                    + " to "
                                    + Show.count(span.endOffset() - 1)
                                    + (span.fromMs() == null
                                            ? ""
                                            : ", from "
                                                    + Show.time(
                                                            Instant.ofEpochMilli(span.fromMs())))));
            right = left;
        }
        return List.copyOf(parts);
    }

    /// For screen readers.
    public String text(Strip strip) {
        return parts(strip).stream().map(Part::text).collect(Collectors.joining(". "));
    }

    /// Empty where time tells nothing.
    private OptionalDouble place(@Nullable Long timeMs) {
        if (timeMs == null || times.getMin() >= times.getMax()) {
            return OptionalDouble.empty();
        }
        double first = beginsEarlier ? UNKNOWN_PERCENT : 0;
        return OptionalDouble.of(
                first
                        + (100 - first)
                                * (timeMs - times.getMin())
                                / (times.getMax() - times.getMin()));
    }

    private static List<Span> spans(Strip strip) {
        PartitionTiers tiers = strip.tiers();
        if (tiers == null) {
            return List.of();
        }
        long bucketEnd =
                Objects.requireNonNullElse(tiers.bucketEndOffset(), tiers.diskStartOffset());
        boolean known = tiers.bucketEndOffset() != null;
        return Stream.of(
                        new Span(
                                "bucket",
                                "Bucket only",
                                tiers.startOffset(),
                                tiers.diskStartOffset(),
                                null),
                        new Span(
                                "both",
                                "Both",
                                tiers.diskStartOffset(),
                                bucketEnd,
                                tiers.diskStartMs()),
                        new Span(
                                "disk",
                                known ? "Disk only" : "On disk, and the bucket is not read yet",
                                bucketEnd,
                                tiers.endOffset(),
                                known ? tiers.bucketEndMs() : tiers.diskStartMs()))
                .filter(span -> span.endOffset() > span.baseOffset())
                .map(span ->
                        span.baseOffset() == tiers.startOffset()
                                ? new Span(
                                        span.tier(),
                                        span.place(),
                                        span.baseOffset(),
                                        span.endOffset(),
                                        strip.oldestMs())
                                : span)
                .toList();
    }
}
