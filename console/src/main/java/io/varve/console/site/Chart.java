// SPDX-License-Identifier: Apache-2.0
package io.varve.console.site;

import io.varve.manifest.whole.Json;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/// Values over time, for `parts/chart.jte`.
///
/// @param timesMs ascending
public record Chart(String title, Unit unit, List<Long> timesMs, List<Series> series) {

    /// How values are printed.
    public enum Unit {
        COUNT,
        COUNT_RATE,
        BYTES,
        BYTE_RATE,
        MILLISECONDS
    }

    /// @param values one for each time
    public record Series(String name, List<Double> values) {}

    /// For `console.js`.
    public String json() {
        return Json.STRICT.valueToTree(this).toString();
    }

    /// The chart in words, for screen readers.
    public String summary() {
        return title
                + ". "
                + series.stream()
                        .filter(each -> !each.values().isEmpty())
                        .map(each ->
                                each.name()
                                        + ": now "
                                        + text(each.values().getLast())
                                        + ", at most "
                                        + text(Collections.max(each.values())))
                        .collect(Collectors.joining(". "));
    }

    private String text(double value) {
        return switch (unit) {
            case COUNT -> Show.count(Math.round(value));
            case COUNT_RATE -> Show.rate(value);
            case BYTES -> Show.bytes(Math.round(value));
            case BYTE_RATE -> Show.byteRate(value);
            case MILLISECONDS -> Show.duration(Math.round(value));
        };
    }
}
