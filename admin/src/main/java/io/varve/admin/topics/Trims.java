// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.topics;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.admin.topics.TrimPlan.Cut;
import io.varve.admin.topics.TrimPlan.Undo;
import io.varve.broker.feature.point.TickRoute;
import io.varve.manifest.metadata.RestoreWindow;
import io.varve.recovery.Failure;
import java.net.URLEncoder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/// Deletes the oldest records of a topic's partitions, in two steps: a plan, and an order that
/// names its offsets. Owner: one command or one request.
public record Trims(Cluster cluster) {

    /// Which records go.
    public sealed interface Before {
        record Offset(long offset) implements Before {}

        /// All in front of the first record of that time or later.
        record Time(Instant time) implements Before {}

        record End() implements Before {}
    }

    /// @param topicId of the plan, so that no later topic of that name is hit; null for whichever
    ///   has the name
    /// @param beforeOffsets by partition, the first offset that stays
    /// @param force also when the bucket does not have the newest records, so that they could not
    ///   be restored
    public record Order(
            @Nullable String topicId, Map<Integer, Long> beforeOffsets, @Nullable Boolean force) {}

    /// Changes nothing.
    ///
    /// @param chosen partitions; none for all
    /// @param now for refusing a time that has not come
    public TrimPlan plan(String topic, Before before, Collection<Integer> chosen, Instant now)
            throws CommandFailure {
        if (before instanceof Before.Time(Instant time)
                && (time.isAfter(now) || time.toEpochMilli() < 0)) {
            throw new CommandFailure(
                    new Failure(
                            "not a time between 1970 and now: " + time,
                            "to delete all records, say so instead"));
        }
        try (Admin admin = cluster.admin()) {
            TopicDescription description = new Topics(cluster).description(admin, topic);
            SortedSet<Integer> partitions = partitions(description, chosen);
            // The ends first: what is written after them is not older than any time.
            Map<Integer, Long> ends = offsets(admin, topic, partitions, OffsetSpec.latest());
            Map<Integer, Long> wanted =
                    switch (before) {
                        case Before.End _ -> ends;
                        case Before.Offset(long offset) ->
                                partitions.stream()
                                        .collect(Collectors.toMap(each -> each, _ -> offset));
                        case Before.Time(Instant time) -> atTime(admin, topic, ends, time);
                    };
            return plan(admin, description, wanted, ends);
        }
    }

    private Map<Integer, Long> atTime(
            Admin admin, String topic, Map<Integer, Long> ends, Instant time)
            throws CommandFailure {
        Map<Integer, Long> found =
                offsets(admin, topic, ends.keySet(), OffsetSpec.forTimestamp(time.toEpochMilli()));
        ends.forEach((partition, end) ->
                found.merge(
                        partition, end, (offset, _) -> offset < 0 ? end : Math.min(offset, end)));
        return found;
    }

    private TrimPlan plan(
            Admin admin, TopicDescription topic, Map<Integer, Long> wanted, Map<Integer, Long> ends)
            throws CommandFailure {
        String name = topic.name();
        Optional<Map<String, String>> settings = settings(admin, name);
        if (topic.isInternal()) {
            throw new CommandFailure("an internal topic cannot be trimmed: " + name);
        }
        if (settings.filter(
                        each ->
                                TopicConfig.CLEANUP_POLICY_COMPACT.equals(
                                        each.get(TopicConfig.CLEANUP_POLICY_CONFIG)))
                .isPresent()) {
            throw new CommandFailure(
                    CommandFailure.Kind.CONFLICT,
                    new Failure(
                            "a topic that is only compacted cannot be trimmed: " + name,
                            "set cleanup.policy=compact,delete first, and mind that retention.ms counts then"));
        }
        Map<Integer, Long> starts = offsets(admin, name, wanted.keySet(), OffsetSpec.earliest());
        List<Cut> cuts = new ArrayList<>();
        for (var each : new TreeMap<>(wanted).entrySet()) {
            long end = Objects.requireNonNull(ends.get(each.getKey()));
            long start = Math.min(end, Objects.requireNonNull(starts.get(each.getKey())));
            if (each.getValue() < 0 || each.getValue() > end) {
                throw new CommandFailure(
                        new Failure(
                                "partition "
                                        + each.getKey()
                                        + " of "
                                        + name
                                        + " has no offset "
                                        + each.getValue(),
                                "give one from "
                                        + start
                                        + " to "
                                        + end
                                        + ", or choose other partitions"));
            }
            cuts.add(new Cut(each.getKey(), start, Math.max(start, each.getValue()), end));
        }
        return new TrimPlan(
                name,
                topic.topicId().toString(),
                cuts.stream().mapToLong(Cut::offsets).sum(),
                cuts,
                undo(name, settings));
    }

    /// Where no broker's HTTP listener says, the setting tells: a window in force is never shorter.
    private Undo undo(String topic, Optional<Map<String, String>> settings) {
        return new Topics(cluster)
                .undoTimes(topic)
                .map(times -> new Undo(times.windowMs(), true))
                .orElseGet(() ->
                        new Undo(
                                settings.map(each ->
                                                Long.valueOf(
                                                        each.getOrDefault(RestoreWindow.KEY, "0")))
                                        .orElse(null),
                                false));
    }

