// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.recovery;

import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.admin.groups.ResetCommits;
import io.varve.broker.feature.restore.TopicRestoreView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownMemberIdException;

/// Commits the offsets that groups get in restored topics. Groups with members are reset. Owner:
/// one thread.
final class GroupCommits {
    private final Cluster cluster;

    GroupCommits(Cluster cluster) {
        this.cluster = cluster;
    }

    /// Those of these groups that have members now.
    List<String> withMembers(Collection<String> groups) throws CommandFailure {
        return those(
                groups,
                group ->
                        group.groupState()
                                .filter(state ->
                                        state != GroupState.EMPTY && state != GroupState.DEAD)
                                .isPresent());
    }

    /// Those of these groups in which no member has ever joined: their readers assign partitions
    /// themselves.
    List<String> withoutMembership(Collection<String> groups) throws CommandFailure {
        return those(groups, GroupListing::isSimpleConsumerGroup);
    }

    private List<String> those(Collection<String> groups, Predicate<GroupListing> wanted)
            throws CommandFailure {
        if (groups.isEmpty()) {
            return List.of();
        }
        try (Admin admin = cluster.admin()) {
            return cluster.ask("cannot list the groups", admin.listGroups().all()).stream()
                    .filter(wanted)
                    .map(GroupListing::groupId)
                    .filter(groups::contains)
                    .sorted()
                    .toList();
        }
    }

    List<TopicRunView.Group> commit(TopicRestoreView.Outcome outcome) throws CommandFailure {
        Set<String> names = new TreeSet<>(outcome.groups().keySet());
        names.addAll(laterGroups(outcome).keySet());
        List<TopicRunView.Group> groups = new ArrayList<>();
        if (names.isEmpty()) {
            return groups;
        }
        Set<String> active = Set.copyOf(withMembers(names));
        try (Admin admin = cluster.admin()) {
            Map<String, KafkaFuture<Void>> answers = new TreeMap<>();
            for (String group : names) {
                Map<TopicPartition, OffsetAndMetadata> commits = new HashMap<>();
                offsets(outcome, group)
                        .forEach((partition, offset) ->
                                commits.put(partition, new OffsetAndMetadata(offset)));
                if (active.contains(group)) {
                    answers.put(group, reset(admin, outcome, group));
                } else if (!commits.isEmpty()) {
                    answers.put(group, admin.alterConsumerGroupOffsets(group, commits).all());
                }
            }
            for (Map.Entry<String, KafkaFuture<Void>> answer : answers.entrySet()) {
                String group = answer.getKey();
                // A member may have joined just now.
                boolean set =
                        isAccepted(group, answer.getValue())
                                || isAccepted(group, reset(admin, outcome, group));
                groups.add(new TopicRunView.Group(group, offsets(outcome, group).size(), set));
            }
        }
        return groups;
    }

    private static KafkaFuture<Void> reset(
            Admin admin, TopicRestoreView.Outcome outcome, String group) {
        List<String> replaced = laterGroups(outcome).getOrDefault(group, List.of());
        return ResetCommits.send(
                admin,
                group,
                offsets(outcome, group),
                outcome.topics().stream()
                        .filter(topic -> replaced.contains(topic.topic()))
                        .flatMap(topic ->
                                topic.partitions().stream()
                                        .map(each ->
                                                new TopicPartition(
                                                        topic.topic(), each.partition())))
                        .toList());
    }

    private static Map<String, List<String>> laterGroups(TopicRestoreView.Outcome outcome) {
        return Objects.requireNonNullElse(outcome.laterGroups(), Map.of());
    }

    private static Map<TopicPartition, Long> offsets(
            TopicRestoreView.Outcome outcome, String group) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        outcome.groups()
                .getOrDefault(group, Map.of())
                .forEach((topic, partitions) ->
                        partitions.forEach((number, offset) ->
                                offsets.put(new TopicPartition(topic, number), offset)));
        return offsets;
    }

    /// @return false when the group has members
    private boolean isAccepted(String group, KafkaFuture<Void> answer) throws CommandFailure {
        try {
            cluster.ask(
                    "the topics are open; run the command again to set the offsets of group "
                            + group,
                    answer);
            return true;
        } catch (CommandFailure e) {
            if (e.getCause() instanceof UnknownMemberIdException) {
                return false;
            }
            throw e;
        }
    }
}
