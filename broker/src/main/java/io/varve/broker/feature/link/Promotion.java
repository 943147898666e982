// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import io.varve.broker.feature.link.LinkSource.Answer;
import io.varve.manifest.metadata.LinkedTopic;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Decides when the topics that are being promoted lack nothing. They become writable together,
/// because an application may still write to one of them while another is silent.
///
/// It keeps nothing that a new controller would miss: that one only waits for the quiet time again.
///
/// Owner: the link's job.
final class Promotion {
    /// So long no record and no commit must have come. Consumers commit every five seconds.
    static final Duration QUIET = Duration.ofSeconds(6);

    private final LinkParts parts;
    private final Map<Uuid, Seen> records = new HashMap<>();
    private final Map<Uuid, Seen> commits = new HashMap<>();

    /// A state of the source, and since when it has been so.
    ///
    /// @param changed whether it was seen to be another before
    private record Seen(Map<?, ?> state, long sinceNs, boolean changed) {}

    Promotion(LinkParts parts) {
        this.parts = parts;
    }

    /// Notes whether producers or consumers have been at work. Called for every look, so that
    /// topics that have long been silent need not wait.
    void watch(
            Map<Uuid, LinkedTopic> rows,
            Map<Uuid, List<PartitionProgress>> progress,
            FollowedGroups.AtSource groups) {
        Map<String, Map<String, Long>> byTopic = new HashMap<>();
        groups.offsets()
                .forEach((group, offsets) ->
                        offsets.forEach((partition, offset) ->
                                byTopic.computeIfAbsent(partition.topic(), _ -> new HashMap<>())
                                        .put(
                                                partition.partition() + " " + group,
                                                offset.offset())));
        records.keySet().retainAll(rows.keySet());
        commits.keySet().retainAll(rows.keySet());
        rows.forEach((id, row) -> {
            Map<Integer, Long> ends = new HashMap<>();
            for (PartitionProgress each : progress.getOrDefault(id, List.of())) {
                ends.put(
                        each.partition(),
                        Objects.requireNonNullElse(each.sourceEndOffset(), Long.MIN_VALUE));
            }
            if (ends.containsValue(Long.MIN_VALUE)) {
                records.remove(id);
            } else {
                see(records, id, ends);
            }
            see(commits, id, byTopic.getOrDefault(row.sourceTopic(), Map.of()));
        });
    }

    private void see(Map<Uuid, Seen> seen, Uuid id, Map<?, ?> state) {
        seen.compute(
                id,
                (_, before) ->
                        before != null && before.state().equals(state)
                                ? before
                                : new Seen(state, parts.nanos().getAsLong(), before != null));
    }

    /// Says what is missing.
    ///
    /// @param topics those that are being promoted
    /// @param progress fresh, and taken after the source's group offsets were read
    void check(
            Map<Uuid, LinkedTopic> topics,
            Map<Uuid, List<PartitionProgress>> progress,
            List<String> waitingFor) {
        topics.forEach((id, row) -> {
            String topic = row.sourceTopic();
            List<PartitionProgress> partitions = progress.getOrDefault(id, List.of());
            partitions.stream()
                    .filter(each -> !each.lacksNothing())
                    .forEach(each -> waitingFor.add(missing(topic, each)));
            unquiet(
                            records.get(id),
                            "producers to stop: records still arrive at the source, topic=" + topic)
                    .ifPresent(waitingFor::add);
            unquiet(
                            commits.get(id),
                            "consumers to stop: offsets are still committed at the source, topic="
                                    + topic)
                    .ifPresent(waitingFor::add);
        });
    }

    private Optional<String> unquiet(@Nullable Seen seen, String activity) {
        if (seen != null && parts.nanos().getAsLong() - seen.sinceNs() >= QUIET.toNanos()) {
            return Optional.empty();
        }
        return Optional.of(
                seen != null && seen.changed()
                        ? activity
                        : QUIET.toSeconds() + " seconds without records and commits at the source");
    }

    private static String missing(String topic, PartitionProgress partition) {
        String where = "topic=" + topic + ", partition=" + partition.partition();
        Accident accident = partition.accident();
        Long lag = partition.lagRecords();
        if (accident != null) {
            return "the end of a problem: " + accident.message();
        } else if (lag != null && lag > 0) {
            return "records to arrive: " + where + ", lag=" + lag;
        } else if (partition.openTransactions() > 0) {
            return "open transactions to end at the source: "
                    + where
                    + ", transactions="
                    + partition.openTransactions();
        }
        return "the source to confirm its end: " + where;
    }

    /// Names the groups whose members still read these topics at the source.
    static void checkGroups(
            Set<String> topics,
            FollowedGroups.AtSource groups,
            LinkSource source,
            List<String> waitingFor)
            throws InterruptedException {
        source.assignedTopics(groups.active())
                .forEach((group, answer) -> {
                    Stream<String> read =
                            answer instanceof Answer.Found<Set<String>> found
                                            && !found.value().isEmpty()
                                    ? found.value().stream()
                                    : groups
                                            .offsets()
                                            .getOrDefault(group, Map.of())
                                            .keySet()
                                            .stream()
                                            .map(TopicPartition::topic);
                    read.filter(topics::contains)
                            .sorted()
                            .findFirst()
                            .ifPresent(topic ->
                                    waitingFor.add(
                                            "consumers to stop: the group has members at the source, group="
                                                    + group
                                                    + ", topic="
                                                    + topic));
                });
    }
}
