// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.groups;

import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.admin.groups.PastPositions.Present;
import io.varve.broker.feature.point.RestorePointRoutes;
import io.varve.broker.http.Forms;
import io.varve.recovery.Failure;
import io.varve.recovery.history.PastOffsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.jspecify.annotations.Nullable;

/// Sets where a group goes on reading: first a plan, then exactly that plan. Owner: one command or
/// one request.
public final class GroupSeeks {
    private static final String AGAIN = "; nothing was changed, make a new plan";

    private final Cluster cluster;
    private final Admin admin;
    private final GroupOffsets offsets;

    public GroupSeeks(Cluster cluster, Admin admin) {
        this.cluster = cluster;
        this.admin = admin;
        this.offsets = new GroupOffsets(cluster, admin);
    }

    /// Has a broker read from the bucket what a group had committed at a time. It takes Alter on
    /// the cluster.
    public PastOffsets past(String group, Instant time) throws CommandFailure {
        return cluster.brokers()
                .getFirst()
                .post(
                        RestorePointRoutes.PAST_OFFSETS_PATH
                                + "?time="
                                + time
                                + "&group="
                                + Forms.encode(group),
                        PastOffsets.class);
    }

    /// Changes nothing. The group need not exist.
    ///
    /// @param topics as `orders` or `orders:0,3`; empty for those in which the group has offsets
    /// @param warnings hears each of the plan's notes, also when there is no plan in the end
    public SeekPlan plan(
            String group, List<String> topics, SeekTarget target, Consumer<String> warnings)
            throws CommandFailure {
        PartitionChoice choice = PartitionChoice.parse(topics);
        Optional<Membership> members = new GroupMembers(cluster, admin).of(group);
        Map<TopicPartition, Long> current = current(group, members);
        current.keySet().removeIf(partition -> !choice.has(partition));
        List<String> notes = new ArrayList<>();
        Consumer<String> noted = warnings.andThen(notes::add);
        Map<TopicPartition, Present> present;
        Map<TopicPartition, Long> wanted;
        if (target instanceof SeekTarget.AsOf asOf) {
            List<PastOffsets.Committed> past = chosen(asOf, choice, topics);
            Set<String> names =
                    past.stream()
                            .map(PastOffsets.Committed::topic)
                            .collect(Collectors.toCollection(HashSet::new));
            names.retainAll(cluster.ask("cannot list the topics", admin.listTopics().names()));
            present = present(describe(names), _ -> true);
            wanted = asThen(asOf, past, present, current, noted);
        } else {
            present = chosen(group, choice, current);
            wanted = wanted(target, present, current, noted);
        }
        List<SeekPlan.Move> moves = new ArrayList<>();
        present.forEach((partition, now) -> {
            Long offset = wanted.get(partition);
            if (offset != null) {
                moves.add(
                        new SeekPlan.Move(
                                partition.topic(),
                                now.topicId(),
                                partition.partition(),
                                current.get(partition),
                                offset,
                                now.endOffset()));
            }
        });
        if (moves.isEmpty()) {
            throw new CommandFailure(
                    new Failure(
                            "group " + group + " has no offset there that could be shifted",
                            "give an offset or a time"));
        }
        return new SeekPlan(group, moves, members.filter(Membership::active).isPresent(), notes);
    }

    /// @throws CommandFailure also when the group or its topics have changed since the plan
    public void apply(SeekPlan plan) throws CommandFailure {
        String what = "cannot set the offsets of group " + plan.group();
        Optional<Membership> members = new GroupMembers(cluster, admin).of(plan.group());
        boolean active = members.filter(Membership::active).isPresent();
        if (active && members.get().sharesRecords()) {
            throw new CommandFailure(
                    CommandFailure.Kind.CONFLICT,
                    new Failure(what + ": the share group has members", "stop them first"));
        }
        Map<TopicPartition, Long> wanted = new HashMap<>();
        plan.partitions().forEach(move -> wanted.put(move.place(), move.offset()));
        Map<String, TopicDescription> topics =
                describe(
                        plan.partitions().stream()
                                .map(SeekPlan.Move::topic)
                                .collect(Collectors.toSet()));
        for (TopicDescription topic : topics.values()) {
            // Kafka's protocol would set the offsets in the other topics.
            if (topic.authorizedOperations() != null
                    && !topic.authorizedOperations().contains(AclOperation.READ)) {
                throw new CommandFailure(
                        CommandFailure.Kind.DENIED,
                        new Failure(
                                what + ": not allowed", "it takes Read on topic " + topic.name()));
            }
        }
        requireUnchanged(
                plan, present(topics, wanted::containsKey), current(plan.group(), members));
        if (active) {
            reset(what, plan.group(), wanted);
            return;
        }
        boolean unmarked =
                plan.skipped() > 0
                        && members.filter(group -> group.protocol().isEmpty()).isPresent();
        String metadata = unmarked ? PastOffsets.SEEK_METADATA : "";
        cluster.ask(
                what,
                members.filter(Membership::sharesRecords).isPresent()
                        ? admin.alterShareGroupOffsets(plan.group(), wanted).all()
                        : admin.alterConsumerGroupOffsets(
                                        plan.group(),
                                        wanted.entrySet().stream()
                                                .collect(
                                                        Collectors.toMap(
                                                                Map.Entry::getKey,
                                                                each ->
                                                                        new OffsetAndMetadata(
                                                                                each.getValue(),
                                                                                metadata))))
                                .all());
    }

