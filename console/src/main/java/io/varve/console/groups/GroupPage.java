// SPDX-License-Identifier: Apache-2.0
package io.varve.console.groups;

import io.varve.admin.CommandFailure;
import io.varve.admin.groups.GroupReports;
import io.varve.admin.groups.Membership;
import io.varve.broker.feature.lag.GroupDetail;
import io.varve.broker.feature.lag.GroupOrder;
import io.varve.broker.feature.lag.LagPoint;
import io.varve.broker.feature.lag.PartitionLag;
import io.varve.console.site.Chart;
import io.varve.console.site.Paging;
import io.varve.console.site.Show;
import io.varve.console.site.Visit;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// One group, with one page of its partitions.
///
/// @param readers the members that read each partition
public record GroupPage(
        GroupReports.View view,
        GroupOrder order,
        Paging paging,
        Map<TopicPartition, List<Membership.Member>> readers) {
    private static final int MEMBERS_SHOWN = 200;
    private static final int TOPICS_SHOWN = 10;

    static GroupPage of(Visit visit) throws CommandFailure, InterruptedException {
        GroupOrder order = GroupOrder.parse(visit.parameter("sort").orElse("name"));
        GroupReports.View view = view(visit, order, GroupsSection.rowsUpToPage(visit));
        GroupDetail first = view.detail();
        Paging paging = Paging.of(visit, first == null ? 0 : first.group().lag().partitions());
        GroupDetail shown =
                first == null
                        ? null
                        : new GroupDetail(
                                first.group(),
                                GroupsSection.rowsOf(paging, first.partitions()),
                                first.history());
        return new GroupPage(
                new GroupReports.View(view.group(), view.membership(), shown),
                order,
                paging,
                view.membership().readers());
    }

    static GroupReports.View view(Visit visit, GroupOrder order, int limit)
            throws CommandFailure, InterruptedException {
        return new GroupReports(visit.cluster(), visit.cluster().admin())
                .view(
                        GroupsSection.group(visit),
                        topic -> visit.user().may(AclOperation.DESCRIBE, ResourceType.TOPIC, topic),
                        order,
                        limit);
    }

    public String state() {
        return view.detail() == null ? view.membership().state() : view.detail().group().state();
    }

    public List<Membership.Member> members() {
        List<Membership.Member> all =
                Objects.requireNonNullElse(view.membership().members(), List.of());
        return all.subList(0, Math.min(all.size(), MEMBERS_SHOWN));
    }

    public List<Membership.Assigned> assignment(Membership.Member member) {
        return member.assignment().subList(0, Math.min(member.assignment().size(), TOPICS_SHOWN));
    }

    public String reader(PartitionLag partition) {
        List<Membership.Member> members =
                readers.getOrDefault(
                        new TopicPartition(partition.topic(), partition.partition()), List.of());
        return members.isEmpty()
                ? Show.NONE
                : members.size() == 1
                        ? members.getFirst().clientId()
                        : Show.count(members.size(), "member");
    }

    public String sortLink(GroupOrder other) {
        return LagShow.link("/groups/detail", view.group()) + "&sort=" + other.label();
    }

    public @Nullable String ariaSort(GroupOrder other) {
        return other == order ? LagShow.direction(order, false) : null;
    }

    /// The history in records and in time, up to now.
    public List<Chart> charts(GroupDetail detail, Instant now) {
        List<LagPoint> points = new ArrayList<>(detail.history());
        points.add(
                new LagPoint(
                        now.toString(),
                        detail.group().lag().records(),
                        detail.group().lag().timeMs()));
        return List.of(
                chart("Lag in records", Chart.Unit.COUNT, points, LagPoint::records),
                chart("Lag in time", Chart.Unit.MILLISECONDS, points, LagPoint::timeMs));
    }

    private static Chart chart(
            String title,
            Chart.Unit unit,
            List<LagPoint> points,
            Function<LagPoint, @Nullable Long> value) {
        SortedMap<Long, Double> known = new TreeMap<>();
        for (LagPoint point : points) {
            Long found = value.apply(point);
            if (found != null) {
                known.put(Instant.parse(point.time()).toEpochMilli(), found.doubleValue());
            }
        }
        return new Chart(
                title,
                unit,
                List.copyOf(known.keySet()),
                List.of(new Chart.Series("Lag", List.copyOf(known.values()))));
    }
}