    /// Empty for a user who may not read them.
    private Optional<Map<String, String>> settings(Admin admin, String topic)
            throws CommandFailure {
        try {
            return Optional.of(
                    new TopicSettings(cluster)
                            .read(admin, topic).stream()
                                    .collect(
                                            Collectors.toMap(
                                                    TopicSettings.Setting::key,
                                                    setting ->
                                                            String.valueOf(setting.value())
                                                                    .strip())));
        } catch (CommandFailure e) {
            if (e.kind() == CommandFailure.Kind.DENIED) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static SortedSet<Integer> partitions(TopicDescription topic, Collection<Integer> chosen)
            throws CommandFailure {
        int count = topic.partitions().size();
        for (int partition : chosen) {
            if (partition < 0 || partition >= count) {
                throw new CommandFailure(
                        new Failure(
                                topic.name() + " has no partition " + partition,
                                "give one from 0 to " + (count - 1)));
            }
        }
        return new TreeSet<>(
                chosen.isEmpty() ? IntStream.range(0, count).boxed().toList() : chosen);
    }

    private Map<Integer, Long> offsets(
            Admin admin, String topic, Set<Integer> partitions, OffsetSpec spec)
            throws CommandFailure {
        Map<TopicPartition, OffsetSpec> asked = new HashMap<>();
        partitions.forEach(partition -> asked.put(new TopicPartition(topic, partition), spec));
        Map<Integer, Long> offsets = new HashMap<>();
        cluster.ask("cannot read the offsets of " + topic, topic, admin.listOffsets(asked).all())
                .forEach((partition, found) -> offsets.put(partition.partition(), found.offset()));
        return offsets;
    }

    /// Checks the whole order before it deletes anything.
    ///
    /// @return what was deleted
    public TrimPlan run(String topic, Order order) throws CommandFailure {
        try (Admin admin = cluster.admin()) {
            TopicDescription description = new Topics(cluster).description(admin, topic);
            if (order.topicId() != null
                    && !order.topicId().equals(description.topicId().toString())) {
                throw new CommandFailure(
                        CommandFailure.Kind.CONFLICT,
                        new Failure(
                                "nothing was deleted, because another topic is called "
                                        + topic
                                        + " by now",
                                "look at a new preview"));
            }
            if (order.beforeOffsets().isEmpty()) {
                throw new CommandFailure(
                        new Failure(
                                "nothing to delete in " + topic,
                                "name a partition and its first offset that stays"));
            }
            Map<Integer, Long> ends =
                    offsets(
                            admin,
                            topic,
                            partitions(description, order.beforeOffsets().keySet()),
                            OffsetSpec.latest());
            TrimPlan plan = plan(admin, description, order.beforeOffsets(), ends);
            Undo undo = secured(topic, plan.undo(), Boolean.TRUE.equals(order.force()));
            delete(admin, plan);
            return new TrimPlan(topic, plan.topicId(), plan.offsets(), plan.partitions(), undo);
        }
    }

    /// A restore goes back to a tick. Records that come and go between two ticks are in none.
    private Undo secured(String topic, Undo promised, boolean force) throws CommandFailure {
        if (!promised.possible() || !promised.whole()) {
            return promised;
        }
        String noTick =
                cluster.brokers()
                        .getFirst()
                        .get(
                                TickRoute.PATH + "?topic=" + URLEncoder.encode(topic, UTF_8),
                                TickRoute.Ticked.class)
                        .noTick();
        if (noTick != null && !force) {
            throw new CommandFailure(
                    CommandFailure.Kind.UNAVAILABLE,
                    new Failure(
                            "nothing was deleted, because the newest records could not be restored afterwards: "
                                    + noTick,
                            "try again when the cluster is healthy, or force it"));
        }
        return noTick == null ? promised : new Undo(null, false);
    }

    private void delete(Admin admin, TrimPlan plan) throws CommandFailure {
        Map<TopicPartition, RecordsToDelete> wanted = new LinkedHashMap<>();
        for (Cut cut : plan.partitions()) {
            wanted.put(
                    new TopicPartition(plan.topic(), cut.partition()),
                    RecordsToDelete.beforeOffset(cut.beforeOffset()));
        }
        var answers = admin.deleteRecords(wanted).lowWatermarks();
        List<CommandFailure> failures = new ArrayList<>();
        for (TopicPartition partition : wanted.keySet()) {
            try {
                cluster.ask(
                        "cannot trim partition " + partition.partition() + " of " + plan.topic(),
                        answers.get(partition));
            } catch (CommandFailure e) {
                failures.add(e);
            }
        }
        if (failures.size() == wanted.size()) {
            throw failures.getFirst();
        } else if (!failures.isEmpty()) {
            throw new CommandFailure(
                    new Failure(
                            "only "
                                    + (wanted.size() - failures.size())
                                    + " of "
                                    + wanted.size()
                                    + " partitions were trimmed: "
                                    + failures.getFirst().getMessage(),
                            "trim again for the rest"),
                    failures.getFirst());
        }
    }
}