    private void reset(String what, String group, Map<TopicPartition, Long> wanted)
            throws CommandFailure {
        try {
            cluster.ask(what, ResetCommits.send(admin, group, wanted, List.of()));
        } catch (CommandFailure e) {
            if (e.getCause() instanceof ClusterAuthorizationException) {
                throw new CommandFailure(
                        CommandFailure.Kind.DENIED,
                        new Failure(
                                what
                                        + ": it has members, and removing them takes Alter on the cluster",
                                "stop them first"));
            } else if (e.getCause() instanceof UnknownMemberIdException) {
                throw new CommandFailure(
                        CommandFailure.Kind.CONFLICT,
                        new Failure(
                                what + ": it has members, and its coordinator cannot remove them",
                                "stop them first"));
            }
            throw e;
        }
    }

    /// Members that were running when the plan was made may have committed since.
    private static void requireUnchanged(
            SeekPlan plan, Map<TopicPartition, Present> present, Map<TopicPartition, Long> current)
            throws CommandFailure {
        for (SeekPlan.Move move : plan.partitions()) {
            Present now = present.get(move.place());
            Long offset = current.get(move.place());
            if (now == null || !now.topicId().equals(move.topicId())) {
                throw new CommandFailure(
                        CommandFailure.Kind.CONFLICT,
                        "partition " + move.place() + " is not the one of the plan" + AGAIN);
            } else if (!now.has(move.offset())) {
                throw new CommandFailure(
                        CommandFailure.Kind.CONFLICT,
                        outOfRange(move.place(), move.offset(), now) + AGAIN);
            } else if (!plan.active()
                    && !Objects.equals(offset, move.fromOffset())
                    && !Objects.equals(offset, move.offset())) {
                throw new CommandFailure(
                        CommandFailure.Kind.CONFLICT,
                        "the group's offset in "
                                + move.place()
                                + " has changed since the plan"
                                + AGAIN);
            }
        }
    }

    private Map<TopicPartition, Long> current(String group, Optional<Membership> members)
            throws CommandFailure {
        Map<TopicPartition, Long> current = new TreeMap<>(GroupOffsets.ORDER);
        offsets.of(group, members.filter(Membership::sharesRecords).isPresent())
                .forEach((partition, each) -> current.put(partition, each.offset()));
        return current;
    }

    private Map<TopicPartition, Present> chosen(
            String group, PartitionChoice choice, Map<TopicPartition, Long> current)
            throws CommandFailure {
        if (choice.topics().isEmpty()) {
            if (current.isEmpty()) {
                throw new CommandFailure(
                        "group " + group + " has read nothing yet: name topics with --topic");
            }
            return present(
                    describe(
                            current.keySet().stream()
                                    .map(TopicPartition::topic)
                                    .collect(Collectors.toSet())),
                    current::containsKey);
        }
        Map<TopicPartition, Present> present =
                present(describe(choice.topics().keySet()), choice::has);
        for (var topic : choice.topics().entrySet()) {
            for (int partition : topic.getValue()) {
                if (!present.containsKey(new TopicPartition(topic.getKey(), partition))) {
                    throw new CommandFailure(
                            CommandFailure.Kind.NOT_FOUND,
                            "topic " + topic.getKey() + " has no partition " + partition);
                }
            }
        }
        return present;
    }

    private static List<PastOffsets.Committed> chosen(
            SeekTarget.AsOf asOf, PartitionChoice choice, List<String> topics)
            throws CommandFailure {
        List<PastOffsets.Committed> past =
                asOf.past().offsets().stream()
                        .filter(each ->
                                choice.has(new TopicPartition(each.topic(), each.partition())))
                        .toList();
        if (past.isEmpty()) {
            throw new CommandFailure(
                    new Failure(
                            "group "
                                    + asOf.past().group()
                                    + " had no offsets"
                                    + (topics.isEmpty() ? "" : " in " + topics)
                                    + " at "
                                    + asOf.then(),
                            "`varve recover list` shows when groups were reset or deleted"));
        }
        return past;
    }

