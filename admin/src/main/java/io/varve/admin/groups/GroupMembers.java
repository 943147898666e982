// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.groups;

import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.admin.groups.Membership.Member;
import io.varve.recovery.Failure;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ClassicGroupDescription;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupMemberAssignment;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/// Describes a group of any type. Each type has a request of its own, and answers only for its own
/// groups. Owner: one command or one request.
record GroupMembers(Cluster cluster, Admin admin) {
    /// Empty when there is no such group.
    Optional<Membership> of(String name) throws CommandFailure {
        for (GroupType type : List.of(GroupType.CONSUMER, GroupType.SHARE, GroupType.STREAMS)) {
            try {
                return Optional.of(
                        switch (type) {
                            case SHARE -> share(name);
                            case STREAMS -> streams(name);
                            default -> consumer(name);
                        });
            } catch (CommandFailure e) {
                if (e.getCause() instanceof TopicAuthorizationException) {
                    return Optional.of(
                            new Membership(
                                    type.toString(),
                                    type.toString().toLowerCase(Locale.ROOT),
                                    GroupState.UNKNOWN.toString(),
                                    "",
                                    null,
                                    null));
                } else if (e.getCause() instanceof IllegalArgumentException) {
                    return Optional.of(classic(name)); // with another protocol, as Connect's
                } else if (e.getCause() instanceof GroupAuthorizationException) {
                    throw new CommandFailure(
                            new Failure(
                                    what(name) + ": not allowed",
                                    "it takes Describe on that group"),
                            e);
                } else if (!(e.getCause() instanceof GroupIdNotFoundException)) {
                    throw e;
                }
            }
        }
        return Optional.empty();
    }

    private static String what(String name) {
        return "cannot describe group " + name;
    }

    private Membership consumer(String name) throws CommandFailure {
        ConsumerGroupDescription group =
                cluster.ask(
                        what(name),
                        admin.describeConsumerGroups(List.of(name)).describedGroups().get(name));
        return new Membership(
                group.type().toString(),
                group.isSimpleConsumerGroup() ? "" : "consumer",
                group.groupState().toString(),
                group.partitionAssignor(),
                group.coordinator().id(),
                sorted(group.members().stream().map(GroupMembers::member)));
    }

    private Membership classic(String name) throws CommandFailure {
        ClassicGroupDescription group =
                cluster.ask(
                        what(name),
                        admin.describeClassicGroups(List.of(name)).describedGroups().get(name));
        return new Membership(
                GroupType.CLASSIC.toString(),
                group.protocol(),
                group.state().toString(),
                group.protocolData(),
                group.coordinator().id(),
                sorted(group.members().stream().map(GroupMembers::member)));
    }

    private static Member member(MemberDescription member) {
        return new Member(
                member.consumerId(),
                member.groupInstanceId().orElse(null),
                member.clientId(),
                host(member.host()),
                assigned(member.assignment().topicPartitions().stream()));
    }

    private Membership share(String name) throws CommandFailure {
        ShareGroupDescription group =
                cluster.ask(
                        what(name),
                        admin.describeShareGroups(List.of(name)).describedGroups().get(name));
        return new Membership(
                GroupType.SHARE.toString(),
                "share",
                group.groupState().toString(),
                "",
                group.coordinator().id(),
                sorted(
                        group.members().stream()
                                .map(member ->
                                        new Member(
                                                member.consumerId(),
                                                null,
                                                member.clientId(),
                                                host(member.host()),
                                                assigned(
                                                        member
                                                                .assignment()
                                                                .topicPartitions()
                                                                .stream())))));
    }

    private Membership streams(String name) throws CommandFailure {
        StreamsGroupDescription group =
                cluster.ask(
                        what(name),
                        admin.describeStreamsGroups(List.of(name)).describedGroups().get(name));
        Map<String, List<String>> sources = new HashMap<>();
        group.subtopologies()
                .forEach(part ->
                        sources.put(
                                part.subtopologyId(),
                                Stream.concat(
                                                part.sourceTopics().stream(),
                                                part.repartitionSourceTopics().keySet().stream())
                                        .toList()));
        Function<StreamsGroupMemberAssignment.TaskIds, Stream<TopicPartition>> read =
                tasks ->
                        sources.getOrDefault(tasks.subtopologyId(), List.of()).stream()
                                .flatMap(topic ->
                                        tasks.partitions().stream()
                                                .map(partition ->
                                                        new TopicPartition(topic, partition)));
        return new Membership(
                GroupType.STREAMS.toString(),
                "streams",
                group.groupState().toString(),
                "",
                group.coordinator().id(),
                sorted(
                        group.members().stream()
                                .map(member ->
                                        new Member(
                                                member.memberId(),
                                                member.instanceId().orElse(null),
                                                member.clientId(),
                                                host(member.clientHost()),
                                                assigned(
                                                        member.assignment().activeTasks().stream()
                                                                .flatMap(read))))));
    }

    /// Kafka puts a slash in front of the address.
    private static String host(String host) {
        return host.substring(host.indexOf('/') + 1);
    }

    private static List<Member> sorted(Stream<Member> members) {
        return members.sorted(
                        Comparator.comparing(Member::clientId).thenComparing(Member::memberId))
                .toList();
    }

    private static List<Membership.Assigned> assigned(Stream<TopicPartition> partitions) {
        Map<String, Set<Integer>> topics = new TreeMap<>();
        partitions.forEach(each ->
                topics.computeIfAbsent(each.topic(), _ -> new TreeSet<>()).add(each.partition()));
        return topics.entrySet().stream()
                .map(topic ->
                        new Membership.Assigned(topic.getKey(), List.copyOf(topic.getValue())))
                .toList();
    }
}
