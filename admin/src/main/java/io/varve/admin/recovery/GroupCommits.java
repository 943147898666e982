// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.recovery;

import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownMemberIdException;

/// Commits the offsets that groups get in restored topics. Kafka lets nobody else commit for a
/// group that has members. Owner: one thread.
final class GroupCommits {
    private final Cluster cluster;

    GroupCommits(Cluster cluster) {
        this.cluster = cluster;
    }

    /// Those of these groups that have members now.
    List<String> withMembers(Collection<String> groups) throws CommandFailure {
        if (groups.isEmpty()) {
            return List.of();
        }
        try (Admin admin = cluster.admin()) {
            return cluster.ask("cannot list the groups", admin.listGroups().all()).stream()
                    .filter(group ->
                            group.groupState()
                                    .filter(state ->
                                            state != GroupState.EMPTY && state != GroupState.DEAD)
                                    .isPresent())
                    .map(GroupListing::groupId)
                    .filter(groups::contains)
                    .sorted()
                    .toList();
        }
    }

    /// @param offsets by group, topic and partition
    List<TopicRunView.Group> commit(Map<String, Map<String, Map<Integer, Long>>> offsets)
            throws CommandFailure {
        List<TopicRunView.Group> groups = new ArrayList<>();
        if (offsets.isEmpty()) {
            return groups;
        }
        try (Admin admin = cluster.admin()) {
            Map<String, KafkaFuture<Void>> answers = new TreeMap<>();
            offsets.forEach((group, topics) ->
                    answers.put(
                            group, admin.alterConsumerGroupOffsets(group, commits(topics)).all()));
            for (Map.Entry<String, KafkaFuture<Void>> answer : answers.entrySet()) {
                int count = commits(offsets.getOrDefault(answer.getKey(), Map.of())).size();
                groups.add(
                        new TopicRunView.Group(
                                answer.getKey(),
                                count,
                                isAccepted(answer.getKey(), answer.getValue())));
            }
        }
        return groups;
    }

    private static Map<TopicPartition, OffsetAndMetadata> commits(
            Map<String, Map<Integer, Long>> topics) {
        Map<TopicPartition, OffsetAndMetadata> commits = new HashMap<>();
        topics.forEach((topic, partitions) ->
                partitions.forEach((number, offset) ->
                        commits.put(
                                new TopicPartition(topic, number), new OffsetAndMetadata(offset))));
        return commits;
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
