// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.groups;

import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.admin.groups.GroupOffsets.Offset;
import io.varve.broker.feature.lag.GroupDetail;
import io.varve.broker.feature.lag.GroupOrder;
import io.varve.broker.feature.lag.GroupQuery;
import io.varve.broker.feature.lag.GroupRow;
import io.varve.broker.feature.lag.Lag;
import io.varve.broker.feature.lag.PartitionLag;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// How far groups are behind, for commands. Records are counted over Kafka's protocol, so that
/// works wherever a client does; times come from [GroupLags] where its routes answer. Owner: one
/// command.
public final class GroupReports {
    private final Cluster cluster;
    private final Admin admin;
    private final GroupOffsets offsets;

    public GroupReports(Cluster cluster, Admin admin) {
        this.cluster = cluster;
        this.admin = admin;
        this.offsets = new GroupOffsets(cluster, admin);
    }

    /// One group, over all partitions that it has committed for.
    ///
    /// @param lagMs null when it is not known
    /// @param retentionLeftMs null also where retention never deletes what the group has not read
    public record Total(
            String group,
            int partitions,
            long lag,
            @Nullable Long lagMs,
            @Nullable Long retentionLeftMs) {}

    /// One partition that a group has committed for. The times are as in [Total].
    public record Partition(
            String topic,
            int partition,
            long committedOffset,
            long endOffset,
            long lag,
            @Nullable Long lagMs,
            @Nullable Long retentionLeftMs) {}

    /// @param members as in [Membership]
    public record Described(
            String group,
            List<Partition> partitions,
            String type,
            String protocol,
            String state,
            @Nullable List<Membership.Member> members) {}

    /// @param names empty for all groups
    public List<Total> totals(List<String> names) throws CommandFailure {
        Groups groups = new Groups(cluster, admin);
        List<Groups.Listed> listed = names.isEmpty() ? groups.list() : List.of();
        List<String> wanted =
                names.isEmpty() ? listed.stream().map(Groups.Listed::group).toList() : names;
        Map<String, Map<TopicPartition, Offset>> all = offsets.committed(wanted);
        if (!names.isEmpty() && all.values().stream().anyMatch(Map::isEmpty)) {
            listed = groups.list();
        }
        Map<String, String> types =
                listed.stream()
                        .collect(
                                Collectors.toMap(
                                        Groups.Listed::group,
                                        Groups.Listed::type,
                                        (one, _) -> one));
        for (String name : wanted) {
            if (GroupType.SHARE.toString().equals(types.get(name))) {
                all.put(name, offsets.of(name, true));
            } else if (!types.containsKey(name) && all.getOrDefault(name, Map.of()).isEmpty()) {
                throw Groups.noSuch(name, listed);
            }
        }
        Map<TopicPartition, Long> ends =
                offsets.look(
                        all.values().stream().flatMap(each -> each.keySet().stream()).toList(),
                        OffsetSpec.latest());
        Map<String, Long> lags = new HashMap<>();
        all.forEach((name, each) ->
                lags.put(
                        name,
                        each.entrySet().stream()
                                .mapToLong(
                                        at -> at.getValue().lag(ends.getOrDefault(at.getKey(), 0L)))
                                .sum()));
        Map<String, Lag> sampled =
                lags.values().stream().anyMatch(lag -> lag > 0) ? sampled(wanted) : Map.of();
        return wanted.stream()
                .map(name -> {
                    long lag = lags.getOrDefault(name, 0L);
                    int partitions = all.getOrDefault(name, Map.of()).size();
                    Lag times = partitions == 0 ? Lag.NO_OFFSETS : times(lag, sampled.get(name));
                    return new Total(
                            name, partitions, lag, times.timeMs(), times.retentionLeftMs());
                })
                .toList();
    }

    public Described describe(String name) throws CommandFailure {
        Membership group = membership(name);
        Map<TopicPartition, Offset> committed = offsets.of(name, group.sharesRecords());
        Map<TopicPartition, Long> ends = offsets.look(committed.keySet(), OffsetSpec.latest());
        boolean behind =
                committed.entrySet().stream()
                        .anyMatch(at -> at.getValue().lag(ends.getOrDefault(at.getKey(), 0L)) > 0);
        Map<TopicPartition, Lag> sampled = behind ? sampled(name) : Map.of();
        List<Partition> partitions = new ArrayList<>();
        committed.forEach((partition, offset) -> {
            long endOffset = ends.getOrDefault(partition, offset.offset());
            Lag times = times(offset.lag(endOffset), sampled.get(partition));
            partitions.add(
                    new Partition(
                            partition.topic(),
                            partition.partition(),
                            offset.offset(),
                            endOffset,
                            offset.lag(endOffset),
                            times.timeMs(),
                            times.retentionLeftMs()));
        });
        return new Described(
                name, partitions, group.type(), group.protocol(), group.state(), group.members());
    }

    /// @param detail null when the coordinator runs an older version, or has just moved
    public record View(String group, Membership membership, @Nullable GroupDetail detail) {}

    /// A group for pages, which must not wait for a silent leader or for the bucket.
    ///
    /// @param visible the topics that the user may describe: a classic group names all in its
    ///   assignments
    /// @param limit how many partitions, from the first of the order on
    public View view(String name, Predicate<String> visible, GroupOrder order, int limit)
            throws CommandFailure {
        return new View(
                name,
                membership(name).within(visible),
                new GroupLags(cluster).detail(name, order, limit).orElse(null));
    }

    private Membership membership(String name) throws CommandFailure {
        Optional<Membership> found = new GroupMembers(cluster, admin).of(name);
        if (found.isEmpty()) {
            throw Groups.noSuch(name, new Groups(cluster, admin).list());
        }
        return found.get();
    }

    private static Lag times(long lag, @Nullable Lag sampled) {
        return lag == 0 ? Lag.NONE : Objects.requireNonNullElse(sampled, Lag.UNKNOWN);
    }

    private Map<String, Lag> sampled(List<String> names) {
        var query =
                new GroupQuery(
                        names.size() == 1 ? names.getFirst() : "",
                        "",
                        "",
                        GroupOrder.NAME,
                        false,
                        Integer.MAX_VALUE);
        try {
            return new GroupLags(cluster, true)
                    .list(query).groups().stream()
                            .collect(Collectors.toMap(GroupRow::group, GroupRow::lag));
        } catch (CommandFailure _) {
            return Map.of(); // the HTTP listeners are not known to this user
        }
    }

    private Map<TopicPartition, Lag> sampled(String name) {
        try {
            return new GroupLags(cluster, true)
                    .detail(name, GroupOrder.NAME, Integer.MAX_VALUE).stream()
                            .flatMap(detail -> detail.partitions().stream())
                            .collect(
                                    Collectors.toMap(
                                            each ->
                                                    new TopicPartition(
                                                            each.topic(), each.partition()),
                                            PartitionLag::lag));
        } catch (CommandFailure _) {
            return Map.of(); // as above
        }
    }
}
