// SPDX-License-Identifier: Apache-2.0
package io.varve.console.home;

import io.varve.admin.cluster.BrokerRow;
import io.varve.admin.cluster.Concern;
import io.varve.admin.cluster.Overview;
import io.varve.admin.topics.TopicFigures;
import io.varve.broker.api.TrafficMeter.Flow;
import io.varve.broker.feature.figures.TopicFiguresView.LedFigures;
import io.varve.broker.feature.figures.TopicFiguresView.RateSample;
import io.varve.console.site.Chart;
import io.varve.console.site.Show;
import java.time.Instant;
import java.util.List;
import java.util.function.DoubleFunction;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the home page shows.
///
/// @param overview, bucket null for a user who may not describe the cluster
/// @param figures null when the brokers did not give them in time
/// @param kafka where clients connect
public record HomePage(
        @Nullable Overview overview,
        List<Concern> concerns,
        List<BrokerRow> brokers,
        @Nullable TopicFigures figures,
        @Nullable String bucket,
        String kafka) {
    /// The class of the sentence.
    public String tone() {
        if (overview == null) {
            return "";
        }
        return switch (overview.safety().state()) {
            case safe -> concerns.isEmpty() ? "good" : "warn";
            case unknown -> "warn";
            case unsafe -> "bad";
        };
    }

    /// The cluster has no topics, and not only none that this user sees.
    public boolean isFirstRun() {
        return !brokers.isEmpty()
                && brokers.stream()
                        .flatMap(row -> Stream.ofNullable(row.details()))
                        .allMatch(details -> details.topics() == 0);
    }

    public String rate(ToDoubleFunction<Flow> part, DoubleFunction<String> text) {
        Flow rates = figures == null ? null : figures.totals().rates();
        return rates == null ? Show.NONE : text.apply(part.applyAsDouble(rates));
    }

    public String size(Function<TopicFigures.Figures, @Nullable Long> part) {
        Long bytes = figures == null ? null : part.apply(figures.totals());
        return bytes == null ? Show.NONE : Show.bytes(bytes);
    }

    public String topics() {
        return figures == null
                ? Show.NONE
                : Show.count(figures.topicCount() - figures.internalTopics());
    }

    /// Bytes that clients write to one broker.
    public String written(int broker) {
        LedFigures led = figures == null ? null : figures.brokers().get(broker);
        return led == null ? Show.NONE : Show.byteRate(led.rates().bytesIn());
    }

    public Chart bytes() {
        return new Chart(
                "Throughput",
                Chart.Unit.BYTE_RATE,
                times(),
                List.of(series("Written", Flow::bytesIn), series("Read", Flow::bytesOut)));
    }

    public Chart records() {
        return new Chart(
                "Records",
                Chart.Unit.COUNT_RATE,
                times(),
                List.of(series("Written", Flow::recordsIn)));
    }

    private List<RateSample> history() {
        return figures == null ? List.of() : figures.history();
    }

    private List<Long> times() {
        return history().stream()
                .map(sample -> Instant.parse(sample.time()).toEpochMilli())
                .toList();
    }

    private Chart.Series series(String name, ToDoubleFunction<Flow> part) {
        return new Chart.Series(
                name,
                history().stream().map(sample -> part.applyAsDouble(sample.rates())).toList());
    }
}
