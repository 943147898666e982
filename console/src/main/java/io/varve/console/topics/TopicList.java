// SPDX-License-Identifier: Apache-2.0
package io.varve.console.topics;

import io.varve.admin.CommandFailure;
import io.varve.admin.groups.GroupLags;
import io.varve.admin.topics.TopicFigures;
import io.varve.admin.topics.TopicFigures.Figures;
import io.varve.admin.topics.TopicFigures.TopicRow;
import io.varve.broker.api.TrafficMeter.Flow;
import io.varve.broker.http.Route;
import io.varve.console.site.Paging;
import io.varve.console.site.Show;
import io.varve.console.site.Site;
import io.varve.console.site.Visit;
import io.varve.recovery.Failure;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/// The list of topics: searched, sorted and in pages. Stateless.
public final class TopicList {
    private TopicList() {}

    /// The columns that the list is sorted by.
    public enum Order {
        name("Topic"),
        partitions("Partitions"),
        disk("On disk"),
        bucket("In the bucket"),
        records("Records in"),
        in("Bytes in"),
        out("Bytes out"),
        groups("Groups"),
        lag("Largest lag"),
        time("In time");

        private final String title;

        Order(String title) {
            this.title = title;
        }

        public String title() {
            return title;
        }

        private @Nullable Number of(Entry row) {
            Optional<Flow> rates = Optional.ofNullable(row.figures().rates());
            return switch (this) {
                case name -> null;
                case partitions -> row.partitions();
                case disk -> row.figures().diskBytes();
                case bucket -> row.figures().bucketBytes();
                case records -> rates.map(Flow::recordsIn).orElse(null);
                case in -> rates.map(Flow::bytesIn).orElse(null);
                case out -> rates.map(Flow::bytesOut).orElse(null);
                case groups -> row.groups();
                case lag -> row.lagOffsets();
                case time -> row.lagMs();
            };
        }

        /// Names ascend, numbers descend, and what is not known comes last.
        private Comparator<Entry> comparator(boolean reverse) {
            Comparator<Entry> byName =
                    Comparator.comparing(Entry::topic, String.CASE_INSENSITIVE_ORDER);
            if (this == name) {
                return reverse ? byName.reversed() : byName;
            }
            return Comparator.<Entry>comparingDouble(row -> {
                Number value = of(row);
                return value == null
                        ? Double.POSITIVE_INFINITY
                        : (reverse ? 1 : -1) * value.doubleValue();
            });
        }
    }

    /// @param groups with offsets in it, of those that the user may describe; null when that is not
    ///   known
    /// @param lagOffsets, lagMs of the group that is furthest behind; null without a group, or when
    ///   it is not known
    public record Entry(
            String topic,
            boolean internal,
            int partitions,
            int replication,
            Figures figures,
            @Nullable Integer groups,
            @Nullable Long lagOffsets,
            @Nullable Long lagMs) {}

    /// @param total topics that match
    /// @param totals of all topics that the user may describe, the internal ones included
    /// @param unknown why figures are missing
    public record Listing(int total, List<Entry> topics, Figures totals, List<String> unknown) {}

    public record Page(
            Listing listing,
            Paging paging,
            int topicCount,
            int partitions,
            String search,
            boolean internal,
            Order order,
            boolean reverse,
            boolean seesDeleted) {
        /// For the head of a column: a second click turns the order round.
        public String sortLink(Order other) {
            return Show.link(
                    "/topics",
                    "search",
                    search,
                    "internal",
                    internal ? "true" : null,
                    "sort",
                    other,
                    "reverse",
                    other == order && !reverse ? "true" : null);
        }

        public @Nullable String ariaSort(Order other) {
            return other != order
                    ? null
                    : (order == Order.name) != reverse ? "ascending" : "descending";
        }
    }

    static List<Route> routes(Site site) {
        return List.of(
                site.page("/topics", visit -> visit.render("topics/list", page(visit))),
                site.get("/api/v1/topics", visit -> page(visit).listing())
                        .describe(
                                "The topics that the user may describe, with sizes, rates and lag",
                                Listing.class,
                                "search: a part of the name",
                                "internal: true for the internal topics too",
                                "sort: name, partitions, disk, bucket, records, in, out, groups, lag or time",
                                "reverse: true for the opposite order",
                                "offset: index of the first row",
                                "limit: how many rows; 50 by default, at most 1,000"));
    }

    private static Page page(Visit visit) throws CommandFailure, InterruptedException {
        String search = visit.parameter("search").orElse("");
        String part = search.toLowerCase(Locale.ROOT);
        boolean internal = visit.flag("internal");
        boolean reverse = visit.flag("reverse");
        Order order = order(visit.parameter("sort").orElse("name"));
        TopicFigures figures = TopicFigures.all(visit.cluster());
        List<TopicRow> counted =
                figures.topics().stream().filter(row -> internal || !row.internal()).toList();
        List<TopicRow> found =
                counted.stream()
                        .filter(row -> row.topic().toLowerCase(Locale.ROOT).contains(part))
                        .toList();
        Paging paging = Paging.of(visit, found.size());

        GroupLags groups = new GroupLags(visit.cluster());
        boolean byLag = order == Order.groups || order == Order.lag || order == Order.time;
        GroupLags.Topics early =
                byLag ? groups.byTopic() : new GroupLags.Topics(Map.of(), List.of());
        List<Entry> shown =
                paging.rowsOf(
                        found.stream()
                                .map(row ->
                                        with(
                                                new Entry(
                                                        row.topic(),
                                                        row.internal(),
                                                        row.partitions(),
                                                        row.replication(),
                                                        row.figures(),
                                                        null,
                                                        null,
                                                        null),
                                                early))
                                .sorted(order.comparator(reverse))
                                .toList());
        GroupLags.Topics lags =
                byLag || shown.isEmpty()
                        ? early
                        : groups.byTopic(shown.stream().map(Entry::topic).toList());
        return new Page(
                new Listing(
                        found.size(),
                        shown.stream().map(entry -> with(entry, lags)).toList(),
                        figures.totals(),
                        Stream.concat(figures.unknown().stream(), lags.gaps().stream())
                                .distinct()
                                .toList()),
                paging,
                counted.size(),
                counted.stream().mapToInt(TopicRow::partitions).sum(),
                search,
                internal,
                order,
                reverse,
                visit.user().mayOnCluster(AclOperation.DESCRIBE));
    }

    private static Order order(String name) throws CommandFailure {
        return Arrays.stream(Order.values())
                .filter(order -> order.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new CommandFailure(
                                new Failure(
                                        "no such column",
                                        "sort=" + name,
                                        "give one of " + Arrays.toString(Order.values()))));
    }

    private static Entry with(Entry entry, GroupLags.Topics lags) {
        var lag = lags.topics().get(entry.topic());
        return new Entry(
                entry.topic(),
                entry.internal(),
                entry.partitions(),
                entry.replication(),
                entry.figures(),
                lags.gaps().isEmpty() ? Integer.valueOf(lag == null ? 0 : lag.groups()) : null,
                lag == null ? null : lag.records(),
                lag == null ? null : lag.timeMs());
    }
}
