// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.lag;

import io.varve.broker.coordinator.CoordinatorLog;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;

/// Reads the groups that this broker coordinates, with their offsets. A group is read again only
/// when its partition of `__consumer_offsets` has grown. Owner: one sample at a time; [#led] is
/// thread-safe.
final class CoordinatedGroups {
    /// Clients' requests wait behind these in the coordinator's queue.
    private static final int ASKED_AT_ONCE = 256;

    private final GroupQuestions questions;
    private final CoordinatorLog log;
    private Map<String, ReadGroup> known = Map.of();
    private Map<Integer, Integer> loaded = Map.of();
    private Map<Integer, Long> ends = Map.of();

    /// The coordinator shows a commit a moment after the log does, so an end counts when it was
    /// seen twice.
    private Map<Integer, Long> endsBefore = Map.of();

    CoordinatedGroups(GroupQuestions questions, CoordinatorLog log) {
        this.questions = questions;
        this.log = log;
    }

    /// The partitions of `__consumer_offsets` that this broker leads.
    ///
    /// @param epochs leader epoch by partition
    /// @param of how many the topic has; 0 until it exists
    record Led(Map<Integer, Integer> epochs, int of) {}

    Led led() {
        int count = log.partitionCount().orElse(0);
        Map<Integer, Integer> epochs = new TreeMap<>();
        for (int partition = 0; partition < count; partition++) {
            OptionalInt epoch = log.writableEpoch(partition);
            if (epoch.isPresent()) {
                epochs.put(partition, epoch.getAsInt());
            }
        }
        return new Led(epochs, count);
    }

    /// Blocks.
    ///
    /// @return empty while the coordinator loads
    Optional<Collection<ReadGroup>> read(Led led) {
        if (led.epochs().isEmpty()) {
            known = Map.of();
            return Optional.of(List.of());
        }
        if (!led.epochs().equals(loaded)) {
            ends = Map.of();
            endsBefore = Map.of();
            if (!led.epochs().keySet().stream()
                    .allMatch(partition -> questions.hasLoaded(partition).join())) {
                return Optional.empty();
            }
            loaded = led.epochs();
        }
        Map<Integer, Long> now = ends(led);
        List<ListedGroup> listed = questions.list().join();
        if (listed == null) {
            return Optional.empty();
        }
        known = read(listed, now);
        endsBefore = ends;
        ends = now;
        return Optional.of(known.values());
    }

    /// Whether the last read is still what the coordinator has stored.
    boolean settled() {
        Led led = led();
        return led.epochs().equals(loaded) && ends.equals(endsBefore) && ends.equals(ends(led));
    }

    private Map<Integer, Long> ends(Led led) {
        Map<Integer, Long> now = new HashMap<>();
        led.epochs()
                .keySet()
                .forEach(partition ->
                        log.ends(partition)
                                .ifPresent(found -> now.put(partition, found.highWatermark())));
        return now;
    }

    private Map<String, ReadGroup> read(List<ListedGroup> listed, Map<Integer, Long> now) {
        Map<String, ReadGroup> read = HashMap.newHashMap(listed.size());
        Deque<CompletableFuture<ReadGroup>> asked = new ArrayDeque<>();
        for (ListedGroup group : listed) {
            int partition = questions.coordinator().partitionFor(group.groupId());
            Long end = now.get(partition);
            ReadGroup before = known.get(group.groupId());
            if (end == null) {
                continue; // moved meanwhile
            }
            if (end.equals(ends.get(partition))
                    && end.equals(endsBefore.get(partition))
                    && before != null
                    && stillHolds(before, group)) {
                read.put(group.groupId(), before);
                continue;
            }
            asked.add(questions.read(group));
            if (asked.size() == ASKED_AT_ONCE) {
                take(asked, read);
            }
        }
        take(asked, read);
        return read;
    }

    /// A rebalance of a classic group and the progress of a share group are not in that log.
    private static boolean stillHolds(ReadGroup before, ListedGroup now) {
        return before.listed().equals(now)
                && before.members() != null
                && before.offsets() != null
                && !GroupQuestions.isShare(now)
                && !now.groupState().endsWith("Rebalance");
    }

    private static void take(
            Deque<CompletableFuture<ReadGroup>> asked, Map<String, ReadGroup> read) {
        while (!asked.isEmpty()) {
            ReadGroup group = asked.remove().join();
            read.put(group.listed().groupId(), group);
        }
    }
}
