// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.checkpoint.JournalRef;
import io.varve.manifest.history.JournalCursor;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.pack.PackSection;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.content.JournalPart;
import io.varve.recovery.content.PartitionPlan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The journals that a restored shard begins with. Immutable.
///
/// Most are named as they are. Four kinds are copied into roll-ups of the new shard instead, with
/// only the sections that are needed: a journal with records after a restored end, whose offsets
/// the new generation gives out again; a spare one, which is doomed or belongs to another shard;
/// one that was thinned; and one that names a direct segment that is lost.
///
/// @param refs all of them in order, also those that are to be copied
/// @param copied by key: the sections to keep
public record NeededJournals(List<JournalRef> refs, Map<String, List<JournalPart>> copied) {

    public NeededJournals {
        refs = List.copyOf(refs);
        copied = Map.copyOf(copied);
    }

    /// @param partitions that it is to carry
    static NeededJournals of(
            ShardHistory shard, List<PartitionPlan> partitions, Comparator<String> order) {
        Map<String, List<JournalPart>> needed = new HashMap<>();
        Map<PartitionId, PartitionPlan> plans = new HashMap<>();
        for (PartitionPlan partition : partitions) {
            plans.put(partition.id(), partition);
            partition
                    .journalParts()
                    .forEach(part ->
                            needed.computeIfAbsent(part.key(), _ -> new ArrayList<>()).add(part));
        }
        List<JournalRef> refs = new ArrayList<>();
        Map<String, List<JournalPart>> copied = new HashMap<>();
        for (Journal journal : shard.journals()) {
            String key = journal.ref().key();
            List<JournalPart> kept =
                    Objects.requireNonNullElseGet(needed.remove(key), ArrayList::new);
            if (!journal.thinned()
                    && !reachesBeyond(shard, journal, plans)
                    && !namesLostSegment(journal, kept, plans)) {
                refs.add(journal.ref());
                continue;
            }
            // A deleted topic can be brought back from its journals.
            journal.index().sections().stream()
                    .filter(section ->
                            section.hasRecords()
                                    && !journal.thinned()
                                    && !shard.ledgers().containsKey(section.partition()))
                    .map(journal::part)
                    .forEach(kept::add);
            if (!kept.isEmpty()) {
                refs.add(journal.ref());
                copied.put(key, kept);
            }
        }
        needed.keySet().forEach(spare -> refs.add(new JournalRef(spare, 0, 0, 0)));
        copied.putAll(needed);
        refs.sort(Comparator.comparing(JournalRef::key, order));
        return new NeededJournals(refs, copied);
    }

    /// Whether those journals of a shard that are named as they are still exist. A running cluster
    /// may thin those of an earlier tick until its generation is ended.
    public boolean areLeft(ObjectStore store, ShardId shard) throws ObjectStoreException {
        List<JournalRef> own =
                refs.stream()
                        .filter(ref -> ref.key().startsWith(BucketKeys.journalPrefix(shard)))
                        .toList();
        Set<String> wanted =
                own.stream().map(JournalRef::key).collect(Collectors.toCollection(HashSet::new));
        wanted.removeIf(key ->
                copied.containsKey(key)
                        && copied.get(key).stream()
                                .allMatch(part -> part.thinned() != null || part.isDirect()));
        if (!wanted.isEmpty()) {
            JournalCursor.list(store, shard, own.getFirst().firstIndex(), own.getLast().endIndex())
                    .forEach(object -> wanted.remove(object.key()));
        }
        return wanted.isEmpty();
    }

    /// Also when the partition is restored in another shard: it may end earlier there.
    private static boolean reachesBeyond(
            ShardHistory shard, Journal journal, Map<PartitionId, PartitionPlan> plans) {
        AfterTick after = shard.afterTick();
        return after != null
                && after.has(journal.ref().key())
                && journal.index().sections().stream()
                        .anyMatch(section ->
                                section.hasRecords()
                                        && shard.ledgers().containsKey(section.partition())
                                        && section.endOffset()
                                                > endOf(plans.get(section.partition())));
    }

    private static long endOf(@Nullable PartitionPlan plan) {
        return plan == null ? 0 : plan.endOffset();
    }

    /// Brokers would read from that segment, and not from what stands in for it.
    private static boolean namesLostSegment(
            Journal journal, List<JournalPart> kept, Map<PartitionId, PartitionPlan> plans) {
        for (PackSection section : journal.index().sections()) {
            PartitionPlan plan = section.isDirect() ? plans.get(section.partition()) : null;
            if (plan != null
                    && section.endOffset() > plan.archivedEnd()
                    && section.baseOffset() < plan.endOffset()
                    && kept.stream()
                            .noneMatch(part ->
                                    part.isDirect()
                                            && part.section().partition().equals(plan.id()))) {
                return true;
            }
        }
        return false;
    }
}