    private static Map<TopicPartition, Long> asThen(
            SeekTarget.AsOf asOf,
            List<PastOffsets.Committed> past,
            Map<TopicPartition, Present> present,
            Map<TopicPartition, Long> current,
            Consumer<String> notes)
            throws CommandFailure {
        PastPositions positions = PastPositions.of(past, present, asOf.recreated());
        positions.notes().forEach(notes);
        Set<TopicPartition> then =
                past.stream()
                        .map(each -> new TopicPartition(each.topic(), each.partition()))
                        .collect(Collectors.toSet());
        current.keySet().stream()
                .filter(partition -> !then.contains(partition))
                .forEach(partition ->
                        notes.accept(
                                "the group had no offset in "
                                        + partition
                                        + " then: it stays as it is"));
        if (positions.offsets().isEmpty()) {
            throw new CommandFailure(
                    new Failure(
                            "no offset that group "
                                    + asOf.past().group()
                                    + " had at "
                                    + asOf.then()
                                    + " can be set",
                            "nothing was changed"));
        }
        return positions.offsets();
    }

    private Map<TopicPartition, Long> wanted(
            SeekTarget target,
            Map<TopicPartition, Present> present,
            Map<TopicPartition, Long> current,
            Consumer<String> notes)
            throws CommandFailure {
        Map<TopicPartition, Long> wanted =
                target instanceof SeekTarget.Since(Instant time)
                        ? offsets.look(
                                present.keySet(),
                                OffsetSpec.forTimestamp(Math.max(0, time.toEpochMilli())))
                        : new HashMap<>();
        for (var each : present.entrySet()) {
            TopicPartition partition = each.getKey();
            Present now = each.getValue();
            switch (target) {
                case SeekTarget.Earliest _ -> wanted.put(partition, now.startOffset());
                case SeekTarget.Latest _ -> wanted.put(partition, now.endOffset());
                // Where no record is that young, after the last one.
                case SeekTarget.Since _ ->
                        wanted.merge(
                                partition,
                                now.endOffset(),
                                (found, end) -> found < 0 ? end : found);
                case SeekTarget.At(long offset) -> {
                    if (!now.has(offset)) {
                        throw new CommandFailure(outOfRange(partition, offset, now));
                    }
                    wanted.put(partition, offset);
                }
                case SeekTarget.Shift(long by) ->
                        shifted(partition, current.get(partition), by, now, notes)
                                .ifPresent(offset -> wanted.put(partition, offset));
                case SeekTarget.AsOf _ ->
                        throw new IllegalArgumentException("needs the past offsets");
            }
        }
        return wanted;
    }

    private static OptionalLong shifted(
            TopicPartition partition,
            @Nullable Long from,
            long by,
            Present now,
            Consumer<String> notes) {
        if (from == null) {
            notes.accept("the group has no offset in " + partition + ": left out");
            return OptionalLong.empty();
        }
        long possible =
                Math.clamp(
                        by,
                        now.startOffset() - from,
                        Math.max(now.startOffset(), now.endOffset()) - from);
        if (possible != by) {
            notes.accept(
                    "the shift is out of range in "
                            + partition
                            + ": set to the "
                            + (possible > by ? "start, " : "end, ")
                            + (from + possible));
        }
        return OptionalLong.of(from + possible);
    }

    private static String outOfRange(TopicPartition partition, long offset, Present now) {
        return "partition "
                + partition
                + " does not have offset "
                + offset
                + ": it goes from "
                + now.startOffset()
                + " to "
                + now.endOffset();
    }

    private Map<String, TopicDescription> describe(Set<String> topics) throws CommandFailure {
        var asked =
                admin.describeTopics(
                                topics,
                                new DescribeTopicsOptions().includeAuthorizedOperations(true))
                        .topicNameValues();
        Map<String, TopicDescription> described = new HashMap<>();
        for (String topic : topics) {
            described.put(
                    topic, cluster.ask("cannot describe topic " + topic, topic, asked.get(topic)));
        }
        return described;
    }

    /// In order.
    private Map<TopicPartition, Present> present(
            Map<String, TopicDescription> topics, Predicate<TopicPartition> wanted)
            throws CommandFailure {
        Map<TopicPartition, String> ids = new HashMap<>();
        topics.forEach((name, topic) ->
                topic.partitions()
                        .forEach(each ->
                                ids.put(
                                        new TopicPartition(name, each.partition()),
                                        topic.topicId().toString())));
        ids.keySet().removeIf(wanted.negate());
        Map<TopicPartition, Long> starts = offsets.look(ids.keySet(), OffsetSpec.earliest());
        Map<TopicPartition, Long> ends = offsets.look(ids.keySet(), OffsetSpec.latest());
        Map<TopicPartition, Present> present = new TreeMap<>(GroupOffsets.ORDER);
        ids.forEach((partition, id) ->
                present.put(
                        partition,
                        new Present(
                                id,
                                starts.getOrDefault(partition, 0L),
                                ends.getOrDefault(partition, 0L))));
        return present;
    }
}
