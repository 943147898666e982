// SPDX-License-Identifier: Apache-2.0
package io.varve.console.topics;

import io.varve.admin.CommandFailure;
import io.varve.admin.groups.GroupLags;
import io.varve.admin.topics.Mounts;
import io.varve.admin.topics.PartitionStrips;
import io.varve.admin.topics.TopicFigures.TopicRow;
import io.varve.admin.topics.Topics;
import io.varve.broker.api.TrafficMeter.Flow;
import io.varve.broker.feature.figures.TopicFiguresView.RateSample;
import io.varve.broker.feature.figures.TopicFiguresView.UndoTimes;
import io.varve.broker.feature.mount.MountStatus;
import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.Route;
import io.varve.console.site.Chart;
import io.varve.console.site.Paging;
import io.varve.console.site.Site;
import io.varve.console.site.Visit;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One topic: its figures, its partitions, and the groups that read it. Stateless.
public final class TopicPage {
    private static final int GROUPS_SHOWN = 10;
    private static final String FIRST = "offset: number of the first partition";
    private static final String LIMIT = "limit: how many; 50 by default, at most 1,000";

    private TopicPage() {}

    /// @param history of its rates, for up to 15 minutes
    /// @param unknown why figures are missing
    public record Overview(TopicRow topic, List<RateSample> history, List<String> unknown) {}

    /// @param undo null when no broker says
    /// @param mount null unless the topic is mounted
    public record Page(
            Heading heading,
            Strips strips,
            GroupLags.Groups groups,
            @Nullable UndoTimes undo,
            @Nullable MountStatus mount) {}

    /// @param dated whether the records were asked for their times
    public record Strips(
            String topic,
            String path,
            StripChart chart,
            Paging paging,
            boolean dated,
            List<String> unknown) {}

    static List<Route> routes(Site site) {
        return List.of(
                site.page("/topics/{name}", TopicPage::page),
                site.page(
                        "/topics/{name}/figures",
                        visit -> visit.render("topics/figures", Heading.of(visit))),
                site.page(
                        "/topics/{name}/strips",
                        visit ->
                                visit.render(
                                        "topics/strips", strips(visit, Heading.of(visit), true))),
                site.get("/api/v1/topics/{name}", TopicPage::overview)
                        .describe(
                                "A topic's sizes, and its rates with their history",
                                Overview.class),
                site.get(
                                "/api/v1/topics/{name}/partitions",
                                visit -> {
                                    Heading heading = Heading.of(visit);
                                    return partitions(
                                            visit,
                                            heading,
                                            Paging.of(visit, heading.row().partitions()),
                                            visit.flag("dated"));
                                })
                        .describe(
                                "Which tier has which offsets of a topic's partitions",
                                PartitionStrips.class,
                                FIRST,
                                LIMIT,
                                "dated: true to read the times of the oldest and newest records, which may wait for the bucket"));
    }

    private static Overview overview(Visit visit) throws CommandFailure, InterruptedException {
        Heading heading = Heading.of(visit);
        return new Overview(
                heading.row(), heading.figures().history(), heading.figures().unknown());
    }

    private static HttpAnswer page(Visit visit) throws CommandFailure, InterruptedException {
        Heading heading = Heading.of(visit);
        return visit.render(
                "topics/topic",
                new Page(
                        heading,
                        strips(visit, heading, false),
                        new GroupLags(visit.cluster()).ofTopic(heading.name(), GROUPS_SHOWN),
                        new Topics(visit.cluster()).undoTimes(heading.name()).orElse(null),
                        new Mounts(visit.cluster()).ask(heading.name()).find().orElse(null)));
    }

    private static Strips strips(Visit visit, Heading heading, boolean dated)
            throws CommandFailure, InterruptedException {
        Paging paging = Paging.of(visit, heading.row().partitions());
        PartitionStrips found = partitions(visit, heading, paging, dated);
        return new Strips(
                heading.name(),
                heading.path(),
                new StripChart(found.partitions()),
                paging,
                dated,
                found.unknown());
    }

    private static PartitionStrips partitions(
            Visit visit, Heading heading, Paging paging, boolean dated)
            throws CommandFailure, InterruptedException {
        PartitionStrips known =
                PartitionStrips.of(visit.cluster(), heading.name(), paging.offset(), paging.end());
        return dated ? known.dated(visit.cluster(), heading.name()) : known;
    }

    public static List<Chart> charts(List<RateSample> history) {
        List<Long> timesMs =
                history.stream()
                        .map(sample -> Instant.parse(sample.time()).toEpochMilli())
                        .toList();
        return List.of(
                new Chart(
                        "Bytes",
                        Chart.Unit.BYTE_RATE,
                        timesMs,
                        List.of(
                                series("In", history, Flow::bytesIn),
                                series("Out", history, Flow::bytesOut))),
                new Chart(
                        "Records",
                        Chart.Unit.COUNT_RATE,
                        timesMs,
                        List.of(series("In", history, Flow::recordsIn))));
    }

    private static Chart.Series series(
            String name, List<RateSample> history, Function<Flow, Double> part) {
        return new Chart.Series(name, history.stream().map(RateSample::rates).map(part).toList());
    }
}
