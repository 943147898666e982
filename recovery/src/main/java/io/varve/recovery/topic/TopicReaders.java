// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.topic;

import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.content.TopicPlan;
import io.varve.recovery.snapshot.BucketSnapshot;
import io.varve.recovery.snapshot.ShareStarts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;

/// Where the readers of a restored topic go on. Immutable.
///
/// @param groups the offsets that consumer groups get, by group and partition
/// @param shareGroups the same for share groups
/// @param laterGroups with `--with-groups`, those that have offsets in the replaced topic. They
///   keep none of them
public record TopicReaders(
        Map<String, Map<Integer, Long>> groups,
        Map<String, Map<Integer, Long>> shareGroups,
        Set<String> laterGroups) {
    static final TopicReaders NONE = new TopicReaders(Map.of(), Map.of(), Set.of());

    /// The names of all groups that the restore changes.
    public Set<String> all() {
        Set<String> names = new TreeSet<>(laterGroups);
        names.addAll(groups.keySet());
        names.addAll(shareGroups.keySet());
        return names;
    }

    /// Without `withGroups`, groups keep the offsets that they have in a topic that is replaced.
    ///
    /// @param now the running cluster, if topics are replaced
    /// @param notes told what may be missing
    /// @return by the id of each source
    static Map<Uuid, TopicReaders> of(
            ObjectStore store,
            BucketSnapshot then,
            Optional<BucketSnapshot> now,
            List<TopicSource> sources,
            TopicRequest request,
            List<String> notes)
            throws ObjectStoreException, RecoveryException {
        Map<Uuid, TopicPlan> replaced = new HashMap<>();
        if (request.naming().inPlace()) {
            Map<String, TopicPlan> present = new HashMap<>();
            now.orElseThrow().topics().forEach(topic -> present.put(topic.name(), topic));
            for (TopicSource source : sources) {
                TopicPlan there = present.get(request.naming().of(source.topic().name()));
                if (there != null) {
                    replaced.put(source.topic().id(), there);
                }
            }
        }
        Map<Uuid, Map<String, Map<Integer, Long>>> kept =
                replaced.isEmpty()
                        ? Map.of()
                        : TopicGroups.ofAlive(now.orElseThrow(), List.copyOf(replaced.values()));
        // By the id of a source: the topic whose offsets it takes.
        Map<Uuid, Uuid> from = new HashMap<>();
        if (request.withGroups()) {
            sources.forEach(source -> from.put(source.topic().id(), source.topic().id()));
        } else {
            replaced.forEach((id, there) -> from.put(id, there.id()));
        }
        if (from.isEmpty()) {
            return Map.of();
        }
        var groups = request.withGroups() ? TopicGroups.of(store, then, sources, notes) : kept;
        ShareStarts shares =
                (request.withGroups() ? then : now.orElseThrow())
                        .readShareStarts(Set.copyOf(from.values()));
        Map<Uuid, TopicReaders> readers = new HashMap<>();
        for (TopicSource source : sources) {
            Uuid taken = from.get(source.topic().id());
            TopicPlan there = replaced.get(source.topic().id());
            if (taken != null) {
                readers.put(
                        source.topic().id(),
                        new TopicReaders(
                                lowered(groups.getOrDefault(taken, Map.of()), source.topic()),
                                lowered(shares.of(taken), source.topic()),
                                there == null || !request.withGroups()
                                        ? Set.of()
                                        : kept.getOrDefault(there.id(), Map.of()).keySet()));
            }
        }
        return readers;
    }

    private static Map<String, Map<Integer, Long>> lowered(
            Map<String, Map<Integer, Long>> groups, TopicPlan topic) {
        Map<String, Map<Integer, Long>> lowered = new TreeMap<>();
        groups.forEach((group, offsets) ->
                offsets.forEach((number, offset) -> {
                    if (number < topic.partitions().size() && offset >= 0) {
                        lowered.computeIfAbsent(group, _ -> new TreeMap<>())
                                .put(
                                        number,
                                        Math.min(
                                                offset,
                                                topic.partitions().get(number).endOffset()));
                    }
                }));
        return lowered;
    }
}
